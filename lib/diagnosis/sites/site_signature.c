/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "diagnosis/sites/site_view.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "common/file_system.h"
#include "common/json.h"
#include "engines/postgresql/client/logins.h"

#define SALT "vouch site notice 1"
#define BLANKS " \t\r\n"

enum { KEY = 32, ROUNDS = 4096, DIGITS = 2 * KEY };

/* The key takes as many rounds as PostgreSQL's own hash of the same password.
 * Each thread therefore keeps its last key, with a digest of that password. */
static _Thread_local struct {
	unsigned char password_digest[KEY], key[KEY];
} cache;

static int key_derive(const char *password)
{
	unsigned char digest[KEY], key[KEY];

	if (!HMAC(EVP_sha256(), SALT, strlen(SALT),
		  (const unsigned char *)password, strlen(password), digest,
		  NULL))
		return 0;
	if (memcmp(digest, cache.password_digest, KEY) == 0)
		return 1;
	if (PKCS5_PBKDF2_HMAC(password, -1, (const unsigned char *)SALT,
			      strlen(SALT), ROUNDS, EVP_sha256(), KEY,
			      key) != 1)
		return 0;
	memcpy(cache.key, key, KEY);
	memcpy(cache.password_digest, digest, KEY);
	return 1;
}

static const unsigned char *key_get(const struct vouch_config *config,
				    struct vouch_error *error)
{
	char password[VOUCH_PG_PASSWORD_SIZE];
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(config->passfile);
	const int is_known =
		vouch__pg_password_of(text, config->repl_user, password) &&
		key_derive(password);

	explicit_bzero(password, sizeof(password));
	if (is_known)
		return cache.key;
	(void)vouch__error_set(error, VOUCH_E_CONFIG,
			       "two sites require a passfile with the line "
			       "*:*:*:%s:PASSWORD on each node",
			       config->repl_user);
	return NULL;
}

static enum vouch_error_code digest_make(const struct vouch_config *config,
					 const char *text, size_t length,
					 char digits[DIGITS + 1],
					 struct vouch_error *error)
{
	const unsigned char *key = key_get(config, error);
	unsigned char digest[KEY];

	if (!key)
		return error->code;
	if (!HMAC(EVP_sha256(), key, KEY, (const unsigned char *)text, length,
		  digest, NULL))
		return VOUCH_NO_MEMORY(error);
	for (size_t i = 0; i < KEY; i++)
		(void)snprintf(digits + 2 * i, 3, "%02x", digest[i]);
	return VOUCH_OK;
}

enum vouch_error_code site_notice_sign(const struct vouch_config *config,
				       const struct vouch_site_notice *notice,
				       char text[SITE_TEXT_SIZE],
				       struct vouch_error *error)
{
	char digits[DIGITS + 1];

	VOUCH_TRY(vouch__shape_write(&vouch__site_notice_shape, notice, text,
				     SITE_TEXT_SIZE - DIGITS - 3, error));
	VOUCH_TRY(digest_make(config, text, strlen(text), digits, error));
	(void)sprintf(text + strlen(text), "\n%s\n", digits);
	return VOUCH_OK;
}

enum vouch_error_code site_notice_read(const struct vouch_config *config,
				       const char *text,
				       struct vouch_site_notice *notice,
				       struct vouch_error *error)
{
	const char *begin = text + strspn(text, BLANKS);
	size_t length = strcspn(begin, "\r\n");
	const char *signature = begin + length + strspn(begin + length, BLANKS);
	VOUCH_OWNED_JSON(json) = NULL;
	char digits[DIGITS + 1];

	memset(notice, 0, sizeof(*notice));
	while (length > 0 && strchr(BLANKS, begin[length - 1]))
		length--;
	if (begin[0] != '{' || strcspn(signature, BLANKS) != DIGITS)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the content was not written by 'vouch "
					"site', or is truncated");
	VOUCH_TRY(digest_make(config, begin, length, digits, error));
	/* During vouch password, the signer may have another password. */
	for (int i = 1; CRYPTO_memcmp(digits, signature, DIGITS) != 0; i++) {
		VOUCH_OWNED(struct vouch_config, login) =
			vouch__pg_login_get(config, i);

		if (!login)
			break;
		VOUCH_TRY(digest_make(login, begin, length, digits, error));
	}
	if (CRYPTO_memcmp(digits, signature, DIGITS) != 0)
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the signature is invalid (P6-A1): the content was "
			"modified, or was signed with a different password");
	VOUCH_TRY(vouch__json_parse(begin, length, &json, error));
	return vouch__shape_get(&vouch__site_notice_shape, json, notice, error);
}
