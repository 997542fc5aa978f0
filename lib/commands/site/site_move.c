/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* vouch site move records a request, and reports what the rounds make of it.
 * vouch site seal and vouch site take are a move whose seal the operator
 * carries. */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "commands/progress_wait.h"
#include "commands/site/site.h"
#include "common/privilege.h"
#include "records/sites/site_state.h"

enum { WAIT_MS = 180000, POLL_MS = 500, HINDERED_MS = 15000 };

static uint32_t primary_at(const struct site_view *view, int at_other)
{
	return at_other ? site_other_primary(view) : site_own_primary(view);
}

static void done_say(struct site_run *it, int at_other)
{
	const struct site_view *view = &it->view;

	vouch__summary_say(&it->call->summary, "",
			   "%s at site %s is the primary.",
			   view->both.members[primary_at(view, at_other)].name,
			   at_other ? view->sites.other : view->sites.own);
}

enum vouch_error_code site_primary_await(void *state)
{
	struct site_run *it = state;
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, WAIT_MS);
	struct site_view *view = &it->view;

	vouch__call_changed(it->call, "%s has no primary yet.",
			    it->config->name);
	while (site_own_primary(view) == view->both.member_count) {
		if (!vouch__progress_wait(&wait, POLL_MS))
			return VOUCH_FAIL(
				it, TIMEOUT,
				"site %s has not promoted a node yet. To see "
				"why, on one of its nodes, run: vouch status",
				view->sites.own);
		site_view_ask(view, 0, view->own_count, site_soon());
	}
	done_say(it, 0);
	return VOUCH_OK;
}

/* What a node of the site that is to take over has against it; NULL: nothing,
 * or one is ready. */
static const char *hindrance_find(const struct site_view *view, int at_other)
{
	const char *found = NULL;

	for (uint32_t i = at_other ? view->own_count : 0;
	     i < (at_other ? view->both.member_count : view->own_count); i++) {
		if (view->answers[i].notice.ready_for != 0)
			return NULL;
		if (view->answers[i].notice.hindrance[0] != '\0')
			found = view->answers[i].notice.hindrance;
	}
	return found;
}

static enum vouch_error_code request_put(struct site_run *it,
					 struct vouch_deadline patience)
{
	const struct site_request request = {
		.epoch = it->view.standing.last.epoch,
		.until_s = (uint64_t)time(NULL) +
			   (uint64_t)vouch__deadline_left_ms(patience) / 1000 +
			   1
	};
	enum vouch_error_code code;

	/* The request would replace the record that keeps the other site from
	 * taking over during a confirmation (site_lost.c). */
	if (it->confirming[0] != '\0')
		return site_refuse(it,
				   "'vouch site lost' is waiting for a "
				   "confirmation on %s (P6-A1). Finish or "
				   "cancel that command first",
				   it->confirming);
	code = site_request_write(it, &request);
	site_tend_aside(it->call);
	return code;
}

/* A request at this site is for a move away from the current or last primary
 * site. */
static int is_to_request(const struct site_run *it, int at_other)
{
	const struct site_view *view = &it->view;

	if (at_other)
		return !site_follows(view) ||
		       (strcmp(view->standing.last.request_id,
			       VOUCH_CEDED_BY_FILE) == 0 &&
			vouch__site_seal_is_open(&view->facts));
	return site_follows(view);
}

static void state_note(struct site_run *it, int at_other, int *has_stopped)
{
	const struct site_view *view = &it->view;
	const uint32_t primary = primary_at(view, !at_other);

	if (primary < view->both.member_count) {
		vouch__call_changed(
			it->call, "%s at site %s is still the primary.",
			view->both.members[primary].name,
			at_other ? view->sites.own : view->sites.other);
		return;
	}
	vouch__call_changed(it->call, "%s cannot reach a primary.",
			    it->config->node);
	if (!(*has_stopped)++)
		vouch__call_progress(
			it->call,
			"waiting until the other site has taken over");
}

/* Each grant at this site voids the request, and a failover may happen during
 * the wait. */
