/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file keeps the parameters of the last start. Pacemaker forgets them in a
 * cleanup, and may stop a server with a mistyped value. A stop that failed for
 * that reason would have healthy nodes fenced, one after the other. The file
 * lies beside the state directory, because it names programs and a user, and
 * only root may write it. Commands read it when they cannot read the CIB.
 *
 * An action may have neither usable nor recorded parameters. It then leaves
 * other people's servers alone. It reports an invalid parameter, which affects
 * only this node, while "not configured" would stop the resource everywhere.
 */
#include "resource/agent.h"
#include "resource/parameters.h"
#include "authority/members.h"
#include "common/program.h"
#include "common/file_system.h"
#include "common/os/paths.h"
#include "common/os/processes.h"

#define PREFIX "OCF_RESKEY_"

static const char user_key[] = "\nsystem_user=";

/* A name that was too long for cluster_name ends with a digest of this
 * length. */
enum { DIGEST = sizeof("_0123456789ab") - 1 };
enum { PAUSE_MS = 50 };

enum vouch_error_code agent_started_path(const char *name,
					 char path[VOUCH_PATH_SIZE],
					 struct vouch_error *error)
{
	return vouch__build(path, VOUCH_PATH_SIZE, error, "%s/%.*s.started",
			    VOUCH_STATEDIR, (int)strcspn(name, "/"), name);
}

/* Pacemaker runs one resource of that name on a node. An administrator who runs
 * this program by hand may mean another database. */
static int is_by_pacemaker(void)
{
	return vouch__parent_is("pacemaker-execd");
}

static int is_kept(const struct vouch_config *config)
{
	char usual[VOUCH_PATH_SIZE];

	return vouch__process_is_root() &&
	       VOUCH_FITS(usual, "%s/%s", VOUCH_STATEDIR, config->name) &&
	       (strcmp(config->state_dir, usual) == 0 || is_by_pacemaker());
}

static void keep(const char *name, const char *text, mode_t mode)
{
	VOUCH_OWNED_TEXT(before) = agent_started_text(name);
	char path[VOUCH_PATH_SIZE];

	/* This is usual, and clients may be waiting. */
	if (before && strcmp(before, text) == 0)
		return;
	(void)vouch__folder_make(VOUCH_STATEDIR, 0755);
	if (agent_started_path(name, path, NULL) != VOUCH_OK ||
	    vouch__text_replace(path, text, mode) != 0)
		agent_log("could not record the parameters of this start. If a "
			  "parameter is later set to a wrong value, correct it "
			  "before the server is stopped");
}

void agent_started_keep(const struct vouch_config *config, const char *file)
{
	VOUCH_OWNED_TEXT(text) =
		is_kept(config) ? vouch__saved_text_read(file, VOUCH_IGNORED)
				: NULL;

	if (text) /* a comment in the file may be private */
		keep(config->name, text, 0640);
}

/* A list may span several lines, but the file has one line for each value. */
static void value_write(FILE *out, const char *value)
{
	for (; *value; value++)
		(void)fputc(*value == '\n' || *value == '\r' ? ' ' : *value,
			    out);
}

const char *agent_started_key(const char *variable)
{
	const char *key = variable + strlen(PREFIX);
	const char *value = strchr(variable, '=');

	return !vouch__starts_with(variable, PREFIX) || !value ||
			       value[1] == '\0' ||
			       vouch__starts_with_any(
				       key, VOUCH_LIST("CRM_", "crm_", "trace_",
						       "OCF_"))
		       ? NULL
		       : key;
}

static void line_write(FILE *out, const char *key)
{
	const char *value = strchr(key, '=');

	(void)fprintf(out, "%.*s=\"", (int)(value - key), key);
	value_write(out, value + 1);
	(void)fputs("\"\n", out);
}

/* The format is that of vouch.conf(5). Pacemaker's own variables are left
 * out. */
void agent_started_note(const struct vouch_config *config, const char *problem)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	size_t size;
	FILE *out = is_kept(config) ? open_memstream(&text, &size) : NULL;

	if (!out)
		return;
	(void)fprintf(out, "name=%s" VOUCH_COPY_MARK, config->name);
	for (char **at = environ; *at; at++)
		if (agent_started_key(*at))
			line_write(out, agent_started_key(*at));
	if (problem)
		(void)fprintf(out, VOUCH_COPY_PROBLEM "%s", problem);
	if (fclose(out) == 0)
		keep(config->name, text, 0644);
}

char *agent_started_text(const char *name)
{
	char path[VOUCH_PATH_SIZE];

	return agent_started_path(name, path, NULL) == VOUCH_OK
		       ? vouch__saved_text_read(path, VOUCH_IGNORED)
		       : NULL;
}

