/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Encodes and decodes **overrides**: drains, disables and weights on top of the configuration. They
 * are entries in the KV store; override_lifecycle.c has the rules by which they change. No I/O.
 *
 * An override's **target** is "POOL/BACKEND", or "+/BACKEND" for all pools that have a backend of
 * that name. A drain's may also be "node:NAME". A target's disable, its weight and each of its
 * drains are separate entries, so that none replaces another, even across a partition. Drains
 * differ by their name; one that has a name is a **hold**. An override that has ended stays as a
 * tombstone, with HF_OVERRIDE_NONE.
 */
#ifndef HF_LBNODE_HEALTH_OVERRIDE_H
#define HF_LBNODE_HEALTH_OVERRIDE_H

#include "lib/cluster/kv_store.h"
#include "proto/hold.h"

#define HF_OVERRIDE_TARGET_MAX 128
#define HF_OVERRIDE_TEXT_MAX   120 /* maximum bytes of an author or a reason, in UTF-8 */
/* The maximum duration of an override. Anything longer belongs in the configuration. */
#define HF_OVERRIDE_SECONDS_MAX (365U * 86400)

/* The `reason` texts of automatic drains. */
#define HF_DRAIN_WITH_NODE     "its node is drained"
#define HF_DRAIN_SHUTTING_DOWN "it is shutting down"

enum hf_override_action {
	HF_OVERRIDE_NONE,
	HF_OVERRIDE_DRAIN,   /* no new flows; existing flows end by themselves */
	HF_OVERRIDE_DISABLE, /* all flows leave the backend at once */
	HF_OVERRIDE_WEIGHT,
};

struct hf_override {
	enum hf_override_action action;
	uint32_t weight;	 /* for HF_OVERRIDE_WEIGHT: 1 to HF_MAGLEV_WEIGHT_MAX */
	struct hf_stamp expires; /* on the cluster's clock; 0: never */
	uint64_t set_at;	 /* when it was created, in ms since 1970 on the cluster's clock */
	struct hf_stamp renewed_at; /* when a repetition set `expires`; 0: never */
	uint64_t version; /* orders the overrides of one backend; 0: this struct is empty */
	uint8_t kv_kind;  /* the kind of its entry, which a tombstone's action can't tell */
	/* Version of the previous override that the author knew; 1: there was none; 0: unknown. */
	uint64_t replaces;
	/* Hash of the address that the target stood for (hf_config_target_address_hash()), since a
	 * configuration edit may give the name to another machine; 0: unknown. */
	uint64_t server;
	/* A configuration edit has renamed the backend, and the override was copied to the new
	 * name. This original stays for nodes that have not loaded the edit
	 * (override_renames.c). */
	bool is_moved;
	/* A drain that a node has set by itself, rather than an operator. */
	bool is_automatic;
	bool is_forced; /* a node's drain withdraws VIPs even if no other node announces them */
	/* When a tombstone leaves the KV store, or an override without a backend ends; 0: never. */
	struct hf_stamp forget_at;
	char hold[HF_HOLD_NAME_MAX + 1]; /* a drain's name, or "" */
	char target[HF_OVERRIDE_TARGET_MAX + 1];
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
};

/* All overrides in one target's KV entry, its **parts**. A part whose version is 0 is absent. */
struct hf_override_parts {
	/* What an operator has set, and a drain that a node has set by itself, as when the backend
	 * shuts down. Only the entry of a disable has the latter. */
	struct hf_override decision, auto_drain;
	/* The decision about the server that had this target's name before a configuration edit
	 * (override_renames.c). The protobuf message calls it `former`. */
	struct hf_override displaced;
};

/* Returns a part that is present, from which the entry's key can be read. */
static inline const struct hf_override *hf_override_any_part(const struct hf_override_parts *parts)
{
	return parts->decision.version ? &parts->decision : &parts->auto_drain;
}

/* A KV entry, with storage for the key and body that it points to. The key is the kind, for an
 * operator's drain a hash of its name, and the target. The body is an Override message. */
struct hf_override_kv_buf {
	struct hf_kv_entry entry;
	uint8_t key[1 + sizeof(uint64_t) + HF_OVERRIDE_TARGET_MAX];
	uint8_t body[HF_KV_BODY_MAX];
};

/* Whether a target is well formed: "POOL/BACKEND" or "+/BACKEND". The backend need not exist. */
bool hf_override_target_is_valid(const char *target);
/* Whether the text is valid as an author or a reason. */
bool hf_override_text_is_valid(const char *text);
bool hf_override_is_valid(const struct hf_override *override);

/* Whether the override has an action, and has not expired. */
bool hf_override_is_in_force(const struct hf_override *override, struct hf_stamp now);

bool hf_override_is_drain_or_disable(const struct hf_override *override);

/* Encodes the parts as a KV entry, with the part that is in force at `now` as its main message. The
 * caller sets the entry's author and version. Returns false if the texts are too long. */
bool hf_override_encode(struct hf_override_kv_buf *out, const struct hf_override_parts *parts,
			struct hf_stamp now);

/* Decode a KV entry: all its parts, or only the part in force. Both return false if the entry is
 * not an override, or is malformed. */
bool hf_override_decode_parts(const struct hf_kv_entry *entry, struct hf_override_parts *parts);
bool hf_override_decode(const struct hf_kv_entry *entry, struct hf_override *override);

/* Both look up the entry with the kind, target and name of `override`. Parts that it lacks get the
 * version 0. */
const struct hf_kv_entry *hf_override_find_entry(const struct hf_kv_store *store,
						 const struct hf_override *override);
void hf_override_read_parts(const struct hf_kv_store *store, const struct hf_override *override,
			    struct hf_override_parts *parts);

/* Returns the kind of entry to which a new override with this action belongs. */
uint8_t hf_override_kv_kind(const struct hf_override *override);

/* Of a backend's overrides, one with the highest rank applies. A tombstone has 0. */
int hf_override_rank(const struct hf_override *override);

/* Returns the automatic drain of a pool's backend; its action is HF_OVERRIDE_NONE if it has none.
 */
struct hf_override hf_override_find_auto_drain(const struct hf_kv_store *store, const char *target);

/* Returns when an operator last undrained or enabled the backend; 0: never. */
struct hf_stamp hf_override_last_ended(const struct hf_kv_store *store, const char *pool,
				       const char *backend);

const char *hf_override_action_name(enum hf_override_action action);

#endif
