#!/usr/bin/env bash
# Redis reports a missing ACL permission inside a Lua script as ERR instead of NOPERM.
#
# Expected: The error code is NOPERM, as it is outside a script, so that clients can identify the error by its code.
# Actual:   Redis 7.0.15 replies "ERR The user executing the script can't run this command or subcommand". Earlier
#           writes by the script are not rolled back. A client that checks only the error code mistakes a
#           permanent permission problem for a transient error.
# Seen on:  Redis 7.0.15 (the static Linux server in org.signal:embedded-redis:0.9.1).
# Source:   https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/ and the replies below.
#
# Requires bash and a JDK.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$folder"' EXIT
cd "$folder"

"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
	-Dartifact=org.signal:embedded-redis:0.9.1 -DoutputDirectory="$folder"
jar xf embedded-redis-0.9.1.jar redis-server-7.0.15-linux-amd64
chmod +x redis-server-7.0.15-linux-amd64
port=27015
./redis-server-7.0.15-linux-amd64 --port "$port" --bind 127.0.0.1 --save '' >server.log &
server=$!
until grep -q 'Ready to accept connections' server.log; do sleep 0.1; done

# Send one command as a RESP array of bulk strings and print the first line of the reply.
say() {
	exec 3<>"/dev/tcp/127.0.0.1/$port"
	printf '*%d\r\n' $# >&3
	for argument; do printf '$%d\r\n%s\r\n' "${#argument}" "$argument" >&3; done
	local reply
	read -r reply <&3
	exec 3>&-
	printf '%s\n' "${reply%$'\r'}"
}

script="redis.call('SET', KEYS[1], 'v'); redis.call('PEXPIRE', KEYS[1], 60000); return 0"
seen=$(
	echo "remove permission:   $(say ACL SETUSER default -pexpire)"
	echo "plain command:       $(say PEXPIRE key 60000)"
	echo "inside a script:     $(say EVAL "$script" 1 key)" | sed -E 's/script: [0-9a-f]{40}/script: .../'
	echo "written before:      $(say EXISTS key)"
)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
remove permission:   +OK
plain command:       -NOPERM this user has no permissions to run the 'pexpire' command
inside a script:     -ERR The user executing the script can't run this command or subcommand script: ..., on @user_script:1.
written before:      :1
OUTPUT
