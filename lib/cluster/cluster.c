/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Loads the module for Pacemaker when it is first needed. A monitor never needs
 * the module, and so never pays for Pacemaker's libraries.
 *
 * The module's directory is fixed when vouch is built. It is not taken from the
 * environment: this code runs as root.
 */
#include "cluster/cluster.h"

#include <dlfcn.h>
#include <pthread.h>

#ifndef VOUCH_PKGLIBDIR
#error "VOUCH_PKGLIBDIR must name the directory of the modules"
#endif

#define MODULE_PATH VOUCH_PKGLIBDIR "/vouch-cluster-pacemaker.so"

static const char *load_reason(void)
{
	const char *reason = dlerror();

	return reason ? reason : "no reason given";
}

static int is_of_this_build(const struct vouch_cluster_module *module)
{
	static const size_t sizes[] = VOUCH_CLUSTER_MODULE_SIZES;

	return module->format == VOUCH_EVIDENCE_FORMAT &&
	       memcmp(module->sizes, sizes, sizeof(sizes)) == 0 && module->ops;
}

/* Pacemaker's libraries may count on a GnuTLS that has started itself. The agent
 * has put that off (cluster/cluster.c); a second start only counts. */
static void gnutls_start(void *handle)
{
	int (*start)(void);

	*(void **)&start = dlsym(handle, "gnutls_global_init");
	if (start)
		(void)start();
}

static enum vouch_error_code load(const struct vouch_cluster_ops **ops,
				  struct vouch_error *error)
{
	const struct vouch_cluster_module *module;
	void *handle;

	/* The module itself is linked to bind all of its symbols now. */
	handle = dlopen(MODULE_PATH, RTLD_LAZY | RTLD_LOCAL | RTLD_NODELETE);
	if (!handle)
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"could not load the module for cluster manager '%s': "
			"%s. Check that vouch is completely installed",
			"pacemaker", load_reason());
	module = dlsym(handle, VOUCH_CLUSTER_MODULE_SYMBOL);
	if (!module || !is_of_this_build(module)) {
		(void)dlclose(handle);
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"%s belongs to another build of vouch. Install the "
			"library and the module from the same build",
			MODULE_PATH);
	}
	gnutls_start(handle);
	*ops = module->ops; /* the handle stays open with the process */
	return VOUCH_OK;
}

static const struct vouch_cluster_ops *pacemaker_find(struct vouch_error *error)
{
	/* A process loads a module only once, whichever thread needs it first.
	 */
	static pthread_mutex_t loading = PTHREAD_MUTEX_INITIALIZER;
	static const struct vouch_cluster_ops *loaded;
	const struct vouch_cluster_ops *ops;

	(void)pthread_mutex_lock(&loading);
	ops = loaded || load(&loaded, error) == VOUCH_OK ? loaded : NULL;
	(void)pthread_mutex_unlock(&loading);
	return ops;
}

const struct vouch_cluster_ops *vouch__cluster_find(const char *name,
						    struct vouch_error *error)
{
	if (!name)
		(void)vouch__error_set(error, VOUCH_E_ARGUMENT,
				       "no cluster manager was specified");
	else if (strcmp(name, "pacemaker") == 0)
		return pacemaker_find(error);
	else if (strcmp(name, "none") == 0)
		(void)vouch__error_set(
			error, VOUCH_E_STATE,
			"no cluster manager is configured (cluster=none), so "
			"quorum and fencing are not available");
	else
		(void)vouch__error_set(error, VOUCH_E_CONFIG,
				       "unknown cluster manager '%s'; use "
				       "pacemaker or none",
				       name);
	return NULL;
}

int vouch__operations_show_primary(const struct vouch_operations *operations)
{
	if (operations->condition != VOUCH_PRESENT ||
	    operations->in_flight == VOUCH_YES)
		return 0;
	return operations->last_result == VOUCH_RESULT_PROMOTED ||
	       (operations->last == VOUCH_OP_PROMOTE &&
		operations->last_result == VOUCH_RESULT_OK);
}

uint64_t vouch__generation_floor(uint64_t ring_seq)
{
	/* Half of Pacemaker's range remains for raises by one. */
	enum { RAISES_PER_RING = 100, RING_MAX = INT32_MAX / 2 / RAISES_PER_RING };

	return ring_seq <= RING_MAX ? ring_seq * RAISES_PER_RING : 0;
}
