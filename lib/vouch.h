/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch: promotion that is proven, or refused.
 *
 * This is the one public header of libvouch. Documents are UTF-8 JSON text, and
 * the handle of a database is opaque, so that the library can grow without
 * breaking its users. All state is in the handle. Several threads may call the
 * library at once, each with a handle of its own. libvouch(3) describes the
 * options, the documents and the limits. A call by root starts child processes.
 * If those cannot start, or are terminated repeatedly, the call may abort().
 *
 * The promise (P6-S1, P6-A1): vouch promotes a node only if it has every commit
 * acknowledged under the contract in force, and the former primary was stopped,
 * fenced or declared down. Otherwise it vetoes (P6-F1). If that primary still
 * runs, two nodes can accept writes: see fencing.md and limits.md.
 */
#ifndef VOUCH_H
#define VOUCH_H

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The compiler complains where a result is ignored: an unread error must never
 * be taken for a yes. */
#define VOUCH_MUST_CHECK __attribute__((warn_unused_result))

/*
 * What a promotion request led to. The values are the exit codes of every
 * vouch program. Anything but VOUCH_PERMITTED means: authority was not given.
 */
enum vouch_decision {
	VOUCH_PERMITTED = 0, /* permitted; or, for a promotion, done */
	VOUCH_VETOED = 1,    /* refused, with the reason in the verdict */
	VOUCH_USAGE = 2,     /* the call itself was wrong; nothing was done */
	VOUCH_UNDECIDED = 3, /* could not decide or could not finish */
};

/* Why a function could not do its work. A refusal is never one of these. */
#define VOUCH_ERRORS(X)                                                        \
	X(VOUCH_OK, "no error")                                                \
	X(VOUCH_E_ARGUMENT, "invalid argument")                                \
	X(VOUCH_E_CONFIG, "invalid configuration")                             \
	X(VOUCH_E_MALFORMED, "malformed document")                             \
	X(VOUCH_E_LIMIT, "a limit was exceeded")                               \
	X(VOUCH_E_MEMORY, "out of memory")                                     \
	X(VOUCH_E_IO, "I/O error")                                             \
	X(VOUCH_E_CORRUPT, "stored state is corrupt")                          \
	X(VOUCH_E_BUSY, "another attempt is in progress")                      \
	X(VOUCH_E_CLUSTER, "the cluster manager did not respond")              \
	X(VOUCH_E_ENGINE, "the database did not respond")                      \
	X(VOUCH_E_TIMEOUT, "timed out")                                        \
	X(VOUCH_E_CONFLICT, "conflict with another process")                   \
	X(VOUCH_E_STATE, "not possible in the current state")                  \
	X(VOUCH_E_PERMISSION, "permission denied")                             \
	X(VOUCH_E_NOT_FOUND, "not found")

enum vouch_error_code {
#define VOUCH_ERROR_ENUM(code, text) code,
	VOUCH_ERRORS(VOUCH_ERROR_ENUM)
#undef VOUCH_ERROR_ENUM
};

/*
 * An error with its story. Owned by the caller; the library only writes to it.
 * The text never contains a secret and is safe to print on a terminal.
 */
struct vouch_error {
	enum vouch_error_code code;
	char text[512];
};

/* The standing description of an error code; never NULL. */
const char *vouch_error_describe(enum vouch_error_code code);

/* The library's version, "MAJOR.MINOR.PATCH"; never NULL. */
const char *vouch_version(void);

/*
 * Decide from a document, and do nothing else (P6-D1): no file, no clock, no
 * network. The same evidence gives the same verdict bytes on every machine.
 *
 * evidence, length: the evidence document, need not be terminated.
 * verdict: on success the verdict document, NUL-terminated, ended by one
 *   newline; release it with vouch_text_free(). NULL on failure.
 *
 * Returns VOUCH_PERMITTED or VOUCH_VETOED with a verdict, or VOUCH_UNDECIDED
 * with `error` filled where the evidence is malformed, truncated, too large or
 * of another version. Never permits what it could not read (P6-F1).
 */
VOUCH_MUST_CHECK enum vouch_decision
vouch_decide(const char *evidence, size_t length, char **verdict,
	     struct vouch_error *error);

/*
 * Tell a verdict as text for people (P6-O2). The renderer adds no judgement:
 * everything it says is in the two documents.
 * text: NUL-terminated, release it with vouch_text_free(); NULL on failure.
 * Returns VOUCH_OK or the error also written to `error`.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_explain(const char *verdict, size_t length, char **text,
	      struct vouch_error *error);

/* The rule table as text, one rule a line, in the order in which they apply.
 * Release it with vouch_text_free(); NULL when out of memory. */
