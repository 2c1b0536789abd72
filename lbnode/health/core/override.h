/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Overrides: operators' orders about a backend, beyond the configuration. They are notices on the
 * board, so all nodes know them. This file reads and writes them, and override_lifecycle.c has the
 * rules by which they change. No I/O.
 *
 * A notice's key is 'w' and "POOL/BACKEND", or "+/BACKEND" for all pools that have a backend of
 * that name. If both are there for a backend, the newer one counts. An operator takes an override
 * back by posting HF_OVERRIDE_NONE, which stays as its tombstone.
 *
 * A notice has two parts: the operator's decision, and an automatic drain. The drain hides the
 * decision while it lasts. They share one notice because older releases look at no other. The body
 * is an Override of proto/override.proto.
 *
 * A **hold** is a drain with a name. It replaces no other override, and only its name ends it. Its
 * key is 'h', a hash of that name, and the target, which may also be "node:NAME".
 */
#ifndef HF_LBNODE_HEALTH_OVERRIDE_H
#define HF_LBNODE_HEALTH_OVERRIDE_H

#include "lib/cluster/kv_store.h"
#include "proto/hold.h"

#define HF_OVERRIDE_TARGET_MAX 128
#define HF_OVERRIDE_TEXT_MAX   120 /* bytes of an author or a reason, in UTF-8 */
/* The longest time that an override can last. The configuration is the place for longer ones. */
#define HF_OVERRIDE_SECONDS_MAX (365U * 86400)

/* The reasons for automatic drains. Those of older releases are recognised by them. */
#define HF_DRAIN_WITH_NODE     "its node is drained"
#define HF_DRAIN_SHUTTING_DOWN "it is shutting down"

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
	uint64_t set_at;	 /* when it was made, in ms since 1970 by the cluster's clock */
	uint64_t version;	 /* orders it among those of its backend; 0: there is none */
	uint64_t replaces;	 /* the version that its author knew; 1: none; 0: unknown */
	uint64_t server;	 /* hf_config_target_address_hash() its target; 0: unknown */
	/* To another target; it stays for nodes that lack that edit (override_renames.c). */
	bool is_moved;
	bool is_automatic;
	bool is_forced;		   /* a node's hold, as by `lbctl drain node --force` */
	struct hf_stamp forget_at; /* when the tombstone of a hold leaves the board; 0: never */
	char hold[HF_HOLD_NAME_MAX + 1]; /* "": it is not a hold */
	char target[HF_OVERRIDE_TARGET_MAX + 1];
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
};

/* All that one notice says of its target. */
struct hf_override_parts {
	struct hf_override decision, drain;
	/* The decision about the server from which an edit has taken this target
	 * (override_renames.c). */
	struct hf_override displaced;
};

/* Returns a part that is there, for the target and the hold's name. */
static inline const struct hf_override *hf_override_any_part(const struct hf_override_parts *parts)
{
	return parts->decision.version ? &parts->decision : &parts->drain;
}

/* A notice, and room for the key and body that it points to. */
struct hf_override_kv_buf {
	struct hf_kv_entry entry;
	uint8_t key[1 + sizeof(uint64_t) + HF_OVERRIDE_TARGET_MAX];
	uint8_t body[HF_KV_BODY_MAX];
};

/* Whether a target is well formed: "POOL/BACKEND" or "+/BACKEND". There may be no such backend. */
bool hf_override_target_is_valid(const char *target);
/* Whether the text may be an author or a reason. */
bool hf_override_text_is_valid(const char *text);
bool hf_override_is_valid(const struct hf_override *override);

/* Whether it has an action, and its time is not up. */
bool hf_override_is_in_force(const struct hf_override *override, struct hf_stamp now);

/* Whether it is a drain or a disable. */
bool hf_override_is_drain_or_disable(const struct hf_override *override);

/* Writes the notice as it must be at `now`. It still lacks its author and version. Returns false if
 * the texts are too long. */
bool hf_override_encode(struct hf_override_kv_buf *out, const struct hf_override_parts *parts,
			struct hf_stamp now);

/* Read a notice: its parts, or the one that is in force. They return false if it is not an
 * override, or not well formed. */
bool hf_override_decode_parts(const struct hf_kv_entry *entry, struct hf_override_parts *parts);
bool hf_override_decode(const struct hf_kv_entry *entry, struct hf_override *override);

bool hf_is_override_entry(const struct hf_kv_entry *entry);

/* Return the notice of this target, or of one of its holds; or NULL. `hold` may be "". */
const struct hf_kv_entry *hf_override_find_entry(const struct hf_kv_store *store,
						 const char *target);
const struct hf_kv_entry *hf_hold_find_entry(const struct hf_kv_store *store, const char *target,
					     const char *hold);

/* Whether `a` counts rather than `b`. Both are of one backend, and neither is a hold. */
bool hf_override_has_priority(const struct hf_override *a, const struct hf_override *b);

/* Returns `former` if that is about the server with this hash, and `shown` is not; else `shown`. */
const struct hf_override *hf_override_select(const struct hf_override *effective,
					     const struct hf_override *displaced, uint64_t server);

/* Return the override in force for a pool's backend, apart from holds. Its action is
 * HF_OVERRIDE_NONE if there is none. The first goes by the name alone. */
struct hf_override hf_override_find(const struct hf_kv_store *store, const char *pool,
				    const char *backend);
struct hf_override hf_override_find_for_server(const struct hf_kv_store *store, const char *pool,
					       const char *backend, uint64_t server);

/* When an operator has last taken an override of the backend back, or undrained it; 0: never. */
struct hf_stamp hf_override_last_ended(const struct hf_kv_store *store, const char *pool,
				       const char *backend);

const char *hf_override_action_name(enum hf_override_action action);

#endif
