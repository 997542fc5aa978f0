/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The reports that are made from one snapshot of the cluster. */
#ifndef VOUCH_DIAGNOSIS_REPORTS_H
#define VOUCH_DIAGNOSIS_REPORTS_H

#include "diagnosis/cluster_snapshot.h"
#include "diagnosis/findings/findings.h"

/* --- vouch status --------------------------------------------------------- */

/* These functions make the report of `vouch status`. */

/* Takes the snapshot for the next two functions. After an error, only
 * snapshot->summary may be reported, and only if it has a sentence.
 * call->config gets the contract in force. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__status_take(struct vouch_call *call, struct look *snapshot,
		   struct vouch_error *error);
struct json_object *vouch__status_document(const struct look *snapshot);
void vouch__status_write(const struct look *snapshot, int with_proof,
			 int on_terminal, FILE *out);

/* Writes nothing, and returns VOUCH_E_STATE, if the procedure does not apply.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__lost_majority_write(const struct look *snapshot, FILE *out,
			   struct vouch_error *error);

/* For `vouch check` and `vouch explain`: gets the advice of `vouch status` on
 * the present outage, without its cause. It is empty if there is none. If the
 * caller has just collected `evidence` with a primary, no server is queried
 * again. */
void vouch__advice_observe(struct vouch_call *call, const char *evidence,
			   struct vouch_summary *advice);

/* These add fields to the document. */
void status_details_put(const struct look *snapshot, struct json_object *json);
void status_verdicts_put(const struct look *snapshot, struct json_object *json);
struct json_object *status_module_json(const struct look *snapshot);

/* These write the document, its "server_module" and its "contract" as text. */
void status_details_write(struct json_object *json, FILE *out);
void status_module_write(struct json_object *json, FILE *out);
void contract_write(struct json_object *json, FILE *out);

/* --- vouch doctor --------------------------------------------------------- */

/*
 * `vouch doctor` finds what would make a proof fail, before the proof is
 * needed.
 */

/* Takes a snapshot and checks it. After an error there are no findings, unless
 * root was refused the state directory. Nothing has to be released. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__doctor(struct vouch_call *call, struct look *snapshot,
	      struct doctor_findings *findings, struct vouch_error *error);
uint32_t vouch__doctor_count(const struct doctor_findings *findings,
			     enum doctor_outcome outcome);
struct json_object *vouch__doctor_json(const struct doctor_findings *findings);
void vouch__doctor_write(const struct look *snapshot,
			 const struct doctor_findings *findings, int with_proof,
			 int on_terminal, FILE *out);

/* --- vouch contract ------------------------------------------------------- */

/*
 * These functions derive the state of the contract from a snapshot, by
 * arithmetic alone.
 */

/* Returns why member i could not prove a failover now (P6-S1), or NULL. */
const char *contract_doubt(const struct look *snapshot, uint32_t i);
/* Returns the text for people. The doubt itself is a value of the JSON field
 * "why_not", which programs compare. */
const char *contract_doubt_phrase(const char *doubt);
/* Returns how many members of the terms stream from this node's server. */
uint32_t contract_streaming(const struct look *snapshot,
			    const struct vouch_terms *terms);
/* Returns whether the primary runs with the recorded contract. */
enum vouch_answer contract_pinned(const struct look *snapshot);

/* Reports the contract, and which failures it survives. */
struct json_object *contract_json(const struct look *snapshot);
/* Adds what the contract of a grant survives, for a node that cannot read the
 * database. */
void contract_granted_put(const struct vouch_config *config,
			  const struct vouch_cluster_grant *grant,
			  struct json_object *json);

/* This is `vouch contract show`. If `out` is NULL, it sets call->result. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_show(struct vouch_call *call, FILE *out, int on_terminal,
		     struct vouch_error *error);

/* --- vouch health and vouch metrics --------------------------------------- */

/* These functions make `vouch health` and `vouch metrics`. */

enum { VOUCH_LAG_ANY = -1 };

struct vouch_health_query {
	const char *role; /* an HTTP path without its slash */
	int64_t lag_max;  /* in bytes; only a limit queries the other members */
};

struct vouch_health {
	char node[VOUCH_NAME_SIZE];
	const char *role;    /* NULL after an error */
	int is_healthy;	     /* an error is never healthy */
	unsigned int traits; /* for vouch__health_meets() */
	struct vouch_lag lag;
	/* Why the server refuses reads or is down, if that is known. */
	char reason[VOUCH_TEXT_SIZE];
};

/* Fills `health`, also after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__health(struct vouch_call *call, const struct vouch_health_query *query,
	      struct vouch_health *health, struct vouch_error *error);
/* This is the part of vouch__health() that makes no query. */
void health_judge(const struct look *snapshot,
		  const struct vouch_health_query *query,
		  struct vouch_health *health);
/* Returns a constant that equals `name`, or NULL if there is no such role. */
const char *vouch__health_role(const char *name);
/* Applies another query to the result of a check. */
int vouch__health_meets(const struct vouch_health *health,
			const struct vouch_health_query *query);
struct json_object *vouch__health_json(const struct vouch_health *health);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__metrics_take(struct vouch_call *call, struct look *snapshot,
		    struct vouch_error *error);
/* Writes Prometheus' text format. */
void vouch__metrics_write(const struct look *snapshot, FILE *out);

#endif