static enum vouch_error_code outcome_await(struct site_run *it, int at_other)
{
	const struct vouch_deadline patience =
		vouch__call_deadline(it->call, WAIT_MS);
	struct vouch_deadline hindered = vouch__deadline_in(HINDERED_MS);
	const char *to = at_other ? it->view.sites.other : it->view.sites.own,
		   *hindrance;
	enum vouch_error_code code = VOUCH_OK;
	int has_stopped = 0;

	while (code != VOUCH_OK ||
	       primary_at(&it->view, at_other) == it->view.both.member_count) {
		if (code == VOUCH_OK && !it->is_requested &&
		    is_to_request(it, at_other))
			code = request_put(it, patience);
		state_note(it, at_other, &has_stopped);
		hindrance = hindrance_find(&it->view, at_other);
		if (!hindrance)
			hindered = vouch__deadline_in(HINDERED_MS);
		else if (vouch__deadline_left_ms(hindered) == 0)
			return site_refuse(it, "site %s cannot take over: %s",
					   to, hindrance);
		if (!vouch__wait(patience, POLL_MS))
			return code != VOUCH_OK
				       ? code
				       : VOUCH_FAIL(
						 it, TIMEOUT,
						 "site %s has not taken over "
						 "yet. To see the progress of "
						 "the move, run: vouch status",
						 to);
		code = site_query(it);
	}
	return VOUCH_OK;
}

/* Names what stays behind on the primary, a place among both.members. */
static enum vouch_error_code takeover_name(struct site_run *it,
					   uint32_t primary)
{
	const struct vouch_config *both = &it->view.both;

	/* A move that was interrupted may have stopped the primary already. */
	if (primary < both->member_count) {
		impact_begin_running(&it->impact, it->config);
		(void)impact_name_takeover(&it->impact, both,
					   &both->members[primary], NULL);
	} else {
		impact_warn_of_statistics(&it->impact, both, NULL);
	}
	return VOUCH_OK;
}

static int moves_away(const struct site_run *it)
{
	return strcmp(it->argument, it->view.sites.other) == 0;
}

static enum vouch_error_code move_prepare(void *state)
{
	struct site_run *it = state;

	return takeover_name(it, primary_at(&it->view, !moves_away(it)));
}

static void move_introduce(void *state, FILE *plan)
{
	const struct site_run *it = state;
	const char *to = it->argument, *from = moves_away(it)
						       ? it->view.sites.own
						       : it->view.sites.other;

	(void)fprintf(plan,
		      "Site %s becomes the primary site of %s, and "
		      "site %s becomes the standby site.\n"
		      "Clients cannot write for a few seconds, and "
		      "must then connect to site %s.\n"
		      "Site %s first receives the remaining WAL.\n",
		      to, it->config->name, from, to, to);
	impact_claim_show(&it->impact,
			  (struct vouch_loss_claim){ .has_all_wal = 1 }, plan);
}

static enum vouch_error_code move_run(void *state)
{
	struct site_run *it = state;
	struct vouch_error why;
	enum vouch_error_code code;

	vouch__call_progress(
		it->call,
		"waiting until both sites are ready; clients can still write");
	code = outcome_await(it, moves_away(it));
	why = it->error;
	if (it->is_requested && site_request_write(it, NULL) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", it->error.text);
	it->error = why;
	return code;
}

static const struct vouch_procedure move_procedure = {
	.runs_hooks = 1,
	.steps =
		(const struct vouch_step[]){
			{ .name = "move",
			  .run = move_run,
			  .text = "request the move, and wait for the new "
				  "primary" },
			{ 0 },
		},
	.prepare = move_prepare,
	.introduce = move_introduce,
};

static enum vouch_error_code line_check(struct site_run *it)
{
	const struct site_view *view = &it->view;

	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		if (view->answers[i].is_recent)
			return VOUCH_OK;
	return site_refuse(it,
			   "no node of site %s is available for the move. %s: "
			   "%.200s. To see what to do, run: vouch status",
			   view->sites.other,
			   view->both.members[view->own_count].name,
			   view->answers[view->own_count].why.text);
}

enum vouch_error_code site_move(struct site_run *it)
{
	struct vouch_summary *done = &it->call->summary;
	const char *to = it->argument;
	const int at_other = moves_away(it);

