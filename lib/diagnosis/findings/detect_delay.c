/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect a standby whose replay is delayed or paused. After it
 * has lost its connection, that standby streams again only when it has replayed
 * its WAL. Only an operator may shorten that time.
 */
#include <time.h>

#include "diagnosis/findings/detection.h"

#define DELAY "recovery_min_apply_delay"

int is_held_back(const struct look *snapshot, uint32_t member)
{
	const struct vouch_delay *delay = &snapshot->delays[member];
	const struct vouch_probe *probe = &snapshot->probes[member];

	return delay->is_paused ||
	       (delay->setting[0] != '\0' &&
		(probe->replayed_lsn < probe->received_lsn ||
		 probe->log_exhausted == VOUCH_NO));
}

/* A delayed standby's own WAL may have an outdated contract. */
static int is_in_contract(const struct look *snapshot, uint32_t member)
{
	const struct vouch_contract_state *contract = &snapshot->contract;
	const char *name = snapshot->config->members[member].name;

	return !contract->in_force_known ||
	       is_held_back(snapshot, snapshot->here) ||
	       strcmp(contract->holder, name) == 0 ||
	       vouch__terms_has(&contract->in_force, name);
}

/* Returns a held standby that would acknowledge commits after its replay. A
 * connected standby receives a new timeline only after it has replayed the
 * former one. */
static uint8_t awaited_standby(const struct look *snapshot)
{
	const uint8_t primary = vouch__facts_primary(&snapshot->scene);

	for (uint8_t i = 0;
	     primary != VOUCH_NO_NODE && i < snapshot->config->member_count;
	     i++)
		if (is_held_back(snapshot, i) && is_in_contract(snapshot, i) &&
		    !snapshot->scene.parted[i] &&
		    (snapshot->scene.heard[i] == VOUCH_NO ||
		     snapshot->probes[i].timeline <
			     snapshot->probes[primary].timeline))
			return i;
	return VOUCH_NO_NODE;
}

int detect_commits_await_replay(struct detection *it)
{
	const uint8_t standby = awaited_standby(it->snapshot);

	if (standby == VOUCH_NO_NODE ||
	    (!it->facts->waits && !detect_commits_hang(it)))
		return NOT_FOUND;
	it->about->nodes[it->about->count++] = standby;
	return FOUND;
}

static void replayed_say(const char *name, const struct vouch_delay *delay,
			 const char *from, struct vouch_summary *summary)
{
	const time_t replayed = (time_t)delay->replayed_s;
	char since[VOUCH_NAME_SIZE] = "";
	struct tm local;

	if (replayed == 0 || !localtime_r(&replayed, &local) ||
	    strftime(since, sizeof(since), " after %F %T", &local) == 0)
		since[0] = '\0';
	vouch__summary_say(
		summary, from,
		"The command below makes %s replay every "
		"transaction that was committed%s, including any "
		"mistake. Copy the data that you need from %s first.",
		name, since, name);
}

void replay_advise(const struct look *snapshot, const char *from,
		   struct vouch_summary *summary)
{
	const struct vouch_config *config = snapshot->config;
	const uint8_t standby = awaited_standby(snapshot);
	const struct vouch_member *member;
	const struct vouch_delay *delay;
	int is_delayed;

	if (standby == VOUCH_NO_NODE)
		return;
	member = &config->members[standby];
	delay = &snapshot->delays[standby];
	is_delayed = delay->setting[0] != '\0';
	replayed_say(member->name, delay, from, summary);
	if (is_delayed)
		vouch__summary_say(summary, from,
				   "To end the delay until you set " DELAY
				   " to %s again with ALTER SYSTEM, run on %s:",
				   delay->setting, member->name);
	else
		vouch__summary_say(
			summary, from,
			"To end the pause, run on %s:", member->name);
	vouch__summary_type(
		summary, member->name, "runuser -u %s -- psql%s%s -p %u%s%s",
		config->system_user, config->socket_dir[0] ? " -h " : "",
		config->socket_dir, member->port,
		is_delayed ? " -c 'ALTER SYSTEM SET " DELAY " = 0'"
			     " -c 'SELECT pg_reload_conf()'"
			   : "",
		delay->is_paused ? " -c 'SELECT pg_wal_replay_resume()'" : "");
}

int detect_delayed_standby(struct detection *it)
{
	const char *delay = it->snapshot->delays[it->snapshot->here].setting;

	if (delay[0] == '\0')
		return NOT_FOUND;
	say(it,
	    "this node is a delayed standby (" DELAY " = %s), and replays the "
	    "remaining WAL before a promotion",
	    delay);
	return FOUND;
}

/* After a failover, the primary is gone, and one standby has replaced it. */
int detect_contract_needs_delayed(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const int k = synchronous_standbys(snapshot);
	char delayed[VOUCH_NAMES_SIZE] = "";
	int others = 0;

	for (uint32_t i = 0; i < snapshot->config->member_count; i++) {
		if (!is_in_contract(snapshot, i))
			continue;
		if (snapshot->delays[i].setting[0] == '\0')
			others++;
		else
			vouch__append(delayed, sizeof(delayed), ", ", "%s",
				      snapshot->config->members[i].name);
	}
	if (k == 0 || delayed[0] == '\0' || others - 2 >= k)
		return NOT_FOUND;
	say(it,
	    "after a failover, the contract (k = %d) would depend on a delayed "
	    "standby (%s), and commits would be blocked until its delay has "
	    "passed",
	    k, delayed);
	fix(it, "Add a standby without a delay. Otherwise be prepared to end "
		"the delay with the command that vouch status then prints.");
	return FOUND;
}
