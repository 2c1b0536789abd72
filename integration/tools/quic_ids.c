// SPDX-License-Identifier: BSD-2-Clause
/*
 * Has Debian's ngtcp2-server, whose connection IDs are 18 random bytes, name itself in them. It is
 * preloaded, and takes each request for so many random bytes for one of an ID:
 *
 *	LD_PRELOAD=quic_ids.so QUIC_ID="ROTATION SERVER_ID NONCE_BYTES KEY|-" gtlsserver ...
 */
#include <dlfcn.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/aes.h"
#include "lbnode/plan/core/quic_lb.h"

#define ID_BYTES 18

int gnutls_rnd(int level, void *data, size_t length);

static struct {
	uint32_t rotation;
	uint8_t server_id[HF_QUIC_SERVER_ID_MAX], key[16];
	size_t server_id_length;
	struct hf_quic_format format;
	struct hf_aes_box encrypt, decrypt;
} self;

__attribute__((constructor)) static void read_environment(void)
{
	char server_id[32], key[40];
	unsigned int nonce;
	const char *text = getenv("QUIC_ID");

	if (!text || sscanf(text, "%u %31s %u %39s", &self.rotation, server_id, &nonce, key) != 4)
		return;
	sodium_hex2bin(self.server_id, sizeof(self.server_id), server_id, strlen(server_id), NULL,
		       &self.server_id_length, NULL);
	sodium_hex2bin(self.key, sizeof(self.key), key, strlen(key), NULL, NULL, NULL);
	self.format = hf_quic_format(self.server_id_length, nonce, key[0] == '-' ? NULL : self.key);
	hf_aes_init_tables(&self.encrypt, &self.decrypt);
	if (self.format.passes == 1)
		hf_aes_expand_key(self.format.key, self.key, HF_AES_ENCRYPT);
}

/* What the reader undoes: its passes are their own reverse. */
static void hide(struct hf_quic_id *id)
{
	const struct hf_quic_reader reader = { &self.encrypt, &self.decrypt };
	const struct hf_quic_format *f = &self.format;

	memcpy(id->text, id->byte + 1, 16);
	if (f->passes == 1)
		hf_aes_crypt_block(&self.encrypt, f->key, HF_AES_ENCRYPT, id->text);
	if (f->passes > 1) {
		memcpy(id->half[HF_QUIC_LEFT], id->byte + 1, 16);
		memcpy(id->half[HF_QUIC_RIGHT], id->byte + 1 + f->right_offset, 16);
		for (int i = 0; i < 4; i++) {
			id->half[0][i] &= f->half[0][i];
			id->half[1][i] &= f->half[1][i];
		}
		for (uint32_t pass = 1; pass <= 4; pass++)
			hf_quic_feistel_pass(&reader, f, id, pass);
		hf_quic_join_halves(f, id);
	}
	memcpy(id->byte + 1, id->text, f->length);
}

int gnutls_rnd(int level, void *data, size_t length)
{
	int (*real)(int level, void *data, size_t length) = dlsym(RTLD_NEXT, "gnutls_rnd");
	struct hf_quic_id id = { 0 };
	int err = real(level, data, length);

	if (err || length != ID_BYTES || !self.format.length)
		return err;
	memcpy(id.byte, data, ID_BYTES);
	id.byte[0] = self.rotation << 5 | self.format.length;
	memcpy(id.byte + 1, self.server_id, self.server_id_length);
	hide(&id);
	memcpy(data, id.byte, ID_BYTES);
	return 0;
}
