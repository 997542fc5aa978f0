/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes the grants by which a site takes over.
 *
 * The update names the version of the CIB in which its conditions were checked,
 * and Pacemaker rejects an update that would lower the version. So the check
 * and the write are one step, however long the command stalls between them, and
 * of two claimants only the first succeeds (P6-A1, P6-A2).
 *
 * admin_epoch is raised afterwards, as for every claim. Otherwise a node could
 * not detect that an older CIB has removed the grants, and would report to the
 * other site that this site still follows.
 *
 * Once a node has seen a CIB without the prompt of `vouch site lost`, the other
 * site may promote a node. No saved CIB may then bring the confirmation back.
 * So admin_epoch, which no push lowers, is raised when a prompt begins, before
 * it ends, and before a node relies on a pushed CIB. A CIB that was saved with
 * the prompt is then recognised, and its prompt and grants are void. If the
 * confirmation had taken effect, a journal has those grants.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/records/cib_records.h"
#include "cluster/pacemaker/records/record_store.h"

enum { UPDATES_MAX = 20 };

struct arrival {
	struct vouch_cluster *cluster;
	const struct vouch_takeover *takeover;
};

static enum vouch_error_code prompt_check(const xmlNode *cib,
					  const struct arrival *it,
					  struct vouch_error *error)
{
	const struct vouch_record record = { .type = &vouch__named_type,
					     .cluster = it->cluster,
					     .key = VOUCH_NAMED_SITE_REQUEST };
	char text[VOUCH_RECORD_SIZE];
	struct vouch_revived revived;

	vouch__cib_revived_read(cib, it->cluster->name, &revived);
	VOUCH_TRY(vouch__record_text_read(cib, &record, text, error));
	if (!revived.has_prompt && text[0] != '\0' &&
	    strcmp(text, it->takeover->prompt) == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CONFLICT,
		"your confirmation was not applied: another command or an "
		"older CIB has replaced its record, so the other site may have "
		"a primary again (P6-A1). Run: vouch status");
}

static enum vouch_error_code conditions_check(const xmlNode *cib,
					      const void *about, void *answer,
					      struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct arrival *it = about;
	struct vouch_view *view = answer;
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__cib_view_read(cib, view, error));
	VOUCH_TRY(vouch__cib_grants_read(cib, it->cluster->name, grants, &count,
					 error));
	if (view->quorate != VOUCH_YES || view->dc[0] == '\0')
		return vouch__error_set(error, VOUCH_E_STATE,
					"this partition has no quorum (P6-A1)");
	if (count > 0 && grants[count - 1].epoch > it->takeover->newest)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"%s has already taken over the database",
			grants[count - 1].holder);
	if (count + it->takeover->count >= VOUCH_GRANTS_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB already has %u grants", count);
	return it->takeover->prompt ? prompt_check(cib, it, error) : VOUCH_OK;
}

/* Returns VOUCH_E_BUSY if the CIB has changed since the check. */
static enum vouch_error_code grants_send(const struct arrival *it,
					 struct vouch_cib_link *link,
					 struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE], text[VOUCH_RECORD_SIZE];
	struct vouch_view view = { .quorate = VOUCH_YES };
	enum vouch_error_code code = VOUCH_OK;
	xmlNode *update;

	VOUCH_TRY(vouch__cib_ask(link, conditions_check, it, &view, error));
	update = vouch__update_element(view.cib_admin_epoch, &view.cib_epoch);
	if (!update)
		return VOUCH_NO_MEMORY(error);
	for (uint32_t i = 0; code == VOUCH_OK && i < it->takeover->count; i++) {
		const struct vouch_cluster_grant *grant =
			&it->takeover->grants[i];

		vouch__grant_id(it->cluster->name, grant->epoch, id);
		code = vouch__grant_encode(grant, text, error);
		if (code == VOUCH_OK && !vouch__update_add(update, id, text))
			code = VOUCH_NO_MEMORY(error);
	}
	if (code == VOUCH_OK)
		code = vouch__cib_raise(link, update, error);
	xmlFreeDoc(update->doc);
	return code;
}