VOUCH_MUST_CHECK char *vouch_rules_text(void);

/* Releases a text that a function of this header returned; NULL is fine. */
void vouch_text_free(char *text);

/* --- A live database ----------------------------------------------------- */

/* One replicated database, as this node sees it. */
struct vouch_database;

/*
 * Opens a database by its configuration file. If `path` is NULL, the only
 * installed file is used: none is VOUCH_E_NOT_FOUND, and several are
 * VOUCH_E_CONFLICT. Each later call reads the file again.
 *
 * All `options` in this header are NULL, or a list that ends with NULL. They
 * are spelled as those of vouch-promote(8). This function takes "--node=NODE"
 * and "--cluster=pacemaker|none". On failure, *database is NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_open(const char *path, const char *const *options,
	   struct vouch_database **database, struct vouch_error *error);
/* Releases the handle, and leaves the server alone; NULL is fine. */
void vouch_close(struct vouch_database *database);

/*
 * A callback runs in the calling thread, usually as the database user. It must
 * return promptly, and must not use a handle. `text` lasts until it returns.
 */
typedef void vouch_callback(void *data, const char *text);
/* The callback gets lines for people. NULL turns it off. */
void vouch_set_progress(struct vouch_database *database,
			vouch_callback *callback, void *data);
/* The callback gets one JSON object for each event of a promotion. */
void vouch_set_events(struct vouch_database *database, vouch_callback *callback,
		      void *data);

/*
 * This is the only function that changes the process. It is optional, and meant
 * for a program that has one thread and works only for this database. It opens
 * the system log under the name `program`, which must stay valid. It also keeps
 * a blackbox, and removes PostgreSQL's variables from the environment.
 */
void vouch_dedicate_process(struct vouch_database *database,
			    const char *program);

/*
 * The functions below take "--timeout=SECONDS". They return with the identity
 * that the calling thread had, and never change that of another thread. Release
 * each document with vouch_text_free(). It is NULL after an error, unless the
 * function says otherwise.
 */

/* Returns the document of `vouch status --output-as=json`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_status(struct vouch_database *database, const char *const *options,
	     char **status, struct vouch_error *error);

/*
 * vouch_check() decides whether this node would be promoted, and changes
 * nothing. vouch_promote() also promotes the node after a permit. Both take
 * "--reason=TEXT", and "--assert-down=NODE" for each node that is powered off.
 *
 * VOUCH_OK means that there is a verdict, which MAY BE A VETO: pass the result
 * to vouch_permits(). After an error, the result may tell how far the attempt
 * came. The server may then be the primary, which vouch_monitor() shows.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_check(struct vouch_database *database, const char *const *options,
	    char **result, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch_promote(struct vouch_database *database, const char *const *options,
	      char **result, struct vouch_error *error);

/*
 * These four run this node's server. They require manager=none in the
 * configuration file, and otherwise return VOUCH_E_STATE without any change.
 * The result's field "role" is "primary", "standby" or "stopped".
 */

/* Stops the primary, records where its WAL ends, and starts it as a standby. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_demote(struct vouch_database *database, const char *const *options,
	     char **result, struct vouch_error *error);
/* After a crash or a stop, records how the last attempt ended, and starts the
 * server as a standby. A healthy primary is left running. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_recover(struct vouch_database *database, const char *const *options,
	      char **result, struct vouch_error *error);
/* Call this every few seconds on each node. It checks the server, connects a
 * standby to the primary, and makes standbys eligible for promotion. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_monitor(struct vouch_database *database, const char *const *options,
	      char **result, struct vouch_error *error);
/* Stops the server, and verifies that it is gone. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch_stop(struct vouch_database *database, const char *const *options,
	   char **result, struct vouch_error *error);

/* --- Documents, for a program without a JSON library --------------------- */

/* Returns true only if the result or verdict is a permit; NULL is none. */
VOUCH_MUST_CHECK int vouch_permits(const char *document);
/* Returns a top-level field: a string as it is, and any other value as JSON.
 * Returns NULL if the document is NULL or has no such field. */
VOUCH_MUST_CHECK char *vouch_field(const char *document, const char *name);
/* Returns an error as the line of JSON that vouch's programs print, or NULL
 * without memory. `may_have_acted` is false if nothing can have changed. */
VOUCH_MUST_CHECK char *vouch_error_document(const struct vouch_error *error,
					    int may_have_acted);

#ifdef __cplusplus
}
#endif

#endif /* VOUCH_H */
