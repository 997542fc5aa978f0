/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "diagnosis/sites/site_view.h"

#include <time.h>

#include "authority/site_handover.h"
#include "common/json.h"
#include "diagnosis/member_state.h"
#include "kernel/proof/proof_site_order.h"
#include "summary/phrases.h"

#define FROM "sites"
#define say(...) vouch__summary_say(summary, FROM, __VA_ARGS__)

enum { PART_SIZE = 48, FAR_BEHIND = 64 << 20 };

static const char *size_text(uint64_t bytes, char text[PART_SIZE])
{
	if (bytes >> 20 > 0)
		(void)snprintf(text, PART_SIZE, "%" PRIu64 " MB", bytes >> 20);
	else
		(void)snprintf(text, PART_SIZE, "%" PRIu64 " kB",
			       (bytes + 1023) >> 10);
	return text;
}

static const char *time_text(uint64_t ms, char text[PART_SIZE])
{
	const time_t when = (time_t)(ms / 1000);
	struct tm local = { 0 };

	(void)localtime_r(&when, &local);
	(void)strftime(text, PART_SIZE,
		       time(NULL) - when < 43200 ? "%T" : "%F %T", &local);
	return text;
}

static const char *name_of(const struct site_view *view, uint32_t node)
{
	return view->both.members[node].name;
}

void site_known_describe(const struct site_view *view, uint64_t written_ms,
			 struct vouch_summary *summary)
{
	const uint32_t best = site_furthest(view, 0);
	const uint64_t own =
		best < view->own_count ? view->answers[best].position : 0;
	char when[PART_SIZE], size[PART_SIZE];

	if (view->seen.at_ms == 0)
		say("%s has never seen a primary at site %s.", view->both.node,
		    view->sites.other);
	else if (view->seen.position > own && own != 0)
		say("At %s, the primary %s was %s of WAL ahead of this site, "
		    "and it may have written more since.",
		    time_text(view->seen.at_ms, when), view->seen.primary,
		    size_text(view->seen.position - own, size));
	else
		say("This site has all the WAL that the primary %s had at %s. "
		    "Later commits may be missing.",
		    view->seen.primary, time_text(view->seen.at_ms, when));
	if (written_ms != 0)
		say("The last commit that this site has was made at %s, by the "
		    "clock of site %s.",
		    time_text(written_ms, when), view->sites.other);
}

static void situation_begin(struct vouch_summary *summary, const char *name)
{
	memset(summary, 0, sizeof(*summary));
	VOUCH_PRINT(summary->situation, "%s", name);
}

/* Lists the nodes of the standby site that receive no WAL. */
static void idle_find(const struct site_view *view,
		      struct vouch_name_list *idle)
{
	const int own = site_follows(view);

	idle->count = 0;
	for (uint32_t i = own ? 0 : view->own_count;
	     i < (own ? view->own_count : view->both.member_count); i++)
		if (!view->answers[i].notice.streams)
			vouch__name_list_add(idle, name_of(view, i));
}

int site_trouble_describe(const struct site_view *view,
			  char text[VOUCH_SENTENCE_SIZE])
{
	const char *follower =
		site_follows(view) ? view->sites.own : view->sites.other;
	char names[VOUCH_PHRASE_SIZE], size[PART_SIZE];
	struct vouch_name_list idle;

	idle_find(view, &idle);
	vouch__name_list_join(&idle, "and", names);
	text[0] = '\0';
	if (vouch__site_is_disputed(&view->facts))
		(void)snprintf(text, VOUCH_SENTENCE_SIZE,
			       "Sites %s and %s have diverged, and no operator "
			       "has confirmed which site to keep.",
			       view->sites.own, view->sites.other);
	else if (site_others_answering(view) == 0)
		(void)snprintf(text, VOUCH_SENTENCE_SIZE,
			       "Site %s is unreachable, so %s receives no new "
			       "commits.",
			       view->sites.other,
			       site_follows(view) ? "this site" : "that site");
	else if (idle.count > 0)
		(void)snprintf(text, VOUCH_SENTENCE_SIZE,
			       "%.200s at site %s receive%s no WAL.", names,
			       follower, idle.count == 1 ? "s" : "");
	else if (site_lag(view) > FAR_BEHIND)
		(void)snprintf(text, VOUCH_SENTENCE_SIZE,
			       "Site %s is %s behind.", follower,
			       size_text((uint64_t)site_lag(view), size));
	return text[0] != '\0';
}

