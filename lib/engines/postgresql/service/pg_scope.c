/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file gives a new server its scope, and what its service would have given
 * it. systemd applies the limits of the control group. It executes nothing in
 * a scope, so root applies the other settings to the waiting process.
 */
#include <envz.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <pwd.h>
#include <sched.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/os/parent_link.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/service/systemd.h"

#define OOM_FILE "/proc/self/oom_score_adj"

enum {
	SYSTEMD_MS = 2000, /* the longest delay of a start */
	ENVIRONMENT_SIZE = 1 << 20,
	IO_OF_PROCESS = 1,
	IO_CLASS_SHIFT = 13,
};

struct service {
	const struct vouch_config *config;
	struct vouch_systemd systemd;
	sd_bus_message *properties; /* NULL: there is no service */
	struct vouch_environment *environment;
	pid_t server; /* is about to become the server, or 0 */
};

/* Returns true if the next thing to read is this property's value. */
static int property_find(sd_bus_message *properties, const char *wanted,
			 const char *type)
{
	for (const char *name = NULL;
	     (name = vouch__systemd_property_next(properties, name)) != NULL;
	     (void)BUS(message_skip)(properties, "v"))
		if (strcmp(name, wanted) == 0)
			return BUS(message_enter_container)(properties, 'v',
							    type) > 0;
	return 0;
}

static int property_read(sd_bus_message *properties, const char *name,
			 const char *type, void *value)
{
	return property_find(properties, name, type) &&
	       BUS(message_read_basic)(properties, type[0], value) > 0;
}

/* --- The environment --- */

static void variables_add(struct service *it, sd_bus_message *properties)
{
	const char *variable;

	if (BUS(message_enter_container)(properties, 'a', "s") > 0)
		while (BUS(message_read)(properties, "s", &variable) > 0)
			vouch__environment_put(it->environment, variable);
}

static void files_add(struct service *it)
{
	const char *pattern;
	int is_optional;
	glob_t found;

	if (!property_find(it->properties, "EnvironmentFiles", "a(sb)") ||
	    BUS(message_enter_container)(it->properties, 'a', "(sb)") <= 0)
		return;
	while (BUS(message_read)(it->properties, "(sb)", &pattern,
				 &is_optional) > 0 &&
	       glob(pattern, GLOB_NOCHECK, NULL, &found) == 0) {
		for (size_t i = 0; i < found.gl_pathc; i++)
			if (!vouch__environment_file_add(it->environment,
							 found.gl_pathv[i]) &&
			    !is_optional)
				vouch__log(LOG_WARNING,
					   "could not read PostgreSQL's "
					   "environment file %s: %s",
					   found.gl_pathv[i], strerror(errno));
		globfree(&found);
	}
}

static void environment_add(struct service *it)
{
	char **text = &it->environment->text, names[4096];
	size_t *size = &it->environment->size;
	sd_bus_message *manager = vouch__systemd_properties(&it->systemd, NULL);
	struct passwd entry, *user = NULL;

	if (manager && BUS(message_enter_container)(manager, 'v', "as") > 0)
		variables_add(it, manager);
	(void)BUS(message_unref)(manager);
	/* The system's LANGUAGE would override the setting lc_messages. */
	envz_remove(text, size, "LANGUAGE");
	if (getpwuid_r(it->config->uid, &entry, names, sizeof(names), &user) ==
		    0 &&
	    user) {
		(void)envz_add(text, size, "HOME", user->pw_dir);
		(void)envz_add(text, size, "USER", user->pw_name);
		(void)envz_add(text, size, "LOGNAME", user->pw_name);
	}
	/* OOMScoreAdjust= is meant for the postmaster, not for its children. */
	(void)envz_add(text, size, "PG_OOM_ADJUST_FILE", OOM_FILE);
	if (property_find(it->properties, "Environment", "as"))
		variables_add(it, it->properties);
	files_add(it);
}

/* --- The settings of the process --- */

static void setting_check(int is_applied, const char *name)
{
	if (!is_applied)
		vouch__log(LOG_WARNING, "could not apply %s= to PostgreSQL: %s",
			   name, strerror(errno));
}

/* Like systemd, this takes the closest limit that the kernel permits. */
static int limit_set(pid_t server, int resource, struct rlimit64 wanted)
{
	struct rlimit64 present;

	if (prlimit64(server, resource, &wanted, NULL) == 0)
		return 1;
	if (prlimit64(server, resource, NULL, &present) != 0)
		return 0;
	present.rlim_cur = MIN(wanted.rlim_cur, present.rlim_max);
	return prlimit64(server, resource, &present, NULL) == 0;
}

