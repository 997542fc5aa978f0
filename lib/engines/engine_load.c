/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The engine as a module, for the agent: it is loaded when it is first asked
 * for, and stays loaded.
 *
 * It is looked for where it lies from the agent's own place, which is right for
 * each copy of an installation, and then where vouch was built for. Neither is
 * taken from the environment: this code runs as root.
 */
#include "config.h"

#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "engines/module.h"
#include "kernel/facts.h"

#define FILE_NAME "/vouch-engine-postgresql.so"

enum { WAIT_MS = 5000, PAUSE_MS = 50 };

static const char *const places[] = {
	"$ORIGIN/" VOUCH_FROM_AGENT FILE_NAME,
	VOUCH_PKGLIBDIR FILE_NAME,
};

static int is_of_this_build(const struct vouch_engine_module *module)
{
	static const size_t sizes[] = VOUCH_ENGINE_MODULE_SIZES;

	return strncmp(module->release, PACKAGE_VERSION,
		       sizeof(module->release)) == 0 &&
	       module->format == VOUCH_EVIDENCE_FORMAT &&
	       memcmp(module->sizes, sizes, sizeof(sizes)) == 0;
}

/* libpq brings GnuTLS along for LDAP, and its start is a fifth of a monitor's
 * work. Whoever uses it starts it: libldap does, and cluster.c for Pacemaker.
 */
static void *open_lightly(const char *path)
{
	static const char later[] = "GNUTLS_NO_IMPLICIT_INIT";
	const int is_ours = !getenv(later) && setenv(later, "1", 0) == 0;
	void *handle = dlopen(path, RTLD_LAZY | RTLD_LOCAL);

	if (is_ours)
		(void)unsetenv(later);
	return handle;
}

static const struct vouch_engine *load(const char *path)
{
	void *handle = open_lightly(path);
	const struct vouch_engine_module *module;

	if (!handle)
		return NULL;
	module = dlsym(handle, VOUCH_ENGINE_MODULE_SYMBOL);
	if (module && is_of_this_build(module)) {
		module->log_opener_set(vouch__log_opener());
		return module->engine(); /* the handle stays open */
	}
	(void)dlclose(handle);
	return NULL;
}

/* While vouch is upgraded the agent may be there before its module, and
 * Pacemaker would take a monitor's failure for the server's. */
const struct vouch_engine *vouch__engine_postgresql(void)
{
	static const struct vouch_engine *engine;
	const struct timespec pause = { .tv_nsec = PAUSE_MS * 1000 * 1000 };

	for (int waited = 0; !engine; waited += PAUSE_MS) {
		engine = load(places[0]);
		if (!engine)
			engine = load(places[1]);
		if (engine || waited >= WAIT_MS)
			break;
		(void)nanosleep(&pause, NULL);
	}
	return engine;
}
