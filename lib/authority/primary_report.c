/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reports which node is the primary, and whether its commits are
 * blocked. No decision uses it.
 */
#include "authority/primary_report.h"

#include "records/authority/cluster_records.h"

/* --- the primary ---------------------------------------------------------- */

/* Epoch 1 is an adoption: the server runs as it did before, until it is given
 * to its agent, and has no incarnation on its command line (P6-A3). */
static int is_adopted(const char *name, const struct vouch_probe *probe,
		      const struct vouch_cluster_grant *grant)
{
	return grant->epoch == 1 && probe->epoch <= 1 &&
	       probe->incarnation[0] == '\0' &&
	       strcmp(name, grant->holder) == 0;
}

static void held_describe(const char *name, const struct vouch_probe *probe,
			  const struct vouch_cluster_grant *grant,
			  struct vouch_holding *holding)
{
	const int was_adopted = is_adopted(name, probe, grant);

	if (!was_adopted &&
	    (strcmp(name, grant->holder) != 0 || probe->epoch > grant->epoch ||
	     strcmp(probe->incarnation, grant->incarnation) != 0)) {
		holding->kind = VOUCH_HOLDING_CONTRADICTED;
		VOUCH_PRINT(holding->text,
			    "contradiction (P6-A1): %s accepts writes in "
			    "epoch %" PRIu64 ", but epoch %" PRIu64 " was "
			    "granted to %s; stop one of the two servers",
			    name, probe->epoch, grant->epoch, grant->holder);
		return;
	}
	holding->kind = VOUCH_HOLDING_HELD;
	(void)snprintf(holding->holder, VOUCH_NAME_SIZE, "%s", name);
	holding->epoch = grant->epoch;
	if (was_adopted) {
		VOUCH_PRINT(holding->text,
			    "%s was adopted, and accepts writes; the "
			    "resource agent has yet to restart its server",
			    name);
		return;
	}
	VOUCH_PRINT(holding->text,
		    "%s is the primary since epoch %" PRIu64 ", and accepts "
		    "writes%s",
		    name, grant->epoch,
		    probe->epoch == grant->epoch
			    ? ""
			    : "; the record of that epoch is not in its WAL "
			      "yet");
}

static void none_writable_describe(const struct vouch_cluster_grant *grant,
				   const struct vouch_probe *holder,
				   struct vouch_holding *holding)
{
	const char *how = vouch__cluster_grant_happened(grant)
				  ? "is recorded as the primary"
				  : "was granted a promotion whose outcome is "
				    "unknown";

	if (holder && vouch__probe_is_standby(holder)) {
		holding->kind = VOUCH_HOLDING_NOBODY;
		VOUCH_PRINT(holding->text,
			    "no primary: epoch %" PRIu64 " was granted to "
			    "%s, which is now a standby; request a "
			    "promotion",
			    grant->epoch, grant->holder);
		return;
	}
	VOUCH_PRINT(holding->text,
		    "not confirmed: %s %s (epoch %" PRIu64 "), and is "
		    "unreachable from this node; it may still accept writes",
		    grant->holder, how, grant->epoch);
}

void vouch__holding_tell(const struct vouch_config *config,
			 const struct vouch_cluster_grant *grants,
			 uint32_t count, const struct vouch_probe *probes,
			 struct vouch_holding *holding)
{
	/* A grant that came to nothing gave authority to no node. */
	const struct vouch_cluster_grant *grant =
		vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING);
	uint32_t writable = 0, at = 0;

	memset(holding, 0, sizeof(*holding));
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (member_is_writable(&probes[i])) {
			writable++;
			at = i;
		}
	}
	if (!grant) {
		holding->kind = VOUCH_HOLDING_NOBODY;
		VOUCH_PRINT(holding->text,
			    "no primary is recorded. On the primary, run: "
			    "vouch adopt");
	} else if (writable > 1) {
		holding->kind = VOUCH_HOLDING_CONTRADICTED;
		VOUCH_PRINT(holding->text,
			    "contradiction (P6-A1): %u members accept "
			    "writes; epoch %" PRIu64 " was granted to %s, "
			    "so stop the other servers",
			    writable, grant->epoch, grant->holder);
	} else if (writable == 1) {
		held_describe(config->members[at].name, &probes[at], grant,
			      holding);
	} else {
		const struct vouch_member *holder =
			vouch__config_member(config, grant->holder);

		none_writable_describe(
			grant,
			holder ? &probes[holder - config->members] : NULL,
			holding);
	}
}

/* --- blocked commits ------------------------------------------------------ */

static int streams(const struct vouch_local *local, const char *name)
{
	VOUCH_EACH (stream, local->streams, local->stream_count)
		if (stream->streaming == VOUCH_YES &&
		    strcmp(stream->name, name) == 0)
			return 1;
	return 0;
}

/* Lists the synchronous standbys that do, or do not, receive WAL: "n2, n3". */
static uint32_t names_list(const struct vouch_terms *terms,
			   const struct vouch_local *local, int streaming,
			   char *text, size_t size)
{
	uint32_t count = 0;

	text[0] = '\0';
	for (uint32_t i = 0; i < terms->member_count; i++) {
		if (streams(local, terms->members[i]) != streaming)
			continue;
		count++;
		vouch__append(text, size, ", ", "%s", terms->members[i]);
	}
	return count;
}

int vouch__waiting_text(const struct vouch_config *config,
			const struct vouch_local *local,
			char text[VOUCH_TEXT_SIZE])
{
	char names[VOUCH_TEXT_SIZE / 2];
	struct vouch_terms terms;

	text[0] = '\0';
	if (local->waiting == 0)
		return 0;
	vouch__terms_of_config(config, &terms);
	if (names_list(&terms, local, 1, names, sizeof(names)) >=
	    (uint32_t)(terms.k > 0 ? terms.k : 1)) {
		(void)snprintf(
			text, VOUCH_TEXT_SIZE,
			"commits blocked since %.30s: %.60s %s WAL, but %s not "
			"acknowledge it",
			local->waiting_since, names,
			strchr(names, ',') ? "receive" : "receives",
			strchr(names, ',') ? "do" : "does");
		return 1;
	}
	(void)names_list(&terms, local, 0, names, sizeof(names));
	(void)snprintf(text, VOUCH_TEXT_SIZE,
		       "commits blocked since %.30s: %d of the standbys must "
		       "acknowledge them, and no WAL reaches %.60s",
		       local->waiting_since, terms.k, names);
	return 1;
}