/* This runs in a fork. Without CAP_SYS_RESOURCE, as in a container, only the
 * server's own user may set its limits. */
static int limits_take(const void *data, struct vouch_error *error)
{
	const struct service *it = data;
	sd_bus_message *properties = it->properties;
#define LIMIT(name) [RLIMIT_##name] = "Limit" #name
	static const char *const names[] = {
		LIMIT(CPU),	 LIMIT(FSIZE), LIMIT(DATA),
		LIMIT(STACK),	 LIMIT(CORE),  LIMIT(RSS),
		LIMIT(NOFILE),	 LIMIT(AS),    LIMIT(NPROC),
		LIMIT(MEMLOCK),	 LIMIT(LOCKS), LIMIT(SIGPENDING),
		LIMIT(MSGQUEUE), LIMIT(NICE),  LIMIT(RTPRIO),
		LIMIT(RTTIME),
	};
	enum { COUNT = sizeof(names) / sizeof(names[0]) };
	struct rlimit64 limits[COUNT];
	int halves[COUNT] = { 0 };

	if (prlimit64(it->server, RLIMIT_CORE, NULL, limits) != 0 &&
	    vouch__privilege_drop(it->config, error) != VOUCH_OK)
		return 0;
	for (const char *name = NULL;
	     (name = vouch__systemd_property_next(properties, name)) != NULL;) {
		int i = 0;

		while (i < COUNT &&
		       strncmp(name, names[i], strlen(names[i])) != 0)
			i++;
		if (i == COUNT)
			(void)BUS(message_skip)(properties, "v");
		else if (BUS(message_read)(properties, "v", "t",
					   strstr(name, "Soft")
						   ? &limits[i].rlim_cur
						   : &limits[i].rlim_max) > 0 &&
			 ++halves[i] == 2)
			setting_check(limit_set(it->server, i, limits[i]),
				      names[i]);
	}
	return 1;
}

static int oom_score_set(pid_t server, int score)
{
	char path[VOUCH_NAME_SIZE];
	VOUCH_OWNED_FD(fd) = -1;

	return VOUCH_FITS(path, "/proc/%d/oom_score_adj", (int)server) &&
	       (fd = open(path, O_WRONLY | O_CLOEXEC)) >= 0 &&
	       dprintf(fd, "%d", score) > 0;
}

static void priorities_take(sd_bus_message *properties, pid_t server)
{
	const void *mask;
	int value, class;
	size_t size;

	if (property_read(properties, "OOMScoreAdjust", "i", &value))
		setting_check(oom_score_set(server, value), "OOMScoreAdjust");
	if (property_read(properties, "Nice", "i", &value))
		setting_check(setpriority(PRIO_PROCESS, (id_t)server, value) ==
				      0,
			      "Nice");
	if (property_read(properties, "IOSchedulingClass", "i", &class) &&
	    class != 0 &&
	    property_read(properties, "IOSchedulingPriority", "i", &value))
		setting_check(syscall(SYS_ioprio_set, IO_OF_PROCESS, server,
				      class << IO_CLASS_SHIFT | value) == 0,
			      "IOSchedulingClass");
	if (property_find(properties, "CPUAffinity", "ay") &&
	    BUS(message_read_array)(properties, 'y', &mask, &size) > 0 &&
	    size > 0)
		setting_check(sched_setaffinity(server, size, mask) == 0,
			      "CPUAffinity");
}

/* --- The scope --- */

static int is_in_group(pid_t process, const char *name)
{
	char groups[8192];

	(void)vouch__short_of_process(process, "cgroup", groups,
				      sizeof(groups));
	return strstr(groups, name) != NULL;
}

/* pg_lsclusters shows "pacemaker" if the control group's name contains it. */
static void scope_name(const struct vouch_config *config, pid_t server,
		       char name[VOUCH_TEXT_SIZE])
{
	(void)snprintf(
		name, VOUCH_TEXT_SIZE, "vouch-%s-%s%ld.scope", config->name,
		strcmp(config->manager, "pacemaker") == 0 ? "pacemaker-" : "",
		(long)server);
}

enum vouch_answer vouch__pg_is_in_scope(const struct vouch_config *config)
{
	char name[VOUCH_TEXT_SIZE];
	pid_t server;

	if (!vouch__has_systemd() ||
	    (server = vouch__pg_pid_written(config)) == 0 ||
	    !is_in_group(server, "/"))
		return VOUCH_UNKNOWN;
	scope_name(config, server, name);
	return is_in_group(server, name) ? VOUCH_YES : VOUCH_NO;
}