	if (!at_other && strcmp(to, it->view.sites.own) != 0)
		return site_unknown(it);
	if (primary_at(&it->view, at_other) < it->view.both.member_count &&
	    site_follows(&it->view) == at_other) {
		done_say(it, at_other);
		vouch__summary_say(done, "", "Nothing was changed.");
		return VOUCH_OK;
	}
	if (primary_at(&it->view, at_other) < it->view.both.member_count)
		return site_refuse(
			it,
			"a server at site %s accepts writes, although that "
			"site is not the primary site (P6-A1). For details, "
			"run: vouch status",
			to);
	if (vouch__site_is_disputed(&it->view.facts))
		return site_refuse(it, "the two sites have diverged (P6-S1). "
				       "To see the choices, run: vouch status");
	VOUCH_TRY(line_check(it));
	VOUCH_TRY(cluster_is_acting(&it->context, site_soon(), &it->error));
	if (at_other && !site_follows(&it->view))
		VOUCH_TRY(vouch__site_cede_ask(&it->context, &it->view.facts,
					       site_soon(), &it->error));
	VOUCH_TRY(vouch__steps_run(&it->steps, &move_procedure, it));
	if (it->call->dry_run)
		return VOUCH_OK;
	vouch__call_changed(it->call, "%s", "");
	done_say(it, at_other);
	vouch__summary_say(done, "",
			   "Site %s becomes the standby site "
			   "automatically.",
			   at_other ? it->view.sites.own
				    : it->view.sites.other);
	return VOUCH_OK;
}

/* --- vouch site seal and vouch site take --- */

enum { LOCK_MS = 90000, REST_MS = 30000 };

struct file {
	const char *path;
	int fd;
	char text[SITE_TEXT_SIZE];
};

/* Before the primary is stopped for it. Another file is not overwritten. */
static enum vouch_error_code file_open(void *data, struct vouch_error *error)
{
	struct file *file = data;
	char first[sizeof("{\"database\"")] = "";

	file->fd = open(file->path,
			O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK,
			0600);
	if (file->fd < 0 || pread(file->fd, first, sizeof(first) - 1, 0) < 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"could not write file %.300s: %s",
					file->path, strerror(errno));
	if (first[0] != '\0' && strcmp(first, "{\"database\"") != 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"%.300s already exists, and is not a "
					"seal file. Specify another file",
					file->path);
	return VOUCH_OK;
}

static enum vouch_error_code file_remove(void *data, struct vouch_error *error)
{
	const struct file *file = data;
	struct stat seen;

	(void)error;
	return fstat(file->fd, &seen) == 0 && S_ISREG(seen.st_mode) &&
			       unlink(file->path) == 0
		       ? VOUCH_OK
		       : VOUCH_E_IO;
}

/* A seal is ASCII. So a byte order mark and the null bytes of UTF-16 are left
 * out. */
static enum vouch_error_code file_read(void *data, struct vouch_error *error)
{
	struct file *file = data;
	unsigned char bytes[2 * SITE_TEXT_SIZE];
	VOUCH_OWNED_FD(fd) =
		open(file->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	const ssize_t length = fd < 0 ? -1 : read(fd, bytes, sizeof(bytes));
	size_t used = 0;

	if (length < 0)
		(void)vouch__error_set(error, VOUCH_E_ARGUMENT,
				       "could not read file %.300s: %s",
				       file->path, strerror(errno));
	for (ssize_t i = 0; i < length && used + 1 < sizeof(file->text); i++)
		if (bytes[i] > 0 && bytes[i] < 0x80)
			file->text[used++] = (char)bytes[i];
	file->text[used] = '\0';
	return length < 0 ? error->code : VOUCH_OK;
}

static enum vouch_error_code leave_check(struct site_run *it)
{
	const struct site_view *view = &it->view;
	const uint32_t primary = site_own_primary(view);

	if (site_follows(view) || it->notice.is_primary)
		return VOUCH_OK;
	if (primary == view->both.member_count)
		return site_refuse(it,
				   "sealing the WAL requires a running "
				   "primary. To see why there is no primary, "
				   "run: vouch status");
	return site_refuse(it,
			   "this node is not the primary. Run this command "
			   "on %s",
			   view->both.members[primary].name);
}

struct sealing {
	struct site_run *run;
	struct file file;
};

static int demotion_is_due(void *state, char *text)
{
	(void)text;
	return !site_follows(&((struct sealing *)state)->run->view);
}

static enum vouch_error_code seal_prepare(void *state)
{
	struct site_run *it = ((struct sealing *)state)->run;

