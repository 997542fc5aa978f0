/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What vouch contract set says before it changes anything, and its question. */
#include "agents/cli/contract/setting.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agents/cli/consent.h"

enum { ANSWER_SIZE = 64 };

static int is_answered(const char *word)
{
	char answer[ANSWER_SIZE];

	(void)fprintf(stderr, "Type '%s' to go on: ", word);
	if (!fgets(answer, sizeof(answer), stdin))
		return 0;
	answer[strcspn(answer, "\n")] = '\0';
	return strcmp(answer, word) == 0;
}

/* Pacemaker makes the restart as one of its recoveries, and so does what it is
 * configured to do after a failure. That endangers no write, but may keep the
 * database away. */
void contract_recovery_warn(const struct contract_setting *it)
{
	const struct vouch_recovery *recovery = &it->recovery;
	const char *name = it->cli->config.name;

	if (it->cli->quiet)
		return;
	if (recovery->migration_threshold[0] != '\0' &&
	    strstr(recovery->migration_threshold, "INFINITY") == NULL)
		(void)fprintf(
			stderr,
			"Warning: the restart counts as a failure, and "
			"migration-threshold is %s.\n"
			"After so many Pacemaker keeps the database away from "
			"%s. See how many there are:\n"
			"    crm_failcount --query --resource %s --node %s\n",
			recovery->migration_threshold, it->cli->config.node,
			name, it->cli->config.node);
	if (recovery->default_on_fail[0] != '\0' &&
	    strcmp(recovery->default_on_fail, "restart") != 0)
		(void)fprintf(
			stderr,
			"Warning: on-fail=%s is the default of all operations "
			"(op_defaults).\n"
			"For the restart it should be on-fail=restart.\n",
			recovery->default_on_fail);
	if (strcmp(recovery->promote_on_fail, "block") != 0)
		(void)fprintf(
			stderr,
			"Warning: on-fail of the promote operation is %s, not "
			"block.\n"
			"Pacemaker would repeat a refused promotion (P6-F3). "
			"Mend it:\n"
			"    pcs resource update %s op promote on-fail=block\n",
			recovery->promote_on_fail[0] ? recovery->promote_on_fail
						     : "not set",
			name);
}

static void change_tell(const struct contract_setting *it)
{
	const struct vouch_terms *wanted = &it->facts.wanted;
	const char *node = it->cli->config.node;
	char phrase[VOUCH_PHRASE_SIZE];

	vouch__terms_phrase(wanted, phrase);
	(void)fprintf(stderr, "Each commit will wait for %s.\n", phrase);
	/* The command that this one is a part of has told the rest. */
	if (it->first && wanted->k > 0)
		return;
	(void)fprintf(stderr,
		      "For that Pacemaker starts the server of %s again, and "
		      "promotes it again.\n"
		      "For some seconds no client can write, and open "
		      "connections end.\n",
		      node);
	if (wanted->k == 0)
		(void)fprintf(
			stderr,
			"If %s is lost after that, its newest commits are "
			"nowhere else.\n"
			"No other node takes over then until %s is back; "
			"a switchover stays possible.\n",
			node, node);
	if (vouch__change_is_alone(&it->facts))
		(void)fputs("Too few standbys are connected now, so every "
			    "commit waits.\n"
			    "Those that are away hear of the change before one "
			    "of them can take over.\n",
			    stderr);
}

enum vouch_error_code contract_agree(struct contract_setting *it)
{
	const char *word = it->facts.wanted.k == 0 ? "asynchronous" : "yes";
	const int left_ms = vouch__deadline_left_ms(it->deadline);

	/* The restart is in place, so it destroys nothing. */
	impact_begin_running(&it->impact, &it->cli->config);
	it->deadline = vouch__deadline_in(left_ms);
	if (consent_needs_words(it->cli)) {
		change_tell(it);
		impact_show(&it->impact, stderr);
	}
	if (it->cli->yes)
		return VOUCH_OK;
	if (!isatty(STDIN_FILENO))
		return vouch__error_set(
			&it->error, VOUCH_E_ARGUMENT,
			"there is no terminal to ask on. Add --yes if you mean "
			"it");
	if (!is_answered(word))
		return vouch__error_set(&it->error, VOUCH_E_STATE,
					"you did not type '%s'", word);
	return VOUCH_OK;
}
