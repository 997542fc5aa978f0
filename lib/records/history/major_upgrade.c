/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/history/major_upgrade.h"

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/privilege.h"
#include "records/authority/cluster_records.h"
#include "records/history/present_history.h"
#include "storage/state_file.h"

enum { READ_MS = 10000 };

#define FIELD(f, key, kind) VOUCH_FIELD(vouch_upgrade, f, key, kind)

static VOUCH_TABLE(shape, vouch_upgrade,
	FIELD(phase, "phase", COUNT),
	FIELD(is_accepted, "accepted", FLAG),
	FIELD(question, "question", NAME),
	FIELD(node, "node", NAME),
	FIELD(epoch, "epoch", U64),
	FIELD(old_end, "old_end", WIDE),
	VOUCH_OPTIONAL(vouch_upgrade, new_end, "new_end", WIDE),
	VOUCH_OPTIONAL(vouch_upgrade, sealed_timeline, "sealed_timeline", U32),
	VOUCH_OPTIONAL(vouch_upgrade, sealed_lsn, "sealed_lsn", WIDE),
	VOUCH_OPTIONAL(vouch_upgrade, sealed_crc, "sealed_crc", U32),
	FIELD(from.pgdata, "from_pgdata", NAME),
	FIELD(from.bindir, "from_bindir", NAME),
	FIELD(from.config_file, "from_config_file", NAME),
	FIELD(from.system_id, "from_system_id", WIDE),
	FIELD(to.pgdata, "to_pgdata", NAME),
	FIELD(to.bindir, "to_bindir", NAME),
	FIELD(to.config_file, "to_config_file", NAME),
	FIELD(to.system_id, "to_system_id", WIDE),
	FIELD(needs.from_major, "from", U32),
	FIELD(needs.to_major, "to", U32),
	FIELD(needs.size_mb, "size_mb", U64),
	FIELD(needs.extensions, "extensions", NAME),
	FIELD(needs.libraries, "libraries", NAME),
	FIELD(needs.superuser, "superuser", NAME),
	FIELD(needs.encoding, "encoding", NAME),
	FIELD(needs.collate, "collate", NAME),
	FIELD(needs.ctype, "ctype", NAME),
	FIELD(needs.segment_mb, "segment_mb", U32),
	FIELD(needs.checksums, "checksums", FLAG),
	VOUCH_OPTIONAL(vouch_upgrade, needs.timeline, "timeline", U32),
	VOUCH_OPTIONAL(vouch_upgrade, needs.slots, "slots", NAME),
);

static VOUCH_TABLE(answer_shape, vouch_upgrade_answer,
	VOUCH_FIELD(vouch_upgrade_answer, question, "question", NAME),
	VOUCH_FIELD(vouch_upgrade_answer, is_good, "good", FLAG),
	VOUCH_FIELD(vouch_upgrade_answer, why, "why", NAME),
	VOUCH_OPTIONAL(vouch_upgrade_answer, kept_epoch, "kept_epoch", U64),
	VOUCH_OPTIONAL(vouch_upgrade_answer, kept_timeline, "kept_timeline",
		       U32),
	VOUCH_OPTIONAL(vouch_upgrade_answer, kept_lsn, "kept_lsn", WIDE),
);

/* The paths become arguments, and lines of a file that root reads. */
static int is_path(const char *path)
{
	for (const char *at = path; *at != '\0'; at++)
		if ((unsigned char)*at < ' ' || *at == '"')
			return 0;
	return path[0] == '/';
}

static int is_place(const struct vouch_version_place *place)
{
	return is_path(place->pgdata) && is_path(place->bindir) &&
	       (place->config_file[0] == '\0' || is_path(place->config_file));
}

static int has_led_to(const struct vouch_upgrade *upgrade, uint64_t system_id)
{
	return upgrade->phase >= VOUCH_UPGRADE_NEW &&
	       vouch__upgrade_used(upgrade)->system_id == system_id;
}

