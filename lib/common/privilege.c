/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Switches between root and the database user.
 *
 * Linux keeps an identity for each thread, and only the C library spreads a
 * change to all of them. This file uses the system calls themselves, so that two
 * threads can work as the users of two databases. A new thread and a forked
 * process inherit the identity of the thread that made them.
 */
#include "common/privilege.h"

#include <grp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "common/os/children.h"

/* On 32-bit systems, the plain names take ids of 16 bits. */
#ifdef SYS_setresuid32
#define ID_CALL(name) SYS_##name##32
#else
#define ID_CALL(name) SYS_##name
#endif

/* The kernel forgets the death signal at each change of identity. */
static int rebound(long result)
{
	vouch__fork_rebind();
	return result == 0;
}

static int user_set(uid_t effective)
{
	return rebound(syscall(ID_CALL(setresuid), -1L, (long)effective, -1L));
}

static int groups_set(gid_t effective, const gid_t *groups, int count)
{
	return syscall(ID_CALL(setgroups), (long)count, groups) == 0 &&
	       rebound(syscall(ID_CALL(setresgid), -1L, (long)effective, -1L));
}

static int root_groups_set(void)
{
	const gid_t group = 0;

	return groups_set(group, &group, 1);
}

/* A lookup costs a tenth of a monitor, so a short list serves for a second. */
static _Thread_local struct {
	struct vouch_deadline until;
	uid_t uid;
	gid_t gid, list[64];
	int count;
} known;

int vouch__groups_fetch(const struct vouch_config *config)
{
	if (known.uid != config->uid || known.gid != config->gid ||
	    vouch__deadline_left_ms(known.until) <= 0) {
		known.count = VOUCH_COUNT(known.list);
		known.count = getgrouplist(config->system_user, config->gid,
					   known.list, &known.count);
		known.uid = config->uid;
		known.gid = config->gid;
		known.until = vouch__deadline_in(1000);
	}
	return known.count >= 0;
}

static int database_groups_set(const struct vouch_config *config)
{
	int count = NGROUPS_MAX, is_set;
	gid_t *groups;

	if (vouch__groups_fetch(config))
		return groups_set(config->gid, known.list, known.count);
	groups = calloc(NGROUPS_MAX, sizeof(*groups));
	is_set = groups &&
		 getgrouplist(config->system_user, config->gid, groups,
			      &count) >= 0 &&
		 groups_set(config->gid, groups, count);
	free(groups);
	return is_set;
}

static enum vouch_error_code refused(struct vouch_error *error,
				     const char *what, int number)
{
	return vouch__error_set(error, VOUCH_E_PERMISSION, "%s: %s", what,
				strerror(number));
}

/* Root is given to nobody here, whatever a configuration says. */
static enum vouch_error_code check(const struct vouch_config *config,
				   struct vouch_error *error)
{
	if (config->uid == 0 || config->gid == 0)
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"the database user must not be root; "
					"set system_user");
	return VOUCH_OK;
}

enum vouch_error_code vouch__privilege_lower(const struct vouch_config *config,
					     struct vouch_error *error)
{
	int number;

	if (geteuid() == config->uid && config->uid != 0)
		return VOUCH_OK;
	VOUCH_TRY(check(config, error));
	if (geteuid() != 0)
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"permission denied: run this command "
					"as root or as %s",
					config->system_user);
	if (database_groups_set(config) && user_set(config->uid) &&
	    geteuid() == config->uid && getegid() == config->gid)
		return VOUCH_OK;
	number = errno;
	/* The caller gets the first error, whether this succeeds or not. */
	if (user_set(0))
		(void)root_groups_set();
	return refused(error, "could not switch to the database user", number);
}

static enum vouch_error_code never_root(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_PERMISSION,
				"only root can connect to the cluster daemons; "
				"run this command as root");
}

enum vouch_error_code vouch__privilege_was_root(struct vouch_error *error)
{
	uid_t real, effective, saved;

	return getresuid(&real, &effective, &saved) == 0 &&
			       (real == 0 || effective == 0 || saved == 0) ?
		       VOUCH_OK :
		       never_root(error);
}

