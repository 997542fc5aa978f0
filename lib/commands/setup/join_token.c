/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file generates and parses the join token, and encrypts with it. */
#include "commands/setup/setup.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

enum {
	LETTERS = 20,
	GROUP = 5,
	KEY = 32,
	NONCE = 12,
	TAG = 16,
	TEXT_MAX = 64 << 20
};

/* The alphabet lacks i, l, o and u, which people misread. */
static const char alphabet[] = "0123456789abcdefghjkmnpqrstvwxyz";

int secret_draw(char *text, size_t length)
{
	if (RAND_bytes((unsigned char *)text, (int)length) != 1)
		return 0;
	for (size_t i = 0; i < length; i++)
		text[i] = alphabet[text[i] & 31];
	text[length] = '\0';
	return 1;
}

int join_token_parse(struct join_token *token, const char *typed)
{
	size_t used = 0;

	for (; *typed != '\0' && used < JOIN_TOKEN_SIZE; typed++) {
		const char letter = (char)tolower((unsigned char)*typed);

		if (letter == '-' || isspace((unsigned char)letter))
			continue;
		if (!strchr(alphabet, letter) || used == JOIN_TOKEN_SIZE - 1)
			break;
		if (used % (GROUP + 1) == GROUP)
			token->text[used++] = '-';
		token->text[used++] = letter;
	}
	if (*typed != '\0' || used != JOIN_TOKEN_SIZE - 1)
		used = 0;
	token->text[used] = '\0';
	return used > 0;
}

int join_token_draw(struct join_token *token)
{
	char letters[LETTERS + 1];

	return secret_draw(letters, LETTERS) &&
	       join_token_parse(token, letters);
}

int join_token_derive(struct join_token *token, const char *password,
		      const char *salt)
{
	char letters[LETTERS + 1] = "";

	if (PKCS5_PBKDF2_HMAC(password, -1, (const unsigned char *)salt,
			      (int)strlen(salt), 4096, EVP_sha256(), LETTERS,
			      (unsigned char *)letters) != 1)
		return 0;
	for (size_t i = 0; i < LETTERS; i++)
		letters[i] = alphabet[letters[i] & 31];
	return join_token_parse(token, letters);
}

static int derive(const struct join_token *token, const char *purpose,
		  unsigned char key[KEY])
{
	return token->text[0] != '\0' &&
	       HMAC(EVP_sha256(), token->text, (int)strlen(token->text),
		    (const unsigned char *)purpose, strlen(purpose), key,
		    NULL) != NULL;
}

static void hexadecimal_put(const unsigned char *bytes, size_t count,
			    char *text)
{
	for (size_t i = 0; i < count; i++)
		(void)snprintf(text + 2 * i, 3, "%02x", bytes[i]);
}

int join_token_password(const struct join_token *token,
			char password[JOIN_PASSWORD_SIZE])
{
	unsigned char key[KEY];

	if (!derive(token, "vouch join: password", key))
		return 0;
	hexadecimal_put(key, KEY, password);
	return 1;
}

/* Works in place. `box` has the nonce, the tag, and `length` bytes of text. */
static int cipher_run(const struct join_token *token, int encrypts,
		      unsigned char *box, size_t length)
{
	unsigned char key[KEY], *tag = box + NONCE, *text = tag + TAG;
	EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
	int done;
	int is_well =
		cipher && length < TEXT_MAX &&
		derive(token, "vouch join: key", key) &&
		EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), NULL, key, box,
				  encrypts) == 1 &&
		EVP_CipherUpdate(cipher, text, &done, text, (int)length) == 1 &&
		(encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG,
						 TAG, tag) == 1) &&
		EVP_CipherFinal_ex(cipher, text + done, &done) == 1 &&
		(!encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG,
						  TAG, tag) == 1);

	EVP_CIPHER_CTX_free(cipher);
	explicit_bzero(key, sizeof(key));
	return is_well;
}

char *join_token_encrypt(const struct join_token *token, const char *text)
{
	const size_t length = strlen(text), size = NONCE + TAG + length;
	unsigned char *box = malloc(size);
	char *hexadecimal = NULL;

	if (!box)
		return NULL;
	memcpy(box + NONCE + TAG, text, length);
	if (RAND_bytes(box, NONCE) == 1 && cipher_run(token, 1, box, length))
		hexadecimal = malloc(2 * size + 1);
	if (hexadecimal)
		hexadecimal_put(box, size, hexadecimal);
	free(box);
	return hexadecimal;
}

char *join_token_decrypt(const struct join_token *token,
			 const char *hexadecimal)
{
	long size = 0;
	unsigned char *box = OPENSSL_hexstr2buf(hexadecimal, &size);
	const size_t length = (size_t)size - NONCE - TAG;
	char *text = NULL;

	if (box && size >= NONCE + TAG && cipher_run(token, 0, box, length))
		text = strndup((char *)box + NONCE + TAG, length);
	OPENSSL_free(box);
	return text;
}
