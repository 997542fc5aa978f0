/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * vouch-promote makes one complete attempt to promote this node, or with
 * --dry-run only decides. It serves anything that can run a program. It uses
 * only the public interface, and builds outside of this tree:
 *
 *   cc main.c $(pkg-config --cflags --libs vouch) -o vouch-promote
 */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <vouch.h>

#define PROGRAM "vouch-promote"
#ifndef VOUCH_SYSCONFDIR
#define VOUCH_SYSCONFDIR "vouch's directory"
#endif

/* The exit codes. GO_ON is none. */
enum status { GO_ON = -1, DONE, VETOED, USAGE, FAILED };

static const char help[] =
	"usage: vouch-promote [OPTIONS]\n"
	"\n"
	"Promote this node, if that is proven safe.\n"
	"\n"
	"Otherwise the promotion is vetoed. The program prints "
	"the verdict as JSON on\n"
	"standard output, and the explanation on standard error. "
	"It never retries a\n"
	"promotion.\n"
	"\n"
	"Options:\n"
	"\n"
	"  --reason=TEXT       reason for the request, which is recorded\n"
	"  --assert-down=NODE  declare that NODE is powered off; "
	"may be repeated. This\n"
	"                      operator override replaces only "
	"the fencing of NODE, and\n"
	"                      only for this attempt. It is "
	"recorded, and requires\n"
	"                      --reason.\n"
	"  --dry-run           only decide; change nothing\n"
	"  --output-as=text|json\n"
	"                      output format\n"
	"  --config=FILE       configuration file (default: the "
	"only one in " VOUCH_SYSCONFDIR ")\n"
	"  --cluster=pacemaker|none\n"
	"                      cluster manager (default: as configured)\n"
	"  --node=NODE         name of this node (default: the host name)\n"
	"  --timeout=SECONDS   timeout for the whole command (default: 30)\n"
	"  -q, --quiet         do not print progress messages\n"
	"  -h, --help          show this help\n"
	"  -V, --version       show the version\n"
	"\n"
	"Example:\n"
	"\n"
	"    vouch-promote --cluster=none --assert-down=n1 "
	"--reason=\"n1 has no power\"\n"
	"\n"
	"Exit codes:\n"
	"\n"
	"    0  this node was promoted, or would be with --dry-run\n"
	"    1  vetoed; this node remains a standby\n"
	"    2  usage error; nothing was changed\n"
	"    3  could not decide or could not finish; never "
	"permits a promotion\n";

/* --- the command line --- */

enum { CONFIG = 256, FOR_OPEN, FOR_REQUEST, DRY_RUN, OUTPUT_AS };

static const struct option known[] = {
	{ "reason", required_argument, NULL, FOR_REQUEST },
	{ "assert-down", required_argument, NULL, FOR_REQUEST },
	{ "dry-run", no_argument, NULL, DRY_RUN },
	{ "output-as", required_argument, NULL, OUTPUT_AS },
	{ "config", required_argument, NULL, CONFIG },
	{ "cluster", required_argument, NULL, FOR_OPEN },
	{ "node", required_argument, NULL, FOR_OPEN },
	{ "timeout", required_argument, NULL, FOR_REQUEST },
	{ "quiet", no_argument, NULL, 'q' },
	{ "help", no_argument, NULL, 'h' },
	{ "version", no_argument, NULL, 'V' },
	{ NULL, 0, NULL, 0 },
};

struct hook {
	const char *config;
	/* The library checks these options. Each list ends with NULL. */
	char **for_open;
	char **for_request;
	int dry_run, json, quiet;
};

/* Prints what was typed without the bytes that a terminal might obey. */
static enum status usage(const char *before, const char *typed, size_t length,
			 const char *after)
{
	(void)fprintf(stderr, PROGRAM ": %s", before);
	for (size_t i = 0; i < length && i < 500 && typed[i]; i++)
		(void)fputc(typed[i] >= ' ' && typed[i] <= '~' ? typed[i] : '?',
			    stderr);
	(void)fprintf(stderr, "%s; see '" PROGRAM " --help'\n", after);
	return USAGE;
}

