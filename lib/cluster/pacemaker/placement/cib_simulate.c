/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds out whether Pacemaker would promote another node in a
 * switchover. It runs the scheduler on a copy of the CIB with that constraint,
 * because only the scheduler knows all that keeps a resource off a node. If the
 * answer is no, the scheduler runs again without each possible cause, so that
 * the error names exactly what is in the way.
 */
#include <fnmatch.h>
#include <libxml/parser.h>
#include <sys/mman.h>

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/placement/placement.h"
#include "common/program.h"

#ifndef VOUCH_CRM_SIMULATE
#define VOUCH_CRM_SIMULATE "/usr/sbin/crm_simulate"
#endif

#define YIELD_ID "vouch-simulated-yield"

enum {
	CAUSES_MAX = 24,
	PARTS_MAX = 8, /* elements that one cause consists of */
	LINE_SIZE = 512,
	ANSWER_MAX = 16 << 20,
};

/* --- the scheduler -------------------------------------------------------- */

static int scheduler_run(int question, int answer)
{
	const struct vouch_program program = {
		.argv = VOUCH_LIST(VOUCH_CRM_SIMULATE, "--run", "--xml-pipe",
				   "--output-as=xml"),
		.input = question,
		.output = answer,
	};
	pid_t child;

	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_await(child) == 0;
}

static int question_write(int file, xmlNode *cib)
{
	xmlBuffer *text = xmlBufferCreate();
	int length = text ? xmlNodeDump(text, cib->doc, cib, 0, 0) : -1;
	int written =
		length > 0 &&
		write(file, xmlBufferContent(text), (size_t)length) == length &&
		lseek(file, 0, SEEK_SET) == 0;

	xmlBufferFree(text);
	return written;
}

static xmlDoc *answer_read(int file)
{
	const off_t size = lseek(file, 0, SEEK_END);

	if (size <= 0 || size > ANSWER_MAX || lseek(file, 0, SEEK_SET) != 0)
		return NULL;
	return xmlReadFd(file, NULL, NULL,
			 XML_PARSE_NONET | XML_PARSE_NOERROR |
				 XML_PARSE_NOWARNING);
}

/* The caller's to free; NULL: the scheduler did not answer. */
static xmlDoc *scheduler_ask(xmlNode *cib)
{
	VOUCH_OWNED_FD(question) = memfd_create("question", MFD_CLOEXEC);
	VOUCH_OWNED_FD(answer) = memfd_create("answer", MFD_CLOEXEC);

	if (question >= 0 && answer >= 0 && question_write(question, cib) &&
	    scheduler_run(question, answer))
		return answer_read(answer);
	return NULL;
}

/* --- its answer ----------------------------------------------------------- */

/* "pgsql:1", an instance of the clone. */
static int is_instance(const char *id, const char *resource)
{
	size_t length = strlen(resource);

	return id && strncmp(id, resource, length) == 0 &&
	       (id[length] == '\0' || id[length] == ':');
}

/* An action names where it ends only if that is another node than where it
 * begins. */
static int is_promoted_there(const xmlNode *action, const char *resource,
			     const char *node)
{
	const char *where = vouch__xml_text(action, "dest");

	if (!where)
		where = vouch__xml_text(action, "source");
	if (!where)
		where = vouch__xml_text(action, "node");
	return is_instance(vouch__xml_text(action, "resource"), resource) &&
	       vouch__value_is_promoted(vouch__xml_text(action, "next-role")) &&
	       where && strcmp(where, node) == 0;
}

struct foreseen {
	int answered, promoted;
	char stopped[VOUCH_NAME_SIZE]; /* that would run nowhere afterwards */
};

static void actions_read(const xmlNode *actions, const char *resource,
			 const char *node, struct foreseen *foreseen)
{
	VOUCH_EACH_CHILD (action, actions, "rsc_action") {
		const char *id = vouch__xml_text(action, "resource");

		if (is_promoted_there(action, resource, node))
			foreseen->promoted = 1;
		else if (id && vouch__xml_has(action, "action", "stop") &&
			 !is_instance(id, resource) && !strchr(id, ':'))
			VOUCH_PRINT(foreseen->stopped, "%s", id);
	}
}

static void foresee(xmlNode *cib, const char *resource, const char *node,
		    struct foreseen *foreseen)
{
	xmlDoc *answer = scheduler_ask(cib);
	const xmlNode *root = answer ? xmlDocGetRootElement(answer) : NULL;

