/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a process knows of other programs, its environment and its user. */
#include <gnu/libc-version.h>
#include <pwd.h>
#include <signal.h>
#include <sys/wait.h>

#include "common/libraries/libraries.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/unprivileged/child.h"
#include "machine/internal.h"

/* --- the environment ------------------------------------------------------ */

/* "NAME=value" sets a variable, and "NAME" removes it. */
static void variable_change(char **list, const char *change)
{
	const size_t length = strcspn(change, "=");
	char **to = list;

	for (char **from = list; *from; from++)
		if (strncmp(*from, change, length) != 0 ||
		    (*from)[length] != '=')
			*to++ = *from;
	if (to - list >= VARIABLES_MAX - 1)
		sim_fail("simulator", "too many variables");
	if (change[length])
		*to++ = strdup(change);
	*to = NULL;
}

SIM_REPLACE(int, clearenv)(void)
{
	self->variables[0] = NULL;
	return 0;
}

SIM_REPLACE(int, setenv)(const char *name, const char *value, int replaces)
{
	char change[4096];

	if (!self)
		return __real_setenv(name, value, replaces);
	if (!VOUCH_FITS(change, "%s=%s", name, value))
		return failure(ENOMEM);
	if (replaces || !getenv(name))
		variable_change(self->variables, change);
	return 0;
}

SIM_REPLACE(int, putenv)(char *change)
{
	variable_change(self->variables, change);
	return 0;
}

SIM_REPLACE(const char *, gnu_get_libc_version)(void)
{
	return "2.36";
}

SIM_REPLACE(enum vouch_error_code, vouch__libpq_await)
(struct vouch_deadline deadline, struct vouch_error *error)
{
	(void)deadline;
	(void)error;
	return VOUCH_OK;
}

/* --- programs ------------------------------------------------------------- */

static struct sim_program installed[16];
static size_t installed_count;

void sim_program_install(const char *name, int (*run)(int argc, char **argv))
{
	if (installed_count == VOUCH_COUNT(installed))
		sim_fail("simulator", "too many programs");
	installed[installed_count++] =
		(struct sim_program){ .name = name, .main = run };
}

static const struct sim_program *program_find(const char *path)
{
	if (strcmp(path, "/proc/self/exe") == 0)
		return &self->program;
	VOUCH_EACH (program, installed, installed_count)
		if (strcmp(program->name, basename(path)) == 0)
			return program;
	return NULL;
}

static struct process *child_start(const struct sim_program *program,
				   const char *const *argv,
				   const char *const *environment)
{
	struct process *child = process_find(sim_process_start(
		&(struct sim_program){ .node = sim_here(),
				       .name = program->name,
				       .main = program->main,
				       .argv = argv,
				       .environment = environment }));

	child->parent = self->pid;
	child->user = self->user;
	child->has_dropped_root = self->has_dropped_root;
	sim_detail(sim_here(), "%s[%d] starts %s[%d]", self->action, self->pid,
		   child->action, child->pid);
	return child;
}

SIM_REPLACE(int, vouch__program_start)
(const struct vouch_program *wanted, pid_t *pid)
{
	const struct sim_program *program =
		program_find(wanted->path ? wanted->path : wanted->argv[0]);
	struct process *child;

	*pid = -1;
	sim_boundary("program.start");
	if (!program)
		return ENOENT;
	if (wanted->as_root && self->has_dropped_root)
		return EPERM;
	child = child_start(program, wanted->argv,
			    wanted->changes ? (const char *const *)environ
					    : wanted->environment);
	for (const char *const *at = wanted->changes; at && *at; at++)
		variable_change(child->variables, *at);
	if (wanted->as_root)
		child->user = 0;
	if (wanted->owner) {
		child->user = wanted->owner->uid;
		child->has_dropped_root = 1;
	}
	child->has_session = wanted->has_session;
	child->dies_with_parent = wanted->remains != VOUCH_STAYS;
	*pid = child->pid;
	return 0;
}

SIM_REPLACE(int, vouch__program_fork)
(void (*run)(const char *), const char *argument, pid_t *pid)
{
	struct process *child;

	sim_boundary("program.fork");
	child = child_start(&self->program, VOUCH_LIST("fork", argument),
			    (const char *const *)environ);
	child->forked = run;
	child->has_session = 1;
	*pid = child->pid;
	return 0;
}

/* The caller waits for this fork, so only the user needs to be restored. */
SIM_REPLACE(enum vouch_answer, vouch__program_check)
(int (*passes)(const void *data, struct vouch_error *error), const void *data,
 struct vouch_deadline deadline, struct vouch_error *error)
{
	const uid_t user = self->user;
	const int had_dropped_root = self->has_dropped_root;
	struct vouch_error why = { 0 };
	const int has_passed = passes(data, &why);

	(void)deadline;
	self->user = user;
	self->has_dropped_root = had_dropped_root;
	if (has_passed)
		return VOUCH_YES;
	(void)vouch__error_set(error, VOUCH_E_CONFIG, "%s", why.text);
	return VOUCH_NO;
}

