/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file answers the simple questions that several actions have about this
 * node: its marker, its lock, its files, and which servers respond.
 */
#include "authority/promotion.h"
#include "common/os/paths.h"
#include "records/peers/server_states.h"
#include "resource/agent.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/marker.h"
#include "standby/divergence.h"
#include "standby/rejoin.h"
#include "storage/state_file.h"

static enum vouch_error_code marker_read(const struct agent *agent)
{
	struct vouch_marker marker;

	return vouch__marker_read(&agent->config, &marker, VOUCH_IGNORED);
}

int agent_has_marker(const struct agent *agent)
{
	return marker_read(agent) == VOUCH_OK;
}

int agent_has_no_marker(const struct agent *agent)
{
	return marker_read(agent) == VOUCH_E_NOT_FOUND;
}

int agent_marker_fits(const struct vouch_marker *marker,
		      const struct vouch_local *local)
{
	return marker->system_id == local->system_id &&
	       (marker->timeline == 0 || marker->timeline == local->timeline);
}

/* A server's incarnation is known only if this node's agent settled it at a
 * start. An older data directory that was started by hand has none (P6-S1). An
 * I/O error ends no incarnation. */
int agent_incarnation_is_own(struct agent *agent,
			     const struct vouch_local *local)
{
	char own[VOUCH_NAME_SIZE];
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (local->incarnation[0] == '\0')
		return 0;
	code = vouch__incarnation_read(&agent->config, own, &error);
	if (code == VOUCH_OK)
		return strcmp(own, local->incarnation) == 0;
	agent_log(error.text);
	return code != VOUCH_E_NOT_FOUND && code != VOUCH_E_CORRUPT &&
	       code != VOUCH_E_MALFORMED;
}

int agent_was_adopted(const struct agent *agent)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code =
		vouch__journal_open(&agent->config, 0, &journal, VOUCH_IGNORED);

	if (code == VOUCH_OK)
		code = vouch__records_grants(journal, grants, &count,
					     VOUCH_IGNORED);
	return code == VOUCH_OK ? count > 0 : code != VOUCH_E_NOT_FOUND;
}

enum vouch_error_code agent_lock_try(const struct agent *agent,
				     const char *purpose,
				     struct vouch_error *error)
{
	VOUCH_OWNED_LOCK(lock) = -1;

	return vouch__lock_take(&agent->config, purpose, &lock, error);
}

int agent_has_database(const char *pgdata)
{
	char path[VOUCH_PATH_SIZE + sizeof("/PG_VERSION")];

	return pgdata[0] != '\0' && VOUCH_FITS(path, "%s/PG_VERSION", pgdata) &&
	       vouch__path_access(path, F_OK) == 0;
}

int agent_self_probe(const struct agent *agent, int ms,
		     struct vouch_probe *probe, struct vouch_error *error)
{
	const struct vouch_config *config = &agent->config;
	const struct vouch_member *self =
		vouch__config_member(config, config->node);

	return self &&
	       agent->engine->probe(config, self, agent_within(agent, ms),
				    probe, error) == VOUCH_OK;
}

void agent_others_ask(const struct agent *agent, struct vouch_deadline deadline,
		      struct vouch_probe *probes)
{
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine };

	vouch__peers_probe(&context, deadline, probes);
}

int agent_sees_primary(const struct agent *agent,
		       struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const uint32_t count = agent->config.member_count;
	uint32_t at;

	agent_others_ask(agent, deadline, probes);
	return vouch__primaries_find(probes, count, count, &at) > 0;
}

int agent_are_enough(uint32_t standbys, int k, uint32_t listed)
{
	return k > 0 && standbys + (uint32_t)k > listed;
}

int agent_has_diverged(const struct agent *agent)
{
	struct vouch_divergence parted;

	return !agent->guards && agent->engine->refuses_reads &&
	       vouch__divergence_read(&agent->config, &parted, VOUCH_IGNORED) ==
		       VOUCH_OK;
}

/* The records alone answer this. The slower query for the server's incarnation
 * follows only if they show an open grant. */
int agent_attempt_is_open(struct vouch_context *context, struct agent *agent)
{
	return vouch__grant_is_open(context, NULL, agent->deadline) != VOUCH_NO;
}

int agent_is_down(const struct agent *agent)
{
	struct vouch_down down;

	vouch__down_read(&agent->config, &down);
	return down.condition != VOUCH_ABSENT;
}
