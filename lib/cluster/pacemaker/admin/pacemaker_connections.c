/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has Pacemaker run the connection test (cluster/connections.h). */
#include <sys/mman.h>

#include "cluster/connections.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "common/program.h"

enum { PROBES_MS = 30000, PAUSE_MS = 200, XML_SIZE = 2 * VOUCH_VALUE_SIZE };

#define DESCRIPTION "Temporary test of vouch on "
/* These are values of op-status. A missing agent has another one. */
#define PENDING "-1"
#define DONE "0"

struct request {
	const char *node;
	const struct vouch_connections *test;
};

/* Also deletes what an interrupted command on this node has left. Pacemaker
 * removes the history of a deleted resource. */
static enum vouch_error_code resources_delete(const char *node,
					      struct vouch_error *error)
{
	char path[VOUCH_TEXT_SIZE];
	const char *const argv[] = { VOUCH_CIBADMIN, "--delete-all", "--force",
				     "--xpath",	     path,	     NULL };

	VOUCH_TRY(VOUCH_BUILD(path, error,
			      "//primitive[@type='" VOUCH_CONNECTIONS_AGENT
			      "'][@description='" DESCRIPTION "%s']",
			      node));
	return vouch__cluster_tool_run(
		argv, "could not delete the resource of the connection test",
		error);
}

/* Names and hosts have no character that XML would need quoted (config.h). */
static enum vouch_error_code resource_create(const struct request *it,
					     struct vouch_error *error)
{
	char servers[VOUCH_VALUE_SIZE] = "", xml[XML_SIZE];
	const char *id = it->test->id;

	for (size_t i = 0, used = 0; i < it->test->count;
	     i++, used = strlen(servers))
		VOUCH_TRY(vouch__build(
			servers + used, sizeof(servers) - used, error, "%s %u ",
			it->test->members[i].host, it->test->members[i].port));
	VOUCH_TRY(VOUCH_BUILD(
		xml, error,
		"<primitive id='%s' class='ocf' provider='vouch'"
		" type='" VOUCH_CONNECTIONS_AGENT "'"
		" description='" DESCRIPTION "%s'>"
		"<instance_attributes id='%s-parameters'>"
		"<nvpair id='%s-servers' name='servers' value='%s'/>"
		"</instance_attributes><meta_attributes id='%s-meta'>"
		"<nvpair id='%s-role' name='target-role' value='Stopped'/>"
		"</meta_attributes><operations><op id='%s-probe'"
		" name='monitor' interval='0s' timeout='60s'/>"
		"</operations></primitive>",
		id, it->node, id, id, servers, id, id, id));
	return vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CIBADMIN, "--create", "--scope=resources",
			   "--xml-text", xml),
		"could not create the resource of the connection test", error);
}

/* A private attribute is not in the CIB. The tool prints one line for each
 * node, and fails until the first node has reported. */
static void attributes_read(const char *name, char lines[XML_SIZE])
{
	const char *const argv[] = {
		VOUCH_ATTRD_UPDATER, "--query", "--all", "--name", name, NULL
	};
	const struct vouch_program program = {
		.argv = argv,
		.output = memfd_create("attributes", MFD_CLOEXEC),
	};
	ssize_t length = 0;
	pid_t child;

	if (program.output >= 0 &&
	    vouch__program_start(&program, &child) == 0 &&
	    vouch__program_await(child) == 0)
		length = pread(program.output, lines, XML_SIZE - 1, 0);
	lines[length > 0 ? length : 0] = '\0';
	(void)close(program.output);
}

/* Returns VOUCH_E_BUSY until each online member has finished its probe. */
static enum vouch_error_code results_read(const xmlNode *cib, const void *about,
					  void *answer,
					  struct vouch_error *error)
{
	const struct vouch_connections *test = about;
	char(*results)[VOUCH_NODES_MAX] = answer;
	enum vouch_error_code code = VOUCH_OK;
	char lines[XML_SIZE], key[VOUCH_TEXT_SIZE];

	attributes_read(test->id, lines);
	memset(results, VOUCH_CONNECTION_UNTESTED, sizeof(test->results));
	for (uint32_t i = 0; i < test->count; i++) {
		const xmlNode *state =
			vouch__node_state(cib, test->members[i].name);
		const xmlNode *probe = vouch__xml_first(
			vouch__xml_by_id(state, "lrm_resource", test->id),
			"lrm_rsc_op");
		const char *status = vouch__xml_text(probe, "op-status"),
			   *value;

		if (!test->is_online[i])
			continue;
		if (!status || strcmp(status, PENDING) == 0) {
			code = VOUCH_E_BUSY;
			continue;
		}
		VOUCH_TRY(VOUCH_BUILD(key, error, "host=\"%s\" value=\"",
				      vouch__xml_text(state, "uname")));
		value = strcasestr(lines, key);
		if (value && strcspn(value + strlen(key), "\"") == test->count)
			memcpy(results[i], value + strlen(key), test->count);
		else if (strcmp(status, DONE) == 0)
			code = VOUCH_E_BUSY;
	}
	return code;
}

static enum vouch_error_code test_run(const void *input, void *output,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	const struct request *it = input;
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, PROBES_MS);
	enum vouch_error_code code;

	VOUCH_TRY(resource_create(it, error));
	do
		code = vouch__cib_ask_once(results_read, it->test, output,
					   deadline, error);
	while (code == VOUCH_E_BUSY && vouch__wait(patience, PAUSE_MS));
	VOUCH_TRY(resources_delete(it->node, error));
	return code == VOUCH_E_BUSY ? VOUCH_OK : code;
}

enum vouch_error_code vouch__pacemaker_connections_test(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	struct vouch_connections *test, struct vouch_error *error)
{
	static const struct vouch_job job = { "testing the connections",
					      sizeof(test->results),
					      .work = test_run };
	const struct request it = { cluster->node, test };

	return vouch__job_run(cluster, &job, &it, test->results, deadline,
			      error);
}
