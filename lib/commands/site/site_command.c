/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The entry of vouch site, and its result. */
#include "commands/site/site.h"
#include "common/json.h"

enum vouch_error_code site_unknown(struct site_run *it)
{
	return VOUCH_FAIL(it, ARGUMENT,
			  "site '%.64s' does not exist. This is site %s, "
			  "and the other site is %s",
			  it->argument, it->view.sites.own,
			  it->view.sites.other);
}

static const struct verb {
	const char *name;
	enum vouch_error_code (*run)(struct site_run *);
} verbs[] = {
	{ "move", site_move },	    { "seal", site_seal_write },
	{ "take", site_seal_take }, { "lost", site_lost },
	{ "remove", site_remove },  { "forget", site_forget },
};

static const struct verb *verb_find(const char *name)
{
	VOUCH_EACH (verb, verbs, VOUCH_COUNT(verbs))
		if (strcmp(verb->name, name) == 0)
			return verb;
	return NULL;
}

int vouch__site_has_verb(const char *name)
{
	return verb_find(name) != NULL;
}

static struct json_object *result_make(const struct site_run *it)
{
	const struct site_view *view = &it->view;
	const uint32_t primary = site_own_primary(view) < view->own_count
					 ? site_own_primary(view)
					 : site_other_primary(view);
	struct json_object *json = json_object_new_object();

	field_text(json, "primary",
		   primary < view->both.member_count
			   ? view->both.members[primary].name
			   : NULL);
	field_flag(json, "changed", it->call->has_changed);
	field_json(json, "impact", impact_json(&it->impact));
	field_json(json, "summary", vouch__summary_json(&it->call->summary));
	return json;
}

enum vouch_error_code vouch__site(struct vouch_call *call, const char *name,
				  const char *argument,
				  struct vouch_error *error)
{
	const struct verb *verb = verb_find(name);
	VOUCH_LOCAL(struct site_run, it);
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	it->argument = argument;
	it->lock = it->asking_lock = -1;
	it->steps = (struct vouch_steps){ .call = call,
					  .impact = &it->impact,
					  .error = &it->error };
	vouch__call_unchanged(call, "%s", "");
	if (verb && (verb->run == site_forget || verb->run == site_remove))
		code = site_open(it);
	else
		code = verb ? site_query(it) : site_tend(it);
	if (code == VOUCH_OK && verb)
		code = verb->run(it);
	site_unlock(it);
	vouch__context_close(&it->context);
	if (code == VOUCH_OK && !call->dry_run && it->impact.before.count > 0) {
		vouch__call_changed(call, "'vouch site %s' has completed.",
				    name);
		code = impact_verify_running(call, &it->impact, it->config,
					     &it->error);
	}
	if (code == VOUCH_OK && verb)
		call->result = result_make(it);
	impact_free(&it->impact);
	*error = it->error;
	return code;
}

static int is_standby_site(const struct vouch_config *config)
{
	VOUCH_LOCAL(struct vouch_site_standing, standing);
	VOUCH_OWNED_CONTEXT(context) = { 0 };

	return vouch__context_open(&context, config, 0, site_soon(),
				   VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__site_standing(&context, site_soon(), standing,
				    VOUCH_IGNORED) == VOUCH_OK &&
	       standing->role == VOUCH_SITE_FOLLOWS;
}

enum vouch_error_code vouch__primary_site_check(struct vouch_call *call,
						const char *instead,
						struct vouch_error *error)
{
	struct vouch_sites sites;

	if (vouch__sites_read(&call->config, &sites, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    !is_standby_site(&call->config))
		return VOUCH_OK;
	vouch__call_unchanged(call,
			      "site %s is the primary site of %s, and this is "
			      "the standby site.",
			      sites.other, call->config.name);
	return vouch__error_set(error, VOUCH_E_STATE,
				"no node of a standby site can be the primary "
				"(P6-A1). %s %s",
				instead ? instead
					: "To move the primary to this site "
					  "first, run: vouch site move",
				instead ? call->config.name : sites.own);
}