static enum status memory_lack(void)
{
	(void)fputs(PROGRAM ": out of memory\n", stderr);
	return FAILED;
}

static enum status option_add(char **list, const char *name, const char *value)
{
	const size_t size = strlen(name) + strlen(value) + sizeof("--=");

	while (*list)
		list++;
	*list = malloc(size);
	if (!*list)
		return memory_lack();
	(void)snprintf(*list, size, "--%s=%s", name, value);
	return GO_ON;
}

static enum status format_take(struct hook *hook, const char *format)
{
	hook->json = strcmp(format, "json") == 0;
	if (hook->json || strcmp(format, "text") == 0)
		return GO_ON;
	return usage("--output-as must be text or json, but is: ", format,
		     strlen(format), "");
}

static enum status option_refuse(int found, const char *typed)
{
	const char letter[] = { '-', (char)optopt, '\0' };

	if (found == ':')
		return usage("'", typed, strlen(typed), "' requires a value");
	if (optopt == 0)
		return usage("there is no option ", typed, strcspn(typed, "="),
			     "");
	/* A known letter is refused only in its long form, with a value. */
	if (optopt < CONFIG && !strchr("qhV", optopt))
		typed = letter;
	return usage("'", typed, strlen(typed), "' is not a valid option");
}

static enum status option_take(struct hook *hook, int found, const char *name,
			       const char *typed)
{
	switch (found) {
	case CONFIG:
		hook->config = optarg;
		return GO_ON;
	case FOR_OPEN:
		/* No node's name begins with a hyphen, so this is an option. */
		if (optarg == typed && optarg[0] == '-')
			return usage("'--", name, strlen(name),
				     "' requires a value");
		return option_add(hook->for_open, name, optarg);
	case FOR_REQUEST:
		return option_add(hook->for_request, name, optarg);
	case DRY_RUN:
		hook->dry_run = 1;
		return GO_ON;
	case OUTPUT_AS:
		return format_take(hook, optarg);
	case 'q':
		hook->quiet = 1;
		return GO_ON;
	case 'h':
		(void)fputs(help, stdout);
		return DONE;
	case 'V':
		(void)printf(PROGRAM " %s\n", vouch_version());
		return DONE;
	default:
		return option_refuse(found, typed);
	}
}

static enum status options_read(struct hook *hook, int argc, char **argv)
{
	enum status status = GO_ON;
	int found, row = 0;

	opterr = 0;
	while (status == GO_ON &&
	       (found = getopt_long(argc, argv, ":qhV", known, &row)) != -1)
		status = option_take(hook, found, known[row].name,
				     argv[optind - 1]);
	if (status == GO_ON && optind < argc)
		return usage("unexpected argument '", argv[optind],
			     strlen(argv[optind]), "'");
	return status;
}

/* --- the answer --- */

static void progress_write(void *data, const char *text)
{
	(void)data;
	(void)fprintf(stderr, "vouch: %s\n", text);
}

/* Returns true if the result has the field, and unless `value` is NULL, has
 * that value in it. */
static int has_field(const char *result, const char *name, const char *value)
{
	char *text = vouch_field(result, name);
	const int has = text && (!value || strcmp(text, value) == 0);

	vouch_text_free(text);
	return has;
}

static int field_write(const char *result, const char *name, FILE *out)
{
	char *text = vouch_field(result, name);
	const int is_written = text && fputs(text, out) >= 0;

	vouch_text_free(text);
	return is_written;
}

static enum status error_write(const struct hook *hook,
			       const struct vouch_error *error)
{
	const int is_usage = error->code == VOUCH_E_ARGUMENT ||
			     error->code == VOUCH_E_CONFIG;
	char *json = hook->json ? vouch_error_document(
					  error, !hook->dry_run && !is_usage)
				: NULL;

	if (json)
		(void)fputs(json, stderr);
	else
		(void)fprintf(stderr, PROGRAM ": %s\n", error->text);
	vouch_text_free(json);
	return is_usage ? USAGE : FAILED;
}