enum vouch_error_code
vouch__privilege_borrow(const struct vouch_config *config,
			enum vouch_error_code (*work)(void *data,
						      struct vouch_error *error),
			void *data, struct vouch_error *error)
{
	struct vouch_error kept = { 0 };
	enum vouch_error_code code = vouch__privilege_raise(error);

	if (code == VOUCH_OK)
		code = work(data, error);
	/* Also after half a raise. */
	if (vouch__privilege_lower(config, &kept) != VOUCH_OK && code == VOUCH_OK)
		code = vouch__error_set(error, kept.code, "%s", kept.text);
	return code;
}

enum vouch_error_code vouch__privilege_raise(struct vouch_error *error)
{
	if (geteuid() == 0)
		return VOUCH_OK;
	if (!user_set(0))
		return never_root(error);
	if (!root_groups_set())
		return refused(error, "could not switch back to root's groups",
			       errno);
	return VOUCH_OK;
}

static int is_dropped(const struct vouch_config *config)
{
	uid_t real, effective, saved;
	gid_t real_group, effective_group, saved_group;

	return getresuid(&real, &effective, &saved) == 0 &&
	       getresgid(&real_group, &effective_group, &saved_group) == 0 &&
	       real == config->uid && effective == config->uid &&
	       saved == config->uid && real_group == config->gid &&
	       effective_group == config->gid && saved_group == config->gid;
}

enum vouch_error_code vouch__privilege_drop(const struct vouch_config *config,
					    struct vouch_error *error)
{
	VOUCH_TRY(check(config, error));
	if (is_dropped(config))
		return VOUCH_OK;
	/* No thread may keep root, so these are the C library's functions. */
	if (seteuid(0) != 0)
		return never_root(error);
	/* Groups first: without root they can no longer be changed. */
	if (initgroups(config->system_user, config->gid) != 0 ||
	    setresgid(config->gid, config->gid, config->gid) != 0 ||
	    setresuid(config->uid, config->uid, config->uid) != 0)
		return refused(error, "could not switch to the database user",
			       errno);
	if (!is_dropped(config) || seteuid(0) == 0)
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"could not drop root privileges");
	vouch__fork_rebind();
	return VOUCH_OK;
}

enum vouch_error_code vouch__identity_save(struct vouch_identity *identity,
					   struct vouch_error *error)
{
	const int count = getgroups(0, NULL);

	identity->uid = geteuid();
	identity->gid = getegid();
	identity->groups =
		count < 0 ? NULL : calloc((size_t)count + 1, sizeof(gid_t));
	identity->group_count = count;
	if (identity->groups && getgroups(count, identity->groups) == count &&
	    prctl(PR_GET_PDEATHSIG, &identity->death_signal) == 0)
		return VOUCH_OK;
	free(identity->groups);
	return refused(error, "could not read the caller's identity", errno);
}

static int has_groups(const struct vouch_identity *identity)
{
	const size_t count = (size_t)identity->group_count;
	gid_t *groups = calloc(count + 1, sizeof(gid_t));
	const int is_same =
		groups &&
		getgroups(identity->group_count, groups) ==
			identity->group_count &&
		memcmp(groups, identity->groups, count * sizeof(gid_t)) == 0;

	free(groups);
	return is_same;
}

enum vouch_error_code vouch__identity_restore(struct vouch_identity *identity,
					      struct vouch_error *error)
{
	const int is_restored =
		(geteuid() == identity->uid && getegid() == identity->gid &&
		 has_groups(identity)) ||
		(user_set(0) &&
		 groups_set(identity->gid, identity->groups,
			    identity->group_count) &&
		 user_set(identity->uid) &&
		 prctl(PR_SET_PDEATHSIG, (long)identity->death_signal) == 0);
	const int number = errno;

	free(identity->groups);
	return is_restored ? VOUCH_OK
			   : refused(error,
				     "could not restore the caller's identity",
				     number);
}

enum vouch_error_code vouch__privilege_as_root(
	enum vouch_error_code (*work)(void *data, struct vouch_error *error),
	void *data, struct vouch_error *error)
{
	struct vouch_identity identity;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__identity_save(&identity, error));
	code = vouch__privilege_raise(error);
	if (code == VOUCH_OK)
		code = work(data, error);
	return vouch__identity_restore(&identity, error) == VOUCH_OK
		       ? code
		       : VOUCH_E_PERMISSION;
}
