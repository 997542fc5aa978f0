/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * base/pgsql_tmp.vouch exists as long as any holding directory may exist. It
 * has the script for recovery_end_command, and a copy of pg_control. That copy
 * is written last and removed first: held files count only while it is there.
 * The script runs only then, so init forks are hidden only while it is there.
 *
 * PREPARED allows the script to restore the held files. HIDING exists while any
 * init fork may be hidden, and HIDDEN once all of them have been.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

#define HOME "base/" VOUCH_PG_HOLDING
#define SAVED HOME "/pg_control"
#define EXPIRED HOME "/expired"
#define BUSY HOME "/busy"
#define PREPARED HOME "/prepared"
#define HIDING HOME "/hiding"
#define HIDDEN HOME "/hidden"
#define SCRIPT HOME "/restore"
#define KEPT                                                                   \
	"base/pgsql_tmp.kept" /* names the history file of that promotion */
#define CONTROL "global/pg_control"

enum {
	AT_STATE = 16, /* the time of the last update follows it */
	AT_CHECKPOINT = 32,
	MIN_RECOVERY_SIZE = 12, /* an LSN and a timeline */
	CHECKPOINT_MAX = 1024,	/* more than the size of a checkpoint record */
	EXPIRE_MS = 1000,
	REMOVE_MS = 3600000,
	PATH_ROOM = VOUCH_PATH_SIZE + 64,
};

struct control_file {
	uint8_t bytes[VOUCH_PG_CONTROL_SIZE];
	struct vouch_pg_control fields;
};

/*
 * The script is written with the files, so that it does not depend on which
 * release of vouch is installed at the promotion. An exit status above 125
 * terminates the server, and its next start resets all unlogged relations.
 *
 * Copying pg_control ends the validity of the held files at a promotion. After
 * recovery.signal, pg_control shows "shut down" at this point and the next
 * start would reset nothing; the copy then lets put_back() finish the moves.
 *
 * Init forks move first, so that a start after a crash removes the other files.
 * Sessions open a fork by its first segment, and a relation by its main fork,
 * so those files move last. If WAL has arrived after the init forks were
 * hidden, the script does the reset that the server has left out.
 */
static const char script[] =
	"# Written by vouch. Restores the unlogged relations of a clean "
	"shutdown.\n"
	"export LC_ALL=C PATH=/usr/bin:/bin\n"
	"set -- base/[0-9]*/" VOUCH_PG_HOLDING
	" pg_tblspc/*/PG_%d_*/[0-9]*/" VOUCH_PG_HOLDING "\n"
	"move() {\n"
	"\tfor name; do\n"
	"\t\tfind \"$held\" -type f -name \"$name\" "
	"-exec mv -f -t \"${held%%/*}\" {} + || return\n"
	"\tdone\n"
	"}\n"
	"reset_missing() {\n"
	"\tfor init in \"${held%%/*}\"/[0-9]*_init; do\n"
	"\t\tmain=${init%%_init}\n"
	"\t\ttest ! -f \"$init\" || test -f \"$main\" ||\n"
	"\t\t\t{ cp \"$init\" \"$main\" && sync \"$main\"; } || return\n"
	"\tdone\n"
	"\tsync \"${held%%/*}\"\n"
	"}\n"
	"for history in pg_wal/*.history; do :; done\n"
	"if ! { test -f " PREPARED " &&\n"
	"\ttail -n 1 \"$history\" | grep -q '^%u\t%X/0*%X\t'; }; then\n"
	"\ttest ! -f " HIDING " || for held; do\n"
	"\t\ttest -d \"$held\" || continue\n"
	"\t\tmove '*_init' && reset_missing || exit 126\n"
	"\tdone\n"
	"\tmv -f " SAVED " " EXPIRED "\n"
	"\texit 0\n"
	"fi\n"
	"rm " PREPARED " && cp " CONTROL " " SAVED " && sync " SAVED
	" || exit 126\n"
	"for held; do\n"
	"\ttest -d \"$held\" || continue\n"
	"\tmove '*_init' '*.*' '*_*' '*' && rmdir \"$held\" &&\n"
	"\t\treset_missing || exit 126\n"
	"done\n"
	"echo 'vouch: restored the unlogged relations of the clean shutdown' "
	">&2\n"
	"echo \"$history\" >" KEPT "\n"
	"rm -r " HOME "\n"
	"exit 0\n";

#define PATH_OF(config, name, path)                                            \
	VOUCH_PG_JOIN(path, (config)->pgdata, "/" name)

static int control_read(const struct vouch_config *config, const char *name,
			struct control_file *file)
{
	const struct vouch_pg_major *major;
	size_t length;

