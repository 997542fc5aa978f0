/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file sets up a second site. On the primary, vouch site add names the two
 * sites and issues a join token. On each node of the standby site, vouch join
 * NODE=ADDRESS takes the base backup. */
#include "commands/setup/setup_run.h"

#include "commands/site/site.h"
#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/unprivileged.h"
#include "standby/rejoin.h"

#define LETTERS                                                                \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

enum { NODES_MINUTES = 4, FOLLOW_MINUTES = 10, POLL_MS = 500 };

/* --- vouch site add --- */

static enum vouch_error_code name_take(struct setup_run *it, const char *typed,
				       char name[VOUCH_NAME_SIZE])
{
	char holder[VOUCH_NAME_SIZE];

	if (typed[0] == '\0' || typed[0] == '-' ||
	    !vouch__consists_of(typed, LETTERS) ||
	    strlen(typed) > VOUCH_SITE_NAME_MAX ||
	    !VOUCH_FITS(holder, VOUCH_SITE_HOLDER "%s", typed))
		return setup_reject(
			it,
			"a site name consists of up to %d letters, digits, "
			"'-' and '_', and is the first argument: vouch site "
			"add SITE NODE=ADDRESS ...",
			VOUCH_SITE_NAME_MAX);
	if (vouch__config_member(&it->both_sites->both, holder))
		return setup_reject(
			it,
			"the site name conflicts with the node name %s. "
			"Choose another site name",
			holder);
	return vouch__build(name, VOUCH_NAME_SIZE, &it->error, "%s", typed);
}

/* Writes the members in the form that the nodes' notices use. */
static enum vouch_error_code members_take(struct setup_run *it, int argc,
					  char **argv)
{
	char *list = it->sites.members;
	struct vouch_member member;

	for (int i = 0; i < argc; i++) {
		const size_t used = strlen(list),
			     room = sizeof(it->sites.members) - used;

		if (vouch__config_member_parse(&member, argv[i], &it->error) !=
		    VOUCH_OK)
			return setup_reject(
				it,
				"specify each node of the other site as "
				"NODE=ADDRESS, with its Pacemaker node name");
		if (vouch__build(list + used, room, NULL, "%s%s=[%s]:%u",
				 i > 0 ? " " : "", member.name, member.host,
				 member.port) != VOUCH_OK)
			return setup_reject(
				it,
				"the list of nodes is longer than %zu bytes",
				sizeof(it->sites.members) - 1);
	}
	if (argc < 2)
		return setup_reject(
			it, "a site needs at least two nodes. Specify each "
			    "node as NODE=ADDRESS");
	return vouch__sites_both(it->config, &it->sites, &it->both_sites->both,
				 &it->error);
}

static enum vouch_error_code typed_take(struct setup_run *it, int argc,
					char **argv)
{
	struct vouch_sites known;
	const int is_known = vouch__sites_read(it->config, &known,
					       VOUCH_IGNORED) == VOUCH_OK;
	const char *own = it->options.this_site	      ? it->options.this_site
			  : is_known		      ? known.own
			  : strcmp(argv[0], "a") == 0 ? "b"
						      : "a";

	VOUCH_TRY(name_take(it, argv[0], it->sites.other));
	VOUCH_TRY(members_take(it, argc - 1, argv + 1));
	VOUCH_TRY(name_take(it, argv[0], it->sites.other));
	VOUCH_TRY(name_take(it, own, it->sites.own));
	if (strcasecmp(own, argv[0]) == 0)
		return setup_reject(it, "the two sites need different names");
	if (is_known &&
	    (strcmp(known.own, own) != 0 || strcmp(known.other, argv[0]) != 0))
		return setup_refuse(
			it,
			"%s already has the sites %s and %s, and a third site "
			"is not supported. To remove the other site, run: "
			"vouch site remove %s",
			it->name, known.own, known.other, known.other);
	return VOUCH_OK;
}

static enum vouch_error_code add_review(struct setup_run *it)
{
	static const struct vouch_site_notice trial = {
		.state.role = VOUCH_SITE_HOLDS
	};
	char text[SITE_TEXT_SIZE];
	VOUCH_OWNED_TEXT(lines) = NULL;

