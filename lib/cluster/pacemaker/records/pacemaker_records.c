/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has the rows of all CIB records but the grants: the seal, operator
 * overrides, accepted data losses, and named records. They are in the CIB so
 * that every node sees them, also after a restart of the whole cluster.
 */
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/records/cib_records.h"
#include "cluster/pacemaker/records/record_store.h"
#include "common/operator_decisions.h"

static vouch_record_check seal_check, override_check;

/* The seal is read back, because its node may leave the cluster right after it.
 * A seal that is lost only makes the other nodes more careful. */
static const struct vouch_record_type seal_type = {
	.stem = VOUCH_STEM_SEAL,
	.check = seal_check,
};
/* A broken seal must survive every older CIB (P6-S1). */
static const struct vouch_record_type broken_seal_type = {
	.stem = VOUCH_STEM_SEAL,
	.check = seal_check,
	.unprotected = "this partition has recorded that the seal is invalid, "
		       "but another partition may overwrite that record",
};
/* Each kind of override has one record for each node. */
static const struct vouch_record_type override_type = {
	.stem = VOUCH_STEM_OVERRIDE,
	.needs_quorum = 1,
	.check = override_check,
};
/* No decision reads an accepted loss, and earlier releases skip it. */
static const struct vouch_record_type loss_type = { .stem = VOUCH_STEM_LOSS };
const struct vouch_record_type vouch__named_type = { .stem = "" };

/* --- the seal ------------------------------------------------------------- */

static enum vouch_error_code seal_read(const xmlNode *cib, const void *about,
				       void *seal, struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;

	return vouch__cib_seal_read(cib, cluster->name, seal, error);
}

const struct vouch_job vouch__observation_seal = {
	"reading the seal", sizeof(struct vouch_cluster_seal), .read = seal_read
};

enum vouch_error_code vouch__pacemaker_seal(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_seal *seal,
					    struct vouch_error *error)
{
	return vouch__observe(cluster, &vouch__observation_seal, seal, deadline,
			      error);
}

static enum vouch_error_code seal_check(const xmlNode *cib, const void *about,
					const char *dc,
					struct vouch_error *error)
{
	const struct vouch_record *record = about;
	struct vouch_cluster_seal found;
	char text[VOUCH_RECORD_SIZE];

	(void)dc;
	VOUCH_TRY(seal_read(cib, record->cluster, &found, error));
	VOUCH_TRY(vouch__seal_encode(&found, text, error));
	if (strcmp(text, record->text) == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CONFLICT,
		"the seal was replaced by the seal of %s for epoch %llu",
		found.node, (unsigned long long)found.epoch);
}

enum vouch_error_code vouch__pacemaker_seal_begin(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_cluster_seal *seal, struct vouch_error *error)
{
	char text[VOUCH_RECORD_SIZE];
	const struct vouch_record record = {
		seal->unbroken == VOUCH_YES ? &seal_type : &broken_seal_type,
		cluster, NULL, text, "recording the seal"
	};

	VOUCH_TRY(vouch__seal_encode(seal, text, error));
	/* The new seal replaces an earlier one, whether that was stored or not.
	 */
	(void)vouch__pacemaker_seal_end(cluster, VOUCH_IGNORED);
	return vouch__record_begin(&record, deadline, &cluster->recording,
				   error);
}

enum vouch_error_code vouch__pacemaker_seal_end(struct vouch_cluster *cluster,
						struct vouch_error *error)
{
	struct vouch_worker *worker = cluster->recording;

	cluster->recording = NULL;
	return worker ? vouch__worker_end(worker, NULL, error) : VOUCH_OK;
}

enum vouch_error_code vouch__pacemaker_seal_record(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_cluster_seal *seal, struct vouch_error *error)
{
	vouch__pacemaker_snapshot_end(cluster);
	VOUCH_TRY(vouch__pacemaker_seal_begin(cluster, deadline, seal, error));
	return vouch__pacemaker_seal_end(cluster, error);
}
/* --- operator overrides --------------------------------------------------- */

static enum vouch_error_code overrides_read(const xmlNode *cib,
					    const void *about, void *overrides,
					    struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;

	return vouch__cib_words_read(cib, cluster->name, cluster->members,
				     cluster->member_count, overrides, error);
}

const struct vouch_job vouch__observation_overrides = {
	"reading the operator overrides and authorizations",
	sizeof(struct vouch_word_list), .read = overrides_read
};

enum vouch_error_code vouch__pacemaker_overrides(struct vouch_cluster *cluster,
						 struct vouch_deadline deadline,
						 struct vouch_word_list *list,
						 struct vouch_error *error)
{
	return vouch__observe(cluster, &vouch__observation_overrides, list,
			      deadline, error);
}

static enum vouch_error_code override_check(const xmlNode *cib,
					    const void *about, const char *dc,
					    struct vouch_error *error)
{
	const struct vouch_record *record = about;
	char id[VOUCH_RECORD_ID_SIZE], found[VOUCH_WORD_SIZE];
	enum vouch_error_code code;

	VOUCH_TRY(vouch__record_id(record, id, error));
	code = vouch__cib_override_text(cib, id, found);
	if ((code == VOUCH_OK || code == VOUCH_E_NOT_FOUND) &&
	    strcmp(found, record->text ? record->text : "") == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CONFLICT,
		"the DC (%s) has a different override or authorization for "
		"that node: another operator has just set or revoked it",
		dc);
}

