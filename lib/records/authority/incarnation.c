/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/authority/incarnation.h"

#include <fcntl.h>

#include "common/os/processes.h"
#include "kernel/parts.h"
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

struct life {
	char incarnation[VOUCH_NAME_SIZE];
	char node[VOUCH_NAME_SIZE];
	char machine[VOUCH_NAME_SIZE];
	char directory[VOUCH_TEXT_SIZE];
	uint64_t system_id;
	char pgdata[VOUCH_PATH_SIZE]; /* empty: an earlier release wrote it */
	/* The highest mark of the earlier incarnations, and their system. */
	struct vouch_mark former;
	uint64_t former_system_id;
};

static VOUCH_TABLE(life_shape, life,
	VOUCH_FIELD(life, incarnation, "incarnation", NAME),
	VOUCH_FIELD(life, node, "node", NAME),
	VOUCH_FIELD(life, machine, "machine", NAME),
	VOUCH_FIELD(life, directory, "directory", NAME),
	VOUCH_FIELD(life, system_id, "system_id", WIDE),
	VOUCH_OPTIONAL(life, pgdata, "pgdata", NAME),
	VOUCH_OPTIONAL(life, former.timeline, "former_timeline", U32),
	VOUCH_OPTIONAL(life, former.lsn, "former_lsn", WIDE),
	VOUCH_OPTIONAL(life, former_system_id, "former_system_id", WIDE),
);

static VOUCH_TABLE(mark_shape, vouch_mark,
	VOUCH_FIELD(vouch_mark, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_mark, lsn, "lsn", WIDE),
);

/* The records of the last incarnation of another data directory. */
struct previous {
	struct life life;
	struct vouch_directory_record record;
};
static VOUCH_TABLE(previous_shape, previous,
	VOUCH_NESTED(previous, life, "", INLINE, life_shape, 0),
	VOUCH_NESTED(previous, record.mark, "", INLINE, mark_shape, 0),
	VOUCH_NESTED(previous, record.seal, "seal_", INLINE, vouch__seal_shape,
		     0),
);

/* The id of this installation; of two places the first that has one. */
static enum vouch_error_code machine_read(char machine[VOUCH_NAME_SIZE],
					  struct vouch_error *error)
{
	static const char *const paths[] = { "/etc/machine-id",
					     "/var/lib/dbus/machine-id" };

	for (size_t i = 0; i < VOUCH_COUNT(paths); i++) {
		VOUCH_OWNED_FD(fd) = open(paths[i], O_RDONLY | O_CLOEXEC);
		ssize_t got =
			fd >= 0 ? read(fd, machine, VOUCH_NAME_SIZE - 1) : -1;

		machine[got > 0 ? got : 0] = '\0';
		machine[strcspn(machine, "\n")] = '\0';
		if (machine[0] != '\0' && strcmp(machine, "uninitialized") != 0)
			return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_STATE,
				"this machine has no id in /etc/machine-id; "
				"run: systemd-machine-id-setup");
}

static enum vouch_error_code life_read(const struct vouch_config *config,
				       struct life *life,
				       struct vouch_error *error)
{
	VOUCH_TRY(vouch__state_load(config, VOUCH_FILE_INCARNATION, &life_shape,
				    life, error));
	if (life->incarnation[0] != '\0')
		return VOUCH_OK;
	memset(life, 0, sizeof(*life));
	return vouch__error_set(error, VOUCH_E_CORRUPT,
				"the recorded incarnation is empty");
}

/* Was this position once reached by the log that is there now? */
static int mark_is_reached(const struct vouch_config *config,
			   const struct vouch_directory *directory,
			   const struct vouch_mark *mark)
{
	return mark->timeline == directory->timeline ?
		       directory->log_end >= mark->lsn :
		       vouch__timelines_pass(config, NULL,
					     VOUCH_TIMELINES_OF(directory),
					     mark->timeline,
					     mark->lsn) == VOUCH_YES;
}

/* Why the life on record is over; an empty text when it goes on. What could not
 * be looked at ends no life: the error is the answer. */
