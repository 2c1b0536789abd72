/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The messages of `lbctl join`. Each end makes a key pair for this one
 * exchange. The request proves that its sender has the token. The reply is encrypted with a key
 * that depends on both pairs and on the token, so it proves the same, and a token that becomes
 * known later does not open it.
 *
 * The reply has these parts, with a 0 byte between them.
 *
 *  1. the key file;
 *  2. the configuration;
 *  3. the word "private", which is not read;
 *  4. "replace" if the inviter waits in `lbctl replace`;
 *  5. the new node's ports that the inviter finds closed, as text for the operator;
 *  6. with "replace", an offer in JSON: {"force": BOOLEAN, "file": a summary as in pair.h}.
 *
 * The inviter then shuts its direction down. A server that declines the offer sends its objections
 * as text. They are sealed like a reply, from a new key pair to the reply's public key.
 */
#ifndef HF_LBCTL_HANDSHAKE_H
#define HF_LBCTL_HANDSHAKE_H

#include <sodium.h>
#include <stdbool.h>

#define HF_JOIN_PORT	       6092
#define HF_JOIN_OVERHEAD       (crypto_kx_PUBLICKEYBYTES + crypto_secretbox_MACBYTES)
#define HF_JOIN_OBJECTIONS_MAX 16384 /* bytes of text; the rest is cut off */

struct hf_join_token {
	uint8_t bytes[16];
};

struct hf_join_key_pair {
	uint8_t public_key[crypto_kx_PUBLICKEYBYTES], secret_key[crypto_kx_SECRETKEYBYTES];
};

struct hf_join_request {
	uint8_t public_key[crypto_kx_PUBLICKEYBYTES];
	char host_name[64]; /* padded with 0 bytes */
	uint8_t proof[32];  /* authenticates all fields before it */
};

/* Sets request->proof, a MAC of the request with the invitation's token as its key. */
void hf_join_sign(const struct hf_join_token *token, struct hf_join_request *request);

bool hf_join_is_invited(const struct hf_join_token *token, const struct hf_join_request *request);

/* Encrypts `text` for the sender of `request`, and writes length + HF_JOIN_OVERHEAD bytes to
 * `reply`. Returns false if the request's public key is not safe to use. */
bool hf_join_seal(const struct hf_join_token *token, const struct hf_join_key_pair *own,
		  const struct hf_join_request *request, const char *text, size_t length,
		  uint8_t *reply);

/* Decrypts a reply of hf_join_seal(), and writes length - HF_JOIN_OVERHEAD bytes to `text`. Returns
 * false if the reply is not authentic. */
bool hf_join_open(const struct hf_join_token *token, const struct hf_join_key_pair *own,
		  const uint8_t *reply, size_t length, char *text);

#endif
