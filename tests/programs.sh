# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# Runs test programs beside each other, and counts their results. tests/run reads this file; it sets
# `top` before.

# --- counting ------------------------------------------------------------------

passed=0 failed=0 skipped=0
skips=() failures=()
ok() { passed=$((passed + 1)); echo "ok $1"; }
not_ok() { failed=$((failed + 1)); failures+=("$1"); echo "not ok $1"; }
skip() { skipped=$((skipped + 1)); skips+=("$1"); echo "skip $1"; }

# The last failure's first lines of explanation are printed again at the end, where a long
# output is read first.
explanation_keep() {
	local last=$((${#failures[@]} - 1)) kept
	kept=${failures[last]//[!$'\n']/}
	[ ${#kept} -ge 5 ] || failures[last]+=$'\n'"    ${1:0:200}"
}

# Reads a test program's lines; what follows a failed one is its explanation.
# A cmocka program speaks TAP ("ok 1 - NAME"), the others print "ok NAME".
results_read() { # PREFIX
	local line prefix=$1 explains=''
	while IFS= read -r line; do
		[[ $line =~ ^(ok|not\ ok)\ [0-9]+(\ -)?\ (.*)$ ]] &&
			line="${BASH_REMATCH[1]} $prefix${BASH_REMATCH[3]}"
		case $line in
		"ok "*"# SKIP"* | "not ok "*"# SKIP"*) explains='' && skip "${line#*ok }" ;;
		"ok "*) explains='' && ok "${line#ok }" ;;
		"not ok "*) explains=yes && not_ok "${line#not ok }" ;;
		"skip "*) explains='' && skip "${line#skip }" ;;
		"1.."* | "" | "# ok - "* | "# not ok - "*) ;;
		*)
			echo "    $line"
			[ -z "$explains" ] || explanation_keep "$line" ;;
		esac
	done
}

# --- running -------------------------------------------------------------------

# As many programs run at once as there are processors, unless their suite changes `lanes`.
# Their output is printed in the order in which they were named.
lanes=$(nproc)
programs_file=$top/build/programs.$$
queue_names=() queue_prefixes=()
queue() { # NAME PREFIX SECONDS COMMAND...
	local at=${#queue_names[@]} name=$1 seconds=$3
	queue_prefixes+=("$2")
	queue_names+=("$name")
	shift 3
	printf '%s\0' "$programs_file.$at" "$seconds" "$*" "$name" >>"$programs_file"
}
queue_start() { # COMMAND... ; what they are all run by
	[ ${#queue_names[@]} -gt 0 ] || return 0
	"$@" xargs -0 -n 4 -P "$lanes" sh -c 'begun=$(date +%s)
		timeout --kill-after=20 "$1" sh -c "$2" >"$0.out" 2>&1 </dev/null
		echo "$?" >"$0.new"; mv "$0.new" "$0.code"
		echo "$(($(date +%s) - begun)) $3" >>build/times' <"$programs_file" &
	queue_pid=$!
}
queue_read() {
	local at out code before wrong
	[ ${#queue_names[@]} -gt 0 ] || return 0
	for at in "${!queue_names[@]}"; do
		out=$programs_file.$at
		while [ ! -e "$out.code" ] && kill -0 "$queue_pid" 2>/dev/null; do sleep 0.5; done
		code=$(cat "$out.code" 2>/dev/null || echo unknown)
		before=$((passed + failed + skipped)) wrong=$failed
		results_read "${queue_prefixes[at]}" <"$out.out"
		result_judge "${queue_names[at]}" "$code" "$before" "$wrong"
		rm -f "$out.out" "$out.code"
	done
	wait "$queue_pid" 2>/dev/null # one that ended long ago is forgotten
	rm -f "$programs_file"
	queue_names=() queue_prefixes=()
}
queue_run() {
	queue_start
	queue_read
}
# A program that dies, hangs or reports no result has failed, whatever it printed.
result_judge() { # NAME CODE BEFORE WRONG: how much was counted before it spoke
	if [ "$2" = 124 ] || [ "$2" = 137 ]; then
		not_ok "$1: not done in time, or killed"
	elif [ "$2" != 0 ] && [ "$failed" = "$4" ]; then
		not_ok "$1: ended with code $2"
	elif [ "$3" = $((passed + failed + skipped)) ]; then
		not_ok "$1: it looked at nothing"
	fi
}

# What a reader needs of a long output; fails unless something passed and nothing failed.
results_tell() {
	if [ "$failed" -gt 0 ]; then
		echo "FAILED:"
		printf '%s\n' "${failures[@]}" | sed 's/^/  /'
	fi
	if [ "$skipped" -gt 0 ]; then
		echo "SKIPPED, so not known to work:"
		printf '  %s\n' "${skips[@]}"
		echo "$passed passed, $failed failed, $skipped skipped"
	else
		echo "$passed passed, $failed failed"
	fi
	[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}
