/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a claim does to the cluster's configuration, and what it takes for done: it
 * stands against any number of changes made elsewhere only once admin_epoch was
 * raised over it (P6-A1). The CIB managers are one document here, and misbehave. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <stdio.h>
#include <string.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/records/record_store.h"
#include "common/base.h"

/* --- the configuration ------------------------------------------------------- */

struct vouch_cib_link {
	int is_open; /* how often */
};

static xmlDoc *cib;
static int creates, raises, queries_of_dc, write_is_lost;
static enum vouch_error_code raise_code; /* what the CIB manager answers */
static int raise_is_lost;		 /* it says yes and does nothing */
static void (*after_create)(void), (*after_raise)(void), (*before_raise)(void);

static xmlNode *root(void)
{
	return xmlDocGetRootElement(cib);
}

static xmlNode *section(void)
{
	return (xmlNode *)(uintptr_t)vouch__xml_descend(root(), "configuration",
							"crm_config", NULL);
}

static void set_attribute(const char *name, const char *value)
{
	(void)xmlSetProp(root(), (const xmlChar *)name, (const xmlChar *)value);
}

static uint64_t admin_epoch(void)
{
	uint64_t number = 0;

	assert_true(vouch__text_number(vouch__xml_text(root(), "admin_epoch"),
				       INT64_MAX, &number));
	return number;
}

static xmlNode *set_of(const char *id)
{
	return (xmlNode *)(uintptr_t)vouch__xml_by_id(
		section(), "cluster_property_set", id);
}

static void set_put(const xmlNode *element)
{
	xmlNode *old = set_of(vouch__xml_text(element, "id"));

	if (old) {
		xmlUnlinkNode(old);
		xmlFreeNode(old);
	}
	(void)xmlAddChild(section(),
			  xmlDocCopyNode((xmlNode *)(uintptr_t)element, cib, 1));
}

static void no_quorum(void)
{
	set_attribute("have-quorum", "0");
}

static void somebody_raises_it_further(void)
{
	set_attribute("admin_epoch", "9");
}

/* Nobody can tell whether it is a newer grant than the claim. */
static void a_damaged_record_appears(void)
{
	xmlNode *set = xmlNewChild(section(), NULL,
				   (const xmlChar *)"cluster_property_set", NULL);

	(void)xmlSetProp(set, (const xmlChar *)"id",
			 (const xmlChar *)"vouch-pgsql-grant-9");
}

static void another_copy_takes_its_place(void)
{
	xmlNode *set = set_of("vouch-pgsql-grant-2");

	assert_non_null(set);
	xmlUnlinkNode(set);
	xmlFreeNode(set);
}

/* --- the link and the worker, in their places ----------------------------------- */

enum vouch_error_code vouch__worker_run(vouch_work *work, const char *what,
					const void *input, void *output,
					size_t size, struct vouch_deadline deadline,
					struct vouch_error *error)
{
	(void)what;
	(void)size;
	return work(input, output, deadline, error);
}

enum vouch_error_code vouch__stay_run(struct vouch_cluster *cluster,
				      const struct vouch_stay_work *work,
				      void *output, struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	return work->work(work->input_size > 0 ? work->input : cluster, output,
			  deadline, error);
}

/* For looks, which nobody takes here. */
enum vouch_error_code vouch__stay_begin(struct vouch_cluster *cluster,
					const struct vouch_stay_work *work,
					struct vouch_deadline deadline,
					struct vouch_worker **worker,
					struct vouch_error *error)
{
	(void)cluster, (void)work, (void)deadline, (void)worker;
	return vouch__error_set(error, VOUCH_E_CLUSTER, "nothing is looked at here");
}

enum vouch_error_code vouch__stay_end(struct vouch_cluster *cluster,
				      struct vouch_worker *worker, void *output,
				      struct vouch_error *error)
{
	(void)cluster, (void)worker, (void)output;
	return vouch__error_set(error, VOUCH_E_CLUSTER, "nothing is looked at here");
}

static struct vouch_worker {
	enum vouch_error_code code;
	struct vouch_error error;
} worker_now;

