/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A failover manager is recognized by its command line. Its options, its
 * configuration file or its environment show which data directory it manages.
 * If none of them can be read, its mark in the data directory decides. A
 * supervisor is recognized as the postmaster's parent.
 */
#include <glob.h>
#include <sys/mman.h>

#include "common/program.h"
#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/server/process.h"

enum { WORDS_SIZE = 16384, WRAPPERS_MAX = 4, SYSTEMCTL_MS = 5000 };

struct tool {
	const char *name;
	const char *program;  /* the file name, or a Java class */
	const char *option;   /* that gives the data directory */
	const char *key;      /* likewise, in a configuration file */
	const char *variable; /* likewise, in the environment */
	const char *files;    /* the configuration, if no argument names it */
	const char *below;    /* the data directory within the given one */
	const char *mark;     /* a file in the data directory */
	const char *fix;
};

static const struct tool tools[] = {
	{ "Patroni", "patroni", .key = "data_dir",
	  .variable = "PATRONI_POSTGRESQL_DATA_DIR",
	  .mark = "patroni.dynamic.json",
	  .fix = "Run 'patronictl pause --wait', so that PostgreSQL keeps "
		 "running. Then, on every node, run: systemctl disable --now "
		 "patroni" },
	{ "repmgrd", "repmgrd", .key = "data_directory",
	  .files = "/etc/{,repmgr/*/}repmgr.conf",
	  .fix = "On every node, stop and disable the repmgrd service. "
		 "PostgreSQL keeps running" },
	{ "pg_auto_failover", "pg_autoctl", .option = "--pgdata",
	  .variable = "PGDATA", .mark = "postgresql-auto-failover.conf",
	  .fix = "Stop and disable the pgautofailover service on every node, "
		 "the standbys first. This also stops PostgreSQL, and vouch "
		 "restarts it" },
	{ "stolon", "stolon-keeper", .option = "--data-dir",
	  .variable = "STKEEPER_DATA_DIR", .below = "/postgres",
	  .mark = "../keeperstate",
	  .fix = "Stop and disable all sentinels, and then all keepers. This "
		 "also stops PostgreSQL, and vouch restarts it" },
	{ "EDB Failover Manager", "com.enterprisedb.efm.main.ServiceCommand",
	  .key = "db.data.dir",
	  .fix = "Run 'efm stop-cluster' with the name of the EFM cluster, and "
		 "disable the EFM service on every node" },
	{ "Pgpool-II", "pgpool", .key = "failover_command",
	  .files = "/etc/pgpool{2,-II}/pgpool.conf",
	  .fix = "Set failover_command and follow_primary_command to '' in "
		 "pgpool.conf, and reload Pgpool-II" },
};

static const char *const supervisors[] = { "supervisord", "runsv",
					   "s6-supervise", "supervise",
					   "circusd" };
static const char *const wrappers[] = { "sh", "bash",	 "dash",
					"su", "runuser", "sudo" };

struct process {
	pid_t id;
	char words[WORDS_SIZE]; /* each ends with a zero byte */
	size_t length;
};

#define EACH_WORD(word, process)                                               \
	for (const char *word = (process)->words;                              \
	     word < (process)->words + (process)->length;                      \
	     word += strlen(word) + 1)

static void process_read(struct process *process, pid_t id, const char *file)
{
	process->id = id;
	process->length = vouch__short_of_process(id, file, process->words,
						  sizeof(process->words));
}

/* A process title such as "pg_autoctl: node active" counts as well. */
static int is_called(const char *word, const char *program)
{
	const size_t length = strcspn(word, ": ");
	const char *slash = memrchr(word, '/', length);
	const char *name = slash ? slash + 1 : word;

	if (strchr(word, '/') && !strcmp(strrchr(word, '/') + 1, program))
		return 1;
	return vouch__starts_with(name, program) &&
	       (name + strlen(program) == word + length ||
		strcmp(name + strlen(program), ".py") == 0);
}

