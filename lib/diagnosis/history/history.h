/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The history of the cluster, from all sources that this node can query, and
 * the filter that selects its records. */
#ifndef VOUCH_DIAGNOSIS_HISTORY_HISTORY_H
#define VOUCH_DIAGNOSIS_HISTORY_HISTORY_H

#include <json-c/json.h>
#include <time.h>

#include "call/call.h"
#include "records/events/cluster_history.h"

struct history_filter {
	char since[VOUCH_CLOCK_SIZE]; /* as records have it; "": any */
	char until[VOUCH_CLOCK_SIZE];
	const char *outcome; /* NULL: any, as the next one */
	const char *about;   /* a node */
	unsigned int rule;   /* 0: any */
	unsigned int limit;
	int alerts; /* those as well */
	int omits_amendments; /* and vouch's own steps */
};

enum { HISTORY_LIMIT = 100 };

/* "2031-01-31T23:59:59Z", with an offset, without seconds, a day alone (both
 * in UTC), "2031-01-31 23:59:59" in local time, as a history prints it, or "2h", "30m",
 * "7d" before `now`. VOUCH_E_ARGUMENT, *text as it was, for anything else. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_time_parse(const char *typed, time_t now, char text[VOUCH_CLOCK_SIZE],
		   struct vouch_error *error);
/* One of those that vouch__history_outcome() gives. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_outcome_check(const char *typed, struct vouch_error *error);
/* Is it one of a grant's? NULL: no. */
int vouch__history_outcome_is_grant(const char *outcome);
/* A rule's number or name. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_rule_parse(const char *typed, unsigned int *rule,
		   struct vouch_error *error);
/* 1..99999999, in digits only. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_limit_parse(const char *typed, unsigned int *limit,
		    struct vouch_error *error);

/* Does anything but the number limit what is shown? */
int vouch__history_filter_is_set(const struct history_filter *filter);
/* `node`: whose journal it is. A record whose time is unknown may be of any. */
int vouch__history_filter_has(const struct history_filter *filter, const char *node,
		       struct json_object *record);

int vouch__history_is_grant(struct json_object *record);
/* What Pacemaker told of fencing or membership. */
int vouch__history_is_alert(struct json_object *record);
/* How an attempt ended; of a grant: granted, held, disowned or void. */
const char *vouch__history_outcome(struct json_object *record);

/* The newest that the filter lets through, oldest first; `list` is the caller's
 * in any case. A cluster or a server that does not answer is none of the
 * sources then. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_gather(struct vouch_call *call, const struct history_filter *filter,
	       struct vouch_happenings *list, struct vouch_error *error);

/* Keeps only vouch's own steps that led to that attempt, and with `with_later`
 * those after it. Returns their number. */
uint32_t vouch__history_steps_select(struct vouch_happenings *list,
				     const char *request, int with_later);

/* Returns the recorded facts of the promotion that began that epoch. */
struct vouch_loss_facts vouch__loss_facts_recall(struct vouch_call *call,
						 uint64_t epoch);
/* Returns the facts of a promotion that would replace the primary of that epoch
 * now, as far as this node's server shows them. */
struct vouch_loss_facts
vouch__loss_facts_predict(const struct vouch_config *config, uint64_t epoch);

#endif
