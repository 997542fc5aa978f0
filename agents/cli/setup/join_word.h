/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The word that `vouch setup` prints and `vouch join` asks for: 100 random
 * bits. Two things are derived from it, and neither gives the other away: the
 * password of the role that fetches the invitation, and the key that opens it.
 * So the members' password crosses the network encrypted, with or without TLS,
 * and nobody without the word can give a joining node its parameters (P6-O2).
 */
#ifndef VOUCH_AGENTS_CLI_SETUP_JOIN_WORD_H
#define VOUCH_AGENTS_CLI_SETUP_JOIN_WORD_H

#include <stddef.h>
#include <stdint.h>

#include "common/error.h"

enum { JOIN_WORD_SIZE = 24, JOIN_PASSWORD_SIZE = 65 };

struct join_word {
	char text[JOIN_WORD_SIZE]; /* "xxxxx-xxxxx-xxxxx-xxxxx"; "": none */
	uint64_t until_s;
};

/* These return 0 or NULL when they fail. */
int join_word_draw(struct join_word *word);
/* Capitals, blanks and hyphens do not matter. */
int join_word_parse(struct join_word *word, const char *typed);
int join_word_password(const struct join_word *word,
		       char password[JOIN_PASSWORD_SIZE]);
/* AES-256-GCM, in hexadecimal; free() the result. */
char *join_word_encrypt(const struct join_word *word, const char *text);
char *join_word_decrypt(const struct join_word *word, const char *hexadecimal);

/* Random letters and digits, five bits each. */
int secret_draw(char *text, size_t length);
/* One line without its end, from a file or from "-". A terminal gets the
 * prompt, and does not show what is typed. */
VOUCH_MUST_CHECK enum vouch_error_code secret_read(const char *path,
						   const char *prompt,
						   char *text, size_t size,
						   struct vouch_error *error);

#endif
