/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads and writes the marker file, checks it against newer epochs,
 * and records where a crash ended this node's epoch.
 */
#include "records/authority/marker.h"

#include "common/file_system.h"
#include "records/authority/incarnation.h"
#include "storage/state_file.h"

/* --- the marker file ------------------------------------------------------ */

enum { MARKER_FORMAT = 1 };

/* An earlier release does not write "boot". */
static VOUCH_TABLE(marker_shape, vouch_marker,
	VOUCH_FIELD(vouch_marker, cluster, "cluster", NAME),
	VOUCH_FIELD(vouch_marker, node, "node", NAME),
	VOUCH_FIELD(vouch_marker, incarnation, "incarnation", NAME),
	VOUCH_FIELD(vouch_marker, request_id, "request", NAME),
	VOUCH_FIELD(vouch_marker, system_id, "system_id", WIDE),
	VOUCH_FIELD(vouch_marker, epoch, "epoch", WIDE),
	VOUCH_FIELD(vouch_marker, from_timeline, "from_timeline", U32),
	VOUCH_FIELD(vouch_marker, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_marker, start_lsn, "start_lsn", WIDE),
	VOUCH_FIELD(vouch_marker, k, "k", COUNT),
	VOUCH_OPTIONAL(vouch_marker, boot, "boot", NAME),
);

/* vouch__state_load() rejects any other format. */
struct marker_file {
	uint32_t format;
	struct vouch_marker marker;
};
static VOUCH_TABLE(file_shape, marker_file,
	VOUCH_FIELD(marker_file, format, "format", U32),
	VOUCH_NESTED(marker_file, marker, "", INLINE, marker_shape, 0),
);

/* A record that is gone or damaged is for the next start to settle: the
 * marker's own incarnation is compared with the running server's in any case.
 */
static enum vouch_error_code
incarnation_check(const struct vouch_config *config,
		  const struct vouch_marker *marker, struct vouch_error *error)
{
	char incarnation[VOUCH_NAME_SIZE];
	enum vouch_error_code code =
		vouch__incarnation_read(config, incarnation, error);

	if (code == VOUCH_E_IO || code == VOUCH_E_MEMORY)
		return code;
	if (code != VOUCH_OK || strcmp(incarnation, marker->incarnation) == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"the marker file belongs to incarnation %s, "
				"but the data directory is incarnation %s",
				marker->incarnation, incarnation);
}

enum vouch_error_code
vouch__marker_read_of_any_life(const struct vouch_config *config,
			       struct vouch_marker *marker,
			       struct vouch_error *error)
{
	struct marker_file file;
	enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_MARKER, &file_shape, &file, error);

	*marker = file.marker;
	if (code == VOUCH_E_NOT_FOUND)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"this node is not recorded as the "
					"primary");
	if (code != VOUCH_OK && code != VOUCH_E_MALFORMED)
		return code;
	if (code == VOUCH_OK && marker->epoch == 0)
		code = vouch__error_set(error, VOUCH_E_MALFORMED,
					"its epoch is zero");
	if (code != VOUCH_OK) {
		(void)vouch__error_prefix(error, "the marker file is invalid");
		if (error)
			error->code = VOUCH_E_CORRUPT;
		code = VOUCH_E_CORRUPT;
	} else if (strcmp(marker->cluster, config->name) != 0) {
		code = vouch__error_set(error, VOUCH_E_CONFLICT,
					"the marker file belongs to cluster "
					"%s, not to %s",
					marker->cluster, config->name);
	} else if (strcmp(marker->node, config->node) != 0) {
		code = vouch__error_set(error, VOUCH_E_CONFLICT,
					"the marker file belongs to node %s, "
					"not to %s",
					marker->node, config->node);
	}
	if (code != VOUCH_OK)
		memset(marker, 0, sizeof(*marker));
	return code;
}

enum vouch_error_code vouch__marker_read(const struct vouch_config *config,
					 struct vouch_marker *marker,
					 struct vouch_error *error)
{
	enum vouch_error_code code =
		vouch__marker_read_of_any_life(config, marker, error);

	if (code == VOUCH_OK)
		code = incarnation_check(config, marker, error);
	if (code != VOUCH_OK)
		memset(marker, 0, sizeof(*marker));
	return code;
}

static const char boot_path[] = "/proc/sys/kernel/random/boot_id";

static int is_this_boot(const char *id)
{
	char boot[VOUCH_NAME_SIZE];

	return vouch__short_line(boot_path, boot, sizeof(boot)) > 0 &&
	       strcmp(boot, id) == 0;
}

