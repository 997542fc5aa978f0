/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * pgsqlms votes by the WAL position that each server received last. After a
 * restart that position falls back to the beginning of a segment, so pgsqlms
 * may reject the very node that has all WAL. A permit proves more: every
 * reachable node was queried after exclusion held, and none is ahead (P6-S1).
 * So with a permit, and only then, the guard turns the election off, as pgsqlms
 * does itself when a primary recovers.
 */
#include <sys/mman.h>

#include "agents/guard/guard.h"
#include "common/program.h"

#define TOOL "/usr/sbin/attrd_updater"
#define ATTRIBUTE "recover_master"
#define SCORE_TOOL "/usr/sbin/crm_master"
#define SCORE_OF_PRIMARY "1001"

enum { PAUSE_MS = 50, TEXT_SIZE = 512 };

/* Returns true if the tool succeeded before the deadline. */
static int tool_run(const char *const argv[], int output,
		    struct vouch_deadline deadline)
{
	const struct vouch_program program = { .argv = argv,
					       .as_root = 1,
					       .output = output };
	pid_t child;

	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_end(child, deadline) == 0;
}

static int says(const char *const argv[], const char *wanted,
		struct vouch_deadline deadline)
{
	char text[TEXT_SIZE] = "";
	VOUCH_OWNED_FD(fd) = memfd_create("answer", MFD_CLOEXEC);

	return fd >= 0 && tool_run(argv, fd, deadline) &&
	       pread(fd, text, sizeof(text) - 1, 0) > 0 &&
	       strstr(text, wanted) != NULL;
}

/* The daemon applies an update asynchronously. */
static int is_known(const char *name, struct vouch_deadline deadline)
{
	return says(VOUCH_LIST(TOOL, name, "--query"), "value=\"1\"", deadline);
}

int guard_election_is_held(const struct wrapped *wrapped)
{
	return strcmp(wrapped->provider, "heartbeat") == 0 &&
	       strcmp(wrapped->type, "pgsqlms") == 0;
}

/* The wrapped agent's first monitor writes the primary's score, and an older
 * CIB may undo that. Pacemaker would then try another node, which may be
 * vetoed. */
void guard_election_prefer(struct vouch_deadline deadline)
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE");
	char resource[VOUCH_NAME_SIZE * 2];

	if (!VOUCH_FITS(resource, "--resource=%.*s",
			instance ? (int)strcspn(instance, ":") : 0,
			instance ? instance : "") ||
	    (!says(VOUCH_LIST(SCORE_TOOL, resource, "--lifetime=forever",
			      "--quiet", "--get-value"),
		   SCORE_OF_PRIMARY, deadline) &&
	     !tool_run(VOUCH_LIST(SCORE_TOOL, resource, "--lifetime=forever",
				  "--quiet", "--update=" SCORE_OF_PRIMARY),
		       0, deadline)))
		agent_log("could not set the wrapped agent's promotion score "
			  "for this node, which was the last primary. "
			  "Pacemaker may try to promote another node first");
}

void guard_election_settle(struct vouch_deadline deadline)
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE");
	char name[VOUCH_NAME_SIZE * 2];

	if (!VOUCH_FITS(name, "--name=" ATTRIBUTE "-%s",
			instance ? instance : "") ||
	    !tool_run(VOUCH_LIST(TOOL, "--private", name, "--update=1"), 0,
		      deadline)) {
		agent_log("could not disable the wrapped agent's election. The "
			  "wrapped agent may refuse a promotion that vouch "
			  "permits");
	} else {
		while (vouch__deadline_left_ms(deadline) > 0 &&
		       !is_known(name, deadline))
			(void)vouch__wait(deadline, PAUSE_MS);
	}
}
