/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/divergence.h"

#include "explain/story.h"
#include "records/authority/incarnation.h"
#include "storage/state_file.h"

struct proof {
	char incarnation[VOUCH_NAME_SIZE]; /* of the directory */
	struct vouch_divergence parted;
};

static VOUCH_TABLE(shape, proof,
	VOUCH_FIELD(proof, incarnation, "incarnation", NAME),
	VOUCH_FIELD(proof, parted.from, "from", NAME),
	VOUCH_FIELD(proof, parted.epoch, "epoch", U64),
	VOUCH_FIELD(proof, parted.fork, "fork", WIDE),
	VOUCH_FIELD(proof, parted.timeline, "timeline", U32),
	VOUCH_FIELD(proof, parted.end, "end", WIDE),
	VOUCH_FIELD(proof, parted.since, "since", NAME),
);

enum vouch_error_code vouch__divergence_read(const struct vouch_config *config,
					     struct vouch_divergence *parted,
					     struct vouch_error *error)
{
	char own[VOUCH_NAME_SIZE];
	struct proof proof;
	enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_DIVERGED, &shape, &proof, error);

	if (code == VOUCH_OK)
		code = vouch__incarnation_read(config, own, error);
	/* The directory was rewound or replaced since. */
	if (code == VOUCH_OK && strcmp(own, proof.incarnation) != 0)
		code = vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the recorded divergence belongs to "
					"another data directory");
	if (code == VOUCH_OK)
		*parted = proof.parted;
	else
		memset(parted, 0, sizeof(*parted));
	return code;
}

enum vouch_error_code
vouch__divergence_write(const struct vouch_config *config,
			const struct vouch_divergence *parted,
			struct vouch_error *error)
{
	struct proof proof = { .parted = *parted };

	VOUCH_TRY(vouch__incarnation_read(config, proof.incarnation, error));
	vouch__clock_utc(proof.parted.since);
	return vouch__state_store(config, VOUCH_FILE_DIVERGED, &shape, &proof,
				  error);
}

void vouch__divergence_text(const struct vouch_divergence *parted,
			    char text[VOUCH_TEXT_SIZE])
{
	(void)snprintf(
		text, VOUCH_TEXT_SIZE,
		"this standby has diverged, and accepts no connections. On "
		"this node, run: vouch rejoin (it diverged at %X/%X from %s, "
		"P6-S3)",
		VOUCH_LSN(parted->fork), parted->from);
}

struct json_object *
vouch__divergence_account(const struct vouch_config *config,
			  const struct vouch_divergence *parted)
{
	struct vouch_account account = { .invariant = "P6-S3" };

	VOUCH_PRINT(account.about, "The server on %s accepts no connections",
		    config->node);
	VOUCH_PRINT(account.began,
		    "%s, when the WAL of %s was compared with the WAL of %s",
		    parted->since, config->node, parted->from);
	vouch__account_add(&account, "this node's WAL",
			   "ends at %X/%X of timeline %u",
			   VOUCH_LSN(parted->end), parted->timeline);
	vouch__account_add(&account, "the primary",
			   "%s has epoch %" PRIu64 ", the newest epoch known "
			   "to this node",
			   parted->from, parted->epoch);
	vouch__account_add(&account, "the comparison",
			   "the WAL of both nodes is identical up to %X/%X, "
			   "and diverges there",
			   VOUCH_LSN(parted->fork));
	VOUCH_PRINT(
		account.concluded,
		"this node has WAL records that %s lacks. There is no evidence "
		"that they were acknowledged, so clients must not read them. "
		"The agent starts the server with hot_standby=off",
		parted->from);
	VOUCH_PRINT(account.next,
		    "vouch rejoin --dry-run   (on %s; shows what would be "
		    "discarded)",
		    config->node);
	return vouch__account_encode(&account);
}
