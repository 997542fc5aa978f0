/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the types of the table in finding_rows.h, and what its functions
 * have in common. A function only reads the snapshot. Its result decides for
 * every reader, and a reader ignores the texts that are meant for another one.
 */
#ifndef VOUCH_DIAGNOSIS_FINDINGS_DETECTION_H
#define VOUCH_DIAGNOSIS_FINDINGS_DETECTION_H

#include "diagnosis/cluster_snapshot.h"

#define POSTGRESQL_AGENT "ocf:vouch:postgresql"
#define GUARD_AGENT "ocf:vouch:guard"

enum { DOCTOR_FINDINGS_MAX = 192, DOCTOR_TEXT_SIZE = 1024, ROW_SENTENCES = 5 };

/* Zero is "unknown", which is never healthy. */
enum doctor_outcome { DOCTOR_UNKNOWN = 0, DOCTOR_WELL = 1, DOCTOR_BAD = 2 };

/* This is one line of `vouch doctor`. */
struct doctor_finding {
	const char *id; /* the row's check */
	const char *invariant;
	enum doctor_outcome outcome;
	int is_warning; /* the check passed, but has advice */
	char text[DOCTOR_TEXT_SIZE];
	char mend[DOCTOR_TEXT_SIZE]; /* the fix; empty if none is needed */
};

struct doctor_findings {
	uint32_t count;
	struct doctor_finding list[DOCTOR_FINDINGS_MAX];
};

/* The scope determines for which nodes a row's function is called. The
 * conditions apply to `vouch doctor`, which skips a check whose facts are
 * missing. */
enum finding_scope {
	ONCE,
	CLUSTER,      /* Pacemaker has responded */
	RESOURCE,     /* ... and the resource uses an agent of vouch */
	RECORDS,      /* this node's records were read */
	NEXT_START,   /* the configuration files have no error */
	PRIMARY,      /* the primary's settings were read */
	REFUSAL,      /* the state directory is refused; no other row applies */
	EACH_MONITOR, /* as RESOURCE, for both monitor operations */
	EACH_NODE,
	EACH_IN_CLUSTER, /* as CLUSTER */
	EACH_FULL_NODE,	 /* ... and the member is a full cluster node */
	EACH_INSTANCE,	 /* as RESOURCE */
	EACH_STANDBY,
	EACH_SUCCESSOR, /* as PRIMARY, and the member's settings were read */
};

enum finding_severity { SEVERITY_FAULT = 0, SEVERITY_WARNING, SEVERITY_NOTICE };
enum finding_place { NOT_IN_STATUS, IN_FIRST_LINE, IN_TROUBLES, IN_REMARKS };

/* A function returns one of these. A truth value is one of the first two. */
enum { NOT_FOUND = 0, FOUND = 1, UNDETERMINED = 2 };

struct detection;
typedef int finding_detect(struct detection *it);
typedef void finding_advise(const struct look *snapshot, const char *from,
			    struct vouch_summary *summary);

struct finding_row {
	finding_detect *detect;
	enum finding_scope scope;
	enum finding_severity severity;

	const char *check, *invariant;
	int is_grouped, precedes_switchover, may_be_transient;

	enum finding_place place;
	int order;
	const char *situation;
	const char *says[ROW_SENTENCES];
	const char *command;
	finding_advise *advise;
	char on; /* where to run it: 'h', 'p' or '1'; 0: on any node */
	/* This is printed if another row comes first. Without a colon it can
	 * also replace says[0], as the cause in the first line. */
	const char *also;
	const char *from;

	const char *role;
	const char *metric, *help;
};

/* This is one call of a row's function. */
struct detection {
	const struct finding_row *row;
	const struct look *snapshot;
	const struct vouch_facts *facts; /* the snapshot's */
	uint8_t node;			 /* in the scopes EACH_... */
	const char *name;		 /* the name of that node */
	uint32_t primary; /* in the scopes PRIMARY and EACH_SUCCESSOR */

	/* These are @n in the row's texts. A function of a scope EACH_NODE or
	 * later leaves them to the reader. */
	struct vouch_node_set *about;
	int is_omitted;
	uint32_t said;

	/* The reader sets at most one of these. */
	struct doctor_findings *findings;
	struct vouch_summary *remarks;
	char *reason; /* VOUCH_TEXT_SIZE bytes */
};

