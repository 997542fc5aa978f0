/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/ipc/daemons.h"

#include <corosync/cmap.h>
#include <corosync/corotypes.h>
#include <corosync/quorum.h>

static enum vouch_error_code unreachable(struct vouch_error *error,
					 const char *what, cs_error_t rc)
{
	return vouch__error_set(error, VOUCH_E_CLUSTER,
				"could not read Corosync's %s: error %d. Is "
				"Corosync running on this node?",
				what, (int)rc);
}

/* --- ring and quorum ------------------------------------------------------ */

struct notice {
	int seen;
	int too_many;
	struct vouch_view *view;
};

static int by_number(const void *a, const void *b)
{
	const uint32_t *left = a;
	const uint32_t *right = b;

	return (*left > *right) - (*left < *right);
}

/* One notification carries ring, members and quorum of one moment. */
static void quorum_notified(quorum_handle_t handle, uint32_t quorate,
			    struct quorum_ring_id ring, uint32_t count,
			    const uint32_t *members)
{
	const void *context = NULL;
	struct notice *notice;

	/* Without one it is what was told before, and is passed over. */
	if (quorum_context_get(handle, &context) != CS_OK || !context)
		return;
	notice = *(struct notice *const *)context;
	notice->seen = 1;
	if (count > VOUCH_NODES_MAX) {
		notice->too_many = 1;
		return;
	}
	notice->view->quorate = quorate ? VOUCH_YES : VOUCH_NO;
	notice->view->ring_leader = ring.nodeid;
	notice->view->ring_seq = ring.seq;
	notice->view->member_count = count;
	memset(notice->view->members, 0, sizeof(notice->view->members));
	if (count > 0)
		memcpy(notice->view->members, members, count * sizeof(*members));
	qsort(notice->view->members, count, sizeof(*members), by_number);
}

/* These connections are process-wide, because only a worker uses them: a process
 * with one thread. See vouch__corosync_keep(). */
static struct {
	int wanted;
	int has_quorum;
	quorum_handle_t quorum;
	uint32_t quorum_type;
	int has_map;
	cmap_handle_t map;
} kept;

void vouch__corosync_keep(void)
{
	kept.wanted = 1;
}

static cs_error_t quorum_open(void)
{
	quorum_model_v1_data_t model = {
		.model = QUORUM_MODEL_V1,
		.quorum_notify_fn = quorum_notified,
	};
	cs_error_t rc = CS_OK;

	if (!kept.has_quorum) {
		rc = quorum_model_initialize(&kept.quorum, QUORUM_MODEL_V1,
					     (quorum_model_data_t *)&model,
					     &kept.quorum_type, NULL);
		kept.has_quorum = rc == CS_OK;
	}
	return rc;
}

static void quorum_close(void)
{
	if (kept.wanted)
		return;
	kept.has_quorum = 0;
	(void)quorum_finalize(kept.quorum);
}

/* A handle that is kept may have more to tell of the time when it was asked before:
 * that is read first, and counts nothing (P6-A1). */
static cs_error_t notice_await(quorum_handle_t handle, struct notice *notice)
{
	struct notice *context = notice;
	cs_error_t rc;

	(void)quorum_context_set(handle, NULL);
	do
		rc = quorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING);
	while (rc == CS_OK);
	if (rc != CS_ERR_TRY_AGAIN)
		return rc;
	rc = quorum_context_set(handle, &context);
	if (rc == CS_OK)
		rc = quorum_trackstart(handle, CS_TRACK_CURRENT);
	while (rc == CS_OK && !notice->seen)
		rc = quorum_dispatch(handle, CS_DISPATCH_ONE);
	(void)quorum_context_set(handle, NULL);
	return rc;
}

enum vouch_error_code vouch__corosync_ring_read(struct vouch_view *view,
						struct vouch_error *error)
{
	struct notice notice = { .view = view };
	cs_error_t rc = quorum_open();

