/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect findings about the list of members, the records of
 * promotions, and the guarantee that a commit has.
 */
#include "diagnosis/findings/detection.h"

#include <sys/stat.h>

#include "diagnosis/sites/site_view.h"
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"
#include "summary/phrases.h"

/* The file must keep its lines for members and pgdata. */
int detect_unused_value(struct detection *it)
{
	const char *keys = it->snapshot->unused ? it->snapshot->unused : "";
	const char *path = it->snapshot->config_path;
	const struct vouch_config *config = it->snapshot->config;
	const int has_members = vouch__list_has(keys, "|", "members");
	struct stat file;

	if (!keys[0] ||
	    has_members != (strcmp(it->row->check, "members-file") == 0))
		return NOT_FOUND;
	/* Nobody has edited the file since the members were changed. */
	if (vouch__is_one_of(keys,
			     VOUCH_LIST("members", "members|k", "k|members")) &&
	    stat(path, &file) == 0 &&
	    (uint64_t)file.st_mtime <
		    vouch__state_written_s(config, VOUCH_FILE_MEMBERS))
		return NOT_FOUND;
	say(it, "%s in %s has no effect, because the resource's value applies",
	    keys, path);
	if (has_members || vouch__list_has(keys, "|", "pgdata"))
		fix(it, "On %s, run: cp " VOUCH_STATEDIR "/%s.started %s",
		    config->node, config->name, path);
	else
		fix(it,
		    "Set parameters only in the resource. On %s, run: sed -Ei "
		    "'/^\\W*(export +)?(%s)\\W*=/d' %s",
		    config->node, keys, path);
	return FOUND;
}

/* Pacemaker shows only the beginning of this text, and refers to the doctor. */
int detect_rejected_value(struct detection *it)
{
	if (!it->snapshot->rejected || !it->snapshot->rejected[0])
		return NOT_FOUND;
	say(it, "the resource agent on %s has rejected a new value: %s",
	    it->snapshot->config->node, it->snapshot->rejected);
	fix(it, "Fix the cause, or restore the parameter's previous value.");
	return FOUND;
}

int detect_kept_member(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_member *last =
		&config->members[config->member_count - 1];

	if (config->kept_count == 0)
		return NOT_FOUND;
	say(it,
	    "%s is no longer in the parameter members, but is still part of "
	    "the synchronous replication contract",
	    last->name);
	fix(it, "On the primary, run: vouch contract set --k=%d",
	    config->k < (int)(config->member_count - config->kept_count)
		    ? config->k
		    : (int)(config->member_count - config->kept_count) / 2);
	return FOUND;
}

int detect_unread_records(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->records_error.text[0])
		return NOT_FOUND;
	say(it, "could not read this node's state directory: %.200s",
	    snapshot->records_error.text);
	fix(it, "ls -la %s", snapshot->config->state_dir);
	return UNDETERMINED;
}

#define REBUILT                                                                \
	"vouch rebuilds it once a primary runs and the members have caught "   \
	"up. Removing it can lose commits."

static const char *damage_advice(enum vouch_state_file file)
{
	if (file == VOUCH_FILE_NOTED || file == VOUCH_FILE_MARK ||
	    file == VOUCH_FILE_TEXT_ORDER || file == VOUCH_FILE_SEEN ||
	    (file >= VOUCH_FILE_SITE_REMOVED && file <= VOUCH_FILE_SITE_HEARD))
		return REBUILT;
	if (file == VOUCH_FILE_INCARNATION || file == VOUCH_FILE_HISTORY_JOINED)
		return "While another node is the primary, run: vouch restart";
	if (file == VOUCH_FILE_UPGRADE)
		return "Remove it if no older CIB was pushed since the "
		       "upgrade.";
	return "See \"A state file is damaged\" in the manual.";
}

static void damage_report(struct detection *it, const char *what,
			  const char *advice)
{
	char sentence[VOUCH_SENTENCE_SIZE];

	say(it, "%s, and can veto a promotion", what);
	fix(it, "%s", advice);
	VOUCH_PRINT(sentence, "%s. %s", what, advice);
	remark(it, sentence);
}

/* Another member's damage, and an entry that is not yet rebuilt, show only in
 * the evidence. */