/* Returns true if an upgrade or a revert was interrupted after its claim began.
 */
static int is_switching(const struct vouch_config *config)
{
	VOUCH_LOCAL(struct vouch_new_history_progress, progress);

	return vouch__new_history_progress_read(config, progress,
						VOUCH_IGNORED) == VOUCH_OK &&
	       progress->step >= VOUCH_NEW_HISTORY_CLAIMING &&
	       strcmp(progress->command, VOUCH_NEW_HISTORY_STORED_COMMAND) != 0;
}

/* A later setup numbers its epochs from 1 again. Rule 745 would take its
 * commits for commits from before the upgrade, and a revert would discard them
 * (P6-S1).
 */
static int is_of_former_setup(struct vouch_context *context,
			      const struct vouch_upgrade *copy,
			      const struct vouch_history *own)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	return vouch__granted_read_all(context, vouch__deadline_in(READ_MS),
				       granted, VOUCH_IGNORED) != VOUCH_OK ||
	       granted->cluster != VOUCH_OK ||
	       (granted->present.id != own->id &&
		granted->present.first_epoch <= copy->epoch);
}

static int is_confirmed(const struct vouch_config *config,
			const struct vouch_upgrade *copy)
{
	VOUCH_LOCAL(struct vouch_upgrade, roots);
	VOUCH_OWNED_TEXT(text) = NULL;
	char path[VOUCH_PATH_SIZE];

	if (VOUCH_FITS(path, VOUCH_UPGRADE_ROOT_COPY, config->name))
		text = vouch__saved_text_read(path, VOUCH_IGNORED);
	return text && strchr(text, '{') &&
	       vouch__shape_parse(&shape, strchr(text, '{'), roots,
				  VOUCH_IGNORED) == VOUCH_OK &&
	       memcmp(&roots->from, &copy->from, sizeof(copy->from)) == 0 &&
	       memcmp(&roots->to, &copy->to, sizeof(copy->to)) == 0;
}

/* An older CIB lacks the upgrade that began the present history, or the one
 * that this node has not finished. Returns false if a damaged copy may be of
 * such an upgrade. */
static int copy_prefer(struct vouch_context *context,
		       struct vouch_upgrade *upgrade)
{
	struct vouch_upgrade copy;
	struct vouch_history own;
	const enum vouch_error_code code =
		vouch__state_load(context->config, VOUCH_FILE_UPGRADE, &shape,
				  &copy, VOUCH_IGNORED);

	if (code == VOUCH_E_NOT_FOUND ||
	    (code == VOUCH_OK && upgrade->epoch >= copy.epoch &&
	     upgrade->phase > copy.phase))
		return 1;
	vouch__history_own(context, &own);
	if (code != VOUCH_OK)
		return has_led_to(upgrade, own.system_id);
	if (((has_led_to(&copy, own.system_id) &&
	      !has_led_to(upgrade, own.system_id)) ||
	     (upgrade->phase == VOUCH_UPGRADE_NONE &&
	      is_switching(context->config))) &&
	    !is_of_former_setup(context, &copy, &own)) {
		*upgrade = copy;
		upgrade->is_unconfirmed = !is_confirmed(context->config, &copy);
	}
	return 1;
}

static enum vouch_error_code root_write(void *file, struct vouch_error *error)
{
	return vouch__whole_write(file, error);
}

enum vouch_error_code vouch__upgrade_copy(const struct vouch_config *config,
					  const struct vouch_upgrade *upgrade,
					  struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE], text[VOUCH_NAMED_SIZE];
	struct vouch_whole_file file = { .path = path,
					 .text = text,
					 .mode = 0644 };

	if (upgrade->is_accepted)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, error, VOUCH_UPGRADE_ROOT_COPY,
			      config->name));
	VOUCH_TRY(
		vouch__shape_write(&shape, upgrade, text, sizeof(text), error));
	VOUCH_TRY(vouch__privilege_borrow(config, root_write, &file, error));
	return vouch__state_store(config, VOUCH_FILE_UPGRADE, &shape, upgrade,
				  error);
}

