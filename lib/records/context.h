/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The context of an operation: the configuration, the engine, the cluster and
 * this node's journal.
 */
#ifndef VOUCH_RECORDS_CONTEXT_H
#define VOUCH_RECORDS_CONTEXT_H

#include "cluster/cluster.h"
#include "common/shape.h"
#include "engines/engine.h"
#include "storage/journal.h"

/* Where the member lists of the newest grant were found. */
enum vouch_list_source {
	VOUCH_LIST_UNREAD,
	VOUCH_LIST_CONFIGURED, /* the newest grant has no list */
	VOUCH_LIST_IN_CIB,
	VOUCH_LIST_IN_JOURNAL, /* of any member, but not in the CIB */
};

/* Everything an attempt works with. Opened once, released once. */
struct vouch_context {
	const struct vouch_config *config;
	const struct vouch_engine *engine;
	const struct vouch_cluster_ops *cluster_ops; /* NULL: none */
	struct vouch_cluster *cluster;		     /* NULL: not open */
	struct vouch_journal *journal;		     /* NULL: not open */
	int asks; /* the engine keeps its connections to the servers open */
	/* The authorizations and overrides that the last collection counted. */
	struct vouch_word_list words;
	/* Whether a watchdog timeout may have replaced a fence device, as the
	 * last collection found. UNKNOWN includes a failed query. */
	enum vouch_answer watchdog;
	struct vouch_fence_devices devices; /* ... and what they prove */
	struct vouch_member_lists lists;    /* ... and peers/member_lists.h */
	enum vouch_list_source list_source;
	/* Reads further state for people into `beside`, at the moment of a
	 * collection. A repeated collection calls it again. It may be NULL. */
	void (*read_beside)(struct vouch_context *, struct vouch_deadline,
			    void *beside);
	void *beside;
	int is_promoting; /* evidence is for a promotion, not for a check */
	/* The last collection describes the candidate as it will be after its
	 * replay, which is held. After the release no collection does so. */
	int is_held, is_released;
	/* The probes of vouch__collect_ahead(), or NULL. */
	struct vouch_probing *ahead;
	/* Is called as soon as a promoted server has its marker. It may be
	 * NULL. */
	void (*on_primary)(void);
	/* Reports progress to the user. It may be NULL. */
	void (*progress)(const char *text);
	/* The position of each member whose report the last collection used in
	 * place of a response (peers/file_report.h), or 0. */
	uint64_t reported_lsn[VOUCH_NODES_MAX];
	/* The last grant that vouch__disconnection_review() found, or zeros. */
	struct vouch_cluster_grant reviewed;
};

/* Calls an operation of the cluster manager on the context's connection. */
#define VOUCH_MANAGER(context, operation, ...)                                 \
	(context)->cluster_ops->operation((context)->cluster, __VA_ARGS__)
#define VOUCH_NO_CLUSTER(error)                                                \
	vouch__error_set(error, VOUCH_E_CLUSTER,                               \
			 "there is no connection to Pacemaker")

/* Passes a text to `progress`, on a standby and on any other node. */
static inline void vouch__standby_report(const struct vouch_context *context,
					 const char *text)
{
	if (context->progress)
		context->progress(text);
}

/* Opens the engine, the journal (writable or for reading) and, where the
 * configuration names a cluster manager, the connection to it. A cluster that
 * does not answer is not an error here: it will be missing in the evidence.
 * The process works as the database user afterwards. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__context_open(struct vouch_context *context,
		    const struct vouch_config *config, int writable,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* After vouch__context_open() has failed, this opens only the connection to the
 * cluster manager, if there is one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__context_open_cluster(struct vouch_context *context,
			    struct vouch_deadline deadline);
void vouch__context_close(struct vouch_context *context);
/* Declares a context that is closed at the end of the block. */
#define VOUCH_OWNED_CONTEXT(name)                                              \
	struct vouch_context name __attribute__((cleanup(vouch__context_close)))

/* Until vouch__context_look_end(), all observers of the cluster report the
 * same moment. */
void vouch__context_snapshot(struct vouch_context *context,
			     struct vouch_deadline deadline);
/* Begins to read the cluster's state while this process does something else. */
void vouch__context_prefetch(struct vouch_context *context,
			     struct vouch_deadline deadline);
/* Only at what may change after a decision. */
void vouch__context_look_again(struct vouch_context *context,
			       struct vouch_deadline deadline);
void vouch__context_look_end(struct vouch_context *context);
/* Reads the nodes' attributes. After an error, it returns false and none. */
int vouch__notes_read(const struct vouch_context *context,
		      struct vouch_deadline deadline,
		      struct vouch_notes_told *notes);

/* --- named records in the CIB --------------------------------------------- */

/* A record in the CIB, by its name and its table of fields. It instructs the
 * agents, and no decision of the kernel rests on it. */

/* The record is all zero where there is none, and after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__named_load(struct vouch_context *context, const char *name,
		  const struct vouch_shape *shape, void *record,
		  struct vouch_error *error);
/* record NULL: it is removed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__named_store(struct vouch_context *context, const char *name,
		   const struct vouch_shape *shape, const void *record,
		   struct vouch_error *error);

#endif
