/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/held_reads.h"

#include "storage/state_file.h"

enum { PAUSE_MS = 50 };

/* The end of a WAL that needs no hold, or zeros. */
struct exempt {
	uint64_t timeline, end;
};

static VOUCH_TABLE(shape, exempt,
	VOUCH_FIELD(exempt, timeline, "timeline", U64),
	VOUCH_FIELD(exempt, end, "end", U64),
);

enum vouch_error_code
vouch__held_reads_exempt(const struct vouch_config *config, uint32_t timeline,
			 uint64_t end, struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_HELD_READS, &shape,
				  &(struct exempt){ timeline, end }, error);
}

/* An exemption may stay, because the promotion moves the end of the WAL. The
 * next start may load the module, even if the parameter is off now. */
enum vouch_error_code vouch__held_reads_begin(const struct vouch_config *config,
					      struct vouch_error *error)
{
	if (vouch__state_is_there(config, VOUCH_FILE_HELD_READS) == VOUCH_YES)
		return VOUCH_OK;
	return vouch__held_reads_exempt(config, 0, 0, error);
}

static int is_exempt(const struct vouch_config *config, uint32_t timeline,
		     uint64_t end)
{
	struct exempt exempt;

	return vouch__state_load(config, VOUCH_FILE_HELD_READS, &shape, &exempt,
				 VOUCH_IGNORED) == VOUCH_OK &&
	       end != 0 && exempt.timeline == timeline && exempt.end == end;
}

int vouch__may_hold_reads(const struct vouch_config *config)
{
	return config->loads_module &&
	       vouch__state_is_there(config, VOUCH_FILE_HELD_READS) != VOUCH_NO;
}

int vouch__must_hold_reads(const struct vouch_config *config, uint32_t timeline,
			   uint64_t end)
{
	return vouch__may_hold_reads(config) &&
	       !is_exempt(config, timeline, end);
}

/* --- a new primary --- */

/*
 * A primary sends only WAL that it has flushed. So if the other of two members
 * wrote the candidate's last timeline, both possible successors have that WAL.
 * A third member may lack it, and may be on a branch on which the writer is not
 * ahead. Its promotion would lose no acknowledged commit, so no rule is meant
 * to prevent it.
 */
static int every_member_has_wal(const struct vouch_config *config,
				const struct vouch_probe *own,
				const struct vouch_log_record *record)
{
	if (config->member_count != 2 || own->epoch_timeline != own->timeline)
		return 0;
	VOUCH_EACH (row, record->epochs, record->epoch_count)
		if (row->epoch == own->epoch && row->holder < 2)
			return strcmp(config->members[row->holder].name,
				      config->node) != 0;
	return 0;
}

enum vouch_error_code vouch__held_reads_promoted(struct vouch_context *context,
						 const struct vouch_probe *own,
						 uint64_t start_lsn,
						 struct vouch_deadline deadline,
						 struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	VOUCH_LOCAL(struct vouch_log_record, record);

	if (config->member_count == 2)
		VOUCH_TRY(context->engine->records_observe(config, deadline,
							   record, error));
	if (every_member_has_wal(config, own, record) ||
	    is_exempt(config, own->timeline, start_lsn))
		return context->engine->reads_release(config, deadline, error);
	return VOUCH_OK;
}

/* --- a former primary --- */

/* A standby follows only a server that has all of its WAL. Through a relay,
 * the newest epoch names the primary. Returns NULL if there is no other one. */
static const char *primary_of(const struct vouch_context *context,
			      const struct vouch_local *local)
{
	const struct vouch_config *config = context->config;

	if (context->engine->is_relayed(config, NULL))
		return local->epoch_timeline == local->timeline &&
				       strcmp(local->epoch_holder,
					      config->node) != 0
			       ? local->epoch_holder
			       : NULL;
	VOUCH_EACH (member, config->members, config->member_count)
		if (context->engine->follows(config, member->name) == VOUCH_YES)
			return member->name;
	return NULL;
}

/* Another site has taken over with this site's seal, or has accepted a loss. */
static int serves_reads(const struct vouch_context *context,
			const char *primary, struct vouch_deadline deadline)
{
	const struct vouch_member *member =
		vouch__config_member(context->config, primary);
	struct vouch_module_state state;

	return !member ||
	       (context->engine->module_observe(context->config, member,
						deadline, &state,
						VOUCH_IGNORED) == VOUCH_OK &&
		state.status != VOUCH_MODULE_UNKNOWN && !state.holds_reads);
}

/* The caller's lock keeps a promotion from beginning a new hold meanwhile. */
static enum vouch_error_code standby_release(struct vouch_context *context,
					     uint64_t run,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	VOUCH_LOCAL(struct vouch_local, local);

	VOUCH_TRY(vouch__local_pins(context->engine, config, deadline, local,
				    error));
	if (local->state != VOUCH_RUN_STANDBY || local->start_generation != run)
		return VOUCH_OK;
	if (local->module.holds_reads)
		VOUCH_TRY(context->engine->reads_release(config, deadline,
							 error));
	return vouch__state_forget(config, VOUCH_FILE_HELD_READS, error);
}

enum vouch_error_code vouch__held_reads_review(struct vouch_context *context,
					       int patience_ms,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, patience_ms);
	VOUCH_LOCAL(struct vouch_local, local);
	VOUCH_OWNED_LOCK(lock) = -1;
	const char *primary;

	for (;;) {
		VOUCH_TRY(context->engine->local_observe(
			context->config, deadline, local, error));
		primary = primary_of(context, local);
		if (local->state != VOUCH_RUN_STANDBY || !primary)
			return VOUCH_OK;
		if (local->receiving == VOUCH_YES &&
		    serves_reads(context, primary, deadline))
			break;
		if (!local->module.holds_reads ||
		    !vouch__wait(patience, PAUSE_MS))
			return VOUCH_OK;
	}
	VOUCH_TRY(vouch__lock_take(context->config, "monitor", &lock, error));
	return standby_release(context, local->start_generation, deadline,
			       error);
}
