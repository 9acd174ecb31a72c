#!/usr/bin/env bash
# Checks an executable from build.sh on real servers, which this script starts. The stack "jdbc" uses three Redis nodes and
# PostgreSQL, and the stack "web" one shared Redis and MySQL. The counter and the cron job have a control without the lock.
#
# Usage:
#   verification/native/check.sh jdbc|web <absolute path of the executable>
#   verification/native/check.sh jdbc|web java -jar <absolute path of the jar>
#
# Environment:
#   PORT      the first of five free ports (default: 22100)
#   SERVERS   the directory created by scripts/servers.sh (default: target/servers)
set -uo pipefail

if (( $# < 2 )) || [[ $1 != jdbc && $1 != web ]]; then
	echo "Usage: verification/native/check.sh jdbc|web <command>..." >&2
	exit 2
fi
stack=$1
shift
application=("$@")
servers=$(realpath -m "${SERVERS:-$(dirname "$0")/../../target/servers}")
port=${PORT:-22100}
database_port=$((port + 3)) http_port=$((port + 4))
passed=0 failed=0

work=$(mktemp -d)
chmod 777 "$work"
cd "$work" || exit
# Keep the logs after a failure.
trap 'kill $(jobs -p) 2> /dev/null; wait; (( failed )) && echo "See the logs in $work" || rm -rf "$work"' EXIT

# check <name> <command>...
check() {
	if "${@:2}"; then
		echo "PASS $1"
		passed=$((passed + 1))
	else
		echo "FAIL $1"
		failed=$((failed + 1))
	fi
}

# await <command>...
await() {
	local deadline=$((SECONDS + 120))
	until "$@" > /dev/null 2>&1; do
		(( SECONDS < deadline )) || return 1
		sleep 0.1
	done
}

# printed <minimum number of lines> <first word>
printed() {
	(( $(cat a.log b.log | grep -c "^$2") >= $1 ))
}

# start_two <argument>...
start_two() {
	rm -f go end a.log b.log
	"${application[@]}" "$@" "${settings[@]}" --server.port=$http_port > a.log 2>&1 &
	first=$!
	"${application[@]}" "$@" "${settings[@]}" --server.port=0 > b.log 2>&1 &
	second=$!
	await printed 2 READY || { check "two processes start" false; exit 1; }
}

stop_two() {
	touch go end
	wait $first $second
}

for i in 0 1 2; do
	"$servers/redis-8.8/redis-server" --bind 127.0.0.1 --port $((port + i)) --save '' > redis$i.log &
done
if [[ $stack == jdbc ]]; then
	postgres=$(dirname "$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | tail -n 1)")
	unprivileged=()
	(( EUID != 0 )) || unprivileged=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
	"${unprivileged[@]}" "$postgres/initdb" --no-sync --auth=trust --username=postgres database > database.log
	"${unprivileged[@]}" "$postgres/postgres" -D database -p $database_port -k "$work" -c fsync=off 2>> database.log &
	sql() { "$postgres/psql" -qAt -h localhost -p $database_port -U postgres -c "$1"; }
	settings=("--spring.datasource.url=jdbc:postgresql://localhost:$database_port/postgres?user=postgres"
		"--redlock.nodes=localhost:$port,localhost:$((port + 1)),localhost:$((port + 2))")
else
	mysql=("$servers/mysql/bin/mysqld" --no-defaults "--user=$(id -un)" "--datadir=$work/database")
	"${mysql[@]}" --initialize-insecure 2> database.log
	echo 'CREATE DATABASE locks;' > init.sql
	"${mysql[@]}" --bind-address=127.0.0.1 --port=$database_port "--socket=$work/mysql.sock" --mysqlx=OFF \
		"--init-file=$work/init.sql" 2>> database.log &
	sql() { mysql --no-defaults -N -h 127.0.0.1 -P $database_port -u root locks -e "$1"; }
	settings=("--spring.datasource.url=jdbc:mysql://localhost:$database_port/locks?user=root"
		"--spring.data.redis.port=$port" "--redlock.sets.second.nodes=localhost:$((port + 1))")
fi
await sql 'SELECT 1' || { check "the database starts" false; exit 1; }
sql 'CREATE TABLE account (id bigint PRIMARY KEY, balance bigint); INSERT INTO account VALUES (1, 0)'

"${application[@]}" checks "${settings[@]}" --server.port=0 \
	"--redis.ports=$port,$((port + 1)),$((port + 2))" > checks.log 2>&1
while read -r result name; do
	check "$name" test "$result" = PASS
done < <(grep -E '^(PASS|FAIL) ' checks.log)
check "all checks have run" grep -q '^DONE' checks.log

# count <step>
count() {
	sql 'UPDATE account SET balance = 0'
	start_two "$1"
	stop_two
	total=$(sql 'SELECT balance FROM account')
}
count count
check "two processes lose no update ($total of 400)" test "$total" = 400
count count-unlocked
check "without the lock, they do ($total of 400)" test "$total" -lt 400

repeated() { grep -h "^$1" a.log b.log | sort | uniq -d | wc -l; }
start_two start '--jobs.cron=*/2 * * * * *'
check "the cron job runs" await printed 6 LOCKED-JOB
stop_two
check "each cron time runs once" test "$(repeated LOCKED-JOB)" = 0
check "without the lock, $(repeated UNLOCKED-JOB) times run twice" test "$(repeated UNLOCKED-JOB)" -gt 0

# responds <path> <expected text> [curl option]...
responds() {
	curl --silent --fail "${@:3}" "http://localhost:$http_port/$1" > response.json && grep -qF "$2" response.json
}
start_two elect
check "a leader is elected" await printed 1 ELECTED
if [[ $stack == web ]]; then
	check "Mono over HTTP" responds seats/7 seat:7
	check "collections over HTTP" responds hall '"front":{"number":1}'
	check "health over HTTP" responds actuator/health/redlock '"state":"HEALTHY"'
	check "metrics over HTTP" await responds actuator/metrics/redlock.hold '"COUNT"'
	check "endpoint lists the election" responds actuator/redlock '"elections":[{"'
	check "endpoint inspects a resource" responds 'actuator/redlock/redlock?resource=leader' '"state":"HELD"'
	check "endpoint searches for locks" responds 'actuator/redlock/redlock/locks?prefix=lea' '"resource":"leader"'
	check "endpoint frees a resource" responds 'actuator/redlock/redlock?resource=other' '"state":"FREE"' -X DELETE
fi
check "there is only one leader" test "$(cat a.log b.log | grep -c ^ELECTED)" = 1
if grep -q ^ELECTED a.log; then kill $first; else kill $second; fi
check "the other process takes over" await printed 2 ELECTED
stop_two

echo "$passed passed, $failed failed"
(( failed == 0 ))
