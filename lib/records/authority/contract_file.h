/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A contract as a small durable state file:
 * {"epoch", "incarnation", "method": any|first, "k", "members": [...]} */
#ifndef VOUCH_RECORDS_AUTHORITY_CONTRACT_FILE_H
#define VOUCH_RECORDS_AUTHORITY_CONTRACT_FILE_H

#include "common/config.h"
#include "storage/state_files.h"

/* Returns VOUCH_E_CORRUPT when the file is damaged or belongs to another node;
 * *terms is then empty. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_file_read(const struct vouch_config *config,
			  enum vouch_state_file file, struct vouch_terms *terms,
			  struct vouch_error *error);
/* As it stands there, also where it names nodes that are no members; 0: there is none
 * that can be read. */
int vouch__contract_file_names(const struct vouch_config *config,
			       struct vouch_terms *terms);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_file_write(const struct vouch_config *config,
			   const struct vouch_terms *terms,
			   struct vouch_error *error);

/* What the holder of an epoch wishes for after it: see authority/contract.h. */
struct vouch_contract_change {
	uint64_t epoch; /* the one that it is to end */
	char incarnation[VOUCH_NAME_SIZE];
	struct vouch_terms terms;
	int is_by_policy;
};

/* The wish. VOUCH_E_NOT_FOUND: there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_change_read(const struct vouch_config *config,
			    struct vouch_contract_change *change);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_change_write(const struct vouch_config *config,
			     const struct vouch_contract_change *change,
			     struct vouch_error *error);

/* What the file "contract" records of live changes. A start resets it. */
struct vouch_live_contract {
	/* The last contract that this run of the server may have received. */
	uint64_t run, serial;
	/* The other fields apply only to the primary of this epoch. */
	uint64_t epoch;
	int is_pending, is_by_policy;
	/* These are as in struct vouch_amendment. */
	int full_k;
	char revoked[VOUCH_TEXT_SIZE];
};

/* All is zero after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_contract_read(const struct vouch_config *config,
			  struct vouch_live_contract *live,
			  struct vouch_error *error);
/* Writes the file, with the contract of the configuration. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_contract_write(const struct vouch_config *config,
			   const struct vouch_live_contract *live,
			   struct vouch_error *error);

#endif