	memset(foreseen, 0, sizeof(*foreseen));
	if (vouch__xml_is(root, "pacemaker-result")) {
		foreseen->answered = 1;
		actions_read(vouch__xml_first(root, "actions"), resource, node,
			     foreseen);
	}
	xmlFreeDoc(answer);
}

static int is_well(const struct foreseen *foreseen)
{
	return foreseen->promoted && !foreseen->stopped[0];
}

/* --- what may be in the way ----------------------------------------------- */

struct cause {
	char what[LINE_SIZE], type[LINE_SIZE];
	struct {
		xmlNode *element, *parent;
	} parts[PARTS_MAX];
	int part_count;
	int taken; /* out of the configuration */
};

struct causes {
	struct cause
		list[CAUSES_MAX + 1]; /* the last takes those that do not fit */
	int count, has_setup_constraint;
};

static struct cause *cause_new(struct causes *causes)
{
	struct cause *cause = &causes->list[causes->count];

	causes->count += causes->count < CAUSES_MAX;
	memset(cause, 0, sizeof(*cause));
	return cause;
}

static void part_add(struct cause *cause, const xmlNode *element)
{
	if (cause->part_count == PARTS_MAX)
		return;
	cause->parts[cause->part_count].element = (xmlNode *)element;
	cause->parts[cause->part_count++].parent = element->parent;
}

static void cause_take(struct cause *cause)
{
	for (int i = 0; i < cause->part_count && !cause->taken; i++)
		xmlUnlinkNode(cause->parts[i].element);
	cause->taken = 1;
}

static void cause_put_back(struct cause *cause)
{
	for (int i = 0; i < cause->part_count && cause->taken; i++)
		(void)xmlAddChild(cause->parts[i].parent,
				  cause->parts[i].element);
	cause->taken = 0;
}

/* A failure is recorded twice, beside the newest result and as that. */
static void operations_add(struct cause *cause, const xmlNode *entry,
			   const xmlNode *failure)
{
	const char *failed = vouch__xml_text(failure, "call-id");

	VOUCH_EACH_CHILD (operation, entry, "lrm_rsc_op")
		if (operation == failure ||
		    vouch__xml_has(operation, "call-id", failed))
			part_add(cause, operation);
}

/* The attributes that count failures, of any operation:
 * "fail-count-vip#start_0". */
static void counts_add(struct cause *cause, const xmlNode *state,
		       const char *id)
{
	const xmlNode *set = vouch__xml_descend(state, "transient_attributes",
						"instance_attributes", NULL);
	char name[LINE_SIZE];

	if (!VOUCH_FITS(name, "fail-count-%s#", id))
		return;
	VOUCH_EACH_CHILD (pair, set, "nvpair")
		if (vouch__text_behind(vouch__xml_text(pair, "name"), name))
			part_add(cause, pair);
}

/* "vip_last_failure_0" */
static const xmlNode *failure_of(const xmlNode *entry)
{
	VOUCH_EACH_CHILD (operation, entry, "lrm_rsc_op") {
		const char *id = vouch__xml_text(operation, "id");

		if (id && vouch__ends_with(id, "_last_failure_0"))
			return operation;
	}
	return NULL;
}

static void failures_find(struct causes *causes, const xmlNode *state,
			  const char *node)
{
	VOUCH_EACH_CHILD (
		entry, vouch__xml_descend(state, "lrm", "lrm_resources", NULL),
		"lrm_resource") {
		const xmlNode *failure = failure_of(entry);
		const char *id = vouch__xml_text(entry, "id");
		struct cause *cause;

		if (!failure || !id)
			continue;
		cause = cause_new(causes);
		VOUCH_PRINT(cause->what, "%s failed on %s", id, node);
		VOUCH_PRINT(cause->type,
			    "crm_resource --cleanup --resource %s --node %s",
			    id, node);
		operations_add(cause, entry, failure);
		counts_add(cause, state, id);
	}
}

/* Only vouch setup, join and leave may remove these (cluster/administration.h).
 */
static int is_setup_constraint(const char *id)
{
	return fnmatch("vouch-*-waiting", id, 0) == 0 ||
	       fnmatch("vouch-*-unjoined-*", id, 0) == 0;
}

