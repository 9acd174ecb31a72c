#!/usr/bin/env bash
# INFO replication on a master whose new replica is still loading the snapshot.
#
# Expected: a state other than "online", or a growing lag, until the replica can apply and acknowledge writes. A client
#           that derives the argument of WAIT from this list could then rely on those two fields.
# Actual:   the master lists the replica as online with no significant lag for the whole load, although WAIT counts no
#           replica. Only the offset of 0 shows that the replica has acknowledged nothing.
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

master=22042
replica=22043
redis/bin/redis-server --port $master --bind 127.0.0.1 --save '' --dbfilename "$master.rdb" \
	--repl-diskless-sync-delay 0 > /dev/null &
until [[ $(ask $master PING) == PONG ]]; do sleep 0.1; done
ask $master "EVAL \"for i = 1, 3000 do redis.call('SET', 'key:' .. i, 'value') end\" 0" > /dev/null
# Slow the load down to about 15 seconds, as a large data set would.
redis/bin/redis-server --port $replica --bind 127.0.0.1 --save '' --dbfilename "$replica.rdb" \
	--key-load-delay 5000 --loading-process-events-interval-bytes 1024 --replicaof 127.0.0.1 $master > /dev/null &
until [[ $(ask $replica 'INFO persistence') == *$'\nloading:1'* ]]; do sleep 0.1; done
{
	echo "WAIT for five seconds: $(ask $master 'SET lock owner' 'WAIT 1 5000' | tail -1)"
	echo "master:  $(ask $master 'INFO replication' | grep -o 'state=.*lag=[0-9]*' | sed 's/lag=[01]$/lag=0 or 1/')"
	echo "replica: $(ask $replica 'INFO persistence' | grep '^loading:')"
} > seen
cat seen
diff seen - <<'OUTPUT'
WAIT for five seconds: 0
master:  state=online,offset=0,lag=0 or 1
replica: loading:1
OUTPUT