int detect_damaged_records(struct detection *it)
{
	const struct vouch_evidence *evidence = &it->snapshot->evidence;
	char what[VOUCH_TEXT_SIZE];

	for (int file = 0; file < VOUCH_FILE_COUNT; file++) {
		if (!it->facts->is_damaged[file])
			continue;
		VOUCH_PRINT(what, "the state file %.120s/%s on %s is damaged",
			    it->snapshot->config->state_dir,
			    vouch__state_files[file].name,
			    it->snapshot->config->node);
		damage_report(it, what, damage_advice(file));
	}
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		if (reported(it) || node->noted.condition != VOUCH_MALFORMED)
			continue;
		VOUCH_PRINT(what,
			    "a member's record of the WAL position of %.63s "
			    "is unreadable",
			    node->name);
		damage_report(it, what, REBUILT);
	}
	return reported(it);
}

int detect_refused_records(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const char *cause = snapshot->refusal.text;
	int length;
	const char *command = vouch__advised_command(cause, &length);

	say(it,
	    "%s can be neither promoted nor restarted, and all other checks "
	    "were skipped: %.*s",
	    snapshot->config->node, length, cause);
	fix(it, "On %s, run: %s%s", snapshot->config->node,
	    command ? "" : "ls -la ",
	    command ? command : snapshot->config->state_dir);
	return UNDETERMINED;
}

int detect_not_adopted(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const int lacks_evidence = snapshot->evidence.grant_count == 0 &&
				   snapshot->evidence.own.adopted != VOUCH_YES;
	const int is_adopted = snapshot->newest_epoch != 0 &&
			       !(snapshot->is_evidence_known && lacks_evidence);

	vouch__facts_writable(it->facts, it->about);
	/* A standby without a cluster manager has the epoch only in its
	 * database. */
	if (snapshot->scene.awaits_start && !is_adopted) {
		omit_from_status(it, 1);
		say(it,
		    "it is unknown whether the database is adopted, because "
		    "PostgreSQL is not running on %s",
		    snapshot->config->node);
		return UNDETERMINED;
	}
	omit_from_status(it, !lacks_evidence);
	if (is_adopted)
		say(it, "the database is adopted: epoch %" PRIu64 "%s%s",
		    snapshot->newest_epoch, snapshot->holder[0] ? ", " : "",
		    snapshot->holder);
	else
		say(it,
		    "the database has not been adopted (epoch %" PRIu64
		    "), so no node can be promoted",
		    snapshot->newest_epoch);
	return !is_adopted;
}

int detect_old_fencing_snapshot(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->newest_epoch == 0 || snapshot->is_hearsay ||
	    (snapshot->sites && site_follows(snapshot->sites)) ||
	    is_alone(snapshot) ||
	    strcmp(snapshot->holder, snapshot->config->node) == 0)
		return NOT_FOUND;
	say(it,
	    snapshot->snapshot_epoch == snapshot->newest_epoch
		    ? "this node has recorded the fencing history for epoch "
		      "%" PRIu64
		    : "this node has not recorded the fencing history since "
		      "epoch %" PRIu64 " began, so it cannot distinguish a new "
		      "fencing of the primary from an old one",
	    snapshot->newest_epoch);
	fix(it,
	    "While %s is the primary, run: crm_resource --restart --resource "
	    "%s --node %s",
	    snapshot->holder, snapshot->config->name, snapshot->config->node);
	return snapshot->snapshot_epoch != snapshot->newest_epoch;
}

/* An older CIB was pushed, or a newer release has written a record. */
int detect_lost_grants(struct detection *it)
{
	const struct lost_records *lost = &it->snapshot->records;

	if (lost->state == RECORDS_UNASKED)
		return NOT_FOUND;
	say(it, "%s",
	    lost->state == RECORDS_WHOLE
		    ? "the CIB has the record of every promotion"
		    : lost->text);
	fix(it, "%s", lost->fix);
	if (lost->may_predate_leave && !it->snapshot->sites)
		remark(it, "this CIB may be an old one. If it predates 'vouch "
			   "leave', commits can be lost without mention: push "
			   "the correct CIB before you accept a loss.");
	return lost->state != RECORDS_WHOLE;
}

/* An earlier release's `vouch leave` leaves no trace that would outdate a saved
 * CIB (P6-S1). */