static enum vouch_error_code grants_confirm(const xmlNode *cib,
					    const void *about, const char *dc,
					    struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct arrival *it = about;
	const struct vouch_cluster_grant *first = it->takeover->grants;
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__cib_grants_read(cib, it->cluster->name, grants, &count,
					 error));
	for (uint32_t i = 0; i < count; i++)
		if (grants[i].epoch == first->epoch &&
		    strcmp(grants[i].holder, first->holder) == 0 &&
		    strcmp(grants[i].request_id, first->request_id) == 0)
			return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CLUSTER,
				"the DC (%s) does not have the grant", dc);
}

static enum vouch_error_code create_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct vouch_raise raise = { .check = grants_confirm,
					   .about = input };
	VOUCH_CIB_LINK(link);
	enum vouch_error_code code;

	(void)output;
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	code = VOUCH_E_BUSY;
	for (int i = 0; i < UPDATES_MAX && code == VOUCH_E_BUSY; i++)
		code = grants_send(input, link, error);
	VOUCH_TRY(code);
	return vouch__generation_raise(link, &raise, error);
}

enum vouch_error_code vouch__pacemaker_grants_create(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_takeover *takeover, struct vouch_error *error)
{
	static const struct vouch_job job = { "taking over the database",
					      .work = create_work };
	const struct arrival it = { cluster, takeover };

	vouch__pacemaker_snapshot_end(cluster);
	return vouch__job_run(cluster, &job, &it, NULL, deadline, error);
}

/* --- the prompt ----------------------------------------------------------- */

struct request {
	struct vouch_record record;
	struct vouch_revived revived;
	int needs_raise;
	char *text;
};

static enum vouch_error_code request_read(const xmlNode *cib, const void *about,
					  void *answer,
					  struct vouch_error *error)
{
	struct request *it = answer;
	struct vouch_generation generation;

	vouch__cib_generation_read(cib, about, &generation);
	it->needs_raise |=
		generation.since != 0 && generation.since == generation.now;
	vouch__cib_revived_read(cib, about, &it->revived);
	return vouch__record_text_read(cib, &it->record, it->text, error);
}

/* The prompt goes last, because it marks the grants as void. */
static enum vouch_error_code revived_remove(const struct request *it,
					    struct vouch_cib_link *link,
					    struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE];

	VOUCH_EACH (epoch, it->revived.epochs, it->revived.count) {
		vouch__grant_id(it->record.cluster->name, *epoch, id);
		VOUCH_TRY(vouch__record_send(link, VOUCH_CIB_REMOVE, id, NULL,
					     error));
	}
	VOUCH_TRY(vouch__record_id(&it->record, id, error));
	return vouch__record_send(link, VOUCH_CIB_REMOVE, id, NULL, error);
}

static enum vouch_error_code settle_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct vouch_raise raise = { .check = NULL };
	struct request it = *(const struct request *)input;
	VOUCH_CIB_LINK(link);

	it.text = output;
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	for (int i = 0; i < UPDATES_MAX; i++) {
		VOUCH_TRY(vouch__cib_ask(link, request_read,
					 it.record.cluster->name, &it, error));
		if (!it.needs_raise && !it.revived.has_prompt)
			return VOUCH_OK;
		VOUCH_TRY(it.needs_raise
				  ? vouch__generation_raise(link, &raise, error)
				  : revived_remove(&it, link, error));
		it.needs_raise = 0;
	}
	return vouch__error_set(error, VOUCH_E_BUSY,
				"the CIB is being replaced repeatedly");
}

enum vouch_error_code vouch__pacemaker_site_request(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	int outdates, char text[VOUCH_NAMED_SIZE], struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the request of 'vouch site'", VOUCH_NAMED_SIZE,
		.work = settle_work
	};
	const struct request it = {
		.record = { .type = &vouch__named_type,
			    .cluster = cluster,
			    .key = VOUCH_NAMED_SITE_REQUEST },
		.needs_raise = outdates
	};

	vouch__pacemaker_snapshot_end(cluster);
	return vouch__job_run(cluster, &job, &it, text, deadline, error);
}