int agent_started_problem(const char *text, char why[VOUCH_TEXT_SIZE])
{
	const char *at = strstr(text, "\n" VOUCH_COPY_PROBLEM);

	if (!at)
		return 0;
	at += strlen("\n" VOUCH_COPY_PROBLEM);
	(void)snprintf(why, VOUCH_TEXT_SIZE, "%.*s", (int)strcspn(at, "\n"),
		       at);
	return 1;
}

/* Counts the lines that hold parameters. */
static int lines_count(const char *text)
{
	int count = 0;

	for (; (text = strchr(text, '\n')) != NULL && text[1] != '#'; text++)
		count++;
	return count + (text != NULL);
}

/* Each monitor calls this, so it does not parse the text. */
int agent_started_is_same(const char *text)
{
	int count = 1; /* its name */

	for (char **at = environ; *at; at++) {
		const char *key = agent_started_key(*at);
		VOUCH_OWNED_TEXT(line) = NULL;
		size_t size;
		FILE *out = key ? open_memstream(&line, &size) : NULL;

		if (!key)
			continue;
		if (!out)
			return 0;
		(void)fputc('\n', out);
		line_write(out, key);
		if (fclose(out) != 0 || !strstr(text, line))
			return 0;
		count++;
	}
	return count == lines_count(text);
}

/* The list of members may have changed since, without a start. */
static int recall(struct vouch_config *config, const char *name)
{
	char path[VOUCH_PATH_SIZE];

	if (agent_started_path(name, path, NULL) != VOUCH_OK ||
	    vouch__config_from_file(
		    config, path, agent_variable("OCF_RESKEY_CRM_meta_on_node"),
		    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	vouch__members_take(config);
	return 1;
}

int agent_started_recall(struct vouch_config *config, const char *name,
			 const char *action, const struct vouch_error *why)
{
	if ((!agent_only_stops_or_checks(action) &&
	     strcmp(action, "start") != 0) ||
	    !recall(config, name))
		return 0;
	if (strcmp(action, "monitor") != 0) {
		agent_log(why->text);
		agent_log("this action uses the parameters of the last start "
			  "instead");
	}
	return 1;
}

/* Each monitor calls this, so it does not parse the text. */
static int is_noted(const struct vouch_config *config)
{
	char data[sizeof(config->pgdata) + 16],
		user[sizeof(config->system_user) + 20];
	VOUCH_OWNED_TEXT(text) = agent_started_text(config->name);

	VOUCH_PRINT(data, "\npgdata=\"%s\"\n", config->pgdata);
	VOUCH_PRINT(user, "\nsystem_user=\"%s\"\n", config->system_user);
	/* The default is PostgreSQL's usual user. */
	return !text || (strstr(text, data) &&
			 (strstr(text, user_key) ? strstr(text, user) != NULL
						 : strcmp(config->system_user,
							  "postgres") == 0));
}

int agent_started_names(const char *words, const char *name)
{
	static const char key[] = "=vouch:";
	const char *at = words;

	while ((at = strstr(at, key)) != NULL) {
		size_t length = strcspn(at += strlen(key), ":");
		size_t plain = length > DIGEST ? length - DIGEST : 0;

		if (length == strlen(name)
			    ? strncmp(at, name, length) == 0
			    : plain > 0 && length < strlen(name) &&
				      at[plain] == '_' &&
				      strncmp(at, name, plain) == 0)
			return 1;
	}
	return 0;
}

/* A server that an administrator has started since, as under systemd, does not
 * count. */
int agent_started_last(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32];
	VOUCH_LOCAL_ARRAY(char, words, VOUCH_COMMAND_LINE_SIZE);

	return VOUCH_FITS(path, "%s/postmaster.opts", config->pgdata) &&
	       vouch__short_read(path, words, VOUCH_COMMAND_LINE_SIZE) > 0 &&
	       agent_started_names(words, config->name);
}

int agent_started_has_server(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32], words[64];

	return VOUCH_FITS(path, "%s/postmaster.pid", config->pgdata) &&
	       vouch__short_read(path, words, sizeof(words)) > 0 &&
	       vouch__process_may_exist((pid_t)strtol(words, NULL, 10)) &&
	       agent_started_last(config);
}

void agent_started_prefer(struct vouch_config *config, const char *action)
{
	VOUCH_LOCAL(struct vouch_config, started);

	if (!agent_only_stops_or_checks(action) || is_noted(config) ||
	    !recall(started, config->name) ||
	    (strcmp(started->pgdata, config->pgdata) == 0
		     ? strcmp(started->system_user, config->system_user) == 0
		     : !agent_started_has_server(started)))
		return;
	agent_log("P6-A1: 'pgdata' or 'system_user' has changed since the last "
		  "start. This action applies to the server that was started "
		  "with the old values");
	*config = *started;
}

