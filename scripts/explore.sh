#!/usr/bin/env bash
# Runs the explorer of transactions and fencing. See verification/database-tests/README.md.
set -euo pipefail
cd "$(dirname "$0")/.."

case $# in
	2) request=("-Dexplorer.scenario=$2") ;;
	3) request=("-Dexplorer.seed=$2" "-Dexplorer.count=$3") ;;
	*)
		cat >&2 <<- 'USAGE'
			Usage: scripts/explore.sh SETUP 'SCENARIO'    Run one scenario, and print its SQL
			       scripts/explore.sh SETUP SEED COUNT    Run random programs
			SETUP is h2, postgresql, mysql or mariadb, followed by any of +snapshot, +jpa, +no-auto-commit and +no-table.
		USAGE
		exit 2
		;;
esac

# A missing database must fail the command instead of skipping it.
export REQUIRE_TEST_PROGRAMS=true
echo 'Building the tests and starting the servers...' >&2
exec ./mvnw --quiet test -pl verification/database-tests -am -Dtest=ExplorerCommand \
	-Dsurefire.failIfNoSpecifiedTests=false -Dmaven.test.redirectTestOutputToFile=false \
	"-Dexplorer.setup=$1" "${request[@]}"