/* Prints why no attempt was begun. */
static enum status refusal_write(const struct hook *hook, const char *result,
				 const struct vouch_error *error)
{
	if (field_write(result, "explanation", stderr))
		return USAGE;
	if (error->code == VOUCH_E_ARGUMENT)
		return usage(error->text, "", 0, "");
	return error_write(hook, error);
}

static enum status open_failure_write(const struct hook *hook,
				      const struct vouch_error *error)
{
	if (hook->config || (error->code != VOUCH_E_NOT_FOUND &&
			     error->code != VOUCH_E_CONFLICT))
		return refusal_write(hook, NULL, error);
	(void)fprintf(stderr, PROGRAM ": %s\n", error->text);
	if (error->code == VOUCH_E_NOT_FOUND)
		(void)fputs("To set up a new cluster, run on the node that has "
			    "the database: vouch setup\n"
			    "To add this node to a cluster, run here the "
			    "command that vouch setup has printed.\n",
			    stderr);
	return USAGE;
}

/* People get the explanation, and programs get the verdict. */
static enum status result_write(const struct hook *hook, const char *result,
				enum status status)
{
	const int is_attempt = has_field(result, "request", NULL);
	char *warning = vouch_field(result, "warning");
	int is_written;

	if (warning)
		progress_write(NULL, warning);
	vouch_text_free(warning);
	(void)field_write(result,
			  hook->json && is_attempt ? "report" : "explanation",
			  stderr);
	is_written = field_write(result, "report", stdout);
	if (status == DONE && is_attempt && !hook->dry_run && !hook->quiet &&
	    has_field(result, "manager", "none"))
		(void)fputs(PROGRAM
			    ": each standby connects to the new primary at its "
			    "next 'vouch monitor'. Commits block until enough "
			    "standbys are connected.\n",
			    stderr);
	if (fflush(stdout) == 0 && !ferror(stdout) &&
	    (is_written || status != DONE))
		return status;
	(void)fputs(PROGRAM ": could not write the verdict to standard output\n",
		    stderr);
	/* A promotion has happened even if nobody reads of it. A check has not. */
	return status == DONE && (hook->dry_run || !is_attempt) ? FAILED : status;
}

static enum status attempt(const struct hook *hook)
{
	struct vouch_error error = { VOUCH_OK, "" };
	struct vouch_database *database;
	enum vouch_error_code code;
	enum status status;
	char *result;

	if (vouch_open(hook->config, (const char *const *)hook->for_open,
		       &database, &error) != VOUCH_OK)
		return open_failure_write(hook, &error);
	vouch_dedicate_process(database, PROGRAM);
	if (!hook->quiet)
		vouch_set_progress(database, progress_write, NULL);
	code = (hook->dry_run ? vouch_check : vouch_promote)(
		database, (const char *const *)hook->for_request, &result,
		&error);
	if (code == VOUCH_OK) {
		status = has_field(result, "decision", "veto") ? VETOED : FAILED;
		status = result_write(hook, result,
				      vouch_permits(result) ? DONE : status);
	} else if (has_field(result, "request", NULL)) {
		(void)error_write(hook, &error);
		status = result_write(hook, result, FAILED);
	} else {
		status = refusal_write(hook, result, &error);
	}
	vouch_text_free(result);
	vouch_close(database);
	return status;
}

static void list_free(char **list)
{
	for (size_t i = 0; list && list[i]; i++)
		free(list[i]);
	free(list);
}

int main(int argc, char **argv)
{
	struct hook hook = {
		.for_open = calloc((size_t)argc + 1, sizeof(char *)),
		.for_request = calloc((size_t)argc + 1, sizeof(char *)),
	};
	enum status status = hook.for_open && hook.for_request
				     ? options_read(&hook, argc, argv)
				     : memory_lack();

	if (status == GO_ON)
		status = attempt(&hook);
	list_free(hook.for_open);
	list_free(hook.for_request);
	return (int)status;
}
