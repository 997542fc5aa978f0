/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the servers that lack a required server module (rule 695). */
#include "evidence/collection.h"
#include "records/authority/module_requirement.h"

/* Only the candidate matters for the verdict. The other members are queried
 * before a veto, so that the request is passed on to one that has the module.
 */
void vouch__collect_modules(struct vouch_collection *collection)
{
	const struct vouch_config *config = collection->config;
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_claim *claim = &evidence->claim;

	if (!collection->lacks_module || !vouch__module_is_required(config))
		return;
	for (uint8_t i = 0; i < config->member_count; i++) {
		struct vouch_module_state module;

		if (i == evidence->request.candidate ||
		    (evidence->nodes[i].probe.condition == VOUCH_PRESENT &&
		     collection->context->engine->module_observe(
			     config, &config->members[i],
			     vouch__deadline_within(collection->deadline,
						    config->probe_timeout_ms),
			     &module, VOUCH_IGNORED) == VOUCH_OK &&
		     module.status != VOUCH_MODULE_ACTIVE))
			claim->degraded[claim->degraded_count++] = i;
	}
}
