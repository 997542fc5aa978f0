/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file answers load balancers and Prometheus. Both ask often, so no
 * cluster manager is queried. The labels of a metric are only names and
 * numbers, so nothing has to be escaped.
 */
#include "diagnosis/reports.h"

#include <time.h>

#include "authority/primary_report.h"
#include "call/call.h"
#include "common/json.h"
#include "kernel/rules.h"

enum {
	IS_PRIMARY = 1,
	IS_STREAMING = 2,
	IS_WAITING = 4, /* for a primary */
	IS_SYNC = 8,
	IS_ASYNC = 16,
	IS_SITE_LEADER = 32, /* it streams from the other site */
	IS_RUNNING = 64,
	IS_CHECKED = 128,
	IS_READABLE = IS_PRIMARY | IS_STREAMING | IS_WAITING,
};

/* A role needs one of its traits. All but the first three are Patroni's. */
static const struct role {
	const char *name;
	unsigned int traits;
} roles[] = {
	{ "", IS_PRIMARY | IS_STREAMING },
	{ "primary", IS_PRIMARY },
	{ "replica", IS_STREAMING | IS_WAITING },
	{ "master", IS_PRIMARY },
	{ "read-write", IS_PRIMARY },
	{ "leader", IS_PRIMARY | IS_SITE_LEADER },
	{ "standby-leader", IS_SITE_LEADER },
	{ "standby_leader", IS_SITE_LEADER },
	{ "read-only", IS_READABLE },
	{ "readiness", IS_READABLE },
	{ "sync", IS_SYNC },
	{ "synchronous", IS_SYNC },
	{ "quorum", IS_SYNC },
	{ "read-only-sync", IS_PRIMARY | IS_SYNC },
	{ "read-only-synchronous", IS_PRIMARY | IS_SYNC },
	{ "read-only-quorum", IS_PRIMARY | IS_SYNC },
	{ "async", IS_ASYNC },
	{ "asynchronous", IS_ASYNC },
	{ "health", IS_RUNNING },
	{ "liveness", IS_CHECKED },
	{ NULL, 0 },
};

static const struct role *role_find(const char *name)
{
	const struct role *role = roles;

	while (role->name && strcmp(role->name, name) != 0)
		role++;
	return role;
}

const char *vouch__health_role(const char *name)
{
	return role_find(name)->name;
}

int vouch__health_meets(const struct vouch_health *health,
			const struct vouch_health_query *query)
{
	return health->traits & role_find(query->role)->traits &&
	       (health->traits & IS_PRIMARY ||
		query->lag_max == VOUCH_LAG_ANY ||
		(health->lag.not_replayed != VOUCH_LAG_UNKNOWN &&
		 health->lag.not_replayed <= query->lag_max));
}

static unsigned int traits_of(const struct look *snapshot,
			      const struct finding_row *row)
{
	const struct vouch_receiver *receiver = &snapshot->receiver;
	unsigned int traits = IS_CHECKED;

	if (snapshot->local.state == VOUCH_RUN_STANDBY ||
	    snapshot->local.state == VOUCH_RUN_WRITABLE)
		traits |= IS_RUNNING;
	if (row->severity == SEVERITY_NOTICE)
		traits |= strcmp(row->role, "standby") == 0 ? IS_STREAMING
							    : IS_PRIMARY;
	if (snapshot->awaits_primary)
		traits |= IS_WAITING;
	if (receiver->is_synchronous != VOUCH_UNKNOWN)
		traits |= receiver->is_synchronous == VOUCH_YES ? IS_SYNC
								: IS_ASYNC;
	if (receiver->follows_member == VOUCH_NO &&
	    vouch__sites_are_known(snapshot->config))
		traits |= IS_SITE_LEADER;
	return traits;
}

void health_judge(const struct look *snapshot,
		  const struct vouch_health_query *query,
		  struct vouch_health *health)
{
	const struct finding_row *row = finding_rows;

