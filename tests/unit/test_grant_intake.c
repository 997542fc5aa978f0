/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: a member's journal keeps and reports each grant that may have commits.
 */
#include "state_fixture.h"

#include "records/authority/cluster_records.h"
#include "records/peers/journal_report.h"
#include "records/peers/testimony.h"

static struct vouch_cluster_grant grant_of(uint64_t epoch, const char *holder,
					   enum vouch_grant_outcome outcome,
					   uint64_t follows)
{
	struct vouch_cluster_grant grant = { .epoch = epoch,
					     .request_id = "r",
					     .outcome = outcome,
					     .follows = follows,
					     .method = VOUCH_METHOD_ANY };

	VOUCH_PRINT(grant.holder, "%s", holder);
	VOUCH_PRINT(grant.incarnation, "%s", holder);
	return grant;
}

static void cib_shows(struct vouch_journal *journal,
		      struct vouch_cluster_grant grant)
{
	assert_int_equal(vouch__records_follow(journal, &grant, 1, NULL),
			 VOUCH_OK);
}

/* The journal has the promotion of n2, and the open grant of n3 after it. */
static struct vouch_journal *journal_begin(struct fixture *it)
{
	struct vouch_journal *journal;

	assert_int_equal(vouch__journal_open(&it->config, 1, &journal, NULL),
			 VOUCH_OK);
	cib_shows(journal, grant_of(2, "n2", VOUCH_GRANT_DONE, 0));
	cib_shows(journal, grant_of(3, "n3", VOUCH_GRANT_OPEN, 0));
	return journal;
}

/* Returns what a claimant reads of that journal, as "3:n3 2:n2". */
static const char *reported(struct vouch_journal *journal)
{
	static struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	static struct vouch_grant_ids sent, received;
	static char text[VOUCH_NOTES_SIZE];
	struct vouch_grant_list list = { grants, VOUCH_GRANTS_MAX, 0 };
	size_t length = 0;

	assert_int_equal(
		vouch__records_grants(journal, grants, &list.count, NULL),
		VOUCH_OK);
	vouch__journal_list(&list, &sent);
	assert_int_equal(vouch__journal_report_write(&sent, text, NULL),
			 VOUCH_OK);
	vouch__journal_report_read(text, &received);
	VOUCH_EACH (id, received.ids, received.count)
		length += (size_t)snprintf(text + length, 100, "%s%d:%s",
					   length ? " " : "", (int)id->epoch,
					   id->incarnation);
	text[length] = '\0';
	return text;
}

static void an_open_grant_yields_only_to_a_completed_rival(void **state)
{
	struct vouch_journal *journal = journal_begin(*state);

	cib_shows(journal, grant_of(3, "n4", VOUCH_GRANT_OPEN, 0));
	cib_shows(journal, grant_of(3, "n4", VOUCH_GRANT_VOID, 0));
	assert_string_equal(reported(journal), "3:n3 2:n2");
	cib_shows(journal, grant_of(3, "n4", VOUCH_GRANT_DONE, 0));
	assert_string_equal(reported(journal), "3:n4");
	vouch__journal_close(journal);
}

static void only_its_own_holder_skips_an_open_grant(void **state)
{
	struct vouch_journal *journal = journal_begin(*state);

	cib_shows(journal, grant_of(4, "n4", VOUCH_GRANT_OPEN, 2));
	assert_string_equal(reported(journal), "4:n4 3:n3 2:n2");
	cib_shows(journal, grant_of(5, "n3", VOUCH_GRANT_OPEN, 2));
	assert_string_equal(reported(journal), "5:n3 4:n4 2:n2");
	vouch__journal_close(journal);
}

static void void_claims_displace_no_grant(void **state)
{
	const struct vouch_journal_limits limits = vouch__journal_limits;
	struct fixture *it = *state;
	struct vouch_context context = { .config = &it->config,
					 .journal = journal_begin(it) };
	static struct vouch_testimony testimony;

	vouch__journal_limits.summary_every = 4096;
	for (uint64_t epoch = 4; epoch <= VOUCH_GRANTS_MAX + 10; epoch++)
		cib_shows(context.journal,
			  grant_of(epoch, "n4", VOUCH_GRANT_VOID, 2));
	vouch__journal_limits = limits;
	assert_string_equal(reported(context.journal), "3:n3 2:n2");
	assert_int_equal(vouch__testimony_own(&context, &testimony, NULL),
			 VOUCH_OK);
	assert_int_equal(testimony.grants[0].epoch, VOUCH_GRANTS_MAX + 10);
	assert_int_equal(testimony.grants[testimony.count - 2].epoch, 3);
	assert_int_equal(testimony.grants[testimony.count - 1].epoch, 2);
	vouch__journal_close(context.journal);
}

static void an_invalid_report_lists_no_grant(void **state)
{
	static const char *const texts[] = {
		"", "{", "{\"grants\":3}",
		("{\"grants\":[{\"epoch\":3,\"incarnation\":\"a\",\"request\":"
		 "\"b\"},{\"epoch\":\"x\"}]}")
	};
	static struct vouch_grant_ids report;

	(void)state;
	VOUCH_EACH (text, texts, VOUCH_COUNT(texts)) {
		report.count = 1;
		vouch__journal_report_read(*text, &report);
		assert_int_equal(report.count, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(an_open_grant_yields_only_to_a_completed_rival),
		fixture_test(only_its_own_holder_skips_an_open_grant),
		fixture_test(void_claims_displace_no_grant),
		cmocka_unit_test(an_invalid_report_lists_no_grant),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