static void following_describe(const struct site_view *view,
			       const uint8_t *parted,
			       struct vouch_summary *summary)
{
	char trouble[VOUCH_SENTENCE_SIZE];

	situation_begin(summary, "site-follows");
	say("%s at site %s is the primary. This site (%s) is the standby site.",
	    name_of(view, site_other_primary(view)), view->sites.other,
	    view->sites.own);
	for (uint32_t i = 0; i < view->own_count; i++) {
		if (!parted[i])
			continue;
		VOUCH_PRINT(summary->situation, "site-diverged");
		say("%s has diverged: it has commits that site %s lacks, and "
		    "serves no reads.",
		    name_of(view, i), view->sites.other);
		say("To save those commits to files and discard them, run on "
		    "%s:",
		    name_of(view, i));
		vouch__summary_type(summary, name_of(view, i), "vouch rejoin");
		return;
	}
	if (!site_trouble_describe(view, trouble)) {
		say("No node of this site is promoted unless an operator moves "
		    "the primary here or accepts data loss.");
		return;
	}
	VOUCH_PRINT(summary->situation, "site-behind");
	say("%s", trouble);
	say("If this lasts longer than a minute, run:");
	vouch__summary_type(summary, "", "vouch doctor");
}

/* Returns false if no server of the other site refuses. */
static int refusal_describe(const struct site_view *view,
			    struct vouch_summary *summary)
{
	const uint32_t node = site_other_refusing(view);

	if (node == view->both.member_count)
		return 0;
	say("Site %s is not powered off: PostgreSQL on %s is running, but "
	    "rejects queries from %s.",
	    view->sites.other, name_of(view, node), view->both.node);
	say("To continue without site %s, power that site off first.",
	    view->sites.other);
	say("A primary may be running at that site. To see the cause, run:");
	vouch__summary_type(summary, "", "vouch doctor");
	return 1;
}

static void silent_describe(const struct site_view *view,
			    struct vouch_summary *summary)
{
	const uint32_t best = site_furthest(view, 0);
	const char *node =
		best < view->own_count ? name_of(view, best) : view->both.node;

	situation_begin(summary, "site-silent");
	if (refusal_describe(view, summary))
		return;
	say("This site (%s) has no primary, and site %s is unreachable. The "
	    "primary may still be running there.",
	    view->sites.own, view->sites.other);
	site_known_describe(view, 0, summary);
	say("Check site %s first. If that site is powered off and will stay "
	    "off, run on %s:",
	    view->sites.other, node);
	vouch__summary_type(summary, node, "vouch site lost %s",
			    view->sites.other);
}

/* No confirmation names the other site's branch. */
static void dispute_describe(const struct site_view *view,
			     struct vouch_summary *summary)
{
	const uint32_t none = view->both.member_count,
		       own = site_own_primary(view),
		       other = site_other_primary(view);
	const char *here = view->sites.own, *there = view->sites.other;
	const char *kept = other < none ? there : here,
		   *lost = other < none ? here : there;
	const char *node =
		other < none ? name_of(view, other) : view->both.node;

	situation_begin(summary, "site-branches");
	if (own < none || other < none)
		say("%s at site %s is the primary, but sites %s and %s have "
		    "diverged.",
		    name_of(view, own < none ? own : other), kept, here, there);
	else
		say("There is no primary: sites %s and %s have diverged.", here,
		    there);
	say("The sites continued independently, and each site may have commits "
	    "that the other site lacks.");
	if (own < none || other < none)
		say("To keep site %s, power off site %s. Then, at site %s, "
		    "run: vouch site lost %s",
		    lost, kept, lost, kept);
	else
		say("To keep site %s, on one of its nodes, run: vouch site "
		    "lost %s",
		    lost, kept);
	say("To keep site %s, and accept the loss of the commits that only "
	    "site %s has, run on %s:",
	    kept, lost, node);
	vouch__summary_type(summary, node, "vouch site lost %s", lost);
}

/* Returns true if a pushed CIB has removed the seal, and no node offers it. */
static int lost_seal_describe(const struct site_view *view,
			      struct vouch_summary *summary)
{
	const struct vouch_site_notice *published = NULL;

