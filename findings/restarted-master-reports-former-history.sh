#!/usr/bin/env bash
# INFO replication on a master that has restarted from its RDB file, and on a replica that has been promoted.
#
# Expected: only the promoted replica names the former history in master_replid2, because the documentation explains
#           that field with failovers. A client could then recognize a promotion by it.
# Actual:   both servers name the former history and report a second offset, although the restarted master has lost a
#           write that its replica had acknowledged.
# Seen on:  redis-server 8.8.0 from conda-forge.
# Source:   https://redis.io/docs/latest/commands/info/ and the output below.
#
# Requires bash and micromamba.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2> /dev/null || true; wait 2> /dev/null; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/redis" --channel conda-forge redis-server=8.8.0 > /dev/null

# Run the given commands on one new connection to the given port.
ask() {
	printf '%s\n' "${@:2}" | redis/bin/redis-cli -p "$1" 2> /dev/null | tr -d '\r'
}

field() {
	ask "$1" 'INFO replication' | sed -n "s/^$2://p"
}

start() {
	redis/bin/redis-server --port "$1" --bind 127.0.0.1 --save '' --dbfilename "$1.rdb" --repl-diskless-sync-delay 0 \
		"${@:2}" > /dev/null &
	until [[ $(ask "$1" PING) == PONG ]]; do sleep 0.1; done
}

describe() {
	echo "former history: $([[ $(field "$1" master_replid2) == "$history" ]] && echo yes || echo no)," \
		"second offset: $([[ $(field "$1" second_repl_offset) != -1 ]] && echo yes || echo no)," \
		"keys: $(ask "$1" 'EXISTS lock')"
}

master=22044
replica=22045
start $master
process=$!
start $replica --replicaof 127.0.0.1 $master
until [[ $(field $replica master_link_status) == up ]]; do sleep 0.1; done
history=$(field $master master_replid)
ask $master SAVE 'SET lock owner' 'WAIT 1 0' > /dev/null
kill -KILL $process
wait $process 2> /dev/null || true
ask $replica 'REPLICAOF NO ONE' > /dev/null
start $master
{
	echo "promoted replica: $(describe $replica)"
	echo "restarted master: $(describe $master)"
} > seen
cat seen
diff seen - <<'OUTPUT'
promoted replica: former history: yes, second offset: yes, keys: 1
restarted master: former history: yes, second offset: yes, keys: 0
OUTPUT