	/* The last row with a role is always found. */
	while (!row->role || !finding_is_local(row, snapshot, health->reason))
		row++;
	health->role = row->role;
	health->traits = traits_of(snapshot, row);
	if (health->traits & IS_STREAMING && query->lag_max != VOUCH_LAG_ANY)
		health->lag = snapshot_lag(snapshot, snapshot->here);
	health->is_healthy = vouch__health_meets(health, query);
}

enum vouch_error_code vouch__health(struct vouch_call *call,
				    const struct vouch_health_query *query,
				    struct vouch_health *health,
				    struct vouch_error *error)
{
	VOUCH_LOCAL(struct look, snapshot);
	const enum vouch_error_code code = snapshot_take(
		call,
		SNAPSHOT_READERS |
			(query->lag_max != VOUCH_LAG_ANY ? SNAPSHOT_LAG : 0),
		snapshot, error);

	*health = (struct vouch_health){ .lag = { VOUCH_LAG_UNKNOWN,
						  VOUCH_LAG_UNKNOWN } };
	VOUCH_COPY(health->node, call->config.node);
	VOUCH_TRY(code);
	*error = snapshot->unseen;
	if (error->code == VOUCH_OK)
		health_judge(snapshot, query, health);
	return error->code;
}

struct json_object *vouch__health_json(const struct vouch_health *health)
{
	struct json_object *json = json_object_new_object();

	if (!json)
		return NULL;
	field_text(json, "node", health->node);
	field_text(json, "role", health->role);
	vouch__lag_put(json, &health->lag, health->lag.not_replayed);
	if (health->reason[0] != '\0')
		field_text(json, "reason", health->reason);
	return json;
}

enum vouch_error_code vouch__metrics_take(struct vouch_call *call,
					  struct look *snapshot,
					  struct vouch_error *error)
{
	return snapshot_take(call, SNAPSHOT_ATTEMPTS, snapshot, error);
}

static void head(FILE *out, const char *name, const char *type,
		 const char *help)
{
	(void)fprintf(out,
		      "# HELP replication_%s %s\n# TYPE replication_%s %s\n",
		      name, help, name, type);
}

static void one(FILE *out, const struct look *snapshot, const char *name,
		const char *type, const char *help, int64_t value)
{
	head(out, name, type, help);
	/* Not known is not zero. */
	if (value >= 0)
		(void)fprintf(out,
			      "replication_%s{cluster=\"%s\"} %" PRId64 "\n",
			      name, snapshot->config->name, value);
}

static uint64_t denied_by(const struct vouch_attempt_counts *tally,
			  uint32_t rule)
{
	for (uint32_t i = 0; i < tally->rule_count; i++)
		if (tally->by_rule[i].rule == rule)
			return tally->by_rule[i].count;
	return 0;
}

/* Every rule is listed from the start, so that its first veto is an increase.
 */
static void denied_write(FILE *out, const struct look *snapshot,
			 const struct vouch_attempt_counts *tally)
{
	uint64_t rest = tally->denied;

	head(out, "promotion_denied_total", "counter",
	     "Promotions vetoed on this node, by the deciding rule.");
	VOUCH_EACH (rule, vouch__rules, vouch__rule_count) {
		uint64_t count = denied_by(tally, rule->id);

		if (rule->kind != VOUCH_RULE_REQUIRED)
			continue;
		rest -= count;
		(void)fprintf(
			out,
			"replication_promotion_denied_total{cluster=\"%s\","
			"rule=\"%d\",invariant=\"%s\"} %" PRIu64 "\n",
			snapshot->config->name, rule->id, rule->invariant,
			count);
	}
	(void)fprintf(out,
		      "replication_promotion_denied_total{cluster=\"%s\","
		      "rule=\"unknown\",invariant=\"unknown\"} %" PRIu64 "\n",
		      snapshot->config->name, rest);
}

