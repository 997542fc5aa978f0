/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Crash recovery never runs restore_command, but a standby does: before it
 * opens each segment, at its start, and during its promotion. It waits without
 * a limit, shuts down if the program is missing, and switches to any timeline
 * that it finds. So the agent pins this script as restore_command (P6-F3). The
 * script lies in the data directory, where it outlasts a downgrade of vouch.
 */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/wal.h"

enum { PROMOTION_PAUSE_S = 60, START_PAUSE_S = 2 };

/* clang-format off */
static const char body[] =
	"# PostgreSQL runs this script in place of your restore_command.\n"
	"# The script runs your command in the background, so that no start and no\n"
	"# promotion waits for the WAL archive. PostgreSQL repeats its request.\n"
	"file=$1 restartpoint=$3 at=pg_wal/vouch-asked\n"
	"# Timeline history files come from the primary only.\n"
	"case $file in *.*) exit 1 ;; esac\n"
	"for status in done ready; do\n"
	"  [ -e \"pg_wal/$file\" ] && [ -e \"pg_wal/archive_status/$file.$status\" ] &&\n"
	"    exit 1\n"
	"done\n"
	"# A promotion must end, and no standby may pass its switch point.\n"
	"# The pause ends at the file's time, and this process has the current time.\n"
	"[ $at.pause -nt /proc/$$/stat ] && exit 1\n"
	"# The same segment of an older timeline may continue past the switch point.\n"
	"last=\n"
	"[ -e $at.last ] && read -r last <$at.last\n"
	"[ \"${last#????????}\" = \"${file#????????}\" ] && [ \"$file\" \\< \"$last\" ] && exit 1\n"
	"[ \"$last\" = \"$file\" ] || echo \"$file\" >$at.last\n"
	"\n"
	"restore() {\n"
	"  sh -c \"$(printf %s \"$command\" | sed -z \"s/%%/\\x01/g; s/%f/$1/g;\n"
	"    s|%p|$2|g; s/%r/$restartpoint/g; s/\\x01/%/g\")\" 9>&-\n"
	"}\n"
	"# A failure shows that the history file is missing only between two successes.\n"
	"is_own() {\n"
	"  history=${file%????????????????}.history\n"
	"  [ ! -e \"pg_wal/$history\" ] || cmp -s \"pg_wal/$history\" $at.history && return\n"
	"  rm -f $at.history\n"
	"  if ! restore \"$history\" $at.history || [ ! -e $at.history ]; then\n"
	"    rm -f $at.history $at.again; restore \"$file\" $at.again && rm $at.again\n"
	"    return\n"
	"  fi\n"
	"  cmp -s \"pg_wal/$history\" $at.history && return\n"
	"  echo \"vouch: the archived file $file is of a foreign timeline\" >&2 && false\n"
	"}\n"
	"fetch() {\n"
	"  command=$(cd / && configured) && [ -n \"$command\" ] || return\n"
	"  command -v cmp >/dev/null ||\n"
	"    { echo \"vouch: install cmp, which checks archived WAL\" >&2; return; }\n"
	"  rm -f $at.part $at.segment.*\n"
	"  restore \"$file\" $at.part && [ -e $at.part ] || return\n"
	"  if [ \"$(wc -c <$at.part)\" != \"$segment_size\" ]; then\n"
	"    echo \"vouch: the archived file $file has the wrong size\" >&2\n"
	"  elif is_own; then\n"
	"    mv $at.part \"$at.segment.$file\"\n"
	"  fi\n"
	"}\n"
	"words() { od -An -v -tu4 -j $2 -N $3 \"$1\"; }\n"
	"# Succeeds if the local WAL has ended before that offset, the first difference.\n"
	"# A recycled segment has old bytes after its end, so the records are followed.\n"
	"ends_before() {\n"
	"  new=$1 old=pg_wal/$file byte=$2 page=$(($2 / 8192 * 8192))\n"
	"  set -- $(words \"$old\" 16 4) $(words \"$old\" $page 8192)\n"
	"  [ $# = 2049 ] || return\n"
	"  number=${file#????????}\n"
	"  [ $4 = $((0x${number#????????} * segment_size + page)) ] &&\n"
	"    [ $5 = $((0x${number%????????})) ] || return 0\n"
	"  inherited=$1 header=$((page ? 24 : 40)) rest=$((($6 + 7) / 8 * 8))\n"
	"  record=$((page + header + rest))\n"
	"  # A record that began on an earlier page needs an equal header, which\n"
	"  # cannot be compared if it lies in the preceding segment.\n"
	"  if [ $byte -lt $record ]; then\n"
	"    [ $byte -ge $((page + 40)) ] && [ $byte -gt $((2 * inherited + 40)) ]\n"
	"    return\n"
	"  fi\n"
	"  shift $((1 + (header + rest) / 4))\n"
	"  while [ $1 -ge 24 ] && [ $((record + ($1 + 7) / 8 * 8)) -le $byte ]; do\n"
	"    record=$((record + ($1 + 7) / 8 * 8)); shift $((($1 + 7) / 8 * 2))\n"
	"  done\n"
	"  # After an equal checksum, the local record is incomplete. Otherwise its link\n"
	"  # to the preceding record shows whether it is a record at all.\n"
	"  link=$((record + ((record + 8) % 8192 ? 8 : 32)))\n"
	"  [ $byte -ge $((record + 24)) ] || { [ $record != 40 ] &&\n"
	"    [ $(words \"$new\" $record 4) != 0 ] && ! cmp -s -i $link -n 8 \"$new\" \"$old\"; }\n"
	"}\n"
	"# A restored backup may have archived other WAL on the same timeline. So the\n"
	"# archived segment must begin with all local records.\n"
	"continues_local() {\n"
	"  [ -e \"pg_wal/$file\" ] || return 0\n"
	"  found=$(LC_ALL=C cmp \"$1\" \"pg_wal/$file\" 2>&1) && return\n"
	"  case $found in\n"
	"  *\"EOF on pg_wal/$file\"*) return 0 ;;\n"
	"  *differ:*) found=${found%,*} && ends_before \"$1\" $((${found##* } - 1)) && return\n"
	"    echo \"vouch: the archived file $file differs from the local WAL\" >&2 ;;\n"
	"  *) echo \"vouch: could not check the archived file $file: $found\" >&2 ;;\n"
	"  esac\n"
	"  rm \"$1\" && false\n"
	"}\n"
	"# A command that hangs is terminated when the recovery has ended.\n"
	"supervise() {\n"
	"  while sleep 1 && [ -e \"/proc/$1/cwd\" ]; do\n"
	"    [ -e \"/proc/$PPID/cwd\" ] || kill -s KILL -- -$PPID\n"
	"  done\n"
	"}\n"
	"\n"
	"# After a success, the server waits briefly for the next segment.\n"
	"if [ ! -e \"$at.segment.$file\" ]; then\n"
	"  pause=1\n"
	"  [ -e $at.works ] && rm $at.works && pause=0\n"
	"  exec 9>$at.lock\n"
	"  flock -n 9 || exit 1\n"
	"  (sleep $pause && [ -e \"/proc/$PPID/cwd\" ] && fetch) &\n"
	"  exec 9>&-\n"
	"  supervise $! &\n"
	"  [ $pause = 0 ] && flock -w 2 $at.lock true\n"
	"fi\n"
	"[ -e \"$at.segment.$file\" ] && continues_local \"$at.segment.$file\" &&\n"
	"  mv \"$at.segment.$file\" \"$2\" && : >$at.works || exit 1\n";
