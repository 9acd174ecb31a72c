#!/usr/bin/env bash
# Builds and signs the release artifacts, and packs them into target/redlock-bundle.zip for Maven Central.
# Writes this version's section of the changelog to target/release-notes.md.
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

# reject_candidate <name of the text on standard input>
# Joins the lines first, because a phrase can be wrapped.
reject_candidate() {
	local phrases pattern='is (a|the first) \[?release candidate|not published yet|are placeholders|placeholder group'
	phrases=$(tr -s '[:space:]' ' ' | grep -oE "$pattern" | sort -u) || return 0
	fail "$1 still describes an unpublished candidate: ${phrases//$'\n'/, }. Update it for $version."
}

(( $# == 1 )) || fail "Usage: scripts/bundle.sh TAG"
! grep -qE '<groupId>io\.github\.redlock<|github\.com[/:]redlock/' pom.xml ||
	fail "The group and the URLs in pom.xml are placeholders, which cannot be published. Run scripts/set-namespace.sh."
version=$(./mvnw -q help:evaluate -Dexpression=project.version -DforceStdout)
[[ $1 == "v$version" ]] || fail "The tag '$1' does not match the version $version. Use the tag v$version."
notes=$(awk -v heading="## $version (" '/^## / { current = (index($0, heading) == 1); next } current' CHANGELOG.md)
[[ $notes == *[![:space:]]* ]] || fail "CHANGELOG.md has no notes for $version. Add them under '## $version (<date>)'."
if [[ $version != *-* ]]; then
	reject_candidate "The section $version of CHANGELOG.md" <<< "$notes"
	reject_candidate README.md < README.md
	reject_candidate docs/guide/quick-start.md < docs/guide/quick-start.md
fi
repository=$(./mvnw -q help:evaluate -Dexpression=project.url -DforceStdout)

rm -rf target/staging
./mvnw -ntp deploy -Prelease,sign,style-checks -Dmaven.test.skip -pl redlock-spring-boot-starter -am
find target/staging -name 'maven-metadata.xml*' -delete
jar --create --no-manifest --file target/redlock-bundle.zip -C target/staging .
# The notes appear outside the source tree, so their links must name the repository and the tag.
sed -E "s|]\(([^:)#][^:)]*)\)|]($repository/blob/$1/\1)|g" <<< "$notes" > target/release-notes.md
