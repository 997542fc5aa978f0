/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What vouch leave takes out of the CIB, and what it must leave there: above
 * all the records of another database (P6-A1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_xml.h"

static const char text[] =
	"<cib><configuration><crm_config>"
	"<cluster_property_set id='vouch-generation'/>"
	"<cluster_property_set id='vouch-db-grant-1'/>"
	"<cluster_property_set id='vouch-db-seal'/>"
	"<cluster_property_set id='vouch-db-2-grant-1'/>"
	"<cluster_property_set id='vouch-db-2-seal'/>"
	"</crm_config><resources>"
	"<clone id='c'><primitive id='db' provider='vouch' type='postgresql'/>"
	"</clone><clone id='paf'>"
	"<primitive id='db-2' provider='heartbeat' type='pgsqlms'/></clone>"
	"</resources><constraints>"
	"<rsc_location id='vouch-db-2-waiting' rsc='paf'/>"
	"<rsc_location id='own' rsc='paf'/>"
	"<rsc_location id='tagged' rsc='only'/>"
	"<rsc_colocation id='near' rsc='ip' with-rsc='c'"
	" with-rsc-role='Master' score='INFINITY'/>"
	"<rsc_colocation id='far' rsc='backup' with-rsc='c'"
	" with-rsc-role='Promoted' score='-INFINITY'/>"
	"<rsc_colocation id='sets' score='100'>"
	"<resource_set id='a'><resource_ref id='web'/></resource_set>"
	"<resource_set id='b' role='Promoted'><resource_ref id='c'/>"
	"</resource_set></rsc_colocation></constraints><tags>"
	"<tag id='only'><obj_ref id='c'/></tag>"
	"<tag id='both'><obj_ref id='db'/><obj_ref id='web'/></tag>"
	"</tags><alerts><alert id='shared' path='/x/vouch-alert'>"
	"<recipient id='r1' value='db'/><recipient id='r2' value='db-2'/>"
	"</alert><alert id='mail' path='/x/mail'>"
	"<recipient id='r3' value='db'/></alert>"
	"</alerts></configuration></cib>";
static xmlDoc *document;

static const char *chosen(const char *name, vouch_cib_choice *choice)
{
	static char ids[512];
	char *path =
		vouch__cib_chosen(xmlDocGetRootElement(document), name, choice);
	xmlXPathContext *context = xmlXPathNewContext(document);
	xmlXPathObject *found = xmlXPathEval((xmlChar *)path, context);

	assert_non_null(found);
	ids[0] = '\0';
	for (int i = 0; i < found->nodesetval->nodeNr; i++)
		(void)snprintf(
			ids + strlen(ids), sizeof(ids) - strlen(ids), "%s ",
			vouch__xml_text(found->nodesetval->nodeTab[i], "id"));
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(context);
	free(path);
	return ids;
}

static void nothing_refers_to_a_removed_resource(void **state)
{
	(void)state;
	assert_string_equal(chosen("db", vouch__cib_goes_with_resource),
			    "vouch-db-seal c tagged near far b only db r1 ");
}

static void the_resource_of_another_agent_stays(void **state)
{
	(void)state;
	assert_string_equal(chosen("db-2", vouch__cib_goes_with_resource),
			    "vouch-db-2-seal vouch-db-2-waiting r2 ");
}

static void the_records_of_another_database_stay(void **state)
{
	(void)state;
	assert_string_equal(chosen("db", vouch__cib_goes_with_records),
			    "vouch-db-grant-1 vouch-db-seal ");
}

static void only_what_follows_the_primary_is_a_companion(void **state)
{
	static struct vouch_removal removal;

	(void)state;
	vouch__cib_removal_read(xmlDocGetRootElement(document), "db", &removal);
	assert_string_equal(removal.companions, "ip, web");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_refers_to_a_removed_resource),
		cmocka_unit_test(the_resource_of_another_agent_stays),
		cmocka_unit_test(the_records_of_another_database_stay),
		cmocka_unit_test(only_what_follows_the_primary_is_a_companion),
	};

	document = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