enum vouch_error_code vouch__worker_begin(vouch_work *work, const char *what,
					  const void *input, const void *output,
					  size_t size,
					  struct vouch_deadline deadline,
					  struct vouch_worker **worker,
					  struct vouch_error *error)
{
	(void)what, (void)output, (void)error;
	assert_int_equal(size, 0);
	memset(&worker_now, 0, sizeof(worker_now));
	worker_now.code = work(input, NULL, deadline, &worker_now.error);
	*worker = &worker_now;
	return VOUCH_OK;
}

enum vouch_error_code vouch__worker_end(struct vouch_worker *worker, void *output,
					struct vouch_error *error)
{
	(void)output;
	if (worker->code != VOUCH_OK)
		*error = worker->error;
	return worker->code;
}

void vouch__worker_drop(struct vouch_worker *worker)
{
	assert_null(worker);
}

enum vouch_error_code vouch__cib_connect(int write, struct vouch_deadline deadline,
					 struct vouch_cib_link **link,
					 struct vouch_error *error)
{
	static struct vouch_cib_link only;

	(void)write;
	(void)deadline;
	(void)error;
	only.is_open++;
	*link = &only;
	return VOUCH_OK;
}

/* For what several observers ask at once; nothing here is observed. */
void vouch__cib_keep(void)
{
}

void vouch__cib_disconnect(struct vouch_cib_link *link)
{
	assert_true(link->is_open > 0);
	link->is_open--;
}

enum vouch_error_code vouch__cib_query(struct vouch_cib_link *link,
				       const char *host, xmlNode **document,
				       struct vouch_error *error)
{
	(void)error;
	assert_true(link->is_open > 0);
	if (host) {
		assert_string_equal(host, "n3");
		queries_of_dc++;
	}
	*document = xmlDocGetRootElement(xmlCopyDoc(cib, 1));
	return VOUCH_OK;
}

/* What is found, without what is below it, and below one element where there are
 * several: as the CIB manager tells it. */
static xmlDoc *found_in(xmlDoc *document)
{
	xmlXPathContext *context = xmlXPathNewContext(document);
	xmlXPathObject *found = xmlXPathEvalExpression(
		(const xmlChar *)VOUCH_CIB_RECORDS_PATH, context);
	xmlDoc *told = xmlNewDoc((const xmlChar *)"1.0");
	xmlNode *top = xmlNewDocNode(told, NULL, (const xmlChar *)"xpath-query",
				     NULL);

	(void)xmlDocSetRootElement(told, top);
	assert_true(found->nodesetval->nodeNr > 0);
	for (int i = 0; i < found->nodesetval->nodeNr; i++)
		(void)xmlAddChild(top, xmlDocCopyNode(
					       found->nodesetval->nodeTab[i],
					       told, 2));
	if (found->nodesetval->nodeNr == 1)
		(void)xmlDocSetRootElement(told, top->children);
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(context);
	return told;
}

enum vouch_error_code vouch__cib_query_records(struct vouch_cib_link *link,
					       const char *host,
					       xmlNode **document,
					       struct vouch_error *error)
{
	xmlDoc *told;

	(void)error;
	assert_true(link->is_open > 0);
	if (host) {
		assert_string_equal(host, "n3");
		queries_of_dc++;
	}
	told = found_in(cib);
	*document = vouch__cib_records_build(xmlDocGetRootElement(told));
	xmlFreeDoc(told);
	assert_non_null(*document);
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_query_attributes(struct vouch_cib_link *link,
						  const char *node,
						  xmlNode **document,
						  struct vouch_error *error)
{
	(void)node;
	return vouch__cib_query(link, NULL, document, error);
}

void vouch__cib_keep_records(struct vouch_cib_link *link)
{
	assert_true(link->is_open > 0);
}

void vouch__cib_release(xmlNode *document)
{
	xmlFreeDoc(document->doc);
}

enum vouch_error_code vouch__cib_create(struct vouch_cib_link *link,
					xmlNode *element,
					struct vouch_error *error)
{
	(void)link;
	if (set_of(vouch__xml_text(element, "id")))
		return vouch__error_set(error, VOUCH_E_CONFLICT, "it exists");
	set_put(element);
	creates++;
	if (after_create)
		after_create();
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_modify(struct vouch_cib_link *link,
					xmlNode *element, int may_create,
					struct vouch_error *error)
{
	(void)link;
	(void)error;
	(void)may_create;
	if (!write_is_lost)
		set_put(element);
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_remove(struct vouch_cib_link *link,
					xmlNode *element,
					struct vouch_error *error)
{
	xmlNode *old = set_of(vouch__xml_text(element, "id"));

