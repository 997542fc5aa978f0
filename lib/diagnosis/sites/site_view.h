/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A snapshot of both sites: this site's records, and each node's response. */
#ifndef VOUCH_DIAGNOSIS_SITES_SITE_VIEW_H
#define VOUCH_DIAGNOSIS_SITES_SITE_VIEW_H

#include "records/sites/sites.h"
#include "summary/report.h"
#include "summary/summary.h"

/* The other site's primary, as this node saw it last. */
struct site_seen {
	char primary[VOUCH_NAME_SIZE];
	uint64_t position, at_ms; /* by this node's clock */
	uint64_t epoch;		  /* the highest that the other site reported */
	uint64_t confirmed; /* the epoch of which this node saw that it is ceded
			       for good */
	uint32_t access; /* a checksum of what was written into pg_hba.conf */
	int testifies;	 /* 1: release 0.4.0 would otherwise become a witness */
};

struct site_view {
	struct vouch_sites sites;
	/* This site's members, and from own_count on the other one's. */
	struct vouch_config both;
	uint32_t own_count, here;
	struct vouch_site_standing standing;
	struct site_seen seen;
	struct vouch_site_answer answers[VOUCH_NODES_MAX]; /* by both.members */
	uint64_t doubted, generation;			   /* as in a notice */
	struct vouch_site_reports reports;
	/* Not 0: a notice is fresh only if it echoes this question's id. */
	uint64_t intent;
	struct vouch_sites_facts facts; /* of all the above */
};

/* Reads this node's records, and asks nobody. */
VOUCH_MUST_CHECK enum vouch_error_code
site_view_begin(const struct vouch_config *config, struct site_view *view,
		struct vouch_error *error);
/* Does the same for an empty view with the caller's view->sites. */
VOUCH_MUST_CHECK enum vouch_error_code
site_view_open(const struct vouch_config *config, struct site_view *view,
	       struct vouch_error *error);
/* Asks the nodes from `first` to before `end`, all at once. */
void site_view_ask(struct site_view *view, uint32_t first, uint32_t end,
		   struct vouch_deadline deadline);
/* Reads this site's grants, and derives the facts from them and the answers. */
VOUCH_MUST_CHECK enum vouch_error_code
site_view_finish(struct vouch_context *context, struct vouch_deadline deadline,
		 struct site_view *view, struct vouch_error *error);
/* Begins the view, queries every node, and finishes the view. */
VOUCH_MUST_CHECK enum vouch_error_code
site_view_take(struct vouch_context *context, struct vouch_deadline deadline,
	       struct site_view *view, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
site_seen_write(const struct vouch_config *config, const struct site_seen *seen,
		struct vouch_error *error);

/* Recomputes view->facts after a node was queried again. */
void site_view_facts(struct site_view *view);
/* These return an index into both.members, or their count if there is none:
 * each site's primary, and a site's node with the highest WAL position. */
uint32_t site_own_primary(const struct site_view *view);
uint32_t site_other_primary(const struct site_view *view);
uint32_t site_furthest(const struct site_view *view, int of_other);
/* The node of the other site that offers a seal which this site could take. */
uint32_t site_seal_reporter(const struct site_view *view);
/* A node of the other site whose server runs, and answers no query. */
uint32_t site_other_refusing(const struct site_view *view);
int site_is_requested_there(const struct site_view *view);
uint32_t site_others_answering(const struct site_view *view);
/* Returns how much of the primary's WAL the node has not received, or -1 if
 * that is unknown. */
int64_t site_behind(const struct site_view *view, uint32_t node);
/* The same for the standby site as a whole. */
int64_t site_lag(const struct site_view *view);

static inline int site_follows(const struct site_view *view)
{
	return view->standing.role == VOUCH_SITE_FOLLOWS;
}

/* --- signed notices ------------------------------------------------------- */

/*
 * A notice as a text: one line of JSON, and one with its HMAC-SHA-256. The key
 * is derived from the members' password, which the nodes of both sites have and
 * nobody else. It shows where a notice is from, and that nobody changed it
 * (P6-A1).
 */

enum { SITE_TEXT_SIZE = 16000 };

VOUCH_MUST_CHECK enum vouch_error_code
site_notice_sign(const struct vouch_config *config,
		 const struct vouch_site_notice *notice,
		 char text[SITE_TEXT_SIZE], struct vouch_error *error);
/* VOUCH_E_MALFORMED: it is no notice, or not signed with that key. Blanks and
 * line ends around the two lines do not matter. */
VOUCH_MUST_CHECK enum vouch_error_code
site_notice_read(const struct vouch_config *config, const char *text,
		 struct vouch_site_notice *notice, struct vouch_error *error);

/* --- reports -------------------------------------------------------------- */

/* What status, doctor and `vouch site lost` print about two sites. Nothing is
 * judged here. */

/* How far behind this site was, and when. `written_ms`: its last commit; 0: not
 * known. */
void site_known_describe(const struct site_view *view, uint64_t written_ms,
			 struct vouch_summary *summary);
/* Takes the place of the first lines where this site follows, or may have been
 * replaced. Else it adds what is wrong with the other site. `parted`: by this
 * site's members. */
void site_situation_describe(const struct site_view *view,
			     const uint8_t *parted,
			     struct vouch_summary *summary);
/* What is wrong between the sites, in one sentence; 0: nothing. */
int site_trouble_describe(const struct site_view *view,
			  char text[VOUCH_SENTENCE_SIZE]);
/* Lists the other site's nodes, and on a standby site also its own. */
void site_table(const struct site_view *view, const uint8_t *parted,
		struct json_object *table);
/* {"name", "follows", "other", "lag_bytes", "nodes": [...]}; the caller's. */
struct json_object *site_json(const struct site_view *view);

#endif
