#!/usr/bin/env bash
# Downloads the oldest and newest supported servers from conda-forge, for the compatibility tests, and MySQL for the
# database tests. Requires micromamba.
#
# Usage:
#   scripts/servers.sh [directory]    (default: target/servers)
#
# Creates <directory>/<name>/redis-server for each server. Pass that path to the tests with -Dredis.server.
set -euo pipefail

directory=$(realpath -m "${1:-target/servers}")

for server in redis-6.2 redis-8.8 valkey-9.1; do
	program=${server%-*}-server
	target=$directory/$server
	if [[ ! -x $target/redis-server ]]; then
		micromamba create --quiet --yes --prefix "$target" --channel conda-forge "$program=${server#*-}"
		ln -s "bin/$program" "$target/redis-server"
	fi
	echo "$target/redis-server: $("$target/redis-server" --version)"
done

[[ -x $directory/mysql/bin/mysqld ]] || micromamba create --quiet --yes --prefix "$directory/mysql" --channel conda-forge mysql-server=9.6
"$directory/mysql/bin/mysqld" --version
