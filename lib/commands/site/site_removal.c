/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch site remove and vouch site forget. A removed site does not know of its
 * removal, so an operator there can still take over (P6-A1). This site keeps
 * querying it until it is forgotten. It does not wait for a response, because a
 * site that was destroyed never responds.
 */
#include "commands/site/site.h"

enum { LOCK_MS = 90000 };

static void remove_introduce(void *state, FILE *plan)
{
	const struct site_run *it = state;

	(void)fprintf(
		plan,
		"Site %s will remove site %s from its records, "
		"and will no longer retain WAL for it.\n"
		"vouch cannot prove that the database at site %s is stopped, "
		"and cannot inform that site. If anyone runs 'vouch site lost' "
		"there later, there can be two primaries.\n"
		"This site keeps checking that site, and becomes its standby "
		"site if it has taken over.\n",
		it->view.sites.own, it->argument, it->argument);
}

static enum vouch_error_code removal_check(struct site_run *it)
{
	const struct vouch_sites *sites = &it->view.sites;
	const char *name = it->argument;

	if (strcmp(name, sites->own) != 0 && strcmp(name, sites->other) != 0)
		return site_unknown(it);
	if (strcmp(name, sites->other) != 0 ||
	    site_own_primary(&it->view) >= it->view.own_count ||
	    site_follows(&it->view))
		return site_refuse(it, "only the standby site can be removed, "
				       "from the site where the primary is "
				       "running");
	if (site_others_answering(&it->view) > 0)
		return site_refuse(
			it,
			"site %s is still running. Stop it first. On one of "
			"its nodes, run: crm_resource --resource %s --meta "
			"--set-parameter target-role --parameter-value Stopped",
			name, it->config->name);
	return VOUCH_OK;
}

/* The other site may have returned, or taken over, during the prompt. */
static enum vouch_error_code record_remove(void *state)
{
	struct site_run *it = state;
	struct vouch_sites sites;

	VOUCH_TRY(site_lock(it, LOCK_MS));
	VOUCH_TRY(site_query(it));
	VOUCH_TRY(removal_check(it));
	sites = it->view.sites;
	memcpy(sites.removed, sites.other, VOUCH_NAME_SIZE);
	sites.other[0] = '\0';
	return vouch__sites_write(&it->context, &sites, &it->error);
}

static enum vouch_error_code access_remove(void *state)
{
	struct site_run *it = state;

	vouch__call_changed(it->call, "%s", "");
	site_access_end(it);
	return VOUCH_OK;
}

static const struct vouch_procedure remove_procedure = {
	.steps =
		(const struct vouch_step[]){
			{ .name = "record",
			  .run = record_remove,
			  .text = "remove the site from the CIB" },
			{ .name = "access",
			  .run = access_remove,
			  .text = "remove its lines in pg_hba.conf, and its "
				  "replication slots" },
			{ 0 },
		},
	.introduce = remove_introduce,
};

enum vouch_error_code site_remove(struct site_run *it)
{
	struct vouch_summary *done = &it->call->summary;
	const char *name = it->argument;
	struct vouch_sites *sites = &it->view.sites;

	if (!vouch__site_is_watched(it->config, sites) ||
	    strcmp(sites->removed, name) != 0) {
		VOUCH_TRY(site_query(it));
		VOUCH_TRY(removal_check(it));
		VOUCH_TRY(vouch__steps_run(&it->steps, &remove_procedure, it));
	} else if (!it->call->dry_run) {
		/* An interrupted command may have removed only the record. */
		VOUCH_COPY(sites->other, sites->removed);
		if (site_view_open(it->config, &it->view, VOUCH_IGNORED) ==
		    VOUCH_OK)
			site_access_end(it);
	}
	if (it->call->dry_run)
		return VOUCH_OK;
	vouch__summary_say(done, "", "%s now has only one site.",
			   it->config->name);
	vouch__summary_say(done, "",
			   "Run 'vouch leave --node' on each node of site %s "
			   "that still exists. Then, at this site, run:",
			   name);
	vouch__summary_type(done, "", "vouch site forget %s", name);
	return VOUCH_OK;
}

