// SPDX-License-Identifier: BSD-2-Clause
/*
 * The outer message of an entry's body is its **effective** part, the one in force. Of `decision`
 * and `auto_drain`, the other one is nested in the field `behind`, and `displaced` in `former`.
 */
#include "lbnode/health/core/override.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/text.h"
#include "lib/cluster/maglev.h"
#include "proto/override.pb-c.h"

#define ALL_POOLS "+"
/* How long the end of an automatic drain is remembered, in tenths of a second: 30 days. */
#define DRAIN_TOMBSTONE_TTL (30U * 86400 * HF_STAMPS_PER_SECOND)

const char *hf_override_action_name(enum hf_override_action action)
{
	static const char *const names[] = { "none", "drain", "disable", "weight" };

	return names[action];
}

bool hf_override_target_is_valid(const char *target)
{
	size_t pool_length = strcspn(target, "/");

	if (strlen(target) > HF_OVERRIDE_TARGET_MAX || !target[pool_length])
		return false;
	return (strncmp(target, ALL_POOLS "/", 2) == 0 || hf_text_is_name(target, pool_length)) &&
	       hf_text_is_name(target + pool_length + 1, strlen(target + pool_length + 1));
}

bool hf_override_text_is_valid(const char *text)
{
	return strlen(text) <= HF_OVERRIDE_TEXT_MAX && !hf_text_unprintable_reason(text);
}

static bool fits_its_entry(const struct hf_override *o)
{
	const char *node = hf_hold_node_of(o->target);

	if (o->kv_kind == HF_KV_DRAIN_OVERRIDE)
		return (!o->hold[0] || hf_hold_name_is_valid(o->hold)) && !o->is_automatic &&
		       o->action <= HF_OVERRIDE_DRAIN &&
		       (node ? hf_override_text_is_valid(node) && !strchr(node, '/')
			     : hf_override_target_is_valid(o->target));
	if (o->kv_kind == HF_KV_WEIGHT_OVERRIDE &&
	    (o->is_automatic || hf_override_is_drain_or_disable(o)))
		return false;
	return !o->hold[0] && hf_override_target_is_valid(o->target);
}

bool hf_override_is_valid(const struct hf_override *o)
{
	return fits_its_entry(o) && hf_override_text_is_valid(o->author) &&
	       hf_override_text_is_valid(o->reason) && o->action >= HF_OVERRIDE_NONE &&
	       o->action <= HF_OVERRIDE_WEIGHT &&
	       (o->action != HF_OVERRIDE_WEIGHT ||
		(o->weight >= 1 && o->weight <= HF_MAGLEV_WEIGHT_MAX));
}

bool hf_override_is_in_force(const struct hf_override *o, struct hf_stamp now)
{
	return o->action != HF_OVERRIDE_NONE &&
	       (!o->expires.tenths || o->expires.tenths > now.tenths);
}

bool hf_override_is_drain_or_disable(const struct hf_override *o)
{
	return o->action == HF_OVERRIDE_DRAIN || o->action == HF_OVERRIDE_DISABLE;
}

uint8_t hf_override_kv_kind(const struct hf_override *o)
{
	if (o->action == HF_OVERRIDE_WEIGHT)
		return HF_KV_WEIGHT_OVERRIDE;
	return o->action == HF_OVERRIDE_DRAIN && !o->is_automatic ? HF_KV_DRAIN_OVERRIDE
								  : HF_KV_OVERRIDE;
}

int hf_override_rank(const struct hf_override *o)
{
	static const int ranks[] = {
		[HF_OVERRIDE_WEIGHT] = 1, [HF_OVERRIDE_DRAIN] = 3, [HF_OVERRIDE_DISABLE] = 4
	};

	return o->action && o->is_automatic ? 2 : ranks[o->action];
}

static const char *stored_name(const struct hf_override *o)
{
	return o->kv_kind == HF_KV_DRAIN_OVERRIDE && !o->hold[0] ? HF_HOLD_PLAIN : o->hold;
}

/* Returns the offset of the target in a KV key of this kind. */
static uint16_t target_offset(uint8_t kind)
{
	return kind == HF_KV_DRAIN_OVERRIDE ? 1 + crypto_shorthash_BYTES : 1;
}

/* Returns the key's length. */
static uint16_t write_override_key(uint8_t *out, const struct hf_override *o)
{
	static const unsigned char hash_key[crypto_shorthash_KEYBYTES] = "holdfast hold..";
	const size_t length = strnlen(o->target, HF_OVERRIDE_TARGET_MAX);
	const char *name = stored_name(o);

	out[0] = o->kv_kind;
	if (o->kv_kind == HF_KV_DRAIN_OVERRIDE)
		crypto_shorthash(out + 1, (const unsigned char *)name, strlen(name), hash_key);
	memcpy(out + target_offset(out[0]), o->target, length);
	return target_offset(out[0]) + length;
}

