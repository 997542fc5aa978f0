/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "commands/switchover/known_faults.h"

#include <time.h>

#include "diagnosis/findings/findings.h"
#include "engines/engine_admin.h"

enum { CHECKS_MS = 10000 };

void known_faults_read(struct known_faults *faults,
		       struct vouch_context *context,
		       const struct vouch_probe *probes,
		       const uint8_t *restarted, struct vouch_deadline deadline)
{
	memset(faults, 0, sizeof(*faults));
	faults->context = context;
	faults->probes = probes;
	if (restarted)
		memcpy(faults->restarted, restarted, VOUCH_NODES_MAX);
	vouch__readiness_read(context, deadline, faults->reports);
}

enum vouch_error_code
known_faults_start_check(const struct known_faults *faults,
			 const uint8_t *chosen, struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	VOUCH_LOCAL(struct look, snapshot);
	VOUCH_LOCAL(struct doctor_findings, findings);
	const struct vouch_config *config = faults->context->config;
	const struct vouch_engine_admin *admin = vouch__admin_of(config);
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	struct vouch_error why = { 0 };

	deadline = vouch__deadline_within(deadline, CHECKS_MS);
	snapshot->config = config;
	snapshot->here =
		self ? (uint32_t)(self - config->members) : VOUCH_NODES_MAX;
	if (admin->drift_observe)
		admin->drift_observe(config, faults->probes, 0, deadline,
				     snapshot->drift);
	if (self && chosen[snapshot->here]) {
		if (faults->context->engine->start_check(
			    config, deadline, NULL, &why) == VOUCH_E_CONFIG)
			snapshot->start = why;
		admin->machine_observe(config, NULL, deadline,
				       &snapshot->machine);
	}
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!chosen[i])
			continue;
		doctor_start_examine(snapshot, i, findings);
		if (findings->count > 0)
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"%.440s. To see the fix, run: vouch doctor",
				findings->list[0].text);
	}
	return VOUCH_OK;
}

static int is_obstructed(const struct known_faults *faults, uint32_t i)
{
	const struct vouch_readiness *report = &faults->reports[i];

	return report->obstacle[0] != '\0' &&
	       report->at_s + VOUCH_READINESS_FRESH_S >= (uint64_t)time(NULL) &&
	       !(report->lacks_socket && faults->restarted[i]);
}

static enum vouch_error_code obstacle_refuse(const struct known_faults *faults,
					     uint32_t i, const char *effect,
					     struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s, because %s reports: %s. To see the fix, "
				"run: vouch doctor",
				effect,
				faults->context->config->members[i].name,
				faults->reports[i].obstacle);
}

enum vouch_error_code known_faults_promotion_check(
	const struct known_faults *faults, uint32_t primary, uint32_t next,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_config *config = faults->context->config;
	uint8_t former[VOUCH_NODES_MAX] = { 0 };
	uint32_t obstructed = config->member_count;
	int standbys = 0;

	if (is_obstructed(faults, next))
		return obstacle_refuse(faults, next, "the promotion would fail",
				       error);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (i == next || !vouch__probe_is_standby(&faults->probes[i]))
			continue;
		if (is_obstructed(faults, i))
			obstructed = i;
		else
			standbys++;
	}
	if (standbys >= config->k)
		return VOUCH_OK;
	/* The commits then need the former primary as a standby. */
	former[primary] = primary != next;
	if (obstructed < config->member_count &&
	    standbys + former[primary] < config->k)
		return obstacle_refuse(faults, obstructed,
				       "commits would block afterwards", error);
	return former[primary] && !faults->restarted[primary]
		       ? known_faults_start_check(faults, former, deadline,
						  error)
		       : VOUCH_OK;
}
