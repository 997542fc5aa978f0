/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file observes the cluster, this node and the members' servers for vouch
 * setup, join and site add, and checks the fence devices (P6-A1). */
#include "commands/setup/setup_run.h"

#include <fcntl.h>
#include <sys/file.h>

#include "commands/members.h"
#include "common/host.h"
#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "summary/obstacle_text.h"

#define LOCK_PATH "/run/vouch-setup.lock"

enum { SOON_MS = 60000 };

struct vouch_deadline setup_soon(void)
{
	return vouch__deadline_in(SOON_MS);
}

struct vouch_deadline setup_patience(const struct setup_run *it, long minutes)
{
	return vouch__call_deadline(it->call, minutes * 60000);
}

struct vouch_progress_wait setup_wait(const struct setup_run *it, long minutes)
{
	return vouch__progress_wait_begin(it->call, &it->context,
					  minutes * 60000);
}

const char *setup_self(const struct setup_run *it)
{
	return it->site.nodes[it->site.self].name;
}

uint32_t setup_node_find(const struct setup_run *it, const char *name)
{
	uint32_t at = 0;

	while (at < it->site.node_count &&
	       strcmp(it->site.nodes[at].name, name) != 0)
		at++;
	return at;
}

int setup_has_joined(const struct setup_run *it, const char *node)
{
	uint32_t at = setup_node_find(it, node);

	return at < it->site.node_count
		       ? it->is_begun && !it->database->unjoined[at]
		       : it->is_managed;
}

void setup_unjoined(const struct setup_run *it, struct vouch_name_list *names)
{
	names->count = 0;
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (i != it->here &&
		    !setup_has_joined(it, it->config->members[i].name))
			vouch__name_list_add(names,
					     it->config->members[i].name);
}

static void cluster_close(struct setup_run *it)
{
	if (it->context.cluster)
		it->context.cluster_ops->close(it->context.cluster);
	it->context.cluster = NULL;
}

static enum vouch_error_code cluster_open(struct setup_run *it)
{
	cluster_close(it);
	return it->context.cluster_ops->open(it->config, setup_soon(),
					     &it->context.cluster, &it->error);
}

static enum vouch_error_code last_primary_query(struct setup_run *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_cluster_grant *last;
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(VOUCH_CLUSTER(it, grants_observe, setup_soon(), grants,
				&count));
	last = vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING);
	it->epoch = last ? last->epoch : 0;
	return VOUCH_BUILD(it->holder, &it->error, "%s",
			   it->source.port ? it->source.name
			   : last	   ? last->holder
					   : "");
}

enum vouch_error_code setup_cluster_inspect(struct setup_run *it)
{
	VOUCH_TRY(cluster_open(it));
	/* The grant is read first. If it is later than the adoption, the
	 * handover to Pacemaker is then visible too. */
	VOUCH_TRY(last_primary_query(it));
	VOUCH_TRY(VOUCH_CLUSTER(it, site_observe, setup_soon(), &it->site));
	VOUCH_TRY(VOUCH_CLUSTER(it, setup_observe, setup_soon(), &it->fencing));
	VOUCH_TRY(VOUCH_CLUSTER(it, view_observe, setup_soon(), &it->view));
	it->database = NULL;
	VOUCH_EACH (one, it->site.databases, it->site.database_count)
		if (strcmp(one->name, it->name) == 0)
			it->database = one;
	it->is_foreign = it->database && it->database->is_foreign;
	it->is_begun =
		it->database && (!it->is_foreign || it->database->is_waiting);
	it->is_managed = it->is_begun && !it->database->is_waiting;
	it->has_joined = setup_has_joined(it, setup_self(it));
	if (it->view.quorate != VOUCH_YES)
		return setup_refuse(it,
				    "%s has no quorum (P6-A1). Start the "
				    "cluster on the other nodes. To see which "
				    "nodes are offline, run: crm_mon -1",
				    setup_self(it));
	return VOUCH_OK;
}

