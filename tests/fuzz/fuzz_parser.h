/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This header has what the targets for single parsers share. */
#ifndef TESTS_FUZZ_FUZZ_PARSER_H
#define TESTS_FUZZ_FUZZ_PARSER_H

#include "tests/fuzz/fuzz_state.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Returns true after a success. A failure must have a message. */
static inline int accepted(enum vouch_error_code code,
			   struct vouch_error *error)
{
	must(code == VOUCH_OK || error->text[0] != '\0');
	error->text[0] = '\0';
	return code == VOUCH_OK;
}

/* Stores a little-endian number of `size` bytes. */
static inline void number_put(uint8_t *at, size_t size, uint64_t number)
{
	for (; size > 0; size--, number >>= 8)
		*at++ = (uint8_t)number;
}

#endif