enum vouch_error_code agent_config_path(const char *name,
					char path[VOUCH_PATH_SIZE],
					struct vouch_error *error)
{
	return vouch__build(path, VOUCH_PATH_SIZE, error, "%s/%s.conf",
			    VOUCH_SYSCONFDIR, name);
}

pid_t agent_command_start(const struct agent *agent, const char *const argv[],
			  char file[VOUCH_PATH_SIZE])
{
	const struct vouch_program program = { .argv = argv,
					       .as_root = 1,
					       .has_session = 1,
					       .remains = VOUCH_LEAVES_SERVERS,
					       .dies_by = SIGTERM };
	const char *name = agent->config.name;
	pid_t child;

	if ((agent_started_path(name, file, NULL) != VOUCH_OK ||
	     vouch__path_find(file) != 0) &&
	    agent_config_path(name, file, NULL) != VOUCH_OK)
		return 0;
	return vouch__program_start(&program, &child) == 0 ? child : 0;
}

/* --- actions without parameters --- */

static int is_server(const char *words)
{
	size_t length = strcspn(words, " ");

	while (length > 0 && words[length - 1] != '/')
		length--;
	return vouch__starts_with(words + length, "postgres ") ||
	       vouch__starts_with(words + length, "postmaster ");
}

static int is_own_server(const char *line, const char *name)
{
	return is_server(line) && agent_started_names(line, name);
}

/* Returns the server that this resource's agent started on this node, or 0. */
static pid_t own_find(const char *name)
{
	return vouch__process_find(is_own_server, name);
}

/* Requests a fast shutdown, and near the deadline an immediate one, because a
 * failed stop has the node fenced. Returns 0 once no server runs. */
static pid_t own_end(const char *name)
{
	const struct vouch_deadline deadline = agent_deadline();
	const int whole = vouch__deadline_left_ms(deadline);
	pid_t own, heard = 0;
	int signalled = 0;

	while ((own = own_find(name)) != 0) {
		int left = vouch__deadline_left_ms(deadline);
		int number = left > whole / 3 ? SIGINT : SIGQUIT;

		if (left <= 0)
			break;
		if (own != heard || number != signalled)
			vouch__process_signal(own, number);
		heard = own;
		signalled = number;
		(void)vouch__wait(deadline, PAUSE_MS);
	}
	return own;
}

/* This resource's server is stopped in any case, because other nodes conclude
 * from a successful stop that nobody writes here (P6-A1). A server that an
 * administrator runs is left alone. No node is promoted from its epoch, because
 * no agent started it with the contract (rule 520). */
static enum ocf_exitcode stop(const struct vouch_error *error)
{
	char name[VOUCH_NAME_SIZE] = "";

	(void)agent_resource_name(name, sizeof(name));
	if ((is_by_pacemaker() ? own_end(name) : own_find(name)) == 0) {
		agent_log(error->text);
		return PCMK_OCF_OK;
	}
	agent_reason("could not stop the running server of %s: %s (P6-A1)",
		     name, error->text);
	return PCMK_OCF_UNKNOWN_ERROR;
}

/* Pacemaker shows no exit reason of a probe, so the following start reports
 * it. */
static enum ocf_exitcode monitor(int only_here, const char *name)
{
	/* The server keeps running while it cannot be checked. */
	if (own_find(name) != 0)
		return agent_is_probe() ? PCMK_OCF_INVALID_PARAM
					: agent_goes_on_unseen();
	return only_here ? PCMK_OCF_NOT_INSTALLED : PCMK_OCF_NOT_RUNNING;
}

enum ocf_exitcode agent_parameters_refuse(int only_here, const char *action,
					  const struct vouch_error *error)
{
	char name[VOUCH_NAME_SIZE] = "";

	if (strcmp(action, "stop") == 0)
		return stop(error);
	if (strcmp(action, "notify") == 0) {
		agent_log(error->text);
		return PCMK_OCF_OK;
	}
	if (strcmp(action, "validate-all") == 0) {
		agent_reason("%s", error->text);
		return PCMK_OCF_NOT_CONFIGURED;
	}
	(void)agent_resource_name(name, sizeof(name));
	if (strstr(error->text, "crm_resource "))
		agent_reason("%s", error->text);
	else
		agent_reason("%s. Correct that, then run: crm_resource "
			     "--cleanup --resource %s",
			     error->text, name);
	if (strcmp(action, "monitor") == 0)
		return monitor(only_here, name);
	if (strcmp(action, "reload-agent") == 0 && !only_here &&
	    own_find(name) != 0)
		return PCMK_OCF_OK;
	return only_here ? PCMK_OCF_NOT_INSTALLED : PCMK_OCF_INVALID_PARAM;
}
