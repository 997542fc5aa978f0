/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps the simulated processes away from the real machine. A system call that
 * no replacement has caught fails the schedule, and so does a crash.
 */
#include <execinfo.h>
#include <json-c/json.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>

#include "machine/internal.h"

/* This function exists in a build with --coverage. */
extern void __gcov_exit(void) __attribute__((weak));

#define ALLOW(name)                                                            \
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0, 1),                 \
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)

static struct sock_filter filter[] = {
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
	/* Memory. */
	ALLOW(brk),
	ALLOW(mmap),
	ALLOW(munmap),
	ALLOW(mremap),
	ALLOW(mprotect),
	ALLOW(madvise),
	ALLOW(mincore),
	ALLOW(futex),
	ALLOW(sysinfo),
	/* The trace. */
	ALLOW(write),
	ALLOW(writev),
	/* The child for each schedule, and its end. */
	ALLOW(clone),
	ALLOW(set_robust_list),
	ALLOW(wait4),
	ALLOW(setitimer),
	ALLOW(rt_sigprocmask),
	ALLOW(rt_sigaction),
	ALLOW(getpid),
	ALLOW(gettid),
	ALLOW(tgkill),
	ALLOW(exit_group),
	BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
};

static void signal_report(int number, siginfo_t *details, void *context)
{
	const char *action = self ? self->action : "a model";
	void *frames[24];

	(void)context;
	if (sim_trace_level > 0) {
		(void)fflush(sim_output);
		backtrace_symbols_fd(frames,
				     backtrace(frames, VOUCH_COUNT(frames)),
				     STDOUT_FILENO);
	}
	if (number == SIGSYS)
		sim_fail("real machine", "%s made the system call %d", action,
			 details->si_syscall);
	sim_fail(number == SIGPROF ? "busy loop" : "crash", "%s got SIG%s",
		 action, sigabbrev_np(number));
}

static void signals_catch(void)
{
	static const int numbers[] = { SIGSYS, SIGSEGV, SIGBUS, SIGFPE,
				       SIGILL, SIGABRT, SIGPROF };
	static char stack[1 << 17];
	const struct sigaction action = { .sa_sigaction = signal_report,
					  .sa_flags = SA_SIGINFO | SA_ONSTACK };

	(void)sigaltstack(
		&(stack_t){ .ss_sp = stack, .ss_size = sizeof(stack) }, NULL);
	VOUCH_EACH (number, numbers, VOUCH_COUNT(numbers))
		(void)sigaction(*number, &action, NULL);
}

/* These libraries would read files or random bytes at their first use. */
static void libraries_prepare(void)
{
	void *frame;

	(void)backtrace(&frame, 1);
	(void)setenv("TZ", "UTC0", 1);
	tzset();
	(void)json_global_set_string_hash(JSON_C_STR_HASH_PERLLIKE);
}

void sim_confine(void)
{
	const struct sock_fprog program = { VOUCH_COUNT(filter), filter };

	libraries_prepare();
	signals_catch();
	output_capture();
	/* gcov must write its files. */
	if (__gcov_exit)
		return;
	if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0 ||
	    syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
		    SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) != 0)
		sim_fail("simulator",
			 "could not install the seccomp filter: %m");
}

void sim_exit(int status)
{
	self = NULL;
	(void)fflush(sim_output);
	if (__gcov_exit)
		__gcov_exit();
	_exit(status);
}

SIM_REPLACE(pid_t, fork)(void)
{
	if (self)
		sim_fail("real machine", "%s called fork()", self->action);
	return __real_fork();
}
