/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Requests, each of which begins a stream over TCP between two nodes:
 *
 *      client -> server    length (2) | a sealed datagram: Fetch or Call, with a nonce
 *      server -> client    frames.h
 *
 * Like any datagram, the request is sealed for the server's current boot id, and its counter is
 * accepted once. So a replayed request has no effect, and gets no answer.
 */
#ifndef HF_SYNC_REQUEST_H
#define HF_SYNC_REQUEST_H

#include "lib/cluster/record.h"
#include "proto/gossip.pb-c.h"
#include "syncd/core/clock.h"
#include "syncd/core/frames.h"

struct hf_member;
struct hf_sync;

enum hf_request_kind { HF_REQUEST_SNAPSHOT, HF_REQUEST_CALL };

struct hf_request {
	enum hf_request_kind kind;
	uint8_t key[HF_CIPHER_KEY]; /* key of the answer's frames */
	/* HF_REQUEST_SNAPSHOT: the shards whose records are requested. */
	struct hf_shard_set shards;
	uint32_t program; /* HF_REQUEST_CALL: the local program that the RPC is for */
	/* HF_REQUEST_CALL: the RPC's payload; valid until the core is called again. */
	const uint8_t *message;
	size_t length;
};

/* Returns the length of a request from the first two bytes of a stream that another node opened, or
 * 0 if this is not a request. */
size_t hf_request_length(const uint8_t *bytes);

/* Decrypts and parses the request, which follows the two bytes of its length. Returns false if it
 * is refused; that is counted, and the caller must close the stream. */
bool hf_request_open(struct hf_sync *sync, const uint8_t *bytes, size_t length, struct hf_us now,
		     struct hf_request *request);

/* Encrypts a request for the member `to` into s->sealed, preceded by its length, and returns the
 * total size. `nonce` points to the body's nonce field, which gets a new value. Writes the key for
 * decrypting the answer to `key`. */
size_t hf_request_seal(struct hf_sync *s, const struct hf_member *to, const ProtobufCMessage *body,
		       ProtobufCBinaryData *nonce, const char purpose[8],
		       uint8_t key[HF_CIPHER_KEY]);

#endif