/* systemd reports a number that is not set as UINT64_MAX or 0. */
static void controls_copy(sd_bus_message *request, sd_bus_message *properties)
{
	static const char numbers[] =
		"@(Memory@(Min|Low|High|Max|SwapMax|ZSwapMax|Limit)|?(Block)"
		"IOWeight|"
		"CPU@(Weight|Shares|QuotaPerSecUSec|QuotaPeriodUSec))";
	static const char others[] =
		"@(Slice|TasksMax|TimeoutStopUSec|Allowed@(CPUs|MemoryNodes)|"
		"IODeviceWeight|IO@(Read|Write)@(Bandwidth|IOPS)Max|"
		"ManagedOOMPreference)";
	uint64_t number;

	for (const char *name = NULL;
	     (name = vouch__systemd_property_next(properties, name)) != NULL;) {
		if (fnmatch(others, name, FNM_EXTMATCH) == 0) {
			(void)BUS(message_open_container)(request, 'r', "sv");
			(void)BUS(message_append)(request, "s", name);
			(void)BUS(message_copy)(request, properties, 0);
			(void)BUS(message_close_container)(request);
		} else if (fnmatch(numbers, name, FNM_EXTMATCH) != 0)
			(void)BUS(message_skip)(properties, "v");
		else if (BUS(message_read)(properties, "v", "t", &number) > 0 &&
			 number != UINT64_MAX &&
			 (number != 0 || strstr(name, "SwapMax")))
			(void)BUS(message_append)(request, "(sv)", name, "t",
						  number);
	}
}

/*
 * At shutdown the scope stops after the units that shut the server down
 * cleanly. Its start ignores that ordering, because a demotion restarts the
 * server while Pacemaker is stopping. The call reports a request that could not
 * be built.
 */
static int scope_request(struct service *it, const char *name,
			 sd_bus_message *controls, int has_oom_policy)
{
	sd_bus_message *request =
		vouch__systemd_request(&it->systemd, "StartTransientUnit", "ss",
				       name, "ignore-dependencies");
	char own[VOUCH_TEXT_SIZE];

	if (!request)
		return 0;
	VOUCH_PRINT(own, "vouch-server@%s.service", it->config->name);
	(void)BUS(message_open_container)(request, 'a', "(sv)");
	/* clang-format off */
	(void)BUS(message_append)(request, "(sv)(sv)(sv)(sv)(sv)(sv)",
		"PIDs", "au", 1, (uint32_t)it->server,
		"Description", "s", "PostgreSQL server, started by vouch",
		"CollectMode", "s", "inactive-or-failed",
		"TasksMax", "t", UINT64_MAX,
		"Before", "as", 2, "pacemaker.service", own,
		"After", "as", 3, "basic.target", "network.target", "remote-fs.target");
	/* clang-format on */
	/* PostgreSQL decides whether it can continue without a killed process.
	 */
	if (has_oom_policy)
		(void)BUS(message_append)(request, "(sv)", "OOMPolicy", "s",
					  "continue");
	controls_copy(request, controls);
	(void)BUS(message_close_container)(request);
	(void)BUS(message_append)(request, "a(sa(sv))", 0);
	return vouch__systemd_call(&it->systemd, request);
}

/* An older systemd has no OOMPolicy= for a scope, and never stops a scope. */
static int scope_start(struct service *it, const char *name,
		       sd_bus_message *controls)
{
	return scope_request(it, name, controls, 1) ||
	       scope_request(it, name, controls, 0);
}

static int scope_enter(struct service *it)
{
	char name[VOUCH_TEXT_SIZE];
	const char *slice;

	scope_name(it->config, it->server, name);
	if (property_read(it->properties, "Slice", "s", &slice))
		(void)vouch__systemd_call(
			&it->systemd,
			vouch__systemd_request(&it->systemd, "StartUnit", "ss",
					       slice, "fail"));
	if (!scope_start(it, name, it->properties)) {
		const struct vouch_error refusal = it->systemd.error;

		if (!scope_start(it, name, NULL))
			return 0;
		vouch__log(LOG_WARNING,
			   "PostgreSQL starts without the resource limits of "
			   "its service: %s",
			   refusal.text);
	}
	/* The children of the postmaster must be in the scope too. */
	while (!is_in_group(it->server, name))
		if (!vouch__wait(it->systemd.deadline, 1)) {
			(void)vouch__error_set(
				&it->systemd.error, VOUCH_E_TIMEOUT,
				"%s did not start in time", name);
			return 0;
		}
	return 1;
}

/* --- Preparing a process --- */

