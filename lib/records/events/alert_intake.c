/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file moves Pacemaker's alerts from their spool into the journal.
 */
#include <crm_config.h>
#include <pwd.h>

#include "common/privilege.h"
#include "records/events/alert_intake.h"
#include "records/events/alert_spool.h"

/* These alerts were in the spool when it was read. */
struct taken {
	const struct vouch_config *config;
	vouch_tell *report;
	int spool;
	struct vouch_alert_list list;
	uint32_t recorded;
};

static enum vouch_error_code spool_open(const struct vouch_config *config,
					int make, int *spool, uid_t *owner,
					struct vouch_error *error)
{
	char buffer[4096];
	struct passwd entry, *found = NULL;

	if (getpwnam_r(CRM_DAEMON_USER, &entry, buffer, sizeof(buffer),
		       &found) != 0 ||
	    !found)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"there is no alert spool, because "
					"Pacemaker's system user does not "
					"exist");
	*owner = found->pw_uid;
	return vouch__alert_spool_open(VOUCH_ALERTDIR, config->name, *owner,
				       make, spool, error);
}

static enum vouch_error_code spool_make(void *config, struct vouch_error *error)
{
	uid_t owner;
	VOUCH_OWNED_FD(spool) = -1;

	return spool_open(config, 1, &spool, &owner, error);
}

static enum vouch_error_code spool_read(struct taken *taken,
					struct vouch_error *error)
{
	uid_t owner = (uid_t)-1;

	VOUCH_TRY(spool_open(taken->config, 0, &taken->spool, &owner, error));
	vouch__alerts_read(taken->spool, owner, &taken->list);
	return VOUCH_OK;
}

static enum vouch_error_code spool_forget(void *data, struct vouch_error *error)
{
	struct taken *taken = data;

	(void)error;
	vouch__alerts_forget(taken->spool, &taken->list, taken->recorded);
	return VOUCH_OK;
}

void vouch__alerts_expect(struct vouch_config *config, vouch_tell *report)
{
	struct vouch_error error = { 0 };

	if (vouch__privilege_borrow(config, spool_make, config, &error) !=
	    VOUCH_OK)
		report(error.text);
}

/* Alerts that are durable in the journal are deleted from the spool. The others
 * are read again later. */
static enum vouch_error_code alerts_record(struct taken *taken,
					   struct vouch_error *error)
{
	const struct vouch_config *config = taken->config;
	struct vouch_journal *journal = NULL;
	enum vouch_error_code code =
		vouch__journal_open(config, 1, &journal, error);

	if (code == VOUCH_OK)
		code = vouch__alerts_record(journal, &taken->list,
					    &taken->recorded, error);
	vouch__journal_close(journal);
	if (code != VOUCH_OK)
		taken->report(error->text);
	return vouch__privilege_borrow(config, spool_forget, taken, error);
}

void vouch__alerts_take(const struct vouch_config *config, vouch_tell *report)
{
	struct taken taken = { .config = config,
			       .report = report,
			       .spool = -1 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	/* The spool belongs to root and Pacemaker, and the journal to the
	 * database's user. */
	if (geteuid() != 0)
		return;
	/* The spool is usually empty, and the privileges then stay as they
	 * are. */
	code = spool_read(&taken, &error);
	if (code == VOUCH_OK && taken.list.refused > 0)
		report("deleted files that are not valid alerts from the "
		       "alert spool");
	if (code == VOUCH_OK && taken.list.count > 0) {
		code = vouch__privilege_lower(config, &error);
		if (code == VOUCH_OK)
			code = alerts_record(&taken, &error);
	}
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		report(error.text);
	if (taken.spool >= 0)
		(void)close(taken.spool);
}
