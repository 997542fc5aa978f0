/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/sites/sites.h"

#include <sys/stat.h>

#include "common/file_system.h"
#include "records/peers/testimony.h"
#include "storage/state_file.h"

#define BOOT_ID "/proc/sys/kernel/random/boot_id"
#define COROSYNC_LOCK "/run/corosync.pid"

enum { LEAVING_S = 300, STANDING_MS = 10000 };

static VOUCH_TABLE(shape, vouch_sites,
	VOUCH_FIELD_MAY(vouch_sites, own, "site", NAME, VOUCH_IS_PLAIN),
	VOUCH_FIELD_MAY(vouch_sites, other, "other", NAME, VOUCH_IS_PLAIN),
	VOUCH_FIELD(vouch_sites, members, "members", NAME),
	VOUCH_FIELD_MAY(vouch_sites, removed, "removed", NAME,
			VOUCH_MAY_LACK | VOUCH_IS_PLAIN),
	VOUCH_OPTIONAL(vouch_sites, serial, "serial", U64),
	VOUCH_OPTIONAL(vouch_sites, added, "added", U64),
	VOUCH_SITE_BRANCH_FIELDS(vouch_sites, branch),
);

/* 0, or why it was not found. */
static int copy_find(const struct vouch_config *config,
		     enum vouch_state_file file)
{
	char path[VOUCH_PATH_SIZE + VOUCH_NAME_SIZE];
	struct stat seen;

	if (!VOUCH_FITS(path, "%s/%s", config->state_dir,
			vouch__state_files[file].name))
		return ENAMETOOLONG;
	return lstat(path, &seen) == 0 ? 0 : errno;
}

int vouch__sites_are_known(const struct vouch_config *config)
{
	return copy_find(config, VOUCH_FILE_SITES) == 0;
}

/* Such a record may name a removed site that has taken over (P6-A1). */
static int removal_is_damaged(const struct vouch_config *config)
{
	return copy_find(config, VOUCH_FILE_SITE_REMOVED) == 0 &&
	       vouch__state_is_damaged(config, VOUCH_FILE_SITE_REMOVED);
}

int vouch__sites_may_be(const struct vouch_config *config)
{
	const int why = copy_find(config, VOUCH_FILE_SITES);

	return (why != ENOENT && why != ENOTDIR && why != EACCES) ||
	       removal_is_damaged(config);
}

enum vouch_error_code vouch__sites_read(const struct vouch_config *config,
					struct vouch_sites *sites,
					struct vouch_error *error)
{
	return vouch__state_load(config, VOUCH_FILE_SITES, &shape, sites,
				 error);
}

/* This node's copy, also after a removal. Returns false if there is none. */
static int copy_read(const struct vouch_config *config,
		     struct vouch_sites *sites)
{
	return vouch__state_load(config,
				 vouch__sites_are_known(config)
					 ? VOUCH_FILE_SITES
					 : VOUCH_FILE_SITE_REMOVED,
				 &shape, sites, VOUCH_IGNORED) == VOUCH_OK;
}

int vouch__site_is_watched(const struct vouch_config *config,
			   struct vouch_sites *sites)
{
	struct vouch_sites own;

	if (!sites)
		sites = &own;
	return copy_read(config, sites) && sites->removed[0] != '\0';
}

int vouch__site_check_is_due(const struct vouch_config *config)
{
	return vouch__site_is_watched(config, NULL) &&
	       !vouch__site_is_sure(config);
}

static enum vouch_error_code copy_write(const struct vouch_config *config,
					const struct vouch_sites *sites,
					struct vouch_error *error)
{
	const int is_paired = sites->other[0] != '\0';

	VOUCH_TRY(vouch__state_store(
		config, is_paired ? VOUCH_FILE_SITES : VOUCH_FILE_SITE_REMOVED,
		&shape, sites, error));
	return vouch__state_forget(
		config, is_paired ? VOUCH_FILE_SITE_REMOVED : VOUCH_FILE_SITES,
		error);
}

static enum vouch_error_code both_write(struct vouch_context *context,
					const struct vouch_sites *sites,
					struct vouch_error *error)
{
	VOUCH_TRY(vouch__named_store(context, VOUCH_NAMED_SITES, &shape, sites,
				     error));
	return copy_write(context->config, sites, error);
}

enum vouch_error_code vouch__sites_write(struct vouch_context *context,
					 const struct vouch_sites *sites,
					 struct vouch_error *error)
{
	struct vouch_sites next = *sites, published;

