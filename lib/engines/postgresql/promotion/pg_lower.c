/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <signal.h>

#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/wal.h"

enum {
	WORDS_MAX = 160,
	LEAST_MS = 12000, /* for two starts, the second only where the first
			     failed */
	PAUSE_MS = 50,
	RESTORE_MS = 1500, /* an archive that is there has answered by then */
	REDO_BYTES_PER_MS = 8000, /* the replay rate that a restart assumes */
};

/* How the server was started, as words that can be used again. */
struct words {
	char *text;
	const char *list[WORDS_MAX];
	size_t count;
};

static int words_read(pid_t postmaster, struct words *words)
{
	size_t length;

	words->text = vouch__pg_cmdline_read(postmaster, &length);
	if (!words->text || length == 0 || words->text[length - 1] != '\0')
		return 0;
	/* Room is left for what is added, two words each, and the end. */
	for (size_t at = 0; at < length; at += strlen(words->text + at) + 1) {
		if (words->count + 2 * (VOUCH_PG_REQUIRED + 3) + 1 >= WORDS_MAX)
			return 0;
		words->list[words->count++] = words->text + at;
	}
	words->list[words->count] = NULL;
	return words->list[0][0] == '/';
}

static int has_setting(const struct words *words, const char *name)
{
	size_t length = strlen(name);

	for (size_t i = 0; i < words->count; i++)
		if (strncmp(words->list[i], name, length) == 0 &&
		    words->list[i][length] == '=')
			return 1;
	return 0;
}

/* Free words->text in any case. */
static int server_words(const struct vouch_config *config, struct words *words)
{
	struct vouch_pg_processes processes;

	*words = (struct words){ .text = NULL };
	return vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       words_read(processes.postmaster, words);
}

/* Its log ends where a primary was shut down, or very near. */
static int is_short(PGconn *connection, struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT checkpoint_lsn = redo_lsn AND "
		"pg_wal_lsn_diff(pg_last_wal_replay_lsn(), checkpoint_lsn) < "
		"1024 FROM pg_control_checkpoint()";

	return vouch__pg_select_answer(connection, sql, deadline, NULL) ==
	       VOUCH_YES;
}

int vouch__pg_lower_is_due(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	struct words words;
	int raised = 0;

	/* The claim on this server ends with it; there a grant stands for it.
	 */
	if (strcmp(config->manager, "none") == 0)
		return 0;
	if (server_words(config, &words))
		for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++)
			raised |= has_setting(&words, vouch__pg_required[i]);
	free(words.text);
	return raised && vouch__deadline_left_ms(deadline) > LEAST_MS &&
	       is_short(connection, deadline) &&
	       vouch__pg_shortages_find(config, deadline, list) > 0;
}

/* Returns the postmaster if a promotion may restart it, and otherwise 0. */
static pid_t restartable_postmaster(const struct vouch_config *config,
				    struct vouch_deadline deadline)
{
	struct vouch_pg_processes processes;

	if (strcmp(config->manager, "none") == 0 ||
	    vouch__deadline_left_ms(deadline) <= LEAST_MS ||
	    vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    processes.postmaster <= 0)
		return 0;
	return processes.postmaster;
}

int vouch__pg_waits_for_archive(const struct vouch_config *config,
				struct vouch_deadline deadline)
{
	struct vouch_deadline patience =
		vouch__deadline_within(deadline, RESTORE_MS);
	const pid_t postmaster = restartable_postmaster(config, deadline);

	while (postmaster != 0 &&
	       vouch__pg_commands_tell(postmaster, VOUCH_PG_RESTORES, 0) > 0)
		if (!vouch__wait(patience, PAUSE_MS))
			return 1;
	return 0;
}

static enum vouch_error_code begin(const struct vouch_config *config,
				   struct words *words,
				   struct vouch_deadline deadline, pid_t *child,
				   struct vouch_error *error)
{
	struct vouch_clean_end end;
	enum vouch_error_code code;
	int log;

	VOUCH_TRY(vouch__pg_stop(config, deadline, &end, error));
	/* Every start is a standby's, whatever the one before came to (P6-A3).
	 */
	VOUCH_TRY(vouch__pg_file_ensure(config, "standby.signal", error));
	log = vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	if (log < 0)
		return VOUCH_E_IO;
	code = vouch__pg_spawn(config, (char *const *)words->list, log, child,
			       error);
	close(log);
	return code;
}

/* The postmaster hands the request on once its standby reads the log, and
 * forgets what was asked before. It has taken its signals in hand before it
 * writes its number. */
static void leave_ask(const struct vouch_config *config, pid_t child)
{
	if (vouch__pg_pid_written(config) == child &&
	    vouch__pg_file_ensure(config, "promote", VOUCH_IGNORED) == VOUCH_OK)
		(void)kill(child, SIGUSR1);
}

static int answers_as(const struct vouch_config *config,
		      enum vouch_answer recovery, pid_t child,
		      struct vouch_deadline deadline)
{
	struct vouch_pg_processes processes;
	enum vouch_answer seen;

