// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/handshake.h"

#include <string.h>

/* A nonce of zeros is safe, since each key encrypts only one message. */
static const uint8_t nonce[crypto_secretbox_NONCEBYTES];

/* BLAKE2b with the token as its key. `use` is the personalisation string, and must have 16
 * characters. */
static void hash_with_token(const struct hf_join_token *token, const char *use, const void *in,
			    size_t length, uint8_t out[32])
{
	crypto_generichash_blake2b_salt_personal(out, 32, in, length, token->bytes,
						 sizeof(token->bytes), NULL, (const uint8_t *)use);
}

void hf_join_sign(const struct hf_join_token *token, struct hf_join_request *request)
{
	hash_with_token(token, "holdfast 1 proof", request, offsetof(struct hf_join_request, proof),
			request->proof);
}

bool hf_join_is_invited(const struct hf_join_token *token, const struct hf_join_request *request)
{
	struct hf_join_request expected = *request;

	hf_join_sign(token, &expected);
	return crypto_verify_32(expected.proof, request->proof) == 0;
}

bool hf_join_seal(const struct hf_join_token *token, const struct hf_join_key_pair *own,
		  const struct hf_join_request *request, const char *text, size_t length,
		  uint8_t *reply)
{
	uint8_t unused[32], shared[32], key[32];

	if (crypto_kx_server_session_keys(unused, shared, own->public_key, own->secret_key,
					  request->public_key) < 0)
		return false;
	hash_with_token(token, "holdfast 1 reply", shared, sizeof(shared), key);
	crypto_secretbox_easy(mempcpy(reply, own->public_key, sizeof(own->public_key)),
			      (const uint8_t *)text, length, nonce, key);
	return true;
}

bool hf_join_open(const struct hf_join_token *token, const struct hf_join_key_pair *own,
		  const uint8_t *reply, size_t length, char *text)
{
	uint8_t unused[32], shared[32], key[32];

	if (length < HF_JOIN_OVERHEAD ||
	    crypto_kx_client_session_keys(shared, unused, own->public_key, own->secret_key, reply) <
		    0)
		return false;
	hash_with_token(token, "holdfast 1 reply", shared, sizeof(shared), key);
	return crypto_secretbox_open_easy((uint8_t *)text, reply + crypto_kx_PUBLICKEYBYTES,
					  length - crypto_kx_PUBLICKEYBYTES, nonce, key) == 0;
}
