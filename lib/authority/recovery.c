/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Recovery reads. It never decides, and never completes a promotion (P6-D2).
 * The outcome of a grant follows from the timeline that the database itself
 * wrote: if that is later than the timeline before the promotion, authority
 * moved, and otherwise it did not (P6-F2). */
#include "authority/gate.h"
#include "authority/own_epoch.h"
#include "authority/promotion.h"
#include "authority/seal.h"
#include "common/json.h"
#include "kernel/facts/transitions.h"
#include "records/authority/cluster_records.h"
#include "records/authority/fencing_snapshot.h"
#include "records/authority/incarnation.h"
#include "records/events/attempts.h"
#include "records/peers/testimony.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

static void grant_publish(struct vouch_context *context,
			  struct vouch_deadline deadline, uint64_t epoch,
			  enum vouch_grant_outcome outcome)
{
	if (!context->cluster)
		return;
	/* The cluster may not have it: the claim was never made, and that is
	 * as good as void. */
	(void)!VOUCH_MANAGER(context, grant_close, deadline, epoch, outcome, 0,
			     VOUCH_IGNORED);
}

static enum vouch_error_code seen_read(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       struct vouch_grants_seen *seen,
				       struct vouch_error *error)
{
	enum vouch_error_code code;

	seen->count = 0;
	seen->unread = 0;
	seen->asked = context->cluster != NULL;
	if (!context->cluster)
		return VOUCH_OK;
	seen->count = VOUCH_GRANTS_MAX;
	code = vouch__granted_observe(context, deadline, seen->grants,
				      &seen->count, error);
	if (code != VOUCH_OK)
		seen->count = 0;
	return code;
}

/* Claims of this node that only the cluster knows: the attempt was cut off
 * before it could journal them. */
static void seen_merge(const struct vouch_grants_seen *seen,
		       struct vouch_cluster_grant *grants, uint32_t *count)
{
	uint32_t j;

	for (uint32_t i = 0; i < seen->count; i++) {
		for (j = 0;
		     j < *count && grants[j].epoch != seen->grants[i].epoch;
		     j++)
			;
		if (j == *count && *count < VOUCH_GRANTS_MAX)
			grants[(*count)++] = seen->grants[i];
	}
}

static int is_open_in(const struct vouch_grants_seen *seen, uint64_t epoch)
{
	VOUCH_EACH (grant, seen->grants, seen->count)
		if (grant->epoch == epoch)
			return grant->outcome == VOUCH_GRANT_OPEN;
	return 0;
}

/* Returns true if the CIB still shows this grant as open, or does not show that
 * its epoch was disowned (P6-S1). */
static int is_news_for(const struct vouch_grants_seen *seen,
		       const struct vouch_cluster_grant *grant)
{
	for (uint32_t i = 0; i < seen->count; i++) {
		if (seen->grants[i].epoch == grant->epoch)
			return seen->grants[i].outcome == VOUCH_GRANT_OPEN ||
			       (grant->outcome == VOUCH_GRANT_DISOWNED &&
				seen->grants[i].outcome == VOUCH_GRANT_DONE);
	}
	return 0;
}

/* A disowned epoch is recorded again at each start, until a later epoch
 * replaces it. Even if the CIB has the record, an older CIB might still
 * overwrite it. */
static int is_disowned_last(const struct vouch_cluster_grant *grants,
			    uint32_t count,
			    const struct vouch_cluster_grant *grant)
{
	return grant->outcome == VOUCH_GRANT_DISOWNED &&
	       vouch__granted_epoch(grants, count, VOUCH_GRANTED_HAPPENED) <=
		       grant->epoch;
}

/* A request is journalled before its claim. A journal without the request is
 * older than the grant: the machine was rolled back, and its present state does
 * not show what it did since (P6-S1). The first epoch was adopted, without a
 * request. */
static enum vouch_error_code
was_asked_here(struct vouch_context *context,
	       const struct vouch_cluster_grant *grant, int *asked,
	       struct vouch_error *error)
{
	VOUCH_OWNED_JSON(request) = NULL;
	enum vouch_error_code code = VOUCH_OK;

	*asked = 1;
	if (grant->epoch > 1)
		code = vouch__journal_find(context->journal,
					   VOUCH_RECORD_REQUEST, "request",
					   grant->request_id, &request, error);
	if (code != VOUCH_E_NOT_FOUND)
		return code;
	*asked = 0;
	return VOUCH_OK;
}

static int transition_visit(void *context, uint64_t sequence,
			    struct json_object *record)
{
	int *has_begun = context;

	(void)sequence;
	*has_begun = strcmp(vouch__attempt_record_read(record).to,
			    vouch__state_name(VOUCH_STATE_TRANSITIONING)) == 0;
	return *has_begun;
}

