/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header has the state and the steps that vouch setup, join and site add
 * share. Only the files of this folder include it. */
#ifndef VOUCH_COMMANDS_SETUP_SETUP_RUN_H
#define VOUCH_COMMANDS_SETUP_SETUP_RUN_H

#include "cluster/administration.h"
#include "commands/layout.h"
#include "commands/progress_wait.h"
#include "commands/setup/setup.h"
#include "commands/steps.h"
#include "common/file_system.h"
#include "engines/postgresql/admin/setup.h"
#include "records/sites/sites.h"
#include "summary/phrases.h"

#define SETUP_FIRST_LINE "# Written by vouch setup.\n"

/* The pause between two attempts to connect to the primary. */
enum { SETUP_RETRY_MS = 1000 };

/* What happens to a file that the primary's configuration names. */
enum join_class {
	JOIN_CONFIGURATION, /* the primary's replaces the node's own */
	JOIN_PUBLIC,	    /* the primary's is brought if the node has none */
	JOIN_DIRECTORY,	    /* made if it is missing */
	JOIN_OUTPUT,	    /* the same, and the server must be able to write */
	JOIN_PRIVATE,	    /* a key, its certificate or a keytab: never sent */
	JOIN_SOFTWARE,	    /* a program, library or extension: never sent */
};

struct join_plan {
	const struct vouch_member *source;
	struct vouch_member issuer; /* of the token, if not the primary */
	/* The primary's FILE, DIRECTORY, LINK, MOUNT and TABLESPACE items, and
	 * a SETTING item for each locale. Empty without an invitation. */
	struct vouch_inventory primary;
	struct json_object *fetched; /* owns the next two */
	struct json_object *texts;   /* {path: text}; NULL: not fetched */
	struct json_object
		*settings; /* the FILE_SETTING items of those texts */
	struct vouch_inventory layout;
	int is_layout_new; /* else an interrupted join has recorded it */
	/* Each SETTING item's name is a sentence that describes what is
	 * lacking. */
	struct vouch_inventory problems;
	/* The FILE items that the administrator has to copy. */
	struct vouch_inventory missing;
};

struct setup_run;
typedef enum vouch_error_code setup_work(struct setup_run *it);
typedef int setup_due(struct setup_run *it, char *text);

struct setup_run {
	struct vouch_call *call;
	struct vouch_setup_options options;
	struct vouch_config *config; /* the call's, made from the parameters */
	struct vouch_parameter_list parameters;
	char name[VOUCH_NAME_SIZE], path[VOUCH_PATH_SIZE]; /* of NAME.conf */
	struct vouch_context context; /* without a journal */
	struct vouch_error error;
	int lock;
	/* Runs after each survey, and refuses if the command must not go on. */
	setup_work *review;
	/* What the command does to the things that the administrator owns. */
	struct impact impact;
	/* Called once before the plan is shown, with impact.before taken. It
	 * names the command's own impact, or refuses. It may call impact_free()
	 * first, or replace impact.before, if the database is replaced. */
	setup_work *impact_name;

	/* The cluster at the last survey. */
	struct vouch_site site;
	const struct vouch_site_database *database; /* NULL: no resource yet */
	struct vouch_setup fencing;
	struct vouch_view view;
	uint64_t epoch; /* of the last grant; 0: none */
	char holder[VOUCH_NAME_SIZE];
	int is_begun;	/* the cluster has vouch's resource, or its marks */
	int is_foreign; /* another agent runs the servers */
	int is_managed; /* vouch's agent runs the servers */
	int has_joined; /* this node has joined */
	struct vouch_resource_state resource; /* read only by the last steps */
	/* The servers at the last survey. */
	struct vouch_pg_seen seen;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	uint32_t here, primary; /* among the members; their number: none */

	char password[VOUCH_PG_PASSWORD_SIZE]; /* of --password-file */
	struct join_token token;
	struct json_object *invitation; /* that a join has fetched with it */
	struct join_plan join;

