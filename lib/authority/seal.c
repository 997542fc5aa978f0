/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/seal.h"

#include "common/timelines.h"
#include "records/authority/cluster_records.h"
#include "records/history/present_history.h"
#include "records/peers/testimony.h"

static int is_own(const struct vouch_context *context,
		  const struct vouch_cluster_seal *seal, uint64_t epoch,
		  const char *incarnation)
{
	return seal->epoch == epoch &&
	       strcmp(seal->node, context->config->node) == 0 &&
	       (!incarnation || strcmp(seal->incarnation, incarnation) == 0);
}

/* --- the cluster ---------------------------------------------------------- */

/* The one that the cluster has, epoch 0 where it has none. */
static enum vouch_error_code cluster_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_cluster_seal *seal,
					  struct vouch_error *error)
{
	enum vouch_error_code code;

	memset(seal, 0, sizeof(*seal));
	if (!context->cluster_ops)
		return VOUCH_OK;
	if (!context->cluster)
		return VOUCH_NO_CLUSTER(error);
	code = context->cluster_ops->seal_observe(context->cluster, deadline,
						  seal, error);
	if (code == VOUCH_OK)
		return code;
	memset(seal, 0, sizeof(*seal));
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

/* Another one in its place is of a newer epoch, or of another life: nobody goes by
 * this one then. */
static enum vouch_error_code cluster_break(struct vouch_context *context,
					   uint64_t epoch,
					   const char *incarnation,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_seal *seal,
					   struct vouch_error *error)
{
	enum vouch_error_code code =
		cluster_read(context, deadline, seal, error);

	if (code != VOUCH_OK || !is_own(context, seal, epoch, incarnation)) {
		memset(seal, 0, sizeof(*seal));
		return code;
	}
	if (seal->unbroken != VOUCH_YES)
		return VOUCH_OK;
	seal->unbroken = VOUCH_NO;
	return context->cluster_ops->seal_record(context->cluster, deadline,
						 seal, error);
}

/* --- the journal ---------------------------------------------------------- */

static enum vouch_error_code journal_read(struct vouch_context *context,
					  struct vouch_cluster_seal *seal,
					  struct vouch_error *error)
{
	enum vouch_error_code code =
		vouch__records_seal(context->journal, seal, error);

