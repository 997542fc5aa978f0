/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions report the state of the members and of Pacemaker. Commands
 * wait for the results and print them. No promotion depends on them: the kernel
 * judges lineage itself.
 */
#ifndef VOUCH_DIAGNOSIS_MEMBER_STATE_H
#define VOUCH_DIAGNOSIS_MEMBER_STATE_H

#include <json-c/json.h>

#include "authority/promotion.h"

/* By the configuration's order. */
void members_ask(struct vouch_context *context, struct vouch_deadline deadline,
		 struct vouch_probe probes[VOUCH_NODES_MAX]);
/* The one member that takes writes; the newer epoch, should there be two for a
 * moment. The number of members when there is none. */
uint32_t members_primary(const struct vouch_config *config,
			 const struct vouch_probe *probes);
/* Returns the error that this node cannot be removed here, with the node on
 * which to run the command. */
enum vouch_error_code members_elsewhere(struct vouch_context *context,
					struct vouch_deadline deadline,
					struct vouch_error *error);
/* "'n9' is no member of pgsql. Its members are n1, n2 and n3" */
enum vouch_error_code member_unknown(const struct vouch_config *config,
				     const char *typed,
				     struct vouch_error *error);

/* Pacemaker's view; an empty name: it does not know that node. */
VOUCH_MUST_CHECK enum vouch_error_code
member_node(struct vouch_context *context, struct vouch_deadline deadline,
	    const char *name, struct vouch_cluster_node *found,
	    struct vouch_error *error);
/* Does Pacemaker run no server there? */
int member_is_stopped(const struct vouch_cluster_node *node);
/* Has Pacemaker probe each online member whose server is stopped, so that its
 * agent journals the newest grant. Otherwise only its CIB has that grant, and
 * the node would still testify after that CIB was deleted (P6-S1). */
void members_stopped_inform(struct vouch_context *context,
			    struct vouch_deadline deadline);
/* Copies the exit reason of that node's veto, such as "only n1 has every
 * acknowledged commit. Start n1". The text is empty if Pacemaker shows no
 * veto. */
void member_refusal(struct vouch_context *context,
		    struct vouch_deadline deadline, const char *name,
		    char text[VOUCH_TEXT_SIZE]);

/* Returns the error for a command that needs Pacemaker and cannot reach it. */
enum vouch_error_code cluster_is_silent(const struct vouch_config *config,
					struct vouch_error *error);
/* Has this node quorum? The error names the nodes that it does not see. */
VOUCH_MUST_CHECK enum vouch_error_code
cluster_is_quorate(struct vouch_context *context,
		   struct vouch_deadline deadline, struct vouch_error *error);
/* Returns an error with the cause if Pacemaker would not act on the database
 * now. */
VOUCH_MUST_CHECK enum vouch_error_code
cluster_is_acting(struct vouch_context *context, struct vouch_deadline deadline,
		  struct vouch_error *error);

/* Finds the newest epoch that the journal, the CIB or a member knows. */
VOUCH_MUST_CHECK enum vouch_error_code
overrides_newest_epoch(struct vouch_context *context,
		       const struct vouch_probe *probes,
		       struct vouch_deadline deadline, uint64_t *newest,
		       struct vouch_error *error);

struct divergence {
	uint32_t from; /* the index of the primary */
	uint64_t at;   /* the last LSN that both have in common */
};

/* Returns true if the WAL of probes[i] has diverged from that of the primary
 * (P6-S2). Returns false if that is unknown: not exactly one member accepts
 * writes, one of the two did not respond, or they share no timeline. */
int divergence_find(const struct vouch_probe *probes, uint32_t count,
		    uint32_t i, struct divergence *divergence);
/* Returns true if a member rejects connections because its agent has proven
 * the divergence (P6-S3). */
int divergence_is_reported(const struct vouch_probe *probe,
			   const struct vouch_error *silence);

enum { VOUCH_LAG_UNKNOWN = -1 }; /* never taken for none (P6-F1) */

/* A member lacks the WAL that it has not received if it takes over now. It
 * replays the rest before it takes over. */
struct vouch_lag {
	/* The WAL that the most advanced member on this timeline has, and this
	 * member lacks. Unknown if a newer timeline exists, whose positions are
	 * not comparable. */
	int64_t not_received;
	/* The primary has it, and readers here do not see it. Unknown where no
	 * member answers as the primary. */
	int64_t not_replayed;
};

/* Of the `member`-th of the members' answers. */
struct vouch_lag vouch__lag_of(const struct vouch_probe *probes, uint32_t count,
			       uint32_t member);

/* A negative number of bytes is unknown, and becomes null. */
struct json_object *vouch__bytes_json(int64_t bytes);
/* Adds not_received_bytes and not_replayed_bytes, null where one is unknown;
 * and as lag_bytes the one of them that this document has always had there. */
void vouch__lag_put(struct json_object *json, const struct vouch_lag *lag,
		    int64_t lag_bytes);

#endif
