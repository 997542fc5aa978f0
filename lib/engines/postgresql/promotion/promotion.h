/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the promotion, and the records of epochs, contracts
 * and admissions that travel in the WAL. */
#ifndef VOUCH_ENGINES_POSTGRESQL_PROMOTION_PROMOTION_H
#define VOUCH_ENGINES_POSTGRESQL_PROMOTION_PROMOTION_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"

VOUCH_PG_IMPLEMENTS(claim) vouch__pg_claim;

void vouch__pg_claim_release(void *claim);
/* Returns the session of this thread's claim, or NULL. */
PGconn *vouch__pg_claimant(void);

VOUCH_PG_IMPLEMENTS(promote) vouch__pg_promote;

/* Does the rest of `promote`, after another program has made the server
 * leave recovery. VOUCH_E_STATE means that the server is still in recovery;
 * call it again. */
enum vouch_error_code
vouch__pg_promote_finish(const struct vouch_config *config,
			 uint32_t from_timeline, struct vouch_deadline deadline,
			 uint32_t *timeline, uint64_t *start_lsn,
			 struct vouch_error *error);

/*
 * These functions let a lower max_connections, or a related setting, take
 * effect. A standby needs as much as the primary of its WAL had, and a
 * running server keeps its values. So a server that starts as a standby
 * could never have less. PostgreSQL skips that check only without hot
 * standby. So the promotion of a planned restart is one more start without
 * hot standby, in archive recovery. Standby mode would refuse that start beside
 * a logical slot. The new WAL lets every other server have less at its next
 * start.
 */

/* Returns true if this standby was started with more than is configured, and
 * a restart would have nothing to replay. */
int vouch__pg_lower_is_due(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline);
/* Call this only where the server may become a primary. Returns true if it
 * is one now, with the configured values. Otherwise it is a standby again,
 * if it could be restarted. */
int vouch__pg_lower(const struct vouch_config *config,
		    struct vouch_deadline deadline);

VOUCH_PG_IMPLEMENTS(epoch_write) vouch__pg_epoch_write;
/* Adds the facts of engines/loss_facts.h to the epoch's row. After a failure
 * the row shows nothing, and the connection may be in a failed transaction. */
void vouch__pg_loss_facts_record(const struct vouch_config *config,
				 PGconn *connection,
				 const struct vouch_epoch *epoch,
				 enum vouch_epoch_why why,
				 struct vouch_deadline deadline);
VOUCH_PG_IMPLEMENTS(loss_facts_complete) vouch__pg_loss_facts_complete;

/*
 * The members' role reads some system catalogs when it queries a server.
 * Every role may do that, until a hardening guide has them revoked from
 * PUBLIC. The primary then grants them to that role alone, since no failover
 * could be proven without them (P6-S1).
 */

/* The same over a connection of its own. */
VOUCH_PG_IMPLEMENTS(rights_renew) vouch__pg_rights_renew;

VOUCH_PG_IMPLEMENTS(records_observe) vouch__pg_records_observe;

/* On the primary, writes a contract's row, and waits until it is
 * acknowledged under the contract that the server runs with. No row can
 * change that contract. VOUCH_E_CONFLICT means that `epoch` is not the
 * newest one. VOUCH_E_TIMEOUT means that the row was written, but not
 * acknowledged in time. */
enum vouch_error_code vouch__pg_contract_write(
	const struct vouch_config *config, uint64_t epoch,
	enum vouch_phase phase, const struct vouch_terms *terms,
	struct vouch_deadline deadline, struct vouch_error *error);

/* Wait once more, for the newest of these rows. VOUCH_E_CONFLICT: it is
 * not of `epoch`, or that is not the newest one. VOUCH_E_TIMEOUT: as
 * above. */