	if (code == VOUCH_OK)
		return code;
	memset(seal, 0, sizeof(*seal));
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

/* `told` is what the cluster has of it: a journal that never got this seal keeps
 * from there that it is broken. */
static enum vouch_error_code journal_break(struct vouch_context *context,
					   uint64_t epoch,
					   const char *incarnation,
					   const struct vouch_cluster_seal *told,
					   int *sealed, struct vouch_error *error)
{
	struct vouch_cluster_seal seal;

	*sealed = told->epoch != 0;
	VOUCH_TRY(journal_read(context, &seal, error));
	if (is_own(context, &seal, epoch, incarnation)) {
		*sealed = 1;
		if (seal.unbroken != VOUCH_YES)
			return VOUCH_OK;
	} else if (told->epoch != 0) {
		seal = *told;
	} else {
		return VOUCH_OK;
	}
	seal.unbroken = VOUCH_NO;
	return vouch__record_seal(context->journal, &seal, error);
}

/* --- publishing and breaking ---------------------------------------------- */

static int is_broken_as(const struct vouch_context *context,
			const struct vouch_cluster_seal *known,
			const struct vouch_cluster_seal *seal)
{
	return known->unbroken != VOUCH_YES &&
	       is_own(context, known, seal->epoch, seal->incarnation);
}

enum vouch_error_code vouch__seal_publish(struct vouch_context *context,
					  const struct vouch_cluster_seal *seal,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_cluster_seal known, told, kept = *seal;
	struct vouch_history own;
	struct vouch_error unread = { 0 };
	enum vouch_error_code seen =
		cluster_read(context, deadline, &told, &unread);

	VOUCH_TRY(journal_read(context, &known, error));
	vouch__history_own(context, &own);
	kept.history = own.id;
	if (is_broken_as(context, &known, seal) ||
	    is_broken_as(context, &told, seal))
		kept.unbroken = VOUCH_NO;
	VOUCH_TRY(vouch__record_seal(context->journal, &kept, error));
	if (!context->cluster_ops)
		return VOUCH_OK;
	/* What makes no sense is nobody's seal, and is replaced. */
	if (seen != VOUCH_OK && seen != VOUCH_E_MALFORMED)
		return vouch__error_set(error, seen, "%s", unread.text);
	if (context->cluster_ops->seal_begin)
		return context->cluster_ops->seal_begin(context->cluster,
							deadline, &kept, error);
	return context->cluster_ops->seal_record(context->cluster, deadline,
						 &kept, error);
}

enum vouch_error_code vouch__seal_await(struct vouch_context *context,
					struct vouch_error *error)
{
	return context->cluster && context->cluster_ops->seal_end ?
		       context->cluster_ops->seal_end(context->cluster, error) :
		       VOUCH_OK;
}

enum vouch_error_code vouch__seal_break(struct vouch_context *context,
					uint64_t epoch, const char *incarnation,
					struct vouch_deadline deadline,
					int *sealed, struct vouch_error *error)
{
	struct vouch_cluster_seal told;
	enum vouch_error_code code = cluster_break(
		context, epoch, incarnation, deadline, &told, error);
	enum vouch_error_code journalled =
		journal_break(context, epoch, incarnation, &told, sealed,
			      code == VOUCH_OK ? error : VOUCH_IGNORED);

	return code != VOUCH_OK ? code : journalled;
}

enum vouch_error_code vouch__seal_retell(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_cluster_seal known, told;

	VOUCH_TRY(journal_read(context, &known, error));
	if (known.epoch == 0 || known.unbroken == VOUCH_YES ||
	    !context->cluster_ops)
		return VOUCH_OK;
	VOUCH_TRY(cluster_read(context, deadline, &told, error));
	if (!is_own(context, &told, known.epoch, known.incarnation))
		return VOUCH_OK;
	/* Also where it stands there already: that no older copy of the configuration
	 * overrules it may have failed then, and is made sure of by each writing. */
	told.unbroken = VOUCH_NO;
	return context->cluster_ops->seal_record(context->cluster, deadline,
						 &told, error);
}

void vouch__seal_tell(struct vouch_context *context, const char *incarnation,
		      char text[VOUCH_SEAL_TEXT_SIZE])
{
	struct vouch_cluster_seal seal;

	if (context->cluster_ops ||
	    journal_read(context, &seal, VOUCH_IGNORED) != VOUCH_OK ||
	    seal.unbroken != VOUCH_YES ||
	    !is_own(context, &seal, seal.epoch, incarnation) ||
	    !vouch__seal_write(&seal, text, VOUCH_SEAL_TEXT_SIZE))
		text[0] = '\0';
}

/* --- the log -------------------------------------------------------------- */

/* The newest epoch that the journal or the cluster has a grant of, and the newest whose
 * promotion took place. VOUCH_NO: the cluster did not say. */
static enum vouch_answer newest_find(struct vouch_context *context,
				     struct vouch_deadline deadline,
				     uint64_t *newest, uint64_t *happened)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	enum vouch_error_code code =
		vouch__granted_read(context, deadline, granted, VOUCH_IGNORED);