	if (rc != CS_OK)
		return unreachable(error, "quorum", rc);
	rc = notice_await(kept.quorum, &notice);
	quorum_close();
	if (rc != CS_OK)
		return unreachable(error, "quorum", rc);
	if (notice.too_many)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the cluster has more than %d members",
					VOUCH_NODES_MAX);
	/* Without a quorum provider Corosync calls every partition quorate. */
	if (kept.quorum_type != QUORUM_SET)
		view->quorate = VOUCH_UNKNOWN;
	return VOUCH_OK;
}

/* --- the configuration map ------------------------------------------------ */

static cs_error_t map_open(cmap_handle_t *map)
{
	cs_error_t rc = CS_OK;

	if (!kept.has_map) {
		rc = cmap_initialize(&kept.map);
		kept.has_map = rc == CS_OK;
	}
	*map = kept.map;
	return rc;
}

static void map_close(void)
{
	if (kept.wanted)
		return;
	kept.has_map = 0;
	(void)cmap_finalize(kept.map);
}

static cs_error_t map_lookup(const void *map, const char *key, uint8_t *value)
{
	return cmap_get_uint8(*(const cmap_handle_t *)map, key, value);
}

/* `otherwise` is the answer for a key that does not exist. */
static enum vouch_answer answer_of(cs_error_t rc, int is_set,
				   enum vouch_answer otherwise)
{
	if (rc == CS_OK)
		return is_set ? VOUCH_YES : VOUCH_NO;
	return rc == CS_ERR_NOT_EXIST ? otherwise : VOUCH_UNKNOWN;
}

/* UNKNOWN when it is no small number. */
static enum vouch_answer flag_read(vouch__corosync_lookup *lookup,
				   const void *map, const char *key,
				   enum vouch_answer otherwise)
{
	uint8_t value = 0;
	const cs_error_t rc = lookup(map, key, &value);

	return answer_of(rc, value, otherwise);
}

/* Corosync turns it on at its start only; a reload changes the configured key and
 * nothing else. Where it is on there is a key for whether it still waits. */
static enum vouch_answer waits_for_all(vouch__corosync_lookup *lookup,
				       const void *map)
{
	uint8_t still = 0;

	return answer_of(
		lookup(map, "runtime.votequorum.wait_for_all_status", &still),
		1, VOUCH_NO);
}

/* What runs counts, not what is configured (P6-A1, rule 240). */
void vouch__corosync_flags(vouch__corosync_lookup *lookup, const void *map,
			   struct vouch_view *view)
{
	view->two_node =
		flag_read(lookup, map, "runtime.votequorum.two_node",
			  flag_read(lookup, map, "quorum.two_node", VOUCH_NO));
	view->wait_for_all = waits_for_all(lookup, map);
}

/* What cannot be read may let any node go on alone. */
static struct vouch_few few_read(cmap_handle_t map, uint32_t voters)
{
	static const char *const flags[] = { "quorum.last_man_standing",
					     "quorum.allow_downscale" };
	struct vouch_few few = { voters, 0, 0 };
	cs_error_t rc;

	for (size_t i = 0; i < VOUCH_COUNT(flags); i++) {
		if (flag_read(map_lookup, &map, flags[i], VOUCH_NO) != VOUCH_NO)
			few.shrinks = 1;
	}
	rc = cmap_get_uint32(map, "quorum.expected_votes", &few.expected);
	if (rc != CS_OK || few.expected > voters)
		few.expected = voters;
	if (rc != CS_OK && rc != CS_ERR_NOT_EXIST)
		few.shrinks = 1;
	/* Corosync's default is one vote less than the nodes have. */
	if (cmap_get(map, "quorum.device.model", NULL, NULL, NULL) !=
		    CS_ERR_NOT_EXIST &&
	    cmap_get_uint32(map, "quorum.device.votes", &few.device_votes) != CS_OK)
		few.device_votes = voters > 1 ? voters - 1 : 1;
	return few;
}

