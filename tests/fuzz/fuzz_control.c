/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is pg_control, for each major version. It is read as it stands, and
 * again with that version's number and a correct checksum. A rejected file
 * yields no values, and an accepted one is rejected after a bit has changed. */
#include "tests/fuzz/fuzz_parser.h"

#include "engines/postgresql/datadir/datadir.h"

static int is_read(const uint8_t *bytes, size_t size,
		   const struct vouch_pg_major *major)
{
	struct vouch_error error = { 0 };
	struct vouch_pg_control control;
	const int is_valid = accepted(
		vouch__pg_control_decode(bytes, size, major, &control, &error),
		&error);

	must(is_valid == (control.system_id != 0));
	must(is_valid == (control.checkpoint != 0));
	must(is_valid == (control.segment_size >= 1 << 20));
	must(is_valid == (vouch__pg_control_timeline(&control) != 0));
	must(control.state <= VOUCH_PG_IN_PRODUCTION);
	return is_valid;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct vouch_pg_major *major;
	uint8_t *copy = malloc(size);

	for (int n = 14; copy && (major = vouch__pg_major_find(n)); n++) {
		const size_t end = major->checksum_at;

		(void)is_read(data, size, major);
		if (size < end + 4)
			continue;
		memcpy(copy, data, size);
		number_put(copy + 8, 4, major->control_version);
		number_put(copy + end, 4, vouch__crc32c(0, copy, end));
		(void)is_read(copy, size, major);
		copy[vouch__crc32c(0, data, size) % end] ^= 1;
		must(!is_read(copy, size, major));
	}
	free(copy);
	return 0;
}