enum vouch_error_code
vouch__pg_contract_await(const struct vouch_config *config, uint64_t epoch,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

/* On the primary, records that the server does not run with this contract.
 * From there on the WAL proves nothing about the epoch, until the next one
 * (P6-S1). It waits for no acknowledgement. VOUCH_E_CONFLICT means that
 * `epoch` is not the newest one. */
VOUCH_PG_IMPLEMENTS(contract_disown) vouch__pg_contract_disown;

/* Admit `stream`: learn the incarnation of the server behind it, sample
 * a barrier, see the same session flush past it, see the same
 * incarnation again, write the row. VOUCH_E_STATE: not yet. */
enum vouch_error_code vouch__pg_admit(const struct vouch_config *config,
				      const struct vouch_stream *stream,
				      struct vouch_deadline deadline,
				      char incarnation[VOUCH_NAME_SIZE],
				      struct vouch_error *error);

/*
 * The records of the newest epoch have a spare copy in a shared catalog, as
 * a setting of template0, or of template1 for release 0.4.0. The transaction
 * that writes the rows writes this copy too, so both travel in the same WAL. If
 * users drop the database, or drop or lock the tables, the copy still proves
 * what the WAL contains (P6-S1). Only a superuser can write that setting.
 */

#define VOUCH_PG_SPARE_NAME "vouch.records"
#define VOUCH_PG_SPARE_HOME(is_former) ((is_former) ? "template1" : "template0")
/* Users may have dropped either database. */
#define VOUCH_PG_SPARE_REMOVE                                                  \
	"DO $$DECLARE d name; BEGIN FOR d IN SELECT datname FROM pg_database"  \
	" WHERE datname IN ('template0', 'template1') LOOP EXECUTE format("    \
	"'ALTER DATABASE %I RESET " VOUCH_PG_SPARE_NAME                        \
	"', d); END LOOP; END$$"
/* In a query: "vouch.records=EPOCH TIMELINE SYSTEM {...}"; null where there is
 * none. A new session has read that catalog already. */
#define VOUCH_PG_SPARE_TEXT                                                    \
	"(SELECT o.one FROM pg_db_role_setting d, pg_database b,"              \
	" unnest(d.setconfig) AS o(one) WHERE d.setrole = 0"                   \
	" AND b.oid = d.setdatabase AND b.datname IN ('template0', "           \
	"'template1')"                                                         \
	" AND o.one LIKE '" VOUCH_PG_SPARE_NAME                                \
	"=%' ORDER BY b.datname LIMIT 1)"
/* Which database it is of: a dump of all databases has such settings, too. */
#define VOUCH_PG_SPARE_SYSTEM                                                  \
	"(SELECT system_identifier::text FROM pg_control_system())"
#define VOUCH_PG_SPARE                                                         \
	"(SELECT substr(s.one, strpos(s.one, '{'))::json"                      \
	" FROM (SELECT " VOUCH_PG_SPARE_TEXT " AS one) s"                      \
	" WHERE split_part(s.one, ' ', 3) = " VOUCH_PG_SPARE_SYSTEM ")"
/* Its parts, as the tables have them. */
#define VOUCH_PG_SPARE_EPOCH                                                   \
	"(SELECT * FROM json_to_record(" VOUCH_PG_SPARE "->'epoch')"           \
	" AS r(epoch bigint, holder text, incarnation text, timeline bigint)"  \
	" WHERE epoch > 0)"
#define VOUCH_PG_SPARE_CONTRACT                                                \
	"(SELECT * FROM json_to_recordset(" VOUCH_PG_SPARE "->'contract')"     \
	" AS r(serial bigint, epoch bigint, phase text, pinned boolean,"       \
	" method text, k int, members text[]))"
#define VOUCH_PG_SPARE_ADMISSION                                               \
	"(SELECT * FROM json_to_recordset(" VOUCH_PG_SPARE "->'admission')"    \
	" AS r(serial bigint, node text, incarnation text))"

/* Parses such a text. Returns false if it has another form. */
int vouch__pg_spare_parse(const char *text, uint64_t *epoch, uint32_t *timeline,
			  uint64_t *system);
/* Returns true if the readable tables name another newest epoch than this
 * WAL has. That happens after users restored an older dump, or a dump of
 * another cluster with higher epochs. `new_timeline` is that of a promotion
 * whose epoch is still to be written, or 0. */
int vouch__pg_spare_objects(const struct vouch_config *config,
			    PGconn *connection, uint32_t new_timeline,
			    struct vouch_deadline deadline);
/* Parses the records in such a text, without a server. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_spare_records(const struct vouch_config *config, const char *text,
			struct vouch_log_record *record,
			struct vouch_error *error);
enum vouch_method vouch__pg_method_parse(const char *text);
enum vouch_phase vouch__pg_phase_parse(const char *text);
/* Returns false for an unknown node, or one that the contract already has. */
int vouch__pg_contract_add(const struct vouch_config *config, const char *name,
			   struct vouch_contract *contract);
/* This query computes the setting's value from the tables. */
extern const char vouch__pg_spare_sql[];
/* Call this in the transaction that wrote a row. It fails only if an outdated
 * copy of the same epoch would remain. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_spare_write(PGconn *connection, struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Call this in the transaction that moved the tables. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_spare_move(PGconn *connection, int to_former,
		     struct vouch_deadline deadline, struct vouch_error *error);

#endif
