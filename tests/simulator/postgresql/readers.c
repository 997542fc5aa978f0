/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Clients read each commit as soon as a primary or a former primary shows it.
 */
#include "invariants/invariants.h"
#include "postgresql/server.h"

/* A former primary becomes an ordinary standby when it follows a successor. */
static int is_former_primary(const struct pg_server *server)
{
	return server->data.written->timeline == server->data.own_timeline &&
	       !server->run.receiver.session;
}

/* Recovery shows each commit, whether or not a standby has acknowledged it. */
static const struct pg_record *last_visible(const struct pg_server *server)
{
	const struct pg_run *run = &server->run;

	if (run->stop_at || run->refuses_clients || run->is_manual ||
	    pg_holds_reads(run))
		return NULL;
	if (run->phase == PG_PRIMARY)
		return server->faults.cancels_commits && !pg_has_module(run)
			       ? server->data.flushed
			       : run->acknowledged;
	return run->phase == PG_STANDBY && !run->refuses_reads &&
			       is_former_primary(server)
		       ? server->data.replayed
		       : NULL;
}

void pg_clients_read(struct pg_server *server)
{
	const struct pg_record *last = last_visible(server);
	struct pg_run *run = &server->run;

	if (run->phase == PG_PRIMARY && !run->is_manual)
		server->data.own_timeline = server->data.written->timeline;
	for (const struct pg_record *it = last; it && it->end > run->read_end;
	     it = it->previous)
		if (it->commit)
			sim_oracle_read(server->node, it->commit);
	if (last && last->end > run->read_end && pg_has_module(run))
		invariants_read(server->node, last);
	if (last)
		run->read_end = MAX(run->read_end, last->end);
}
