/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Remembers which of BIRD's protocols are disabled. `configure` resets each protocol to what
 * bird.conf says, and so undoes `birdc disable` and `birdc enable`. The driver saves the states
 * beforehand, and restores them afterwards. No I/O.
 */
#ifndef HF_BGP_PROTOCOLS_H
#define HF_BGP_PROTOCOLS_H

#include "bgp/core/reply.h"

#define HF_PROTOCOLS_MAX      1024
#define HF_PROTOCOL_NAME_SIZE 65

enum hf_protocol_state {
	HF_PROTOCOL_ENABLED,
	HF_PROTOCOL_DISABLED,
	HF_PROTOCOL_STOPPING, /* the protocol may start again, stay disabled, or be removed */
	HF_PROTOCOL_FAILED,   /* BIRD could not start it, and tries again at a `configure` */
};

/* A row of `show protocols`. */
struct hf_protocol_row {
	char name[HF_PROTOCOL_NAME_SIZE], kind[16];
	enum hf_protocol_state state;
	bool is_up;
	int32_t since_ms; /* time of day of its last change; -1: not known */
};

/* Parses a row of `show protocols`. Returns false for any other line. */
bool hf_protocol_row_parse(const struct hf_reply_line *line, struct hf_protocol_row *row);

struct hf_saved_protocol {
	char name[HF_PROTOCOL_NAME_SIZE];
	bool is_disabled;
	bool is_due; /* the saved state must be restored */
};

struct hf_protocols {
	struct hf_saved_protocol protocol[HF_PROTOCOLS_MAX];
	uint32_t count;
	bool is_stopping; /* a protocol in the last reply is stopping; the caller clears this */
};

/* Saves the state of the protocol in a line of `show protocols`, before a `configure`. */
void hf_protocols_save(struct hf_protocols *protocols, const struct hf_reply_line *line);

/* Call this after a `configure`, which re-enables protocols. Marks all that were disabled as due to
 * be disabled again, without querying BIRD first, so that their sessions have no time to come
 * up. */
void hf_protocols_reset(struct hf_protocols *protocols);

/* Compares a line of `show protocols` from after the `configure` with the saved state. A protocol
 * that has changed becomes due for restoring. */
void hf_protocols_compare(struct hf_protocols *protocols, const struct hf_reply_line *line);

/* Returns the next protocol that is due, which the caller restores; NULL: there is none. */
const struct hf_saved_protocol *hf_protocols_next_due(struct hf_protocols *protocols);

#endif