/* Only an interpreter runs its argument: "less patroni" is no Patroni. */
static int runs(const struct process *process, const char *program)
{
	const char *slash = strrchr(process->words, '/');
	const char *first = slash ? slash + 1 : process->words;

	if (process->length == 0 || is_called(process->words, program))
		return process->length > 0;
	if (!vouch__starts_with(first, "python") && strcmp(first, "java") != 0)
		return 0;
	EACH_WORD(word, process)
	{
		if (word == process->words || word[0] == '-')
			continue;
		if (is_called(word, program) || first[0] == 'p')
			return is_called(word, program);
	}
	return 0;
}

/* A relative path starts at the working directory of the process. */
static int path_make(const struct process *process, const char *given,
		     const char *below, char path[PATH_MAX])
{
	char start[32] = "";

	if (given[0] != '/')
		VOUCH_PRINT(start, "/proc/%ld/cwd/", (long)process->id);
	return snprintf(path, PATH_MAX, "%s%s%s", start, given,
			below ? below : "") < PATH_MAX;
}

static enum vouch_answer is_ours(const struct vouch_config *config,
				 const struct tool *tool,
				 const struct process *process,
				 const char *directory)
{
	char path[PATH_MAX];

	return path_make(process, directory, tool->below, path) &&
			       vouch__path_is_same(path, config->pgdata)
		       ? VOUCH_YES
		       : VOUCH_NO;
}

/* Copies the last value of "key = value", or of "key: value" in YAML or JSON.
 * Returns false if no line outside a comment has the key. */
static int value_find(const char *text, const char *key, char value[PATH_MAX])
{
	int is_found = 0;

	for (const char *at = text; (at = strstr(at, key)) != NULL; at++) {
		const char *line = at, *rest = at + strlen(key);
		size_t length;

		while (line > text && line[-1] != '\n' && line[-1] != '#')
			line--;
		rest += strspn(rest, "\"' \t");
		if ((line > text && line[-1] == '#') ||
		    (at > line && !strchr(" \t{,\"'\xbf", at[-1])) ||
		    (*rest != '=' && *rest != ':'))
			continue;
		rest += 1 + strspn(rest + 1, " \t");
		if (*rest == '\'' || *rest == '"') {
			length = strcspn(rest + 1,
					 *rest == '"' ? "\"\n" : "'\n");
			rest++;
		} else {
			length = strcspn(rest, "#,}\r\n");
			while (length > 0 && strchr(" \t", rest[length - 1]))
				length--;
		}
		is_found = snprintf(value, PATH_MAX, "%.*s", (int)length,
				    rest) < PATH_MAX;
	}
	return is_found;
}

/* A Pgpool-II without a failover command only routes connections. */
static enum vouch_answer pgpool_judge(const struct vouch_config *config,
				      const char *text, const char *command)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	char key[32], host[PATH_MAX], port[PATH_MAX];

	for (int i = 0; self && command[0] && i < 2 * VOUCH_NODES_MAX; i++) {
		VOUCH_PRINT(key, "backend_port%d", i);
		if (!value_find(text, key, port))
			strcpy(port, "5432");
		VOUCH_PRINT(key, "backend_hostname%d", i);
		if (value_find(text, key, host) &&
		    strtoul(port, NULL, 10) == self->port &&
		    (host[0] == '/' || host[0] == '\0' ||
		     !strcmp(host, "localhost") || !strcmp(host, "127.0.0.1") ||
		     !strcmp(host, self->host) || !strcmp(host, self->name)))
			return VOUCH_YES;
	}
	return VOUCH_NO;
}

static enum vouch_answer files_judge(const struct vouch_config *config,
				     const struct tool *tool,
				     const struct process *process,
				     const char *pattern)
{
	enum vouch_answer answer = VOUCH_UNKNOWN;
	char value[PATH_MAX];
	glob_t found;

	if (glob(pattern, GLOB_BRACE | GLOB_NOCHECK, NULL, &found) != 0)
		return answer;
	for (size_t i = 0; i < found.gl_pathc && answer != VOUCH_YES; i++) {
		VOUCH_OWNED_TEXT(text) = vouch__whole_read(found.gl_pathv[i]);

		if (text && value_find(text, tool->key, value))
			answer =
				strcmp(tool->program, "pgpool") == 0
					? pgpool_judge(config, text, value)
					: is_ours(config, tool, process, value);
	}
	globfree(&found);
	return answer;
}

