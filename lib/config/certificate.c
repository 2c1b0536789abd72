// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/certificate.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/text_file.h"

#define PEM_MAX 32768 /* bytes; both texts must fit into a message to lbnode-probes */

static int read_pem(const char *path, char **text, char *error, size_t size)
{
	const int err = hf_text_file_read(path, PEM_MAX, text);

	if (err)
		snprintf(error, size,
			 "can't read %s: %s; each node needs this file, owned by root, of at most "
			 "%d KiB",
			 path, strerror(-err), PEM_MAX / 1024);
	return err;
}

int hf_certificate_read(const struct hf_config_check *check, struct hf_certificate *c, char *error,
			size_t size)
{
	const char *key_file = check->key_file ?: check->cert_file;
	int err;

	*c = (struct hf_certificate){ NULL, NULL };
	if (!check->cert_file)
		return 0;
	err = read_pem(check->cert_file, &c->chain, error, size)
		      ?: read_pem(key_file, &c->key, error, size);
	if (err)
		return err;
	if (!strstr(c->chain, " CERTIFICATE-----"))
		snprintf(error, size,
			 "%s has no certificate in PEM; `openssl x509 -in FILE` converts one",
			 check->cert_file);
	else if (!strstr(c->key, " PRIVATE KEY-----"))
		snprintf(error, size,
			 "%s has no private key in PEM; set key_file to a file that has it",
			 key_file);
	else if (strstr(c->key, "BEGIN ENCRYPTED") || strstr(c->key, ",ENCRYPTED"))
		snprintf(error, size,
			 "the key in %s has a passphrase; `openssl pkey -in FILE` removes it",
			 key_file);
	else
		return 0;
	return -EINVAL;
}

static void free_secret(char **text)
{
	if (*text)
		explicit_bzero(*text, strlen(*text));
	free(*text);
	*text = NULL;
}

void hf_certificate_clear(struct hf_certificate *c)
{
	free_secret(&c->chain);
	free_secret(&c->key);
}