	return site_follows(&it->view)
		       ? VOUCH_OK
		       : takeover_name(it, site_own_primary(&it->view));
}

static void seal_introduce(void *state, FILE *plan)
{
	const struct site_run *it = ((struct sealing *)state)->run;
	const struct vouch_sites *sites = &it->view.sites;

	if (!site_follows(&it->view))
		(void)fprintf(plan,
			      "%s stops accepting writes, and site %s hands %s "
			      "over to site %s.\n"
			      "Clients cannot write until you run 'vouch site "
			      "take' with the seal file at that site.\n"
			      "Site %s needs all the WAL to take over. vouch "
			      "does not check now whether that site can "
			      "receive it.\n",
			      it->config->node, sites->own, it->config->name,
			      sites->other, sites->other);
}

static enum vouch_error_code primary_demote(void *state)
{
	struct site_run *it = ((struct sealing *)state)->run;
	const struct vouch_sites *sites = &it->view.sites;

	vouch__call_changed(it->call, "%s may have no primary now.",
			    it->config->name);
	VOUCH_TRY(site_leave(it, VOUCH_CEDED_BY_FILE));
	VOUCH_TRY(site_query(it));
	if (!site_follows(&it->view))
		return site_refuse(
			it,
			"the primary was not shut down cleanly, so site %s "
			"remains the primary site. For details, run: vouch "
			"status",
			sites->own);
	/* That this site follows, but not yet the seal. */
	return site_notice_put(it);
}

static enum vouch_error_code seal_write(void *state)
{
	struct site_run *it = ((struct sealing *)state)->run;
	const struct file *file = &((struct sealing *)state)->file;
	char text[SITE_TEXT_SIZE];

	if (site_seal_add(it) != VOUCH_OK)
		return it->error.code == VOUCH_E_NOT_FOUND
			       ? it->error.code = VOUCH_E_STATE
			       : it->error.code;
	VOUCH_TRY(site_notice_sign(it->config, &it->notice, text, &it->error));
	if (ftruncate(file->fd, 0) != 0 || dprintf(file->fd, "%s", text) < 0 ||
	    fsync(file->fd) != 0)
		return VOUCH_FAIL(it, IO,
				  "could not write file %.300s: %s. "
				  "Repeat the command with another file",
				  file->path, strerror(errno));
	return VOUCH_OK;
}

static const struct vouch_procedure seal_procedure = {
	.steps =
		(const struct vouch_step[]){
			{ .name = "demote",
			  .is_due = demotion_is_due,
			  .run = primary_demote,
			  .text = "demote the primary, and seal its WAL" },
			{ .name = "file",
			  .run = seal_write,
			  .text = "write the seal file" },
			{ 0 },
		},
	.prepare = seal_prepare,
	.introduce = seal_introduce,
};

enum vouch_error_code site_seal_write(struct site_run *it)
{
	struct vouch_summary *done = &it->call->summary;
	const char *path = it->argument;
	struct sealing sealing = { it, { .path = path, .fd = -1 } };
	struct file *file = &sealing.file;
	enum vouch_error_code code = leave_check(it);

