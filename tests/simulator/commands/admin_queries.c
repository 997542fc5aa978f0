/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries of the second table that query a running server. */
#include "commands/administration.h"

static enum vouch_error_code
contract_write(const struct vouch_config *config, uint64_t epoch,
	       enum vouch_phase phase, const struct vouch_terms *terms,
	       struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct pg_row row = { .epoch = epoch,
				    .phase = phase,
				    .pinned = VOUCH_YES };

	return pg_contract_write(config, row, terms, deadline, error);
}

/* The real entry locks the newest row, and commits. */
static enum vouch_error_code contract_await(const struct vouch_config *config,
					    uint64_t epoch,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct pg_session session;
	const struct pg_record *last;
	const struct pg_row *row;

	(void)config;
	VOUCH_TRY(pg_connect("engine.contract_await", NULL, deadline, &session,
			     error));
	last = session.server->data.written;
	row = pg_row_find(last, PG_CONTRACTS, SIM_NO_NODE);
	if (session.server->run.phase != PG_PRIMARY || last->lacks_tables)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not lock the contract's row");
	if (!row || row->epoch != epoch)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the epoch is no longer the newest epoch");
	return pg_leave("engine.contract_await done",
			pg_commit_await(&session,
					pg_write_commit(session.server), 1,
					error));
}

static enum vouch_error_code
member_senders_end(const struct vouch_config *config,
		   struct vouch_deadline deadline, struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	VOUCH_TRY(pg_connect("engine.member_senders_end", NULL, deadline,
			     &session, error));
	memset(session.server->run.senders, 0,
	       sizeof(session.server->run.senders));
	pg_changed();
	return pg_leave("engine.member_senders_end done", VOUCH_OK);
}

static enum vouch_error_code timeline_epoch(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t timeline,
					    struct vouch_deadline deadline,
					    uint64_t *epoch,
					    struct vouch_error *error)
{
	struct pg_session session;
	const struct pg_record *last;

	(void)config;
	VOUCH_TRY(pg_connect("engine.timeline_epoch", member, deadline,
			     &session, error));
	last = session.server->run.phase == PG_PRIMARY
		       ? session.server->data.flushed
		       : session.server->data.replayed;
	if (last->lacks_tables)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"the table vouch.epoch does not exist");
	*epoch = 0;
	for (const struct pg_row *row = last->rows; row; row = row->previous)
		if (row->table == PG_EPOCHS && row->timeline == timeline)
			*epoch = row->epoch;
	return VOUCH_OK;
}

/* --- queries that can fail or hang, but find nothing in this database ----- */

static enum vouch_error_code query(const char *call,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	struct pg_session session;

	return pg_connect(call, member, deadline, &session, error);
}

static enum vouch_error_code slot_forget(const struct vouch_config *config,
					 const char *member,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	(void)config, (void)member;
	return query("engine.slot_forget", NULL, deadline, error);
}

/* The model has no pg_hba.conf. */
static enum vouch_error_code access_renew(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	(void)config;
	return query("engine.access_renew", NULL, deadline, error);
}

static void machine_observe(const struct vouch_config *config,
			    const struct vouch_member *member,
			    struct vouch_deadline deadline,
			    struct vouch_machine *machine)
{
	(void)config;
	memset(machine, 0, sizeof(*machine));
	(void)query("engine.machine_observe", member, deadline, VOUCH_IGNORED);
}

static void server_observe(const struct vouch_config *config,
			   const struct vouch_member *member,
			   const char *extensions,
			   struct vouch_deadline deadline,
			   struct vouch_server *server)
{
	(void)config, (void)extensions;
	memset(server, 0, sizeof(*server));
	(void)query("engine.server_observe", member, deadline, VOUCH_IGNORED);
}

static enum vouch_error_code failover_slots_missing(
	const struct vouch_config *config, const struct vouch_member *primary,
	const struct vouch_member *member, struct vouch_deadline deadline,
	char names[VOUCH_TEXT_SIZE], struct vouch_error *error)
{
	(void)config, (void)member;
	names[0] = '\0';
	return query("engine.failover_slots_missing", primary, deadline, error);
}