static enum vouch_error_code end_of_life(const struct vouch_config *config,
					 const struct life *life,
					 const char *machine,
					 const struct vouch_directory *directory,
					 char *why, struct vouch_error *error)
{
	struct vouch_mark mark;
	enum vouch_error_code code;

	why[0] = '\0';
	if (strcmp(life->machine, machine) != 0)
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			"the machine id has changed");
	else if (strcmp(life->node, config->node) != 0)
		(void)snprintf(why, VOUCH_TEXT_SIZE, "the node was renamed");
	else if (life->system_id != directory->system_id)
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "the database system identifier has changed");
	else if (strcmp(life->directory, directory->identity) != 0)
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "the data directory was re-created");
	if (why[0] != '\0')
		return VOUCH_OK;
	code = vouch__mark_read(config, &mark, error);
	if (code == VOUCH_E_IO || code == VOUCH_E_MEMORY)
		return code;
	if (code != VOUCH_OK)
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "the record of the highest WAL position is %s",
			       code == VOUCH_E_NOT_FOUND ? "missing" :
							   "unreadable");
	else if (!mark_is_reached(config, directory, &mark))
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "the WAL ends at %X/%X of timeline %u, but had "
			       "reached %X/%X of timeline %u",
			       VOUCH_LSN(directory->log_end),
			       directory->timeline, VOUCH_LSN(mark.lsn),
			       mark.timeline);
	return VOUCH_OK;
}

enum vouch_error_code vouch__incarnation_journal(struct vouch_journal *journal,
						 const char *incarnation,
						 const char *why,
						 struct vouch_error *error)
{
	const struct renewal {
		const char *incarnation, *why;
	} renewal = { incarnation, why };
	static const struct vouch_field fields[] = {
		VOUCH_FIELD(renewal, incarnation, "incarnation", TEXT),
		VOUCH_FIELD(renewal, why, "why", TEXT),
	};
	static const struct vouch_shape shape = VOUCH_SHAPE(renewal, fields);

	return vouch__journal_store(journal, VOUCH_RECORD_INCARNATION, &shape,
				    &renewal, error);
}

static enum vouch_error_code life_journal(const struct vouch_config *config,
					  const struct life *life, const char *why,
					  struct vouch_error *error)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	VOUCH_TRY(vouch__journal_open(config, 1, &journal, error));
	return vouch__incarnation_journal(journal, life->incarnation, why,
					  error);
}

/* --- the previous data directory --- */

static enum vouch_error_code record_fill(const struct vouch_config *config,
					 const struct life *life,
					 struct vouch_directory_record *record,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	memcpy(record->incarnation, life->incarnation, VOUCH_NAME_SIZE);
	VOUCH_TRY(vouch__mark_read(config, &record->mark, error));
	VOUCH_TRY(vouch__journal_open(config, 0, &journal, error));
	if (vouch__records_seal(journal, &record->seal, error) != VOUCH_OK ||
	    strcmp(record->seal.incarnation, life->incarnation) != 0)
		memset(&record->seal, 0, sizeof(record->seal));
	return VOUCH_OK;
}

static int is_elsewhere(const struct vouch_config *config,
			const struct life *life)
{
	return life->pgdata[0] != '\0' &&
	       strcmp(life->pgdata, config->pgdata) != 0;
}

/* Keeps the records of the incarnation that ends, if its directory is not the
 * configured one. A directory without a mark has nothing to keep. */
static enum vouch_error_code previous_keep(const struct vouch_config *config,
					   struct vouch_error *error)
{
	struct previous it;