	if (!it->is_managed ||
	    strcmp(it->database->agent, "ocf:vouch:postgresql") != 0)
		return setup_refuse(
			it, "a second site requires the resource agent "
			    "ocf:vouch:postgresql. To complete the setup of "
			    "this site first, run: vouch setup");
	if (it->primary == it->config->member_count)
		return setup_refuse(it, "this site has no primary. To see why, "
					"run: vouch status");
	if (it->primary != it->here)
		return setup_refuse(
			it,
			"this node is not the primary. Run this command on "
			"%s",
			it->config->members[it->primary].name);
	if (strcmp(it->config->database, "postgres") != 0)
		return setup_refuse(it, "a second site requires that vouch "
					"keeps its records in the database "
					"postgres");
	if (!it->seen.has_scram)
		return setup_refuse(it,
				    "a second site requires a SCRAM password "
				    "for role %s, in a passfile on each node. "
				    "See manual-setup.md in the manual",
				    it->config->repl_user);
	VOUCH_TRY(site_notice_sign(it->config, &trial, text, &it->error));
	lines = vouch__pg_access_lines(&it->both_sites->both, &it->error);
	return lines ? VOUCH_OK : it->error.code;
}

int site_add_is_due(struct setup_run *it, char *text)
{
	struct vouch_sites known;

	if (vouch__sites_read(it->config, &known, VOUCH_IGNORED) == VOUCH_OK &&
	    strcmp(known.members, it->sites.members) == 0)
		return vouch__step_due(text, "renew the record of site %s",
				       it->sites.other);
	return vouch__step_due(
		text,
		"record this cluster as site %s, with the standby "
		"site %s. Each node here then allows that site in "
		"pg_hba.conf and retains WAL for it. A standby that an earlier "
		"release started restarts once. Role %s is allowed to use "
		"pg_rewind",
		it->sites.own, it->sites.other, it->config->repl_user);
}

static int forget_is_due(struct setup_run *it, char *text)
{
	struct vouch_sites known;

	return vouch__site_is_watched(it->config, &known) &&
	       vouch__step_due(text,
			       "stop checking the removed site %s. Its former "
			       "nodes must never run 'vouch site lost'",
			       known.removed);
}

static enum vouch_error_code add_record(struct setup_run *it)
{
	struct vouch_sites known;

	VOUCH_TRY(vouch__site_make_sure(it->config, &it->error));
	if (vouch__sites_read(it->config, &known, VOUCH_IGNORED) == VOUCH_OK)
		it->sites.branch = known.branch;
	/* A saved CIB may record a removal with a serial that no node knows any
	 * more. No serial exceeds the number of changes of the CIB. */
	it->sites.serial = it->view.cib_epoch;
	return vouch__sites_write(&it->context, &it->sites, &it->error);
}

/* A node that does not know of the sites would be promoted without a check of
 * the other site. */
static int takes_part(const struct vouch_site_answer *answer)
{
	return answer->notice.is_sure && answer->is_of_this_run;
}

static const char *why_not(const struct vouch_site_answer *answer)
{
	return answer->is_recent ? "the node cannot reach the primary"
				 : answer->why.text;
}

static uint32_t unaware_find(struct setup_run *it)
{
	uint32_t i = 0;

	if (site_view_begin(it->config, it->both_sites, &it->error) != VOUCH_OK)
		return 0;
	site_view_ask(it->both_sites, 0, it->both_sites->own_count,
		      setup_soon());
	while (i < it->both_sites->own_count &&
	       takes_part(&it->both_sites->answers[i]))
		i++;
	return i;
}

static enum vouch_error_code nodes_await(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, NODES_MINUTES);
	uint32_t node;

	VOUCH_COPY(it->call->config_used, it->path);
	site_tend_aside(it->call);
	while ((node = unaware_find(it)) < it->config->member_count) {
		if (!vouch__progress_wait(&wait, POLL_MS))
			return setup_refuse(
				it,
				"%s has not applied the change: %.200s. Fix "
				"the cause, and run the same command again",
				it->config->members[node].name,
				why_not(&it->both_sites->answers[node]));
	}
	return VOUCH_OK;
}

static const struct vouch_step add_steps[] = {
	SETUP_STEP_CONNECTIONS,
	VOUCH_STEP("forget", forget_is_due, add_record),
	VOUCH_STEP("sites", site_add_is_due, add_record),
	{ .name = "nodes",
	  .text = "wait until each node of this site has applied the change",
	  .run = nodes_await,
	  .only_waits = 1 },
	SETUP_STEP_INVITE,
	{ .name = NULL },
};