enum vouch_error_code setup_inspect(struct setup_run *it)
{
	VOUCH_TRY(setup_configure(it));
	vouch__pg_setup_inspect(it->config, setup_soon(), &it->seen);
	members_ask(&it->context, setup_soon(), it->probes);
	/* A server that vouch never adopted is not the primary (P6-A3). */
	it->primary = members_primary(it->config, it->probes);
	if (it->primary < it->config->member_count &&
	    it->probes[it->primary].epoch == 0)
		it->primary = it->config->member_count;
	return setup_cluster_inspect(it);
}

void setup_start_await(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, 2);

	while (it->seen.is_changing &&
	       vouch__progress_wait(&wait, VOUCH_POLL_MS))
		vouch__pg_setup_inspect(it->config, setup_soon(), &it->seen);
}

enum vouch_error_code setup_parameters_load(struct setup_run *it)
{
	enum vouch_error_code code;
	const char *name;
	VOUCH_OWNED_TEXT(text) = NULL;

	if (access(it->path, F_OK) != 0)
		return VOUCH_OK;
	text = vouch__saved_text_read(it->path, &it->error);
	if (!text)
		return it->error.code;
	code = vouch__parameters_parse(&it->parameters, text, &it->error);
	name = vouch__parameter_get(&it->parameters, "name");
	if (code == VOUCH_OK && name && strcmp(name, it->name) != 0)
		code = VOUCH_FAIL(
			it, CONFIG,
			"this file configures %s, not %s. Add --name=%s", name,
			it->name, name);
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(&it->error, "%s", it->path);
}

enum vouch_error_code setup_configure(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_parameter_list, list);

	/* The resource's values apply, also for the nodes that join. */
	if (!it->is_managed ||
	    it->context.cluster_ops->parameters_observe(
		    it->context.cluster, setup_soon(), list, NULL) != VOUCH_OK)
		list->count = 0;
	if (it->is_managed && it->database->members[0] != '\0')
		VOUCH_TRY(vouch__parameter_put(
			list, "members", it->database->members, &it->error));
	VOUCH_EACH (one, list->list, list->count)
		VOUCH_TRY(vouch__parameter_put(&it->parameters, one->key,
					       one->value, &it->error));
	VOUCH_TRY(vouch__parameters_config(&it->parameters, setup_self(it),
					   it->config, &it->error));
	if (strcmp(it->config->manager, "pacemaker") != 0 ||
	    strcmp(it->config->engine, "postgresql") != 0)
		return VOUCH_FAIL(
			it, CONFIG,
			"this command supports only PostgreSQL under "
			"Pacemaker. Omit the parameters 'manager' and "
			"'engine'");
	it->here =
		(uint32_t)(vouch__config_member(it->config, it->config->node) -
			   it->config->members);
	return vouch__privilege_lower(it->config, &it->error);
}

/* A tool that a killed command has started keeps the lock until it exits. */
static enum vouch_error_code lock_take(struct setup_run *it)
{
	const struct vouch_deadline deadline = setup_patience(it, 2);

	it->lock = open(LOCK_PATH, O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW,
			0600);
	if (it->lock < 0)
		return VOUCH_FAIL(
			it, IO, "could not create lock file " LOCK_PATH ": %m");
	for (int tries = 0; flock(it->lock, LOCK_EX | LOCK_NB) != 0; tries++) {
		if (tries == 0)
			vouch__call_progress(
				it->call, "waiting for another 'vouch setup' "
					  "or 'vouch join' on this node");
		if (!vouch__wait(deadline, VOUCH_POLL_MS))
			return VOUCH_FAIL(
				it, BUSY,
				"another 'vouch setup' or 'vouch join' is "
				"running on this node");
	}
	return VOUCH_OK;
}

/* Without --name, chooses the only database resource, or the only one with the
 * given data directory. */
static enum vouch_error_code name_choose(struct setup_run *it)
{
	const char *name = it->options.name, *pgdata = it->options.pgdata;

