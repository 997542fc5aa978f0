/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect findings about the members' servers: their roles,
 * crashes and divergence, and the way of the WAL to the standbys and to the
 * other site.
 */
#include "diagnosis/findings/detection.h"

#include <time.h>

#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "summary/obstacle_text.h"

int detect_unknown_version(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->version_known == VOUCH_UNKNOWN &&
	    !snapshot->version_error[0])
		return NOT_FOUND;
	say(it, "%s",
	    snapshot->version_known == VOUCH_YES
		    ? "vouch supports the PostgreSQL "
		      "version of the data directory"
		    : snapshot->version_error);
	fix(it, "On this node, run: cat %s/PG_VERSION",
	    VOUCH_QUOTED(snapshot->config->pgdata));
	return found_unless(snapshot->version_known);
}

int detect_known_bug(struct detection *it)
{
	const struct vouch_pg_release *release =
		&it->snapshot->servers[it->node].release;
	const struct vouch_pg_bug *bug = NULL;

	while ((bug = vouch__pg_bug_next(release, bug)) != NULL) {
		say(it, "PostgreSQL %d.%d on %s has a known bug: %s",
		    release->major, release->minor, it->name, bug->effect);
		fix(it,
		    "Upgrade %s to PostgreSQL %d.%d or later. See \"Rolling "
		    "upgrade\" in the manual.",
		    it->name, bug->major, bug->fixed_in);
	}
	return reported(it);
}

int detect_copy(struct detection *it)
{
	char text[VOUCH_TEXT_SIZE] = "";

	for (uint8_t i = 0; i < it->snapshot->config->member_count; i++) {
		if (it->facts->copy[i][0] == '\0')
			continue;
		VOUCH_PRINT(text, "'%s' on %s had copied %s.",
			    it->facts->command[i],
			    it->snapshot->config->members[i].name,
			    it->facts->copy[i]);
		remark(it, text);
	}
	return text[0] != '\0';
}

int detect_clear_text(struct detection *it)
{
	if (!it->snapshot->servers[it->node].sends_clear_text)
		return NOT_FOUND;
	say(it, "%s replicates in clear text, so the network can read all data",
	    it->name);
	fix(it, "Follow \"Turn on TLS\" in the manual.");
	return FOUND;
}

int detect_no_rewind(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_member *primary = &config->members[it->primary];

	if (it->snapshot->servers[it->primary].lacks_database) {
		say(it,
		    "database %s is missing or accepts no connections. "
		    "pg_rewind, 'vouch reload' and a second site need that "
		    "database",
		    config->database);
		fix(it,
		    "Wait for a running restore, or allow connections to the "
		    "database. If it was dropped, run on %s: runuser -u %s -- "
		    "psql -h %s -p %u -d template1 -c 'CREATE DATABASE \"%s\"'",
		    primary->name, config->system_user,
		    VOUCH_QUOTED(config->socket_dir), primary->port,
		    config->database);
		return FOUND;
	}
	if (!it->snapshot->servers[it->primary].lacks_rewind)
		return NOT_FOUND;
	say(it,
	    "role %s lacks the privileges for pg_rewind, so a diverged node "
	    "must copy the whole database. Beyond a base backup, they expose "
	    "the log directory and the targets of symbolic links",
	    config->repl_user);
	fix(it,
	    "On %s, run: runuser -u %s -- psql -h %s -p %u -d %s -c 'GRANT "
	    "EXECUTE ON FUNCTION " VOUCH_PG_REWIND_FUNCTIONS " TO \"%s\"'",
	    primary->name, config->system_user,
	    VOUCH_QUOTED(config->socket_dir), primary->port, config->database,
	    config->repl_user);
	return FOUND;
}

