#!/usr/bin/env bash
# WAIT on a new connection, after an idempotent request that finds its own earlier write and changes nothing.
#
# Expected: the same reply on every version. A client that repeats a request after a reconnect needs to know whether
#           the value that it has just read is on the replica.
# Actual:   Redis 6.2.6 waits for everything that the master has written so far, and correctly reports no replica.
#           Redis 8.8.0 reports one replica immediately, although that replica is stopped and lacks the key. The request
#           must write something, such as the unchanged TTL, before WAIT covers the earlier write.
# Seen on:  redis-server 6.2.6 and 8.8.0 from conda-forge.
# Source:   https://redis.io/docs/latest/commands/wait/ and the output below.
#
# Requires bash and micromamba.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
for version in 6.2.6 8.8.0; do
	micromamba create --quiet --yes --prefix "$folder/$version" --channel conda-forge "redis-server=$version" > /dev/null
done

# Run the given commands on one new connection, and print the last reply.
ask() {
	printf '%s\n' "$@" | 8.8.0/bin/redis-cli -p $port 2> /dev/null | tail -1
}

port=27030
for version in 6.2.6 8.8.0; do
	port=$((port + 2))
	$version/bin/redis-server --port $port --bind 127.0.0.1 --save '' --repl-diskless-sync-delay 0 > /dev/null &
	$version/bin/redis-server --port $((port + 1)) --bind 127.0.0.1 --save '' --dbfilename "$version.rdb" \
		--replicaof 127.0.0.1 $port > /dev/null &
	replica=$!
	until [[ $(ask 'SET ready 1' 'WAIT 1 100') == 1 ]]; do sleep 0.1; done
	kill -STOP $replica
	echo "$version first request:     $(ask 'SET lock owner NX PX 60000' 'WAIT 1 200')"
	echo "$version repeated request:  $(ask 'SET lock owner NX PX 60000' 'WAIT 1 200')"
	echo "$version repeated, writing: $(ask 'PEXPIRE lock 60000' 'WAIT 1 200')"
	kill -CONT $replica
done > seen
cat seen
diff seen - <<'OUTPUT'
6.2.6 first request:     0
6.2.6 repeated request:  0
6.2.6 repeated, writing: 0
8.8.0 first request:     0
8.8.0 repeated request:  1
8.8.0 repeated, writing: 0
OUTPUT
