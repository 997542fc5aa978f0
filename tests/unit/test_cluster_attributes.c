/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Private node attributes are read from the attribute manager's reply. An error
 * is no empty list (P6-S1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"

#define REPLY(nodes)                                                           \
	"<build_query_reply t='attrd'>" nodes "</build_query_reply>"

static const char *response;
static struct vouch_notes_told list;

__typeof__(vouch__attrd_request) __wrap_vouch__attrd_request;
__typeof__(vouch__cib_release) __wrap_vouch__cib_release;
__typeof__(vouch__stay_run) __wrap_vouch__stay_run;

enum vouch_error_code
__wrap_vouch__attrd_request(const char *const fields[],
			    struct vouch_deadline deadline, xmlNode **reply,
			    struct vouch_error *error)
{
	(void)deadline;
	assert_string_equal(fields[5], "vouch-positions-db");
	if (!response)
		return vouch__error_set(error, VOUCH_E_CLUSTER, "no response");
	*reply = xmlDocGetRootElement(
		xmlReadDoc(BAD_CAST response, NULL, NULL, 0));
	return VOUCH_OK;
}

void __wrap_vouch__cib_release(xmlNode *reply)
{
	xmlFreeDoc(reply->doc);
}

enum vouch_error_code __wrap_vouch__stay_run(struct vouch_cluster *cluster,
					     const struct vouch_stay_work *work,
					     void *output,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	(void)cluster;
	return work->work(work->input, output, deadline, error);
}

static enum vouch_error_code positions_read(const char *reply)
{
	static struct vouch_cluster cluster = { .name = "db" };

	response = reply;
	return vouch__pacemaker_reports(&cluster, vouch__deadline_in(1000),
					VOUCH_POSITIONS, &list, VOUCH_IGNORED);
}

static void a_deleted_attribute_is_omitted(void **state)
{
	(void)state;
	assert_int_equal(
		positions_read(REPLY("<node attr_host='n1'/>"
				     "<node attr_host='n2' attr_value=''/>"
				     "<node attr_host='n3' "
				     "attr_value='{&quot;a&quot;:1}'/>")),
		VOUCH_OK);
	assert_int_equal(list.count, 1);
	assert_string_equal(list.by[0].node, "n3");
	assert_string_equal(list.by[0].text, "{\"a\":1}");
}

static void only_a_missing_attribute_is_an_empty_list(void **state)
{
	(void)state;
	assert_int_equal(positions_read(REPLY("")), VOUCH_OK);
	assert_int_equal(list.count, 0);
	assert_int_equal(positions_read(NULL), VOUCH_E_CLUSTER);
	assert_int_equal(positions_read("<ack status='76'/>"), VOUCH_E_CLUSTER);
	assert_int_equal(positions_read(REPLY("<node attr_value='x'/>")),
			 VOUCH_E_CLUSTER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_deleted_attribute_is_omitted),
		cmocka_unit_test(only_a_missing_attribute_is_an_empty_list),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
