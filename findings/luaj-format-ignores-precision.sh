#!/usr/bin/env bash
# LuaJ, which can run Redis scripts in a test without a server, ignores the precision of a floating-point format. A script
# that prints a TTL or a timestamp with '%.0f' therefore returns another text than on Redis.
#
# Expected: string.format follows C's printf, and gives 30000, 1700000000000 and 0.33.
# Actual:   It returns Java's text for the double, with a fraction or an exponent.
# Seen on:  luaj-jse 3.0.1 with Java 17.
# Source:   The description of string.format in section 6.4 of the Lua 5.2 Reference Manual.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=org.luaj:luaj-jse:3.0.1 -DoutputDirectory="$folder"

echo "print(string.format('%.0f %.0f %.2f', 30000, 1700000000000, 1 / 3))" >finding.lua
seen=$(java -cp './*' lua finding.lua)
echo "$seen"
diff <(echo "$seen") - <<<'30000.0 1.7E12 0.3333333333333333'
