#!/usr/bin/env bash
# Starts typical applications with and without the starter, and compares their beans, advisors, auto-configurations and
# warnings, including the beans that Spring creates before all post-processors exist. Fails on any difference that expected.txt does
# not list. ../run.sh calls this script after installing the starter.
#
# The suite "side-effects-feign" compares a web application with a Feign client, including the parameters that its server
# receives. The suite "displaced-jedis" instead checks the applications that would silently lose their Redis connection.
#
# Usage: run.sh <side-effects | side-effects-feign | displaced-jedis> <Spring Boot version> <Maven command>...
set -euo pipefail
suite=$1 boot=$2
shift 2
maven=("$@")
here=$(dirname "$0")
out=$(realpath -m "$here/../target/side-effects/$boot")
version=$(sed -n 's:.*<redlock.version>\(.*\)<.*:\1:p' "$here/../pom.xml")
sources=("$here/Probe.java")
mkdir -p "$out"

# facts <profiles> [argument]...
facts() {
	local file=$out/$1
	MAVEN_OPTS=-XX:TieredStopAtLevel=1 "${maven[@]}" -q -f "$here" -P "$1" -Dspring-boot.version="$boot" \
		-Dredlock.version="$version" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
		-Dmdep.outputFile="$file.classpath"
	javac -proc:none -cp "$(< "$file.classpath")" -d "$file.classes" "${sources[@]}"
	# The node is never contacted successfully, so the library's own log is turned off. The warning about an early bean is
	# reduced to that bean's name, because it also names the post-processor that happens to be in creation.
	java -XX:TieredStopAtLevel=1 -cp "$file.classes:$(< "$file.classpath")" com.example.Probe --redlock.nodes=127.0.0.1:1 \
		"${@:2}" --spring.main.banner-mode=off --logging.level.root=warn --logging.level.io.github.redlock=off \
		--logging.level.org.springframework.data.repository.config.RepositoryConfigurationDelegate=info \
		'--logging.pattern.console=log %logger{0} %replace(%m){"[0-9]+ ms", ""}%n' |
		sed -E "s/^log .* Bean '(.*)' of type .* is not eligible for getting processed by all.*/early \1/" | sort -u > "$file.txt" ||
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

# OpenFeign would drop the parameters of a record if the starter brought Spring Data.
check_feign() {
	sources+=("$here/FeignProbe.java")
	compare feign starter --spring.main.sources=com.example.FeignProbe --server.address=127.0.0.1 --server.port=0
	if ! grep -qxF 'server received {customer=ann, limit=10}' "$out/feign,starter.txt"; then
		echo "$boot feign,starter: the server did not receive the parameters. See $out/feign,starter.txt"
		failed=1
	fi
}

# Shiro defines an auto-proxy creator only if it finds none, and Spring's own would not apply Shiro's advisor.
check_shiro() {
	local profiles
	sources+=("$here/ShiroProbe.java")
	for profiles in shiro shiro,aspectj; do
		compare $profiles starter --spring.main.sources=com.example.ShiroProbe --caching=false --server.address=127.0.0.1 --server.port=0
	done
	for profiles in shiro shiro,starter shiro,aspectj shiro,aspectj,starter; do
		if ! grep -qx 'rejected the caller without the role' "$out/$profiles.txt"; then
			echo "$boot $profiles: Shiro did not reject the caller without the role. See $out/$profiles.txt"
			failed=1
		fi
	done
	# Without AspectJ, Shiro's own creator makes the service lose its transactions, even without the starter.
	for profiles in shiro,aspectj shiro,aspectj,starter; do
		if ! grep -qx 'early staff' "$out/$profiles.txt" || ! grep -q '^advisor staff .*Transaction' "$out/$profiles.txt"; then
			echo "$boot $profiles: the realm's service is not both early and transactional. See $out/$profiles.txt"
			failed=1
		fi
	done
}

failed=0
if [[ $suite == side-effects-feign ]]; then
	check_feign
elif [[ $suite == displaced-jedis ]]; then
	address=--spring.data.redis.port=1
	expect_refusal indirect-jedis,starter 'Caches would not be stored in Redis' $address
	expect_refusal indirect-jedis,sessions,starter 'Sessions would not be stored in Redis' $address
	compare indirect-jedis starter,own-jedis $address
else
	for application in lettuce lettuce-pool caffeine dbcp2 jpa data-jdbc kafka; do
		compare "$application" starter
	done
	check_shiro
fi
exit $failed
