// SPDX-License-Identifier: BSD-2-Clause
#include <stdio.h>
#include <string.h>

#include "lbnode/plan/core/aes.h"
#include "lbnode/plan/core/quic_lb.h"
#include "tests/unit/unit.h"

static struct hf_aes_box encrypting, decrypting;
static const struct hf_quic_reader reader = { &encrypting, &decrypting };

static uint8_t bytes_of(uint8_t *bytes, const char *hex)
{
	uint8_t count = 0;

	while (sscanf(hex + 2 * count, "%2hhx", &bytes[count]) == 1)
		count++;
	return count;
}

/* FIPS 197, appendix C.1. */
static void aes_both_ways(void **state)
{
	uint8_t key[16], text[16], cipher[16], block[16];
	__u32 words[HF_AES_KEY_WORDS];

	(void)state;
	bytes_of(key, "000102030405060708090a0b0c0d0e0f");
	bytes_of(text, "00112233445566778899aabbccddeeff");
	bytes_of(cipher, "69c4e0d86a7b0430d8cdb78070b4c55a");
	memcpy(block, text, sizeof(block));
	hf_aes_expand_key(words, key, HF_AES_ENCRYPT);
	hf_aes_crypt_block(&encrypting, words, HF_AES_ENCRYPT, (__u32 *)block);
	assert_memory_equal(block, cipher, sizeof(block));
	hf_aes_expand_key(words, key, HF_AES_DECRYPT);
	hf_aes_crypt_block(&decrypting, words, HF_AES_DECRYPT, (__u32 *)block);
	assert_memory_equal(block, text, sizeof(block));
}

/* The draft's vectors, and those of a model that shares no line with the code
 * (tests/models/quic_lb.py). */
static void server_ids_are_found(void **state)
{
	FILE *file = fopen(HF_SOURCE_DIR "/tests/golden/quic_lb.txt", "r");
	char key_hex[40], server_id_hex[40], nonce_hex[40], id_hex[48];
	uint8_t key[16], server_id[16] = { 0 }, nonce[20];
	unsigned int rotation, vectors = 0;

	(void)state;
	assert_non_null(file);
	while (fscanf(file, "%39s %u %39s %39s %47s", key_hex, &rotation, server_id_hex, nonce_hex,
		      id_hex) == 5) {
		bool is_clear = strcmp(key_hex, "-") == 0;
		struct hf_quic_format format;
		struct hf_quic_id id = { 0 };
		uint8_t length;

		bytes_of(key, key_hex);
		memset(server_id, 0, sizeof(server_id));
		length = bytes_of(server_id, server_id_hex);
		format = hf_quic_format(length, bytes_of(nonce, nonce_hex), is_clear ? NULL : key);
		bytes_of(id.byte, id_hex);
		assert_int_equal(hf_quic_rotation(&id), rotation);
		hf_quic_read_server_id(&reader, &format, &id);
		assert_memory_equal(id.server_id, server_id, sizeof(server_id));
		vectors++;
	}
	fclose(file);
	assert_true(vectors > 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(aes_both_ways),
		cmocka_unit_test(server_ids_are_found),
	};

	hf_aes_init_tables(&encrypting, &decrypting);
	return cmocka_run_group_tests_name("quic_lb", tests, NULL, NULL);
}
