/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Finds the smallest sets of changes that would lead to a permit, by size and
 * then in the order of the list, and describes each change. */
#include "explain/phrase.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "kernel/parts.h"

/* The search for the smallest sets: by size, then in the order of the list. */

struct search {
	const struct vouch_evidence *evidence;
	struct vouch_evidence *changed;
	struct vouch_verdict *verdict;
	struct vouch_remedies *remedies;
	uint32_t change_count;
	struct vouch_change changes[VOUCH_CHANGES_MAX];
	struct vouch_change set[VOUCH_REMEDY_SIZE];
};

/* An operator override adds nothing if the same operator's confirmation to the
 * fencer is sufficient. */
static int is_twin(const struct vouch_change *kept,
		   const struct vouch_change *change)
{
	if (kept->node != change->node)
		return 0;
	return kept->kind == change->kind ||
	       (kept->kind == VOUCH_CHANGE_CONFIRM &&
		change->kind == VOUCH_CHANGE_ASSERT);
}

static int set_is_said(const struct search *search, uint32_t size)
{
	uint32_t j;

	VOUCH_EACH (kept, search->remedies->sets, search->remedies->count) {
		for (j = 0; j < size; j++) {
			if (!is_twin(&kept->changes[j], &search->set[j]))
				break;
		}
		if (j == size)
			return 1;
	}
	return 0;
}

static int fits(const struct search *search, uint32_t size,
		const struct vouch_change *change)
{
	for (uint32_t i = 0; i < size; i++) {
		if (vouch__changes_exclude(&search->set[i], change))
			return 0;
	}
	return 1;
}

static void set_keep(struct search *search, uint32_t size)
{
	struct vouch_remedy *kept =
		&search->remedies->sets[search->remedies->count++];

	kept->count = size;
	memcpy(kept->changes, search->set, size * sizeof(search->set[0]));
}

static void set_try(struct search *search, uint32_t size)
{
	if (set_is_said(search, size))
		return;
	if (search->remedies->decisions >= VOUCH_REMEDY_DECISIONS) {
		search->remedies->complete = 0;
		return;
	}
	search->remedies->decisions++;
	vouch__changes_apply(search->evidence, search->set, size,
			     search->changed);
	vouch__decide(search->changed, search->verdict);
	if (search->verdict->permitted == 1)
		set_keep(search, size);
}

/* Collecting again is part of every change: where it is enough by itself,
 * nothing else is needed. */
static int is_trivial(const struct search *search)
{
	return search->remedies->count > 0 &&
	       search->remedies->sets[0].changes[0].kind ==
		       VOUCH_CHANGE_COLLECT;
}

static int is_over(const struct search *search)
{
	return search->remedies->count == VOUCH_REMEDIES_MAX ||
	       !search->remedies->complete || is_trivial(search);
}

/* Every set of `wanted` changes that begins with the `size` chosen. The depth
 * is VOUCH_REMEDY_SIZE at most. */
static void sets_walk(struct search *search, uint32_t from, uint32_t size,
		      uint32_t wanted)
{
	if (size == wanted) {
		set_try(search, size);
		return;
	}
	for (uint32_t i = from; i < search->change_count && !is_over(search);
	     i++) {
		if (!fits(search, size, &search->changes[i]))
			continue;
		search->set[size] = search->changes[i];
		sets_walk(search, i + 1, size + 1, wanted);
	}
}

void vouch__remedies_find(const struct vouch_evidence *evidence,
			  struct vouch_evidence *changed,
			  struct vouch_verdict *verdict,
			  struct vouch_remedies *remedies)
{
	struct search search;

	search.evidence = evidence;
	search.changed = changed;
	search.verdict = verdict;
	search.remedies = remedies;
	search.change_count = vouch__changes_list(evidence, search.changes);
	remedies->count = 0;
	remedies->decisions = 0;
	remedies->complete = 1;
	for (uint32_t size = 1; size <= VOUCH_REMEDY_SIZE; size++) {
		sets_walk(&search, 0, 0, size);
		if (remedies->count > 0 || !remedies->complete)
			return;
	}
}

/* The description of a change, and the command to run if one command makes
 * it. */

enum { COMMAND_SIZE = 256 };

/* @n is the node, @c the candidate, @o where to ask for a fencing, @r the
 * resource. */
