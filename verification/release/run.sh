#!/usr/bin/env bash
# Stages the release artifacts in target/staging. Then builds the application in this directory against them, with Maven
# and with Gradle, and runs the builds on a real server. Gradle fails if the library changes
# a version that Spring Boot manages.
#
# Usage:
#   verification/release/run.sh [Maven option for the staging build]...
#
# Environment:
#   GRADLE         the Gradle executable (default: gradle)
#   REDIS_SERVER   the server executable (default: redis-server)
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$PWD

rm -rf target/staging
./mvnw -ntp -q deploy -Prelease,style-checks -Dmaven.test.skip -Dmaven.install.skip -pl redlock-spring-boot-starter -am "$@"
if find target/staging -name '*-tests.jar' | grep .; then
	echo "The test fixtures must not be published. Set test-jar.skip in the release profile." >&2
	exit 1
fi
if grep -rl --include='*.pom' '<profile>' target/staging; then
	echo "A published POM must have no profiles. Let the flatten plugin remove them." >&2
	exit 1
fi
version=$(basename "$(find target/staging -type d -path '*/redlock-spring-boot-starter/*')")

cd verification/release
rm -rf target
mkdir -p target/repository
port=$((20000 + RANDOM % 10000))
"${REDIS_SERVER:-redis-server}" --bind 127.0.0.1 --port $port --save "" --dir target > target/server.log &
server=$!
trap 'kill $server' EXIT

# run <application command>...
run() {
	"$@" --redlock.nodes=127.0.0.1:$port > target/application.log 2>&1 || true
	grep -F "Locked [order:42] with version $version" target/application.log || {
		cat target/application.log
		return 1
	}
}

# Maven prefers its local repository to a remote one, so a private local repository must hide any installed copy.
cp -r "$root/target/staging/." target/repository
"$root/mvnw" -ntp -q package "-Dredlock.version=$version" "-Dmaven.repo.local=$PWD/target/repository" \
	"-Dmaven.repo.local.tail=${MAVEN_REPOSITORY:-$HOME/.m2/repository}"
run java -jar target/consumer-1.jar

boot=$(sed -n 's:.*<spring-boot.version>\(.*\)</.*:\1:p' "$root/pom.xml")
"${GRADLE:-gradle}" --quiet --no-daemon --project-cache-dir target/gradle-cache checkManagedVersions installDist \
	"-PredlockVersion=$version" "-PbootVersion=$boot"
if ls target/gradle/install/consumer/lib | grep -E '^(commons-pool2|gson|json)-[0-9]'; then
	echo "The published starter must exclude these libraries from Jedis." >&2
	exit 1
fi
run target/gradle/install/consumer/bin/consumer
