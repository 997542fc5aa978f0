/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A worker's connections to Pacemaker's daemons and to Corosync. */
#ifndef VOUCH_CLUSTER_PACEMAKER_IPC_DAEMONS_H
#define VOUCH_CLUSTER_PACEMAKER_IPC_DAEMONS_H

#include <corosync/corotypes.h>
#include <libxml/tree.h>

#include "cluster/cluster.h"

/* --- the CIB manager ------------------------------------------------------ */

/* A connection to the CIB manager of this node. Only used in a worker: each of
 * these may block for ever. Nothing is taken from the environment (CIB_file and
 * CIB_shadow would show a document that is not the cluster's). */

struct vouch_cib_link;

/* write 0: a connection that can only read. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_connect(int write, struct vouch_deadline deadline,
		   struct vouch_cib_link **link, struct vouch_error *error);
void vouch__cib_disconnect(struct vouch_cib_link *link);

/* The whole document, as the CIB manager of `host` has it; NULL: this node's.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_query(struct vouch_cib_link *link, const char *host, xmlNode **cib,
		 struct vouch_error *error);
/* The document's root, and below it vouch's own records alone: of another node
 * the whole is as much as many packets. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_query_records(struct vouch_cib_link *link, const char *host,
			 xmlNode **cib, struct vouch_error *error);
/* Returns a document with at least that node's transient attributes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_query_attributes(struct vouch_cib_link *link, const char *node,
			    xmlNode **cib, struct vouch_error *error);
void vouch__cib_release(xmlNode *cib);

/* These declare a connection and a document that end with the block. */
#define VOUCH_CIB_LINK(name)                                                   \
	struct vouch_cib_link *name                                            \
		__attribute__((cleanup(vouch__link_end))) = NULL
#define VOUCH_CIB_COPY(name)                                                   \
	xmlNode *name __attribute__((cleanup(vouch__copy_end))) = NULL

static inline void vouch__link_end(struct vouch_cib_link **link)
{
	if (*link)
		vouch__cib_disconnect(*link);
}

static inline void vouch__copy_end(xmlNode **cib)
{
	if (*cib)
		vouch__cib_release(*cib);
}

/* From now on, this process reads the CIB once, and answers every query from
 * that copy. This is for a worker that makes several queries. */
void vouch__cib_keep(void);
/* The same over a link that there is already, for readings of vouch's records
 * alone. */
void vouch__cib_keep_records(struct vouch_cib_link *link);

/* Begins a work of a process that has several (worker.h): its connections are
 * kept for the next one, and nothing is kept of what the one before read. */
void vouch__cib_stay(void);

/* Waits until `find` returns bits for a notification of a change, or until the
 * deadline. The first call only subscribes, and returns all bits. The link must
 * be the one that stays, and `about` must be the same in each call. */
typedef unsigned int vouch_change_finder(const xmlNode *message,
					 const char *about);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_changes_await(struct vouch_cib_link *link, vouch_change_finder *find,
			 const char *about, struct vouch_deadline deadline,
			 unsigned int *changes, struct vouch_error *error);

/* One element of crm_config. Create: VOUCH_E_CONFLICT when its id exists.
 * Modify: VOUCH_E_NOT_FOUND when it does not, unless may_create. Remove: an
 * element that is not there is success. After any other error it is unknown
 * whether the cluster took it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_create(struct vouch_cib_link *link, xmlNode *element,
		  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_modify(struct vouch_cib_link *link, xmlNode *element, int may_create,
		  struct vouch_error *error);
/* The whole document's root: its attributes, and what stands below them.
 * VOUCH_E_BUSY: the document is newer already, and nothing was changed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_raise(struct vouch_cib_link *link, xmlNode *cib,
		 struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_remove(struct vouch_cib_link *link, xmlNode *element,
		  struct vouch_error *error);

/* --- the attribute manager ------------------------------------------------ */

/* `fields` has pairs of a name and a value, and ends with NULL. After success,
 * pass the reply to vouch__cib_release(). This may block, so call it only in a
 * worker. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__attrd_request(const char *const fields[], struct vouch_deadline deadline,
		     xmlNode **reply, struct vouch_error *error);

/* --- Corosync ------------------------------------------------------------- */

/* Queries of Corosync. Each may block, so call them only in a worker. */

/* Keeps one connection to the configuration map until this process exits. Each
 * connection costs Corosync megabytes of shared memory. */
void vouch__corosync_keep(void);

/* Ring, members and quorum. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__corosync_ring_read(struct vouch_view *view, struct vouch_error *error);
/* The same, two_node and wait_for_all. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__corosync_view_read(struct vouch_view *view, struct vouch_error *error);

/* The flags of that, from whatever map; CS_ERR_NOT_EXIST when a key is not
 * there. */
typedef cs_error_t vouch__corosync_lookup(const void *map, const char *key,
					  uint8_t *value);
void vouch__corosync_flags(vouch__corosync_lookup *lookup, const void *map,
			   struct vouch_view *view);

/* What lets fewer than half of the nodes have quorum, if each has one vote. */
struct vouch_few {
	uint32_t expected;     /* votes, a quorum device's aside */
	uint32_t device_votes; /* 0: there is no device */
	int shrinks;	       /* quorum falls with the number of members */
};

/* May another part have been quorate of which none of these members was one?
 * Then what was granted there may be unknown here (P6-A1, rule 240). */
int vouch__corosync_is_one_of_many(const struct vouch_view *view,
				   const struct vouch_few *few);

/* The number of this node. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__corosync_self_read(uint32_t *id, struct vouch_error *error);

/* ever_seen of every full member. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__corosync_seen_read(struct vouch_cluster_node *nodes, uint32_t count,
			  struct vouch_error *error);

#endif
