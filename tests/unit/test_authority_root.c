/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A cluster that answers nothing: every call to it fails, is made by the database's
 * user, and leaves the process as that user. */
#include <grp.h>
#include <pwd.h>

#include "authority/contract.h"
#include "authority/gate.h"
#include "authority/own_epoch.h"
#include "authority/promotion.h"
#include "records/authority/cluster_records.h"
#include "records/authority/marker.h"
#include "records/authority/operator_records.h"
#include "records/peers/peer_positions.h"
#include "standby/standby.h"
#include "tests/unit/state_fixture.h"

static struct passwd plain;
static int calls_made;
static int calls_as_root;

static enum vouch_error_code silent(struct vouch_error *error)
{
	calls_made++;
	calls_as_root += geteuid() == 0;
	return vouch__error_set(error, VOUCH_E_TIMEOUT, "it does not answer");
}

/* One for each operation: its own arguments do not matter. */
#define SILENT(name, ...)                                                      \
	static enum vouch_error_code name(struct vouch_cluster *cluster,       \
					  struct vouch_deadline deadline,      \
					  __VA_ARGS__,                         \
					  struct vouch_error *error)           \
	{                                                                      \
		(void)cluster;                                                 \
		(void)deadline;                                                \
		return silent(error);                                          \
	}
#define UNUSED __attribute__((unused))
SILENT(view_observe, UNUSED struct vouch_view *view)
SILENT(nodes_observe, UNUSED struct vouch_cluster_node *nodes,
       UNUSED uint32_t *count)
SILENT(fencing_observe, UNUSED struct vouch_fencing_list *list)
SILENT(grants_observe, UNUSED struct vouch_cluster_grant *grants,
       UNUSED uint32_t *count)
SILENT(grant_close, UNUSED uint64_t epoch,
       UNUSED enum vouch_grant_outcome outcome, UNUSED uint64_t keep_from)
SILENT(seal_observe, UNUSED struct vouch_cluster_seal *seal)
SILENT(words_observe, UNUSED struct vouch_word_list *list)
SILENT(score_set, UNUSED int score, UNUSED int remove)

static const struct vouch_cluster_ops cluster_ops = {
	.view_observe = view_observe,
	.nodes_observe = nodes_observe,
	.fencing_observe = fencing_observe,
	.grants_observe = grants_observe,
	.grant_close = grant_close,
	.seal_observe = seal_observe,
	.words_observe = words_observe,
	.score_set = score_set,
};

static struct vouch_deadline soon(void)
{
	return vouch__deadline_in(1000);
}

static void ask_contract(struct vouch_context *context, struct fixture *it)
{
	char why[VOUCH_TEXT_SIZE];

	it->config.k = 0;
	assert_int_equal(vouch__contract_settle(context, &it->config, soon(), why,
						&it->error),
			 VOUCH_OK);
}

static void ask_open_grant(struct vouch_context *context, struct fixture *it)
{
	(void)it;
	assert_int_equal(vouch__grant_is_open(context, "life", soon()),
			 VOUCH_UNKNOWN);
}

static void ask_grants(struct vouch_context *context, struct fixture *it)
{
	static struct vouch_granted granted;

	assert_int_equal(vouch__granted_read(context, soon(), &granted,
					     &it->error),
			 VOUCH_OK);
	assert_int_equal(granted.cluster, VOUCH_E_TIMEOUT);
}

static void ask_words(struct vouch_context *context, struct fixture *it)
{
	static struct vouch_word_list list;

	assert_int_equal(vouch__words_observe(context, soon(), &list, &it->error),
			 VOUCH_E_TIMEOUT);
}

static void disown(struct vouch_context *context, struct fixture *it)
{
	assert_int_not_equal(vouch__epoch_disown(context, 3, soon(), &it->error),
			     VOUCH_OK);
}

static void withdraw_score(struct vouch_context *context, struct fixture *it)
{
	(void)it;
	vouch__score_withdraw(context, soon());
}

static void ask_watchdog(struct vouch_context *context, struct fixture *it)
{
	(void)it;
	vouch__follow_watchdog(context, soon());
}

static void ask_who_is_lost(struct vouch_context *context, struct fixture *it)
{
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };

	(void)it;
	vouch__probe_not_lost(context, soon(), wanted);
}

static void recheck(struct vouch_context *context, struct fixture *it)
{
	static struct vouch_decided decided;

	assert_int_not_equal(vouch__recheck(context, &decided, soon(),
					    &it->error),
			     VOUCH_OK);
}

static void nobody_stays_root(void **state)
{
	static void (*const asks[])(struct vouch_context *, struct fixture *) = {
		ask_contract, ask_open_grant, ask_grants, ask_words, disown,
		withdraw_score, ask_watchdog, ask_who_is_lost, recheck,
	};
	struct fixture *it = *state;
	struct vouch_context context = {
		.config = &it->config,
		.engine = vouch__engine_find("postgresql"),
		.cluster_ops = &cluster_ops,
		.cluster = (struct vouch_cluster *)it, /* only handed on */
	};

	if (plain.pw_uid == 0)
		skip(); /* not root, who alone can become it */
	(void)snprintf(it->config.system_user, VOUCH_NAME_SIZE, "%s",
		       plain.pw_name);
	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	for (size_t i = 0; i < sizeof(asks) / sizeof(asks[0]); i++) {
		calls_made = calls_as_root = 0;
		asks[i](&context, it);
		if (calls_made == 0 || calls_as_root > 0 ||
		    geteuid() != plain.pw_uid)
			fail_msg("function %zu: %d calls, %d of them as root, and "
				 "then user %u", i, calls_made, calls_as_root,
				 (unsigned int)geteuid());
	}
	vouch__journal_close(context.journal);
}

/* As after vouch__context_open: the database's user, who may be root again. */
static int become_plain(void)
{
	const struct passwd *found = getpwnam("nobody");

	if (getuid() != 0)
		return 1;
	if (!found || setgroups(0, NULL) != 0 ||
	    setresgid(found->pw_gid, found->pw_gid, 0) != 0 ||
	    setresuid(found->pw_uid, found->pw_uid, 0) != 0)
		return 0;
	plain = *found;
	return 1;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(nobody_stays_root),
	};

	if (!become_plain())
		return 1;
	const int failed = cmocka_run_group_tests(tests, NULL, NULL);

	/* LeakSanitizer needs root again. Other users never gave it up. */
	(void)!setresuid(0, 0, 0);
	return failed;
}