	/* These three are for vouch site add, and a join at the standby site.
	 */
	struct vouch_sites sites;
	struct site_view *both_sites;
	struct vouch_member source; /* the other site's primary; port 0: none */

	uint64_t system_id; /* of the database to join; 0 in vouch setup */

	struct vouch_steps steps;
	char kept[VOUCH_ASIDE_SIZE]; /* the old data directory */
	int has_begun_steps, has_started, has_handed_over, counts;
};

#define setup_refuse(it, ...) VOUCH_FAIL(it, STATE, __VA_ARGS__)
#define setup_reject(it, ...) VOUCH_FAIL(it, ARGUMENT, __VA_ARGS__)

/* --- setup_survey.c --- */

enum vouch_error_code setup_open(struct setup_run *it, struct vouch_call *call,
				 const struct vouch_setup_options *options);
void setup_close(struct setup_run *it);
setup_work setup_cluster_inspect, setup_inspect;
/* An interrupted command may have left a server that is starting or stopping.
 */
void setup_start_await(struct setup_run *it);
/* Adds NAME.conf to the parameters, if that file exists. */
enum vouch_error_code setup_parameters_load(struct setup_run *it);
/* Makes the configuration from the parameters, and becomes its user. */
enum vouch_error_code setup_configure(struct setup_run *it);
const char *setup_self(const struct setup_run *it);
/* Returns the index among the cluster's nodes, or else their number. */
uint32_t setup_node_find(const struct setup_run *it, const char *name);
int setup_is_first(const struct setup_run *it);
int setup_has_joined(const struct setup_run *it, const char *node);
void setup_unjoined(const struct setup_run *it, struct vouch_name_list *names);
/* Returns the deadline of a single query. */
struct vouch_deadline setup_soon(void);
/* Returns the deadline of a wait, unless --timeout sets another one. */
struct vouch_deadline setup_patience(const struct setup_run *it, long minutes);
/* The same for a wait that lasts while Pacemaker makes progress. */
struct vouch_progress_wait setup_wait(const struct setup_run *it, long minutes);
/* Makes the call for a command within a step. It reports no progress. */
void setup_call_nest(const struct setup_run *it, struct vouch_call *nested);
int setup_can_fence(const struct setup_run *it);
int setup_has_sbd(const struct setup_run *it);
void setup_fencing_name(struct setup_run *it);
/* Warns of a gap in the fencing, and refuses without --without-fencing. */
enum vouch_error_code setup_fencing_check(struct setup_run *it);

/* --- setup_parameters.c --- */

setup_work setup_choose, setup_choice_complete, setup_hosts_check;
/* Returns false if the passfile has no password for the members' role. */
int setup_password_read(const struct setup_run *it,
			char password[VOUCH_PG_PASSWORD_SIZE]);

/* --- setup_plan.c --- */

int setup_is_due(struct setup_run *it, setup_due *is_due);
enum vouch_error_code setup_plan_run(struct setup_run *it,
				     const struct vouch_step *steps);
/* Shows and confirms the impact on a server that was stopped when the plan was
 * made, and runs now. */
enum vouch_error_code setup_plan_complete(struct setup_run *it);
/* Runs a command. Leaves the result in the call, or the cause in `error`. */
enum vouch_error_code
setup_command_run(struct vouch_call *call,
		  const struct vouch_setup_options *options, setup_work *run,
		  struct vouch_error *error);

/* --- setup_connections.c --- */

/* Returns the command that opens a port in a node's firewall. */
void setup_firewall_command(uint16_t port, char command[VOUCH_TEXT_SIZE]);

setup_due setup_connections_are_due;
setup_work setup_connections_test;

/* --- setup_addresses.c --- */

/* Returns the requested virtual IP if the cluster lacks it, or else NULL. */
const char *setup_new_address(const struct setup_run *it, int kind);

setup_due setup_addresses_are_due;
setup_work setup_addresses_check, setup_addresses_add;

/* --- setup_impact.c --- */

/* Takes the inventory, calls impact_name, and adds the impact of the steps that
 * vouch setup and vouch join share. */
setup_work setup_impact_begin;
setup_work setup_impact_verify;

