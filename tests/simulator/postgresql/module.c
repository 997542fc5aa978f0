/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A server with vouch's module. Its contract can change while it runs, and each
 * process applies that change at its own time. Meanwhile the server enforces a
 * mixture of the contracts, which can be weaker than each of them.
 */
#include "postgresql/server.h"

int pg_has_module(const struct pg_run *run)
{
	return run->module.status == VOUCH_MODULE_ACTIVE;
}

/* --- reloads -------------------------------------------------------------- */

static void contract_take(struct pg_process *process, const struct pg_run *run)
{
	process->contract = run->contract;
	process->serial = run->module.serial;
	process->reload_at = 0;
}

static int reload_step(struct pg_server *server, struct pg_process *process,
		       int is_late)
{
	if (process->serial == server->run.module.serial || is_late)
		return 0;
	if (!process->reload_at)
		process->reload_at =
			sim_now() + sim_random(sim_chance(10) ? 400 : 20);
	if (!pg_time_reach(server, process->reload_at))
		return 0;
	contract_take(process, &server->run);
	return 1;
}

/* A new sender begins with the newest contract. */
static int sender_reload_step(struct pg_server *server, int standby)
{
	struct pg_run *run = &server->run;
	struct pg_process *sender = &run->module.senders[standby];

	if (sender->session != run->senders[standby].session) {
		sender->session = run->senders[standby].session;
		contract_take(sender, run);
	}
	return sender->session &&
	       reload_step(server, sender,
			   pg_servers[standby].faults.has_late_sender);
}

uint32_t pg_stale_count(const struct pg_run *run)
{
	const struct pg_module *module = &run->module;
	uint32_t count = module->checkpointer.serial != module->serial;

	VOUCH_EACH (sender, module->senders, sim_node_count)
		count += sender->session && sender->serial != module->serial;
	return count;
}

/* --- the release of commits ----------------------------------------------- */

/* Each sender publishes this from its own contract. 0 is asynchronous. */
static int priority_of(const struct pg_run *run, int standby)
{
	const struct pg_contract *own = &run->module.senders[standby].contract;

	if (own->k == 0 || !run->senders[standby].session ||
	    run->senders[standby].name != run->names[standby])
		return 0;
	for (int i = 0; i < own->count; i++)
		if (own->members[i] == standby)
			return own->method == VOUCH_METHOD_FIRST ? i + 1 : 1;
	return 0;
}

static int position_compare(const void *a, const void *b)
{
	const uint64_t *one = a, *other = b;

	return (*one < *other) - (*one > *other);
}

/* A sender combines its own k and method with all published priorities. */
static uint64_t released_by(const struct pg_run *run, int standby)
{
	const struct pg_contract *own = &run->module.senders[standby].contract;
	const int limit =
		own->method == VOUCH_METHOD_FIRST ? own->k : sim_node_count;
	uint64_t positions[SIM_NODES_MAX];
	int count = 0, is_synchronous = 0;

	if (priority_of(run, standby) == 0)
		return 0;
	for (int priority = 1; priority < sim_node_count; priority++) {
		for (int i = 0; i < sim_node_count && count < limit; i++) {
			if (priority_of(run, i) != priority)
				continue;
			positions[count++] = run->senders[i].reported;
			is_synchronous |= i == standby;
		}
	}
	if (!is_synchronous || count < own->k)
		return 0;
	qsort(positions, (size_t)count, sizeof(*positions), position_compare);
	return positions[own->k - 1];
}

/* Only the checkpointer makes commits wait at all. */
int pg_is_released(const struct pg_run *run, uint64_t lsn)
{
	return run->module.checkpointer.contract.k == 0 ||
	       run->module.released >= lsn;
}

int pg_copies_required(const struct pg_run *run)
{
	if (!pg_has_module(run))
		return run->contract.k;
	return run->module.checkpointer.contract.k ? run->module.released_k : 0;
}

static void release_step(struct pg_server *server)
{
	struct pg_module *module = &server->run.module;

	for (int standby = 0; standby < sim_node_count; standby++) {
		const uint64_t lsn = released_by(&server->run, standby);

		if (lsn > module->released) {
			module->released = lsn;
			module->released_k =
				module->senders[standby].contract.k;
		}
	}
	if (pg_is_released(&server->run, server->data.written->timeline->begin))
		module->hold = PG_HOLD_NONE;
}

int pg_module_step(struct pg_server *server)
{
	struct pg_run *run = &server->run;
	int has_changed = 0;

	if (!pg_has_module(run))
		return 0;
	for (int standby = 0; standby < sim_node_count; standby++)
		has_changed |= sender_reload_step(server, standby);
	has_changed |= reload_step(server, &run->module.checkpointer,
				   server->faults.has_late_checkpointer);
	if (run->phase == PG_PRIMARY)
		release_step(server);
	return has_changed;
}

int pg_shows_all(const struct pg_server *server)
{
	const struct pg_run *run = &server->run;
	const struct pg_record *last = server->data.written;

	if (!pg_has_module(run) || run->phase != PG_PRIMARY || run->hang ||
	    pg_holds_reads(run))
		return 0;
	while (last != run->acknowledged && !last->commit)
		last = last->previous;
	return last == run->acknowledged;
}

int pg_holds_reads(const struct pg_run *run)
{
	return run->module.hold == PG_HOLD_ALWAYS ||
	       (run->module.hold == PG_HOLD_AS_PRIMARY &&
		run->phase == PG_PRIMARY);
}
