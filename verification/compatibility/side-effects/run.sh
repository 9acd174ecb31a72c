#!/usr/bin/env bash
# Starts typical applications with and without the starter, and compares their beans, auto-configurations and warnings.
# Fails on any difference that expected.txt does not list. ../run.sh calls this script after installing the starter.
#
# Usage: run.sh <Spring Boot version> <Maven command>...
set -euo pipefail
boot=$1
shift
maven=("$@")
here=$(dirname "$0")
out=$(realpath -m "$here/../target/side-effects/$boot")
version=$(sed -n 's:.*<redlock.version>\(.*\)<.*:\1:p' "$here/../pom.xml")
mkdir -p "$out"

# facts <profiles>
facts() {
	local file=$out/$1
	MAVEN_OPTS=-XX:TieredStopAtLevel=1 "${maven[@]}" -q -f "$here" -P "$1" -Dspring-boot.version="$boot" \
		-Dredlock.version="$version" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
		-Dmdep.outputFile="$file.classpath"
	javac -proc:none -cp "$(< "$file.classpath")" -d "$file.classes" "$here/Probe.java"
	# The node is never contacted successfully, so the library's own log is turned off.
	java -XX:TieredStopAtLevel=1 -cp "$file.classes:$(< "$file.classpath")" com.example.Probe --redlock.nodes=127.0.0.1:1 \
		--spring.main.banner-mode=off --logging.level.root=warn --logging.level.io.github.redlock=off \
		--logging.level.org.springframework.data.repository.config.RepositoryConfigurationDelegate=info \
		'--logging.pattern.console=log %logger{0} %replace(%m){"[0-9]+ ms", ""}%n' | sort -u > "$file.txt" ||
		{ cat "$file.txt"; return 1; }
}

failed=0
for application in lettuce lettuce-pool caffeine dbcp2 jpa data-jdbc kafka; do
	[[ $application != kafka || $boot == 3.* ]] || application=kafka-4
	facts "$application" &
	facts "$application,starter"
	wait $!
	grep -q '^bean redlock ' "$out/$application,starter.txt"
	{ diff "$out/$application.txt" "$out/$application,starter.txt" || true; } | sed -n "s/^[<>]/$boot $application &/p" |
		grep -vEf <(grep -vE '^(#|$)' "$here/expected.txt") && failed=1
done
exit $failed
