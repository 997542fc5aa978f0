/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A decision as one HTML page. Nothing is decided or derived here: all content
 * comes from the story or the summary. */
#include "common/json.h"
#include "explain/page_style.h"
#include "explain/phrase.h"
#include "explain/story.h"

/* `text` is escaped; `open` and `close` are markup. */
static void element(FILE *out, const char *open, const char *text,
		    const char *close)
{
	(void)fputs(open, out);
	vouch__html_write(out, text);
	(void)fputs(close, out);
}

static void sentences_write(FILE *out, struct json_object *list,
			    const char *before, int has_title)
{
	for (size_t i = 0; i < vouch__json_length(list); i++) {
		struct json_object *sentence = vouch__json_at(list, i);
		int first = i == 0 && has_title;

		element(out, first ? "<h1>" : "<p>", before, "");
		element(out, "", vouch__json_text(sentence, "text"),
			first ? "</h1>\n" : "</p>\n");
	}
}

static void part_write(FILE *out, struct json_object *part, int has_title)
{
	const char *command = vouch__json_text(part, "type");

	sentences_write(out, vouch__json_array(part, "sentences"), "",
			has_title);
	if (command[0] != '\0')
		element(out, "<pre class=\"type\"><code>", command,
			"</code></pre>\n");
}

static void summary_write(FILE *out, struct json_object *summary)
{
	part_write(out, summary, 1);
	sentences_write(out, vouch__json_array(summary, "also"), "Also: ", 0);
	part_write(out, json_object_object_get(summary, "loss"), 0);
}

/* --- Who was granted which epoch, drawn and as a table. --- */

enum {
	LANES_LEFT = 130,
	LANES_WIDTH = 450,
	WIDEST = 90,
	LANE_HEIGHT = 26,
	BAR_HEIGHT = 14,
};

/* One column an epoch, one lane a holder, both in the order of the list. */
struct lanes {
	uint32_t lane[VOUCH_GRANTS_MAX];
	uint32_t column[VOUCH_GRANTS_MAX];
	const char *holder[VOUCH_GRANTS_MAX];
	uint32_t lane_count;
	uint32_t column_count;
	uint32_t width;
};

static uint32_t lane_of(struct lanes *lanes, const char *holder)
{
	for (uint32_t i = 0; i < lanes->lane_count; i++)
		if (strcmp(lanes->holder[i], holder) == 0)
			return i;
	lanes->holder[lanes->lane_count] = holder;
	return lanes->lane_count++;
}

static void lanes_find(struct lanes *lanes, const struct vouch_story *story)
{
	for (uint32_t i = 0; i < story->epoch_count; i++) {
		if (i == 0 ||
		    story->epochs[i].epoch != story->epochs[i - 1].epoch)
			lanes->column_count++;
		lanes->column[i] = lanes->column_count - 1;
		lanes->lane[i] = lane_of(lanes, story->epochs[i].holder);
	}
	lanes->width = LANES_WIDTH / lanes->column_count;
	if (lanes->width > WIDEST)
		lanes->width = WIDEST;
}

static void bar_write(FILE *out, const struct lanes *lanes, uint32_t i,
		      const struct vouch_story_epoch *epoch)
{
	uint32_t x = LANES_LEFT + lanes->width * lanes->column[i];
	uint32_t y = LANE_HEIGHT * lanes->lane[i] + 8;

	(void)fprintf(out,
		      "<rect class=\"epoch %s\" x=\"%u\" y=\"%u\" width=\"%u\" "
		      "height=\"%d\"><title>epoch %" PRIu64 ", ",
		      epoch->outcome, x + 2, y, lanes->width - 4, BAR_HEIGHT,
		      epoch->epoch);
	element(out, "", epoch->holder, ": ");
	element(out, "", epoch->outcome, " (");
	element(out, "", epoch->source, ")</title></rect>\n");
}

/* Two sources of the same grant are drawn one over the other: dashed over full
 * where they differ. */