static enum vouch_error_code
inventory_take_files(const struct vouch_config *config,
		     struct vouch_inventory *inventory,
		     struct vouch_error *error)
{
	(void)config, (void)error;
	sim_boundary("engine.inventory_take_files");
	inventory->is_listed[VOUCH_ITEM_FILE] = 1;
	return VOUCH_OK;
}

static enum vouch_error_code inventory_take(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_inventory *inventory,
					    struct vouch_error *error)
{
	vouch__inventory_free(inventory);
	if (pg_enter(NULL, config)->run.id)
		VOUCH_TRY(
			query("engine.inventory_take", NULL, deadline, error));
	return inventory_take_files(config, inventory, error);
}

static void left_behind_list(const struct vouch_handover *handover,
			     struct vouch_inventory *left)
{
	left->is_listed[VOUCH_ITEM_UNLOGGED] =
		left->is_listed[VOUCH_ITEM_SLOT] =
			query("engine.left_behind_list", handover->from,
			      handover->deadline, VOUCH_IGNORED) == VOUCH_OK;
}

static size_t unlogged_count(const struct vouch_config *config,
			     int has_diverged)
{
	(void)config, (void)has_diverged;
	return 0;
}

static enum vouch_error_code
dropped_slots_list(const struct vouch_config *config,
		   const struct vouch_member *member, uint64_t fork_lsn,
		   struct vouch_deadline deadline,
		   struct vouch_inventory *slots, struct vouch_error *error)
{
	(void)config, (void)fork_lsn, (void)slots;
	return query("engine.dropped_slots_list", member, deadline, error);
}

/* The simulated servers have only vouch's slots. */
static void kept_slots_list(const struct vouch_config *config,
			    struct vouch_inventory *slots)
{
	(void)config, (void)slots;
}

static enum vouch_error_code slot_restore(const struct vouch_config *config,
					  const char *name, const char *format,
					  struct vouch_error *error)
{
	(void)config, (void)format;
	return vouch__error_set(error, VOUCH_E_ARGUMENT, "unknown slot %s",
				name);
}

static enum vouch_error_code places_read(const struct vouch_config *config,
					 struct vouch_pg_places *places,
					 struct vouch_error *error)
{
	(void)places;
	return pg_readable_check(pg_enter("engine.places_read", config), error);
}

static enum vouch_error_code places_ask(const struct vouch_config *config,
					const struct vouch_member *member,
					struct vouch_deadline deadline,
					struct vouch_pg_places *places,
					struct vouch_error *error)
{
	(void)config;
	places->major = 17;
	return query("engine.places_ask", member, deadline, error);
}

static uint64_t databases_size(const struct vouch_config *config,
			       const struct vouch_member *member,
			       struct vouch_deadline deadline)
{
	(void)config;
	return query("engine.databases_size", member, deadline,
		     VOUCH_IGNORED) == VOUCH_OK
		       ? PG_SEGMENT
		       : 0;
}

void admin_query_entries(struct vouch_engine_admin *admin)
{
	admin->contract_write = contract_write;
	admin->contract_await = contract_await;
	admin->member_senders_end = member_senders_end;
	admin->timeline_epoch = timeline_epoch;
	admin->slot_forget = slot_forget;
	admin->access_renew = access_renew;
	admin->waiter_find = vouch__pg_waiter_find;
	admin->machine_observe = machine_observe;
	admin->delay_observe = vouch__pg_delay_observe;
	admin->server_observe = server_observe;
	admin->failover_slots_missing = failover_slots_missing;
	admin->inventory_take_files = inventory_take_files;
	admin->inventory_take = inventory_take;
	admin->left_behind_list = left_behind_list;
	admin->unlogged_count = unlogged_count;
	admin->dropped_slots_list = dropped_slots_list;
	admin->kept_slots_list = kept_slots_list;
	admin->slot_restore = slot_restore;
	admin->places_read = places_read;
	admin->databases_size = databases_size;
	admin->places_ask = admin->copy_check = places_ask;
	admin->places_encode = vouch__pg_places_encode;
	admin->places_decode = vouch__pg_places_decode;
}