	while (vouch__deadline_left_ms(deadline) > 0) {
		if (vouch__pg_recovery_observe(config, deadline, &seen, NULL) ==
			    VOUCH_OK &&
		    seen == recovery)
			return 1;
		if (vouch__pg_processes_observe(config, &processes,
						VOUCH_IGNORED) != VOUCH_OK ||
		    processes.count == 0)
			return 0;
		if (recovery == VOUCH_NO)
			leave_ask(config, child);
		(void)vouch__wait(deadline, PAUSE_MS);
	}
	return 0;
}

static void add(struct words *words, const char *setting)
{
	words->list[words->count++] = "-c";
	words->list[words->count++] = setting;
	words->list[words->count] = NULL;
}

/* The last one counts. Nothing is received on the way, so that the log ends
 * where it was judged to end. */
static void words_lower(const struct vouch_config *config, struct words *words,
			struct vouch_deadline deadline,
			char settings[VOUCH_PG_SHORTAGES][64])
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	size_t count = vouch__pg_shortages_find(config, deadline, list);

	add(words, "hot_standby=off");
	add(words, "primary_conninfo=");
	add(words, "restore_command=");
	for (size_t i = 0; i < count && i < VOUCH_PG_REQUIRED; i++) {
		if (strcmp(list[i].name, "max_replication_slots") == 0)
			continue;
		if (!VOUCH_FITS(settings[i], "%s=%u", list[i].name,
				list[i].configured))
			continue;
		add(words, settings[i]);
		vouch__log(LOG_NOTICE, "lowering %s from %u to %u",
				       list[i].name,
			   list[i].required, list[i].configured);
	}
}

int vouch__pg_lower(const struct vouch_config *config,
		    struct vouch_deadline deadline)
{
	char settings[VOUCH_PG_SHORTAGES][64];
	struct vouch_error error = { 0 };
	struct words words;
	size_t before;
	pid_t child;
	int lowered;

	if (!server_words(config, &words)) {
		free(words.text);
		return 0;
	}
	before = words.count;
	words_lower(config, &words, deadline, settings);
	lowered = begin(config, &words, deadline, &child, &error) == VOUCH_OK &&
		  answers_as(config, VOUCH_NO, child,
			     vouch__deadline_within(
				     deadline,
				     vouch__deadline_left_ms(deadline) / 2));
	/* A postmaster removes this file at its start too. */
	(void)!vouch__pg_file_remove(config, "promote", &error);
	if (!lowered) {
		vouch__log(LOG_NOTICE, "could not lower the settings: %s",
			   error.text);
		words.list[before] = NULL;
		if (begin(config, &words, deadline, &child, &error) == VOUCH_OK)
			(void)answers_as(config, VOUCH_YES, child, deadline);
	}
	free(words.text);
	return lowered;
}

/* While the standby runs, another one can fetch its WAL and be promoted. A
 * restart that fails would take that chance away. */
int vouch__pg_replay_is_blocked(const struct vouch_config *config,
				const struct vouch_tail *tail,
				struct vouch_deadline deadline)
{
	const pid_t postmaster = restartable_postmaster(config, deadline);
	const uint64_t redo_bytes =
		(uint64_t)vouch__deadline_left_ms(deadline) * REDO_BYTES_PER_MS;
	struct vouch_error error = { 0 };
	const char *why = error.text;

	if (postmaster == 0 ||
	    vouch__pg_commands_age_ms(postmaster, VOUCH_PG_RESTORES) <
		    RESTORE_MS)
		return 0;
	if (!vouch__pg_redo_reaches(config, tail, redo_bytes))
		why = "the WAL since the last restartpoint is incomplete in "
		      "pg_wal, or too long for the promote timeout";
	else if (vouch__pg_start_check(config, deadline, NULL, &error) ==
		 VOUCH_OK)
		return 1;
	vouch__log(LOG_NOTICE,
		   "restore_command blocks WAL replay, but the agent does not "
		   "restart this standby: %s",
		   why);
	return 0;
}

/* The files may have lower limits by now than the WAL requires. */
static void words_raise(const struct vouch_config *config, struct words *words,
			struct vouch_deadline deadline,
			char settings[VOUCH_PG_SHORTAGES][64])
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	const size_t count = vouch__pg_shortages_find(config, deadline, list);

	for (size_t i = 0; i < count; i++) {
		if (!VOUCH_FITS(settings[i], "%s=%u", list[i].name,
				list[i].required))
			continue;
		add(words, settings[i]);
		vouch__pg_shortage_log(&list[i]);
	}
}

enum vouch_error_code
vouch__pg_replay_unblock(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	char settings[VOUCH_PG_SHORTAGES][64];
	enum vouch_error_code code;
	struct words words;
	pid_t child;

	if (!server_words(config, &words)) {
		free(words.text);
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not read the command line of "
					"the server");
	}
	add(&words, "restore_command=");
	words_raise(config, &words, deadline, settings);
	code = begin(config, &words, deadline, &child, error);
	free(words.text);
	if (code == VOUCH_OK && !answers_as(config, VOUCH_YES, child, deadline))
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"the standby did not accept "
					"connections after its restart without "
					"restore_command. See its server log");
	return code;
}