static void lanes_write(FILE *out, const struct vouch_story *story)
{
	struct lanes lanes = { 0 };
	uint32_t height;

	lanes_find(&lanes, story);
	height = LANE_HEIGHT * lanes.lane_count + 22;
	(void)fprintf(out,
		      "<svg viewBox=\"0 0 600 %u\" role=\"img\" "
		      "aria-label=\"The holder of each epoch, oldest first, "
		      "also listed in the table below\">\n",
		      height);
	for (uint32_t i = 0; i < lanes.lane_count; i++) {
		(void)fprintf(out, "<text x=\"0\" y=\"%u\">",
			      LANE_HEIGHT * i + 19);
		element(out, "",
			strlen(lanes.holder[i]) > 16 ? "\xe2\x80\xa6"
						     : lanes.holder[i],
			"</text>\n");
	}
	for (uint32_t i = 0; i < story->epoch_count; i++) {
		bar_write(out, &lanes, i, &story->epochs[i]);
		if (i == 0 || lanes.column[i] != lanes.column[i - 1])
			(void)fprintf(
				out,
				"<text x=\"%u\" y=\"%u\">%" PRIu64 "</text>\n",
				LANES_LEFT + lanes.width * lanes.column[i] + 2,
				height - 4, story->epochs[i].epoch);
	}
	(void)fputs("</svg>\n<p class=\"source\">Filled bar: the promotion "
		    "took place. Dashed bar: the outcome is unknown. Empty "
		    "bar: the promotion did not take place.</p>\n",
		    out);
}

static void table_write(FILE *out, const struct vouch_story *story)
{
	(void)fputs(
		"<div class=\"scroll\"><table>\n"
		"<thead><tr><th scope=\"col\">epoch</th><th scope=\"col\">"
		"holder</th><th scope=\"col\">promotion</th>"
		"<th scope=\"col\">contract</th><th scope=\"col\">source</th>"
		"</tr></thead>\n<tbody>\n",
		out);
	VOUCH_EACH (epoch, story->epochs, story->epoch_count) {
		(void)fprintf(out, "<tr><th scope=\"row\">%" PRIu64 "</th>",
			      epoch->epoch);
		element(out, "<td>", epoch->holder, "</td>");
		element(out, "<td>", epoch->outcome, "</td>");
		(void)fprintf(out, "<td>%u of %u</td>", epoch->k,
			      epoch->member_count);
		element(out, "<td>", epoch->source, "</td></tr>\n");
	}
	(void)fputs("</tbody></table></div>\n", out);
}

static void epochs_write(FILE *out, const struct vouch_story *story)
{
	if (story->epoch_count == 0)
		return;
	(void)fputs("<section aria-labelledby=\"epochs\">\n<h2 "
		    "id=\"epochs\">Granted epochs</h2>\n",
		    out);
	lanes_write(out, story);
	table_write(out, story);
	(void)fputs("</section>\n", out);
}

/* --- The page. --- */

enum { AXIS_LEFT = 130, AXIS_WIDTH = 330, ROW_HEIGHT = 26 };

static void head_write(FILE *out, int is_supposed, const char *what,
		       const char *id)
{
	(void)fputs("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n"
		    "<meta charset=\"utf-8\">\n"
		    "<meta http-equiv=\"Content-Security-Policy\" "
		    "content=\"default-src 'none'; style-src 'unsafe-inline'; "
		    "img-src data:; "
		    "base-uri 'none'; form-action 'none'\">\n"
		    "<meta name=\"viewport\" "
		    "content=\"width=device-width, initial-scale=1\">\n"
		    "<meta name=\"referrer\" content=\"no-referrer\">\n"
		    /* Browsers ask for an icon by themselves. */
		    "<link rel=\"icon\" href=\"data:,\">\n",
		    out);
	element(out,
		is_supposed ? "<title>vouch: simulation: " : "<title>vouch: ",
		what, ", ");
	element(out, "", id, "</title>\n");
	(void)fputs("<style>" VOUCH_PAGE_STYLE "</style>\n</head>\n<body>\n"
		    "<main>\n",
		    out);
}

static void differences_write(FILE *out, struct json_object *differences)
{
	size_t count = vouch__json_length(differences);

	(void)fputs(count > 0 ? "<p>Differences (&minus;: actual, +: "
				"simulated):</p>\n<ul>\n"
			      : "<p>No difference: no rule depends on these "
				"changes.</p>\n",
		    out);
	VOUCH_EACH_ELEMENT (difference, differences) {
		struct json_object *finding =
			json_object_object_get(difference, "finding");

		element(out,
			strcmp(vouch__json_text(difference, "in"), "after") == 0
				? "<li>+ "
				: "<li>&minus; ",
			vouch__story_mark(finding), " ");
		element(out, "", vouch__json_text(finding, "name"), ": ");
		element(out, "", vouch__json_text(finding, "text"), "</li>\n");
	}
	(void)fputs(count > 0 ? "</ul>\n" : "", out);
}