	*newest = VOUCH_LAST_EPOCH(granted, STANDING);
	*happened = VOUCH_LAST_EPOCH(granted, HAPPENED);
	/* Nor does a configuration that may lack a grant say who was granted what. */
	return code == VOUCH_OK && context->cluster &&
			       granted->cluster == VOUCH_OK &&
			       vouch__grants_are_known(context, UINT64_MAX) ?
		       VOUCH_YES :
		       VOUCH_NO;
}

/* The sealed record is the last one, or it is not even there any more: whoever
 * receives nothing writes nothing on that timeline but as a primary. */
static enum vouch_answer goes_on(struct vouch_context *context,
				 const struct vouch_cluster_seal *seal,
				 uint64_t end)
{
	struct vouch_tail tail;

	if (context->engine->record_observe(context->config, seal->timeline,
					    seal->record_lsn, &tail,
					    VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (tail.condition != VOUCH_PRESENT ||
	    tail.record_crc != seal->record_crc)
		return end > seal->record_lsn ? VOUCH_YES : VOUCH_UNKNOWN;
	return end > tail.end_lsn ? VOUCH_YES : VOUCH_NO;
}

/* A promotion begins a timeline, and is granted before. One that nobody granted
 * is told from one that this node has not heard of by the cluster alone. */
enum vouch_answer vouch__seal_is_passed(struct vouch_context *context,
					const char *incarnation,
					uint32_t timeline, uint64_t end,
					struct vouch_deadline deadline,
					uint64_t *epoch)
{
	struct vouch_cluster_seal seal;
	enum vouch_answer heard;
	uint64_t newest, happened;

	*epoch = 0;
	if (journal_read(context, &seal, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (!is_own(context, &seal, seal.epoch, incarnation) ||
	    timeline < seal.timeline)
		return VOUCH_NO;
	heard = newest_find(context, deadline, &newest, &happened);
	*epoch = seal.epoch;
	if (happened > seal.epoch)
		return VOUCH_NO;
	if (timeline == seal.timeline)
		return goes_on(context, &seal, end);
	return heard == VOUCH_YES && newest <= seal.epoch ? VOUCH_YES :
							    VOUCH_UNKNOWN;
}

/* A backup that was recovered to an earlier point does not count. */
static int forks_after(const struct vouch_directory *directory,
		       const struct vouch_cluster_seal *seal)
{
	const struct vouch_timelines history = VOUCH_TIMELINES_OF(directory);
	const uint32_t at = vouch__timelines_index(&history, seal->timeline);

	return at < history.count &&
	       history.ancestors[at].end_lsn > seal->record_lsn;
}

static int is_shared_passed(struct vouch_context *context,
			    const struct vouch_cluster_seal *seal,
			    struct vouch_deadline deadline)
{
	struct vouch_directory directory;
	uint64_t newest, happened;
	struct vouch_tail tail;

	(void)newest_find(context, deadline, &newest, &happened);
	if (happened != seal->epoch ||
	    context->engine->directory_observe(context->config, &directory,
					       VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (directory.timeline != seal->timeline)
		return newest == seal->epoch && vouch__cib_is_whole(context) &&
		       forks_after(&directory, seal);
	/* A restored backup may have run beyond the seal with other WAL. */
	return context->engine->record_observe(context->config, seal->timeline,
					       seal->record_lsn, &tail,
					       VOUCH_IGNORED) == VOUCH_OK &&
	       tail.condition == VOUCH_PRESENT &&
	       tail.record_crc == seal->record_crc &&
	       directory.log_end > tail.end_lsn;
}

/* vouch__seal_is_passed() checks such a seal. */
static int is_journalled(struct vouch_context *context,
			 const struct vouch_cluster_seal *seal,
			 const char *incarnation)
{
	struct vouch_cluster_seal known;

	return strcmp(seal->incarnation, incarnation) == 0 &&
	       journal_read(context, &known, VOUCH_IGNORED) == VOUCH_OK &&
	       is_own(context, &known, seal->epoch, incarnation);
}

enum vouch_error_code
vouch__seal_shared_check(struct vouch_context *context, const char *incarnation,
			 struct vouch_deadline deadline, int *is_passed,
			 struct vouch_error *error)
{
	struct vouch_cluster_seal seal;

	*is_passed = 0;
	VOUCH_TRY(cluster_read(context, deadline, &seal, error));
	if (strcmp(seal.node, context->config->node) != 0 ||
	    is_journalled(context, &seal, incarnation) ||
	    !is_shared_passed(context, &seal, deadline))
		return VOUCH_OK;
	*is_passed = 1;
	seal.unbroken = VOUCH_NO;
	VOUCH_TRY(context->cluster_ops->seal_record(context->cluster, deadline,
						    &seal, error));
	return context->cluster_ops->grant_close(context->cluster, deadline,
						 seal.epoch,
						 VOUCH_GRANT_DISOWNED, 0, error);
}
