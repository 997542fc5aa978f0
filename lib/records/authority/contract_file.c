/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/authority/contract_file.h"

#include "storage/state_file.h"

static const struct vouch_field fields[] = {
	VOUCH_FIELD(vouch_contract_change, epoch, "epoch", WIDE),
	VOUCH_FIELD(vouch_contract_change, incarnation, "incarnation", NAME),
	VOUCH_FIELD_WORD(vouch_contract_change, terms.method, "method", method),
	VOUCH_FIELD(vouch_contract_change, terms.k, "k", COUNT),
	VOUCH_FIELD_LIST(vouch_contract_change, terms.members, "members",
			 terms.member_count),
	VOUCH_OPTIONAL(vouch_contract_change, is_by_policy, "policy", BOOL),
};
static const struct vouch_shape shape =
	VOUCH_SHAPE(vouch_contract_change, fields);
/* The contract alone. */
static const struct vouch_shape terms_shape = {
	3, &fields[2], sizeof(struct vouch_contract_change)
};

enum vouch_error_code
vouch__contract_file_read(const struct vouch_config *config,
			  enum vouch_state_file file, struct vouch_terms *terms,
			  struct vouch_error *error)
{
	struct vouch_contract_change found;
	enum vouch_error_code code =
		vouch__state_load(config, file, &shape, &found, error);

	memset(terms, 0, sizeof(*terms));
	if (code != VOUCH_OK && code != VOUCH_E_CORRUPT &&
	    code != VOUCH_E_MALFORMED)
		return code;
	if (code == VOUCH_OK)
		code = vouch__terms_check(config, &found.terms, error);
	if (code == VOUCH_OK) {
		*terms = found.terms;
		return VOUCH_OK;
	}
	(void)vouch__error_prefix(error,
				  "could not read %s/%s (remove the file, and "
				  "the next start recreates it)",
				  config->state_dir,
				  vouch__state_files[file].name);
	if (error)
		error->code = VOUCH_E_CORRUPT;
	return VOUCH_E_CORRUPT;
}

int vouch__contract_file_names(const struct vouch_config *config,
			       struct vouch_terms *terms)
{
	struct vouch_contract_change found;
	int is_read =
		vouch__state_load(config, VOUCH_FILE_CONTRACT, &terms_shape,
				  &found, VOUCH_IGNORED) == VOUCH_OK;

	*terms = found.terms;
	return is_read;
}

enum vouch_error_code
vouch__contract_file_write(const struct vouch_config *config,
			   const struct vouch_terms *terms,
			   struct vouch_error *error)
{
	const struct vouch_contract_change change = { .terms = *terms };

	VOUCH_TRY(vouch__terms_check(config, terms, error));
	return vouch__state_store(config, VOUCH_FILE_CONTRACT, &shape, &change,
				  error);
}

enum vouch_error_code
vouch__contract_change_read(const struct vouch_config *config,
			    struct vouch_contract_change *change)
{
	enum vouch_error_code code =
		vouch__contract_file_read(config, VOUCH_FILE_CONTRACT_CHANGE,
					  &change->terms, VOUCH_IGNORED);

	if (code == VOUCH_OK)
		code = vouch__state_load(config, VOUCH_FILE_CONTRACT_CHANGE,
					 &shape, change, VOUCH_IGNORED);
	if (code != VOUCH_OK)
		memset(change, 0, sizeof(*change));
	return code;
}

enum vouch_error_code
vouch__contract_change_write(const struct vouch_config *config,
			     const struct vouch_contract_change *change,
			     struct vouch_error *error)
{
	if (change->epoch == 0 || change->incarnation[0] == '\0')
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"a contract change needs an epoch and "
					"an incarnation");
	VOUCH_TRY(vouch__terms_check(config, &change->terms, error));
	return vouch__state_store(config, VOUCH_FILE_CONTRACT_CHANGE, &shape,
				  change, error);
}

/* --- live changes --------------------------------------------------------- */

struct live_file {
	struct vouch_live_contract live;
	char incarnation[VOUCH_NAME_SIZE]; /* empty, but every reader needs it
					    */
	struct vouch_terms terms;
};

#define LIVE(f, key, kind)                                                     \
	VOUCH_OPTIONAL(live_file, live.f, key, kind)
static VOUCH_TABLE(live_shape, live_file,
	VOUCH_FIELD(live_file, live.epoch, "epoch", WIDE),
	VOUCH_FIELD(live_file, incarnation, "incarnation", NAME),
	VOUCH_FIELD_WORD(live_file, terms.method, "method", method),
	VOUCH_FIELD(live_file, terms.k, "k", COUNT),
	VOUCH_FIELD_LIST(live_file, terms.members, "members",
			 terms.member_count),
	LIVE(run, "run", WIDE),
	LIVE(serial, "serial", WIDE),
	LIVE(is_pending, "pending", BOOL),
	LIVE(is_by_policy, "policy", BOOL),
	LIVE(full_k, "full_k", COUNT),
	LIVE(revoked, "revoked", NAME),
);

enum vouch_error_code
vouch__live_contract_read(const struct vouch_config *config,
			  struct vouch_live_contract *live,
			  struct vouch_error *error)
{
	struct live_file file;
	const enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_CONTRACT, &live_shape, &file, error);

	*live = file.live;
	return code;
}

enum vouch_error_code
vouch__live_contract_write(const struct vouch_config *config,
			   const struct vouch_live_contract *live,
			   struct vouch_error *error)
{
	struct live_file file = { .live = *live };

	vouch__terms_of_config(config, &file.terms);
	return vouch__state_store(config, VOUCH_FILE_CONTRACT, &live_shape,
				  &file, error);
}
