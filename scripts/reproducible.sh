#!/usr/bin/env bash
# Verifies that the build is reproducible. Builds a commit twice, in directories whose names differ in length, and
# compares the checksums of all jars, published POMs and SBOMs. Prints the checksums, or prints the differences and
# fails.
#
# Usage:
#   scripts/reproducible.sh              check the current commit
#   scripts/reproducible.sh v1.0.0       check another commit or tag
#   scripts/reproducible.sh HEAD -ntp    pass options to Maven (offline builds with -o do not generate SBOMs)
set -euo pipefail
cd "$(dirname "$0")/.."

commit=$(git rev-parse --verify "${1:-HEAD}^{commit}")
shift || true
work=target/reproducible
rm -rf "$work"
mkdir -p "$work"

# build <directory> [maven option]...
build() {
	local copy=$work/$1
	shift
	git clone -q --no-checkout . "$copy"
	git -C "$copy" checkout -q --detach "$commit"
	(cd "$copy" && ./mvnw -q -Prelease package -DskipTests -pl redlock-sample-app -am "$@")
	(cd "$copy" && find . -path '*/target/*' \( -name '*.jar' -o -name '.flattened-pom.xml' -o -name '*-cyclonedx.*' \) \
		-type f -not -path '*/classes/*' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum) > "$copy.sha256"
}

build first "$@"
build second-build "$@"

for module in starter autoconfigure; do
	for kind in .jar -sources.jar -javadoc.jar -cyclonedx.json -cyclonedx.xml; do
		if ! grep -q "/redlock-spring-boot-$module-[0-9][A-Za-z0-9.]*\(-[A-Z0-9]*\)\?$kind\$" "$work/first.sha256"; then
			echo "redlock-spring-boot-$module is missing an artifact with the suffix $kind" >&2
			exit 1
		fi
	done
done
if ! diff "$work/first.sha256" "$work/second-build.sha256"; then
	echo "The builds of commit $commit in $work/first and $work/second-build differ. See the differences above." >&2
	exit 1
fi
cat "$work/first.sha256"
echo "$(wc -l < "$work/first.sha256") artifacts of commit $commit are identical in both builds."