const struct hf_kv_entry *hf_override_find_entry(const struct hf_kv_store *store,
						 const struct hf_override *o)
{
	uint8_t key[HF_KV_KEY_MAX];

	return hf_kv_find(store, key, write_override_key(key, o));
}

/* Returns the part that is in force, or else the decision's tombstone. Returns NULL if there is
 * neither. */
static const struct hf_override *find_effective_part(const struct hf_override_parts *p,
						     struct hf_stamp now)
{
	const struct hf_override *decision = &p->decision, *drain = &p->auto_drain;
	const bool is_decision_current =
		decision->action == HF_OVERRIDE_NONE || hf_override_is_in_force(decision, now);

	if (hf_override_is_in_force(drain, now) &&
	    (!is_decision_current || hf_override_rank(drain) > hf_override_rank(decision)))
		return drain;
	return is_decision_current && decision->version ? decision : NULL;
}

/* Returns when the KV entry expires; 0: never. An override in force has its own expiry. A
 * decision's tombstone stays until `forget_at`, and an automatic drain's for
 * DRAIN_TOMBSTONE_TTL. */
static struct hf_stamp entry_expiry(const struct hf_override_parts *p,
				    const struct hf_override *effective)
{
	const uint64_t drain_began = (p->auto_drain.set_at - HF_STAMP_EPOCH_MS) / 1000;

	if (effective && effective->action != HF_OVERRIDE_NONE)
		return effective->expires;
	if (p->decision.version)
		return p->decision.forget_at;
	return HF_STAMP(drain_began * HF_STAMPS_PER_SECOND + DRAIN_TOMBSTONE_TTL);
}

/* The message points to the override's texts. */
static void encode_part(Holdfast__Override *to, const struct hf_override *o)
{
	holdfast__override__init(to);
	to->author_utf8 = (char *)o->author;
	to->reason_utf8 = (char *)o->reason;
	to->action = (Holdfast__OverrideAction)o->action;
	to->weight = o->action == HF_OVERRIDE_WEIGHT ? o->weight : 0;
	to->version = o->version;
	to->replaces = o->replaces;
	to->set_at = o->set_at;
	to->expires = o->expires.tenths;
	to->automatic = o->is_automatic;
	to->hold = (char *)stored_name(o);
	to->forced = o->is_forced;
	to->server = o->server;
	to->moved = o->is_moved;
	to->forget_at = o->forget_at.tenths;
	to->renewed_at = o->renewed_at.tenths;
}

static bool fits_in_entry(const Holdfast__Override *body)
{
	return holdfast__override__get_packed_size(body) <= HF_KV_BODY_MAX;
}

/* Adds as much of the displaced decision as fits into the entry. Drops its reason first, then its
 * author, and finally the whole part. */
static void add_displaced(Holdfast__Override *body, Holdfast__Override *part,
			  const struct hf_override *displaced)
{
	encode_part(part, displaced);
	body->former = part;
	if (!fits_in_entry(body))
		part->reason_utf8 = NULL;
	if (!fits_in_entry(body))
		part->author_utf8 = NULL;
	if (!fits_in_entry(body))
		body->former = NULL;
}

/* Encodes the parts as a KV entry, as of `now`. Returns false if the texts are too long. */
bool hf_override_encode(struct hf_override_kv_buf *out, const struct hf_override_parts *parts,
			struct hf_stamp now)
{
	const struct hf_override *candidates[] = { &parts->decision, &parts->auto_drain };
	const struct hf_override *effective = find_effective_part(parts, now),
				 *any = hf_override_any_part(parts);
	Holdfast__Override outer = HOLDFAST__OVERRIDE__INIT, hidden[2], displaced;
	Holdfast__Override *body = &outer, *list[2];

	if (effective)
		encode_part(&outer, effective);
	body->hold = (char *)stored_name(any);
	body->behind = list;
	for (int i = 0; i < 2; i++) {
		if (candidates[i] == effective || !candidates[i]->version)
			continue;
		encode_part(&hidden[i], candidates[i]);
		list[body->n_behind++] = &hidden[i];
	}
	if (parts->displaced.version)
		add_displaced(body, &displaced, &parts->displaced);
	if (!fits_in_entry(body))
		return false;
	out->entry = (struct hf_kv_entry){
		.key = out->key,
		.key_length = write_override_key(out->key, any),
		.body = out->body,
		.body_length = holdfast__override__pack(body, out->body),
		.expires = entry_expiry(parts, effective),
	};
	return true;
}

static bool entry_key_matches(const struct hf_kv_entry *entry, const struct hf_override *o)
{
	uint8_t key[HF_KV_KEY_MAX];

	return write_override_key(key, o) == entry->key_length &&
	       memcmp(key, entry->key, entry->key_length) == 0;
}

/* Returns the UTF-8 text if it is valid, or else the ASCII form of a stored entry, or "". So an
 * override stays valid even if this release can't display its text. */
static const char *select_text(const char *utf8, const char *ascii)
{
	return utf8[0] && hf_override_text_is_valid(utf8) ? utf8 : ascii;
}