/* clang-format on */

static void word_put(FILE *out, const char *before, const char *text)
{
	fprintf(out, "%s'", before);
	for (; *text != '\0'; text++)
		if (*text == '\'')
			fputs("'\\''", out);
		else
			fputc(*text, out);
	fputc('\'', out);
}

/* The administrator's command may contain a password, and may change while the
 * server runs. So the script reads that command from the configuration. */
static char *script_make(const struct vouch_config *config,
			 uint32_t segment_size)
{
	VOUCH_TEXT_STREAM(out, text);

	fputs("# Written by vouch before each start; changes here are lost.\n",
	      out);
	word_put(out, "bindir=", config->bindir);
	word_put(out,
		 "\nconfigured() { \"$bindir/postgres\" -C restore_command -D ",
		 config->pgdata);
	if (config->config_file[0] != '\0')
		word_put(out, " --config_file=", config->config_file);
	fprintf(out, "; }\nsegment_size=%u\n\n%s", segment_size, body);
	return vouch__stream_finish(out, &text);
}

/* The file is only advisory, so it is not synced. */
static void pause_set(const struct vouch_config *config, int seconds)
{
	const struct timespec end = { .tv_sec = time(NULL) + seconds };
	char path[VOUCH_PATH_SIZE + 32];
	VOUCH_OWNED_FD(fd) = -1;

	(void)unlink(VOUCH_PG_JOIN(path, config->pgdata,
				   "/pg_wal/vouch-asked.pause"));
	if (seconds > 0 &&
	    vouch__pg_file_exists(config, VOUCH_PG_RESTORE_SCRIPT))
		fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
	if (fd >= 0)
		(void)futimens(fd, (struct timespec[]){ end, end });
}

void vouch__pg_restore_pause(const struct vouch_config *config, int pauses)
{
	pause_set(config, pauses ? PROMOTION_PAUSE_S : 0);
}

void vouch__pg_fetched_remove(const struct vouch_config *config)
{
	char wal[VOUCH_PATH_SIZE + 8], path[2 * VOUCH_PATH_SIZE];

	VOUCH_EACH_ENTRY (entry, VOUCH_PG_JOIN(wal, config->pgdata, "/pg_wal"))
		if (vouch__starts_with(entry->d_name, "vouch-asked.") &&
		    VOUCH_FITS(path, "%s/%s", wal, entry->d_name))
			(void)unlink(path);
}

enum vouch_error_code
vouch__pg_restore_script_write(const struct vouch_config *config,
			       struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + sizeof(VOUCH_PG_RESTORE_SCRIPT)];
	struct vouch_pg_control control;
	VOUCH_OWNED_TEXT(text) = NULL;

	vouch__pg_fetched_remove(config);
	/* The script's search for a new command would delay a promotion. */
	if (!vouch__pg_is_configured(config, "restore_command"))
		pause_set(config, START_PAUSE_S);
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	text = script_make(config, control.segment_size);
	if (!text)
		return VOUCH_NO_MEMORY(error);
	VOUCH_PG_JOIN(path, config->pgdata, "/" VOUCH_PG_RESTORE_SCRIPT);
	return vouch__whole_is(path, text)
		       ? VOUCH_OK
		       : vouch__pg_file_replace(config, VOUCH_PG_RESTORE_SCRIPT,
						text, error);
}
