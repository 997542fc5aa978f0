/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a site notice or a seal file, which have one format. It is read
 * as it stands, and again with a correct signature. An accepted notice is
 * written and read back unchanged, and is rejected after a change (P6-A1). The
 * input is also read as the seal that a stopped primary's server reports. */
#include "tests/fuzz/fuzz_parser.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "diagnosis/sites/site_view.h"

#define SALT "vouch site notice 1"

static struct vouch_config config = { .repl_user = "vouch",
				      .passfile = "/tmp/vouch-fuzz-XXXXXX" };
static unsigned char key[32];

static void passfile_remove(void)
{
	(void)unlink(config.passfile);
}

static void key_make(void)
{
	const int fd = mkstemp(config.passfile);

	must(dprintf(fd, "*:*:*:vouch:secret\n") > 0 && close(fd) == 0 &&
	     atexit(passfile_remove) == 0);
	must(PKCS5_PBKDF2_HMAC("secret", -1, (const unsigned char *)SALT,
			       strlen(SALT), 4096, EVP_sha256(), sizeof(key),
			       key));
}

/* Replaces all that follows the first line. */
static void sign(char *text)
{
	size_t length = strcspn(text, "\n");
	unsigned char digest[32];

	must(HMAC(EVP_sha256(), key, sizeof(key), (unsigned char *)text, length,
		  digest, NULL) != NULL);
	text[length++] = '\n';
	for (size_t i = 0; i < sizeof(digest); i++)
		(void)snprintf(text + length + 2 * i, 3, "%02x", digest[i]);
}

static void notice_try(const char *text)
{
	VOUCH_LOCAL(struct vouch_site_answer, answer);
	VOUCH_LOCAL(struct vouch_site_notice, again);
	VOUCH_LOCAL(struct vouch_sites_facts, facts);
	struct vouch_error error = { 0 };
	char written[SITE_TEXT_SIZE], resigned[SITE_TEXT_SIZE];

	if (!accepted(site_notice_read(&config, text, &answer->notice, &error),
		      &error))
		return;
	answer->answers = answer->has_notice = answer->is_of_this_run = 1;
	vouch__site_peer_add(facts, answer, "n4", 1);
	vouch__site_neighbour_add(facts, answer, 1, 1);
	if (!accepted(
		    site_notice_sign(&config, &answer->notice, written, &error),
		    &error))
		return;
	/* This also shows that sign() gets past the signature. */
	memcpy(resigned, written, sizeof(resigned));
	sign(resigned);
	must(site_notice_read(&config, resigned, again, &error) == VOUCH_OK);
	must(memcmp(again, &answer->notice, sizeof(*again)) == 0);
	written[vouch__crc32c(0, text, strlen(text)) % strlen(written)] ^= 1;
	must(site_notice_read(&config, written, again, &error) != VOUCH_OK);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static int has_key;
	VOUCH_OWNED_TEXT(text) = strndup((const char *)data, size);
	VOUCH_LOCAL_ARRAY(char, longer, size + 2 * sizeof(key) + 2);
	struct vouch_cluster_seal seal = { 0 };

	if (!has_key)
		key_make();
	has_key = 1;
	(void)vouch__seal_read(text, &seal);
	notice_try(text);
	memcpy(longer, data, size);
	sign(longer);
	notice_try(longer);
	return 0;
}
