#!/usr/bin/env bash
# Builds the application in this directory as a native image, with Spring Boot's usual Maven profile. The result is
# target/<stack>-<version>/target/locks. Install the starter first, and let JAVA_HOME name GraalVM 25 or later.
#
# Usage:
#   verification/native/build.sh jdbc|web <Spring Boot version> [Maven argument]...
#
# The Maven arguments default to "-Pnative native:compile". Pass "package" to build a jar for the JVM instead.
set -euo pipefail
cd "$(dirname "$0")"
root=$PWD/../..

if (( $# < 2 )) || [[ $1 != jdbc && $1 != web ]]; then
	echo "Usage: verification/native/build.sh jdbc|web <Spring Boot version> [Maven argument]..." >&2
	exit 2
fi
stack=$1 boot=$2
shift 2
(( $# > 0 )) || set -- -Pnative native:compile
version=$(sed -n '0,/<version>/s:.*<version>\(.*\)</version>.*:\1:p' "$root/pom.xml")

# Build a copy, because Maven has no property for the version of a parent.
project=$PWD/target/$stack-$boot
rm -rf "$project"
mkdir -p "$project"
cp -r src "$project"
sed "0,/<version>.*</s//<version>$boot</" pom.xml > "$project/pom.xml"
if [[ $boot == 3.* ]]; then
	sed -i 's/boot.health.actuate.endpoint/boot.actuate.health/' "$project"/src/main/java/com/example/locks/LockChecks.java
	sed -i 's/tools.jackson/com.fasterxml.jackson/' "$project"/src/main/java/com/example/locks/CollectionChecks.java
fi
"$root/mvnw" -ntp -f "$project" "-Dredlock.version=$version" "-P$stack" "$@"
