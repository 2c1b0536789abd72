/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's keys and what is derived from them.
 *
 * A key file has one key per line, of 64 hexadecimal digits. Nodes encrypt with the first key. They
 * also accept all other keys of the file, so keys can be changed without an interruption. A line
 * `flow KEY` holds the key for hashing flows. It stays when the others change, because all that a
 * cluster remembers of its flows is found by these hashes. Without such a line it is derived from
 * the first key. Lines that begin with # are comments; all versions refuse other lines.
 *
 * Anyone who has the cluster key can join the cluster. So its file is for root and syncd's user:
 * root:holdfast-key, mode 0640. Other key files are for root alone. A file that everyone can read,
 * or that others than its owner can write, is refused. One that the group `holdfast` can read,
 * whose members must not change anything, is accepted, so that such nodes start after an upgrade.
 * Daemons warn of it (hf_key_file_is_readable_by()), and so do `lbctl status` and `lbctl doctor`.
 */
#ifndef HF_KEYS_H
#define HF_KEYS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define HF_CLUSTER_KEY_BYTES 32
#define HF_KEY_RING_MAX	     8

struct hf_cluster_key {
	unsigned char bytes[HF_CLUSTER_KEY_BYTES];
};

struct hf_key_ring {
	struct hf_cluster_key key[HF_KEY_RING_MAX]; /* the first key is the one that encrypts */
	uint32_t count;
	struct hf_cluster_key flow;
};

/* Names of the derived keys: crypto_kdf's subkey ids. Never renumber. */
enum hf_key_use {
	HF_KEY_FLOW = 1, /* 16 bytes: the SipHash key for 5-tuples; derived from hf_key_ring.flow */
	HF_KEY_GOSSIP = 2, /* 32 bytes: XChaCha20-Poly1305 of datagrams and streams */
	/* 16 bytes; the first one tells a receiver which key of the ring a message uses. */
	HF_KEY_ID = 3,
	/* 16 bytes: the SipHash key that authenticates packets which one node forwards to
	 * another. */
	HF_KEY_HOP = 4,
	/* 16 bytes; 10 of them are a secret by which the data plane marks the frames that it passes
	 * to the kernel. */
	HF_KEY_MARK = 5,
	HF_KEY_MASK = 6, /* 16 bytes: the SipHash key for fingerprints of masked secrets */
};

/* Reads a key file. Returns 0, or a negative errno and in error[0..size-1] a line that says what is
 * wrong, and what to do. */
int hf_key_ring_read(const char *path, struct hf_key_ring *ring, char *error, size_t size);

/* Reads a key file that has only one key, of `bytes` bytes. Returns the same as
 * hf_key_ring_read(). */
int hf_key_read(const char *path, uint8_t *key, size_t bytes, char *error, size_t size);

/* Returns whether the file has this group, which can read it. */
bool hf_key_file_is_readable_by(const char *path, const char *group);

/* Fills in the key of insecure clusters, which is public and the same everywhere. */
void hf_key_ring_insecure(struct hf_key_ring *ring);

/* Derives the subkey for `use` from a cluster key, into derived[0..size-1]. A subkey of 16 bytes
 * can be used as a SipHash key: two little-endian words. */
void hf_key_derive(const struct hf_cluster_key *key, enum hf_key_use use, void *derived,
		   size_t size);

#endif