/* This section comes first, so that no reader takes a hypothetical verdict for
 * a real one (P6-A3). */
static void supposed_write(FILE *out, struct json_object *supposed)
{
	struct json_object *before = json_object_object_get(supposed, "before");

	element(out,
		"<section class=\"supposed\" aria-labelledby=\"supposed\">\n"
		"<h2 id=\"supposed\">",
		vouch__json_text(supposed, "warning"), "</h2>\n");
	(void)fputs("<p>Assumed changes, after which the evidence is "
		    "collected again:</p>\n<ul>\n",
		    out);
	VOUCH_EACH_ELEMENT (change, vouch__json_array(supposed, "supposed")) {
		element(out, "<li><code>", vouch__json_text(change, "change"),
			"</code>: ");
		element(out, "", vouch__json_text(change, "supposes"),
			"</li>\n");
	}
	element(out, "</ul>\n<p>Actual verdict: ",
		vouch__json_text(before, "decision"), ": ");
	element(out, "", vouch__json_text(before, "why"), "</p>\n");
	differences_write(out, vouch__json_array(supposed, "differences"));
	(void)fputs("</section>\n", out);
}

static void opening_write(FILE *out, const struct vouch_story *story)
{
	struct json_object *epoch;

	if (story->supposed)
		supposed_write(out, story->supposed);
	(void)fputs(story->summary    ? "<h2>"
		    : story->supposed ? "<h1>simulated "
				      : "<h1>",
		    out);
	(void)fputs(story->permitted ? "<span class=\"permit\">permit</span>: "
				     : "<span class=\"veto\">veto</span>: ",
		    out);
	element(out, "", vouch__json_text(story->verdict, "why"),
		story->summary ? "</h2>\n" : "</h1>\n");
	element(out, "<p>", story->asked, "</p>\n");
	if (json_object_object_get_ex(story->verdict, "epoch", &epoch))
		(void)fprintf(out,
			      "<p>The permit is for epoch %" PRId64 ".</p>\n",
			      json_object_get_int64(epoch));
}

static void remedy_write(FILE *out, struct json_object *remedy)
{
	size_t count = vouch__json_length(remedy);

	for (size_t i = 0; i < count; i++)
		element(out, i == 0 ? "<li>" : "; and ",
			vouch__json_text_at(remedy, i), "");
	(void)fputs(count > 0 ? "</li>\n" : "", out);
}

static void unblock_write(FILE *out, const struct vouch_story *story)
{
	VOUCH_EACH_ELEMENT (finding,
			    vouch__json_array(story->verdict, "findings")) {
		if (strcmp(vouch__story_mark(finding), "open") == 0 &&
		    vouch__json_text(finding, "unblock")[0] != '\0')
			element(out, "<li>",
				vouch__json_text(finding, "unblock"),
				"</li>\n");
	}
}

static void remedies_write(FILE *out, const struct vouch_story *story)
{
	struct json_object *remedies =
		vouch__json_array(story->verdict, "remedies");
	size_t count = vouch__json_length(remedies);

	(void)fputs("<section aria-labelledby=\"unblock\">\n<h2 "
		    "id=\"unblock\">What a permit requires</h2>\n",
		    out);
	if (count == 0)
		element(out, "<p>",
			vouch__json_text(story->verdict, "remedies_note"),
			"</p>\n");
	(void)fputs(count > 1 ? "<p>Any one of these changes is enough:</p>\n"
				"<ul>\n"
			      : "<ul>\n",
		    out);
	VOUCH_EACH_ELEMENT (remedy, remedies)
		remedy_write(out, remedy);
	if (count == 0)
		unblock_write(out, story);
	(void)fputs("</ul>\n</section>\n", out);
}

