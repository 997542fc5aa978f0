# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# What the simulator's tests share. tests/run builds the program.
set -uo pipefail

here=$(cd "$(dirname "$0")" && pwd)
failed=0

# If SCRIPTS_KEPT names a directory, a test only writes its scripts there, for `mutate`.
simulate() {
	if [ -z "${SCRIPTS_KEPT:-}" ]; then
		"${TOP_BUILDDIR:-$here/../../build/tree}/tests/simulator/simulate" "$@" 2>&1
		return
	fi
	while [ $# -gt 1 ] && [ "$1" != --script ]; do shift; done
	[ $# -lt 2 ] || cat "$2" >"$(mktemp -p "$SCRIPTS_KEPT")"
}

# Prints SEED, or else a seed from the commit's hash. That seed lies above those of CI, and below those with the server module.
first_seed() {
	local hash
	if [ -n "${SEED:-}" ]; then
		echo "$SEED"
	elif hash=$(git -C "$here" rev-parse HEAD); then
		echo $((1000000 + 16#${hash:0:7}))
	else
		echo "There is no commit to take the first seed from. Set SEED=N." >&2
		return 2
	fi
}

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