/* The marker precedes the journal's transition, and that precedes the
 * promotion. If somebody has removed the marker since, the server may have
 * acknowledged commits (P6-S1). */
static enum vouch_error_code
outcome_find(struct vouch_context *context, struct vouch_cluster_grant *grant,
	     const struct vouch_directory *directory,
	     const struct vouch_marker *marker, struct vouch_error *error)
{
	int has_begun = 0;

	if (marker && marker->epoch == grant->epoch)
		has_begun = directory->timeline > marker->from_timeline;
	else if (!marker)
		VOUCH_TRY(vouch__journal_visit_run(
			context->journal, VOUCH_LIST(VOUCH_RECORD_TRANSITION),
			grant->request_id, transition_visit, &has_begun,
			error));
	grant->outcome = has_begun ? VOUCH_GRANT_DONE : VOUCH_GRANT_VOID;
	return VOUCH_OK;
}

static void event_report(const struct vouch_context *context, uint64_t epoch,
			 const char *what, const char *why)
{
	char text[2 * VOUCH_TEXT_SIZE];

	if (!context->progress)
		return;
	VOUCH_PRINT(text,
		    "P6-A1: the CIB has no record of this node's epoch "
		    "%" PRIu64 "; %s%.300s",
		    epoch, what, why);
	context->progress(text);
}

/* As it was claimed at first, and then its end: cut off in between it is open,
 * which makes others more careful, and the next start ends it. */
static void grant_restore(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  const struct vouch_cluster_grant *grant)
{
	struct vouch_cluster_grant claim = *grant;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	/* An open claim also declares that no other grant is missing. */
	if (vouch__grants_are_known(context, grant->epoch))
		claim.outcome = VOUCH_GRANT_OPEN;
	code = vouch__sites_share_branch(context, deadline, &error);
	if (code == VOUCH_OK)
		code = vouch__gate_repeat(context, &claim, deadline, &error);
	if (code == VOUCH_OK)
		code = VOUCH_MANAGER(context, grant_close, deadline,
				     grant->epoch, grant->outcome, 0, &error);
	event_report(context, grant->epoch,
		     code == VOUCH_OK
			     ? "the record was restored from the journal"
			     : "could not restore the record: ",
		     code == VOUCH_OK ? "" : error.text);
}

/* Returns true if the CIB's record of this node's grant lacks an amendment. */
static int lacks_amendment(const struct vouch_cluster_grant *shared,
			   uint32_t count,
			   const struct vouch_cluster_grant *own)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(shared, count, VOUCH_GRANTED_STANDING);

	return last && last->epoch == own->epoch &&
	       last->amendment.number < own->amendment.number;
}

/* The caller's lock keeps this from overwriting a later amendment. */
static void amendment_restore(struct vouch_context *context,
			      struct vouch_deadline deadline,
			      const struct vouch_cluster_grant *own)
{
	struct vouch_error error = { 0 };

	if (VOUCH_MANAGER(context, grant_amend, deadline, own, 0, &error) !=
		    VOUCH_OK &&
	    error.code != VOUCH_E_CONFLICT)
		vouch__standby_report(context, error.text);
}

/* The CIB may have been replaced by one from before the grant, which is all
 * that other nodes know of an epoch whose row they lack (P6-A1). A promotion on
 * this node remains a fact, so its grant is restored. That is not done unless
 * its number is above all others in the CIB, where it may belong to another
 * node. */
static void own_newest_restore(struct vouch_context *context,
			       struct vouch_deadline deadline,
			       const struct vouch_cluster_grant *grants,
			       uint32_t count,
			       const struct vouch_grants_seen *seen)
{
	const struct vouch_cluster_grant *own = NULL;
	const struct vouch_cluster_grant *newest =
		VOUCH_LAST_GRANT(seen, AT_ALL);

	VOUCH_EACH (grant, grants, count)
		if (strcmp(grant->holder, context->config->node) == 0 &&
		    vouch__cluster_grant_happened(grant) &&
		    (!own || grant->epoch > own->epoch))
			own = grant;
	if (!context->cluster || !own)
		return;
	if (!newest || newest->epoch < own->epoch)
		grant_restore(context, deadline, own);
	else if (newest->epoch == own->epoch &&
		 (strcmp(newest->holder, own->holder) != 0 ||
		  strcmp(newest->request_id, own->request_id) != 0))
		event_report(context, own->epoch,
			     "the record is not restored, because the CIB "
			     "assigns that "
			     "epoch to ",
			     newest->holder);
	else if (lacks_amendment(seen->grants, seen->count, own))
		amendment_restore(context, deadline, own);
}

