#!/usr/bin/env bash
# Builds the starter once, and tests the same jars in several applications and on each supported server. The results are
# printed as a table and saved to target/table.md. Each row runs one suite on real servers:
#
#   bare         the application in this directory, with only the starter, and so without Spring Data Redis
#   full         the same application with Spring MVC, Actuator, Reactor, Lettuce and its own Redis connection
#   nodes        the precompiled Redis node tests of the main build
#   production   an application with Security, JPA, Redis caches and sessions, Prometheus, tracing and a filter that locks
#
# Each suite of side-effects/run.sh also has a row.
#
# Usage:
#   verification/compatibility/run.sh           run all rows
#   verification/compatibility/run.sh valkey    run the rows whose label matches (each label is printed before its row runs)
#
# Environment:
#   SERVERS         the directory created by scripts/servers.sh (default: target/servers)
#   EXCLUDED_TAGS   the tags of the node tests to skip, such as "long" (default: none)
set -euo pipefail
cd "$(dirname "$0")"

filter=${1:-.}
boot=$(sed -n 's:.*<spring-boot.version>\(.*\)</.*:\1:p' ../../pom.xml)
shopt -s nullglob
servers=$(realpath -m "${SERVERS:-../../target/servers}")
# Install into a private repository to leave the user's local Maven repository unchanged.
maven=(../../mvnw -Dmaven.repo.local="$PWD/target/repository"
	-Dmaven.repo.local.tail="${MAVEN_REPOSITORY:-$HOME/.m2/repository}")
failed=0
matched=0

mkdir -p target/logs
table=target/table.md

# Succeeds if one row of the compatibility page lists the Spring Boot, driver and server versions in the given file.
is_documented() {
	local boot jedis lettuce server
	IFS='|' read -r boot _ _ jedis lettuce server <<< "$(sed 's/ //g; s/\.RELEASE//' "$1")"
	server=${server##*[a-z]}
	grep -qE "^\| $boot \|.*\| $jedis \| ${lettuce/#-/.*} \|.* ${server%.*}" ../../docs/reference/compatibility.md
}

# run <suite> <server executable or ""> [maven option]...
run() {
	local kind=$1 server=$2
	shift 2
	local label="$kind ${server:+$(basename "$(dirname "$server")")} $*"
	[[ $label =~ $filter ]] || return 0
	echo "$label" >&2
	matched=1
	local log="$PWD/target/logs/${label//[^A-Za-z0-9.-]/_}.log" versions=$PWD/target/versions
	rm -f "$versions"
	# As in the main build, the test JVMs are too short-lived to benefit from the optimizing compiler.
	local jvm="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Dversions.file=$versions"
	local options=(-Pstyle-checks "-Dspring-boot.version=$boot" "-DargLine=$jvm${server:+ -Dredis.server=$server}")
	case $kind in
		bare) options+=(-Dbare) ;;
		nodes) options+=(-Pnodes "-DexcludedGroups=${EXCLUDED_TAGS:-}") ;;
		production) options+=(-Dbare -Pproduction '-Dtest=VersionTests,ProductionTests') ;;
	esac
	local result=passed start=$SECONDS
	"${maven[@]}" "${options[@]}" "$@" test > "$log" 2>&1 || result="FAILED, see $log"
	[[ $result != passed ]] || is_documented "$versions" || result="FAILED, not listed on the compatibility page"
	if [[ $result != passed ]]; then
		failed=1
		grep -a -A 10 '^\[ERROR\]' "$log" | tail -n 200 >&2 || true
	fi
	local count
	count=$(sed -nE 's/^\[[A-Z]+\] Tests run: ([0-9]+),.*Skipped: ([0-9]+)$/\1 \2/p' "$log" |
		awk '{ run += $1; skipped += $2 } END { printf "%d%s", run, skipped ? " (" skipped " skipped)" : "" }')
	echo "| $(cat "$versions" 2> /dev/null || echo "$boot | | | | |") | $kind | $count $result in $((SECONDS - start))s |" | tee -a "$table"
}

../../mvnw "${maven[@]:1}" -q -f ../.. install -DskipTests -DskipITs -pl redlock-spring-boot-starter -am

{
	echo "| Spring Boot | Java | Spring Data Redis | Jedis | Lettuce | server | tests | result |"
	echo "| --- | --- | --- | --- | --- | --- | --- | --- |"
} | tee "$table"

# These checks do not depend on timing, so they use the processors while the other rows wait for their servers.
declare -A side_effects
for row in side-effects side-effects-feign displaced-jedis; do
	[[ $row =~ $filter ]] || continue
	nice -n 19 side-effects/run.sh "$row" "$boot" "${maven[@]}" &
	side_effects[$row]=$!
done
for kind in bare full production; do
	run $kind ""
done
for kind in full nodes; do
	for server in "$servers"/*/redis-server; do
		run $kind "$server"
	done
done
for row in "${!side_effects[@]}"; do
	matched=1
	result=passed
	wait "${side_effects[$row]}" || { result=FAILED failed=1; }
	echo "| $boot | | | | | | $row | $result |" | tee -a "$table"
done
if (( !matched )); then
	echo "No row matches '$filter'." >&2
	exit 1
fi
exit $failed
