#!/usr/bin/env bash
# Replaying the append-only file on a server whose default user is disabled.
#
# Expected: with "appendfsync always", a restart restores every acknowledged write, whichever user made it.
# Actual:   Redis 7.0.15 drops all writes of a script that wrote more than once. It stores these writes as MULTI/EXEC and
#           checks them during the replay against the permissions of the default user. Single writes survive, and the
#           server starts and accepts connections. Keeping the permissions of the disabled user avoids the loss.
#           Redis 6.2.6 and 8.8.0 are not affected.
# Seen on:  Redis 7.0.15 (the static Linux server in org.signal:embedded-redis:0.9.1) and, from conda-forge,
#           redis-server 6.2.6 and 8.8.0.
# Source:   https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/ and the output below.
#
# Requires bash, a JDK and micromamba.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"

"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
	-Dartifact=org.signal:embedded-redis:0.9.1 -DoutputDirectory="$folder"
jar xf embedded-redis-0.9.1.jar redis-server-7.0.15-linux-amd64
chmod +x redis-server-7.0.15-linux-amd64
for version in 6.2.6 8.8.0; do
	micromamba create --quiet --yes --prefix "$folder/$version" --channel conda-forge "redis-server=$version" > /dev/null
done

port=27016
cli() {
	"$folder/8.8.0/bin/redis-cli" -p $port --user app --pass secret --no-auth-warning "$@"
}

# keys_after_restart <server> <rules for the default user>...
keys_after_restart() {
	local server=$1 data
	shift
	data=$(mktemp -d -p "$folder")
	for run in write read; do
		"$server" --port $port --bind 127.0.0.1 --dir "$data" --save '' --appendonly yes --appendfsync always \
			--user default "$@" --user app on '>secret' '~*' +@all > "$data/$run.log" &
		until grep -qs 'Ready to accept connections' "$data/$run.log"; do sleep 0.1; done
		if [[ $run == write ]]; then
			cli SET plain 1 > /dev/null
			cli EVAL "redis.call('SET', KEYS[1], 1) redis.call('SET', KEYS[2], 1)" 2 script1 script2 > /dev/null
		else
			cli KEYS '*' | sort | xargs
		fi
		cli SHUTDOWN
		wait
	done
}

seen=$(
	echo "6.2.6,  default off:           $(keys_after_restart 6.2.6/bin/redis-server off)"
	echo "7.0.15, default off:           $(keys_after_restart ./redis-server-7.0.15-linux-amd64 off)"
	echo "7.0.15, default off ~* +@all:  $(keys_after_restart ./redis-server-7.0.15-linux-amd64 off '~*' +@all)"
	echo "8.8.0,  default off:           $(keys_after_restart 8.8.0/bin/redis-server off)"
)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
6.2.6,  default off:           plain script1 script2
7.0.15, default off:           plain
7.0.15, default off ~* +@all:  plain script1 script2
8.8.0,  default off:           plain script1 script2
OUTPUT