/* If the node names the cause itself, the fix is for that cause. */
static void silence_report(struct detection *it)
{
	const uint32_t i = it->node;
	const struct look *snapshot = it->snapshot;
	const struct vouch_config *config = snapshot->config;
	const char *name = config->members[i].name;
	const char *why = snapshot->silences[i].text;
	const struct vouch_down *down = &snapshot->down[i];

	say(it,
	    "PostgreSQL on %s does not respond to user %s, so that node cannot "
	    "take over%s%s",
	    name, config->repl_user, why[0] ? ": " : "", why);
	if (vouch__down_gives_way(down))
		fix(it,
		    "No action is needed. PostgreSQL starts automatically.");
	else if (snapshot->scene.awaits_reclone[i])
		fix(it,
		    "vouch re-clones %s automatically while there is a "
		    "primary. If the re-clone does not finish, run on %s to "
		    "see the error: vouch rejoin --method=copy",
		    name, name);
	else if (down->condition == VOUCH_PRESENT && down->fix[0])
		fix(it, "On %s, run: %s", name, down->fix);
	else if (down->condition == VOUCH_PRESENT)
		fix(it,
		    "Fix the cause on %s. PostgreSQL then starts "
		    "automatically.",
		    name);
	else if (snapshot->scene.refusals[i] == VOUCH_REFUSAL_STARTING)
		fix(it,
		    "That server has not finished its start. For the cause, "
		    "run "
		    "on %s: vouch status",
		    name);
	else if (snapshot->scene.rejects_role[i] &&
		 members_primary(config, snapshot->probes) >=
			 config->member_count)
		fix(it,
		    "An ALTER ROLE, as in a dump, may have changed the role. "
		    "On %s, run: vouch password",
		    config->node);
	else if (snapshot->scene.rejects_role[i])
		fix(it,
		    "The primary accepts this login, so %s has yet to replay "
		    "a change of the role. Check its replication.",
		    name);
	else if (snapshot->scene.refusals[i] == VOUCH_REFUSAL_ENTRY &&
		 strstr(why, "pg_hba.conf"))
		fix(it,
		    "Add that line to pg_hba.conf. Then, on %s, run: runuser "
		    "-u %s -- psql -c 'select pg_reload_conf()'",
		    name, config->system_user);
	else if (snapshot->scene.refusals[i] == VOUCH_REFUSAL_ENTRY &&
		 config->passfile[0] && strstr(why, config->passfile))
		fix(it,
		    "On every node, write the current password of user %s into "
		    "%s.",
		    config->repl_user, config->passfile);
	else
		fix(it,
		    "Check listen_addresses and pg_hba.conf on that node. To "
		    "test the connection, run on this node: psql 'host=%s "
		    "port=%u user=%s dbname=%s%s%s' -c 'select 1'",
		    config->members[i].host, config->members[i].port,
		    config->repl_user, config->database,
		    config->passfile[0] ? " passfile=" : "", config->passfile);
}

int detect_unusable_server(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_probe *probe = &snapshot->probes[it->node];
	const struct vouch_obstacle *obstacle = &snapshot->resource.obstacle;
	const char *name = it->name;
	const int alone = is_alone(snapshot);
	/* Without a resource there is nothing to clean up. */
	const int unmanaged =
		alone || snapshot->setup.condition == VOUCH_ABSENT;

	if (probe->condition == VOUCH_MALFORMED) {
		say(it,
		    "PostgreSQL on %s sent an invalid response, so vouch "
		    "cannot use its WAL position",
		    name);
		fix(it, "To see the response, run on this node: journalctl -t "
			"vouch");
		return FOUND;
	}
	if (probe->condition == VOUCH_PRESENT) {
		say(it,
		    probe->incarnation[0]
			    ? "PostgreSQL on %s responds as %s"
			    : "PostgreSQL on %s was not started by the "
			      "resource agent%s, so that node is not eligible "
			      "for promotion",
		    name,
		    !probe->incarnation[0]	      ? ""
		    : probe->in_recovery == VOUCH_YES ? "standby"
		    : probe->in_recovery == VOUCH_NO
			    ? "primary"
			    : "neither standby nor primary");
		fix(it, "%s%s%s%s",
		    alone ? "Restart PostgreSQL through vouch. On that node, "
			    "run: vouch stop && vouch start"
		    : unmanaged ? "Create the Pacemaker resource. Pacemaker "
				  "then restarts PostgreSQL."
				: "To make Pacemaker start PostgreSQL, run: "
				  "crm_resource --cleanup --resource ",
		    unmanaged ? "" : it->snapshot->config->name,
		    unmanaged ? "" : " --node ", unmanaged ? "" : name);
		if (awaits_setup(snapshot, name))
			fix(it,
			    "The setup is not finished. When fencing works, "
			    "repeat 'vouch setup' on the primary, and "
			    "'vouch join' on each other node.");
		return probe->incarnation[0] == '\0';
	}
	if (it->facts->parted[it->node])
		return NOT_FOUND;
	if (!vouch__obstacle_stops(obstacle))
		obstacle = &node_state(snapshot, name)->obstacle;
	if (vouch__obstacle_stops(obstacle)) {
		(void)obstacle_report(it,
				      "Pacemaker will not start PostgreSQL on ",
				      obstacle, name);
		return unless_command_runs(it);
	}
	silence_report(it);
	setup_advise(it);
	return FOUND;
}

