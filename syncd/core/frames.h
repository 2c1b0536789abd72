/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The format of the answer on a stream between two nodes, after one has sent the other a sealed
 * request (request.h):
 *
 *      header (24) | length (2), frame | length (2), frame | ... last frame
 *
 * This is a crypto_secretstream. Its key is derived from the cluster's key, the request's nonce and
 * the boot ids of both nodes. So a recorded answer is invalid, and the receiver detects if a frame
 * was changed, left out or cut off.
 */
#ifndef HF_SYNC_FRAMES_H
#define HF_SYNC_FRAMES_H

#include <sodium.h>

#include "syncd/core/seal.h"

#define HF_CIPHER_STREAM_HEADER crypto_secretstream_xchacha20poly1305_HEADERBYTES
/* Bytes by which a frame is longer than its contents. */
#define HF_CIPHER_FRAME crypto_secretstream_xchacha20poly1305_ABYTES

#define HF_FRAMES_CHUNK 16384 /* bytes written at once, at most */
#define HF_FRAME_MAX	(HF_FRAMES_CHUNK - 2 - HF_CIPHER_STREAM_HEADER)
#define HF_FRAME_PLAIN	(HF_FRAME_MAX - HF_CIPHER_FRAME)
#define HF_FRAME_NONCE	32

/* Labels of 8 bytes that go into a stream's key derivation, so that snapshots and calls get
 * different keys. */
#define HF_FRAMES_SNAPSHOT "snapshot"
#define HF_FRAMES_CALL	   "\0\0\0\0call"

/* Derives the key of the answer to a request with this nonce. */
void hf_frames_derive_key(uint8_t out[HF_CIPHER_KEY], const char purpose[8],
			  const struct hf_seal_key *key, const uint8_t nonce[HF_FRAME_NONCE],
			  const struct hf_identity *requester, const struct hf_identity *responder);

struct hf_frame_writer {
	crypto_secretstream_xchacha20poly1305_state stream;
	uint8_t header[HF_CIPHER_STREAM_HEADER];
	bool has_header;
};

/* Starts a stream with a random header. These are the only random numbers that the core does not
 * get from its caller. */
void hf_frames_init_writer(struct hf_frame_writer *writer, const uint8_t key[HF_CIPHER_KEY]);
/* Writes the next frame, and the header before the first one, to `out` of HF_FRAMES_CHUNK bytes.
 * Returns the number of bytes. `length` is HF_FRAME_PLAIN at most. */
size_t hf_frames_write(struct hf_frame_writer *writer, const uint8_t *plain, size_t length,
		       bool last, uint8_t *out);

struct hf_frame_reader {
	uint8_t key[HF_CIPHER_KEY];
	crypto_secretstream_xchacha20poly1305_state stream;
	bool has_header;
	uint8_t buffer[2 + HF_FRAME_MAX];
	size_t filled;
};

/* Callback for the contents of one frame. Returns false to stop reading. */
typedef bool (*hf_frame_handler)(void *context, const uint8_t *plain, size_t length, bool last);

/* Calls `on_frame` for each frame that the bytes complete. Returns what is wrong with the stream,
 * as a constant text, or NULL. */
const char *hf_frames_read(struct hf_frame_reader *reader, const uint8_t *bytes, size_t length,
			   hf_frame_handler on_frame, void *context);

#endif
