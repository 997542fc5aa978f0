/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The impact of the steps that vouch setup and vouch join share, and the
 * comparison after the last step. */
#include "agents/cli/members_look.h"
#include "agents/cli/setup/setup.h"
#include "engines/postgresql/pg_settings.h"

static enum vouch_error_code pins_name(struct setup_run *it)
{
	struct vouch_pg_settings pins;
	const enum vouch_error_code code =
		vouch__pg_settings_make(it->config, NULL, &pins, &it->error);

	for (size_t i = 0; code == VOUCH_OK && i < pins.count; i++)
		impact_expects(&it->impact, VOUCH_ITEM_SETTING,
			       pins.list[i].name);
	vouch__pg_settings_release(&pins);
	return code;
}

/* The step that writes postgresql.conf lists those that it needs. */
static void appended_name(struct setup_run *it)
{
	static const char *const names[] = {
		"listen_addresses", "wal_level",       "wal_log_hints",
		"wal_keep_size",    "max_wal_senders", "max_replication_slots",
	};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		impact_expects(&it->impact, VOUCH_ITEM_SETTING, names[i]);
}

enum vouch_error_code setup_impact_begin(struct setup_run *it)
{
	enum vouch_error_code code = VOUCH_OK;

	/* A member's server may accept no connections, as after a divergence.
	 * The reviews have refused every other server that does not answer. */
	if (it->seen.answers || !it->seen.runs)
		code = impact_begin(&it->impact, it->config, &it->error);
	if (code == VOUCH_OK && it->impact_name)
		code = it->impact_name(it);
	else if (join_needs_copy(it))
		impact_free(&it->impact);
	if (code != VOUCH_OK)
		return code;
	appended_name(it);
	return pins_name(it);
}

/* Pacemaker may be restarting the server for another node's join. */
enum vouch_error_code setup_impact_verify(struct setup_run *it)
{
	const struct vouch_deadline deadline = setup_soon();
	enum vouch_error_code code;

	if (it->impact.before.count == 0)
		return VOUCH_OK;
	while ((code = impact_verify(&it->impact, it->config, &it->error)) !=
		       VOUCH_OK &&
	       code != VOUCH_E_CONFLICT &&
	       vouch__deadline_left_ms(deadline) > 0)
		members_pause_long();
	if (code == VOUCH_E_CONFLICT)
		answer_changed(it->cli, "All steps on %s are done.",
			       it->config->node);
	return code;
}