/* Without `text`, the override is revoked. */
static enum vouch_error_code override_write(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    enum vouch_word_kind kind,
					    const char *node, const char *text,
					    struct vouch_error *error)
{
	char key[2 * VOUCH_NAME_SIZE];
	const struct vouch_record record = {
		&override_type, cluster, key, text,
		text ? "recording the operator override or authorization"
		     : "revoking the operator override or authorization"
	};

	if (strnlen(node, VOUCH_NAME_SIZE) == VOUCH_NAME_SIZE ||
	    VOUCH_BUILD(key, error, "%s-%s", vouch__override_name(kind),
			node) != VOUCH_OK)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the node name is too long");
	return vouch__record_write(&record, deadline, error);
}

enum vouch_error_code vouch__pacemaker_word_record(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_word *override, struct vouch_error *error)
{
	char text[VOUCH_WORD_SIZE];

	VOUCH_TRY(vouch__word_encode(override, text, error));
	return override_write(cluster, deadline, override->kind, override->node,
			      text, error);
}

enum vouch_error_code vouch__pacemaker_word_remove(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	enum vouch_word_kind kind, const char *node, struct vouch_error *error)
{
	return override_write(cluster, deadline, kind, node, NULL, error);
}

/* --- accepted data losses ------------------------------------------------- */

/* Returns false if the set is damaged, or is no loss of this database. */
static int set_read(const xmlNode *set, const char *name,
		    struct vouch_loss *loss)
{
	const char *own = vouch__text_behind(
		vouch__text_behind(vouch__xml_text(set, "id"), "vouch-"), name);
	const char *key = vouch__text_behind(own, "-" VOUCH_STEM_LOSS);
	const char *text =
		vouch__xml_text(vouch__xml_first(set, NULL), "value");

	return key && text &&
	       vouch__shape_parse(&vouch__loss_shape, text, loss, NULL) ==
		       VOUCH_OK &&
	       vouch__loss_is_signed(loss) && strcmp(key, loss->id) == 0;
}

/* A damaged one counts as missing, so that a node writes it again. */
static enum vouch_error_code losses_read(const xmlNode *cib, const void *name,
					 void *list, struct vouch_error *error)
{
	struct vouch_loss loss;

	VOUCH_EACH_CHILD (set, VOUCH_CIB_SECTION(cib, "crm_config"),
			  "cluster_property_set")
		if (set_read(set, name, &loss))
			VOUCH_TRY(vouch__losses_add(list, &loss, error));
	return VOUCH_OK;
}

enum vouch_error_code vouch__pacemaker_losses(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      struct vouch_losses *list,
					      struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the accepted data losses", sizeof(*list),
		.read = losses_read, .reads_only_records = 1
	};

	return vouch__job_run(cluster, &job, cluster->name, list, deadline,
			      error);
}

enum vouch_error_code vouch__pacemaker_loss_record(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_loss *loss, struct vouch_error *error)
{
	char text[VOUCH_LOSS_TEXT_SIZE];
	const struct vouch_record record = {
		&loss_type, cluster, loss->id, text,
		"recording the accepted data loss"
	};

	VOUCH_TRY(vouch__shape_write(&vouch__loss_shape, loss, text,
				     sizeof(text), error));
	return vouch__record_write(&record, deadline, error);
}

/* --- named records -------------------------------------------------------- */

_Static_assert((int)VOUCH_NAMED_SIZE == (int)VOUCH_RECORD_SIZE,
	       "a named record is read like any other");

static enum vouch_error_code sites_read(const xmlNode *cib, const void *about,
					void *text, struct vouch_error *error)
{
	const struct vouch_record record = { &vouch__named_type,
					     (struct vouch_cluster *)about,
					     .key = VOUCH_NAMED_SITES };

	return vouch__record_text_read(cib, &record, text, error);
}

static enum vouch_error_code new_history_read(const xmlNode *cib,
					      const void *about, void *text,
					      struct vouch_error *error)
{
	const struct vouch_record record = { &vouch__named_type,
					     (struct vouch_cluster *)about,
					     .key = VOUCH_NAMED_NEW_HISTORY };

	return vouch__record_text_read(cib, &record, text, error);
}

/* Each start needs these records, so they are parts of the snapshot. */
const struct vouch_job vouch__observation_new_history = {
	"reading the record of a new history", VOUCH_NAMED_SIZE,
	.read = new_history_read, .reads_only_records = 1
};
const struct vouch_job vouch__observation_sites = { "reading the site record",
						    VOUCH_NAMED_SIZE,
						    .read = sites_read,
						    .reads_only_records = 1 };

enum vouch_error_code vouch__pacemaker_named(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     const char *name,
					     char text[VOUCH_NAMED_SIZE],
					     struct vouch_error *error)
{
	static const struct vouch_job job = { "reading a CIB record",
					      VOUCH_RECORD_SIZE,
					      .read = vouch__record_text_read,
					      .reads_only_records = 1 };
	const struct vouch_record record = { &vouch__named_type, cluster,
					     .key = name };

	if (strcmp(name, VOUCH_NAMED_SITES) == 0)
		return vouch__observe(cluster, &vouch__observation_sites, text,
				      deadline, error);
	if (strcmp(name, VOUCH_NAMED_NEW_HISTORY) == 0)
		return vouch__observe_recent(cluster,
					     &vouch__observation_new_history,
					     text, deadline, error);
	return vouch__job_run(cluster, &job, &record, text, deadline, error);
}

enum vouch_error_code vouch__pacemaker_named_set(struct vouch_cluster *cluster,
						 struct vouch_deadline deadline,
						 const char *name,
						 const char *text,
						 struct vouch_error *error)
{
	const struct vouch_record record = { &vouch__named_type, cluster, name,
					     text, "writing a CIB record" };

	return vouch__record_write(&record, deadline, error);
}
