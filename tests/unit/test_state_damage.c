/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What each damaged state file of one line prevents (P6-S1). A new row of
 * state_files.h needs a row here. This node is n1 of n1 and n2. */
#include "state_fixture.h"

#include "authority/held_reads.h"
#include "records/authority/module_requirement.h"
#include "records/authority/cluster_records.h"
#include "records/authority/contract_file.h"
#include "records/authority/incarnation.h"
#include "records/authority/marker.h"
#include "records/history/major_upgrade.h"
#include "records/history/present_history.h"
#include "records/peers/announcement.h"
#include "records/peers/disconnection.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "records/peers/testimony.h"
#include "records/sites/sites.h"
#include "standby/rejoin.h"
#include "standby/standby.h"

#define PAIRED                                                                 \
	"{\"format\":1,\"site\":\"a\",\"other\":\"b\",\"members\":\"n3=b\"}"
#define FORGOTTEN                                                              \
	"{\"format\":1,\"site\":\"a\",\"other\":\"\",\"members\":\"\"}"

static struct vouch_context context;
static struct {
	const char *record;
	struct vouch_cluster_grant grant;
	uint64_t doubted;
} cib;
static uint64_t primary_epoch; /* of n3; 0: that server is down */

static enum vouch_error_code named_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *name,
					   char text[VOUCH_NAMED_SIZE],
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)name, (void)error;
	strcpy(text, cib.record);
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
	return VOUCH_OK;
}

static enum vouch_error_code nodes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_node *nodes,
					   uint32_t *count,
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)nodes, (void)error;
	*count = 0;
	return VOUCH_OK;
}

static void generation_seen(const struct vouch_cluster *cluster,
			    struct vouch_generation *generation)
{
	(void)cluster;
	generation->now = 5;
	generation->doubted = cib.doubted;
}

static enum vouch_error_code server_probe(const struct vouch_config *config,
					  const struct vouch_member *member,
					  struct vouch_deadline deadline,
					  struct vouch_probe *probe,
					  struct vouch_error *error)
{
	const int is_primary = strcmp(member->name, "n3") == 0;

	(void)config, (void)deadline, (void)error;
	if (is_primary && primary_epoch == 0)
		return VOUCH_E_ENGINE;
	*probe = (struct vouch_probe){ .condition = VOUCH_PRESENT,
				       .in_recovery = is_primary ? VOUCH_NO
								 : VOUCH_YES,
				       .log_exhausted = VOUCH_YES,
				       .incarnation = "i",
				       .epoch = primary_epoch,
				       .epoch_timeline = 1,
				       .timeline = 1,
				       .replayed_lsn = 0x5000 };
	return VOUCH_OK;
}

static int setup(void **state)
{
	static const struct vouch_cluster_ops ops = {
		.named_observe = named_observe,
		.grants_observe = grants_observe,
		.nodes_observe = nodes_observe,
		.generation_seen = generation_seen,
	};
	static const struct vouch_engine engine = { .probe = server_probe };
	struct fixture *it;

	if (fixture_setup(state) != 0)
		return -1;
	it = *state;
	it->config.loads_module = 1;
	it->config.probe_timeout_ms = 60000;
	cib.record = "";
	cib.doubted = 0;
	cib.grant = (struct vouch_cluster_grant){ .epoch = 1,
						  .holder = "n1",
						  .outcome = VOUCH_GRANT_DONE };
	context = (struct vouch_context){ .config = &it->config,
					  .engine = &engine,
					  .cluster_ops = &ops,
					  .cluster = (void *)&cib };
	return vouch__config_members_set(&it->config, "n1=a1 n2=a2", NULL) ||
	       vouch__journal_open(&it->config, 1, &context.journal, NULL);
}

static int teardown(void **state)
{
	vouch__journal_close(context.journal);
	return fixture_teardown(state);
}

static void file_put(enum vouch_state_file file, const char *text)
{
	assert_int_equal(vouch__state_keep(context.config, file,
					   json_tokener_parse(text), VOUCH_OK,
					   NULL),
			 VOUCH_OK);
}

static void file_damage(struct fixture *it, enum vouch_state_file file)
{
	fixture_write(it, vouch__state_files[file].name, "{", 1);
}

/* --- each of these is false without the file, and true for a damaged one -- */

#define IS_ERROR(code) ((code) != VOUCH_OK && (code) != VOUCH_E_NOT_FOUND)
#define FAILS(name, type, read)                                                \
	static int name(void)                                                  \
	{                                                                      \
		static type record;                                            \
		const enum vouch_error_code code = read;                       \
                                                                               \
		return IS_ERROR(code);                                         \
	}

FAILS(marker_fails, struct vouch_marker,
      vouch__marker_read(context.config, &record, VOUCH_IGNORED))
FAILS(mark_fails, struct vouch_mark,
      vouch__mark_read(context.config, &record, VOUCH_IGNORED))
FAILS(upgrade_fails, struct vouch_upgrade,
      vouch__upgrade_read(&context, &record, VOUCH_IGNORED))
FAILS(contract_fails, struct vouch_live_contract,
      vouch__live_contract_read(context.config, &record, VOUCH_IGNORED))
