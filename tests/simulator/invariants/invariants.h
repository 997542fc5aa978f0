/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The invariants of the protocol. They compare what vouch writes, publishes and
 * does with the true state, so a bug shows before further faults turn it into
 * a loss. The models call these functions. --no-judge turns them off.
 */
#ifndef VOUCH_SIMULATOR_INVARIANTS_H
#define VOUCH_SIMULATOR_INVARIANTS_H

#include <stdint.h>

#include "storage/state_files.h"

struct inode;
struct pg_record;
struct vouch_cluster_grant;
struct vouch_cluster_seal;
struct vouch_epoch;
struct vouch_event;
struct vouch_evidence;

/* --- truth.c --- */

/* Call this after each timer, and so after each step of a process. */
void invariants_step(void);
/* A fault replaces the node's disk or data directory, or damages a file. */
void invariants_storage_lose(int node);
void invariants_file_damage(int node);
void invariants_fencing(int node);
/* A process on this node has seen that server accept writes. */
void invariants_primary_see(int primary);
/* A single call of this process fails. */
void invariants_call_failure(void);

/* --- health.c --- */

/* The cluster has had no fault for more than two minutes. */
void invariants_settled(void);

/* --- grants.c --- */

/* This node has put a claim or an amendment into the CIB. */
void invariants_claim(const struct vouch_cluster_grant *grant);
void invariants_close(const struct vouch_cluster_grant *grant);
void invariants_journal_sync(void);
void invariants_journal_rotate(const struct inode *inode);
void invariants_journal_report(const char *text);
void invariants_promotion_request(void);
void invariants_promotion(int node);
void invariants_acknowledgement(int node, int commit, int k);

/* --- histories.c --- */

void invariants_history(const struct vouch_cluster_grant *claim);
void invariants_announcement(const char *testimony);

/* --- positions.c --- */

/* This node replaces a state file. `before` may be NULL. */
void invariants_file_replace(enum vouch_state_file row, const char *before,
			     const char *after);
void invariants_positions_publish(const char *text);
void invariants_seal(const struct vouch_cluster_seal *seal);
/* vouch has launched this node's server. */
void invariants_start(void);

/* --- reports.c --- */

void invariants_testimony_publish(const char *text);
void invariants_disconnection_publish(const char *text);
void invariants_connection(int node);
void invariants_admission(int standby, const struct pg_record *barrier);
/* The server module shows the commits up to that record to the clients. */
void invariants_read(int node, const struct pg_record *record);

/* --- duties.c --- */

void invariants_contract_request(uint64_t serial);
/* vouch names that server, and a standby name, in the service file. */
void invariants_upstream(int upstream, unsigned name);
/* The calling process ends by itself. */
void invariants_exit(int status);

/* --- epochs.c --- */

void invariants_epoch_write(const struct vouch_epoch *epoch);
void invariants_event(const struct vouch_event *event);

/* --- collections.c --- */

/* This process reads the cluster for a later collection. */
void invariants_prefetch(void);

/* --- evidence.c --- */

void invariants_attempt_begin(void);
void invariants_evidence(const struct vouch_evidence *evidence,
			 int is_permitted);

#endif
