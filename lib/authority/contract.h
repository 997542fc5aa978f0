/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Which contract this node's server is started with (P6-S1).
 *
 * A grant carries its contract, and the next primary keeps the contract of the
 * newest grant whose promotion happened; the configuration's k is only the
 * first one's. A primary that changes the contract records the change in the
 * state directory: its next start pins it, its next grant announces it, and the
 * change is void as soon as there is an epoch after the one it was made in.
 *
 * State files: "contract", what the server runs with; and
 * "contract-change", the pending change.
 */
#ifndef VOUCH_AUTHORITY_CONTRACT_H
#define VOUCH_AUTHORITY_CONTRACT_H

#include "common/config.h"
#include "records/context.h"
#include "records/authority/contract_file.h"

/* Puts what the server was last started with into the configuration; without
 * such a record it is left as it is. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_load(struct vouch_config *config, struct vouch_error *error);

/* Before a start, while no server runs: finds the contract to start with,
 * records it, and puts it into the configuration. `why` (VOUCH_TEXT_SIZE) names
 * its source. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__contract_settle(
	struct vouch_context *context, struct vouch_config *config,
	struct vouch_deadline deadline, char *why, struct vouch_error *error);

/* YES: the newest promotion that happened was under another contract than this
 * node's server was started with. `holder`: whose it was, or empty. */
enum vouch_answer vouch__contract_lags(struct vouch_context *context,
				       char holder[VOUCH_NAME_SIZE]);

/* Returns true if this server has a lower k than a start would now select. */
int vouch__contract_is_weaker(struct vouch_context *context,
			      struct vouch_deadline deadline);

/* Finds the contract that a start would select now, and writes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__contract_select(struct vouch_context *context,
		       struct vouch_deadline deadline,
		       struct vouch_terms *terms, struct vouch_error *error);

/* Gives the contract to the running server, and waits until every process has
 * applied it. It then updates the state file and the configuration. The caller
 * holds the lock of promotions. A primary needs an amendment first. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__contract_enforce(
	struct vouch_context *context, struct vouch_config *config,
	const struct vouch_terms *terms, struct vouch_deadline deadline,
	struct vouch_error *error);
/* Returns true if that function has changed the contract in this run of the
 * server. The contract may then differ from one that was loaded before. */
int vouch__contract_is_live(const struct vouch_config *config,
			    const struct vouch_module_state *module);

/* --- a change ------------------------------------------------------------- */

/*
 * These pure functions check whether the contract may be changed now, and which
 * steps of the change are left.
 */

/* The contract of the newest epoch, as this node's WAL has it. */
struct vouch_contract_state {
	uint64_t epoch;		  /* 0: none on record */
	enum vouch_answer pinned; /* as in the row that is in force */
	int in_force_known;
	struct vouch_terms in_force;
	int is_announced; /* after it, and not confirmed yet */
	struct vouch_terms announced;
	char holder[VOUCH_NAME_SIZE]; /* empty if that node is no member */
};

/* Everything a change depends on. */
struct vouch_change_facts {
	const struct vouch_config *config;
	enum vouch_answer managed; /* Pacemaker acts on the resource */
	enum vouch_answer quorate;
	enum vouch_run_state state; /* of this node's server */
	int holds_authority;	    /* its marker names the running server */
	const char *holder;	    /* of the newest epoch in the WAL */
	enum vouch_answer pinned;   /* the running server's contract */
	const char *unpinned;
	struct vouch_contract_state log;
	uint32_t streaming;  /* members of the new contract that do */
	const char *missing; /* why the other members do not, and what to run;
				NULL or empty: unknown */
	uint32_t keeping;    /* the same of the contract in force */
	/* A member that cannot acknowledge the change and might become the
	 * primary without hearing of it; NULL: each is off, or has the
	 * cluster's records. */
	const char *unaware;
	const char *aware_by; /* the command that prevents that */
	int needs_grant;  /* to change the members, or to end a policy's change
			   */
	int abort;	  /* take back what was announced */
	int is_cancelled; /* this node's last change has not taken effect */
	struct vouch_terms wanted; /* unless it is an abort */
	int is_live;		   /* the change needs no restart */
	int is_amending;	   /* a live change is unfinished */
	int is_starved; /* too few standbys stream for a contract of that change
			 */
};

enum vouch_change_step {
	VOUCH_CHANGE_NOTHING = 0, /* in force already */
	VOUCH_CHANGE_ANNOUNCE = 1,
	VOUCH_CHANGE_APPLY = 2, /* announced before, and cut off then */
	VOUCH_CHANGE_TAKE_BACK = 3,
};

/* Returns true if too few members stream for the contract in force, so that no
 * standby can acknowledge the change. Later candidates then learn of the change
 * from the grant that ends it. */
int vouch__change_is_alone(const struct vouch_change_facts *facts);

/* The first step that is to be taken. VOUCH_E_ARGUMENT: the change is
 * impossible; VOUCH_E_STATE: not now, not here; VOUCH_E_BUSY: another change is
 * under way. Then nothing may be changed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__change_check(const struct vouch_change_facts *facts,
		    enum vouch_change_step *step, struct vouch_error *error);

/* Reads the state from the newest rows. Members are in the configuration's
 * order. */
void vouch__contract_state_of(const struct vouch_config *config,
			      const struct vouch_log_record *record,
			      struct vouch_contract_state *state);

/* Returns how many of the contract's members may be lost together with the
 * primary, so that a promotion can still be proven (|S| + k > n). `counting`
 * members respond and are admitted. Returns -1 if not even the primary alone
 * may be lost. */
int vouch__contract_survives(const struct vouch_terms *terms,
			     uint32_t counting);

#endif