#define ROW(function, ...) finding_detect function;
#include "diagnosis/findings/finding_rows.h"
#undef ROW
finding_advise replay_advise;
finding_advise wraparound_advise, module_advise, voters_advise, data_advise;
/* Returns the kind of object that holds VACUUM back, as a metric's label. */
const char *wraparound_cause(const struct look *snapshot);

#define DETECTION_PRINTF __attribute__((format(printf, 2, 3)))

/* Begins a line of `vouch doctor`, whose outcome is the function's result. */
void say(struct detection *it, const char *format, ...) DETECTION_PRINTF;
/* Sets the fix of that line. It is dropped if nothing is found. */
void fix(struct detection *it, const char *format, ...) DETECTION_PRINTF;
void health_reason(struct detection *it, const char *format,
		   ...) DETECTION_PRINTF;
/* Reports an obstacle with its fix, and returns FOUND. */
int obstacle_report(struct detection *it, const char *consequence,
		    const struct vouch_obstacle *obstacle, const char *node);
/* A running command may have placed the reported constraint. This function then
 * replaces the fix by the advice to wait. It returns FOUND. */
int unless_command_runs(struct detection *it);

static inline void remark(struct detection *it, const char *sentence)
{
	if (it->remarks)
		vouch__summary_also(it->remarks, it->row->from, "%s", sentence);
}

/* Returns FOUND if the function has begun a line. */
static inline int reported(const struct detection *it)
{
	return it->said > 0;
}

static inline int found_unless(enum vouch_answer is_healthy)
{
	return is_healthy == VOUCH_UNKNOWN ? UNDETERMINED
					   : is_healthy != VOUCH_YES;
}

/* `vouch status` may report less than `vouch doctor`, but never more. */
static inline void omit_from_status(struct detection *it, int is_omitted)
{
	it->is_omitted = is_omitted;
}

/* Returns true if there is no cluster manager. */
int is_alone(const struct look *snapshot);
int is_own_resource(const struct look *snapshot);
/* Returns true if Pacemaker must leave the resource or an instance alone. */
int is_manager_idle(const struct look *snapshot);
int is_standby(const struct look *snapshot, uint32_t member);
/* Returns true if a delay or a pause holds WAL back on that standby. */
int is_held_back(const struct look *snapshot, uint32_t member);
/* Returns the view on which a promotion would be decided, if there is one. */
const struct vouch_view *cluster_view(const struct look *snapshot);
/* Returns NULL if Pacemaker has no node of that name. */
const struct vouch_cluster_node *cluster_node(const struct look *snapshot,
					      const char *name);
/* Returns a state of zeros if Pacemaker has no node of that name. */
const struct vouch_node_state *node_state(const struct look *snapshot,
					  const char *name);
/* Returns true while vouch setup keeps the resource agent off that node. */
int awaits_setup(const struct look *snapshot, const char *name);
/* If it does so for it->node, replaces the fix with the command that resumes.
 */
void setup_advise(struct detection *it);
/* Sets it->about to the nodes outside of this node's partition. */
void unreached_nodes(struct detection *it);
/* Returns how many standbys must acknowledge each commit. */
int synchronous_standbys(const struct look *snapshot);
/* Returns true if a database with standbys has a contract with k = 0. */
int is_asynchronous(const struct look *snapshot);
/* Returns true if the wait for a primary takes longer than it should. */
int outage_is_overdue(const struct look *snapshot);
/* Counts the standbys that receive WAL, or may receive it. */
uint32_t connected_standbys(const struct vouch_facts *facts);
/* Returns true if a live change of the contract is unfinished. */
int is_contract_changing(const struct look *snapshot);
/* Returns true if the policy chose that contract. */
int is_lowered(const struct look *snapshot);
/* Gives the command that restarts that member's server. */
void restart_advise(const struct look *snapshot, uint32_t member,
		    char command[VOUCH_TEXT_SIZE]);
/* Returns whether the next start of a server would load the module. */
enum vouch_answer module_is_requested(const struct look *snapshot);
/* Returns a state of zeros if no primary has reported its module. */
const struct vouch_module_state *primary_module(const struct look *snapshot);

#endif