static enum vouch_error_code add(struct setup_run *it)
{
	VOUCH_LOCAL(struct site_view, both_sites);

	it->both_sites = both_sites;
	it->review = add_review;
	it->options.invite = 1;
	if (!it->is_begun)
		return setup_refuse(it, "vouch is not set up in this cluster "
					"yet. First run: vouch setup");
	VOUCH_TRY(setup_parameters_load(it));
	VOUCH_TRY(setup_inspect(it));
	VOUCH_TRY(typed_take(it, it->options.argument_count,
			     it->options.arguments));
	VOUCH_TRY(add_review(it));
	return setup_plan_run(it, add_steps);
}

enum vouch_error_code vouch__site_add(struct vouch_call *call,
				      const struct vouch_setup_options *options,
				      struct vouch_error *error)
{
	return setup_command_run(call, options, add, error);
}

/*
 * --- vouch join NODE=ADDRESS ---
 *
 * The standby site first records in its CIB that the other site has the
 * primary. So Pacemaker never has the resource without that record (P6-A1,
 * records/sites/sites.h).
 */

static void parameter_drop(struct vouch_parameter_list *parameters,
			   const char *key)
{
	VOUCH_EACH (item, parameters->list, parameters->count)
		if (strcmp(item->key, key) == 0)
			*item = parameters->list[--parameters->count];
}

/* Removes from the parameters what concerns only the first site's nodes. */
enum vouch_error_code site_invitation_take(struct setup_run *it)
{
	const char *name = vouch__parameter_get(&it->parameters, "name");
	const char *members = vouch__parameter_get(&it->parameters, "members");
	const char *own = setup_invitation_text(it, "other_members");

	if (own[0] == '\0' || !members)
		return setup_refuse(
			it,
			"%s has no standby site configured. On that node, "
			"first run: vouch site add SITE NODE=ADDRESS ...",
			it->source.name);
	if (name && strcmp(name, it->name) != 0)
		return setup_refuse(
			it, "the database on %s is named %s. Add --name=%s",
			it->source.name, name, name);
	VOUCH_TRY(VOUCH_BUILD(it->sites.own, &it->error, "%s",
			      setup_invitation_text(it, "other_site")));
	VOUCH_TRY(VOUCH_BUILD(it->sites.other, &it->error, "%s",
			      setup_invitation_text(it, "site")));
	VOUCH_TRY(VOUCH_BUILD(it->sites.members, &it->error, "%s", members));
	VOUCH_TRY(vouch__config_members_set(it->config, own, &it->error));
	VOUCH_EACH (member, it->config->members, it->config->member_count)
		if (setup_node_find(it, member->name) == it->site.node_count)
			return setup_refuse(
				it,
				"site %s was defined with the node %s, which "
				"is not in this cluster. Repeat 'vouch site "
				"add' on %s with the names that 'crm_node -l' "
				"prints here",
				it->sites.own, member->name, it->source.name);
	name = vouch__parameter_get(&it->parameters, "k");
	if (name && strtoul(name, NULL, 10) >= it->config->member_count)
		parameter_drop(&it->parameters, "k");
	parameter_drop(&it->parameters, "cascade");
	return vouch__parameter_put(&it->parameters, "members", own,
				    &it->error);
}

/* Refuses a cluster that has, or had, a primary of its own. */
static enum vouch_error_code review(struct setup_run *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(VOUCH_CLUSTER(it, grants_observe, setup_soon(), grants,
				&count));
	if (it->is_foreign ||
	    (count > 0 ? !vouch__grant_is_ceded(&grants[count - 1])
		       : it->fencing.condition == VOUCH_PRESENT))
		return setup_refuse(
			it,
			"this cluster has its own database %s, and cannot "
			"become a standby site under that name (P6-A1)",
			it->name);
	return it->invitation ? join_review(it) : VOUCH_OK;
}

static int record_is_due(struct setup_run *it, char *text)
{
	return (it->epoch == 0 || !vouch__sites_are_known(it->config)) &&
	       vouch__step_due(text,
			       "record this cluster as standby site %s, which "
			       "replicates from site %s and promotes no node",
			       it->sites.own, it->sites.other);
}

static enum vouch_error_code cede(struct setup_run *it)
{
	struct vouch_context context = it->context;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__journal_open(it->config, 1, &context.journal,
				      &it->error));
	code = vouch__site_join(&context, it->sites.other, setup_soon(),
				&it->error);
	vouch__journal_close(context.journal);
	return code;
}