static void primary_write(FILE *out, const struct look *snapshot,
			  const struct vouch_holding *holding)
{
	const struct vouch_config *config = snapshot->config;

	head(out, "current_primary", "gauge",
	     "1 for the node that is the primary, as seen from this node.");
	VOUCH_EACH (member, config->members, config->member_count)
		(void)fprintf(out,
			      "replication_current_primary{cluster=\"%s\","
			      "node=\"%s\"} %d\n",
			      config->name, member->name,
			      strcmp(member->name, holding->holder) == 0);
}

/* Only standbys that respond are listed, and an unknown lag is left out. */
static void lag_write(FILE *out, const struct look *snapshot, const char *name,
		      const char *help, int is_replayed)
{
	const struct vouch_config *config = snapshot->config;

	head(out, name, "gauge", help);
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_lag lag = snapshot_lag(snapshot, i);
		int64_t bytes =
			is_replayed ? lag.not_replayed : lag.not_received;

		if (snapshot->probes[i].in_recovery == VOUCH_YES && bytes >= 0)
			(void)fprintf(
				out,
				"replication_%s{cluster=\"%s\",node=\"%s\"} "
				"%" PRId64 "\n",
				name, config->name, config->members[i].name,
				bytes);
	}
}

static void losses_write(FILE *out, const struct look *snapshot)
{
	const struct vouch_loss *last = &snapshot->last_loss;
	struct tm at = { 0 };

	one(out, snapshot, "signed_loss_total", "counter",
	    "Number of times that an operator accepted data loss, on any "
	    "node.",
	    snapshot->loss_count);
	one(out, snapshot, "signed_loss_timestamp_seconds", "gauge",
	    "Unix time at which data loss was last accepted.",
	    strptime(last->signed_at, "%Y-%m-%dT%H:%M:%SZ", &at) ? timegm(&at)
								 : -1);
	one(out, snapshot, "signed_loss_bound_seconds", "gauge",
	    "Upper bound of the last accepted data loss, in seconds of "
	    "commits.",
	    last->bound == VOUCH_BOUND_PROVEN
		    ? (int64_t)((last->at_most_ms + 999) / 1000)
		    : -1);
}

/* The crashing statement is left out, because it may contain users' data. */
static void findings_write(FILE *out, const struct look *snapshot)
{
	one(out, snapshot, "primary_crashes_total", "counter",
	    "Crashes of PostgreSQL on this node while it was the primary.",
	    (int64_t)snapshot->crashes[snapshot->here].total);
	VOUCH_EACH (row, finding_rows, finding_row_count) {
		if (row->metric)
			one(out, snapshot, row->metric, "gauge", row->help,
			    finding_is_local(row, snapshot, NULL));
	}
}

static void modules_write(FILE *out, const struct look *snapshot)
{
	int count = 0;

	VOUCH_EACH (module, snapshot->modules, snapshot->config->member_count)
		count += module->status == VOUCH_MODULE_OFF ||
			 module->status == VOUCH_MODULE_DEGRADED;
	one(out, snapshot, "servers_without_module", "gauge",
	    "Servers that lack the server module, although it is on. To load "
	    "it, run: vouch restart",
	    snapshot->config->loads_module ? count : -1);
}

static void wraparound_write(FILE *out, const struct look *snapshot)
{
	one(out, snapshot, "transaction_ids_left", "gauge",
	    "Transaction IDs that the primary can assign before it rejects "
	    "writes.",
	    vouch__pg_ids_left(&snapshot->wraparound, VOUCH_PG_XIDS));
	one(out, snapshot, "multixact_ids_left", "gauge",
	    "Multixact IDs that the primary can still assign.",
	    vouch__pg_ids_left(&snapshot->wraparound, VOUCH_PG_MULTIXACTS));
	head(out, "wraparound_cause", "gauge",
	     "1 for the kind of object that holds VACUUM back on the primary.");
	if (snapshot->wraparound.primary)
		(void)fprintf(out,
			      "replication_wraparound_cause{cluster=\"%s\","
			      "cause=\"%s\"} 1\n",
			      snapshot->config->name,
			      wraparound_cause(snapshot));
}