	VOUCH_TRY(vouch__named_load(context, VOUCH_NAMED_SITES, &shape,
				    &published, error));
	next.serial = 1 + (published.serial > next.serial ? published.serial
							  : next.serial);
	next.added = published.other[0] != '\0' || next.other[0] == '\0'
			     ? published.added
			     : next.serial;
	if (published.branch.since > next.branch.since)
		next.branch = published.branch;
	return both_write(context, &next, error);
}

enum vouch_error_code
vouch__sites_branch_keep(struct vouch_context *context,
			 const struct vouch_site_branch *branch,
			 struct vouch_error *error)
{
	struct vouch_sites sites;

	VOUCH_TRY(vouch__sites_read(context->config, &sites, error));
	if (sites.branch.since >= branch->since)
		return VOUCH_OK;
	sites.branch = *branch;
	return vouch__sites_write(context, &sites, error);
}

/* Only the primary site can remove the other site. If an older CIB has undone
 * a removal, this site may have handed over before the record of the removal
 * returned. It could then never take over again, so that record is void. */
static enum vouch_error_code removal_apply(struct vouch_context *context,
					   const struct vouch_sites *own,
					   const struct vouch_sites *published,
					   struct vouch_error *error)
{
	struct vouch_site_standing standing;
	const enum vouch_error_code code = vouch__site_standing(
		context, vouch__deadline_in(STANDING_MS), &standing, error);

	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	return standing.role == VOUCH_SITE_FOLLOWS
		       ? vouch__sites_write(context, own, error)
		       : copy_write(context->config, published, error);
}

/* A removal does not apply to a site that was added on another occasion. */
static int is_later(const struct vouch_sites *own,
		    const struct vouch_sites *published)
{
	return own->serial > published->serial &&
	       (own->other[0] != '\0' || published->other[0] == '\0' ||
		(own->added == published->added && published->serial != 0));
}

/* The higher serial wins, and the later branch. */
enum vouch_error_code vouch__sites_share(struct vouch_context *context,
					 struct vouch_error *error)
{
	struct vouch_sites published, own;
	enum vouch_error_code code = vouch__named_load(
		context, VOUCH_NAMED_SITES, &shape, &published, error);
	const int has_own = copy_read(context->config, &own);

	VOUCH_TRY(code);
	/* A damaged copy may be later than the record of a replaced CIB. */
	if (!has_own &&
	    (vouch__sites_are_known(context->config) ||
	     removal_is_damaged(context->config)) &&
	    published.other[0] == '\0' &&
	    !vouch__grants_are_known(context, UINT64_MAX))
		return VOUCH_OK;
	if (!has_own)
		return published.own[0] != '\0'
			       ? copy_write(context->config, &published, error)
			       : VOUCH_OK;
	if (published.own[0] == '\0' || is_later(&own, &published))
		return both_write(context, &own, error);
	if (published.other[0] == '\0' && own.other[0] != '\0')
		return removal_apply(context, &own, &published, error);
	if (own.branch.since > published.branch.since) {
		published.branch = own.branch;
		return both_write(context, &published, error);
	}
	if (own.serial == published.serial &&
	    own.branch.since == published.branch.since &&
	    strcmp(own.own, published.own) == 0 &&
	    strcmp(own.other, published.other) == 0 &&
	    strcmp(own.members, published.members) == 0)
		return VOUCH_OK;
	return copy_write(context->config, &published, error);
}

enum vouch_error_code vouch__sites_both(const struct vouch_config *config,
					const struct vouch_sites *sites,
					struct vouch_config *both,
					struct vouch_error *error)
{
	char list[VOUCH_NODES_MAX * (sizeof(struct vouch_member) + 16) +
		  sizeof(sites->members)];
	size_t used = 0;

	*both = *config;
	VOUCH_EACH (member, config->members, config->member_count) {
		VOUCH_TRY(vouch__build(list + used, sizeof(list) - used, error,
				       "%s=[%s]:%u ", member->name,
				       member->host, member->port));
		used += strlen(list + used);
	}
	if (vouch__build(list + used, sizeof(list) - used, error, "%s",
			 sites->members) == VOUCH_OK &&
	    vouch__config_members_set(both, list, error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(error, "the nodes of both sites");
}

/* --- who has the authority --- */

/* It stays open: what the other site does with it is not known here. */
void vouch__ceded_grant(const char *other, const char *request, uint64_t epoch,
			struct vouch_cluster_grant *grant)
{
	*grant = (struct vouch_cluster_grant){ .epoch = epoch,
					       .incarnation = "none",
					       .outcome = VOUCH_GRANT_OPEN,
					       .method = VOUCH_METHOD_ANY };
	(void)snprintf(grant->holder, VOUCH_NAME_SIZE, VOUCH_SITE_HOLDER "%.*s",
		       VOUCH_SITE_NAME_MAX, other);
	(void)snprintf(grant->request_id, VOUCH_NAME_SIZE, "%s", request);
}

enum vouch_error_code vouch__site_standing(struct vouch_context *context,
					   struct vouch_deadline deadline,
					   struct vouch_site_standing *standing,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	struct vouch_sites sites;

	memset(standing, 0, sizeof(*standing));
	VOUCH_TRY(vouch__granted_read(context, deadline, granted, error));
	VOUCH_TRY(granted->cluster);
	if (!copy_read(context->config, &sites))
		memset(&sites, 0, sizeof(sites));
	return vouch__site_standing_of(granted->grants, granted->count,
				       granted->from_cluster, &sites.branch,
				       standing)
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_NOT_FOUND,
					  "no record shows which site is the "
					  "primary site");
}

enum vouch_error_code vouch__sites_share_branch(struct vouch_context *context,
						struct vouch_deadline deadline,
						struct vouch_error *error)
{
	struct vouch_site_standing standing;

