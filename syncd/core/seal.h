/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Seals (encrypts and authenticates) every gossip datagram, so that nobody else can read or forge
 * it, and recorded ones have no effect:
 *
 *      0       1        2         4          12         20         28
 *      | ver:4 | key id | cluster | sender   | boot id  | counter  | sealed: a Datagram | tag (16)
 *      |  :4 o |        | tag     |          |          |          | of gossip.proto    |
 *
 * The 24 bytes from 4 on are the nonce: the sender's id, the random number that it drew when it
 * started, and a counter from 1 on, so a nonce never repeats. The additional authenticated data are
 * the first four bytes, the cluster's id, and the *recipient's* id and boot id. So a datagram is
 * invalid for any other node, and for the recipient after a restart. Only if the sender doesn't
 * know the recipient yet, both its ids are 0 and bit o is set. Such an unaddressed datagram may
 * only be a hello.
 */
#ifndef HF_SYNC_SEAL_H
#define HF_SYNC_SEAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* XChaCha20-Poly1305 (draft-irtf-cfrg-xchacha). */
#define HF_CIPHER_KEY 32
#define HF_CIPHER_TAG 16

#define HF_SEAL_VERSION	 1
#define HF_SEAL_HEADER	 28
#define HF_SEAL_OVERHEAD (HF_SEAL_HEADER + HF_CIPHER_TAG)
#define HF_KEYS_MAX	 8

/* One key of the ring. `id` tells the ring's keys apart on the wire. */
struct hf_seal_key {
	uint8_t id;
	uint8_t bytes[HF_CIPHER_KEY];
};

/* The key ring. The first key encrypts; any key may decrypt. */
struct hf_seal_keys {
	struct hf_seal_key key[HF_KEYS_MAX];
	uint32_t count;
};

/* Identifies one run of a node's syncd: the node's id, and a boot id that is new with each
 * start. */
struct hf_identity {
	uint64_t id;
	uint64_t boot_id;
};

struct hf_seal_header {
	struct hf_identity sender;
	uint64_t counter;
	bool is_unaddressed;
	const struct hf_seal_key *key; /* the key that decrypted the datagram */
};

enum hf_seal_fault {
	HF_SEAL_GOOD,
	HF_SEAL_MALFORMED, /* too short, too long, or of another version */
	HF_SEAL_CLUSTER,   /* the datagram is another cluster's */
	HF_SEAL_KEY,	   /* sealed with a key that is not in the ring */
	HF_SEAL_FORGED,	   /* not authentic, or not for this recipient */
};

/* Seals `length` bytes into `out`, which has room for HF_SEAL_OVERHEAD bytes more. Returns the
 * length of the datagram. If `recipient` is NULL, the datagram is unaddressed. `counter` must be a
 * new one each time. */
size_t hf_seal(const struct hf_seal_keys *keys, uint64_t cluster, const struct hf_identity *sender,
	       uint64_t counter, const struct hf_identity *recipient, const uint8_t *plain,
	       size_t length, uint8_t *out);

/* Decrypts and authenticates a datagram addressed to `self`. `plain` needs room for `length` bytes,
 * and *plain_length gets the number written. sealed->key points into `keys`. If decryption fails,
 * sealed->sender is still set, unauthenticated, unless the datagram is malformed. */
enum hf_seal_fault hf_seal_open(const struct hf_seal_keys *keys, uint64_t cluster,
				const struct hf_identity *self, const uint8_t *bytes, size_t length,
				struct hf_seal_header *sealed, uint8_t *plain,
				size_t *plain_length);

#endif