SIM_REPLACE(int, vouch__program_end)
(pid_t child, struct vouch_deadline deadline)
{
	while (sim_process_exists(child))
		if (!sim_await(process_find(child), deadline))
			sim_process_kill(child);
	return process_status(child);
}

SIM_REPLACE(void, vouch__program_kill)(pid_t child)
{
	if (sim_process_exists(child))
		sim_process_kill(child);
}

SIM_REPLACE(int, vouch__program_await)(pid_t child)
{
	return __wrap_vouch__program_end(child, vouch__deadline_in(INT_MAX));
}

SIM_REPLACE(int, vouch__program_has_ended)(pid_t child)
{
	return !sim_process_exists(child);
}

/* No program handles a signal, so each signal is fatal. */
SIM_REPLACE(int, kill)(pid_t pid, int number)
{
	const struct process *process = process_find(abs(pid));

	if (!process || process->program.node != sim_here())
		return failure(ESRCH);
	if (number != 0)
		sim_process_kill(process->pid);
	return 0;
}

/* A simulated child leaves no zombie. */
SIM_REPLACE(pid_t, waitpid)(pid_t pid, int *status, int options)
{
	return self ? failure(ECHILD) : __real_waitpid(pid, status, options);
}

SIM_REPLACE(pid_t, getpid)(void)
{
	return self ? self->pid : __real_getpid();
}

SIM_REPLACE(pid_t, getppid)(void)
{
	return sim_process_exists(self->parent) ? self->parent : 1;
}

/* --- users ---------------------------------------------------------------- */

int sim_can_become_root(void)
{
	return !self || !self->has_dropped_root;
}

SIM_REPLACE(uid_t, geteuid)(void)
{
	return self ? self->user : 0;
}

SIM_REPLACE(uid_t, getuid)(void)
{
	return sim_can_become_root() ? 0 : self->user;
}

SIM_REPLACE(int, getlogin_r)(char *name, size_t size)
{
	(void)snprintf(name, size, "root");
	return 0;
}

SIM_REPLACE(int, getpwnam_r)
(const char *name, struct passwd *entry, char *room, size_t size,
 struct passwd **found)
{
	static char home[] = "/var/lib/postgresql";

	(void)snprintf(room, size, "%s", name);
	*entry = (struct passwd){ .pw_name = room,
				  .pw_uid = SIM_DATABASE_USER,
				  .pw_gid = SIM_DATABASE_USER,
				  .pw_dir = home };
	*found = vouch__is_one_of(name, VOUCH_LIST("postgres", "hacluster"))
			 ? entry
			 : NULL;
	return 0;
}

SIM_REPLACE(enum vouch_error_code, vouch__privilege_lower)
(const struct vouch_config *config, struct vouch_error *error)
{
	(void)error;
	self->user = config->uid;
	return VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, vouch__privilege_drop)
(const struct vouch_config *config, struct vouch_error *error)
{
	self->has_dropped_root = 1;
	return __wrap_vouch__privilege_lower(config, error);
}

SIM_REPLACE(enum vouch_error_code, vouch__privilege_was_root)
(struct vouch_error *error)
{
	if (sim_can_become_root())
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_PERMISSION,
				"only root can connect to the cluster daemons");
}

/* The simulated engine parses nothing, and so needs no child. */
SIM_REPLACE(int, vouch__child_run)(struct vouch_child_call *call)
{
	void *arguments[VOUCH_CALL_ARGUMENTS];

	for (int i = 0; i < VOUCH_CALL_ARGUMENTS; i++)
		arguments[i] = call->arguments[i].pointer;
	call->run(arguments, NULL);
	return 1;
}

SIM_REPLACE(enum vouch_error_code, vouch__privilege_raise)
(struct vouch_error *error)
{
	VOUCH_TRY(__wrap_vouch__privilege_was_root(error));
	self->user = 0;
	return VOUCH_OK;
}

typedef enum vouch_error_code root_work(void *data, struct vouch_error *error);

SIM_REPLACE(enum vouch_error_code, vouch__privilege_as_root)
(root_work *work, void *data, struct vouch_error *error)
{
	const uid_t user = self->user;
	enum vouch_error_code code;

	VOUCH_TRY(__wrap_vouch__privilege_raise(error));
	code = work(data, error);
	self->user = user;
	return code;
}

SIM_REPLACE(enum vouch_error_code, vouch__privilege_borrow)
(const struct vouch_config *config, root_work *work, void *data,
 struct vouch_error *error)
{
	self->user = config->uid;
	return __wrap_vouch__privilege_as_root(work, data, error);
}

SIM_REPLACE(enum vouch_error_code, vouch__identity_save)
(struct vouch_identity *identity, struct vouch_error *error)
{
	(void)error;
	identity->uid = self->user;
	return VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, vouch__identity_restore)
(struct vouch_identity *identity, struct vouch_error *error)
{
	if (identity->uid == 0)
		return __wrap_vouch__privilege_raise(error);
	self->user = identity->uid;
	return VOUCH_OK;
}