	(void)link;
	(void)error;
	xmlUnlinkNode(old);
	xmlFreeNode(old);
	return VOUCH_OK;
}

/* As the CIB manager does: a number below its own is refused, with all that comes
 * with it; the link says nothing of that. */
enum vouch_error_code vouch__cib_raise(struct vouch_cib_link *link, xmlNode *raised,
				       struct vouch_error *error)
{
	const xmlNode *set = vouch__xml_descend(raised, "configuration",
						"crm_config",
						"cluster_property_set", NULL);
	uint64_t number;

	(void)link;
	if (before_raise)
		before_raise();
	raises++;
	if (raise_code != VOUCH_OK)
		return vouch__error_set(error, raise_code, "it is not allowed");
	assert_true(vouch__xml_is(raised, "cib"));
	assert_true(vouch__text_number(vouch__xml_text(raised, "admin_epoch"),
				       INT64_MAX, &number));
	assert_non_null(set);
	if (!raise_is_lost && number >= admin_epoch()) {
		set_attribute("admin_epoch", vouch__xml_text(raised, "admin_epoch"));
		for (; set; set = vouch__xml_next(set, "cluster_property_set"))
			set_put(set);
	}
	if (after_raise)
		after_raise();
	return VOUCH_OK;
}

/* --- what is asked ------------------------------------------------------------ */

static struct vouch_cluster cluster = { .name = "pgsql", .node = "n2" };
static struct vouch_error error;

static int begin(void **state)
{
	static const char text[] =
		"<cib admin_epoch=\"2\" epoch=\"40\" num_updates=\"7\""
		" have-quorum=\"1\" dc-uuid=\"3\"><configuration><crm_config/>"
		"<nodes><node id=\"3\" uname=\"n3\"/></nodes></configuration></cib>";

	(void)state;
	cib = xmlReadMemory(text, sizeof(text) - 1, NULL, NULL, 0);
	creates = raises = queries_of_dc = raise_is_lost = write_is_lost = 0;
	raise_code = VOUCH_OK;
	cluster.viewed = (struct vouch_view){ 0 };
	after_create = after_raise = before_raise = NULL;
	memset(&error, 0, sizeof(error));
	return cib ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	xmlFreeDoc(cib);
	return 0;
}

static uint64_t claims_run;

static enum vouch_error_code claim_as(const char *request,
				      enum vouch_grant_outcome outcome)
{
	struct vouch_cluster_grant grant = {
		.outcome = outcome,
		.run = claims_run,
		.epoch = 2,
		.holder = "n2",
		.incarnation = "b2",
		.method = VOUCH_METHOD_ANY,
		.k = 1,
		.member_count = 2,
		.members = { "n1", "n3" },
	};

	(void)snprintf(grant.request_id, VOUCH_NAME_SIZE, "%s", request);
	return vouch__pacemaker_grant_claim(&cluster, vouch__deadline_in(1000),
					    &grant, &error);
}

static enum vouch_error_code claim_by(const char *request)
{
	return claim_as(request, VOUCH_GRANT_OPEN);
}

static enum vouch_error_code close_as(enum vouch_grant_outcome outcome)
{
	return vouch__pacemaker_grant_close(&cluster, vouch__deadline_in(1000), 2,
					    outcome, 0, &error);
}

static enum vouch_grant_outcome recorded(void)
{
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX;

