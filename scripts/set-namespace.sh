#!/usr/bin/env bash
# Replaces the placeholder namespace in the Maven coordinates, the Java packages, the module names and the URLs.
# Run it once, in a clean work tree. Requires Git and Perl.
#
# Usage:
#   scripts/set-namespace.sh GROUP REPOSITORY_URL
#   scripts/set-namespace.sh org.example https://git.example.org/locks/redlock-spring-boot
#
# The base package is GROUP.redlock, or GROUP if that already ends with ".redlock". Dashes become underscores there.
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
	echo "$1" >&2
	exit 1
}

(( $# == 2 )) || fail "Usage: scripts/set-namespace.sh GROUP REPOSITORY_URL"
export GROUP=$1 URL=${2%/}
URL=${URL%.git}
[[ $GROUP =~ ^[a-z][a-z0-9_-]*(\.[a-z][a-z0-9_-]*)+$ ]] ||
	fail "GROUP '$GROUP' is invalid. Use a reversed domain name in lowercase, such as org.example."
[[ $URL =~ ^https://[A-Za-z0-9.-]+(/[A-Za-z0-9._-]+){2,}$ ]] ||
	fail "REPOSITORY_URL '$URL' is invalid. Use the form https://host/owner/repository."
export PACKAGE=${GROUP//-/_}
PACKAGE=${PACKAGE%.redlock}.redlock
[[ $PACKAGE. != io.github.redlock.* ]] || fail "GROUP '$GROUP' is the placeholder. Use a namespace that you own."
grep -qF '<groupId>io.github.redlock</groupId>' pom.xml || fail "The namespace has already been set."
[[ -z $(git status --porcelain) ]] || fail "The work tree has uncommitted changes. Commit or stash them first."

# The excluded scripts must still recognize the placeholder afterward.
git grep -Ilz github -- ':!scripts/set-namespace.sh' ':!scripts/bundle.sh' | xargs -0 perl -pi -e '
	my ($group, $package, $url) = @ENV{qw(GROUP PACKAGE URL)};
	s{(?:<groupId>|includeGroup .|GROUP = ")\Kio\.github\.redlock\b|io\.github\.redlock(?=:redlock-|:\*)}{$group}g;
	s{io(\.|/|\\\.)github\1redlock(?![\w-])}{join $1, split /\./, $package}ge;
	s{https://github\.com/redlock/redlock-spring-boot}{$url}g;
	s{https://github\.com/redlock(?=<)}{$url =~ s|/[^/]+$||r}e;
	s{git\@github\.com:redlock/redlock-spring-boot}{$url =~ s|https://([^/]+)/|git\@$1:|r}e;
'

for root in $(git ls-files | sed -n 's:/io/github/redlock/.*::p' | sort -u); do
	target=$root/$(tr . / <<< "$PACKAGE")
	mkdir -p "$(dirname "$target")"
	git mv "$root/io/github/redlock" "$target"
	find "$root/io" -type d -empty -delete
done

# Remove the classes of the former package, and wrap the lines whose length has changed.
./mvnw -ntp -q -Pbenchmarks clean spring-javaformat:apply
echo "The group is now $GROUP, and the base package is $PACKAGE. Run ./mvnw verify, and commit the changes."