int vouch__marker_is_of_this_boot(const struct vouch_marker *marker)
{
	return is_this_boot(marker->boot);
}

enum vouch_error_code vouch__marker_write(const struct vouch_config *config,
					  const struct vouch_marker *marker,
					  struct vouch_error *error)
{
	struct marker_file file = { MARKER_FORMAT, *marker };

	(void)vouch__short_line(boot_path, file.marker.boot,
				sizeof(file.marker.boot));
	return vouch__state_store(config, VOUCH_FILE_MARKER, &file_shape, &file,
				  error);
}

/* --- whether the marker still counts -------------------------------------- */

const char *vouch__marker_verdict_name(enum vouch_marker_verdict verdict)
{
	switch (verdict) {
#define VOUCH_MARKER_VERDICT_CASE(name, text)                                  \
	case VOUCH_MARKER_##name:                                              \
		return text;
		VOUCH_MARKER_VERDICTS(VOUCH_MARKER_VERDICT_CASE)
#undef VOUCH_MARKER_VERDICT_CASE
	case VOUCH_MARKER_VERDICT_COUNT:
	default:
		return "unknown";
	}
}

enum vouch_marker_verdict
vouch__marker_judge(const struct vouch_config *config,
		    const struct vouch_marker *marker,
		    const struct vouch_witness *witness)
{
	if (marker->epoch == 0)
		return VOUCH_MARKER_UNKNOWN;
	if (strcmp(marker->cluster, config->name) != 0)
		return VOUCH_MARKER_OTHER_CLUSTER;
	if (strcmp(marker->node, config->node) != 0)
		return VOUCH_MARKER_OTHER_NODE;
	if (witness->system_id != 0 && marker->system_id != witness->system_id)
		return VOUCH_MARKER_OTHER_SYSTEM;
	if (witness->incarnation[0] != '\0' &&
	    strcmp(marker->incarnation, witness->incarnation) != 0)
		return VOUCH_MARKER_OTHER_INCARNATION;
	if (marker->epoch < witness->journal_epoch)
		return VOUCH_MARKER_OLDER_THAN_JOURNAL;
	if (marker->epoch < witness->log_epoch)
		return VOUCH_MARKER_OLDER_THAN_LOG;
	if (marker->epoch < witness->cluster_epoch)
		return VOUCH_MARKER_OLDER_THAN_CLUSTER;
	if (marker->epoch < witness->peer_epoch)
		return VOUCH_MARKER_OLDER_THAN_PEER;
	return VOUCH_MARKER_ACCEPTED;
}

void vouch__witness_probe(const char *peer, const struct vouch_probe *probe,
			  struct vouch_witness *witness)
{
	if (probe->condition != VOUCH_PRESENT ||
	    probe->epoch <= witness->peer_epoch)
		return;
	witness->peer_epoch = probe->epoch;
	(void)snprintf(witness->peer, VOUCH_NAME_SIZE, "%s", peer);
}

static void refused_describe(const struct vouch_marker *marker,
			     const struct vouch_witness *witness,
			     struct vouch_standing *standing)
{
	/* The newer epoch is 0 if the refusal has another cause. */
	const struct source {
		const char *who;
		uint64_t epoch;
	} sources[VOUCH_MARKER_VERDICT_COUNT] = {
		[VOUCH_MARKER_OLDER_THAN_JOURNAL] = { "this node's journal",
						      witness->journal_epoch },
		[VOUCH_MARKER_OLDER_THAN_LOG] = { "the WAL",
						  witness->log_epoch },
		[VOUCH_MARKER_OLDER_THAN_CLUSTER] = { "the cluster",
						      witness->cluster_epoch },
		[VOUCH_MARKER_OLDER_THAN_PEER] = { witness->peer,
						   witness->peer_epoch },
	};
	const struct source newer = sources[standing->verdict];

	VOUCH_PRINT(standing->text,
		    "not the primary: the marker file of epoch %" PRIu64 " "
		    "is rejected (%s, P6-A1)",
		    marker->epoch,
		    vouch__marker_verdict_name(standing->verdict));
	if (newer.epoch != 0)
		vouch__append(standing->text, sizeof(standing->text), ": ",
			      "%s shows epoch %" PRIu64, newer.who,
			      newer.epoch);
}