static int is_outcome_unreported(const struct vouch_context *context,
				 const struct vouch_cluster_grant *own,
				 const struct vouch_cluster_grant *shared)
{
	return own->outcome != VOUCH_GRANT_OPEN &&
	       shared->outcome == VOUCH_GRANT_OPEN &&
	       strcmp(own->holder, context->config->node) == 0 &&
	       strcmp(own->request_id, shared->request_id) == 0;
}

void vouch__grant_keep(struct vouch_context *context,
		       const struct vouch_cluster_grant *grants, uint32_t count,
		       struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_testimony, own);
	const struct vouch_cluster_grant *newest;
	int lock;

	if (vouch__testimony_own(context, own, VOUCH_IGNORED) != VOUCH_OK)
		return;
	/* While the claim is open, no standby follows an earlier primary, or
	 * takes the new contract. */
	VOUCH_EACH (claim, own->grants, own->count)
		VOUCH_EACH (shared, grants, count)
			if (is_outcome_unreported(context, claim, shared))
				grant_publish(context, deadline, claim->epoch,
					      claim->outcome);
	/* A later void grant does not supersede this grant. */
	newest = VOUCH_LAST_GRANT(own, STANDING);
	if (newest && vouch__cluster_grant_happened(newest) &&
	    strcmp(newest->holder, context->config->node) == 0 &&
	    vouch__granted_epoch(grants, count, VOUCH_GRANTED_AT_ALL) <
		    newest->epoch &&
	    (vouch__grant_is_taken(newest) ||
	     vouch__holder_position(context, newest, deadline)))
		grant_restore(context, deadline, newest);
	if (newest && strcmp(newest->holder, context->config->node) == 0 &&
	    lacks_amendment(grants, count, newest) &&
	    vouch__lock_take(context->config, "amendment", &lock,
			     VOUCH_IGNORED) == VOUCH_OK) {
		amendment_restore(context, deadline, newest);
		vouch__lock_release(lock);
	}
}

/* Also publishes a journalled outcome that has not reached the CIB. A grant
 * that stays open there restricts the other nodes needlessly. */
static enum vouch_error_code
grant_resolve(struct vouch_context *context,
	      const struct vouch_directory *directory, const char *incarnation,
	      const struct vouch_marker *marker, struct vouch_grants_seen *seen,
	      struct vouch_deadline deadline, struct vouch_error *error)
{
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code;

	code = vouch__records_grants(context->journal, grants, &count, error);
	if (code == VOUCH_OK)
		code = seen_read(context, deadline, seen, error);
	/* A standby serves readers all the same; nothing is promoted (P6-F1).
	 */
	if (code == VOUCH_E_MALFORMED) {
		vouch__standby_report(context, error->text);
		seen->unread = 1;
		code = VOUCH_OK;
	}
	VOUCH_TRY(code);
	seen_merge(seen, grants, &count);
	for (uint32_t i = 0; i < count; i++) {
		int open = grants[i].outcome == VOUCH_GRANT_OPEN, asked = 0;

		if (strcmp(grants[i].holder, context->config->node) != 0)
			continue;
		/* The grant is of another incarnation, and this one cannot show
		 * what that one did. So the grant stays open (P6-S1). */
		if (open && strcmp(grants[i].incarnation, incarnation) != 0)
			continue;
		if (open)
			VOUCH_TRY(was_asked_here(context, &grants[i], &asked,
						 error));
		if (open && !asked)
			continue;
		if (open) {
			VOUCH_TRY(outcome_find(context, &grants[i], directory,
					       marker, error));
			VOUCH_TRY(vouch__record_grant(context->journal,
						      &grants[i], error));
		}
		if (open || is_news_for(seen, &grants[i]) ||
		    is_disowned_last(grants, count, &grants[i]))
			grant_publish(context, deadline, grants[i].epoch,
				      grants[i].outcome);
	}
	if (!seen->unread)
		own_newest_restore(context, deadline, grants, count, seen);
	return VOUCH_OK;
}

enum vouch_answer vouch__grant_is_open(struct vouch_context *context,
				       const char *incarnation,
				       struct vouch_deadline deadline)
{
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX;
	struct vouch_error error = { 0 };
	struct vouch_grants_seen seen;

