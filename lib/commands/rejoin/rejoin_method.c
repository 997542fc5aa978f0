/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file chooses how vouch rejoin gets the new data directory, and what
 * remains of the old one meanwhile. */
#include "commands/rejoin/rejoin_run.h"
#include "common/crc32c.h"
#include "common/json.h"
#include "common/os/paths.h"
#include "storage/state_file.h"

/* --- the copy for --keep -------------------------------------------------- */

/* Identifies the old directory and its copy, as both are now. Returns false if
 * either cannot be read. */
static int pair_identify(const struct rejoin_run *it, char id[VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_LOCAL(struct vouch_directory, kept);
	const struct vouch_directory *old = &it->directory;

	*config = *it->config;
	return VOUCH_FITS(config->pgdata, "%s", it->options->keep) &&
	       it->context.engine->directory_observe(
		       config, kept, VOUCH_IGNORED) == VOUCH_OK &&
	       kept->timeline == old->timeline &&
	       kept->log_end == old->log_end &&
	       vouch__build(
		       id, VOUCH_NAME_SIZE, NULL, "%08x-%08x",
		       vouch__crc32c(0, old->identity, strlen(old->identity)),
		       vouch__crc32c(0, kept->identity,
				     strlen(kept->identity))) == VOUCH_OK;
}

int rejoin_is_to_keep(const struct rejoin_run *it)
{
	char id[VOUCH_NAME_SIZE];

	return it->options->keep &&
	       it->facts.directory_condition != VOUCH_ABSENT &&
	       /* An interrupted rejoin made its copy before it changed a file.
		*/
	       (it->facts.cut_off == VOUCH_NO ||
		vouch__path_find(it->options->keep) != 0) &&
	       !(pair_identify(it, id) &&
		 vouch__state_names(it->config, VOUCH_FILE_REJOIN_KEPT,
				    LONG_MAX, "id", id));
}

enum vouch_error_code rejoin_keep(void *state)
{
	struct rejoin_run *it = state;
	char id[VOUCH_NAME_SIZE];

	VOUCH_TRY(it->admin->keep(it->config, it->options->keep, it->work,
				  it->call->progress, &it->error));
	if (!pair_identify(it, id))
		return VOUCH_OK;
	return vouch__state_note(it->config, VOUCH_FILE_REJOIN_KEPT, "id", id,
				 &it->error);
}

/* --- the method ----------------------------------------------------------- */

static enum vouch_error_code program_choose(struct rejoin_run *it)
{
	const char *method = it->options->method ? it->options->method : "";
	struct vouch_error why = { 0 };
	int can = it->plan.kind == VOUCH_REJOIN_FORKED && !it->plan.same_number;

	if (method[0] != '\0' && strcmp(method, "rewind") != 0 &&
	    !rejoin_is_to_copy(it))
		return VOUCH_FAIL(it, ARGUMENT,
				  "--method takes rewind, copy or "
				  "overwrite, not '%.40s'",
				  method);
	if (!can)
		(void)vouch__error_set(
			&why, VOUCH_E_STATE, "%s",
			it->plan.same_number
				? "this node and the primary have the same "
				  "timeline ID, so pg_rewind cannot detect the "
				  "divergence"
				: "the data directory has nothing that "
				  "pg_rewind could use");
	else if (!rejoin_is_to_copy(it))
		can = it->admin->rewind_possible(
			      it->config, rejoin_primary(it),
			      it->plan.fork_timeline, it->plan.fork_lsn,
			      it->deadline, &why) == VOUCH_YES;
	it->rewind = can && !rejoin_is_to_copy(it);
	/* Only a re-clone completes a rewind that was interrupted in place. */
	if (!it->rewind && strcmp(method, "rewind") == 0 &&
	    it->facts.cut_off == VOUCH_NO)
		return VOUCH_FAIL(
			it, STATE,
			"pg_rewind cannot be used: %s. To re-clone the node, "
			"run on %s: vouch rejoin --method=copy",
			why.text, it->config->node);
	if (it->rewind)
		VOUCH_PRINT(it->how, "rewind");
	else
		VOUCH_PRINT(it->how, "copy%s%.200s", why.text[0] ? ": " : "",
			    why.text);
	return VOUCH_OK;
}

static enum vouch_error_code places_find(struct rejoin_run *it)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(REJOIN_QUERY_MS);
	VOUCH_OWNED_JSON(known) = vouch__rejoin_places(it->config);

	VOUCH_TRY(it->admin->places_decode(known, &it->places, &it->error));
	if (!it->rewind)
		return it->admin->copy_check(it->config, rejoin_primary(it),
					     deadline, &it->places, &it->error);
	VOUCH_TRY(it->admin->places_read(it->config, &it->places, &it->error));
	return it->admin->places_ask(it->config, rejoin_primary(it), deadline,
				     &it->places, &it->error);
}

static enum vouch_error_code room_find(struct rejoin_run *it)
{
	const struct vouch_draft_needs needs = {
		.primary_bytes = it->admin->databases_size(
			it->config, rejoin_primary(it),
			vouch__deadline_in(REJOIN_QUERY_MS)),
		.has_old_wal = it->rewind,
		.keep = rejoin_is_to_keep(it) ? it->options->keep : NULL,
	};

	return it->admin->draft_room(
		VOUCH_FILES(it->config, it->work, &it->error), &it->places,
		&needs, it->lack);
}

/* A rewind in place that fails is followed by a re-clone. */
static int can_be_recloned(struct rejoin_run *it)
{
	return it->admin->copy_check(it->config, rejoin_primary(it),
				     vouch__deadline_in(REJOIN_QUERY_MS),
				     &it->places, VOUCH_IGNORED) == VOUCH_OK;
}

/* A backup tool writes each tablespace to the primary's location for it. No
 * backup of a new database exists yet. */
static int may_restore(const struct rejoin_run *it)
{
	VOUCH_EACH (space, it->places.spaces, it->places.count)
		if (space->there[0] && strcmp(space->here, space->there) != 0)
			return 0;
	return it->config->clone_command[0] != '\0' &&
	       it->facts.directory_condition != VOUCH_STALE;
}

static int is_better_in_place(struct rejoin_run *it)
{
	if (it->rewind)
		return it->standby && can_be_recloned(it);
	return may_restore(it) &&
	       (it->places.count > 0 || vouch__pg_restores_delta(it->config)) &&
	       (it->standby || it->facts.cut_off != VOUCH_NO ||
		it->facts.directory_condition == VOUCH_ABSENT);
}

enum vouch_error_code rejoin_method_choose(struct rejoin_run *it)
{
	VOUCH_TRY(program_choose(it));
	VOUCH_TRY(places_find(it));
	VOUCH_TRY(room_find(it));
	if (rejoin_is_to_overwrite(it))
		VOUCH_COPY(it->lack, "you have chosen --method=overwrite");
	it->standby = rejoin_standby_find(it);
	it->in_place = it->lack[0] != '\0' || is_better_in_place(it);
	it->restores =
		may_restore(it) && (it->in_place || it->places.count == 0);
	return VOUCH_OK;
}

int rejoin_gives_up_copy(const struct rejoin_run *it)
{
	return it->in_place && it->facts.cut_off == VOUCH_NO &&
	       it->facts.directory_condition != VOUCH_ABSENT;
}
