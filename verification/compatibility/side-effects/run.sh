#!/usr/bin/env bash
# Starts typical applications with and without the starter, and compares their beans, auto-configurations and warnings.
# Fails on any difference that expected.txt does not list. ../run.sh calls this script after installing the starter.
#
# The suite "displaced-jedis" instead checks the application whose Jedis comes from another module.
#
# Usage: run.sh <side-effects | displaced-jedis> <Spring Boot version> <Maven command>...
set -euo pipefail
suite=$1 boot=$2
shift 2
maven=("$@")
here=$(dirname "$0")
out=$(realpath -m "$here/../target/side-effects/$boot")
version=$(sed -n 's:.*<redlock.version>\(.*\)<.*:\1:p' "$here/../pom.xml")
mkdir -p "$out"

# facts <profiles> [argument]...
facts() {
	local file=$out/$1
	MAVEN_OPTS=-XX:TieredStopAtLevel=1 "${maven[@]}" -q -f "$here" -P "$1" -Dspring-boot.version="$boot" \
		-Dredlock.version="$version" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
		-Dmdep.outputFile="$file.classpath"
	javac -proc:none -cp "$(< "$file.classpath")" -d "$file.classes" "$here/Probe.java"
	# The node is never contacted successfully, so the library's own log is turned off.
	java -XX:TieredStopAtLevel=1 -cp "$file.classes:$(< "$file.classpath")" com.example.Probe --redlock.nodes=127.0.0.1:1 \
		"${@:2}" --spring.main.banner-mode=off --logging.level.root=warn --logging.level.io.github.redlock=off \
		--logging.level.org.springframework.data.repository.config.RepositoryConfigurationDelegate=info \
		'--logging.pattern.console=log %logger{0} %replace(%m){"[0-9]+ ms", ""}%n' | sort -u > "$file.txt" ||
		{ cat "$file.txt"; return 1; }
}

# compare <application> <profiles to add> [argument]...
compare() {
	facts "$1" "${@:3}" &
	facts "$1,$2" "${@:3}"
	wait $!
	grep -q '^bean redlock ' "$out/$1,$2.txt"
	if { diff "$out/$1.txt" "$out/$1,$2.txt" || true; } | sed -n "s/^[<>]/$boot $1 &/p" |
		grep -vEf <(grep -vE '^(#|$)' "$here/expected.txt"); then
		failed=1
	fi
}

# expect_refusal <profiles> <message> [argument]...
expect_refusal() {
	if facts "$1" "${@:3}" > /dev/null || ! grep -q "$2" "$out/$1.txt"; then
		echo "$boot $1 was not refused with '$2'. See $out/$1.txt"
		failed=1
	fi
}

failed=0
if [[ $suite == displaced-jedis ]]; then
	address=--spring.data.redis.port=1
	expect_refusal indirect-jedis,starter 'Caches would not be stored in Redis' $address
	expect_refusal indirect-jedis,sessions,starter 'Sessions would not be stored in Redis' $address
	compare indirect-jedis starter,own-jedis $address
else
	for application in lettuce lettuce-pool caffeine dbcp2 jpa data-jdbc kafka; do
		[[ $application != kafka || $boot == 3.* ]] || application=kafka-4
		compare "$application" starter
	done
	compare dbcp2 starter --spring.data.redis.repositories.enabled=false
fi
exit $failed
