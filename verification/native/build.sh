#!/usr/bin/env bash
# Builds the application in this directory as a native image, with Spring Boot's usual Maven profile. The result is
# target/<stack>/target/locks. Install the starter first, and let JAVA_HOME name GraalVM 25 or later.
#
# Usage:
#   verification/native/build.sh jdbc|web [Maven argument]...
#
# The Maven arguments default to "-Pnative native:compile". Pass "package" to build a jar for the JVM instead.
set -euo pipefail
cd "$(dirname "$0")"
root=$PWD/../..

if (( $# < 1 )) || [[ $1 != jdbc && $1 != web ]]; then
	echo "Usage: verification/native/build.sh jdbc|web [Maven argument]..." >&2
	exit 2
fi
stack=$1
shift
(( $# > 0 )) || set -- -Pnative native:compile
version=$(sed -n '0,/<version>/s:.*<version>\(.*\)</version>.*:\1:p' "$root/pom.xml")

# Build a copy, so that each stack has its own output.
project=$PWD/target/$stack
rm -rf "$project"
mkdir -p "$project"
cp -r src pom.xml "$project"
"$root/mvnw" -ntp -f "$project" "-Dredlock.version=$version" "-P$stack" "$@"