static enum vouch_error_code record(struct setup_run *it)
{
	const enum vouch_error_code code = it->epoch == 0 ? cede(it) : VOUCH_OK;

	/* Another node's join may have done the same just now. */
	return code == VOUCH_OK || code == VOUCH_E_CONFLICT
		       ? vouch__sites_write(&it->context, &it->sites,
					    &it->error)
		       : code;
}

static int resource_is_due(struct setup_run *it, char *text)
{
	return !it->is_begun &&
	       vouch__step_due(text,
			       "create the Pacemaker resource %s "
			       "and vouch's alert",
			       it->name);
}

static int start_is_due(struct setup_run *it, char *text)
{
	return (!it->is_managed || !it->has_joined || join_needs_copy(it)) &&
	       vouch__step_due(text, "have Pacemaker start the standby on %s",
			       it->config->node);
}

static enum vouch_error_code start(struct setup_run *it)
{
	if (!it->has_joined)
		VOUCH_TRY(setup_change(it, VOUCH_SITE_ADMIT, it->config->node));
	return !it->is_managed ? setup_change(it, VOUCH_SITE_HAND_OVER, NULL)
			       : VOUCH_OK;
}

static enum vouch_error_code following_await(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, FOLLOW_MINUTES);

	VOUCH_COPY(it->call->config_used, it->path);
	for (;;) {
		vouch__pg_setup_inspect(it->config, setup_soon(), &it->seen);
		if (it->seen.receives)
			return VOUCH_OK;
		if (vouch__deadline_left_ms(wait.deadline) == 0)
			return VOUCH_FAIL(
				it, TIMEOUT,
				"the standby on %s is not streaming yet. To "
				"see why, run: vouch status",
				it->config->node);
		if (it->seen.answers)
			site_tend_aside(it->call);
		(void)vouch__progress_wait(&wait, POLL_MS);
	}
}

static const struct vouch_step site_join_steps[] = {
	JOIN_STEPS_BASE_BACKUP,
	VOUCH_STEP("sites", record_is_due, record),
	VOUCH_STEP("resource", resource_is_due, setup_resource_make),
	VOUCH_STEP("action-limit", setup_limit_is_due, setup_limit_raise),
	VOUCH_STEP("ready", start_is_due, start),
	{ .name = "follows",
	  .text = "wait until this standby is streaming",
	  .run = following_await,
	  .only_waits = 1 },
	JOIN_STEP_TOKEN,
	{ .name = NULL },
};

/* The token ends with the last join. A node that has joined, and has its
 * database, can still run the command again. */
static enum vouch_error_code parameters_take(struct setup_run *it)
{
	const enum vouch_error_code code =
		join_invitation_take(it, &it->source);
	const struct vouch_error refusal = it->error;

	if (code == VOUCH_OK || it->invitation || !it->has_joined ||
	    !join_has_parameters(it))
		return code;
	if (setup_parameters_load(it) == VOUCH_OK &&
	    setup_inspect(it) == VOUCH_OK &&
	    vouch__sites_read(it->config, &it->sites, &it->error) == VOUCH_OK &&
	    it->seen.system_id != 0 && it->seen.starts_in_recovery &&
	    vouch__rejoin_was_cut_off(it->config) == VOUCH_NO)
		return VOUCH_OK;
	it->error = refusal;
	return code;
}

enum vouch_error_code site_join(struct setup_run *it, const char *typed)
{
	char text[sizeof(struct vouch_member)];

	if (!VOUCH_FITS(text, "%s", typed) ||
	    vouch__config_member_parse(&it->source, text, &it->error) !=
		    VOUCH_OK)
		return setup_reject(
			it, "specify the primary of the other site as "
			    "NODE=ADDRESS, as 'vouch site add' printed it");
	if (setup_node_find(it, it->source.name) < it->site.node_count)
		return setup_reject(it,
				    "%s is a node of this cluster, so it "
				    "needs no address. Run: vouch join %s",
				    it->source.name, it->source.name);
	VOUCH_COPY(it->holder, it->source.name);
	it->review = review;
	VOUCH_TRY(review(it));
	VOUCH_TRY(parameters_take(it));
	VOUCH_TRY(review(it));
	if (!it->has_joined)
		VOUCH_TRY(setup_fencing_check(it));
	VOUCH_TRY(join_plan_make(it, &it->source));
	return setup_plan_run(it, site_join_steps);
}
