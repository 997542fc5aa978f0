/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A schedule as text. README.md describes the format. */
#include "schedule.h"

static const char *const node_names[] = { "n1",	     "n2",   "n3",
					  "n4",	     "n5",   "primary",
					  "standby", "here", "same" };

/* Returns the next token of the line, or an empty text. */
static const char *token_take(char **line)
{
	const char *token = strtok_r(*line, " \t", line);

	return token ? token : "";
}

static int number_parse(const char *text, int maximum, int *number)
{
	uint64_t value;

	if (!vouch__text_number(text, (uint64_t)maximum, &value))
		return 0;
	*number = (int)value;
	return 1;
}

static int node_parse(const char *text, int node_count, int *node)
{
	for (*node = 0; *node < (int)VOUCH_COUNT(node_names); ++*node)
		if (strcmp(text, node_names[*node]) == 0)
			return *node < node_count || *node >= SIM_NODES_MAX;
	return 0;
}

static int moment_parse(struct step *step, const char *first, char **line)
{
	struct sim_breakpoint *at = &step->breakpoint;

	if (strcmp(first, "after") == 0)
		return number_parse(token_take(line), INT_MAX, &step->after_ms);
	step->when = strcmp(first, "at") == 0 ? WHEN_AT : WHEN_SETTLED;
	if (step->when == WHEN_SETTLED)
		return strcmp(first, "settled") == 0;
	return VOUCH_FITS(at->action, "%s", token_take(line)) &&
	       VOUCH_FITS(at->call, "%s", token_take(line)) &&
	       number_parse(token_take(line), INT_MAX, &at->count) &&
	       at->count > 0;
}

static int argument_parse(struct step *step, const char *text, int node_count)
{
	if (vouch__starts_with(text, "value="))
		return number_parse(strchr(text, '=') + 1, 999,
				    &step->target.value);
	if (vouch__starts_with(text, "for="))
		return step->event->undo &&
		       number_parse(strchr(text, '=') + 1, INT_MAX,
				    &step->lasts_ms);
	return node_parse(text, node_count, &step->target.other);
}

/* This function and the next return NULL, or what is wrong. */
static const char *step_parse(struct schedule *schedule, const char *first,
			      char *line)
{
	struct step *step = &schedule->steps[schedule->step_count];
	const char *token;

	if (schedule->step_count++ == STEPS_MAX)
		return "too many steps";
	if (!moment_parse(step, first, &line))
		return "expected 'after MS', 'settled' or 'at ACTION CALL "
		       "COUNT'";
	token = token_take(&line);
	step->event = event_find(token);
	if (!step->event && strcmp(token, "vouch") != 0)
		return "unknown event; --events lists them";
	if (!node_parse(token_take(&line), schedule->node_count,
			&step->target.node))
		return "unknown node";
	if (!step->event)
		step->command = strdup(line);
	while (step->event && *(token = token_take(&line)))
		if (!argument_parse(step, token, schedule->node_count))
			return "expected a node, value=N, or for=MS after a "
			       "lasting fault";
	return NULL;
}

static const char *line_parse(struct schedule *schedule, char *line)
{
	struct parameter *next =
		&schedule->parameters[schedule->parameter_count];
	const char *first = token_take(&line);

	if (!*first)
		return NULL;
	if (schedule->recovers)
		return "'recover' must be the last line";
	if (strcmp(first, "nodes") == 0) {
		if (!number_parse(token_take(&line), SIM_NODES_MAX,
				  &schedule->node_count) ||
		    schedule->node_count < 2 || schedule->step_count > 0)
			return "expected 2 to 5 nodes, before the first step";
	} else if (strcmp(first, "second-site") == 0) {
		if (!number_parse(token_take(&line), schedule->node_count - 2,
				  &schedule->second_site_count) ||
		    schedule->second_site_count < 2)
			return "each site needs at least two of the nodes";
	} else if (strcmp(first, "seed") == 0) {
		if (!vouch__text_number(token_take(&line), INT64_MAX,
					&schedule->seed))
			return "expected a number";
	} else if (strcmp(first, "set") == 0) {
		if (schedule->parameter_count++ == PARAMETERS_MAX)
			return "too many parameters";
		if (sscanf(line, " %31[^=]=%127[^\n]", next->name,
			   next->value) != 2)
			return "expected NAME=VALUE";
	} else if (strcmp(first, "recover") == 0) {
		schedule->recovers = 1;
	} else {
		return step_parse(schedule, first, line);
	}
	return NULL;
}

int script_read(struct schedule *schedule, const char *path)
{
	FILE *in = fopen(path, "re");
	const char *error = in ? NULL : strerror(errno);
	char line[512];
	int number = 0;

	*schedule = (struct schedule){ .node_count = 3 };
	while (!error && fgets(line, sizeof(line), in)) {
		number++;
		line[strcspn(line, "#\n")] = '\0';
		error = line_parse(schedule, line);
	}
	if (in)
		(void)fclose(in);
	if (error)
		(void)fprintf(stderr, "%s:%d: %s\n", path, number, error);
	return !error;
}

static void step_write(const struct step *step, FILE *out)
{
	if (step->when == WHEN_AT)
		(void)fprintf(out, "at %s %s %d", step->breakpoint.action,
			      step->breakpoint.call, step->breakpoint.count);
	else if (step->when == WHEN_AFTER)
		(void)fprintf(out, "after %d", step->after_ms);
	else
		(void)fputs("settled", out);
	(void)fprintf(out, " %s %s", step->event ? step->event->name : "vouch",
		      node_names[step->target.node]);
	if (step->command)
		(void)fprintf(out, " %s", step->command);
	if (step->target.other)
		(void)fprintf(out, " %s", node_names[step->target.other]);
	if (step->target.value)
		(void)fprintf(out, " value=%d", step->target.value);
	if (step->lasts_ms)
		(void)fprintf(out, " for=%d", step->lasts_ms);
	(void)fputc('\n', out);
}

void script_write(const struct schedule *schedule, FILE *out)
{
	(void)fprintf(out, "seed %" PRIu64 "\nnodes %d\n", schedule->seed,
		      schedule->node_count);
	if (schedule->second_site_count)
		(void)fprintf(out, "second-site %d\n",
			      schedule->second_site_count);
	VOUCH_EACH (parameter, schedule->parameters, schedule->parameter_count)
		(void)fprintf(out, "set %s=%s\n", parameter->name,
			      parameter->value);
	VOUCH_EACH (step, schedule->steps, schedule->step_count)
		step_write(step, out);
	if (schedule->recovers)
		(void)fputs("recover\n", out);
}