	VOUCH_EACH (answer, view->answers, view->both.member_count) {
		if (answer->notice.seal_epoch != 0)
			return 0;
		if (answer->notice.lacks_seal)
			published = &answer->notice;
	}
	if (!published)
		return 0;
	say("Only the last primary of site %s can still have the seal. To "
	    "continue the move, have Pacemaker start PostgreSQL on all nodes "
	    "of that site.",
	    published->site);
	say("If that is impossible or does not help, power off site %s. Then "
	    "run on %s:",
	    published->other, published->node);
	vouch__summary_type(summary, published->node, "vouch site lost %s",
			    published->other);
	return 1;
}

/* Both sites follow: the seal is on its way, or in a file. */
static void between_describe(const struct site_view *view,
			     struct vouch_summary *summary)
{
	const int is_ours = !vouch__site_seal_is_due(&view->facts);

	situation_begin(summary, "site-moving");
	say("There is no primary: site %s has handed the database over, and "
	    "site %s has not taken over yet.",
	    is_ours ? view->sites.own : view->sites.other,
	    is_ours ? view->sites.other : view->sites.own);
	if (lost_seal_describe(view, summary))
		return;
	for (uint32_t i = 0; i < view->both.member_count && summary->count == 1;
	     i++)
		if (view->answers[i].notice.hindrance[0] != '\0')
			say("%s reports: %s.", name_of(view, i),
			    view->answers[i].notice.hindrance);
	if (view->facts.own.cession != VOUCH_CESSION_SEALED && is_ours) {
		say("Neither site has a seal. To continue with this site, "
		    "run:");
		vouch__summary_type(summary, "", "vouch site lost %s",
				    view->sites.other);
		return;
	}
	say("To complete the move, run:");
	vouch__summary_type(summary, "", "vouch site move %s",
			    is_ours ? view->sites.other : view->sites.own);
}

static void unsure_describe(const struct site_view *view,
			    struct vouch_summary *summary)
{
	situation_begin(summary, "site-unsure");
	say("This site (%s) has no primary: it was down, and site %s may have "
	    "taken over in the meantime.",
	    view->sites.own, view->sites.other);
	if (site_others_answering(view) > 0) {
		say("vouch is querying site %s. If this lasts longer than a "
		    "minute, run vouch status at that site.",
		    view->sites.other);
		return;
	}
	if (refusal_describe(view, summary))
		return;
	say("Site %s is unreachable. When that site responds, vouch continues "
	    "automatically.",
	    view->sites.other);
	say("If you know that the other site is powered off, or did not take "
	    "over, run:");
	vouch__summary_type(summary, "", "vouch site lost %s",
			    view->sites.other);
}

/* Rule 763. */
static void forgetful_describe(const struct site_view *view,
			       struct vouch_summary *summary)
{
	vouch__summary_also(summary, FROM,
			    "an offline or reinstalled node of this site may "
			    "have been the primary, so the sites cannot agree "
			    "on the next primary.");
	if (view->facts.witnesses.online < view->own_count)
		vouch__summary_also(summary, FROM,
				    "Start Pacemaker on all nodes of site %s.",
				    view->sites.own);
	else
		vouch__summary_also(summary, FROM,
				    "If this lasts, power off one site, and "
				    "run 'vouch site lost' at the other site.");
}

void site_situation_describe(const struct site_view *view,
			     const uint8_t *parted,
			     struct vouch_summary *summary)
{
	const uint32_t none = view->both.member_count,
		       own = site_own_primary(view),
		       other = site_other_primary(view);
	char trouble[VOUCH_SENTENCE_SIZE];
	const struct vouch_sites_facts *facts = &view->facts;