/* Without Pacemaker, the administrator may have configured vouch's own unit. */
static int source_find(const struct vouch_config *config,
		       char service[VOUCH_NAME_SIZE])
{
	char path[VOUCH_PATH_SIZE];

	if (strcmp(config->manager, "none") == 0 &&
	    vouch__build(service, VOUCH_NAME_SIZE, NULL, "vouch-server@%s",
			 config->name) == VOUCH_OK &&
	    VOUCH_FITS(path, "/etc/systemd/system/%s.service.d", service) &&
	    (access(path, F_OK) == 0 ||
	     access("/etc/systemd/system/vouch-server@.service.d", F_OK) == 0))
		return 1;
	return vouch__pg_service_find("", config, service);
}

static enum vouch_error_code service_take(void *data, struct vouch_error *error)
{
	struct service *it = data;
	char service[VOUCH_NAME_SIZE];
	int is_done = vouch__systemd_open(&it->systemd, SYSTEMD_MS);

	if (is_done && source_find(it->config, service)) {
		it->properties =
			vouch__systemd_properties(&it->systemd, service);
		is_done = it->properties != NULL;
	}
	if (it->properties)
		environment_add(it);
	if (is_done && it->server != 0)
		is_done = scope_enter(it);
	if (it->properties && it->server != 0) {
		priorities_take(it->properties, it->server);
		setting_check(
			vouch__program_check(limits_take, it,
					     vouch__deadline_in(SYSTEMD_MS),
					     NULL) == VOUCH_YES,
			"Limit*");
	}
	if (it->properties)
		(void)BUS(message_unref)(it->properties);
	vouch__systemd_close(&it->systemd);
	*error = it->systemd.error;
	return is_done ? VOUCH_OK : VOUCH_E_IO;
}

void vouch__pg_service_apply(const struct vouch_config *config, pid_t server,
			     struct vouch_environment *environment)
{
	struct service it = { .config = config,
			      .environment = environment,
			      .server = server };
	struct vouch_error error = { 0 };

	if (vouch__has_systemd() &&
	    vouch__privilege_as_root(service_take, &it, &error) != VOUCH_OK &&
	    server != 0)
		vouch__log(LOG_WARNING,
			   "PostgreSQL starts outside its systemd scope, and "
			   "may lack "
			   "the settings of its service: %s",
			   error.text);
}

/* The request also shows that the parent has not been killed (P6-A1). */
static void settings_take(const struct vouch_config *config, pid_t server,
			  struct vouch_environment *environment)
{
	char cluster[VOUCH_NAME_SIZE];
	struct iovec reply;

	if (vouch__parent_request(VOUCH_CHILD_SERVICE, server, "", &reply))
		*environment = (struct vouch_environment){ reply.iov_base,
							   reply.iov_len };
	else
		vouch__pg_service_apply(config, server, environment);
	/* The database's user owns that file, and could link it to any other.
	 */
	if (vouch__pg_debian_cluster(config, cluster) &&
	    geteuid() == config->uid)
		vouch__pg_environment_debian_add(config, environment);
	vouch__pg_environment_confine(config, environment);
}

void vouch__pg_environment_read(const struct vouch_config *config,
				struct vouch_environment *environment)
{
	settings_take(config, 0, environment);
}

/* Adds the missing defaults. The memory lasts until execve(). */
static const char *const *list_make(struct vouch_environment *environment,
				    const char *const *defaults)
{
	char **list;

	for (size_t i = 0; defaults[i]; i++)
		if (!envz_entry(environment->text, environment->size,
				defaults[i]))
			vouch__environment_put(environment, defaults[i]);
	list = calloc(argz_count(environment->text, environment->size) + 1,
		      sizeof(*list));
	if (list)
		argz_extract(environment->text, environment->size, list);
	return (const char *const *)list;
}

const char *const *vouch__pg_server_prepare(const struct vouch_config *config,
					    const char *const *defaults)
{
	struct vouch_environment environment = { 0 };

	if (vouch__privilege_lower(config, NULL) != VOUCH_OK)
		return NULL;
	settings_take(config, getpid(), &environment);
	return list_make(&environment, defaults);
}

/* A monitor has no root privileges, but can read a running server's variables.
 */
const char *const *vouch__pg_shell_prepare(const struct vouch_config *config,
					   const char *const *defaults)
{
	struct vouch_environment environment = { 0 };

	if (vouch__privilege_lower(config, NULL) != VOUCH_OK)
		return NULL;
	if (vouch__pg_is_in_scope(config) == VOUCH_YES &&
	    (environment.text = malloc(ENVIRONMENT_SIZE)) != NULL) {
		environment.size = vouch__short_of_process(
			vouch__pg_pid_written(config), "environ",
			environment.text, ENVIRONMENT_SIZE);
	}
	if (environment.size == 0)
		settings_take(config, 0, &environment);
	return list_make(&environment, defaults);
}