	/* Writing the file once more needs no consent. */
	it->steps.is_confirmed = site_follows(&it->view);
	if (code == VOUCH_OK && it->call->dry_run)
		return vouch__steps_run(&it->steps, &seal_procedure, &sealing);
	if (code == VOUCH_OK)
		code = vouch__privilege_borrow(it->config, file_open, file,
					       &it->error);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&it->steps, &seal_procedure, &sealing);
	/* An empty file that stays behind does no harm. */
	if (code != VOUCH_OK && file->fd >= 0 &&
	    lseek(file->fd, 0, SEEK_END) == 0)
		(void)!vouch__privilege_borrow(it->config, file_remove, file,
					       VOUCH_IGNORED);
	if (file->fd >= 0)
		(void)close(file->fd);
	VOUCH_TRY(code);
	vouch__call_changed(it->call, "%s", "");
	vouch__summary_say(done, "",
			   "There is no primary: site %s has handed %s over, "
			   "and has sealed its WAL.",
			   it->view.sites.own, it->config->name);
	vouch__summary_say(
		done, "",
		"Copy the seal file to a node of site %s. On that node, run:",
		it->view.sites.other);
	vouch__summary_type(done,
			    it->view.both.members[it->view.own_count].name,
			    "vouch site take %s", VOUCH_HARMLESS(path));
	return VOUCH_OK;
}

static enum vouch_error_code address_check(struct site_run *it,
					   const struct vouch_site_notice *seal)
{
	const struct vouch_sites *sites = &it->view.sites;

	if (strcmp(seal->database, it->config->name) != 0)
		return site_refuse(it, "the seal belongs to another database "
				       "(P6-S2)");
	if (strcmp(seal->site, sites->other) != 0 ||
	    strcmp(seal->other, sites->own) != 0)
		return site_refuse(
			it,
			"the seal is for site %s, but this is site %s (P6-A1)",
			seal->other, sites->own);
	return VOUCH_OK;
}

/* The rest of the WAL may be on its way. */
static enum vouch_error_code seal_use(struct site_run *it)
{
	const struct vouch_site_notice *seal = &it->seal;
	const struct vouch_deadline patience = vouch__deadline_within(
		vouch__call_deadline(it->call, WAIT_MS), REST_MS);
	enum vouch_site_step step;
	enum vouch_error_code code;

	while ((code = site_query(it)) == VOUCH_OK &&
	       (code = site_settle(it, &step)) == VOUCH_OK &&
	       (code = step == VOUCH_SITE_YIELD
			       ? VOUCH_E_NOT_FOUND
			       : site_take(it, seal)) == VOUCH_E_NOT_FOUND &&
	       vouch__deadline_left_ms(patience) > 0) {
		it->view.answers[it->view.own_count].notice = *seal;
		vouch__site_hear(&it->view.facts, &seal->state);
		if (site_others_answering(&it->view) > 0)
			site_source_keep(it);
		vouch__pause(POLL_MS);
	}
	return code == VOUCH_E_NOT_FOUND ? it->error.code = VOUCH_E_STATE
					 : code;
}

/* An interrupted command may have taken the seal already. */
static int take_is_due(void *state, char *text)
{
	const struct site_run *it = state;

	(void)text;
	return site_follows(&it->view) ||
	       !vouch__grant_is_taken(&it->view.standing.last) ||
	       it->view.standing.epoch != it->seal.state.epoch ||
	       !vouch__site_is_one_branch(&it->view.facts.own, &it->seal.state);
}

static enum vouch_error_code take_run(void *state)
{
	struct site_run *it = state;
	enum vouch_error_code code = site_lock(it, LOCK_MS);

	if (code == VOUCH_OK)
		code = seal_use(it);
	site_unlock(it);
	return code;
}

static const struct vouch_procedure take_procedure = {
	.runs_hooks = 1,
	.steps =
		(const struct vouch_step[]){
			{ .name = "take",
			  .is_due = take_is_due,
			  .run = take_run,
			  .text = "make this site the primary site" },
			{ .name = "primary",
			  .run = site_primary_await,
			  .text = "wait until a node is the primary",
			  .only_waits = 1 },
			{ 0 },
		},
};

enum vouch_error_code site_seal_take(struct site_run *it)
{
	struct file file = { .path = it->argument };

	VOUCH_TRY(vouch__privilege_borrow(it->config, file_read, &file,
					  &it->error));
	if (site_notice_read(it->config, file.text, &it->seal, &it->error) !=
	    VOUCH_OK) {
		it->error.code = VOUCH_E_ARGUMENT;
		VOUCH_TRY(vouch__error_prefix(&it->error,
					      "%.200s is not a valid seal file",
					      file.path));
	}
	VOUCH_TRY(address_check(it, &it->seal));
	impact_warn_of_statistics(&it->impact, it->config, NULL);
	/* The person has consented at the other site, when the seal was
	 * written. */
	it->steps.is_confirmed = 1;
	return vouch__steps_run(&it->steps, &take_procedure, it);
}
