/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file talks to systemd. Like systemctl it uses systemd's own socket, so
 * that it does not depend on the D-Bus daemon. */
#include "engines/postgresql/service/systemd.h"

#include "common/os/parent_link.h"
#include "common/privilege.h"

#define SYSTEMD "org.freedesktop.systemd1"
#define OBJECTS "/org/freedesktop/systemd1"

enum { CONNECT_MS = 2000 };

int vouch__has_systemd(void)
{
	return access("/run/systemd/system", F_OK) == 0;
}

static uint64_t left_us(const struct vouch_systemd *systemd)
{
	return 1000 * (uint64_t)vouch__deadline_left_ms(systemd->deadline);
}

static int succeeded(struct vouch_systemd *systemd, int result,
		     const char *message)
{
	if (result < 0)
		(void)vouch__error_set(&systemd->error, VOUCH_E_IO, "%s",
				       message ? message : strerror(-result));
	return result >= 0;
}

int vouch__systemd_open(struct vouch_systemd *systemd, int timeout_ms)
{
	int result;

	*systemd = (struct vouch_systemd){ .deadline = vouch__deadline_in(
						   timeout_ms) };
	/* This is the newest function that vouch needs: systemd 237 has it. */
	if (!vouch__library_function(VOUCH_LIBSYSTEMD, "sd_bus_is_ready",
				     &systemd->error))
		return 0;
	result = BUS(new)(&systemd->bus);
	if (result >= 0)
		result = BUS(set_address)(systemd->bus,
					  "unix:path=/run/systemd/private");
	if (result >= 0)
		result = BUS(start)(systemd->bus);
	/* The timeout of a call would not cover the authentication. */
	while (result >= 0 && BUS(is_ready)(systemd->bus) <= 0) {
		result = left_us(systemd) > 0 ? BUS(process)(systemd->bus, NULL)
					      : -ETIMEDOUT;
		if (result == 0)
			result = BUS(wait)(systemd->bus, left_us(systemd));
	}
	return succeeded(systemd, result, NULL);
}

void vouch__systemd_close(struct vouch_systemd *systemd)
{
	if (!systemd->bus)
		return;
	BUS(close)(systemd->bus);
	systemd->bus = BUS(unref)(systemd->bus);
}

sd_bus_message *vouch__systemd_request(struct vouch_systemd *systemd,
				       const char *method, const char *types,
				       ...)
{
	sd_bus_message *request = NULL;
	int result = BUS(message_new_method_call)(systemd->bus, &request,
						  SYSTEMD, OBJECTS,
						  SYSTEMD ".Manager", method);
	va_list values;

	va_start(values, types);
	if (result >= 0)
		result = BUS(message_appendv)(request, types, values);
	va_end(values);
	return succeeded(systemd, result, NULL) ? request
						: BUS(message_unref)(request);
}

static int exchange(struct vouch_systemd *systemd, sd_bus_message *request,
		    sd_bus_message **reply)
{
	const uint64_t left = left_us(systemd);
	sd_bus_error refusal = { 0 };
	const int result = left > 0 ? BUS(call)(systemd->bus, request, left,
						&refusal, reply)
				    : -ETIMEDOUT;
	const int is_done = succeeded(systemd, result, refusal.message);

	BUS(error_free)(&refusal);
	return is_done;
}

int vouch__systemd_call(struct vouch_systemd *systemd, sd_bus_message *request)
{
	const int is_done = request && exchange(systemd, request, NULL);

	(void)BUS(message_unref)(request);
	return is_done;
}

sd_bus_message *vouch__systemd_properties(struct vouch_systemd *systemd,
					  const char *service)
{
	sd_bus_message *request = NULL, *reply = NULL;
	char unit[VOUCH_TEXT_SIZE], *path = NULL;

	if (service && (!VOUCH_FITS(unit, "%s.service", service) ||
			BUS(path_encode)(OBJECTS "/unit", unit, &path) < 0))
		return NULL;
	if (BUS(message_new_method_call)(systemd->bus, &request, SYSTEMD,
					 service ? path : OBJECTS,
					 "org.freedesktop.DBus.Properties",
					 service ? "GetAll" : "Get") >= 0 &&
	    (service ? BUS(message_append)(request, "s", SYSTEMD ".Service")
		     : BUS(message_append)(request, "ss", SYSTEMD ".Manager",
					   "Environment")) >= 0)
		(void)exchange(systemd, request, &reply);
	(void)BUS(message_unref)(request);
	free(path);
	return reply;
}

const char *vouch__systemd_property_next(sd_bus_message *properties,
					 const char *previous)
{
	const char *name = NULL;

	if (!properties)
		return NULL;
	if (previous ? BUS(message_exit_container)(properties) < 0
		     : BUS(message_rewind)(properties, 1) < 0 ||
			       BUS(message_enter_container)(properties, 'a',
							    "{sv}") < 0)
		return NULL;
	return BUS(message_enter_container)(properties, 'e', "sv") > 0 &&
			       BUS(message_read)(properties, "s", &name) > 0
		       ? name
		       : NULL;
}

struct command {
	const char *method, *unit;
	int timeout_ms;
};

static enum vouch_error_code command_send(void *data, struct vouch_error *error)
{
	const struct command *command = data;
	struct vouch_systemd systemd;

	(void)error;
	if (vouch__systemd_open(&systemd, CONNECT_MS)) {
		sd_bus_message *request = vouch__systemd_request(
			&systemd, command->method, command->unit ? "s" : "",
			command->unit);

		systemd.deadline = vouch__deadline_in(command->timeout_ms);
		(void)vouch__systemd_call(&systemd, request);
	}
	vouch__systemd_close(&systemd);
	return VOUCH_OK;
}

static void command_run(struct command command)
{
	/* No server depends on these commands. */
	if (vouch__has_systemd())
		(void)!vouch__privilege_as_root(command_send, &command, NULL);
}

void vouch__systemd_failure_reset(const char *unit)
{
	if (!vouch__parent_request(VOUCH_CHILD_UNIT_RESET, 0, unit, NULL))
		command_run((struct command){ "ResetFailedUnit", unit,
					      CONNECT_MS });
}

void vouch__systemd_reload(int timeout_ms)
{
	command_run((struct command){ "Reload", NULL, timeout_ms });
}