	VOUCH_EACH (database, it->site.databases,
		    it->options.name ? 0 : it->site.database_count) {
		if (pgdata && !vouch__path_is_same(pgdata, database->pgdata))
			continue;
		if (name)
			return setup_reject(
				it,
				"the cluster has several databases, such as %s "
				"and %s. Select one, for example with "
				"--name=%s",
				name, database->name, name);
		name = database->name;
	}
	if (!name)
		name = "pgsql";
	if (strlen(name) >= sizeof(it->name) || strchr("0123456789.-", name[0]))
		return setup_reject(it, "--name must begin with a letter, and "
					"have at most 63 characters");
	memmove(it->name, name, strlen(name) + 1);
	VOUCH_COPY(it->config->name, it->name);
	VOUCH_COPY(it->config->node, it->site.nodes[it->site.self].name);
	if (it->call->config_path)
		return VOUCH_BUILD(it->path, &it->error, "%s",
				   it->call->config_path);
	return VOUCH_BUILD(it->path, &it->error, VOUCH_SYSCONFDIR "/%s.conf",
			   it->name);
}

enum vouch_error_code setup_open(struct setup_run *it, struct vouch_call *call,
				 const struct vouch_setup_options *options)
{
	it->call = call;
	it->options = *options;
	it->lock = -1;
	it->steps = (struct vouch_steps){ .call = call,
					  .impact = &it->impact,
					  .error = &it->error };
	it->context.config = it->config = &call->config;
	it->context.engine = vouch__engine_find("postgresql");
	vouch__call_unchanged(call, "%s", "");
	if (geteuid() != 0)
		return VOUCH_FAIL(it, PERMISSION,
				  "this command must be run as root");
	it->context.cluster_ops = vouch__cluster_find("pacemaker", &it->error);
	if (!it->context.cluster_ops)
		return it->error.code;
	/* The first query does not depend on these names. */
	strcpy(it->config->name, "unknown");
	strcpy(it->config->node, "unknown");
	VOUCH_TRY(cluster_open(it));
	VOUCH_TRY(VOUCH_CLUSTER(it, site_observe, setup_soon(), &it->site));
	VOUCH_TRY(name_choose(it));
	VOUCH_TRY(lock_take(it));
	return setup_cluster_inspect(it);
}

void setup_close(struct setup_run *it)
{
	cluster_close(it);
	if (it->lock >= 0)
		(void)close(it->lock);
	impact_free(&it->impact);
	json_object_put(it->invitation);
	json_object_put(it->join.fetched);
	vouch__inventory_free(&it->join.primary);
	vouch__inventory_free(&it->join.layout);
	vouch__inventory_free(&it->join.problems);
	vouch__inventory_free(&it->join.missing);
	explicit_bzero(it->password, sizeof(it->password));
}

/* Returns true if this node is or will be the primary, and vouch's agent has
 * not run yet. */
int setup_is_first(const struct setup_run *it)
{
	return it->epoch == 0 ||
	       (it->epoch == 1 && strcmp(it->holder, setup_self(it)) == 0 &&
		(!it->is_begun || it->database->is_held_back));
}

void setup_call_nest(const struct setup_run *it, struct vouch_call *nested)
{
	*nested = *it->call;
	nested->progress = NULL;
	nested->timeout_ms = SOON_MS;
}

/* Pacemaker must not take over the database without fencing. If fencing is
 * disabled, vouch promotes no node, not even the same node after a restart
 * (rule 230). If it is enabled without a device, Pacemaker starts nothing. */
int setup_can_fence(const struct setup_run *it)
{
	return it->view.fencing_enabled == VOUCH_YES &&
	       (it->fencing.fence_devices > 0 ||
		it->fencing.watchdog == VOUCH_YES);
}

int setup_has_sbd(const struct setup_run *it)
{
	return it->fencing.watchdog == VOUCH_YES ||
	       it->fencing.devices.timer == VOUCH_YES;
}