/* Queries both sites, by the record that they had before the removal. */
static enum vouch_error_code removed_query(struct site_run *it,
					   struct site_view *view)
{
	memcpy(view->sites.other, view->sites.removed, VOUCH_NAME_SIZE);
	view->sites.removed[0] = '\0';
	VOUCH_TRY(site_view_open(it->config, view, &it->error));
	site_view_ask(view, 0, view->both.member_count, site_soon());
	return site_view_finish(&it->context, site_soon(), view, &it->error);
}

/* With the record restored, the kernel decides as for any two sites. */
enum vouch_error_code site_removed_check(struct site_run *it)
{
	VOUCH_LOCAL(struct site_view, view);

	if (!vouch__site_is_watched(it->config, &view->sites))
		return VOUCH_OK;
	/* A node of the removed site may be a member of this site by now. */
	if (vouch__sites_both(it->config, &view->sites, &view->both,
			      VOUCH_IGNORED) == VOUCH_OK)
		VOUCH_TRY(removed_query(it, view));
	if (!vouch__site_has_claim(&view->facts))
		return vouch__site_make_sure(it->config, &it->error);
	site_log("P6-A1: the removed site may have taken over, so its removal "
		 "is undone");
	return vouch__sites_write(&it->context, &view->sites, &it->error);
}

static void forget_introduce(void *state, FILE *plan)
{
	const struct site_run *it = state;

	(void)fprintf(plan,
		      "You confirm that each node of site %s has run 'vouch "
		      "leave --node', or will never run again.\n"
		      "Otherwise, 'vouch site lost' at that site can make two "
		      "primaries, and this site would not detect it.\n",
		      it->argument);
}

static enum vouch_error_code forget_check(struct site_run *it,
					  struct vouch_sites *sites)
{
	if (vouch__site_is_watched(it->config, sites) &&
	    strcmp(sites->removed, it->argument) == 0)
		return VOUCH_OK;
	return site_refuse(it,
			   "there is no record of a removed site '%.64s'. To "
			   "see the sites, run: vouch status",
			   it->argument);
}

static enum vouch_error_code record_forget(void *state)
{
	struct site_run *it = state;
	struct vouch_sites sites;

	VOUCH_TRY(site_lock(it, LOCK_MS));
	VOUCH_TRY(site_open(it));
	VOUCH_TRY(forget_check(it, &sites));
	sites.removed[0] = sites.members[0] = '\0';
	VOUCH_TRY(vouch__sites_write(&it->context, &sites, &it->error));
	vouch__call_changed(it->call, "%s", "");
	vouch__summary_say(&it->call->summary, "",
			   "vouch no longer checks site %s.", it->argument);
	return VOUCH_OK;
}

static const struct vouch_procedure forget_procedure = {
	.steps =
		(const struct vouch_step[]){
			{ .name = "record",
			  .run = record_forget,
			  .text = "stop checking the removed site, and end the "
				  "warning" },
			{ 0 },
		},
	.introduce = forget_introduce,
};

enum vouch_error_code site_forget(struct site_run *it)
{
	struct vouch_sites sites = { 0 };

	/* The record of a forgotten site has only this site's name. */
	if (!vouch__site_is_watched(it->config, &sites) &&
	    sites.own[0] != '\0' && sites.other[0] == '\0' &&
	    strcmp(sites.own, it->argument) != 0) {
		vouch__summary_say(&it->call->summary, "",
				   "vouch no longer checks any other site. "
				   "Nothing was changed.");
		return VOUCH_OK;
	}
	VOUCH_TRY(forget_check(it, &sites));
	return vouch__steps_run(&it->steps, &forget_procedure, it);
}