	if (vouch__sites_are_known(context->config))
		VOUCH_TRY(vouch__sites_share(context, error));
	/* The CIB's record may have removed the other site. */
	if (!vouch__sites_are_known(context->config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__site_standing(context, deadline, &standing, error));
	return standing.branch.id != 0 &&
			       standing.branch.since > standing.in_cluster
		       ? vouch__sites_branch_keep(context, &standing.branch,
						  error)
		       : VOUCH_OK;
}

enum vouch_error_code vouch__site_grants_learn(struct vouch_context *context,
					       const char *member,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, own);
	VOUCH_LOCAL(struct vouch_notes_told, published);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	struct vouch_grant_list list = { testimony->grants, 0, 0 };
	uint64_t newest;

	VOUCH_TRY(context->cluster_ops->notes_observe(
		context->cluster, deadline, published, error));
	VOUCH_TRY(vouch__granted_read(context, deadline, own, error));
	VOUCH_TRY(own->cluster);
	vouch__testimony_of(published, member, testimony);
	list.count = testimony->count;
	/* A member that is in another history is no witness of this one. */
	if (vouch__history_is_of_former_setup(&own->journal, &list) ||
	    vouch__history_sift(&own->present, &list, testimony->grants, NULL,
				VOUCH_SOURCE_JOURNAL,
				VOUCH_NO_NODE) < list.count)
		return VOUCH_OK;
	newest = vouch__granted_epoch(own->grants, own->count,
				      VOUCH_GRANTED_AT_ALL);
	for (uint32_t i = list.count; i-- > 0;)
		if (testimony->grants[i].epoch > newest)
			VOUCH_TRY(vouch__record_grant(context->journal,
						      &testimony->grants[i],
						      error));
	return VOUCH_OK;
}

/* --- what was heard of the other site --- */

struct heard {
	uint64_t added; /* as in the record of the sites */
	struct vouch_site_state state;
};
static VOUCH_TABLE(heard_shape, heard,
	VOUCH_FIELD(heard, added, "added", U64),
	VOUCH_FIELD_WORD(heard, state.role, "role", site_role),
	VOUCH_FIELD(heard, state.epoch, "epoch", U64),
	VOUCH_SITE_STATE_FIELDS(heard, state),
);

/* What was heard of a site that has been removed since is void. */
static enum vouch_error_code heard_read(const struct vouch_config *config,
					struct heard *heard,
					struct vouch_error *error)
{
	struct vouch_sites sites;
	enum vouch_error_code code;

	memset(heard, 0, sizeof(*heard));
	VOUCH_TRY(vouch__sites_read(config, &sites, error));
	code = vouch__state_load(config, VOUCH_FILE_SITE_HEARD, &heard_shape,
				 heard, error);
	if (code != VOUCH_OK || heard->added != sites.added)
		*heard = (struct heard){ .added = sites.added };
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

enum vouch_error_code
vouch__site_heard_keep(const struct vouch_config *config,
		       const struct vouch_site_state *other,
		       struct vouch_error *error)
{
	struct heard heard;

	if (heard_read(config, &heard, error) == VOUCH_OK &&
	    ((heard.state.epoch > other->epoch &&
	      other->cession != VOUCH_CESSION_JOINED) ||
	     (heard.state.epoch == other->epoch &&
	      heard.state.role == other->role &&
	      heard.state.has_branch == other->has_branch)))
		return VOUCH_OK;
	heard.state = *other;
	return vouch__state_store(config, VOUCH_FILE_SITE_HEARD, &heard_shape,
				  &heard, error);
}

void vouch__site_facts_begin(const struct vouch_site_standing *standing,
			     struct vouch_sites_facts *facts)
{
	*facts = (struct vouch_sites_facts){
		.condition = VOUCH_PRESENT,
		.own = vouch__site_state_of(standing),
		.holder = VOUCH_NO_NODE,
		.ahead = VOUCH_NO_NODE,
		.newer = VOUCH_NO_NODE,
	};
}

void vouch__site_facts_read(const struct vouch_config *config,
			    const struct vouch_site_standing *standing,
			    struct vouch_sites_facts *facts)
{
	const struct vouch_member *holder =
		vouch__config_member(config, standing->held.holder);
	struct heard heard;