int detect_diverged_and_closed(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const char *name = it->name;

	if (!it->facts->parted[it->node] ||
	    snapshot->probes[it->node].condition == VOUCH_PRESENT)
		return NOT_FOUND;
	say(it,
	    "%s has diverged, so it accepts no connections, cannot follow the "
	    "primary, and is not eligible for promotion",
	    name);
	health_reason(it, "%s", snapshot->server);
	return FOUND;
}

/* The agent has not closed the diverged server to clients yet. */
int detect_diverged_and_open(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const uint32_t i = it->node;
	struct divergence parted = { 0 };

	if (!it->facts->parted[i] ||
	    it->snapshot->probes[i].condition != VOUCH_PRESENT)
		return NOT_FOUND;
	(void)divergence_find(it->snapshot->probes, config->member_count, i,
			      &parted);
	say(it,
	    "%s has diverged from %s at %" PRIX64 "/%" PRIX64
	    ", so it cannot follow the primary, and is not eligible for "
	    "promotion",
	    config->members[i].name, config->members[parted.from].name,
	    parted.at >> 32, parted.at & 0xffffffffu);
	return FOUND;
}

static void time_text(uint64_t seconds, char text[VOUCH_SINCE_SIZE])
{
	const time_t at = (time_t)seconds;
	struct tm local;

	if (!localtime_r(&at, &local) ||
	    strftime(text, VOUCH_SINCE_SIZE, "%H:%M", &local) == 0)
		(void)snprintf(text, VOUCH_SINCE_SIZE, "an unknown time");
}

static void crash_cause(const struct detection *it,
			char cause[VOUCH_SENTENCE_SIZE])
{
	const struct vouch_crashes *crashes = &it->snapshot->crashes[it->node];
	const char *node = it->name;

	if (it->node != it->snapshot->here)
		(void)snprintf(cause, VOUCH_SENTENCE_SIZE,
			       "To see the cause, run on %s: vouch status",
			       node);
	else if (crashes->statement[0] != '\0')
		(void)snprintf(cause, VOUCH_SENTENCE_SIZE,
			       "The process that crashed last was running: %s",
			       crashes->statement);
	else if (crashes->cause[0] != '\0')
		(void)snprintf(cause, VOUCH_SENTENCE_SIZE,
			       "The server log reports: %s", crashes->cause);
	else
		(void)snprintf(cause, VOUCH_SENTENCE_SIZE,
			       "vouch found no cause in the server log. Check "
			       "the kernel log on %s for the OOM killer.",
			       node);
}

int detect_crash_loop(struct detection *it)
{
	const struct vouch_crashes *crashes = &it->snapshot->crashes[it->node];
	char first[VOUCH_SINCE_SIZE], last[VOUCH_SINCE_SIZE];
	char loop[VOUCH_SENTENCE_SIZE], cause[VOUCH_SENTENCE_SIZE];

	if (!vouch__crashes_loop(crashes, (uint64_t)time(NULL)))
		return NOT_FOUND;
	time_text(crashes->first_s, first);
	time_text(crashes->last_s, last);
	VOUCH_PRINT(loop,
		    "PostgreSQL on %s is in a crash loop: %" PRIu64
		    " crashes since %s, the last one at %s.",
		    it->name, crashes->in_a_row, first, last);
	crash_cause(it, cause);
	remark(it, loop);
	remark(it, cause);
	say(it, "%s %s", loop, cause);
	fix(it,
	    "Stop the client that sends the crashing statement. To see the "
	    "statement, run on %s: vouch status",
	    it->name);
	return FOUND;
}

