/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: a member's epoch row that contradicts the candidate reaches rule 150,
 * and no other row does. The simulator has neither sites nor earlier releases.
 */
#include "state_fixture.h"

#include "evidence/collection.h"
#include "evidence/rival_grants.h"
#include "records/authority/cluster_records.h"

enum { N1, N2, N3, MEMBERS, ROW = 5 };

static struct vouch_evidence evidence;
static struct vouch_notes_told attributes;
static struct vouch_log_record own_rows;

static enum vouch_error_code own_rows_read(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_log_record *rows,
					   struct vouch_error *error)
{
	(void)config, (void)deadline, (void)error;
	*rows = own_rows;
	return VOUCH_OK;
}

static enum vouch_error_code row_of_n2(const struct vouch_config *config,
				       const struct vouch_member *member,
				       struct vouch_deadline deadline,
				       struct vouch_epoch *row,
				       struct vouch_error *error)
{
	(void)config, (void)member, (void)deadline, (void)error;
	*row = (struct vouch_epoch){ .epoch = ROW,
				     .holder = "n2",
				     .incarnation = "i2" };
	return VOUCH_OK;
}

static struct vouch_probe standby_at(uint64_t epoch)
{
	return (struct vouch_probe){ .condition = VOUCH_PRESENT,
				     .in_recovery = VOUCH_YES,
				     .epoch = epoch,
				     .timeline = (uint32_t)epoch,
				     .epoch_timeline = (uint32_t)epoch };
}

/* The candidate n1 has held the epochs from ROW to `last`. n2 is off, and n3
 * has the row ROW of n2. */
static void cluster_make(struct fixture *it, uint64_t last)
{
	memset(&evidence, 0, sizeof(evidence));
	memset(&attributes, 0, sizeof(attributes));
	memset(&own_rows, 0, sizeof(own_rows));
	it->config.member_count = evidence.node_count = MEMBERS;
	for (int i = 0; i < MEMBERS; i++) {
		VOUCH_PRINT(evidence.nodes[i].name, "n%d", i + 1);
		VOUCH_COPY(it->config.members[i].name, evidence.nodes[i].name);
	}
	evidence.rows.condition = VOUCH_PRESENT;
	evidence.offer.contract.k = 1;
	evidence.nodes[N1].probe = standby_at(last);
	VOUCH_COPY(evidence.nodes[N1].probe.incarnation, "i1");
	evidence.nodes[N3].probe = standby_at(ROW);
	for (uint64_t epoch = last;
	     epoch >= ROW && own_rows.epoch_count < VOUCH_GRANTS_MAX; epoch--)
		own_rows.epochs[own_rows.epoch_count++] = (struct vouch_grant){
			.epoch = epoch, .holder = N1, .incarnation = "i1"
		};
}

static void journal_fill(struct vouch_journal *journal)
{
	for (uint32_t i = own_rows.epoch_count; i > 0; i--) {
		const struct vouch_cluster_grant grant = {
			.epoch = own_rows.epochs[i - 1].epoch,
			.holder = "n1",
			.incarnation = "i1",
			.request_id = "r",
			.method = VOUCH_METHOD_ANY,
			.outcome = VOUCH_GRANT_DONE,
		};

		assert_int_equal(vouch__record_grant(journal, &grant, NULL),
				 VOUCH_OK);
	}
}

static int objects(struct fixture *it)
{
	static const struct vouch_engine engine = {
		.records_observe = own_rows_read, .epoch_observe = row_of_n2
	};
	struct vouch_context context = { .config = &it->config,
					 .engine = &engine };
	struct vouch_collection collection = { .context = &context,
					       .config = &it->config,
					       .evidence = &evidence,
					       .error = &it->error };
	const struct vouch_grant *rivals[2];

	evidence.grant_count = 0;
	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	journal_fill(context.journal);
	assert_int_equal(vouch__collect_member_rows(&collection, &attributes),
			 VOUCH_OK);
	vouch__journal_close(context.journal);
	assert_int_not_equal(evidence.nodes[N3].probe.condition,
			     VOUCH_MALFORMED);
	return vouch__rival_grants_find(&evidence, rivals);
}

static void a_site_compares_the_epochs_since_its_takeover(void **state)
{
	struct fixture *it = *state;

	cluster_make(it, ROW + 1);
	fixture_write(it, "sites", "", 0);
	evidence.site.own.role = VOUCH_SITE_HOLDS;
	assert_true(objects(it));
	evidence.site.own.branch.since = ROW - 1;
	assert_true(objects(it));
	evidence.site.own.branch.since = ROW;
	assert_false(objects(it));
	evidence.site.own.branch.since = 0;
	evidence.site.own.role = VOUCH_SITE_FOLLOWS;
	assert_false(objects(it));
}

static void n3_stop(const char *promotion)
{
	attributes.count = 1;
	VOUCH_COPY(attributes.by[0].node, "n3");
	VOUCH_PRINT(attributes.by[0].text,
		    "{\"stopped\":{\"incarnation\":\"i3\",\"epoch\":%d,"
		    "\"timeline\":5,\"lsn\":9%s}}",
		    ROW, promotion);
	evidence.nodes[N3].probe = (struct vouch_probe){ 0 };
	evidence.nodes[N3].stopped = (struct vouch_stopped){
		.condition = VOUCH_PRESENT, .incarnation = "i3", .epoch = ROW
	};
	evidence.admission_count = 1;
	evidence.admissions[0] = (struct vouch_admission){
		.serial = 1, .node = N3, .incarnation = "i3"
	};
}

static void a_stopped_standby_is_compared_within_its_history(void **state)
{
	struct fixture *it = *state;

	cluster_make(it, ROW + 1);
	n3_stop("");
	assert_false(objects(it));
	n3_stop(",\"epoch_holder\":\"n1\",\"epoch_incarnation\":\"i1\"");
	assert_false(objects(it));
	n3_stop(",\"epoch_holder\":\"n2\",\"epoch_incarnation\":\"i2\"");
	assert_true(objects(it));
	evidence.history.present.first_epoch = ROW + 1;
	assert_false(objects(it));
	evidence.history.present.first_epoch = 0;
	evidence.admission_count = 0;
	assert_false(objects(it));
}

static void a_row_of_the_same_epoch_is_compared_after_a_restart(void **state)
{
	struct fixture *it = *state;

	cluster_make(it, ROW);
	assert_true(objects(it));
	evidence.witnesses.nodes[N3].uninterrupted = VOUCH_YES;
	assert_false(objects(it));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(a_site_compares_the_epochs_since_its_takeover),
		fixture_test(a_stopped_standby_is_compared_within_its_history),
		fixture_test(
			a_row_of_the_same_epoch_is_compared_after_a_restart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