	assert_int_equal(vouch__cib_grants_read(root(), "pgsql", grants, &count,
						&error),
			 VOUCH_OK);
	return count == 1 ? grants[0].outcome : VOUCH_GRANT_UNKNOWN;
}

static void fails_as_uncertain(enum vouch_error_code code, const char *why)
{
	assert_int_equal(claim_by("r1"), code);
	assert_non_null(strstr(error.text, "that number cannot be used again"));
	if (!strstr(error.text, why))
		fail_msg("'%s' is not in: %s", why, error.text);
}

static const char *raised_as(void)
{
	return vouch__xml_text(vouch__xml_first(set_of("vouch-generation"), NULL),
			       "value");
}

static void a_claim_raises_the_configuration(void **state)
{
	(void)state;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(admin_epoch(), 3);
	assert_int_equal(recorded(), VOUCH_GRANT_OPEN);
	assert_int_equal(queries_of_dc, 2); /* before, and what became of it */
	/* Only what changes the configuration is kept on disk. */
	assert_string_equal(raised_as(), "3:2:pgsql");
}

/* P6-A1: by it others tell a fencing since from one before. Written with the raise. */
static void a_claim_tells_which_run_it_is_of(void **state)
{
	struct vouch_cluster_grant grants[2] = { { .epoch = 0 } };
	uint32_t count = 2;

	(void)state;
	claims_run = 77;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	claims_run = 0;
	assert_int_equal(raises, 1);
	assert_int_equal(vouch__cib_grants_read(xmlDocGetRootElement(cib), "pgsql",
						grants, &count, &error),
			 VOUCH_OK);
	assert_int_equal(count, 1);
	assert_int_equal(grants[0].run, 77);
}

/* P6-A1: another grant than this one may be missing as well. */
static void a_grant_that_is_put_back_settles_nothing(void **state)
{
	(void)state;
	assert_int_equal(claim_as("r1", VOUCH_GRANT_DONE), VOUCH_OK);
	assert_int_equal(admin_epoch(), 3);
	assert_int_equal(recorded(), VOUCH_GRANT_OPEN);
	assert_string_equal(raised_as(), "3:2:");
}

static void a_raise_that_fails_is_no_claim(void **state)
{
	(void)state;
	raise_code = VOUCH_E_PERMISSION;
	fails_as_uncertain(VOUCH_E_PERMISSION, "it is not allowed");
}

static void a_raise_that_does_not_show_is_no_claim(void **state)
{
	(void)state;
	raise_is_lost = 1;
	fails_as_uncertain(VOUCH_E_CLUSTER, "did not raise");
}

static void without_quorum_nothing_is_raised(void **state)
{
	(void)state;
	after_create = no_quorum;
	fails_as_uncertain(VOUCH_E_CLUSTER, "no quorum");
	assert_int_equal(raises, 0);
	assert_int_equal(admin_epoch(), 2);
}

static void quorum_that_is_lost_at_the_raise_is_no_claim(void **state)
{
	(void)state;
	after_raise = no_quorum;
	fails_as_uncertain(VOUCH_E_CLUSTER, "no quorum");
}

static void a_grant_that_is_overruled_is_no_claim(void **state)
{
	(void)state;
	after_raise = another_copy_takes_its_place;
	fails_as_uncertain(VOUCH_E_CLUSTER, "does not have the grant");
}

/* P6-A1: what the coordinator cannot tell may be a newer grant. */
static void beside_a_damaged_record_is_no_claim(void **state)
{
	(void)state;
	after_create = a_damaged_record_appears;
	fails_as_uncertain(VOUCH_E_MALFORMED, "damaged");
}

/* As when two databases are promoted at once: above the record is above it. */
static void somebody_else_may_raise_it_meanwhile(void **state)
{
	(void)state;
	before_raise = somebody_raises_it_further;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(admin_epoch(), 9);
}

static void before_the_record_does_not_count(void **state)
{
	(void)state;
	after_create = somebody_raises_it_further;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(admin_epoch(), 10);
}

static void an_administrators_number_is_raised_by_one(void **state)
{
	(void)state;
	set_attribute("admin_epoch", "1000001");
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(admin_epoch(), 1000002);
}

static uint64_t raised_in(uint64_t ring, enum vouch_answer quorate, enum vouch_grant_outcome outcome)
{
	cluster.viewed.ring_seq = ring;
	cluster.viewed.quorate = quorate;
	assert_int_equal(claim_as("r1", outcome), VOUCH_OK);
	return admin_epoch();
}

static void a_proven_claim_outranks_earlier_rings(void **state)
{
	(void)state;
	assert_int_equal(raised_in(8, VOUCH_YES, VOUCH_GRANT_OPEN), 800);
	assert_string_equal(raised_as(), "800:2:pgsql");
	assert_int_equal(raised_in(8, VOUCH_YES, VOUCH_GRANT_OPEN), 801);
	assert_int_equal(raised_in(9, VOUCH_NO, VOUCH_GRANT_OPEN), 802);
	assert_int_equal(raised_in(9, VOUCH_YES, VOUCH_GRANT_DONE), 803);
	assert_int_equal(raised_in(9, VOUCH_YES, VOUCH_GRANT_OPEN), 900);
	assert_int_equal(raised_in(INT32_MAX, VOUCH_YES, VOUCH_GRANT_OPEN), 901);
}

static void amend(uint32_t number)
{
	struct vouch_cluster_grant grant;
	uint32_t count = 1;

	assert_int_equal(
		vouch__cib_grants_read(root(), "pgsql", &grant, &count, &error),
		VOUCH_OK);
	grant.amendment = (struct vouch_amendment){ .number = number,
						    .next_k = grant.k,
						    .next_count = 2 };
	assert_int_equal(vouch__pacemaker_grant_amend(&cluster,
						      vouch__deadline_in(1000),
						      &grant, 8, &error),
			 VOUCH_OK);
}

static void promote(void)
{
	(void)raised_in(8, VOUCH_YES, VOUCH_GRANT_OPEN);
	assert_int_equal(close_as(VOUCH_GRANT_DONE), VOUCH_OK);
}

static uint64_t neighbour_raise(uint64_t ring)
{
	const struct vouch_raise raise = { .floor = vouch__generation_floor(ring) };
	struct vouch_cib_link link = { 1 };

	assert_int_equal(vouch__generation_raise(&link, &raise, &error), VOUCH_OK);
	return admin_epoch();
}

/* P6-A1: a node that is cut off in ring 8 may still raise its own copy. */
static void a_later_ring_outranks_any_number_of_live_changes(void **state)
{
	(void)state;
	promote();
	for (uint32_t number = 1; number < 1000; number += 2) {
		xmlDoc *shared;
		uint64_t cut_off;

		amend(number);
		cut_off = admin_epoch() + 49;
		shared = xmlCopyDoc(cib, 1);
		assert_true(neighbour_raise(9) > cut_off);
		xmlFreeDoc(cib);
		cib = shared;
	}
	assert_true(admin_epoch() > vouch__generation_floor(9));
}

/* Otherwise 0.4.0 would read the amended grant as disowned. */
static void each_raise_after_an_amendment_is_repeated(void **state)
{
	const char *text = NULL;
	uint64_t raised, repeated, offset;

	(void)state;
	promote();
	assert_null(set_of(VOUCH_AMENDED_ID));
	amend(1);
	raised = neighbour_raise(9);
	assert_int_equal(vouch__cib_record_find(xmlDocGetRootElement(cib),
						VOUCH_AMENDED_ID, &text),
			 1);
	assert_true(vouch__pair_parse(text, &repeated, &offset));
	assert_int_equal(repeated, raised);
	assert_int_equal(recorded(), VOUCH_GRANT_DONE);
}

static void at_the_limit_nothing_is_claimed(void **state)
{
	(void)state;
	set_attribute("admin_epoch", "2147483647");
	assert_int_equal(claim_by("r1"), VOUCH_E_LIMIT);
	assert_int_equal(creates, 0);
	assert_int_equal(raises, 0);
	set_attribute("admin_epoch", "2147483646");
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(admin_epoch(), INT32_MAX);
}

/* An adoption that was cut off between the two is typed again. */
static void the_same_claim_goes_on_where_it_was(void **state)
{
	(void)state;
	raise_code = VOUCH_E_CLUSTER;
	fails_as_uncertain(VOUCH_E_CLUSTER, "");
	raise_code = VOUCH_OK;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(creates, 1);
	assert_int_equal(admin_epoch(), 3);
	assert_int_equal(claim_by("r2"), VOUCH_E_CONFLICT);
	assert_int_equal(admin_epoch(), 3);
	/* It ended: nobody claims it again. */
	assert_int_equal(close_as(VOUCH_GRANT_VOID), VOUCH_OK);
	assert_int_equal(claim_by("r1"), VOUCH_E_CONFLICT);
}

/* Lost, it would let others be promoted that lack writes (P6-S1). Said again, it is
 * raised again: the time before may have failed. */
static void each_word_of_a_disowned_epoch_raises_it(void **state)
{
	(void)state;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(close_as(VOUCH_GRANT_DONE), VOUCH_OK);
	assert_int_equal(admin_epoch(), 3);
	assert_int_equal(close_as(VOUCH_GRANT_DISOWNED), VOUCH_OK);
	assert_int_equal(admin_epoch(), 4);
	assert_int_equal(recorded(), VOUCH_GRANT_DISOWNED);
	assert_int_equal(close_as(VOUCH_GRANT_DISOWNED), VOUCH_OK);
	assert_int_equal(admin_epoch(), 5);
	assert_int_equal(close_as(VOUCH_GRANT_DONE), VOUCH_OK);
	assert_int_equal(admin_epoch(), 5);
	assert_int_equal(recorded(), VOUCH_GRANT_DISOWNED);
}

/* The number is for who has quorum; the record is kept in any case. */
static void disowned_without_quorum_is_recorded_and_told_of(void **state)
{
	(void)state;
	assert_int_equal(claim_by("r1"), VOUCH_OK);
	assert_int_equal(close_as(VOUCH_GRANT_DONE), VOUCH_OK);
	no_quorum();
	assert_int_equal(close_as(VOUCH_GRANT_DISOWNED), VOUCH_E_CLUSTER);
	assert_non_null(strstr(error.text, "may overwrite that record"));
	assert_int_equal(recorded(), VOUCH_GRANT_DISOWNED);
	assert_int_equal(admin_epoch(), 3);
	set_attribute("have-quorum", "1");
	assert_int_equal(close_as(VOUCH_GRANT_DISOWNED), VOUCH_OK);
	assert_int_equal(admin_epoch(), 4);
}

static enum vouch_error_code seal_record(enum vouch_answer unbroken)
{
	struct vouch_cluster_seal seal = { .node = "n2", .epoch = 2,
					   .incarnation = "i2", .timeline = 2,
					   .record_lsn = 40, .record_crc = 7,
					   .unbroken = unbroken };

