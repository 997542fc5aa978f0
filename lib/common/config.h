/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The configuration of one managed database. The parameters are the same
 * whether they come from Pacemaker (OCF_RESKEY_* in the environment) or from a
 * file of key=value lines (/etc/vouch/NAME.conf). No name is trusted before it
 * is checked.
 */
#ifndef VOUCH_COMMON_CONFIG_H
#define VOUCH_COMMON_CONFIG_H

#include "common/base.h"
#include "kernel/facts/facts.h"

enum {
	VOUCH_PATH_SIZE = 1024,
	VOUCH_TLS_PATH_SIZE = 512, /* a line of libpq's service file holds it */
	VOUCH_HOST_SIZE = 256,
	VOUCH_IP_SIZE = 64,
};

struct vouch_member {
	char name[VOUCH_NAME_SIZE]; /* the cluster's node name */
	char host[VOUCH_HOST_SIZE];
	uint16_t port;
	char address[VOUCH_IP_SIZE]; /* recorded for a host name, or empty */
	/* Unless this is 0, the connection has no database, and the server must
	 * have this start time (standby/locked_primary.c). */
	uint64_t locked_run;
};

/* The parameter server_module is not set, which release 0.4.0 reads as off. */
enum { VOUCH_MODULE_BY_DEFAULT = 2 };