static void constraints_find(struct causes *causes, const xmlNode *cib,
			     const xmlNode *preference)
{
	VOUCH_EACH_CHILD (constraint, VOUCH_CIB_SECTION(cib, "constraints"),
			  "rsc_location") {
		const char *id = vouch__xml_text(constraint, "id");
		const char *resource = vouch__xml_text(constraint, "rsc");
		struct cause *cause;

		causes->has_setup_constraint |= id && is_setup_constraint(id);
		if (!id || constraint == preference ||
		    strcmp(id, YIELD_ID) == 0 || is_setup_constraint(id))
			continue;
		cause = cause_new(causes);
		VOUCH_PRINT(cause->what,
			    "the constraint %s keeps %s on another node", id,
			    resource ? resource : "its resources");
		VOUCH_PRINT(cause->type,
			    "cibadmin --delete --xpath "
			    "\"//rsc_location[@id='%s']\"",
			    id);
		part_add(cause, constraint);
	}
}

/* Finds constraints that colocate the database with another resource. The
 * reverse constraints are not reported, because clients need them. */
static void colocations_find(struct causes *causes, const xmlNode *cib,
			     const char *clone)
{
	VOUCH_EACH_CHILD (constraint, VOUCH_CIB_SECTION(cib, "constraints"),
			  "rsc_colocation") {
		const char *id = vouch__xml_text(constraint, "id");
		const char *leader = vouch__xml_text(constraint, "with-rsc");
		struct cause *cause;

		if (!id || !leader || !vouch__xml_has(constraint, "rsc", clone))
			continue;
		cause = cause_new(causes);
		VOUCH_PRINT(cause->what,
			    "the constraint %s colocates the database with "
			    "%s, instead of the reverse",
			    id, leader);
		VOUCH_PRINT(cause->type,
			    "cibadmin --delete --xpath "
			    "\"//rsc_colocation[@id='%s']\"",
			    id);
		part_add(cause, constraint);
	}
}

static void standby_find(struct causes *causes, const xmlNode *cib,
			 const char *node)
{
	const xmlNode *set = vouch__xml_first(vouch__node_find(cib, node),
					      "instance_attributes");

	VOUCH_EACH_CHILD (pair, set, "nvpair") {
		struct cause *cause;

		if (!vouch__xml_has(pair, "name", "standby"))
			continue;
		cause = cause_new(causes);
		VOUCH_PRINT(cause->what, "%s is in standby mode", node);
		VOUCH_PRINT(cause->type, "crm_standby --node %s --delete",
			    node);
		part_add(cause, pair);
	}
}

/* --- the question --------------------------------------------------------- */

static xmlNode *location_add(xmlNode *constraints, const char *id,
			     const char *clone, const char *node,
			     const char *score)
{
	xmlNode *made = constraints ? xmlNewChild(constraints, NULL,
						  BAD_CAST "rsc_location", NULL)
				    : NULL;

	if (made && xmlNewProp(made, BAD_CAST "id", BAD_CAST id) &&
	    xmlNewProp(made, BAD_CAST "rsc", BAD_CAST clone) &&
	    xmlNewProp(made, BAD_CAST "role",
		       BAD_CAST(vouch__cib_has_old_roles(
					xmlDocGetRootElement(made->doc))
					? "Master"
					: "Promoted")) &&
	    xmlNewProp(made, BAD_CAST "node", BAD_CAST node) &&
	    xmlNewProp(made, BAD_CAST "score", BAD_CAST score))
		return made;
	return NULL;
}

/* As Pacemaker's own tool writes it, in the place of an earlier one. */
static xmlNode *preference_add(xmlNode *cib, const char *clone,
			       const char *node)
{
	xmlNode *constraints = (xmlNode *)vouch__xml_descend(
		cib, "configuration", "constraints", NULL);
	xmlNode *earlier;
	char id[LINE_SIZE];

	if (!VOUCH_FITS(id, "cli-prefer-%s", clone))
		return NULL;
	earlier = (xmlNode *)vouch__xml_by_id(constraints, "rsc_location", id);
	if (earlier) {
		xmlUnlinkNode(earlier);
		xmlFreeNode(earlier);
	}
	return location_add(constraints, id, clone, node, "INFINITY");
}

/* Adds the ban that a switchover needs where stickiness holds the primary. */
static void yield_add(xmlNode *cib, const xmlNode *preference,
		      const char *resource, const char *node)
{
	const char *held = vouch__cib_sticky_primary(cib, resource, node);

	if (held)
		(void)location_add(preference->parent, YIELD_ID,
				   vouch__xml_text(preference, "rsc"), held,
				   "-INFINITY");
}

static enum vouch_error_code refuse(const struct causes *causes,
				    const struct foreseen *foreseen,
				    const char *resource, const char *node,
				    struct vouch_error *error)
{
	char what[LINE_SIZE] = "", type[LINE_SIZE] = "";
	size_t said = 0, typed = 0;