int detect_left_over(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->resource.count == 0 ||
	    snapshot->resource.condition != VOUCH_ABSENT ||
	    !snapshot->records.is_only_in_journal)
		return NOT_FOUND;
	remark(it, "the CIB no longer has this database, but an old CIB could "
		   "have this node promoted without the later commits.");
	remark(it, "If vouch was removed, run on this node: vouch leave");
	return FOUND;
}

int detect_asynchronous(struct detection *it)
{
	const int k = synchronous_standbys(it->snapshot);

	if (is_lowered(it->snapshot))
		return NOT_FOUND;
	omit_from_status(it, !is_asynchronous(it->snapshot));
	say(it,
	    k > 0 ? "each commit is acknowledged by %d synchronous standby%s"
		  : "replication is asynchronous (k = %d), so a switchover is "
		    "possible, but every failover is vetoed%s",
	    k, k > 1 ? "s" : "");
	fix(it, "%s",
	    is_alone(it->snapshot)
		    ? "Without a cluster manager, k keeps the value that it "
		      "had when the database was adopted."
		    : "On the primary, run: vouch contract set --k=1");
	return k <= 0;
}

int is_contract_changing(const struct look *snapshot)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(snapshot->grants, snapshot->recorded_count,
				    VOUCH_GRANTED_STANDING);

	return last && vouch__amendment_is_pending(last);
}

/* Without a primary, the next promotion ends the change. */
int detect_unfinished_change(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!is_contract_changing(snapshot) ||
	    members_primary(snapshot->config, snapshot->probes) ==
		    snapshot->config->member_count)
		return NOT_FOUND;
	say(it, "a change of the contract is incomplete");
	return FOUND;
}

int detect_unguarded_resume(struct detection *it)
{
	if (synchronous_standbys(it->snapshot) > 0 && !is_lowered(it->snapshot))
		return NOT_FOUND;
	say(it, "with k = 0, a suspended primary acknowledges commits when it "
		"resumes, even if it was reported as fenced");
	fix(it, "Before you accept data loss, verify that the primary's "
		"machine is powered off, and not paused or suspended.");
	return FOUND;
}

enum { SHOWN_MAX = 50, FIX_MAX = DOCTOR_TEXT_SIZE - 1 };

static void writer_say(struct detection *it, struct json_object *writer)
{
	const char *name =
		json_object_get_string(json_object_object_get(writer, "name"));
	const char *statement =
		json_object_get_string(json_object_object_get(writer, "fix"));

	/* The counted commits have a finding of their own. */
	if (strcmp(name, VOUCH_PG_COUNTED_WRITER) == 0)
		return;
	say(it,
	    "%.800s does not wait for a standby, so a failover can lose its "
	    "commits. To fix that, run on the primary:",
	    name);
	fix(it, "%s",
	    strlen(statement) <= FIX_MAX ? statement : "vouch status");
}

int detect_asynchronous_writers(struct detection *it)
{
	const struct vouch_writers *writers = &it->snapshot->writers;
	VOUCH_OWNED_JSON(list) = vouch__writers_at(writers, NULL);
	const size_t count = vouch__json_length(list);

	for (size_t i = 0; i < count && i < SHOWN_MAX; i++)
		writer_say(it, json_object_array_get_idx(list, i));
	if (count > SHOWN_MAX) {
		say(it,
		    "%zu more writers do not wait for a standby. To list them, "
		    "run:",
		    count - SHOWN_MAX);
		fix(it, "vouch status");
	}
	if (reported(it))
		return FOUND;
	if (primary_module(it->snapshot)->forces_synchronous_commit)
		say(it, "the server module makes asynchronous writers wait");
	else if (vouch__writers_are_complete(writers, NULL))
		say(it, "no role, database, subscription or function commits "
			"asynchronously");
	return NOT_FOUND;
}

/* A server that does not respond has a finding of its own. */
int detect_unchecked_writers(struct detection *it)
{
	const struct vouch_writers *writers = &it->snapshot->writers;

	if (writers->error.code == VOUCH_OK ||
	    writers->error.code == VOUCH_E_STATE)
		return NOT_FOUND;
	say(it,
	    "could not check for writers that do not wait for a standby: %s",
	    writers->error.text);
	fix(it, writers->error.code == VOUCH_E_TIMEOUT
			? "vouch doctor --timeout=300"
			: "Fix that error. Then run: vouch doctor");
	return UNDETERMINED;
}
