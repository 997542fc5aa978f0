/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "commands/steps.h"

#include "standby/running_command.h"

struct plan {
	size_t count, changes;
	const struct vouch_step *steps[VOUCH_STEPS_MAX];
	char texts[VOUCH_STEPS_MAX][VOUCH_STEP_TEXT_SIZE];
};

int vouch__step_due(char *text, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	(void)vsnprintf(text, VOUCH_STEP_TEXT_SIZE, format, values);
	va_end(values);
	return 1;
}

static int is_due(const struct vouch_step *step, void *state, char *text)
{
	(void)vouch__step_due(text, "%s", step->text ? step->text : step->name);
	return !step->is_due || step->is_due(state, text);
}

static enum vouch_error_code optional(vouch_step_work *work, void *state)
{
	return work ? work(state) : VOUCH_OK;
}

static enum vouch_error_code plan_make(const struct vouch_step *step,
				       void *state, struct plan *plan,
				       struct vouch_error *error)
{
	plan->count = plan->changes = 0;
	for (; step->name; step++) {
		if (plan->count == VOUCH_STEPS_MAX)
			return vouch__error_set(
				error, VOUCH_E_LIMIT,
				"the command has too many steps");
		if (!is_due(step, state, plan->texts[plan->count]))
			continue;
		plan->steps[plan->count++] = step;
		plan->changes += !step->only_waits;
	}
	return VOUCH_OK;
}

static int plans_are_equal(const struct plan *a, const struct plan *b)
{
	for (size_t i = 0; i < a->count; i++)
		if (a->steps[i] != b->steps[i] ||
		    strcmp(a->texts[i], b->texts[i]) != 0)
			return 0;
	return a->count == b->count;
}

static void plan_show(const struct vouch_steps *steps,
		      const struct vouch_procedure *procedure, void *state,
		      const struct plan *plan)
{
	FILE *out = steps->call->plan;

	if (!out && steps->is_always_shown)
		out = steps->call->terminal;
	if (!out)
		return;
	if (procedure->introduce)
		procedure->introduce(state, out);
	for (size_t i = 0; !steps->is_part && i < plan->count; i++) {
		(void)fprintf(out, "%3zu. ", i + 1);
		vouch__text_write(out, plan->texts[i]);
		(void)fputc('\n', out);
	}
	if (!steps->is_part)
		(void)fputc('\n', out);
	if (steps->impact)
		impact_show(steps->impact, out);
	if (procedure->conclude)
		procedure->conclude(state, out);
}

/* The operator takes time to answer, and the cluster may change meanwhile. */
static enum vouch_error_code
plan_confirm(const struct vouch_steps *steps,
	     const struct vouch_procedure *procedure, void *state,
	     const struct plan *plan)
{
	VOUCH_LOCAL(struct plan, now);

	VOUCH_TRY(procedure->confirm ? procedure->confirm(state)
				     : vouch__call_confirm(steps->call, "yes",
							   steps->error));
	if (steps->impact)
		VOUCH_TRY(impact_confirm(steps->impact, steps->call,
					 steps->error));
	if (steps->call->yes || !procedure->recheck)
		return VOUCH_OK;
	VOUCH_TRY(procedure->recheck(state));
	VOUCH_TRY(plan_make(procedure->steps, state, now, steps->error));
	if (!plans_are_equal(plan, now))
		return vouch__error_set(steps->error, VOUCH_E_STATE,
					"the cluster has changed since the "
					"plan was shown. Run the same command "
					"again");
	return VOUCH_OK;
}

static void done_add(struct vouch_steps *steps, const struct vouch_step *step)
{
	if (!step->only_waits && steps->done_count < VOUCH_STEPS_MAX)
		steps->done[steps->done_count++] = step->name;
}

static enum vouch_error_code step_run(struct vouch_steps *steps,
				      const struct vouch_procedure *procedure,
				      void *state, struct plan *plan, size_t i)
{
	const struct vouch_step *step = plan->steps[i];
	const char *label = step->label ? step->label : step->name;

	VOUCH_TRY(optional(procedure->refresh, state));
	if (procedure->refresh && !is_due(step, state, plan->texts[i]))
		return VOUCH_OK;
	if (!step->only_waits && procedure->changing)
		procedure->changing(state, step);
	if (steps->is_part)
		vouch__call_progress(steps->call, "%s", label);
	else if (plan->changes > 0)
		vouch__call_progress(steps->call, "step %zu of %zu: %s", i + 1,
				     plan->count, label);
	done_add(steps, step);
	return step->run(state);
}

static enum vouch_error_code plan_run(struct vouch_steps *steps,
				      const struct vouch_procedure *procedure,
				      void *state, struct plan *plan)
{
	VOUCH_TRY(optional(procedure->begin, state));
	for (size_t i = 0; i < plan->count; i++)
		VOUCH_TRY(step_run(steps, procedure, state, plan, i));
	return plan->changes > 0 ? optional(procedure->verify, state)
				 : VOUCH_OK;
}

static enum vouch_error_code
procedure_run(struct vouch_steps *steps,
	      const struct vouch_procedure *procedure, void *state)
{
	VOUCH_LOCAL(struct plan, plan);
	const struct vouch_config *config = &steps->call->config;
	const int has_hooks =
		procedure->runs_hooks && steps->call->reports_hooks;
	enum vouch_error_code code;
	uint64_t epoch;

	VOUCH_TRY(plan_make(procedure->steps, state, plan, steps->error));
	if (plan->changes > 0)
		VOUCH_TRY(optional(procedure->prepare, state));
	if (plan->count == 0)
		return VOUCH_OK;
	if (plan->changes > 0)
		plan_show(steps, procedure, state, plan);
	if (steps->call->dry_run) {
		for (size_t i = 0; i < plan->count; i++)
			done_add(steps, plan->steps[i]);
		return VOUCH_OK;
	}
	if (plan->changes > 0 && !steps->is_confirmed)
		VOUCH_TRY(plan_confirm(steps, procedure, state, plan));
	if (steps->is_part)
		return plan_run(steps, procedure, state, plan);
	epoch = has_hooks ? hook_report_begin(steps->call) : 0;
	if (procedure->command)
		vouch__command_publish(config, procedure->command);
	code = plan_run(steps, procedure, state, plan);
	if (procedure->command)
		vouch__command_publish(config, NULL);
	if (has_hooks)
		hook_report_end(steps->call, epoch);
	return code;
}

/* An enclosing command ends last, so the call keeps its steps. */
enum vouch_error_code vouch__steps_run(struct vouch_steps *steps,
				       const struct vouch_procedure *procedure,
				       void *state)
{
	const enum vouch_error_code code =
		procedure_run(steps, procedure, state);

	memcpy(steps->call->steps, steps->done, sizeof(steps->done));
	steps->call->step_count = steps->done_count;
	return code;
}

enum vouch_error_code
vouch__steps_resume_advise(const struct vouch_steps *steps,
			   enum vouch_error_code code, const char *command)
{
	const struct vouch_error why = *steps->error;

	return vouch__error_set(steps->error, code,
				"%.350s. To resume, run on %s: %s", why.text,
				steps->call->config.node, command);
}

struct json_object *vouch__steps_json(const struct vouch_steps *steps)
{
	struct json_object *names = json_object_new_array();

	for (size_t i = 0; names && i < steps->done_count; i++)
		(void)json_object_array_add(
			names, json_object_new_string(steps->done[i]));
	return names;
}