	return vouch__pacemaker_seal_record(&cluster, vouch__deadline_in(1000),
					    &seal, &error);
}

static enum vouch_answer seal_recorded(void)
{
	struct vouch_cluster_seal seal;

	assert_int_equal(vouch__pacemaker_seal(&cluster, vouch__deadline_in(1000),
					       &seal, &error),
			 VOUCH_OK);
	return seal.unbroken;
}

/* An older copy of the configuration would have it whole (P6-A1). */
static void a_broken_seal_raises_it(void **state)
{
	(void)state;
	assert_int_equal(seal_record(VOUCH_YES), VOUCH_OK);
	assert_int_equal(admin_epoch(), 2);
	assert_int_equal(seal_record(VOUCH_NO), VOUCH_OK);
	assert_int_equal(seal_recorded(), VOUCH_NO);
	assert_int_equal(admin_epoch(), 3);
}

static void broken_without_quorum_is_recorded_and_told_of(void **state)
{
	(void)state;
	assert_int_equal(seal_record(VOUCH_YES), VOUCH_OK);
	no_quorum();
	assert_int_equal(seal_record(VOUCH_NO), VOUCH_E_CLUSTER);
	assert_non_null(strstr(error.text, "may overwrite that record"));
	assert_int_equal(seal_recorded(), VOUCH_NO);
	assert_int_equal(admin_epoch(), 2);
}

/* --- the store ------------------------------------------------------------- */

static enum vouch_error_code named_set(const char *name, const char *text)
{
	return vouch__pacemaker_named_set(&cluster, vouch__deadline_in(1000),
					  name, text, &error);
}

static void a_record_is_written_read_and_removed(void **state)
{
	char text[VOUCH_NAMED_SIZE];

	(void)state;
	assert_int_equal(named_set("upgrade", "{}"), VOUCH_OK);
	assert_non_null(set_of("vouch-pgsql-upgrade"));
	assert_int_equal(vouch__pacemaker_named(&cluster,
						vouch__deadline_in(1000),
						"upgrade", text, &error),
			 VOUCH_OK);
	assert_string_equal(text, "{}");
	assert_int_equal(named_set("upgrade", NULL), VOUCH_OK);
	assert_null(set_of("vouch-pgsql-upgrade"));
	assert_int_equal(queries_of_dc + raises, 0);
}

/* A truncated id could be the id of another record. */
static void an_id_that_does_not_fit_is_refused(void **state)
{
	char name[VOUCH_RECORD_ID_SIZE] = "";

	(void)state;
	memset(name, 'x', sizeof(name) - 1);
	assert_int_equal(named_set(name, "{}"), VOUCH_E_LIMIT);
	assert_null(vouch__xml_first(section(), NULL));
}

static enum vouch_error_code authorize(void)
{
	const struct vouch_word word = {
		.condition = VOUCH_PRESENT,
		.kind = VOUCH_WORD_AUTHORIZE,
		.cluster = "pgsql",
		.node = "n2",
		.epoch = 2,
		.id = "w1",
		.operator_name = "ada",
		.reason = "a test",
		.said_at = "2026-01-01T00:00:00Z",
	};