static void held_describe(const struct vouch_config *config,
			  const struct vouch_marker *marker,
			  struct vouch_standing *standing)
{
	standing->epoch = marker->epoch;
	standing->timeline = marker->timeline;
	if (marker->timeline == 0) {
		standing->hold = VOUCH_HOLD_UNVERIFIED;
		VOUCH_PRINT(standing->text,
			    "epoch %" PRIu64 " was granted to %s; at the "
			    "next start, the server's timeline shows "
			    "whether the promotion took effect (P6-F2)",
			    marker->epoch, config->node);
		return;
	}
	standing->hold = VOUCH_HOLD_HELD;
	VOUCH_PRINT(standing->text,
		    "%s is the primary of epoch %" PRIu64 ", on timeline %u "
		    "since %X/%X",
		    config->node, marker->epoch, marker->timeline,
		    VOUCH_LSN(marker->start_lsn));
}

static void unread_describe(const struct vouch_config *config,
			    const struct vouch_error *error,
			    struct vouch_standing *standing)
{
	if (error->code == VOUCH_E_NOT_FOUND) {
		standing->hold = VOUCH_HOLD_NOT;
		VOUCH_PRINT(standing->text,
			    "not the primary: %s has no marker file",
			    config->node);
		return;
	}
	standing->hold = error->code == VOUCH_E_CONFLICT ||
					 error->code == VOUCH_E_CORRUPT
				 ? VOUCH_HOLD_REFUSED
				 : VOUCH_HOLD_UNKNOWN;
	VOUCH_PRINT(standing->text,
		    "not the primary: the marker file is rejected (P6-F1): "
		    "%.400s",
		    error->text);
}

void vouch__standing_read(const struct vouch_config *config,
			  const struct vouch_witness *witness,
			  struct vouch_standing *standing)
{
	struct vouch_error error = { 0 };
	struct vouch_marker marker;

	memset(standing, 0, sizeof(*standing));
	if (vouch__marker_read(config, &marker, &error) != VOUCH_OK) {
		unread_describe(config, &error, standing);
		return;
	}
	standing->verdict = vouch__marker_judge(config, &marker, witness);
	if (standing->verdict == VOUCH_MARKER_ACCEPTED) {
		held_describe(config, &marker, standing);
		return;
	}
	standing->hold = VOUCH_HOLD_REFUSED;
	standing->epoch = marker.epoch;
	refused_describe(&marker, witness, standing);
}

/* --- a crashed primary ---------------------------------------------------- */

static VOUCH_TABLE(crashed_shape, vouch_crashed_primary,
	VOUCH_FIELD(vouch_crashed_primary, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_crashed_primary, ring_leader, "leader", U32),
	VOUCH_FIELD(vouch_crashed_primary, ring_seq, "ring", U64),
	VOUCH_OPTIONAL(vouch_crashed_primary, boot, "boot", NAME),
);

void vouch__crashed_primary_note(struct vouch_context *context,
				 const struct vouch_marker *marker,
				 struct vouch_deadline deadline)
{
	struct vouch_crashed_primary ended = { .epoch = marker->epoch };
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	struct vouch_view view = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (!context->cluster || !vouch__marker_is_of_this_boot(marker))
		return;
	code = (ops->ring_observe ? ops->ring_observe : ops->view_observe)(
		context->cluster, deadline, &view, &error);
	ended.ring_leader = view.ring_leader;
	ended.ring_seq = view.ring_seq;
	VOUCH_COPY(ended.boot, marker->boot);
	if (code == VOUCH_OK && (ended.epoch != 0 || view.quorate == VOUCH_YES))
		code = vouch__state_store(context->config, VOUCH_FILE_ENDED,
					  &crashed_shape, &ended, &error);
	if (code != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

enum vouch_error_code
vouch__accepted_ring_note(const struct vouch_config *config,
			  const struct vouch_view *view,
			  struct vouch_error *error)
{
	struct vouch_crashed_primary ended = { .ring_leader = view->ring_leader,
					       .ring_seq = view->ring_seq };

	(void)vouch__short_line(boot_path, ended.boot, sizeof(ended.boot));
	return vouch__state_store(config, VOUCH_FILE_ENDED, &crashed_shape,
				  &ended, error);
}

void vouch__crashed_primary_read(const struct vouch_config *config,
				 struct vouch_crashed_primary *ended)
{
	/* An unreadable record is zero, which only causes more vetoes. */
	(void)!vouch__state_load(config, VOUCH_FILE_ENDED, &crashed_shape,
				 ended, VOUCH_IGNORED);
	/* Corosync can use a ring's number again after a power failure. */
	if (!is_this_boot(ended->boot))
		ended->ring_seq = ended->ring_leader = 0;
}