static const struct {
	const char *text;
	const char *managed; /* command where Pacemaker runs */
	const char *alone;   /* ... and where nothing does */
} words[] = {
	[VOUCH_CHANGE_COLLECT] = { "the evidence is collected again while the "
				   "cluster is stable",
				   "run: crm_resource --cleanup --resource @r "
				   "--node @c",
				   "on @c, run: vouch promote" },
	[VOUCH_CHANGE_VIEW] = { "the cluster manager on @c responds", "", "" },
	[VOUCH_CHANGE_REQUEST] = { "the request has an id and an origin", "",
				   "" },
	[VOUCH_CHANGE_AUTHORIZE] = { "an operator authorizes the promotion",
				     "run: vouch authorize @c --reason=TEXT",
				     "on @c, run: vouch promote" },
	[VOUCH_CHANGE_QUORUM] = { "enough nodes join for quorum", "", "" },
	[VOUCH_CHANGE_FENCING] = { "fencing is enabled, with working fence "
				   "devices (if "
				   "fencing-enabled is set, change that "
				   "property instead)",
				   "run: crm_attribute --type crm_config "
				   "--name stonith-enabled "
				   "--update true",
				   "" },
	[VOUCH_CHANGE_FENCER] = { "the fencer on @c responds", "", "" },
	[VOUCH_CHANGE_ATTEMPT] = { "the promotion in progress on @n finishes",
				   "", "" },
	[VOUCH_CHANGE_OPERATION] = { "the pending operation on @n finishes", "",
				     "" },
	[VOUCH_CHANGE_READ] = { "@n has read its local WAL to the end", "",
				"" },
	[VOUCH_CHANGE_RESUME] = { "WAL replay is resumed on @n",
				  "on @n, run: psql -c 'SELECT "
				  "pg_wal_replay_resume()'",
				  "on @n, run: psql -c 'SELECT "
				  "pg_wal_replay_resume()'" },
	[VOUCH_CHANGE_REPLAY] = { "@n has replayed its WAL", "", "" },
	[VOUCH_CHANGE_JOIN] = { "@n is an online, clean member of the cluster",
				"", "" },
	[VOUCH_CHANGE_RESTART] = { "the resource agent restarts the server on "
				   "@n",
				   "run: crm_resource --restart --resource @r "
				   "--node @n",
				   "" },
	[VOUCH_CHANGE_ANSWER] = { "@n responds as a standby", "", "" },
	[VOUCH_CHANGE_DEMOTE] = { "the server on @n is demoted to a standby",
				  "", "" },
	[VOUCH_CHANGE_STOP] = { "the server on @n is stopped", "", "" },
	[VOUCH_CHANGE_FENCE] = { "a fence device powers @n off",
				 "on @o, run: stonith_admin --fence @n", "" },
	[VOUCH_CHANGE_CONFIRM] = { "an operator who knows that @n is powered "
				   "off confirms its "
				   "fencing",
				   "run: stonith_admin --confirm @n", "" },
	[VOUCH_CHANGE_ASSERT] = { "an operator who knows that @n is powered "
				  "off asserts that "
				  "it is down",
				  "run: vouch assert-down @n --reason=TEXT",
				  "on @c, run: vouch promote --assert-down=@n "
				  "--reason=TEXT" },
	[VOUCH_CHANGE_VOID] = { "@n reports that its promotion never happened",
				"", "" },
	[VOUCH_CHANGE_WATCHDOG] = { "watchdog fencing is accepted",
				    "run: crm_resource --resource @r "
				    "--set-parameter watchdog "
				    "--parameter-value accept",
				    "" },
	[VOUCH_CHANGE_TEXT_ORDER] = { "an operator accepts the different "
				      "collation version, and "
				      "runs 'reindexdb --all' on @c right "
				      "after the promotion",
				      "run: crm_resource --resource @r "
				      "--set-parameter text_order "
				      "--parameter-value accept",
				      "" },
	[VOUCH_CHANGE_CLASS] = { "@n is a full cluster node", "", "" },
	[VOUCH_CHANGE_PROMOTE] = { "promote @n instead", "",
				   "on @n, run: vouch promote" },
	[VOUCH_CHANGE_DOWN] = { "@n is unreachable and unclean", "", "" },
	[VOUCH_CHANGE_QUORUM_LOST] = { "the partition has no quorum", "", "" },
};

/* Where a fencing of the node is on record that no known machine carried out,
 * one more of the same kind would prove no more. */
static const char fence_by_another[] =
	"@n is fenced by a device that is known to cut the power, or "
	"power_fencing lists its fence agent";
static const char check_devices[] = "to check the devices, run: vouch doctor";

static int fencing_is_unsure(const struct vouch_evidence *evidence,
			     const struct vouch_change *change)
{
	if (change->kind != VOUCH_CHANGE_FENCE)
		return 0;
	VOUCH_EACH (entry, evidence->fencing.entries, evidence->fencing.count) {
		if (entry->node == change->node &&
		    entry->state == VOUCH_FENCING_SUCCEEDED &&
		    vouch__fencing_executor(evidence, entry) ==
			    VOUCH_EXECUTOR_UNKNOWN)
			return 1;
	}
	return 0;
}
/* Where it answers, but its configuration lacks records. */
static const struct {
	const char *text;
	const char *command;
} replaced = {
	"the grants that the CIB lacks are restored, by an operator or by "
	"starting PostgreSQL on the last primary",
	"for details, on @c, run: vouch doctor"
};

/* Commands are there to be copied into a shell, so only names that a shell
 * takes as they are get into one. */
static const char *if_plain(const char *name)
{
	return name[0] != '\0' && name[0] != '-' &&
			       vouch__consists_of(name,
						  VOUCH_ALPHANUMERIC "._-")
		       ? name
		       : NULL;
}

void vouch__phrase_change(const struct vouch_evidence *evidence,
			  const struct vouch_change *change, char *text,
			  size_t size)
{
	const char *node = "", *candidate = "", *origin = "";
	const char *what = words[change->kind].text;
	const char *how = vouch__managed(evidence) ? words[change->kind].managed
						   : words[change->kind].alone;
	char command[COMMAND_SIZE];

	if (change->node < evidence->node_count)
		node = evidence->nodes[change->node].name;
	if (evidence->request.candidate < evidence->node_count) {
		origin = vouch__fencing_origin(evidence, change->node);
		candidate = evidence->nodes[evidence->request.candidate].name;
	}
	if (change->kind == VOUCH_CHANGE_VIEW &&
	    evidence->after.condition == VOUCH_CONTRADICTORY) {
		what = replaced.text;
		how = replaced.command;
	} else if (fencing_is_unsure(evidence, change)) {
		what = fence_by_another;
		how = check_devices;
	}
	VOUCH_FILL(what, text, size, ['n'] = node, ['c'] = candidate);
	VOUCH_FILL(how, command, sizeof(command), ['n'] = if_plain(node),
		   ['c'] = if_plain(candidate), ['o'] = if_plain(origin),
		   ['r'] = if_plain(evidence->cluster));
	/* A name that is not plain has left its placeholder behind. */
	if (command[0] != '\0' && !strchr(command, '@'))
		vouch__append(text, size, "", "; %s", command);
}