	if (life_read(config, &it.life, VOUCH_IGNORED) != VOUCH_OK ||
	    !is_elsewhere(config, &it.life) ||
	    record_fill(config, &it.life, &it.record, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_OK;
	return vouch__state_store(config, VOUCH_FILE_PREVIOUS_DIRECTORY,
				  &previous_shape, &it, error);
}

enum vouch_answer vouch__directory_recall(const struct vouch_config *config,
					  const struct vouch_directory *directory,
					  struct vouch_directory_record *record)
{
	struct previous it;
	enum vouch_error_code code;

	if (vouch__incarnation_goes_on(config, directory) == VOUCH_YES) {
		code = life_read(config, &it.life, VOUCH_IGNORED);
		if (code == VOUCH_OK)
			code = record_fill(config, &it.life, record,
					   VOUCH_IGNORED);
	} else {
		code = vouch__state_load(config, VOUCH_FILE_PREVIOUS_DIRECTORY,
					 &previous_shape, &it, VOUCH_IGNORED);
		*record = it.record;
		memcpy(record->incarnation, it.life.incarnation,
		       VOUCH_NAME_SIZE);
	}
	if (code == VOUCH_OK && it.life.system_id == directory->system_id &&
	    strcmp(it.life.directory, directory->identity) == 0 &&
	    mark_is_reached(config, directory, &record->mark))
		return VOUCH_YES;
	memset(record, 0, sizeof(*record));
	return code == VOUCH_OK || code == VOUCH_E_NOT_FOUND ? VOUCH_NO
							     : VOUCH_UNKNOWN;
}

uint64_t vouch__incarnation_place(const struct vouch_config *config,
				  char pgdata[VOUCH_PATH_SIZE])
{
	struct life life;

	pgdata[0] = '\0';
	if (life_read(config, &life, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (is_elsewhere(config, &life))
		memcpy(pgdata, life.pgdata, VOUCH_PATH_SIZE);
	return life.system_id;
}

int vouch__mark_is_reached(const struct vouch_config *config,
			   const struct vouch_directory *directory)
{
	struct vouch_mark mark;

	return vouch__mark_read(config, &mark, VOUCH_IGNORED) == VOUCH_OK &&
	       mark_is_reached(config, directory, &mark);
}

enum vouch_answer vouch__directory_is_replaced(const struct vouch_config *config,
					       const struct vouch_directory *directory)
{
	struct vouch_mark mark;
	struct life life;

	if (life_read(config, &life, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (strcmp(life.directory, directory->identity) != 0)
		return VOUCH_YES;
	if (vouch__mark_read(config, &mark, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return mark_is_reached(config, directory, &mark) ? VOUCH_NO : VOUCH_YES;
}

/* --- beginning and ending --- */

/* By timeline first: a newer one branched off where this node's log was. Whether it
 * did is asked before the mark goes there (step_check). */
static int is_above(const struct vouch_mark *mark, const struct vouch_mark *other)
{
	if (mark->timeline != other->timeline)
		return mark->timeline > other->timeline;
	return mark->lsn > other->lsn;
}

/* Returns the highest position that this state directory has known. A peer that
 * has recorded a higher one can still detect a rollback (P6-S1). The WAL of a
 * directory that was not replaced is more exact than its mark. */
static struct vouch_mark former_mark(const struct vouch_config *config,
				     const struct life *ending,
				     const struct vouch_directory *directory)
{
	const struct vouch_mark end = { directory->timeline, directory->log_end };
	const int is_recorded = ending->incarnation[0] != '\0';
	const int is_same = is_recorded ?
		strcmp(ending->directory, directory->identity) == 0 :
		vouch__state_is_there(config, VOUCH_FILE_INCARNATION) == VOUCH_NO;
	struct vouch_mark mark;
	const enum vouch_error_code code = vouch__mark_read(config, &mark, VOUCH_IGNORED);

	if (code == VOUCH_E_NOT_FOUND)
		mark = is_recorded ? end : (struct vouch_mark){ 0 };
	else if (code != VOUCH_OK) /* it may have had the lowest position */
		mark = (struct vouch_mark){ 1, 1 };
	if (code != VOUCH_E_NOT_FOUND && is_same && is_above(&end, &mark))
		mark = end;
	if (ending->former_system_id == directory->system_id &&
	    is_above(&ending->former, &mark))
		return ending->former;
	return mark;
}

static enum vouch_error_code life_begin(const struct vouch_config *config,
					const char *machine,
					const struct vouch_directory *directory,
					const char *why, struct life *life,
					struct vouch_error *error)
{
	const struct vouch_mark first = { directory->timeline,
					  directory->log_end };
	unsigned char bytes[8];

	if (!vouch__random_fill(bytes, sizeof(bytes)))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate a random "
					"incarnation id: %m");
	*life = (struct life){ .former = former_mark(config, life, directory),
			       .former_system_id = life->system_id };
	for (size_t i = 0; i < sizeof(bytes); i++)
		(void)snprintf(life->incarnation + 2 * i, 3, "%02x", bytes[i]);
	VOUCH_COPY(life->node, config->node);
	VOUCH_PRINT(life->machine, "%s", machine);
	VOUCH_COPY(life->directory, directory->identity);
	life->system_id = directory->system_id;
	memcpy(life->pgdata, config->pgdata, VOUCH_PATH_SIZE);
	VOUCH_TRY(previous_keep(config, error));
	VOUCH_TRY(life_journal(config, life, why, error));
	VOUCH_TRY(vouch__state_store(config, VOUCH_FILE_INCARNATION,
				     &life_shape, life, error));
	/* The old mark is of the old life; without a new one every start would
	 * end this life again. In this order: the other way round, a crash in
	 * between leaves the old life without the mark that ends it. */
	return vouch__state_store(config, VOUCH_FILE_MARK, &mark_shape, &first,
				  error);
}

/* What could not be told of the directory must not pass for "the same". */
static enum vouch_error_code directory_check(const struct vouch_directory *directory,
					     struct vouch_error *error)
{
	if (directory->system_id != 0 && directory->identity[0] != '\0' &&
	    directory->timeline != 0 && directory->log_end != 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"could not identify the data directory, or "
				"find the end of its WAL");
}

enum vouch_error_code
vouch__incarnation_settle(const struct vouch_config *config,
			  const struct vouch_directory *directory,
			  char incarnation[VOUCH_NAME_SIZE], char *why,
			  struct vouch_error *error)
{
	char machine[VOUCH_NAME_SIZE], reason[VOUCH_TEXT_SIZE];
	enum vouch_error_code code;
	struct life life;

	incarnation[0] = '\0';
	if (why)
		why[0] = '\0';
	VOUCH_TRY(directory_check(directory, error));
	VOUCH_TRY(machine_read(machine, error));
	code = life_read(config, &life, error);
	if (code == VOUCH_OK) {
		VOUCH_TRY(end_of_life(config, &life, machine, directory, reason,
				      error));
	} else if (code == VOUCH_E_NOT_FOUND) {
		VOUCH_PRINT(reason, "no incarnation was recorded");
		/* No release has run here before (module_requirement.h). */
		if (vouch__state_is_there(config, VOUCH_FILE_MARK) == VOUCH_NO)
			VOUCH_TRY(vouch__state_note_since(
				config, VOUCH_FILE_MODULE_REQUIRED, error));
	} else if (code != VOUCH_E_CORRUPT && code != VOUCH_E_MALFORMED) {
		return code;
	} else {
		VOUCH_PRINT(reason, "the record of the previous incarnation is "
				    "unreadable");
	}
	if (reason[0] != '\0') {
		code = life_begin(config, machine, directory, reason, &life,
				  error);
	} else if (strcmp(life.pgdata, config->pgdata) != 0) {
		memcpy(life.pgdata, config->pgdata, VOUCH_PATH_SIZE);
		code = vouch__state_store(config, VOUCH_FILE_INCARNATION,
					  &life_shape, &life, error);
	}
	VOUCH_TRY(code);
	memcpy(incarnation, life.incarnation, VOUCH_NAME_SIZE);
	if (why)
		memcpy(why, reason, VOUCH_TEXT_SIZE);
	return VOUCH_OK;
}

enum vouch_answer
vouch__incarnation_goes_on(const struct vouch_config *config,
			   const struct vouch_directory *directory)
{
	char machine[VOUCH_NAME_SIZE], why[VOUCH_TEXT_SIZE];
	struct life life;
	enum vouch_error_code code = life_read(config, &life, VOUCH_IGNORED);

	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_NO;
	if (code != VOUCH_OK ||
	    machine_read(machine, VOUCH_IGNORED) != VOUCH_OK ||
	    end_of_life(config, &life, machine, directory, why,
			VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return why[0] == '\0' ? VOUCH_YES : VOUCH_NO;
}

enum vouch_error_code
vouch__directory_flush(const struct vouch_engine *engine,
		       const struct vouch_config *config,
		       const struct vouch_directory *directory,
		       struct vouch_error *error)
{
	struct vouch_mark mark;

	/* The mark of another incarnation or timeline is about other files. */
	if (vouch__incarnation_goes_on(config, directory) != VOUCH_YES ||
	    vouch__mark_read(config, &mark, VOUCH_IGNORED) != VOUCH_OK ||
	    mark.timeline != directory->timeline)
		mark.lsn = 0;
	return engine->wal_flush(config, directory, mark.lsn, error);
}

enum vouch_error_code
vouch__incarnation_machine_check(const struct vouch_config *config,
				 struct vouch_error *error)
{
	char machine[VOUCH_NAME_SIZE];
	struct life life;

	VOUCH_TRY(machine_read(machine, error));
	if (life_read(config, &life, VOUCH_IGNORED) != VOUCH_OK ||
	    strcmp(life.machine, machine) == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"/etc/machine-id has changed since the server "
				"on %s was started",
				config->node);
}

enum vouch_error_code vouch__incarnation_end(const struct vouch_config *config,
					     struct vouch_error *error)
{
	VOUCH_TRY(previous_keep(config, error));
	return vouch__state_remove(config, VOUCH_FILE_INCARNATION, error);
}

enum vouch_error_code vouch__incarnation_read(const struct vouch_config *config,
					      char incarnation[VOUCH_NAME_SIZE],
					      struct vouch_error *error)
{
	struct life life;
	enum vouch_error_code code = life_read(config, &life, error);

	memcpy(incarnation, life.incarnation, VOUCH_NAME_SIZE);
	return code;
}

enum vouch_error_code vouch__former_mark_read(const struct vouch_config *config,
					      char incarnation[VOUCH_NAME_SIZE],
					      struct vouch_mark *former)
{
	struct life record;

	VOUCH_TRY(life_read(config, &record, VOUCH_IGNORED));
	memcpy(incarnation, record.incarnation, VOUCH_NAME_SIZE);
	*former = record.former;
	return VOUCH_OK;
}

enum vouch_error_code vouch__mark_read(const struct vouch_config *config,
				       struct vouch_mark *mark,
				       struct vouch_error *error)
{
	VOUCH_TRY(vouch__state_load(config, VOUCH_FILE_MARK, &mark_shape, mark,
				    error));
	if (mark->timeline != 0 && mark->lsn != 0)
		return VOUCH_OK;
	memset(mark, 0, sizeof(*mark));
	return vouch__error_set(error, VOUCH_E_CORRUPT,
				"the recorded highest WAL position is zero");
}

enum vouch_answer vouch__mark_is_left(const struct vouch_config *config,
				      const struct vouch_probe *own,
				      struct vouch_mark *mark)
{
	enum vouch_answer passes;

	if (vouch__mark_read(config, mark, VOUCH_IGNORED) != VOUCH_OK ||
	    own->condition != VOUCH_PRESENT || own->in_recovery != VOUCH_YES ||
	    own->timeline == 0 || !vouch__history_is_valid(own))
		return VOUCH_UNKNOWN;
	/* Who has not come so far yet has not left it. */
	if (own->timeline < mark->timeline ||
	    (own->timeline == mark->timeline && own->log_exhausted != VOUCH_YES))
		return VOUCH_NO;
	if (own->timeline > 1 && own->history_count == 0)
		return VOUCH_UNKNOWN;
	if (own->timeline == mark->timeline)
		return vouch__probe_end(own) >= mark->lsn ? VOUCH_NO : VOUCH_YES;
	passes = vouch__timelines_pass(config, NULL, VOUCH_TIMELINES_OF(own),
				       mark->timeline, mark->lsn);
	if (passes == VOUCH_UNKNOWN)
		return VOUCH_UNKNOWN;
	return passes == VOUCH_YES ? VOUCH_NO : VOUCH_YES;
}

/* A mark on a timeline that left out the old one would hide for ever what was
 * forgotten (P6-S1, amnesia). */
static enum vouch_error_code step_check(const struct vouch_config *config,
					const struct vouch_mark *now,
					const struct vouch_mark *mark,
					const struct vouch_switch *history,
					uint32_t count, struct vouch_error *error)
{
	const struct vouch_timelines listed = { mark->timeline, count, history,
						NULL };

	if (mark->timeline == now->timeline ||
	    vouch__timelines_pass(config, NULL, listed, now->timeline,
				  now->lsn) == VOUCH_YES)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"P6-S1: could not verify that timeline %u "
				"contains this node's WAL up to %X/%X of "
				"timeline %u",
				mark->timeline, VOUCH_LSN(now->lsn),
				now->timeline);
}

enum vouch_error_code vouch__mark_raise(const struct vouch_config *config,
					struct vouch_mark mark,
					const struct vouch_switch *history,
					uint32_t count, struct vouch_error *error)
{
	struct vouch_mark now;
	enum vouch_error_code code;
	VOUCH_OWNED_FD(directory) = -1;

	if (mark.timeline == 0 || mark.lsn == 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the highest WAL position must not be "
					"zero");
	/* Most calls have nothing to write and need no lock. */
	code = vouch__mark_read(config, &now, error);
	if (code == VOUCH_OK && !is_above(&mark, &now))
		return VOUCH_OK;
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	code = vouch__mark_read(config, &now, error);
	if (code == VOUCH_OK && !is_above(&mark, &now))
		return VOUCH_OK;
	if (code == VOUCH_OK)
		code = step_check(config, &now, &mark, history, count, error);
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	return vouch__state_store_at(config, directory, VOUCH_FILE_MARK,
				     &mark_shape, &mark, error);
}