static void facts_write(FILE *out, struct json_object *finding)
{
	struct json_object *facts = vouch__json_array(finding, "facts");

	if (vouch__json_length(facts) == 0)
		return;
	(void)fputs("\n<ul class=\"facts\">\n", out);
	VOUCH_EACH_ELEMENT (fact, facts) {
		element(out, "<li>", vouch__json_text(fact, "node"), " ");
		element(out, "",
			vouch__phrase_label(vouch__json_text(fact, "fact")),
			": ");
		element(out, "<b>", vouch__json_text(fact, "value"), "</b> ");
		element(out, "<span class=\"source\">[",
			vouch__phrase_label(vouch__json_text(fact, "source")),
			"]</span></li>\n");
	}
	(void)fputs("</ul>", out);
}

static void finding_write(FILE *out, struct json_object *finding)
{
	const char *mark = vouch__story_mark(finding);
	struct json_object *rule = json_object_object_get(finding, "rule");

	(void)fprintf(out, "<li><span class=\"mark %s\">%s</span> ",
		      strcmp(mark, "not used") == 0 ? "not-used" : mark, mark);
	element(out, "", vouch__json_text(finding, "text"), " ");
	(void)fprintf(out, "<span class=\"rule\">(rule %d ",
		      json_object_get_int(rule));
	element(out, "", vouch__json_text(finding, "name"), ", ");
	element(out, "", vouch__json_text(finding, "invariant"), ")</span>");
	facts_write(out, finding);
	(void)fputs("</li>\n", out);
}

static void tree_write(FILE *out, const struct vouch_story *story)
{
	struct json_object *findings =
		vouch__json_array(story->verdict, "findings");
	const char *obligation = NULL;

	(void)fputs("<section aria-labelledby=\"proof\">\n<h2 id=\"proof\">The "
		    "proof</h2>\n<ul class=\"tree\">\n",
		    out);
	VOUCH_EACH_ELEMENT (finding, findings) {
		const char *next = vouch__story_obligation(finding);

		if (next != obligation) {
			(void)fputs(obligation ? "</ul></details></li>\n" : "",
				    out);
			element(out, "<li><details open><summary>", next,
				"</summary>\n<ul>\n");
			obligation = next;
		}
		finding_write(out, finding);
	}
	(void)fputs(obligation ? "</ul></details></li>\n" : "", out);
	(void)fputs("</ul>\n</section>\n", out);
}

static void axis_row_write(FILE *out, const struct vouch_story_member *member,
			   uint32_t row)
{
	uint32_t y = ROW_HEIGHT * (row + 1);
	uint32_t x = AXIS_LEFT + AXIS_WIDTH * member->along_permille / 1000;

	(void)fprintf(out, "<text x=\"0\" y=\"%u\">", y + 4);
	/* The picture has room for so much; the table has the whole name. */
	element(out, "", strlen(member->name) > 16 ? "…" : member->name,
		"</text>");
	(void)fprintf(out, "<line x1=\"%d\" x2=\"%d\" y1=\"%u\" y2=\"%u\"/>",
		      AXIS_LEFT, AXIS_LEFT + AXIS_WIDTH, y, y);
	if (member->position_lsn == 0)
		(void)fprintf(out, "<text x=\"%d\" y=\"%u\">not read</text>\n",
			      AXIS_LEFT + AXIS_WIDTH + 12, y + 4);
	else
		(void)fprintf(out,
			      "<circle%s cx=\"%u\" cy=\"%u\" r=\"6\"/>"
			      "<text x=\"%d\" y=\"%u\">%s</text>\n",
			      member->candidate ? " class=\"candidate\"" : "",
			      x, y, AXIS_LEFT + AXIS_WIDTH + 12, y + 4,
			      member->position);
}

static void axis_write(FILE *out, const struct vouch_story *story)
{
	uint32_t height = ROW_HEIGHT * (story->member_count + 1);

	(void)fprintf(out,
		      "<svg viewBox=\"0 0 600 %u\" role=\"img\" "
		      "aria-label=\"WAL positions of the members, also "
		      "listed in the table below\">\n",
		      height);
	(void)fprintf(out,
		      "<line class=\"bound\" x1=\"%d\" x2=\"%d\" y1=\"4\" "
		      "y2=\"%u\"/>\n",
		      AXIS_LEFT + AXIS_WIDTH, AXIS_LEFT + AXIS_WIDTH,
		      height - 4);
	for (uint32_t i = 0; i < story->member_count; i++)
		axis_row_write(out, &story->members[i], i);
	(void)fputs("</svg>\n", out);
}

