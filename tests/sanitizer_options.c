/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * tests/sanitizers links this file into every program, because no environment
 * variable reaches all processes of a node, and many have no standard error.
 */

/* Undefined behavior raises SIGILL. The leak detector needs ptrace, which a
 * process that has changed its user may not use. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "log_path=/tmp/sanitizer:log_exe_name=1:"
	       "handle_sigill=1:handle_abort=1:detect_leaks=0";
}

/* Tests keep their simulated disks (tests/crash) until they exit. */
const char *__lsan_default_suppressions(void);
const char *__lsan_default_suppressions(void)
{
	return "leak:^memory_own";
}