int detect_waiting_commits(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!it->facts->waits)
		return NOT_FOUND;
	say(it, "%s",
	    snapshot->waiting[0]
		    ? snapshot->waiting
		    : "commits are blocked, because too few standbys "
		      "acknowledge them");
	fix(it, "Start the missing standbys, or check vouch status and their "
		"server logs. Asynchronous replication would unblock commits, "
		"but makes a failover impossible. To switch to it, run on the "
		"primary: vouch contract set --k=0");
	return FOUND;
}

/* SHOW would print the agent's script. */
#define RESTORE_COMMAND_QUERY                                                  \
	"psql -c \"SELECT sourcefile, setting FROM pg_file_settings WHERE "    \
	"name = 'restore_command'\""

int detect_broken_archive(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_archive *archive = &it->snapshot->archive;

	if (archive->state == VOUCH_ARCHIVE_COLLISION) {
		say(it,
		    "%s in the WAL archive belongs to a foreign timeline that "
		    "has the same number as the primary's timeline. Archiving "
		    "may fail, and a restore may replay foreign WAL",
		    archive->file);
		fix(it,
		    "Stop the foreign server's archiving, and move its files "
		    "that begin with %.8s out of the WAL archive. Then take a "
		    "new base backup.",
		    archive->file);
	} else if (archive->state == VOUCH_ARCHIVE_STRAY) {
		say(it,
		    "the WAL archive has %s, which belongs to a timeline that "
		    "the primary is not on. A restored backup would follow "
		    "that timeline",
		    archive->file);
		fix(it,
		    "Before the next promotion, remove %s and its WAL segments "
		    "from the WAL archive. "
		    "Do not let a restored backup write to that archive.",
		    archive->file);
	} else if (archive->state == VOUCH_ARCHIVE_FETCHED) {
		say(it,
		    "%s finds %s, which belongs to a timeline that the primary "
		    "is not on. PostgreSQL on this node would fail to restart, "
		    "or would stop following the primary",
		    config->node, archive->file);
		fix(it,
		    "Remove %s from the WAL archive, and do not let a restored "
		    "backup write to that archive. Then, on each node, run: rm "
		    "-f %s/pg_wal/%s",
		    archive->file, VOUCH_QUOTED(config->pgdata), archive->file);
	} else if (archive->state == VOUCH_ARCHIVE_BROKEN) {
		say(it,
		    "restore_command on %s names a program that cannot be run, "
		    "so this node cannot fetch WAL from the archive",
		    config->node);
		fix(it,
		    "Install the program on %s, or correct its path. To see "
		    "the setting, run on %s: " RESTORE_COMMAND_QUERY,
		    config->node, config->node);
	} else if (archive->state == VOUCH_ARCHIVE_SILENT) {
		say(it,
		    "restore_command on %s hangs. While it hangs, this node "
		    "cannot fetch WAL from the archive",
		    config->node);
		fix(it,
		    "Fix the access to the WAL archive, and give "
		    "restore_command a timeout. To see the setting, run on "
		    "%s: " RESTORE_COMMAND_QUERY,
		    config->node);
	}
	return reported(it);
}

int detect_not_streaming(struct detection *it)
{
	const char *name = it->name;

	if (!is_standby(it->snapshot, it->node) ||
	    it->facts->parted[it->node] ||
	    it->facts->heard[it->node] != VOUCH_NO)
		return NOT_FOUND;
	say(it,
	    "the standby %s is not streaming from the primary, and "
	    "acknowledges no commits",
	    name);
	if (is_held_back(it->snapshot, it->node)) {
		fix(it,
		    "WAL replay is delayed or paused on %s. The standby "
		    "connects when it has replayed the WAL that it has.",
		    name);
		return FOUND;
	}
	fix(it,
	    "Check the end of the server log on %s. If it reports that a WAL "
	    "segment has been removed, run on %s: vouch rejoin --method=copy",
	    name, name);
	setup_advise(it);
	return FOUND;
}

int detect_idle_slot(struct detection *it)
{
	const uint32_t i = it->node;
	const char *slot = it->snapshot->servers[i].idle_slot;
	const char *name = it->snapshot->config->members[i].name;

	if (slot[0]) {
		say(it,
		    "the replication slot %s on the standby %s is inactive, "
		    "and retains WAL there",
		    slot, name);
		fix(it,
		    "On %s, run: psql -c \"SELECT "
		    "pg_drop_replication_slot('%s')\"",
		    name, vouch__is_plain(slot) ? slot : "");
	}
	return reported(it);
}