	if (own < none && other < none) {
		situation_begin(summary, "two-sites-write");
		say("Split brain: %s at site %s and %s at site %s both accept "
		    "writes.",
		    name_of(view, own), view->sites.own, name_of(view, other),
		    view->sites.other);
		say("At least one of the two primaries is demoted within one "
		    "monitor interval. Keep clients away from both.");
	} else if (vouch__site_is_disputed(facts)) {
		dispute_describe(view, summary);
	} else if (!site_follows(view) && own == none &&
		   facts->sure != VOUCH_YES &&
		   facts->sure_nearby != VOUCH_YES) {
		unsure_describe(view, summary);
	} else if (!site_follows(view)) {
		if (own < none && site_trouble_describe(view, trouble))
			vouch__summary_also(summary, FROM, "%s", trouble);
	} else if (own < none) {
		situation_begin(summary, "site-writes");
		say("%s accepts writes, although this site (%s) has handed the "
		    "database over to site %s.",
		    name_of(view, own), view->sites.own, view->sites.other);
		say("Pacemaker demotes that server automatically. Anything "
		    "that clients write to it now may be lost.");
	} else if (other < none) {
		following_describe(view, parted, summary);
	} else if (site_others_answering(view) == 0) {
		silent_describe(view, summary);
	} else if (facts->other.role == VOUCH_SITE_UNKNOWN ||
		   (facts->other.role == VOUCH_SITE_HOLDS &&
		    vouch__site_supersedes(&facts->other, &facts->own))) {
		situation_begin(summary, "site-waits");
		say("There is no primary: site %s is the primary site, but has "
		    "not promoted a node.",
		    view->sites.other);
		say("To see why, run on %s:",
		    name_of(view, site_furthest(view, 1)));
		vouch__summary_type(summary,
				    name_of(view, site_furthest(view, 1)),
				    "vouch status");
	} else {
		between_describe(view, summary);
	}
	VOUCH_EACH (answer, view->answers, view->own_count) {
		if (!answer->is_recent || !answer->notice.is_confirming)
			continue;
		vouch__summary_also(summary, FROM,
				    "'vouch site lost' is unfinished at this "
				    "site.");
		break;
	}
	if (!vouch__site_remembers(facts))
		forgetful_describe(view, summary);
}

static void state_text(const struct site_view *view, uint32_t node,
		       char text[VOUCH_CELL_SIZE])
{
	const struct vouch_site_answer *answer = &view->answers[node];

	if (answer->notice.streams && answer->notice.source[0] != '\0')
		(void)snprintf(text, VOUCH_CELL_SIZE, "streaming from %s",
			       answer->notice.source);
	else
		(void)snprintf(text, VOUCH_CELL_SIZE, "%s",
			       !answer->answers		? "not responding"
			       : answer->is_writable	? "accepts writes"
			       : !answer->has_notice	? "running"
			       : answer->notice.streams ? "streaming"
							: "not receiving WAL");
}

void site_table(const struct site_view *view, const uint8_t *parted,
		struct json_object *table)
{
	VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, "node", "site", "role",
			"state", "behind");
	for (uint32_t i = site_follows(view) ? 0 : view->own_count;
	     i < view->both.member_count; i++) {
		const struct vouch_site_answer *answer = &view->answers[i];
		const int is_own = i < view->own_count;
		const char *role = answer->is_writable ? "primary"
				   : answer->answers   ? "standby"
						       : "-";
		char state[VOUCH_CELL_SIZE], lag[VOUCH_CELL_SIZE];

		state_text(view, i, state);
		VOUCH_TABLE_ROW(
			table,
			answer->is_writable || answer->notice.streams
				? VOUCH_TONE_GOOD
				: VOUCH_TONE_BAD,
			name_of(view, i),
			is_own ? view->sites.own : view->sites.other, role,
			is_own && parted[i] ? "diverged, serves no reads"
					    : state,
			site_behind(view, i) < 0
				? "-"
				: size_text((uint64_t)site_behind(view, i),
					    lag));
	}
}

struct json_object *site_json(const struct site_view *view)
{
	struct json_object *json = json_object_new_object(),
			   *nodes = json_object_new_array();

	field_text(json, "name", view->sites.own);
	field_flag(json, "follows", site_follows(view));
	field_text(json, "other", view->sites.other);
	field_json(json, "lag_bytes", vouch__bytes_json(site_lag(view)));
	for (uint32_t i = 0; i < view->both.member_count; i++) {
		const struct vouch_site_answer *answer = &view->answers[i];
		const char *source = answer->notice.source;
		struct json_object *node = json_object_new_object();

		field_text(node, "name", name_of(view, i));
		field_text(node, "site",
			   i < view->own_count ? view->sites.own
					       : view->sites.other);
		field_flag(node, "answers", answer->answers);
		field_flag(node, "writable", answer->is_writable);
		field_flag(node, "streams", answer->notice.streams);
		field_text(node, "source", source[0] ? source : NULL);
		field_json(node, "not_received_bytes",
			   vouch__bytes_json(site_behind(view, i)));
		(void)json_object_array_add(nodes, node);
	}
	field_json(json, "nodes", nodes);
	return json;
}