static void members_write(FILE *out, const struct vouch_story *story)
{
	if (story->member_count == 0)
		return;
	(void)fputs("<section aria-labelledby=\"members\">\n<h2 "
		    "id=\"members\">State of the nodes before the "
		    "decision</h2>\n",
		    out);
	if (story->furthest[0] != '\0') {
		element(out,
			"<p>The dashed line marks the highest WAL "
			"position, ",
			story->furthest, ".</p>\n");
		axis_write(out, story);
	}
	(void)fputs("<div class=\"scroll\"><table>\n<thead><tr><th "
		    "scope=\"col\">node</th><th scope=\"col\">role</th><th "
		    "scope=\"col\">WAL position</th></tr></thead>\n<tbody>\n",
		    out);
	VOUCH_EACH (member, story->members, story->member_count) {
		element(out, "<tr><th scope=\"row\">", member->name, "</th>");
		element(out, "<td>", member->role, "</td>");
		element(out, "<td>",
			member->position[0] ? member->position : "not read",
			"</td></tr>\n");
	}
	(void)fputs("</tbody></table></div>\n</section>\n", out);
}

static void attempt_write(FILE *out, const struct vouch_story *story)
{
	(void)fputs("<section aria-labelledby=\"attempt\">\n<h2 id=\"attempt\">"
		    "The attempt</h2>\n",
		    out);
	if (story->moment_count == 0) {
		(void)fputs("<p>This page was made without the journal, so "
			    "it has no times. To see the times, run on the "
			    "node that decided: <code>vouch "
			    "explain</code></p>\n</section>\n",
			    out);
		return;
	}
	for (uint32_t i = 0; i < story->fact_count; i++) {
		element(out, i == 0 ? "<p>" : "; ", story->facts[i].key, ": ");
		element(out, "", story->facts[i].value, "");
	}
	(void)fputs(story->fact_count > 0 ? "</p>\n<ol class=\"time\">\n"
					  : "<ol class=\"time\">\n",
		    out);
	VOUCH_EACH (moment, story->moments, story->moment_count) {
		element(out, "<li>", moment->text, "");
		element(out, " <span class=\"source\">", moment->time, "");
		element(out, moment->elapsed[0] ? ", after " : "",
			moment->elapsed, "</span></li>\n");
	}
	(void)fputs("</ol>\n</section>\n", out);
}

static void steps_write(FILE *out, const struct vouch_story *story)
{
	if (story->step_count == 0)
		return;
	(void)fputs("<section aria-labelledby=\"steps\">\n<h2 "
		    "id=\"steps\">The evidence, in the order of "
		    "collection</h2>\n<ol>\n",
		    out);
	for (uint32_t i = 0; i < story->step_count; i++)
		element(out, "<li>", story->steps[i].text, "</li>\n");
	(void)fputs("</ol>\n</section>\n", out);
}

enum vouch_error_code vouch__page_render(const struct vouch_story *story,
					 char **page, struct vouch_error *error)
{
	size_t size;
	FILE *out = open_memstream(page, &size);

	if (!out) {
		*page = NULL;
		return VOUCH_NO_MEMORY(error);
	}
	head_write(out, story->supposed != NULL,
		   vouch__json_text(story->verdict, "decision"),
		   vouch__json_text(story->verdict, "request"));
	/* For people first; the proof is folded, and whole. */
	if (story->summary) {
		summary_write(out, story->summary);
		members_write(out, story);
		(void)fputs("<details class=\"whole\">\n<summary>The full "
			    "proof</summary>\n",
			    out);
	}
	opening_write(out, story);
	if (!story->permitted)
		remedies_write(out, story);
	tree_write(out, story);
	if (!story->summary)
		members_write(out, story);
	attempt_write(out, story);
	steps_write(out, story);
	epochs_write(out, story);
	(void)fputs(story->summary ? "</details>\n" : "", out);
	element(out, "</main>\n<footer><p>Not covered by the guarantee: ",
		vouch__json_text(story->verdict, "outside_the_promise"),
		".</p></footer>\n</body>\n</html>\n");
	*page = vouch__stream_finish(out, page);
	return *page ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}

void vouch__page_of_loss(FILE *out, const char *id, struct json_object *summary)
{
	head_write(out, 0, "accepted data loss", id);
	summary_write(out, summary);
	(void)fputs("</main>\n</body>\n</html>\n", out);
}