enum vouch_error_code vouch__upgrade_read(struct vouch_context *context,
					  struct vouch_upgrade *upgrade,
					  struct vouch_error *error)
{
	enum vouch_error_code code =
		vouch__named_load(context, "upgrade", &shape, upgrade, error);

	if (code == VOUCH_OK && !copy_prefer(context, upgrade))
		code = vouch__error_set(
			error, VOUCH_E_CORRUPT,
			"the CIB may lack the last major upgrade, and this "
			"node's record is damaged. If no older CIB was pushed "
			"since that upgrade, run: rm %.200s/upgrade",
			context->config->state_dir);
	if (upgrade->phase == VOUCH_UPGRADE_NONE ||
	    (upgrade->phase <= VOUCH_UPGRADE_BACK && is_place(&upgrade->from) &&
	     is_place(&upgrade->to)))
		return code;
	memset(upgrade, 0, sizeof(*upgrade));
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the record vouch-%s-upgrade in the CIB is "
				"invalid",
				context->config->name);
}

enum vouch_error_code vouch__upgrade_write(struct vouch_context *context,
					   const struct vouch_upgrade *upgrade,
					   struct vouch_error *error)
{
	return vouch__named_store(context, "upgrade", &shape, upgrade, error);
}

enum vouch_error_code
vouch__upgrade_answer_read(struct vouch_context *context, const char *node,
			   struct vouch_upgrade_answer *answer,
			   struct vouch_error *error)
{
	char name[2 * VOUCH_NAME_SIZE];

	memset(answer, 0, sizeof(*answer));
	VOUCH_TRY(VOUCH_BUILD(name, error, "upgrade-on-%s", node));
	return vouch__named_load(context, name, &answer_shape, answer, error);
}

enum vouch_error_code
vouch__upgrade_answer_write(struct vouch_context *context, const char *node,
			    const struct vouch_upgrade_answer *answer,
			    struct vouch_error *error)
{
	char name[2 * VOUCH_NAME_SIZE];

	VOUCH_TRY(VOUCH_BUILD(name, error, "upgrade-on-%s", node));
	return vouch__named_store(context, name, &answer_shape, answer, error);
}

const struct vouch_version_place *
vouch__upgrade_used(const struct vouch_upgrade *upgrade)
{
	return upgrade->phase == VOUCH_UPGRADE_NEW ? &upgrade->to
						   : &upgrade->from;
}

const struct vouch_version_place *
vouch__upgrade_kept(const struct vouch_upgrade *upgrade)
{
	return upgrade->phase == VOUCH_UPGRADE_NEW ? &upgrade->from
						   : &upgrade->to;
}

void vouch__place_put(const struct vouch_version_place *place,
		      struct vouch_config *config)
{
	memcpy(config->pgdata, place->pgdata, VOUCH_PATH_SIZE);
	memcpy(config->bindir, place->bindir, VOUCH_PATH_SIZE);
	memcpy(config->config_file, place->config_file, VOUCH_PATH_SIZE);
}

void vouch__upgrade_job(const struct vouch_upgrade *upgrade,
			const struct vouch_config *config,
			struct vouch_deadline deadline,
			struct vouch_upgrade_job *job)
{
	job->from = job->to = *config;
	vouch__place_put(&upgrade->from, &job->from);
	vouch__place_put(&upgrade->to, &job->to);
	job->needs = upgrade->needs;
	job->deadline = deadline;
}

