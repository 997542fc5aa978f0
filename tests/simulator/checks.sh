# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# What the simulator's tests share. tests/run builds the program.
set -uo pipefail

here=$(cd "$(dirname "$0")" && pwd)
failed=0

simulate() { "${TOP_BUILDDIR:-$here/../../build/tree}/tests/simulator/simulate" "$@" 2>&1; }

check() { # DESCRIPTION COMMAND...
	local output
	if output=$("${@:2}"); then
		echo "ok simulator: $1"
	else
		failed=1
		echo "not ok simulator: $1"
		head -n 200 <<<"$output" | sed 's/^/    /'
	fi
}

matches() { echo "$1" && [[ $1 =~ $2 ]]; } # TEXT PATTERN

finish() { return "$failed"; }
