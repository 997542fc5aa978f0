/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These checks only refuse a command. The kernel still decides the promotion.
 */
#include "authority/contract.h"
#include "authority/receipts.h"
#include "commands/members.h"
#include "records/peers/testimony.h"

enum { READ_MS = 30000 };

/* No promotion would follow the stop of the primary. */
static enum vouch_error_code releases_check(struct vouch_context *context,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);

	if (!context->cluster ||
	    !vouch__notes_read(context, vouch__deadline_in(READ_MS),
			       attributes))
		return VOUCH_OK;
	return vouch__releases_check(context->config, attributes, error);
}

enum vouch_error_code vouch__witnesses_check(struct vouch_context *context,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, config);

	VOUCH_TRY(releases_check(context, error));
	*config = *context->config;
	/* If the record is damaged, the parameter stands in for it. */
	(void)!vouch__contract_load(config, VOUCH_IGNORED);
	return vouch__majority_check(context,
				     config->k == 0
					     ? VOUCH_NEEDS_WITNESSES
					     : VOUCH_NEEDS_RUNNING_WITNESSES,
				     error);
}

enum vouch_error_code vouch__successor_rule_out(struct vouch_context *context,
						const char *primary,
						struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);

	VOUCH_TRY(releases_check(context, error));
	if (!context->cluster || context->config->member_count <= 2)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_MANAGER(context, notes_observe,
				vouch__deadline_in(READ_MS), attributes,
				error));
	if (!vouch__holder_may_be_replaced(context->config, attributes,
					   primary))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"a member that reports nothing may have replaced %s while "
		"Pacemaker was down there, and too few members have records to "
		"rule that out (P6-S1). Run vouch status, and start Pacemaker "
		"on each offline member first",
		primary);
}