enum vouch_error_code vouch__upgrade_kept_remove(
	struct vouch_context *context, const struct vouch_upgrade *upgrade,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, there);
	const struct vouch_version_place *kept = vouch__upgrade_kept(upgrade);

	*there = *context->config;
	if (strcmp(there->pgdata, vouch__upgrade_used(upgrade)->pgdata) != 0 ||
	    context->engine->runs(there) != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_STATE,
					"no server is running in %s on %s "
					"(P6-S1)",
					vouch__upgrade_used(upgrade)->pgdata,
					there->node);
	VOUCH_TRY(vouch__state_forget(context->config, VOUCH_FILE_UPGRADE,
				      error));
	vouch__place_put(kept, there);
	return context->engine->upgrade_remove(
		there, kept->system_id,
		kept == &upgrade->to ? upgrade->from.pgdata : NULL, deadline,
		error);
}

/* --- a file of parameters --- */

struct rewriting {
	const struct vouch_version_place *place;
	const char *path;
	const struct vouch_config *before; /* from the file, or NULL */
};

static int is_of_place(const char *line)
{
	VOUCH_OWNED_TEXT(copy) = strdup(line);
	struct vouch_saved_line read;

	return copy &&
	       vouch__saved_line_read(copy, 1, &read, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       read.key &&
	       vouch__is_one_of(read.key,
				VOUCH_LIST("pgdata", "bindir", "config_file"));
}

/* The three stand where the first of them stood. */
static void lines_write(FILE *out, char *text,
			const struct vouch_version_place *place)
{
	int is_written = 0;

	while (text && text[0] != '\0') {
		const char *line = strsep(&text, "\n");

		if (!is_of_place(line)) {
			(void)fprintf(out, "%s\n", line);
			if (text && text[0] != '\0')
				continue;
		}
		if (is_written++)
			continue;
		(void)fprintf(out, "pgdata=\"%s\"\nbindir=\"%s\"\n",
			      place->pgdata, place->bindir);
		if (place->config_file[0] != '\0')
			(void)fprintf(out, "config_file=\"%s\"\n",
				      place->config_file);
	}
}

/* The file keeps its owner and mode. */
static enum vouch_error_code file_rewrite(const struct rewriting *it,
					  struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(before) = vouch__saved_text_read(it->path, error);
	VOUCH_OWNED_TEXT(after) = NULL;
	char path[PATH_MAX];
	size_t size;
	FILE *out;

	if (!before)
		return access(it->path, F_OK) && errno == ENOENT ? VOUCH_OK
								 : error->code;
	if ((out = open_memstream(&after, &size)) != NULL)
		lines_write(out, before, it->place);
	if (!out || fclose(out) != 0 || !realpath(it->path, path))
		return VOUCH_NO_MEMORY(error);
	return vouch__whole_write(
		&(struct vouch_whole_file){ .path = path, .text = after },
		error);
}

/* The service comes first, so that an interrupted change is repeated. Its
 * failure must not keep the database down. */
static enum vouch_error_code place_change(void *data, struct vouch_error *error)
{
	const struct rewriting *it = data;
	VOUCH_LOCAL(struct vouch_config, after);
	struct vouch_error why = { 0 };

	vouch__place_put(it->place, after);
	if (it->before && vouch__engine_of(it->before)
					  ->service_move("", it->before, after,
							 &why) != VOUCH_OK)
		vouch__log(LOG_WARNING,
			   "could not update PostgreSQL's systemd service: %s",
			   why.text);
	return file_rewrite(data, error);
}

enum vouch_error_code
vouch__place_write(const struct vouch_version_place *place,
		   const struct vouch_config *config, const char *path,
		   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, read);
	struct rewriting it = { place, path, NULL };

	if (vouch__config_from_file(read, path, config->node, error) ==
	    VOUCH_OK)
		it.before = read;
	if (it.before && strcmp(read->pgdata, place->pgdata) == 0 &&
	    strcmp(read->bindir, place->bindir) == 0 &&
	    strcmp(read->config_file, place->config_file) == 0)
		return VOUCH_OK;
	return vouch__privilege_borrow(config, place_change, &it, error);
}