	if (vouch__records_grants(context->journal, grants, &count, &error) !=
		    VOUCH_OK ||
	    seen_read(context, deadline, &seen, &error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	seen_merge(&seen, grants, &count);
	for (uint32_t i = 0; i < count; i++) {
		int open = grants[i].outcome == VOUCH_GRANT_OPEN, asked = 0;

		if (strcmp(grants[i].holder, context->config->node) != 0 ||
		    (incarnation &&
		     strcmp(grants[i].incarnation, incarnation) != 0) ||
		    (!open && !is_open_in(&seen, grants[i].epoch)))
			continue;
		/* What this journal cannot settle no start does either. */
		if (open && was_asked_here(context, &grants[i], &asked,
					   &error) != VOUCH_OK)
			return VOUCH_UNKNOWN;
		if (!open || asked)
			return VOUCH_YES;
	}
	return VOUCH_NO;
}

enum vouch_error_code vouch__grant_settle(struct vouch_context *context,
					  const struct vouch_marker *marker,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX;
	struct vouch_grants_seen seen;

	if (marker->timeline == 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the outcome of the promotion to epoch "
					"%" PRIu64 " is not known yet",
					marker->epoch);
	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	VOUCH_TRY(seen_read(context, deadline, &seen, error));
	seen_merge(&seen, grants, &count);
	VOUCH_EACH (grant, grants, count) {
		if (grant->outcome != VOUCH_GRANT_OPEN ||
		    grant->epoch != marker->epoch ||
		    strcmp(grant->holder, context->config->node) != 0)
			continue;
		grant->outcome = VOUCH_GRANT_DONE;
		VOUCH_TRY(vouch__record_grant(context->journal, grant, error));
		grant_publish(context, deadline, grant->epoch,
			      VOUCH_GRANT_DONE);
	}
	return VOUCH_OK;
}

/* Publishes a broken seal that a monitor or a stop could not publish. If the
 * cluster does not respond now, the next start tries again. */
static void seal_retell(struct vouch_context *context,
			struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	if (vouch__seal_retell(context, deadline, &error) == VOUCH_OK ||
	    !context->progress)
		return;
	(void)vouch__error_prefix(&error, "P6-A1: the cluster may not know "
					  "that this node's recorded final WAL "
					  "position (seal) is invalid");
	context->progress(error.text);
}

/* A primary that crashed and was re-cloned by hand leaves its marker. The new
 * incarnation cannot show what the old one did, so its grant stays as it is
 * (P6-S1). The removal is journalled first. A marker of another database system
 * is a conflict, and stays. */
static enum vouch_error_code previous_incarnation_remove(
	struct vouch_context *context, const struct vouch_directory *directory,
	const char *incarnation, const struct vouch_marker *marker,
	struct vouch_error *error)
{
	char why[VOUCH_TEXT_SIZE];

	if (marker->system_id != directory->system_id)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the marker file belongs to incarnation %s of database "
			"system %" PRIu64 ", but the data directory is "
			"incarnation %s of %" PRIu64,
			marker->incarnation, marker->system_id, incarnation,
			directory->system_id);
	VOUCH_PRINT(why,
		    "P6-S1: removing the marker of epoch %" PRIu64 ", whose "
		    "outcome stays unknown: it belongs to incarnation %s, "
		    "not to %s",
		    marker->epoch, marker->incarnation, incarnation);
	VOUCH_TRY(vouch__incarnation_journal(context->journal, incarnation, why,
					     error));
	VOUCH_TRY(
		vouch__state_remove(context->config, VOUCH_FILE_MARKER, error));
	vouch__standby_report(context, why);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__recover_locked(struct vouch_context *context,
		      const struct vouch_directory *directory,
		      const char *incarnation, struct vouch_deadline deadline,
		      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_grants_seen, seen);
	struct vouch_durable durable = { .directory = directory, .seen = seen };
	struct vouch_marker marker;
	enum vouch_error_code code;
	int marked;

	code = vouch__marker_read_of_any_life(context->config, &marker, error);
	marked = code == VOUCH_OK;
	if (marked && strcmp(marker.incarnation, incarnation) != 0) {
		marked = 0;
		code = previous_incarnation_remove(context, directory,
						   incarnation, &marker, error);
	}
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	/* Before the grants: a seal speaks louder than that its epoch is
	 * disowned. */
	seal_retell(context, deadline);
	durable.marker = marked ? &marker : NULL;
	VOUCH_TRY(grant_resolve(context, directory, incarnation, durable.marker,
				seen, deadline, error));
	VOUCH_TRY(vouch__attempt_recover(context, &durable, error));
	/* What starts now is a standby, whatever it was. */
	if (marked)
		return vouch__state_remove(context->config, VOUCH_FILE_MARKER,
					   error);
	return VOUCH_OK;
}

/* An attempt that is still under way has not failed to promote yet: its grant
 * must not be declared void behind its back (P6-A2). */
enum vouch_error_code vouch__recover(struct vouch_context *context,
				     const struct vouch_directory *directory,
				     const char *incarnation,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	VOUCH_OWNED_LOCK(lock) = -1;

	VOUCH_TRY(vouch__lock_take(context->config, "recovery", &lock, error));
	return vouch__recover_locked(context, directory, incarnation, deadline,
				     error);
}
