/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a timeline history file. In an accepted history, the timelines
 * ascend and follow each other without a gap (P6-S2). */
#include "tests/fuzz/fuzz_parser.h"

#include "engines/postgresql/wal/wal.h"

static void history_check(const struct vouch_timelines *history)
{
	struct vouch_switch list[VOUCH_HISTORY_MAX];
	uint64_t begin, end, reached = 0;
	uint32_t last = 0;

	for (uint32_t i = 0; i < history->count; i++) {
		const uint32_t timeline = history->ancestors[i].timeline;

		must(timeline > last && timeline < history->timeline);
		must(vouch__pg_history_span(history, timeline, &begin, &end));
		must(begin == reached && end >= begin);
		must(begin == end ||
		     vouch__pg_history_at(history, begin) == timeline);
		last = timeline;
		reached = end;
	}
	must(vouch__pg_history_at(history, reached) == history->timeline);
	must(vouch__timelines_list(history, history->timeline, list) <=
	     history->count);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint32_t timelines[] = { 0, 1, 4, UINT32_MAX };
	struct vouch_error error = { 0 };
	struct vouch_timelines history;

	for (size_t i = 0; i < VOUCH_COUNT(timelines); i++) {
		if (!accepted(vouch__pg_history_parse((const char *)data, size,
						      timelines[i], &history,
						      &error),
			      &error))
			continue;
		must((history.count > 0) == (timelines[i] > 1));
		history_check(&history);
		vouch__timelines_release(&history);
	}
	return 0;
}