static int is_few(const struct vouch_few *few, uint32_t voters)
{
	return few->shrinks || few->device_votes > 0 || few->expected < voters;
}

int vouch__corosync_is_one_of_many(const struct vouch_view *view,
				   const struct vouch_few *few)
{
	uint32_t quorum = (few->expected + few->device_votes) / 2 + 1;
	uint32_t least = quorum > few->device_votes ? quorum - few->device_votes : 1;

	return view->quorate == VOUCH_YES &&
	       view->member_count + (few->shrinks ? 1 : least) <= view->voters;
}

/* The nodes of corosync.conf, whether they are there or not, and whether more than half
 * of them are what quorum takes. */
static void voters_read(cmap_handle_t map, struct vouch_view *view)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t each;
	struct vouch_few few;
	uint32_t votes;
	int equal = 1;

	view->voters = 0;
	view->by_majority = VOUCH_UNKNOWN;
	if (cmap_iter_init(map, "nodelist.node.", &each) != CS_OK)
		return;
	while (cmap_iter_next(map, each, key, NULL, NULL) == CS_OK) {
		const char *name = strrchr(key, '.');

		if (strcmp(name, ".nodeid") == 0)
			view->voters++;
		else if (strcmp(name, ".quorum_votes") == 0 &&
			 (cmap_get_uint32(map, key, &votes) != CS_OK || votes != 1))
			equal = 0;
	}
	(void)cmap_iter_finalize(map, each);
	if (view->voters == 0)
		return;
	few = few_read(map, view->voters);
	view->by_majority = equal && view->two_node == VOUCH_NO &&
					    !is_few(&few, view->voters) ?
				    VOUCH_YES :
				    VOUCH_NO;
	if (equal && view->two_node == VOUCH_NO &&
	    vouch__corosync_is_one_of_many(view, &few))
		view->two_node = VOUCH_YES;
	/* A quorum device is one more voter (rule 805). */
	view->voters += few.device_votes > 0;
}

enum vouch_error_code vouch__corosync_view_read(struct vouch_view *view,
						struct vouch_error *error)
{
	cmap_handle_t map;
	cs_error_t rc;

	VOUCH_TRY(vouch__corosync_ring_read(view, error));
	rc = map_open(&map);
	if (rc != CS_OK)
		return unreachable(error, "configuration", rc);
	vouch__corosync_flags(map_lookup, &map, view);
	voters_read(map, view);
	map_close();
	return VOUCH_OK;
}

/* Corosync makes a member's entry when it first joins, and keeps it when it
 * leaves, until Corosync itself ends. */
static enum vouch_answer seen_read(cmap_handle_t map, uint32_t id)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	uint32_t joined = 0;
	cs_error_t rc;

	VOUCH_PRINT(key, "runtime.members.%u.join_count", id);
	rc = cmap_get_uint32(map, key, &joined);
	return answer_of(rc, joined > 0, VOUCH_NO);
}

enum vouch_error_code vouch__corosync_seen_read(struct vouch_cluster_node *nodes,
						uint32_t count,
						struct vouch_error *error)
{
	cmap_handle_t map;
	cs_error_t rc = map_open(&map);

	if (rc != CS_OK)
		return unreachable(error, "members", rc);
	for (uint32_t i = 0; i < count; i++) {
		if (nodes[i].node_class == VOUCH_CLASS_MEMBER)
			nodes[i].ever_seen = seen_read(map, nodes[i].cluster_id);
	}
	map_close();
	return VOUCH_OK;
}

enum vouch_error_code vouch__corosync_self_read(uint32_t *id,
						struct vouch_error *error)
{
	cmap_handle_t map;
	cs_error_t rc = map_open(&map);

	if (rc == CS_OK) {
		rc = cmap_get_uint32(map, "runtime.votequorum.this_node_id", id);
		map_close();
	}
	return rc == CS_OK ? VOUCH_OK
			   : unreachable(error, "id for this node", rc);
}
