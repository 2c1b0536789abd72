/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Overrides: operators' orders about a backend, beyond the configuration. They are notices on the
 * board, so all nodes know them, and the newest wins. No I/O.
 *
 * A notice's key is 'w' and "POOL/BACKEND", or "+/BACKEND" for all pools that have a backend of
 * that name. Its body is an Override of proto/override.proto. If both are there for a backend, the
 * newer one counts. An operator takes an override back by posting HF_OVERRIDE_NONE.
 */
#ifndef HF_LBNODE_HEALTH_OVERRIDE_H
#define HF_LBNODE_HEALTH_OVERRIDE_H

#include "lib/board.h"

#define HF_OVERRIDE_TARGET_MAX 128
#define HF_OVERRIDE_TEXT_MAX   120
/* The longest time that an override can last. The configuration is the place for longer ones. */
#define HF_OVERRIDE_SECONDS_MAX (365U * 86400)
/* In stamps, 30 days: how long nodes remember that an override was taken back. A node that was away
 * for less can't bring it back. */
#define HF_OVERRIDE_GONE_LIFE (30U * 86400 * 10)

enum hf_override_action {
	HF_OVERRIDE_NONE,
	HF_OVERRIDE_DRAIN,   /* no new flows; those that it has end by themselves */
	HF_OVERRIDE_DISABLE, /* no flows at all, at once */
	HF_OVERRIDE_WEIGHT,
};

struct hf_override {
	enum hf_override_action action;
	uint32_t weight;	 /* HF_OVERRIDE_WEIGHT: 1 to HF_MAGLEV_WEIGHT_MAX */
	struct hf_stamp expires; /* stamp; 0: never */
	uint64_t version;	 /* when it was made, in ms since 1970 by the cluster's clock */
	char target[HF_OVERRIDE_TARGET_MAX + 1];
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
};

/* A notice, and room for the key and body that it points to. */
struct hf_override_notice {
	struct hf_notice notice;
	uint8_t key[1 + HF_OVERRIDE_TARGET_MAX];
	uint8_t body[HF_NOTICE_BODY_MAX];
};

/* Whether a target is well formed: "POOL/BACKEND" or "+/BACKEND". There may be no such backend. */
bool hf_override_target_is_good(const char *target);

/* Writes the notice of an override by the node `self`. Its version is raised above the one that the
 * board has for this target. Returns false if the override is not well formed. */
bool hf_override_write(struct hf_override_notice *out, const struct hf_board *board,
		       const struct hf_override *override, uint64_t self);

/* Reads a notice. Returns false if it is not an override, or not well formed. */
bool hf_override_read(const struct hf_notice *notice, struct hf_override *override);

/* Returns the override in force for a pool's backend. Its action is HF_OVERRIDE_NONE if there is
 * none.
 */
struct hf_override hf_override_find(const struct hf_board *board, const char *pool,
				    const char *backend);

/* When an operator has last taken an override of the backend back, or undrained it; 0: never. */
struct hf_stamp hf_override_last_ended(const struct hf_board *board, const char *pool,
				       const char *backend);

const char *hf_override_action_name(enum hf_override_action action);

#endif
