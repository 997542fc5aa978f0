/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The CIB records that the other site was removed. Only a node of the primary
 * site may forget that site, because a standby site could never take over
 * again. */
#include "tests/unit/state_fixture.h"

#include "records/sites/sites.h"

static struct {
	char sites[VOUCH_NAMED_SIZE];
	struct vouch_cluster_grant grant;
	enum vouch_error_code grants_code;
} cib;

static enum vouch_error_code named_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *name,
					   char text[VOUCH_NAMED_SIZE],
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)name, (void)error;
	strcpy(text, cib.sites);
	return VOUCH_OK;
}

static enum vouch_error_code named_set(struct vouch_cluster *cluster,
				       struct vouch_deadline deadline,
				       const char *name, const char *text,
				       struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)name, (void)error;
	strcpy(cib.sites, text);
	return VOUCH_OK;
}

static enum vouch_error_code grants_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	*grants = cib.grant;
	*count = 1;
	return cib.grants_code;
}

/* If the node applies the removal, the older CIB is then pushed. */
static enum vouch_error_code removal_arrives(struct fixture *it)
{
	static const struct vouch_cluster_ops ops = { .named_observe =
							      named_observe,
						      .named_set = named_set,
						      .grants_observe =
							      grants_observe };
	static const struct vouch_sites paired = { .own = "a",
						   .other = "b",
						   .members = "n3=b" };
	struct vouch_context context = { .config = &it->config,
					 .cluster_ops = &ops,
					 .cluster = (void *)&cib };
	char older[VOUCH_NAMED_SIZE];
	enum vouch_error_code code;

	cib.sites[0] = '\0';
	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	assert_int_equal(vouch__sites_write(&context, &paired, &it->error),
			 VOUCH_OK);
	strcpy(older, cib.sites);
	strcpy(cib.sites,
	       "{\"format\":1,\"site\":\"a\",\"other\":\"\","
	       "\"members\":\"\",\"serial\":2,\"added\":1,\"removed\":\"b\"}");
	code = vouch__sites_share(&context, &it->error);
	if (code == VOUCH_OK && !vouch__sites_are_known(&it->config)) {
		strcpy(cib.sites, older);
		code = vouch__sites_share(&context, &it->error);
	}
	vouch__journal_close(context.journal);
	return code;
}

static void the_primary_site_forgets_the_other_site(void **state)
{
	struct fixture *it = *state;

	cib.grant = (struct vouch_cluster_grant){ .epoch = 1,
						  .holder = "n1",
						  .outcome = VOUCH_GRANT_DONE };
	cib.grants_code = VOUCH_E_TIMEOUT;
	assert_int_equal(removal_arrives(it), VOUCH_E_TIMEOUT);
	assert_true(vouch__sites_are_known(&it->config));
	cib.grants_code = VOUCH_OK;
	assert_int_equal(removal_arrives(it), VOUCH_OK);
	assert_false(vouch__sites_are_known(&it->config));
	assert_true(vouch__site_check_is_due(&it->config));
	assert_non_null(strstr(cib.sites, "\"removed\":\"b\""));
}

static void a_standby_site_restores_the_record(void **state)
{
	struct fixture *it = *state;

	vouch__ceded_grant("b", VOUCH_CEDED_BY_MOVE, 2, &cib.grant);
	assert_int_equal(removal_arrives(it), VOUCH_OK);
	assert_true(vouch__sites_are_known(&it->config));
	assert_non_null(strstr(cib.sites, "\"other\":\"b\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			the_primary_site_forgets_the_other_site, fixture_setup,
			fixture_teardown),
		cmocka_unit_test_setup_teardown(
			a_standby_site_restores_the_record, fixture_setup,
			fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