FAILS(change_fails, struct vouch_contract_change,
      vouch__contract_change_read(context.config, &record))
FAILS(progress_fails, struct vouch_new_history_progress,
      vouch__new_history_progress_read(context.config, &record, VOUCH_IGNORED))

static int directory_is_unknown(void)
{
	static struct vouch_directory directory;
	struct vouch_directory_record record;

	return vouch__directory_recall(context.config, &directory, &record) ==
	       VOUCH_UNKNOWN;
}

static int incarnation_is_unknown(void)
{
	static struct vouch_directory directory;

	return vouch__incarnation_goes_on(context.config, &directory) ==
	       VOUCH_UNKNOWN;
}

static int reads_are_held(void)
{
	return vouch__must_hold_reads(context.config, 1, 1);
}

static int change_is_announced(void)
{
	struct vouch_announcement announcement;

	vouch__announcement_load(context.config, &announcement);
	return announcement.epoch != 0;
}

static int positions_are_damaged(void)
{
	return vouch__peer_positions_are_damaged(context.config);
}

static int rebuild_is_urgent(void)
{
	return vouch__rebuild_is_urgent(context.config);
}

static int stop_is_malformed(void)
{
	struct vouch_stop_record record;

	vouch__stopped_read(context.config, &record);
	return record.end.condition == VOUCH_MALFORMED;
}

static int server_is_held_down(void)
{
	struct vouch_down down;

	vouch__down_read(context.config, &down);
	return down.condition != VOUCH_ABSENT;
}

static int every_primary_is_lost(void)
{
	return vouch__lost_epoch(context.config) == UINT64_MAX;
}

static int rejoin_is_incomplete(void)
{
	return vouch__rejoin_was_cut_off(context.config) != VOUCH_NO;
}

static int sites_may_be(void)
{
	return vouch__sites_may_be(context.config);
}

static int site_is_malformed(void)
{
	static const struct vouch_site_standing standing;
	static struct vouch_sites_facts facts;

	vouch__site_facts_read(context.config, &standing, &facts);
	return facts.condition == VOUCH_MALFORMED;
}

static int other_site_is_unknown(void)
{
	file_put(VOUCH_FILE_SITES, PAIRED);
	return site_is_malformed();
}

static int removed_site_vetoes(void)
{
	return sites_may_be() && site_is_malformed();
}

static int module_is_required(void)
{
	return vouch__module_is_required(context.config);
}

#define TESTED(row, function) [VOUCH_FILE_##row] = { function, NULL }
/* No content prevents more than the absence does, or none concerns commits. */
#define ABSENCE_IS_SAFE(row, why) [VOUCH_FILE_##row] = { NULL, why }
/* The file's reader is a step of the agent, a collector or a command. */
#define COUNTS_AS_PRESENT(row, effect) [VOUCH_FILE_##row] = { NULL, effect }

static const struct {
	int (*prevents)(void);
	const char *reason;
} rows[VOUCH_FILE_JOURNAL] = {
	TESTED(MARKER, marker_fails),
	TESTED(INCARNATION, incarnation_is_unknown),
	TESTED(MARK, mark_fails),
	TESTED(PREVIOUS_DIRECTORY, directory_is_unknown),
	TESTED(UPGRADE, upgrade_fails),
	ABSENCE_IS_SAFE(ENDED, "its content only permits"),
	COUNTS_AS_PRESENT(NO_CLIENTS, "the server refuses clients"),
	TESTED(HELD_READS, reads_are_held),
	TESTED(MODULE_REQUIRED, module_is_required),
	TESTED(CONTRACT, contract_fails),
	TESTED(CONTRACT_CHANGE, change_fails),
	ABSENCE_IS_SAFE(AUTHORIZATION, "its content only permits"),
	COUNTS_AS_PRESENT(REFUSAL, "a check collects the disconnections"),
	ABSENCE_IS_SAFE(FORESEEN, "its content only makes a fencing count"),
	ABSENCE_IS_SAFE(SEEN, "only its content makes a node a witness"),
	TESTED(ANNOUNCEMENT, change_is_announced),
	TESTED(NOTED, positions_are_damaged),
	TESTED(TEXT_ORDER, rebuild_is_urgent),
	COUNTS_AS_PRESENT(CHECKSUMS, "an unopened standby is vetoed"),
	ABSENCE_IS_SAFE(WRITERS, "only reports use it"),
	TESTED(STOPPED, stop_is_malformed),
	/* The monitor then repeats the start, with all its checks. */
	TESTED(DOWN, server_is_held_down),
	ABSENCE_IS_SAFE(AWAITED, "without it, the replaying server fails"),
	TESTED(DISCONNECTED, every_primary_is_lost),
	ABSENCE_IS_SAFE(SIGHTINGS, "it only estimates a loss"),
	ABSENCE_IS_SAFE(LOSSES, "no decision reads it"),
	ABSENCE_IS_SAFE(DIVERGED, "no decision reads it; the restart compares "
				  "the WAL again (simulator/test_damage)"),
	TESTED(REJOIN, rejoin_is_incomplete),
	ABSENCE_IS_SAFE(JOINING, "it concerns only the join token"),
	COUNTS_AS_PRESENT(REJOIN_AWAY, "vouch accept-loss refuses the node"),
	ABSENCE_IS_SAFE(REJOIN_KEPT, "without it, the copy is not trusted"),
	COUNTS_AS_PRESENT(SUSPENDED, "rule 855 applies"),
	TESTED(NEW_HISTORY, progress_fails),
	COUNTS_AS_PRESENT(HISTORY_JOINED,
			  "no re-clone is automatic (simulator/test_damage)"),
	ABSENCE_IS_SAFE(MEMBERS,
			"a contract's unlisted member counts as silent"),
	TESTED(SITES, sites_may_be),
	TESTED(SITE_REMOVED, removed_site_vetoes),
	ABSENCE_IS_SAFE(SITE_SURE, "without it, no node is promoted"),
	TESTED(SITE_HEARD, other_site_is_unknown),
	ABSENCE_IS_SAFE(SITE_SEEN, "it only estimates a loss"),
	ABSENCE_IS_SAFE(SITE_LEAVING, "without it, the site does not cede"),
	ABSENCE_IS_SAFE(LEAVE, "its content only permits"),
	ABSENCE_IS_SAFE(GUARDED, "it only names the agent to stop"),
	ABSENCE_IS_SAFE(ADDRESSES, "without it, libpq resolves the name"),
	ABSENCE_IS_SAFE(READINESS, "nothing reads it"),
};

