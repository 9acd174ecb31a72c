#!/usr/bin/env bash
# Builds and signs the release artifacts, and packs them into target/redlock-bundle.zip for Maven Central.
# Uses the default GPG key, whose passphrase is read from MAVEN_GPG_PASSPHRASE.
#
# Usage:
#   scripts/bundle.sh TAG
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
	echo "$1" >&2
	exit 1
}

(( $# == 1 )) || fail "Usage: scripts/bundle.sh TAG"
! grep -qE '<groupId>io\.github\.redlock<|github\.com[/:]redlock/' pom.xml ||
	fail "The group and the URLs in pom.xml are placeholders, which cannot be published. Run scripts/set-namespace.sh."
version=$(./mvnw -q help:evaluate -Dexpression=project.version -DforceStdout)
[[ $1 == "v$version" ]] || fail "The tag '$1' does not match the version $version. Use the tag v$version."
grep -qF "## $version (" CHANGELOG.md || fail "CHANGELOG.md has no section for $version. Add '## $version (<date>)'."

rm -rf target/staging
./mvnw -ntp deploy -Prelease,sign,style-checks -Dmaven.test.skip -pl redlock-spring-boot-starter -am
find target/staging -name 'maven-metadata.xml*' -delete
jar --create --no-manifest --file target/redlock-bundle.zip -C target/staging .