struct vouch_config {
	char name[VOUCH_NAME_SIZE];    /* of the replicated database: pgsql */
	char engine[VOUCH_NAME_SIZE];  /* row of the engine table: postgresql */
	char manager[VOUCH_NAME_SIZE]; /* row of the cluster table: pacemaker,
					  none */
	char node[VOUCH_NAME_SIZE];    /* this node */
	uint32_t member_count;
	struct vouch_member members[VOUCH_NODES_MAX];
	/* The last of them are on the list no more; the contract in force keeps
	 * them (authority/members.h). */
	uint32_t kept_count;
	int is_unlisted; /* this node is not on the list; nothing else is wrong
			  */
	int k;		 /* acknowledgements; default floor(member_count / 2) */
	/* With k, the contract (struct vouch_terms). No parameters: a
	 * configuration has ANY k of all, and what was changed since is on
	 * record. */
	enum vouch_method method;   /* UNKNOWN: ANY */
	uint32_t participant_count; /* 0: all members take part */
	char participants[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	enum vouch_authorization authorization;
	enum vouch_answer watchdog_accepted;
	enum vouch_answer text_order_accepted; /* text_order=accept */
	/* The fence agents, separated by spaces, that vouch does not know
	 * and that cut a machine's power according to the operator. */
	char power_fencing[VOUCH_TEXT_SIZE];
	char cascade[VOUCH_PATH_SIZE]; /* "n3:n2 n5:n4": who streams from whom
					*/
	int retry_after_veto; /* after_veto=retry: asked again by the monitor */
	int continues_alone;  /* without_standby=continue */
	int rejoins_itself;   /* rejoin=automatic */
	int loads_module;     /* 0: off; 1: on; or VOUCH_MODULE_BY_DEFAULT */
	int forces_synchronous_commit; /* asynchronous_writers=wait */
	int holds_consumers;	       /* logical_consumers=wait */
	int revokes_absent;	       /* absent_standby=revoke */
	int yields_when_unreachable;   /* unreachable_primary=switchover */
	int clones_from_standby;       /* clone_from=standby */
	int clone_rate_mb;	       /* for each second; 0: no limit */
	char clone_command[VOUCH_PATH_SIZE]; /* restores a backup; may be empty
					      */
	int commit_timeout_s;
	char ping_addresses[VOUCH_TEXT_SIZE]; /* separated by spaces */
	char pgdata[VOUCH_PATH_SIZE];
	char bindir[VOUCH_PATH_SIZE];
	char socket_dir[VOUCH_PATH_SIZE];
	char config_file[VOUCH_PATH_SIZE]; /* postgresql.conf, empty: in pgdata
					    */
	char database[VOUCH_NAME_SIZE];	   /* holds schema vouch: postgres */
	char repl_user[VOUCH_NAME_SIZE];   /* probes and replication: vouch */
	char report_program[VOUCH_PATH_SIZE]; /* empty: none */
	char passfile[VOUCH_PATH_SIZE];	      /* libpq passfile, may be empty */
	/* libpq's parameters of these names, for every connection between
	 * members (credentials.h); empty: libpq's default. */
	char sslmode[16];
	char sslrootcert[VOUCH_TLS_PATH_SIZE];
	char sslcert[VOUCH_TLS_PATH_SIZE];
	char sslkey[VOUCH_TLS_PATH_SIZE];
	char system_user[VOUCH_NAME_SIZE]; /* runs the engine: postgres */
	uid_t uid;			   /* of system_user */
	gid_t gid;
	char state_dir[VOUCH_PATH_SIZE]; /* /var/lib/vouch/NAME, 0700 */
	int probe_timeout_ms;		 /* per node, default 3000 */
	int slot_keep_mb;  /* WAL that a replication slot may hold, default 4096
			    */
	int has_slot_keep; /* the parameter was given, and overrides
			      postgresql.conf */
	int contract_is_unknown; /* no parameter: its record is unreadable */
	int awaits_archiver; /* no parameter: no promotion follows this stop */
	int may_drop_root;   /* no parameter: for good, if a fork fails */
	/* The operator who ran the command, for the records (P6-O1). These
	 * are no parameters, and they are empty in an agent. */
	char operator_name[VOUCH_NAME_SIZE];
	uint64_t operator_uid;
};

/* Keys and defaults. Both readers refuse unknown keys (a file's; of the
 * environment only OCF_RESKEY_CRM_* is skipped), values over their size,
 * control characters, member names outside [A-Za-z0-9._-], "password=" in
 * anything, relative paths, a member list without this node, k out of
 * 0..members-1. On failure *config is unspecified, but for is_unlisted, and the
 * error names the key and the cause. node NULL: the only member that this
 * machine's own name can mean. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_from_environment(struct vouch_config *config, const char *name,
			       const char *node, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_from_variables(struct vouch_config *config, char **variables,
			     const char *name, const char *node,
			     struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_from_file(struct vouch_config *config, const char *path,
			const char *node, struct vouch_error *error);

/* Lists the keys whose value in that file is not the one in `config`. */
void vouch__config_unused(const struct vouch_config *config, const char *path,
			  char unused[VOUCH_TEXT_SIZE]);

/* In the agent's copy of the parameters, the first text follows the name, and
 * the second one begins the line about a value that the agent has rejected. */
#define VOUCH_COPY_MARK " # copied from the Pacemaker resource\n"
#define VOUCH_COPY_PROBLEM "# amiss: "

/* These parse the value of the parameter `members`, and one entry of it. The
 * entry's text is modified. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_members_set(struct vouch_config *config, const char *value,
			  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_member_parse(struct vouch_member *member, char *text,
			   struct vouch_error *error);

/* Returns true if the parameter power_fencing lists this fence agent. */
int vouch__config_cuts_power(const struct vouch_config *config,
			     const char *agent);

/* Returns the member of exactly that name, or NULL. */
const struct vouch_member *
vouch__config_member(const struct vouch_config *config, const char *name);

/* --- member names (config_members.c) -------------------------------------- */

/*
 * Which member a name means. A cluster manager takes "N1" and "n1" for the same
 * node, and a machine may call itself "n1.example.org".
 */

enum vouch_name_of {
	VOUCH_NAME_OF_NODE, /* the cluster's: letters may be capitals */
	VOUCH_NAME_OF_HOST, /* the machine's own: a domain may be missing, too
			     */
};

/* The only member that it can mean; NULL: none, or more than one, of which
 * *others then names two. */
const struct vouch_member *
vouch__member_meant(const struct vouch_config *config, const char *name,
		    enum vouch_name_of kind,
		    const struct vouch_member *others[2]);

/* Returns NULL also for a node that only the contract keeps. */
const struct vouch_member *
vouch__listed_member(const struct vouch_config *config, const char *name);

/* --- cascading standbys (config_members.c) -------------------------------- */

/* The parameter `cascade`: which member streams from which other one, "n3:n2
 * n5:n4". */

/* A member that others stream from streams from the primary itself, so that
 * there is no circle. A name that is no member's is no error: that node may
 * have been removed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cascade_parse(const char *value, char *text, size_t size,
		     struct vouch_error *error);
/* The member that this one is to stream from; NULL: from the primary. */
const struct vouch_member *
vouch__config_upstream(const struct vouch_config *config, const char *member);

/* --- the contract (config_members.c) -------------------------------------- */

/*
 * A contract by names: how many acknowledgements, of whom, make a write count
 * as acknowledged (P6-S1). The configuration has the first one, for the
 * adoption; later ones come from the grants, and `vouch contract set` makes
 * them.
 */

struct vouch_terms {
	enum vouch_method method;
	int k; /* 0: asynchronous */
	uint32_t member_count;
	/* The synchronous standbys, by priority. The primary is not among
	 * them. */
	char members[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
};

enum { VOUCH_TERMS_TEXT_SIZE = 1024 };

/* Computes the contract that this node would have as the primary. */
void vouch__terms_of_config(const struct vouch_config *config,
			    struct vouch_terms *terms);
/* From here on the configuration has these terms. They must be valid. */
void vouch__terms_apply(struct vouch_config *config,
			const struct vouch_terms *terms);
/* A known method, 0 <= k <= members, every member a configured one, none twice,
 * this node not among them. Anything else is VOUCH_E_ARGUMENT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__terms_check(const struct vouch_config *config,
		   const struct vouch_terms *terms, struct vouch_error *error);
/* Returns true if the method, k and the set of members are equal. No proof
 * uses the order of the members. */
int vouch__terms_equal(const struct vouch_terms *a,
		       const struct vouch_terms *b);
/* Returns true if `name` is among the first `count` names of an array. */
int vouch__names_have(const char (*names)[VOUCH_NAME_SIZE], uint32_t count,
		      const char *name);
int vouch__terms_has(const struct vouch_terms *terms, const char *name);
/* Adds a member; 0 when there is no room. */
int vouch__terms_add(struct vouch_terms *terms, const char *name);
/* "ANY 1 of n2, n3", or that it is asynchronous. Cut when it is too long. */
void vouch__terms_text(const struct vouch_terms *terms,
		       char text[VOUCH_TERMS_TEXT_SIZE]);

/* --- configuration files (config_text.c) ---------------------------------- */

/*
 * A text file of key=value lines as people save it: an editor adds a byte order
 * mark or carriage returns, a copy from a manual brings typographic quotes and
 * blanks that do not break, a shell's habit puts quotes around a value. What
 * has one meaning is read, what has two is an error that names its line. No
 * error repeats a value, which may be a password that went astray.
 */

struct vouch_saved_line {
	char *key;     /* NULL: an empty line, or a comment */
	char *value;   /* without blanks and quotes around it */
	int is_quoted; /* all of the value is meant */
	/* Where a blank and '#' stand in a value without quotes: a comment, or
	 * a part of a path. NULL: nowhere. */
	char *comment;
};

/* The text of a regular file that only root or this user can write, with lines
 * that end in '\n'; free() it. NULL: the error has the cause and the path. */
char *vouch__saved_text_read(const char *path, struct vouch_error *error);

/* Cuts one line into its parts, in place. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__saved_line_read(char *line, unsigned int number,
		       struct vouch_saved_line *read,
		       struct vouch_error *error);

/* Blanks of any kind taken off both ends, in place. */
char *vouch__saved_trim(char *text);

/* Returns the next word, or NULL. Any kind of blank or newline ends a word, and
 * is overwritten with a zero byte. */
char *vouch__saved_word(char **rest);

/* Ends with something that belongs to the text around a path rather than to the
 * path: a quote, a comma, a semicolon or a backslash. */
int vouch__saved_end_is_doubtful(const char *value);

/* --- Boolean values (config_text.c) --------------------------------------- */

/* As Pacemaker spells yes and no, in any letters; NULL and anything else is
 * UNKNOWN. */
enum vouch_answer vouch__text_answer(const char *text);

/* --- lists of parameters (config_text.c) ---------------------------------- */

/* The parameters as they were given, without defaults. A configuration file
 * and Pacemaker's resource both have such a list. */

enum { VOUCH_PARAMETERS_MAX = 32, VOUCH_VALUE_SIZE = 8192 };

struct vouch_parameter_list {
	uint32_t count;
	struct vouch_parameter {
		char key[VOUCH_NAME_SIZE];
		char value[VOUCH_VALUE_SIZE];
	} list[VOUCH_PARAMETERS_MAX];
};

/* NULL: it is not given. */
const char *vouch__parameter_get(const struct vouch_parameter_list *parameters,
				 const char *key);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameter_put(struct vouch_parameter_list *parameters, const char *key,
		     const char *value, struct vouch_error *error);
/* Adds the lines of a configuration file. The text is cut up. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameters_parse(struct vouch_parameter_list *parameters, char *text,
			struct vouch_error *error);
/* The text of such a file, below `first_line`; free() it. NULL: no memory. */
char *vouch__parameters_text(const struct vouch_parameter_list *parameters,
			     const char *first_line);
/* Reads them as the agent of that node would. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameters_config(const struct vouch_parameter_list *parameters,
			 const char *node, struct vouch_config *config,
			 struct vouch_error *error);

/* --- PostgreSQL's programs (bindir.c) ------------------------------------- */

/* Finds PostgreSQL's programs if the parameter bindir is not set. */

/*
 * The programs of the major that the data directory is of, below `root` (""
 * outside of tests). Where that major is not installed: the place where Debian
 * has it, so that what needs a program names the one that is missing, and all
 * else goes on. Without a data directory: the newest that is installed, or ""
 * when there is none.
 */
void vouch__bindir_find(const char *root, const char *pgdata, char *bindir,
			size_t size);
/* Those of one major version; where it is not installed, Debian's place. */
void vouch__bindir_of_major(const char *root, long major, char *bindir,
			    size_t size);

#endif