	return vouch__pacemaker_word_record(&cluster, vouch__deadline_in(1000),
					    &word, &error);
}

static void an_override_needs_quorum_and_the_dc(void **state)
{
	char id[VOUCH_RECORD_ID_SIZE];

	(void)state;
	vouch__word_id("pgsql", VOUCH_WORD_AUTHORIZE, "n2", id);
	no_quorum();
	assert_int_equal(authorize(), VOUCH_E_STATE);
	assert_null(set_of(id));
	set_attribute("have-quorum", "1");
	write_is_lost = 1;
	assert_int_equal(authorize(), VOUCH_E_CONFLICT);
	write_is_lost = 0;
	assert_int_equal(authorize(), VOUCH_OK);
	assert_non_null(set_of(id));
	assert_int_equal(vouch__pacemaker_word_remove(
				 &cluster, vouch__deadline_in(1000),
				 VOUCH_WORD_AUTHORIZE, "n2", &error),
			 VOUCH_OK);
	assert_null(set_of(id));
	assert_int_equal(queries_of_dc, 3);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_claim_raises_the_configuration),
		TEST(a_claim_tells_which_run_it_is_of),
		TEST(a_grant_that_is_put_back_settles_nothing),
		TEST(a_raise_that_fails_is_no_claim),
		TEST(a_raise_that_does_not_show_is_no_claim),
		TEST(without_quorum_nothing_is_raised),
		TEST(quorum_that_is_lost_at_the_raise_is_no_claim),
		TEST(a_grant_that_is_overruled_is_no_claim),
		TEST(beside_a_damaged_record_is_no_claim),
		TEST(somebody_else_may_raise_it_meanwhile),
		TEST(before_the_record_does_not_count),
		TEST(a_proven_claim_outranks_earlier_rings),
		TEST(an_administrators_number_is_raised_by_one),
		TEST(a_later_ring_outranks_any_number_of_live_changes),
		TEST(each_raise_after_an_amendment_is_repeated),
		TEST(at_the_limit_nothing_is_claimed),
		TEST(the_same_claim_goes_on_where_it_was),
		TEST(each_word_of_a_disowned_epoch_raises_it),
		TEST(disowned_without_quorum_is_recorded_and_told_of),
		TEST(a_broken_seal_raises_it),
		TEST(broken_without_quorum_is_recorded_and_told_of),
		TEST(a_record_is_written_read_and_removed),
		TEST(an_id_that_does_not_fit_is_refused),
		TEST(an_override_needs_quorum_and_the_dc),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