/* --- setup_node_steps.c --- */

enum vouch_error_code setup_root_write(struct setup_run *it,
				       struct vouch_whole_file *file);
enum vouch_error_code setup_passfile_write(struct setup_run *it,
					   const char *text, int keeps);
int setup_can_replace(const char *path);
int setup_lacks_tls(const struct setup_run *it);
/* Names the impact of turning TLS on. */
void setup_tls_name(struct setup_run *it);
setup_work setup_server_review, setup_server_stop;
/* `primary` is NULL, or the member that the server is to stream from. */
enum vouch_error_code setup_server_start(struct setup_run *it,
					 const struct vouch_member *primary);
/* Waits until the members' role can log in to this node's server. */
enum vouch_error_code setup_access_await(struct setup_run *it);

setup_due setup_parameters_are_due, setup_access_is_due, setup_settings_are_due,
	setup_certificate_is_due, setup_boot_is_due;
setup_work setup_parameters_write, setup_access_write, setup_settings_write,
	setup_certificate_make, setup_boot_disable;

/* --- setup_cluster_steps.c --- */

enum vouch_error_code setup_change(struct setup_run *it,
				   enum vouch_site_verb verb, const char *node);
/* Returns how many more nodes must join before the handover to Pacemaker. */
uint32_t setup_joins_lacking(const struct setup_run *it);

setup_due setup_admit_is_due, setup_hand_over_is_due, setup_eligibility_is_due,
	setup_clean_up_is_due, setup_limit_is_due;
setup_work setup_resource_make, setup_admit, setup_hand_over,
	setup_eligibility_await, setup_clean_up, setup_limit_raise;

/* --- join_invitation.c --- */

enum vouch_error_code setup_invitation_fetch(struct setup_run *it,
					     const struct vouch_member *from);
/* Returns a text of the invitation, such as "parameters", or else "". */
const char *setup_invitation_text(const struct setup_run *it, const char *key);
enum join_class join_class_of(const struct vouch_item *file);

setup_due setup_invite_is_due;
setup_work setup_invite;

/* --- join_command.c --- */

enum vouch_error_code join_invitation_take(struct setup_run *it,
					   const struct vouch_member *source);
int join_has_parameters(const struct setup_run *it);
enum vouch_error_code join_review(struct setup_run *it);
/* Refuses, with all reasons at once, what would fail after the base backup. */
VOUCH_MUST_CHECK enum vouch_error_code
join_plan_make(struct setup_run *it, const struct vouch_member *source);
void join_problem(struct setup_run *it, const char *format, ...)
	VOUCH_PRINTF(2);
/* Returns the password in the invitation, or NULL; free() it. */
char *join_password(const struct setup_run *it);
/* Runs a query for one text on the primary; free() *text. */
enum vouch_error_code join_primary_ask(struct setup_run *it, const char *sql,
				       char **text);

/* --- join_steps.c --- */

int join_needs_copy(const struct setup_run *it);
int join_must_keep(const struct setup_run *it);
int join_is_half_copied(const struct setup_run *it);
extern const struct vouch_step join_steps[];

setup_due join_record_is_due, join_former_is_due, join_hold_is_due,
	join_aside_is_due, join_passfile_is_due, join_parameters_are_due,
	join_copy_is_due, join_token_end_is_due;
setup_work join_record, join_former_set_aside, join_hold, join_aside_move,
	join_passfile_write, join_copy, join_token_end;

/* --- join_files.c --- */

/* Checks the tablespaces, the locales and the disk space. */
void join_machine_review(struct setup_run *it);
void join_files_review(struct setup_run *it);
/* Adds the files as they will be to `promised`, and names the changes. */
void join_files_name(struct setup_run *it, struct vouch_inventory *promised);

setup_due join_files_are_due;
setup_work join_files_write;
/* A backup or a standby may have brought other configuration files than the
 * primary's. This writes the primary's into the new data directory, and
 * replaces a certificate that vouch created for another node. */
enum vouch_error_code join_files_renew(struct setup_run *it);

/* --- join_layout.c --- */