	vouch__site_facts_begin(standing, facts);
	if (heard_read(config, &heard, VOUCH_IGNORED) != VOUCH_OK)
		facts->condition = VOUCH_MALFORMED;
	facts->other = heard.state;
	facts->witnesses.members = config->member_count;
	facts->sure = vouch__site_is_sure(config) ? VOUCH_YES : VOUCH_NO;
	if (holder)
		facts->holder = (uint8_t)(holder - config->members);
}

/* --- was this site off? --- */

struct sure {
	char run_id[VOUCH_TEXT_SIZE];
};
static VOUCH_TABLE(sure_shape, sure,
	VOUCH_FIELD(sure, run_id, "life", NAME),
);

#define PAUSED "paused"

/* Corosync writes its lock file at each start. The file's time is only compared
 * for equality. Returns false if this run of Corosync cannot be distinguished
 * from another one. */
static int run_id_read(struct sure *now)
{
	char boot[VOUCH_NAME_SIZE] = "";
	struct stat lock = { .st_ino = 0 };

	(void)vouch__short_line(BOOT_ID, boot, sizeof(boot));
	(void)stat(COROSYNC_LOCK, &lock);
	VOUCH_PRINT(now->run_id, "%s %lld.%ld", boot,
		    (long long)lock.st_mtim.tv_sec, lock.st_mtim.tv_nsec);
	return boot[0] != '\0';
}

static int is_noted(const struct vouch_config *config, const char *run_id)
{
	struct sure noted;

	return vouch__state_load(config, VOUCH_FILE_SITE_SURE, &sure_shape,
				 &noted, VOUCH_IGNORED) == VOUCH_OK &&
	       strcmp(run_id, noted.run_id) == 0;
}

int vouch__site_is_sure(const struct vouch_config *config)
{
	struct sure now;

	return run_id_read(&now) && is_noted(config, now.run_id);
}

enum vouch_error_code vouch__site_pause(const struct vouch_config *config,
					struct vouch_error *error)
{
	const struct sure paused = { PAUSED };

	return is_noted(config, PAUSED)
		       ? VOUCH_OK
		       : vouch__state_store(config, VOUCH_FILE_SITE_SURE,
					    &sure_shape, &paused, error);
}

enum vouch_error_code vouch__site_make_sure(const struct vouch_config *config,
					    struct vouch_error *error)
{
	struct sure now;

	if (!run_id_read(&now))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read " BOOT_ID);
	return is_noted(config, now.run_id)
		       ? VOUCH_OK
		       : vouch__state_store(config, VOUCH_FILE_SITE_SURE,
					    &sure_shape, &now, error);
}

/* --- leaving --- */

static VOUCH_TABLE(leaving_shape, vouch_site_leaving,
	VOUCH_FIELD(vouch_site_leaving, request, "request", NAME),
);

int vouch__site_is_leaving(const struct vouch_config *config,
			   struct vouch_site_leaving *leaving)
{
	return vouch__state_load(config, VOUCH_FILE_SITE_LEAVING,
				 &leaving_shape, leaving,
				 VOUCH_IGNORED) == VOUCH_OK &&
	       !vouch__state_is_older(config, VOUCH_FILE_SITE_LEAVING,
				      LEAVING_S);
}

enum vouch_error_code
vouch__site_leaving_write(const struct vouch_config *config,
			  const struct vouch_site_leaving *leaving,
			  struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_SITE_LEAVING,
				  &leaving_shape, leaving, error);
}

/* Records that cannot be read stop no primary: the kernel makes the final
 * decision. */
int vouch__site_bars(struct vouch_context *context,
		     struct vouch_deadline deadline)
{
	struct vouch_site_standing standing;
	struct vouch_site_leaving leaving;

	if (!vouch__sites_are_known(context->config))
		return 0;
	if (vouch__site_is_leaving(context->config, &leaving) ||
	    is_noted(context->config, PAUSED))
		return 1;
	if (vouch__site_standing(context, deadline, &standing, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    standing.role == VOUCH_SITE_FOLLOWS)
		return 1;
	return !vouch__site_is_sure(context->config) &&
	       vouch__state_is_there(context->config, VOUCH_FILE_MARKER) ==
		       VOUCH_NO;
}
