/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch files lists this node's state files, with their descriptions from the
 * table of state files. */
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "agents/cli/cli.h"
#include "common/json.h"
#include "storage/state_file.h"
#include "storage/state_files.h"

static int is_file(const struct dirent *entry)
{
	return strcmp(entry->d_name, ".") != 0 &&
	       strcmp(entry->d_name, "..") != 0;
}

/* As in the table; what no row names comes last. */
static int row_compare(const struct dirent **a, const struct dirent **b)
{
	int row = (int)vouch__state_file_of((*a)->d_name);
	int other = (int)vouch__state_file_of((*b)->d_name);

	return row != other ? row - other : strcmp((*a)->d_name, (*b)->d_name);
}

static void file_print(const struct cli *cli, const char *name, time_t written,
		       enum vouch_state_file file, struct json_object *list)
{
	const char *purpose = file == VOUCH_FILE_COUNT
				      ? "unknown to this release of vouch"
				      : vouch__state_files[file].purpose;
	struct json_object *json;
	char when[32] = "unknown";
	struct tm at;

	if (cli->json ? gmtime_r(&written, &at) : localtime_r(&written, &at))
		(void)strftime(when, sizeof(when),
			       cli->json ? "%Y-%m-%dT%H:%M:%SZ"
					 : "%Y-%m-%d %H:%M:%S",
			       &at);
	if (!cli->json) {
		(void)printf("%s  ", when);
		vouch__text_write(stdout, name);
		(void)printf("%*s  %s\n",
			     (int)(strlen(name) < 21 ? 21 - strlen(name) : 0),
			     "", purpose);
		return;
	}
	json = json_object_new_object();
	if (vouch__json_put_text(json, "name", name) != VOUCH_OK ||
	    vouch__json_put_text(json, "written", when) != VOUCH_OK ||
	    vouch__json_put_text(json, "purpose", purpose) != VOUCH_OK ||
	    json_object_array_add(list, json) != 0)
		json_object_put(json);
}

/* In JSON the entries belong to the last file, so that each element of the list
 * still names a file. */
static void advisory_entries_print(const struct cli *cli,
				   struct json_object *files)
{
	const size_t count = vouch__json_length(files);
	struct json_object *list = NULL;

	if (cli->json) {
		if (count == 0)
			return;
		list = json_object_new_array();
		if (vouch__json_put(json_object_array_get_idx(files, count - 1),
				    "entries", list) != VOUCH_OK)
			return;
	}
	for (enum vouch_state_file entry = 0; vouch__state_is_advisory(entry);
	     entry++) {
		const uint64_t written =
			vouch__state_written_s(&cli->call.config, entry);
		char name[VOUCH_LINE_LABEL_SIZE];

		VOUCH_PRINT(name, "%s%s", cli->json ? "" : "  ",
			    vouch__state_files[entry].name);
		if (written != 0)
			file_print(cli, name, (time_t)written, entry, list);
	}
}

/* The parameters of the last start are beside the directory. */
static void started_print(const struct cli *cli, struct json_object *list)
{
	char path[VOUCH_PATH_SIZE + 16];
	struct stat status;

	if (VOUCH_FITS(path, "%s.started", cli->call.config.state_dir) &&
	    stat(path, &status) == 0)
		file_print(cli, path, status.st_mtime, VOUCH_FILE_STARTED,
			   list);
}

enum cli_status cmd_files(struct cli *cli, int argc, char **argv)
{
	VOUCH_OWNED_JSON(list) = json_object_new_array();
	struct vouch_error error = { 0 };
	struct dirent **found = NULL;
	struct stat status;
	int directory, count;

	if (argc != 0)
		return cli_usage(cli, "files takes no argument", argv[0]);
	CLI_TRY(cli_configure(cli));
	if (vouch__state_directory_open(&cli->call.config, &directory,
					&error) != VOUCH_OK)
		return cli_fail(cli, &error);
	if (!cli->json)
		(void)printf("%s on %s:\n", cli->call.config.state_dir,
			     cli->call.config.node);
	count = scandir(cli->call.config.state_dir, &found, is_file,
			row_compare);
	if (count < 0)
		(void)vouch__state_failed(&cli->call.config, ".",
					  "cannot be listed", &error);
	for (int i = 0; i < count; i++) {
		const char *name = found[i]->d_name;
		const enum vouch_state_file file = vouch__state_file_of(name);

		if (fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW) ==
		    0) {
			file_print(cli, name, status.st_mtime, file, list);
			if (file == VOUCH_FILE_ADVISORY)
				advisory_entries_print(cli, list);
		}
		free(found[i]);
	}
	free(found);
	(void)close(directory);
	started_print(cli, list);
	if (cli->json)
		(void)printf("%s\n", vouch__json_line_unescaped(list));
	return count < 0 ? cli_fail(cli, &error) : CLI_DONE;
}