static void each_file_prevents_what_its_content_could(void **state)
{
	for (int file = VOUCH_FILE_MARKER; file < VOUCH_FILE_JOURNAL; file++) {
		const char *name = vouch__state_files[file].name;

		if (vouch__state_files[file].format == 0 || rows[file].reason)
			continue;
		if (!rows[file].prevents)
			fail_msg("%s has no row", name);
		assert_int_equal(setup(state), 0);
		if (rows[file].prevents())
			fail_msg("%s prevents although it is absent", name);
		file_damage(*state, file);
		if (!rows[file].prevents())
			fail_msg("%s reads as absent", name);
		teardown(state);
	}
}

static void a_deleted_file_prevents_the_same(void **state)
{
	static const enum vouch_state_file files[] = { VOUCH_FILE_NOTED,
						       VOUCH_FILE_SITE_HEARD };
	char seen[64];

	VOUCH_EACH (file, files, VOUCH_COUNT(files)) {
		assert_int_equal(setup(state), 0);
		file_put(VOUCH_FILE_SEEN, "{\"generation\":1}");
		assert_false(rows[*file].prevents());
		VOUCH_PRINT(seen, "{\"generation\":1,\"%s\":true}",
			    vouch__state_files[*file].name);
		file_put(VOUCH_FILE_SEEN, seen);
		assert_true(rows[*file].prevents());
		teardown(state);
	}
}

/* --- rebuilding ----------------------------------------------------------- */

static void a_damaged_site_sure_stops_no_primary(void **state)
{
	const struct vouch_deadline deadline = vouch__deadline_in(60000);

	file_put(VOUCH_FILE_SITES, PAIRED);
	file_damage(*state, VOUCH_FILE_SITE_SURE);
	assert_true(vouch__site_bars(&context, deadline));
	file_put(VOUCH_FILE_MARKER, "{}");
	assert_false(vouch__site_bars(&context, deadline));
}

static void a_replaced_cib_does_not_rebuild_the_sites(void **state)
{
	for (int file = VOUCH_FILE_SITES; file <= VOUCH_FILE_SITE_REMOVED;
	     file++) {
		file_damage(*state, file);
		cib.record = FORGOTTEN;
		cib.doubted = 5;
		assert_int_equal(vouch__sites_share(&context, NULL), VOUCH_OK);
		assert_true(sites_may_be());
		cib.doubted = 0;
		assert_int_equal(vouch__sites_share(&context, NULL), VOUCH_OK);
		assert_false(sites_may_be());
	}
}

static void the_other_sites_primary_rebuilds_the_positions(void **state)
{
	file_put(VOUCH_FILE_SITES, PAIRED);
	vouch__ceded_grant("b", VOUCH_CEDED_BY_MOVE, 2, &cib.grant);
	file_damage(*state, VOUCH_FILE_NOTED);
	file_damage(*state, VOUCH_FILE_MARK);
	for (primary_epoch = 0; primary_epoch <= 2; primary_epoch++) {
		vouch__records_rebuild(&context, vouch__deadline_in(60000));
		assert_int_equal(positions_are_damaged(), primary_epoch < 2);
		assert_int_equal(mark_fails(), primary_epoch < 2);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_file_prevents_what_its_content_could),
		cmocka_unit_test(a_deleted_file_prevents_the_same),
		cmocka_unit_test_setup_teardown(
			a_damaged_site_sure_stops_no_primary, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_replaced_cib_does_not_rebuild_the_sites, setup,
			teardown),
		cmocka_unit_test_setup_teardown(
			the_other_sites_primary_rebuilds_the_positions, setup,
			teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
