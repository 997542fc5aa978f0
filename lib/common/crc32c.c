/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/crc32c.h"

#include <string.h>

/* A CRC is linear, so a byte's entry is the XOR of the entries of its bits. */
#define BIT(n, bit, entry) (((n) & (bit)) != 0 ? (entry) : 0u)
#define ENTRY(n)                                                               \
	(BIT(n, 1, 0xf26b8303u) ^ BIT(n, 2, 0xe13b70f7u) ^                     \
	 BIT(n, 4, 0xc79a971fu) ^ BIT(n, 8, 0x8ad958cfu) ^                     \
	 BIT(n, 16, 0x105ec76fu) ^ BIT(n, 32, 0x20bd8edeu) ^                   \
	 BIT(n, 64, 0x417b1dbcu) ^ BIT(n, 128, 0x82f63b78u))
#define ENTRIES_4(n) ENTRY(n), ENTRY((n) + 1), ENTRY((n) + 2), ENTRY((n) + 3)
#define ENTRIES_16(n)                                                          \
	ENTRIES_4(n), ENTRIES_4((n) + 4), ENTRIES_4((n) + 8), ENTRIES_4((n) + 12)
#define ENTRIES_64(n)                                                          \
	ENTRIES_16(n), ENTRIES_16((n) + 16), ENTRIES_16((n) + 32),             \
		ENTRIES_16((n) + 48)

/* Of the reflected polynomial 0x82f63b78, one entry a byte value. */
static const uint32_t table[256] = { ENTRIES_64(0), ENTRIES_64(64),
				     ENTRIES_64(128), ENTRIES_64(192) };

static uint32_t by_table(uint32_t crc, const unsigned char *bytes, size_t length)
{
	while (length-- > 0)
		crc = table[(crc ^ *bytes++) & 0xff] ^ (crc >> 8);
	return crc;
}

#ifdef __x86_64__
/* The processor's own instruction: whoever looks through a whole journal waits
 * for little else. */
__attribute__((target("sse4.2"))) static uint32_t
by_instruction(uint32_t crc, const unsigned char *bytes, size_t length)
{
	uint64_t wide = crc, word;
	uint32_t narrow;

	for (; length >= sizeof(word); length -= sizeof(word)) {
		memcpy(&word, bytes, sizeof(word));
		wide = __builtin_ia32_crc32di(wide, word);
		bytes += sizeof(word);
	}
	for (narrow = (uint32_t)wide; length > 0; length--)
		narrow = __builtin_ia32_crc32qi(narrow, *bytes++);
	return narrow;
}
#endif

uint32_t vouch__crc32c(uint32_t crc, const void *data, size_t length)
{
#ifdef __x86_64__
	if (__builtin_cpu_supports("sse4.2"))
		return ~by_instruction(~crc, data, length);
#endif
	return ~by_table(~crc, data, length);
}