/* Any argument may be the configuration file, or a directory of YAML files. */
static enum vouch_answer arguments_judge(const struct vouch_config *config,
					 const struct tool *tool,
					 const struct process *process,
					 int *names_file)
{
	enum vouch_answer answer = VOUCH_UNKNOWN;
	const char *before = "";
	char path[PATH_MAX];

	EACH_WORD(word, process)
	{
		const char *value = word[0] == '-' && strchr(word, '=')
					    ? strchr(word, '=') + 1
					    : word;
		const char *option = value == word ? before : word;

		before = word;
		if (tool->option &&
		    (!strncmp(option, tool->option, strlen(tool->option)) ||
		     !strcmp(option, "-D")))
			return is_ours(config, tool, process, value);
		*names_file |= !strcmp(option, "-f") ||
			       !strncmp(option, "--config", strlen("--config"));
		if (tool->key && word != process->words && value[0] != '\0' &&
		    !is_called(word, tool->program) &&
		    answer == VOUCH_UNKNOWN &&
		    path_make(process, value, "{,/*.yml,/*.yaml}", path))
			answer = files_judge(config, tool, process, path);
	}
	return answer;
}

static enum vouch_answer environment_judge(const struct vouch_config *config,
					   const struct tool *tool,
					   const struct process *process)
{
	const size_t length = tool->variable ? strlen(tool->variable) : 0;
	struct process environment;

	process_read(&environment, process->id, "environ");
	EACH_WORD(word, &environment)
	if (length > 0 && !strncmp(word, tool->variable, length) &&
	    word[length] == '=')
		return is_ours(config, tool, process, word + length + 1);
	return VOUCH_UNKNOWN;
}

static int manages(const struct vouch_config *config, const struct tool *tool,
		   const struct process *process)
{
	int names_file = 0;
	enum vouch_answer answer;

	/* A child with a title has no arguments; its parent has them. */
	if (strstr(process->words, ": "))
		return 0;
	answer = arguments_judge(config, tool, process, &names_file);
	/* Patroni's environment overrides its file. */
	if (answer == VOUCH_UNKNOWN || (tool->key && tool->variable)) {
		const enum vouch_answer other =
			environment_judge(config, tool, process);

		answer = other != VOUCH_UNKNOWN ? other : answer;
	}
	if (answer == VOUCH_UNKNOWN && tool->files && !names_file)
		answer = files_judge(config, tool, process, tool->files);
	if (answer != VOUCH_UNKNOWN || !tool->mark)
		return answer == VOUCH_YES;
	return vouch__pg_file_exists(config, tool->mark);
}

static void manager_add(struct vouch_inventory *inventory, const char *name,
			pid_t id)
{
	char detail[32];

	VOUCH_PRINT(detail, "process %ld", (long)id);
	if (!vouch__inventory_find(inventory, VOUCH_ITEM_MANAGER, name))
		vouch__inventory_add(inventory, VOUCH_ITEM_MANAGER, name, NULL,
				     detail);
}

static void processes_search(const struct vouch_config *config,
			     struct vouch_inventory *inventory)
{
	struct process process;
	glob_t found;

	if (glob("/proc/[0-9]*", 0, NULL, &found) != 0)
		return;
	for (size_t at = 0; at < found.gl_pathc; at++) {
		process_read(&process,
			     atoi(found.gl_pathv[at] + strlen("/proc/")),
			     "cmdline");
		VOUCH_EACH (tool, tools, VOUCH_COUNT(tools))
			if (runs(&process, tool->program) &&
			    manages(config, tool, &process))
				manager_add(inventory, tool->name, process.id);
	}
	globfree(&found);
}

static pid_t parent_of(pid_t id)
{
	char text[1024];
	const char *rest;
	int parent = 0;

	(void)vouch__short_of_process(id, "stat", text, sizeof(text));
	rest = strrchr(text, ')');
	return rest && sscanf(rest, ") %*c %d", &parent) == 1 ? parent : 0;
}