	return vouch__pg_file_read(config, name, file->bytes,
				   sizeof(file->bytes), &length,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       length == sizeof(file->bytes) &&
	       vouch__pg_major_read(config, &major, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       vouch__pg_control_decode(file->bytes, length, major,
					&file->fields,
					VOUCH_IGNORED) == VOUCH_OK;
}

/* Writes in place. PostgreSQL relies on a write within one sector being atomic,
 * and updates pg_control in the same way. */
static int bytes_write(const struct vouch_config *config, const char *name,
		       const void *bytes, size_t length)
{
	char path[PATH_ROOM];
	VOUCH_OWNED_FD(fd) = -1;

	if (!VOUCH_FITS(path, "%s/%s", config->pgdata, name))
		return ENAMETOOLONG;
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return errno;
	errno = ENOSPC; /* a short write sets none */
	return write(fd, bytes, length) == (ssize_t)length && fsync(fd) == 0
		       ? 0
		       : errno;
}

/* Returns the LSN behind the checkpoint record, or 0. */
static uint64_t checkpoint_end(const struct vouch_config *config,
			       const struct vouch_pg_control *control)
{
	struct vouch_pg_record record;

	return vouch__pg_checkpoint_read(config, control,
					 control->checkpoint_timeline, &record,
					 NULL) == VOUCH_OK
		       ? record.end
		       : 0;
}

static int is_same_between(const struct control_file *one,
			   const struct control_file *other, size_t from,
			   size_t to)
{
	return memcmp(one->bytes + from, other->bytes + from, to - from) == 0;
}

/* A standby without new WAL changes only the state, the time and the minimum
 * recovery point. pg_rewind, pg_resetwal and pg_checksums change more. */
static int is_unchanged(const struct vouch_config *config,
			const struct control_file *saved)
{
	const struct vouch_pg_major *major = saved->fields.major;
	const uint64_t end = checkpoint_end(config, &saved->fields);
	struct vouch_directory directory;
	struct control_file now;

	return saved->fields.state == VOUCH_PG_SHUT_DOWN && end != 0 &&
	       control_read(config, CONTROL, &now) &&
	       now.fields.state != VOUCH_PG_IN_PRODUCTION &&
	       now.fields.state != VOUCH_PG_SHUTTING_DOWN &&
	       now.fields.min_recovery_point <= end &&
	       is_same_between(saved, &now, 0, AT_STATE) &&
	       is_same_between(saved, &now, AT_CHECKPOINT,
			       major->min_recovery_at) &&
	       is_same_between(saved, &now,
			       major->min_recovery_at + MIN_RECOVERY_SIZE,
			       major->checksum_at) &&
	       vouch__pg_directory_observe(config, &directory, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       directory.timeline == saved->fields.checkpoint_timeline &&
	       directory.log_end == end;
}

static int flag_remove(const char *path)
{
	return unlink(path) == 0 || errno == ENOENT ? 0 : errno;
}

/* Leaves the reset to the server again. The files stay held. */
static int preparation_undo(const struct vouch_config *config)
{
	char path[PATH_ROOM];
	int failure = flag_remove(PATH_OF(config, PREPARED, path));

	if (failure != 0 || vouch__pg_file_is_missing(config, HIDING))
		return failure;
	failure = flag_remove(PATH_OF(config, HIDDEN, path));
	if (failure == 0)
		failure = vouch__pg_init_forks_return(config);
	return failure ? failure : flag_remove(PATH_OF(config, HIDING, path));
}

void vouch__pg_unlogged_cancel(const struct vouch_config *config)
{
	const int failure = preparation_undo(config);

	if (failure != 0)
		vouch__log(LOG_WARNING,
			   "could not put back the initialization forks of the "
			   "unlogged relations in %s: %s",
			   config->pgdata, strerror(failure));
}

static int all_remove(const struct vouch_config *config, int patience_ms)
{
	char saved[PATH_ROOM], expired[PATH_ROOM], home[PATH_ROOM];
	int failure = preparation_undo(config);

	if (failure != 0)
		return failure;
	if (rename(PATH_OF(config, SAVED, saved),
		   PATH_OF(config, EXPIRED, expired)) != 0 &&
	    (errno != ENOENT ||
	     (rename(PATH_OF(config, BUSY, saved), expired) != 0 &&
	      errno != ENOENT)))
		return errno;
	failure = vouch__folder_sync(PATH_OF(config, HOME, home));
	if (failure == 0)
		failure = vouch__pg_holding_remove(
			config, vouch__deadline_in(patience_ms));
	return failure ? failure : vouch__folder_remove(home);
}

/* pg_control comes last: until it shows "shut down", a start resets all
 * unlogged relations. */
static int put_back(const struct vouch_config *config)
{
	struct control_file saved;
	int failure;

	if (!control_read(config, SAVED, &saved) ||
	    !is_unchanged(config, &saved))
		return 0;
	failure = vouch__pg_holding_link_back(config);
	return failure ? failure
		       : bytes_write(config, CONTROL, saved.bytes,
				     sizeof(saved.bytes));
}

enum vouch_error_code
vouch__pg_unlogged_put_back(const struct vouch_config *config,
			    struct vouch_error *error)
{
	int failure;

	if (!vouch__pg_file_exists(config, HOME))
		return VOUCH_OK;
	if (vouch__pg_runs(config) != VOUCH_NO)
		return vouch__error_set(error, VOUCH_E_STATE,
					"cannot restore the unlogged relations "
					"in %s while PostgreSQL is running",
					config->pgdata);
	failure = put_back(config);
	if (failure == 0)
		failure = all_remove(config, REMOVE_MS);
	return failure == 0
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_IO,
					  "could not restore the unlogged "
					  "relations in %s: %s",
					  config->pgdata, strerror(failure));
}

/* Also replaces the script that another release wrote at the server's start. */
static int script_write(const struct vouch_config *config,
			const struct vouch_pg_control *control)
{
	const uint64_t end = checkpoint_end(config, control);
	char text[sizeof(script) + 64], found[2 * sizeof(text)];

	if (end == 0)
		return ENODATA;
	if (!VOUCH_FITS(text, script, control->major->number,
			control->checkpoint_timeline, VOUCH_LSN(end)))
		return EOVERFLOW;
	if (vouch__pg_text_read(config, SCRIPT, found, sizeof(found),
				VOUCH_IGNORED) == VOUCH_OK &&
	    strstr(found, text))
		return 0;
	return vouch__pg_file_replace(config, SCRIPT, text, VOUCH_IGNORED) ==
			       VOUCH_OK
		       ? 0
		       : EIO;
}

static int record_write(const struct vouch_config *config,
			const struct control_file *control)
{
	char home[PATH_ROOM];
	int failure = script_write(config, &control->fields);

	if (failure == 0)
		failure = bytes_write(config, SAVED, control->bytes,
				      sizeof(control->bytes));
	return failure ? failure
		       : vouch__folder_sync(PATH_OF(config, HOME, home));
}

/* Of a server that was shut down cleanly as a primary. */
static int hold(const struct vouch_config *config,
		const struct control_file *control, size_t *count)
{
	char home[PATH_ROOM];
	int failure = 0;

	if (vouch__pg_file_exists(config, HOME) &&
	    (failure = put_back(config)) == 0)
		failure = all_remove(config, REMOVE_MS);
	if (failure == 0 && mkdir(PATH_OF(config, HOME, home), 0700) != 0)
		failure = errno;
	if (failure == 0)
		failure = vouch__pg_holding_fill(config, count);
	if (failure == 0 && *count > 0)
		failure = vouch__pg_prewarm_prune(config);
	if (failure != 0)
		return failure;
	return *count > 0 ? record_write(config, control)
			  : vouch__folder_remove(home);
}

static void give_up(const struct vouch_config *config, int failure)
{
	vouch__log(LOG_WARNING,
		   "could not preserve the unlogged relations in %s, so "
		   "PostgreSQL will empty them: %s",
		   config->pgdata, strerror(failure));
	(void)all_remove(config, EXPIRE_MS);
}

int vouch__pg_unlogged_hold(const struct vouch_config *config)
{
	struct control_file control;
	size_t count = 0;
	int failure;

	vouch__pg_unlogged_cancel(config);
	if (control_read(config, CONTROL, &control) &&
	    control.fields.state == VOUCH_PG_SHUT_DOWN) {
		failure = hold(config, &control, &count);
		if (failure != 0)
			give_up(config, failure);
		return failure == 0 && count > 0;
	}
	if (!vouch__pg_file_exists(config, HOME))
		return 0;
	if (control_read(config, SAVED, &control) &&
	    is_unchanged(config, &control))
		return 1;
	/* Freeing large files must not delay a crash recovery. */
	(void)all_remove(config, EXPIRE_MS);
	/* The script must run if init forks could not be put back. */
	return vouch__pg_file_exists(config, HIDING);
}

/* While pages are rewritten the copy of pg_control has another name, so that an
 * interruption leaves the relations reset. */
static int pages_renumber(const struct vouch_config *config,
			  struct vouch_deadline deadline)
{
	char saved[PATH_ROOM], busy[PATH_ROOM], home[PATH_ROOM];
	int failure;

	if (rename(PATH_OF(config, SAVED, saved),
		   PATH_OF(config, BUSY, busy)) != 0)
		return errno;
	failure = vouch__folder_sync(PATH_OF(config, HOME, home));
	if (failure == 0)
		failure = vouch__pg_holding_renumber(config, deadline);
	return failure || rename(busy, saved) == 0 ? failure : errno;
}

void vouch__pg_unlogged_prepare_stopped(const struct vouch_config *config,
					struct vouch_deadline deadline)
{
	int failure = pages_renumber(config, deadline);

	if (failure == 0)
		failure = bytes_write(config, PREPARED, "", 0);
	if (failure != 0)
		give_up(config, failure);
}

static int init_forks_hide(const struct vouch_config *config)
{
	char home[PATH_ROOM];
	int failure = bytes_write(config, HIDING, "", 0);

	if (failure == 0)
		failure = vouch__folder_sync(PATH_OF(config, HOME, home));
	return failure ? failure : vouch__pg_init_forks_hide(config);
}

int vouch__pg_unlogged_is_held(const struct vouch_config *config)
{
	return vouch__pg_file_exists(config, SAVED);
}

int vouch__pg_unlogged_were_kept(const struct vouch_config *config,
				 uint32_t timeline)
{
	char wanted[32], found[64], path[PATH_ROOM];

	if (vouch__pg_text_read(config, KEPT, found, sizeof(found),
				VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	/* A file that stays matches no later timeline. */
	(void)unlink(PATH_OF(config, KEPT, path));
	VOUCH_PRINT(wanted, "pg_wal/%08X.history", timeline);
	return vouch__starts_with(found, wanted);
}

void vouch__pg_unlogged_prepare(const struct vouch_config *config,
				uint64_t replayed,
				struct vouch_deadline deadline)
{
	struct control_file saved;
	int failure;

	/* With HIDDEN, the script of an earlier request may be running. */
	if (vouch__pg_file_exists(config, HIDDEN) ||
	    !control_read(config, SAVED, &saved) ||
	    replayed > checkpoint_end(config, &saved.fields))
		return;
	failure = preparation_undo(config);
	if (failure == 0)
		failure = script_write(config, &saved.fields);
	if (failure == 0)
		failure = pages_renumber(config, deadline);
	if (failure == 0)
		failure = init_forks_hide(config);
	if (failure == 0)
		failure = bytes_write(config, PREPARED, "", 0);
	if (failure == 0)
		failure = bytes_write(config, HIDDEN, "", 0);
	if (failure != 0)
		give_up(config, failure);
}

void vouch__pg_unlogged_expire(const struct vouch_config *config,
			       uint32_t timeline, uint64_t position)
{
	struct control_file saved;

	if (!vouch__pg_file_exists(config, HOME))
		return;
	if (vouch__pg_file_exists(config, EXPIRED) ||
	    (control_read(config, SAVED, &saved) &&
	     saved.fields.state == VOUCH_PG_SHUT_DOWN &&
	     (timeline > saved.fields.checkpoint_timeline ||
	      position > saved.fields.checkpoint + CHECKPOINT_MAX)))
		(void)all_remove(config, EXPIRE_MS);
}

/* Quotes for the shell, and for PostgreSQL's placeholders. */
static void quoted_put(FILE *out, const char *text)
{
	(void)fputc('\'', out);
	for (; *text; text++) {
		if (*text == '\'')
			(void)fputs("'\\'", out);
		if (*text == '%')
			(void)fputc('%', out);
		(void)fputc(*text, out);
	}
	(void)fputc('\'', out);
}

/* The administrator's command may contain a password, so it stays off the
 * postmaster's command line. sed replaces its placeholders %% and %r. The
 * command may need the archive, so the promotion waits two seconds at most, and
 * ignores a failure (P6-F3). */
static void configured_put(const struct vouch_config *config, FILE *out)
{
	(void)fputs("; eval \"$(", out);
	quoted_put(out, config->bindir);
	(void)fputs("/postgres -C recovery_end_command -D .", out);
	if (config->config_file[0] != '\0') {
		(void)fputs(" --config_file=", out);
		quoted_put(out, config->config_file);
	}
	(void)fputs(" | sed -z 's/%%%%/\\x01/g;s/%%r/%r/g;s/\\x01/%%/g')\""
		    " & timeout 2 tail -s 0.02 --pid=$! -f /dev/null; true",
		    out);
}

char *vouch__pg_end_command(const struct vouch_config *config)
{
	VOUCH_TEXT_STREAM(out, text);

	(void)fputs("true", out);
	configured_put(config, out);
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_unlogged_command(const struct vouch_config *config,
				 struct vouch_deadline deadline)
{
	char empty[2];
	VOUCH_TEXT_STREAM(out, text);
	(void)fputs("test ! -f " SAVED " || /bin/sh " SCRIPT " || exit 126",
		    out);
	/* Only an empty value fits into that buffer. */
	if (!vouch__pg_configured_text(config, "recovery_end_command", deadline,
				       empty, sizeof(empty)))
		configured_put(config, out);
	return vouch__stream_finish(out, &text);
}