	VOUCH_EACH (cause, causes->list, causes->count) {
		if (!cause->taken || said >= sizeof(what) ||
		    typed >= sizeof(type))
			continue;
		said += (size_t)snprintf(what + said, sizeof(what) - said,
					 "%s%s", said ? ", and " : "",
					 cause->what);
		typed += (size_t)snprintf(type + typed, sizeof(type) - typed,
					  "%s%s", typed ? " && " : "",
					  cause->type);
	}
	/* A command that fills its buffer was truncated, and must not be
	 * printed. */
	if (said > 0 && said < sizeof(what) && typed < sizeof(type) - 1)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"Pacemaker would not promote %s: %s; nothing was "
			"changed; run: %s",
			node, what, type);
	if (foreseen->promoted)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"with %s as the primary, %s could not run on any node; "
			"nothing was changed; to see why, run: crm_resource "
			"--why --resource %s --node %s",
			node, foreseen->stopped, foreseen->stopped, node);
	if (causes->has_setup_constraint)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"Pacemaker would not promote %s, and 'vouch setup' or "
			"'vouch join' is not finished; nothing was changed; to "
			"see what is missing, run: vouch status",
			node);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker would not promote %s; nothing was changed; to see "
		"the scores, run: crm_simulate --live-check --show-scores | "
		"grep %s",
		node, resource);
}

/* Without any of them the answer is yes; each that can stay without changing
 * that is not the cause. */
static void causes_narrow(xmlNode *cib, struct causes *causes,
			  const char *resource, const char *node)
{
	struct foreseen foreseen;

	for (int i = 0; i < causes->count; i++)
		cause_take(&causes->list[i]);
	foresee(cib, resource, node, &foreseen);
	for (int i = 0; i < causes->count; i++) {
		cause_put_back(&causes->list[i]);
		if (!is_well(&foreseen))
			continue; /* None of them explains it. */
		foresee(cib, resource, node, &foreseen);
		if (!is_well(&foreseen)) {
			cause_take(&causes->list[i]);
			foreseen.promoted = 1;
			foreseen.stopped[0] = '\0';
		}
	}
}

enum vouch_error_code vouch__cib_primary_simulate(xmlNode *cib,
						  const char *resource,
						  const char *node,
						  struct vouch_error *error)
{
	const xmlNode *clone =
		vouch__resource_whole(vouch__resource_find(cib, resource));
	VOUCH_LOCAL(struct causes, causes);
	struct foreseen foreseen;
	enum vouch_error_code code;
	const xmlNode *preference =
		clone ? preference_add(cib, vouch__xml_text(clone, "id"), node)
		      : NULL;

	if (!preference)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the CIB has no resource '%s'",
					resource);
	yield_add(cib, preference, resource, node);
	foresee(cib, resource, node, &foreseen);
	if (!foreseen.answered)
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"%s did not report what Pacemaker would do",
			VOUCH_CRM_SIMULATE);
	if (is_well(&foreseen))
		return VOUCH_OK;
	failures_find(causes, vouch__node_state(cib, node), node);
	standby_find(causes, cib, node);
	constraints_find(causes, cib, preference);
	colocations_find(causes, cib, vouch__xml_text(preference, "rsc"));
	causes_narrow(cib, causes, resource, node);
	code = refuse(causes, &foreseen, resource, node, error);
	/* The document frees only the elements that are linked to it. */
	for (int i = 0; i < causes->count; i++)
		cause_put_back(&causes->list[i]);
	return code;
}

/* --- the request ---------------------------------------------------------- */

struct simulated {
	const struct vouch_cluster *cluster;
	const char *node;
};

/* The document is this process' own: what may be in the way is taken out of it.
 */
static enum vouch_error_code simulated_read(const xmlNode *cib,
					    const void *about, void *answer,
					    struct vouch_error *error)
{
	const struct simulated *simulated = about;

	(void)answer;
	return vouch__cib_primary_simulate((xmlNode *)(uintptr_t)cib,
					   simulated->cluster->name,
					   simulated->node, error);
}

enum vouch_error_code
vouch__pacemaker_primary_simulate(struct vouch_cluster *cluster,
				  struct vouch_deadline deadline,
				  const char *node, struct vouch_error *error)
{
	static const struct vouch_job job = {
		"simulating Pacemaker's next transition", .read = simulated_read
	};
	const struct simulated simulated = { cluster, node };

	return vouch__job_run(cluster, &job, &simulated, NULL, deadline, error);
}