static void policies_write(FILE *out, const struct look *snapshot)
{
	one(out, snapshot, "policy_lowered_total", "counter",
	    "Times that the policy lowered the contract on this node.",
	    (int64_t)snapshot->policy.lowered);
	one(out, snapshot, "policy_raised_total", "counter",
	    "Times that the policy raised the contract on this node.",
	    (int64_t)snapshot->policy.raised);
	one(out, snapshot, "policy_rejoined_total", "counter",
	    "Times that the policy rejoined this node.",
	    (int64_t)snapshot->policy.rejoined);
	one(out, snapshot, "policy_revoked_total", "counter",
	    "Times that the policy narrowed the synchronous set on this node.",
	    (int64_t)snapshot->policy.revoked);
	one(out, snapshot, "policy_returned_total", "counter",
	    "Times that the policy restored a synchronous standby on this "
	    "node.",
	    (int64_t)snapshot->policy.returned);
}

static void sites_write(FILE *out, const struct look *snapshot,
			const struct site_view *view)
{
	one(out, snapshot, "site_follows", "gauge",
	    "1 if this node is at the standby site.",
	    view ? site_follows(view) : -1);
	one(out, snapshot, "site_other_nodes", "gauge",
	    "Number of nodes at the other site that respond.",
	    view ? (int64_t)site_others_answering(view) : -1);
	one(out, snapshot, "site_other_primary", "gauge",
	    "1 if a node at the other site accepts writes.",
	    view ? site_other_primary(view) < view->both.member_count : -1);
	one(out, snapshot, "site_lag_bytes", "gauge",
	    "Bytes of the primary's WAL that the standby site has not "
	    "received.",
	    view ? site_lag(view) : -1);
}

void vouch__metrics_write(const struct look *snapshot, FILE *out)
{
	const struct vouch_attempt_counts *tally = &snapshot->attempts;
	struct vouch_holding holding;

	vouch__holding_tell(snapshot->config, snapshot->grants,
			    snapshot->grant_count, snapshot->probes, &holding);

	one(out, snapshot, "promotion_requests_total", "counter",
	    "Promotions requested on this node.", (int64_t)tally->requests);
	one(out, snapshot, "promotion_success_total", "counter",
	    "Promotions that succeeded on this node.",
	    (int64_t)tally->succeeded);
	denied_write(out, snapshot, tally);
	one(out, snapshot, "promotion_crash_abort_total", "counter",
	    "Promotions on this node that a crash interrupted.",
	    (int64_t)tally->crash_aborted);
	one(out, snapshot, "promotion_failed_total", "counter",
	    "Promotions on this node that failed with an error.",
	    (int64_t)tally->failed);
	one(out, snapshot, "promotion_rejected_total", "counter",
	    "Promotion requests on this node that were rejected without a "
	    "decision.",
	    (int64_t)tally->rejected);
	findings_write(out, snapshot);
	modules_write(out, snapshot);
	wraparound_write(out, snapshot);
	policies_write(out, snapshot);
	losses_write(out, snapshot);
	sites_write(out, snapshot, snapshot->sites);
	primary_write(out, snapshot, &holding);
	lag_write(out, snapshot, "lag_bytes",
		  "Bytes of the primary's WAL that a standby has not "
		  "replayed yet.",
		  1);
	lag_write(out, snapshot, "not_received_bytes",
		  "Bytes of WAL that a standby has not received yet.", 0);
	one(out, snapshot, "current_epoch", "gauge",
	    "Epoch of the primary. Each promotion raises the epoch.",
	    holding.epoch ? (int64_t)holding.epoch : -1);
	one(out, snapshot, "promotion_in_progress", "gauge",
	    "1 while the last promotion request on this node has no outcome "
	    "yet.",
	    tally->in_progress);
	one(out, snapshot, "promotion_validation_duration_ms", "gauge",
	    "Duration of the last promotion decision on this node, including "
	    "the collection of evidence.",
	    tally->validation_ms);
	one(out, snapshot, "promotion_transition_duration_ms", "gauge",
	    "Duration of the last promotion of this node, after the decision.",
	    tally->transition_ms);
}
