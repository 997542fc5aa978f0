/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This header has the open cluster as all files of the module share it, and the
 * functions behind the table in pacemaker.c. cluster/cluster.h documents them.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_PACEMAKER_OPS_H
#define VOUCH_CLUSTER_PACEMAKER_PACEMAKER_OPS_H

#include "cluster/administration.h"
#include "cluster/cluster.h"

struct vouch_job;
struct vouch_worker;

/* A pointer or a time that is zero means that there is none. */
struct vouch_cluster {
	char name[VOUCH_NAME_SIZE]; /* of the database and its resource */
	char node[VOUCH_NAME_SIZE]; /* this node */
	uint32_t member_count;
	char members[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	char yielding[VOUCH_NAME_SIZE];	    /* is banned during a switchover */
	struct vouch_generation generation; /* as the grants were read last */

	struct vouch_worker *idle;	/* waits for its next work */
	struct vouch_worker *recording; /* is writing a seal */

	/* The snapshot (ipc/cluster_job.h). */
	struct vouch_worker *snapshot_worker; /* is taking it */
	unsigned char *snapshot;	      /* its results */
	const struct vouch_job *const
		*snapshot_parts; /* its parts; NULL ends them */
	uint64_t ahead_ms;	 /* when it was begun in advance */
	unsigned char *claimed;	 /* the snapshot that a claim took */
	uint64_t claimed_ms;

	/* The last view, when it was read, and the digest of its CIB. */
	struct vouch_view viewed;
	uint64_t viewed_ms;
	uint64_t viewed_digest;
};

/* The output of the job that compares this node's CIB with its file. */
struct vouch_cib_disk {
	char version[VOUCH_NAME_SIZE]; /* of the CIB in memory */
	int is_written;
};

extern const struct vouch_job vouch__cib_disk_check;

/* The type of a function in the table. */
#define VOUCH_IMPLEMENTS(member)                                               \
	__typeof__(*((struct vouch_cluster_ops *)0)->member)

VOUCH_IMPLEMENTS(ring_observe) vouch__pacemaker_ring;
VOUCH_IMPLEMENTS(view_observe) vouch__pacemaker_view;
VOUCH_IMPLEMENTS(nodes_observe) vouch__pacemaker_nodes;
VOUCH_IMPLEMENTS(fencing_observe) vouch__pacemaker_fencing;
VOUCH_IMPLEMENTS(grants_observe) vouch__pacemaker_grants;
VOUCH_IMPLEMENTS(generation_seen) vouch__pacemaker_generation;
VOUCH_IMPLEMENTS(grant_claim) vouch__pacemaker_grant_claim;
VOUCH_IMPLEMENTS(report_set) vouch__pacemaker_report_set;
VOUCH_IMPLEMENTS(reports_observe) vouch__pacemaker_reports;
VOUCH_IMPLEMENTS(change_await) vouch__pacemaker_change_await;
VOUCH_IMPLEMENTS(disconnections_observe) vouch__pacemaker_disconnections;
VOUCH_IMPLEMENTS(copy_confirm) vouch__pacemaker_copy_confirm;
VOUCH_IMPLEMENTS(grants_create) vouch__pacemaker_grants_create;
VOUCH_IMPLEMENTS(site_request_settle) vouch__pacemaker_site_request;
VOUCH_IMPLEMENTS(grant_close) vouch__pacemaker_grant_close;
VOUCH_IMPLEMENTS(grant_amend) vouch__pacemaker_grant_amend;
VOUCH_IMPLEMENTS(seal_observe) vouch__pacemaker_seal;
VOUCH_IMPLEMENTS(seal_record) vouch__pacemaker_seal_record;
VOUCH_IMPLEMENTS(seal_begin) vouch__pacemaker_seal_begin;
VOUCH_IMPLEMENTS(seal_end) vouch__pacemaker_seal_end;
VOUCH_IMPLEMENTS(words_observe) vouch__pacemaker_overrides;
VOUCH_IMPLEMENTS(word_record) vouch__pacemaker_word_record;
VOUCH_IMPLEMENTS(word_remove) vouch__pacemaker_word_remove;
VOUCH_IMPLEMENTS(losses_observe) vouch__pacemaker_losses;
VOUCH_IMPLEMENTS(loss_record) vouch__pacemaker_loss_record;
VOUCH_IMPLEMENTS(score_set) vouch__pacemaker_score_set;
VOUCH_IMPLEMENTS(notes_tell) vouch__pacemaker_notes_publish;
VOUCH_IMPLEMENTS(notes_observe) vouch__pacemaker_notes;
VOUCH_IMPLEMENTS(stickiness_observe) vouch__pacemaker_stickiness;
VOUCH_IMPLEMENTS(unwritten_publish) vouch__pacemaker_unwritten_publish;
VOUCH_IMPLEMENTS(unwritten_observe) vouch__pacemaker_unwritten;
VOUCH_IMPLEMENTS(site_observe) vouch__pacemaker_site;
VOUCH_IMPLEMENTS(site_change) vouch__pacemaker_site_change;
VOUCH_IMPLEMENTS(connections_test) vouch__pacemaker_connections_test;
VOUCH_IMPLEMENTS(restart) vouch__pacemaker_restart;
VOUCH_IMPLEMENTS(probe_request) vouch__pacemaker_probe_request;
VOUCH_IMPLEMENTS(refusal_forget) vouch__pacemaker_refusal_forget;
VOUCH_IMPLEMENTS(restart_forget) vouch__pacemaker_restart_forget;
VOUCH_IMPLEMENTS(primary_want) vouch__pacemaker_primary_want;
VOUCH_IMPLEMENTS(primary_ban) vouch__pacemaker_primary_ban;
VOUCH_IMPLEMENTS(primary_simulate) vouch__pacemaker_primary_simulate;
VOUCH_IMPLEMENTS(named_observe) vouch__pacemaker_named;
VOUCH_IMPLEMENTS(named_set) vouch__pacemaker_named_set;
VOUCH_IMPLEMENTS(run_set) vouch__pacemaker_run_set;
VOUCH_IMPLEMENTS(failures_forget) vouch__pacemaker_failures_forget;
VOUCH_IMPLEMENTS(parameter_set) vouch__pacemaker_parameter_set;
VOUCH_IMPLEMENTS(node_bar) vouch__pacemaker_node_bar;
VOUCH_IMPLEMENTS(fencing_confirm) vouch__pacemaker_fencing_confirm;
VOUCH_IMPLEMENTS(devices_unmanage) vouch__pacemaker_devices_unmanage;
VOUCH_IMPLEMENTS(name_observe) vouch__pacemaker_name;
extern const struct vouch_removal_ops vouch__pacemaker_removal;

#endif