int detect_unseen_sites(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->sites || snapshot->sites_unseen.text[0] == '\0')
		return NOT_FOUND;
	say(it, "could not check the two sites: %s",
	    snapshot->sites_unseen.text);
	fix(it, "On this node, run: vouch site tend");
	return UNDETERMINED;
}

int detect_site_trouble(struct detection *it)
{
	const struct site_view *view = it->snapshot->sites;
	char trouble[VOUCH_SENTENCE_SIZE];

	if (!view)
		return NOT_FOUND;
	if (site_trouble_describe(view, trouble)) {
		say(it, "%.*s", (int)strlen(trouble) - 1, trouble);
		fix(it,
		    "A node that was offline for too long must be re-cloned "
		    "with vouch rejoin --method=copy. To see the cause, run on "
		    "the nodes of site %s: journalctl -t vouch",
		    site_follows(view) ? view->sites.own : view->sites.other);
		return FOUND;
	}
	say(it, "site %s is the standby site of site %s",
	    site_follows(view) ? view->sites.own : view->sites.other,
	    site_follows(view) ? view->sites.other : view->sites.own);
	return NOT_FOUND;
}

int detect_removed_site(struct detection *it)
{
	char risk[VOUCH_SENTENCE_SIZE], advice[VOUCH_SENTENCE_SIZE];
	struct vouch_sites sites;

	if (!vouch__site_is_watched(it->snapshot->config, &sites))
		return NOT_FOUND;
	VOUCH_PRINT(risk,
		    "site %s was removed, but 'vouch site lost' there can "
		    "still make a second primary.",
		    sites.removed);
	VOUCH_PRINT(advice,
		    "When no node of site %s has vouch any more, run: vouch "
		    "site forget %s",
		    sites.removed, sites.removed);
	remark(it, risk);
	remark(it, advice);
	say(it, "%s", risk);
	fix(it, "%s", advice);
	return FOUND;
}

int detect_absent_site_node(struct detection *it)
{
	const struct site_view *view = it->snapshot->sites;

	for (uint32_t i = 0; view && i < view->both.member_count; i++) {
		const struct vouch_member *member = &view->both.members[i];

		if (view->answers[i].is_recent ||
		    (i < view->own_count && !view->answers[i].answers))
			continue;
		say(it,
		    "%s does not take part in replication between the sites: "
		    "%s",
		    member->name, view->answers[i].why.text);
		fix(it, "On %s, run: %s", member->name,
		    strcmp(member->name, it->snapshot->config->node) == 0
			    ? "journalctl -t vouch"
			    : "vouch doctor");
	}
	return reported(it);
}

/* The remaining functions give this node's role to `vouch health`. They use
 * only the local server, because a load balancer asks often. */
int detect_local_primary(struct detection *it)
{
	return it->snapshot->holds_authority != 0;
}

int detect_local_replica(struct detection *it)
{
	return it->snapshot->local.state == VOUCH_RUN_STANDBY &&
	       it->snapshot->local.receiving == VOUCH_YES &&
	       !it->snapshot->local.module.holds_reads &&
	       !it->snapshot->lacks_files;
}

int detect_local_standby(struct detection *it)
{
	if (it->snapshot->local.module.holds_reads)
		health_reason(it, "queries wait, because this node may have "
				  "commits that are not replicated");
	else if (it->snapshot->lacks_files)
		health_reason(it, "data files are missing, so queries may "
				  "fail or miss rows");
	return it->snapshot->local.state == VOUCH_RUN_STANDBY;
}

int detect_local_writable(struct detection *it)
{
	return it->snapshot->local.state == VOUCH_RUN_WRITABLE;
}

int detect_local_closed(struct detection *it)
{
	return it->snapshot->local.state == VOUCH_RUN_CLOSED;
}

int detect_local_down(struct detection *it)
{
	const struct vouch_down *down = &it->snapshot->down[it->node];
	const enum vouch_run_state state = it->snapshot->local.state;

	if (down->condition == VOUCH_PRESENT &&
	    (state == VOUCH_RUN_STOPPED || state == VOUCH_RUN_CRASHED))
		health_reason(it, "down: %.249s", down->why);
	return FOUND;
}