VOUCH_MUST_CHECK enum vouch_error_code join_layout_choose(struct setup_run *it);
void join_layout_name(struct setup_run *it, struct vouch_inventory *promised);
/* Finds where a path will lead on this node. Returns false if that is in the
 * data directory, so that the base backup brings the file. */
int join_place_of(const struct setup_run *it, const char *name,
		  char path[PATH_MAX]);
/* Copies the WAL of a linked pg_wal into the old data directory. */
VOUCH_MUST_CHECK enum vouch_error_code join_wal_keep(struct setup_run *it);
/* Returns the places for the base backup. The caller frees them. */
struct json_object *join_places(const struct setup_run *it);

/* --- setup_sites.c --- */

/* Adapts the invitation's parameters to the standby site. */
enum vouch_error_code site_invitation_take(struct setup_run *it);
enum vouch_error_code site_join(struct setup_run *it, const char *typed);
setup_due site_add_is_due;

/* --- the rows that the tables of several commands contain --- */

/* Scripts compare the names of the steps. A label replaces a name that is
 * unclear to people. The steps "record" and "token" change nothing of the
 * administrator's, so they need no consent. */
/* clang-format off */
#define SETUP_STEP_CONNECTIONS \
	{ .name = "connections", .is_due = setup_connections_are_due, \
	  .run = setup_connections_test, .only_waits = 1 }
#define SETUP_STEP_ACCESS VOUCH_STEP("pg_hba.conf", setup_access_is_due, setup_access_write)
#define SETUP_STEP_SETTINGS \
	VOUCH_STEP("certificate", setup_certificate_is_due, setup_certificate_make), \
	VOUCH_STEP("postgresql.conf", setup_settings_are_due, setup_settings_write)
#define SETUP_STEP_BOOT VOUCH_STEP("boot", setup_boot_is_due, setup_boot_disable)
#define SETUP_STEP_ADMIT VOUCH_STEP("ready", setup_admit_is_due, setup_admit)
#define SETUP_STEP_INVITE \
	{ .name = "word", .label = "join token", .is_due = setup_invite_is_due, .run = setup_invite }
#define SETUP_STEP_HAND_OVER VOUCH_STEP("hand-over", setup_hand_over_is_due, setup_hand_over)
#define SETUP_STEP_ELIGIBILITY \
	{ .name = "counts", .label = "eligibility", .is_due = setup_eligibility_is_due, \
	  .run = setup_eligibility_await, .only_waits = 1 }
#define SETUP_STEP_CLEAN_UP VOUCH_STEP("clean-up", setup_clean_up_is_due, setup_clean_up)
#define JOIN_STEP_TOKEN \
	{ .name = "token", .is_due = join_token_end_is_due, .run = join_token_end, .only_waits = 1 }

/* These steps bring the database to this node. */
#define JOIN_STEPS_BASE_BACKUP \
	SETUP_STEP_CONNECTIONS, \
	{ .name = "record", .is_due = join_record_is_due, .run = join_record, .only_waits = 1 }, \
	VOUCH_STEP("former-records", join_former_is_due, join_former_set_aside), \
	VOUCH_STEP("hold", join_hold_is_due, join_hold), \
	VOUCH_STEP("set-aside", join_aside_is_due, join_aside_move), \
	VOUCH_STEP("configuration", join_files_are_due, join_files_write), \
	VOUCH_STEP("passfile", join_passfile_is_due, join_passfile_write), \
	VOUCH_STEP("parameters", join_parameters_are_due, setup_parameters_write), \
	SETUP_STEP_BOOT, \
	VOUCH_STEP("copy", join_copy_is_due, join_copy)
/* clang-format on */

/* --- setup_module.c --- */

enum vouch_error_code setup_module_choose(struct setup_run *it);
void setup_module_offer(const struct setup_run *it, FILE *out);
void setup_module_name(struct setup_run *it);
enum vouch_error_code join_module_check(struct setup_run *it);
/* Adds a remark to the result if this node or the primary is degraded. */
void setup_module_verify(struct setup_run *it);

#endif
