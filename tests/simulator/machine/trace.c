/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The trace. The system log and the processes' output become its details. */
#include "common/log_line.h"
#include "invariants/invariants.h"
#include "log/log.h"
#include "machine/internal.h"

#define REASON_PREFIX "ocf-exit-reason:"

int sim_trace_level;
FILE *sim_output;

void sim_print(int node, const char *format, ...)
{
	const int number = errno;
	va_list values;

	(void)fprintf(sim_output, "%8.3f %-2s ", (double)sim_now() / 1000,
		      node == SIM_NO_NODE ? "" : sim_nodes[node].name);
	va_start(values, format);
	(void)vfprintf(sim_output, format, values);
	va_end(values);
	(void)fputc('\n', sim_output);
	errno = number;
}

static void line_finish(void)
{
	self->line[self->line_length] = '\0';
	self->line_length = 0;
	if (vouch__starts_with(self->line, REASON_PREFIX))
		(void)strcpy(self->reason, self->line + strlen(REASON_PREFIX));
	else if (self->line[0])
		sim_detail(sim_here(), "%s[%d]> %s", self->action, self->pid,
			   self->line);
}

static ssize_t output_write(void *cookie, const char *data, size_t size)
{
	(void)cookie;
	if (!self)
		return (ssize_t)fwrite(data, 1, size, sim_output);
	VOUCH_EACH (byte, data, size) {
		if (*byte == '\n')
			line_finish();
		else if (self->line_length < LINE_SIZE - 1)
			self->line[self->line_length++] = *byte;
	}
	return (ssize_t)size;
}

void output_capture(void)
{
	stdout = stderr = fopencookie(
		NULL, "w", (cookie_io_functions_t){ .write = output_write });
	(void)setvbuf(stdout, NULL, _IONBF, 0);
}

SIM_REPLACE(void, vouch__log_line)
(const char *function, const char *file, int line, int priority,
 const char *format, ...)
{
	char text[2048];
	va_list values;

	(void)function;
	(void)file;
	(void)line;
	if (!self || sim_trace_level < (priority == LOG_DEBUG ? 3 : 2))
		return;
	va_start(values, format);
	(void)vsnprintf(text, sizeof(text), format, values);
	va_end(values);
	sim_print(sim_here(), "%s[%d]: %s", self->action, self->pid, text);
}

/* The blackbox is libqb's shared memory, and the trace has its lines. */
SIM_REPLACE(void, vouch__log_blackbox)(const struct vouch_config *config)
{
	(void)config;
}

SIM_REPLACE(void, vouch__event_emit)
(const struct vouch_config *config, const struct vouch_event *event)
{
	sim_on_event(sim_here(), event);
	invariants_event(event);
	__real_vouch__event_emit(config, event);
}