/* Adds to the plan what a failover relies on, and what would prevent it. */
void setup_fencing_name(struct setup_run *it)
{
	int64_t clocks[3];

	vouch__clocks_read(clocks);
	if (it->config->member_count == 2 && clocks[2] == 0)
		impact_warns(&it->impact,
			     "Node " VOUCH_NO_CLOCK ". " VOUCH_NO_CLOCK_FIX,
			     it->config->node);
	if (it->has_joined || (!setup_is_first(it) && !it->source.port))
		return;
	if (it->fencing.devices.unpowered[0] != '\0')
		impact_warns(&it->impact,
			     "The " VOUCH_UNPOWERED ". " VOUCH_UNPOWERED_FIX,
			     it->fencing.devices.unpowered);
	if (setup_has_sbd(it) && it->config->watchdog_accepted != VOUCH_YES)
		impact_warns(&it->impact, "With SBD, vouch accepts no fencing "
					  "as proof without watchdog=accept.");
	else if (setup_has_sbd(it) && !it->source.port)
		impact_changes(
			&it->impact, VOUCH_ITEM_SETTING, "watchdog",
			"vouch sets watchdog=accept, and trusts SBD to reset a "
			"lost node in time. If the watchdog fails, the old "
			"primary can serve outdated reads, keep its virtual "
			"IP, and acknowledge %scommits that are lost. To "
			"decline, add watchdog=refuse.",
			it->config->k > 0 && it->config->loads_module
				? "asynchronous "
				: "");
}

static void gap_print(const struct setup_run *it, const char *gap,
		      const char *node, FILE *out)
{
	(void)fprintf(out, "Warning: %s.\n%s\n", gap,
		      setup_can_fence(it)
			      ? "If such a node fails, no standby is promoted "
				"until an operator confirms that the node is "
				"powered off."
			      : "Without fencing, nothing proves that a failed "
				"primary is powered off, so no standby is "
				"promoted.\n"
				"The standbys will replicate, but Pacemaker "
				"manages the database only after fencing "
				"works.");
	(void)fprintf(out,
		      "Give each node a fence device that cuts its power. 'pcs "
		      "stonith list' shows the fence agents. For IPMI, run:\n"
		      "    pcs stonith create fence-%s fence_ipmilan "
		      "pcmk_host_list=%s ip=ADDRESS lanplus=1 username=USER "
		      "password_script=PROGRAM\n"
		      "    pcs property set %s=true\n\n",
		      node, node, it->fencing.fencing_enabled_name);
}

enum vouch_error_code setup_fencing_check(struct setup_run *it)
{
	struct vouch_name_list unfenced = { 0 };
	char gap[VOUCH_PHRASE_SIZE + 64], names[VOUCH_PHRASE_SIZE];
	uint32_t at = 0;
	const struct vouch_fence_doubt *doubt =
		vouch__fence_doubt_next(it->config, &it->fencing.devices, &at);

	VOUCH_EACH (member, it->config->members, it->config->member_count)
		if (vouch__lacks_fence_device(it->config, &it->fencing,
					      member->name))
			vouch__name_list_add(&unfenced, member->name);
	vouch__name_list_join(&unfenced, "and", names);
	if (unfenced.count > 0)
		VOUCH_PRINT(gap, "Pacemaker has no fence device for %s", names);
	else if (!setup_can_fence(it))
		VOUCH_PRINT(gap, "fencing is disabled");
	else if (doubt)
		vouch__fence_doubt_say(doubt, gap, sizeof(gap));
	else
		return VOUCH_OK;
	/* A program that reads JSON has no such channel, and gets the error. */
	if (it->call->refused_plan)
		gap_print(it, gap,
			  unfenced.count > 0 ? unfenced.list[0]
					     : it->config->node,
			  it->call->refused_plan);
	if (it->options.without_fencing)
		return VOUCH_OK;
	return setup_refuse(
		it, "%s (P6-A1). To continue anyway, add --without-fencing",
		gap);
}