static void parents_search(pid_t postmaster, struct vouch_inventory *inventory)
{
	struct process parent = { .id = postmaster };
	int is_wrapper = 1;

	for (int level = 0; is_wrapper && level < WRAPPERS_MAX; level++) {
		const pid_t id = parent_of(parent.id);

		/* Process 1 inherits every daemon. */
		if (id == 0 || (id == 1 && getsid(parent.id) == parent.id))
			return;
		process_read(&parent, id, "cmdline");
		for (size_t i = 0; i < VOUCH_COUNT(tools); i++)
			if (runs(&parent, tools[i].program))
				manager_add(inventory, tools[i].name, id);
		for (size_t i = 0; i < VOUCH_COUNT(supervisors); i++)
			if (runs(&parent, supervisors[i]))
				manager_add(inventory, supervisors[i], id);
		is_wrapper = 0;
		for (size_t i = 0; i < VOUCH_COUNT(wrappers); i++)
			is_wrapper |= runs(&parent, wrappers[i]);
	}
}

/* A service that restarts only after a failure does no harm: vouch stops the
 * server cleanly, and starts it outside that service. */
static void service_search(pid_t postmaster, struct vouch_inventory *inventory)
{
	char groups[4096], said[256] = "", main_pid[32], *end, *unit;
	const char *argv[] = { "/bin/systemctl",
			       "show",
			       "--property=MainPID,Restart",
			       "--",
			       NULL,
			       NULL };
	struct vouch_program program = { .argv = argv };
	pid_t child;

	(void)vouch__short_of_process(postmaster, "cgroup", groups,
				      sizeof(groups));
	end = strstr(groups, ".service\n");
	if (!end)
		return;
	end[strlen(".service")] = '\0';
	argv[4] = unit = strrchr(groups, '/') + 1;
	program.output = memfd_create("systemctl", MFD_CLOEXEC);
	if (program.output < 0)
		return;
	VOUCH_PRINT(main_pid, "MainPID=%ld\n", (long)postmaster);
	if (vouch__program_start(&program, &child) == 0 &&
	    vouch__program_end(child, vouch__deadline_in(SYSTEMCTL_MS)) == 0 &&
	    pread(program.output, said, sizeof(said) - 1, 0) > 0 &&
	    strstr(said, main_pid) &&
	    (strstr(said, "=always\n") || strstr(said, "=on-success\n")))
		vouch__inventory_add(inventory, VOUCH_ITEM_MANAGER, "systemd",
				     NULL, unit);
	(void)close(program.output);
}

void vouch__managers_find(const struct vouch_config *config,
			  struct vouch_inventory *inventory)
{
	struct vouch_pg_processes server;

	processes_search(config, inventory);
	if (vouch__pg_processes_observe(config, &server, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    server.postmaster > 0) {
		parents_search(server.postmaster, inventory);
		service_search(server.postmaster, inventory);
	}
	inventory->is_listed[VOUCH_ITEM_MANAGER] = 1;
}

const char *vouch__manager_fix(const struct vouch_item *manager)
{
	for (size_t i = 0; i < VOUCH_COUNT(tools); i++)
		if (strcmp(manager->name, tools[i].name) == 0)
			return tools[i].fix;
	return strcmp(manager->name, "systemd") == 0
		       ? "Set Restart=no for the PostgreSQL service with "
			 "'systemctl edit'"
		       : "Remove PostgreSQL from the supervisor's services. "
			 "This also stops PostgreSQL, and vouch restarts it";
}

enum vouch_error_code vouch__managers_check(const struct vouch_config *config,
					    struct vouch_error *error)
{
	VOUCH_INVENTORY(found);

	vouch__managers_find(config, &found);
	if (found.is_out_of_memory)
		return VOUCH_NO_MEMORY(error);
	if (found.count > 0)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s (%s) manages PostgreSQL on %s. Two managers can "
			"cause split brain. %s",
			found.items[0].name, found.items[0].detail,
			config->node, vouch__manager_fix(&found.items[0]));
	return VOUCH_OK;
}