/* Decodes one part of the entry into *o. Returns whether that part is valid. */
static bool decode_part(const struct hf_kv_entry *entry, const Holdfast__Override *from,
			struct hf_override *o)
{
	const uint16_t offset = target_offset(entry->key[0]);

	*o = (struct hf_override){ .action = (enum hf_override_action)from->action,
				   .weight = from->weight,
				   .expires = { from->expires },
				   .set_at = from->set_at,
				   .version = from->version,
				   .kv_kind = entry->key[0],
				   .replaces = from->replaces,
				   .is_automatic = from->automatic,
				   .is_forced = from->forced,
				   .server = from->server,
				   .is_moved = from->moved,
				   .forget_at = { from->forget_at },
				   .renewed_at = { from->renewed_at } };
	snprintf(o->target, sizeof(o->target), "%.*s", entry->key_length - offset,
		 entry->key + offset);
	if (strcmp(from->hold, HF_HOLD_PLAIN) != 0)
		snprintf(o->hold, sizeof(o->hold), "%s", from->hold);
	snprintf(o->author, sizeof(o->author), "%s", select_text(from->author_utf8, from->author));
	snprintf(o->reason, sizeof(o->reason), "%s", select_text(from->reason_utf8, from->reason));
	/* The KV store rejects entries with absurdly high versions. A part's version must not
	 * exceed its entry's, so that it is bounded too. */
	return hf_override_is_valid(o) && entry_key_matches(entry, o) &&
	       o->set_at < INT64_MAX / 2 && (!entry->version || o->version <= entry->version);
}

/* Returns the entry's unpacked body, which the caller frees; or NULL. */
static Holdfast__Override *unpack_override(const struct hf_kv_entry *entry)
{
	if (!hf_kv_is_override(entry->key[0]) ||
	    entry->key_length <= target_offset(entry->key[0]) ||
	    entry->key_length > target_offset(entry->key[0]) + HF_OVERRIDE_TARGET_MAX)
		return NULL;
	return holdfast__override__unpack(NULL, entry->body_length, entry->body);
}

/* Decodes only the effective part. Returns false if the entry is not a valid override. */
bool hf_override_decode(const struct hf_kv_entry *entry, struct hf_override *o)
{
	Holdfast__Override *body = unpack_override(entry);
	const bool is_valid = body && decode_part(entry, body, o);

	holdfast__override__free_unpacked(body, NULL);
	return is_valid;
}

bool hf_override_decode_parts(const struct hf_kv_entry *entry, struct hf_override_parts *parts)
{
	Holdfast__Override *body = unpack_override(entry);
	bool is_valid = true;

	if (!body)
		return false;
	memset(parts, 0, sizeof(*parts));
	/* The last iteration decodes the outer message. */
	for (size_t i = 0; i <= body->n_behind && is_valid; i++) {
		const Holdfast__Override *part = i < body->n_behind ? body->behind[i] : body;

		if (part->version)
			is_valid = decode_part(entry, part,
					       part->automatic ? &parts->auto_drain
							       : &parts->decision);
	}
	if (body->former && is_valid)
		is_valid = decode_part(entry, body->former, &parts->displaced);
	holdfast__override__free_unpacked(body, NULL);
	return is_valid && (parts->decision.version || parts->auto_drain.version);
}

void hf_override_read_parts(const struct hf_kv_store *store, const struct hf_override *o,
			    struct hf_override_parts *parts)
{
	const struct hf_kv_entry *entry = hf_override_find_entry(store, o);

	if (!entry || !hf_override_decode_parts(entry, parts))
		memset(parts, 0, sizeof(*parts));
}

struct hf_override hf_override_find_auto_drain(const struct hf_kv_store *store, const char *target)
{
	struct hf_override key = { .kv_kind = HF_KV_OVERRIDE };
	struct hf_override_parts parts;

	snprintf(key.target, sizeof(key.target), "%s", target);
	hf_override_read_parts(store, &key, &parts);
	return parts.auto_drain;
}

struct hf_stamp hf_override_last_ended(const struct hf_kv_store *store, const char *pool,
				       const char *backend)
{
	uint64_t last = HF_STAMP_EPOCH_MS;
	struct hf_override key = { .hold = "" }, found;

	for (int i = 0; i < 4; i++) {
		const struct hf_kv_entry *entry;

		key.kv_kind = i & 1 ? HF_KV_OVERRIDE : HF_KV_DRAIN_OVERRIDE;
		snprintf(key.target, sizeof(key.target), "%s/%s", i & 2 ? pool : ALL_POOLS,
			 backend);
		entry = hf_override_find_entry(store, &key);
		if (entry && hf_override_decode(entry, &found) && !found.action &&
		    found.set_at > last)
			last = found.set_at;
	}
	return HF_STAMP((last - HF_STAMP_EPOCH_MS) / HF_STAMP_MS);
}
