/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Pacemaker passes the current parameters to each action, while a running
 * server has those of its start. These functions choose between the two, and
 * test a changed value before it is used.
 */
#ifndef VOUCH_RESOURCE_PARAMETERS_H
#define VOUCH_RESOURCE_PARAMETERS_H

#include "resource/agent.h"

/* --- parameters.c --- */

/* Reads the parameters into agent->config. It fails if they are unusable, and
 * no server was started here with others. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_parameters_read(struct agent *agent, const char *name, const char *action,
		      struct vouch_error *error);
/* Returns why a current parameter is unusable, or NULL. */
static inline const char *agent_parameters_amiss(const struct agent *agent)
{
	return agent->problem[0] ? agent->problem : NULL;
}

/* --- validate.c --- */

/* Returns true from OCF_CHECK_LEVEL 10 on. */
int agent_checks_deeper(void);
/* The first returns true if a server would start with these parameters. The
 * second returns true if the running server admits the other members with them.
 * Otherwise the error names what to correct. */
int agent_parameters_are_good(const struct agent *agent,
			      struct vouch_error *error);
int agent_parameters_are_answered(const struct agent *agent,
				  struct vouch_error *error);
/* Applies the parameters to the server's own connections to other members. */
void agent_connections_renew(const struct agent *agent);
/* Returns true and an error if no agent ever started a server here, and these
 * parameters find no database or cannot identify the running server. An
 * existing database must not be stopped for a typo in its first
 * configuration. */
int agent_is_left_alone(const struct agent *agent, struct vouch_error *error);

/* --- started_parameters.c --- */

/* These build the paths of the resource's configuration file, and of the
 * parameters of its last start. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_config_path(const char *name, char path[VOUCH_PATH_SIZE],
		  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
agent_started_path(const char *name, char path[VOUCH_PATH_SIZE],
		   struct vouch_error *error);
/* Starts a vouch command in the background. First it puts the path of the last
 * start's parameters, or else of the configuration, into `file`, which is one
 * of `argv`. Returns the process, or 0 if nothing was started. */
pid_t agent_command_start(const struct agent *agent, const char *const argv[],
			  char file[VOUCH_PATH_SIZE]);
/* Stores the parameters that Pacemaker passes. `problem` explains why others
 * were unusable, or is NULL. */
void agent_started_note(const struct vouch_config *config, const char *problem);
/* Stores the parameters of a file. */
void agent_started_keep(const struct vouch_config *config, const char *file);
/* Returns the stored parameters in the format of vouch.conf(5), or NULL. The
 * caller frees the text. */
char *agent_started_text(const char *name);
/* Returns true if the text has exactly the parameters that Pacemaker passes. */
int agent_started_is_same(const char *text);
/* Returns true if the text records why other parameters were unusable. */
int agent_started_problem(const char *text, char why[VOUCH_TEXT_SIZE]);
/* Returns "sslmode=verify-full" of an environment variable, or NULL if the
 * variable is empty or no parameter of the resource. */
const char *agent_started_key(const char *variable);
/* Returns true if this command line starts a server of that resource's agent.
 */
int agent_started_names(const char *words, const char *name);
/* The first returns true if this agent started the last server in that
 * directory. The second also requires that the server runs. */
int agent_started_last(const struct vouch_config *config);
int agent_started_has_server(const struct vouch_config *config);
/* Loads the stored parameters, because the current ones are unusable (`why`).
 * Returns false if there are none, or if the action may not use them. */
int agent_started_recall(struct vouch_config *config, const char *name,
			 const char *action, const struct vouch_error *why);
/* Loads them if the current ones name another directory or user while the
 * former server runs. A stop that found nothing would leave a primary behind
 * (P6-A1). */
void agent_started_prefer(struct vouch_config *config, const char *action);
/* Returns the result of an action without usable parameters. `only_here` is
 * true if they are wrong only on this node. */
enum ocf_exitcode agent_parameters_refuse(int only_here, const char *action,
					  const struct vouch_error *error);

#endif
