// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reads and builds the entry that names the **preferred** backend of an active/standby pool, in the
 * key-value (KV) store that all nodes replicate. That backend is active whenever it can serve;
 * without an entry, it is the pool's first. In a pool without preemption, a backend that takes over
 * becomes the preferred one, so it stays active when the old one recovers.
 *
 * The entry with the higher version wins. An entry that was restored from disk must not undo a
 * failover. So in a pool without preemption, its version is lowered by HF_STAMP_EPOCH_MS
 * (hf_kv_version_outranked()). An entry whose version is at least that constant is **live**, and
 * wins over all restored ones.
 */
#include "lbnode/health/core/active.h"

#include <string.h>
#include <sys/param.h>

#include "lib/config/edit.h"

/* The key is HF_KV_PREFERRED_BACKEND (1 byte) and a hash of the pool's name (8 bytes). */
#define KEY_LENGTH 9

/* The body of the KV entry. A configuration edit preserves a backend's address or its name
 * (lib/config/edit.h). The body has both, so nodes find the same backend whether or not they have
 * loaded the edit. */
struct preference {
	/* `identity` is a hash of the backend's tunnel endpoint; 0: no backend is named, so the
	 * first is preferred. */
	uint64_t identity, address_hash, name_hash;
	/* 1: the backend is named only because it was the pool's first. A pool with preemption
	 * ignores such an entry. */
	uint8_t is_default;
} __attribute__((packed));

/* How well a member matches a preference; a greater value is better. */
enum match { NO_MATCH, SAME_NAME, SAME_ADDRESS, EXACT_MATCH };

static uint64_t hash_name(const char *name)
{
	return hf_health_key(name, 0);
}

static struct preference make_preference(const struct hf_pool_member *member, bool is_default)
{
	return (struct preference){ member->identity, hf_backend_address_hash(&member->address),
				    hash_name(member->name), is_default };
}

static void build_preference_entry(struct hf_health_kv_buf *out, const char *pool,
				   const struct preference *preference, uint64_t version)
{
	const uint64_t pool_hash = hash_name(pool);

	*out = (struct hf_health_kv_buf){ .key = { HF_KV_PREFERRED_BACKEND } };
	memcpy(out->key + 1, &pool_hash, sizeof(pool_hash));
	memcpy(out->body, preference, sizeof(*preference));
	out->entry = (struct hf_kv_entry){ .key = out->key,
					   .key_length = KEY_LENGTH,
					   .body = out->body,
					   .body_length = sizeof(*preference),
					   .version = version };
}

void hf_active_build_entry(struct hf_health_kv_buf *out, const char *pool,
			   const struct hf_pool_member *member)
{
	const struct preference preference = make_preference(member, false);

	build_preference_entry(out, pool, &preference, 0);
}

bool hf_is_active_entry(const struct hf_kv_entry *entry)
{
	return entry->key_length == KEY_LENGTH && entry->key[0] == HF_KV_PREFERRED_BACKEND &&
	       entry->body_length >= sizeof(struct preference);
}

const struct hf_kv_entry *hf_active_find_entry(const struct hf_kv_store *store, const char *pool)
{
	struct hf_health_kv_buf buf;

	build_preference_entry(&buf, pool, &(struct preference){ 0 }, 0);
	return hf_kv_find(store, buf.key, KEY_LENGTH);
}

static uint64_t read_version(const struct hf_kv_store *store, const char *pool)
{
	const struct hf_kv_entry *found = hf_active_find_entry(store, pool);

	return found ? found->version : 0;
}

/* Returns the pool's preference. Its identity is 0 if the KV store names no backend. */
static struct preference read_preference(const struct hf_kv_store *store,
					 const struct hf_config_pool *pool)
{
	const struct hf_kv_entry *found = hf_active_find_entry(store, pool->name);
	struct preference preference = { 0 };

	if (found && hf_is_active_entry(found))
		memcpy(&preference, found->body, sizeof(preference));
	return preference.is_default && pool->preempts ? (struct preference){ 0 } : preference;
}

static enum match match_member(const struct preference *p, const struct hf_pool_member *member)
{
	const struct preference candidate = make_preference(member, false);

	if (!p->identity)
		return NO_MATCH;
	if (candidate.identity == p->identity && candidate.name_hash == p->name_hash)
		return EXACT_MATCH;
	if (candidate.identity == p->identity || candidate.address_hash == p->address_hash)
		return SAME_ADDRESS;
	return candidate.name_hash == p->name_hash ? SAME_NAME : NO_MATCH;
}

/* Returns the member that matches the preference best, or NULL. A removed member is considered only
 * if it can still serve as a fallback for an unusable list of backends. */
static const struct hf_pool_member *find_matching_member(const struct preference *p,
							 const struct hf_pool_members *pool)
{
	const struct hf_pool_member *found = NULL;

	for (uint32_t i = 0; i < hf_members_total(pool); i++) {
		const struct hf_pool_member *m = &pool->member[i];

		if ((!m->is_removed || m->removal.is_fallback_allowed) &&
		    match_member(p, m) > (found ? match_member(p, found) : NO_MATCH))
			found = m;
	}
	return found;
}

static const struct hf_backend_status *
find_matching_status(const struct preference *p, const struct hf_backend_status *statuses,
		     uint32_t count)
{
	const struct hf_backend_status *found = NULL;

	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++)
		if (match_member(p, &s->member) >
		    (found ? match_member(p, &found->member) : NO_MATCH))
			found = s;
	return found;
}

const struct hf_pool_member *hf_active_find_preferred(const struct hf_kv_store *store,
						      const struct hf_pool_members *pool)
{
	const struct preference preference = read_preference(store, pool->config);

	return find_matching_member(&preference, pool);
}

/* Returns false if the entry names its backend only because that was first in the list. */
bool hf_active_is_explicit(const struct hf_kv_store *store, const struct hf_config_pool *pool)
{
	return !read_preference(store, pool).is_default;
}

/* Whether the pool is active/standby, and its active backend stays active when a failed one
 * recovers. */
static bool has_no_preemption(const struct hf_config_pool *pool)
{
	return pool->has_one_active && !pool->preempts;
}

/* Whether this entry, read from disk, must rank below live ones. */
bool hf_active_yields_to_live_entry(const struct hf_kv_entry *entry, const struct hf_config *config)
{
	if (!hf_is_active_entry(entry))
		return false;
	for (uint32_t i = 0; i < config->pool_count; i++) {
		const uint64_t pool_hash = hash_name(config->pools[i].name);

		if (memcmp(&pool_hash, entry->key + 1, sizeof(pool_hash)) == 0)
			return has_no_preemption(&config->pools[i]);
	}
	/* The pool is unknown. It may be a pool without preemption that has been renamed. */
	return true;
}

/* Builds a live entry from a restored or missing one. Returns false if none is needed. */
bool hf_active_build_renewal(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     const struct hf_config_pool *pool)
{
	const uint64_t version = read_version(store, pool->name);
	const struct preference preference = read_preference(store, pool);

	if (!has_no_preemption(pool) || version >= HF_STAMP_EPOCH_MS)
		return false;
	build_preference_entry(out, pool->name, &preference, HF_STAMP_EPOCH_MS + version);
	return true;
}

static const struct hf_backend_status *find_active(const struct hf_backend_status *statuses,
						   uint32_t count)
{
	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++)
		if (s->weight && hf_backend_is_up(s))
			return s;
	return NULL;
}

/* Builds an entry that describes the active backend exactly, and returns whether one is needed.
 * Does nothing after a failover, when the active backend is not the preferred one;
 * hf_active_find_successor() handles that case. */
bool hf_active_build_for_current(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 const struct hf_config_pool *pool,
				 const struct hf_backend_status *statuses, uint32_t count)
{
	struct preference preference = read_preference(store, pool);
	const struct hf_backend_status *preferred =
		find_matching_status(&preference, statuses, count);
	const struct hf_backend_status *active = find_active(statuses, count);

	/* If the entry names no member, the preferred backend is the first one, statuses[0]. */
	if (!has_no_preemption(pool) || !active || active != (preferred ?: statuses) ||
	    match_member(&preference, &active->member) == EXACT_MATCH)
		return false;
	preference = make_preference(&active->member, !preferred || preference.is_default);
	build_preference_entry(out, pool->name, &preference, read_version(store, pool->name) + 1);
	return true;
}

/* Returns a version just above `a` and `b`, which is live if either of them is. It is also above 1,
 * the version of a pool's first entry: a reinstalled node may publish that without knowing any
 * other. */
static uint64_t version_above(uint64_t a, uint64_t b)
{
	const uint64_t version =
		MAX(MAX(hf_kv_version_outranked(a), hf_kv_version_outranked(b)), 1) + 1;

	return MAX(a, b) >= HF_STAMP_EPOCH_MS ? HF_STAMP_EPOCH_MS + version : version;
}

/* Whether the stored entry needs no change for a configuration edit: another node has already
 * adapted it, or has published a later preference. `old` and `next` are the pool before and after
 * the edit. */
static bool is_edit_already_applied(const struct hf_kv_store *store,
				    const struct hf_config_pool *old,
				    const struct hf_pool_members *next)
{
	const struct preference current = read_preference(store, next->config);
	const struct hf_pool_member *member = find_matching_member(&current, next);
	const uint64_t version = hf_kv_version_outranked(read_version(store, next->config->name));

	/* A pool's first entry (version 1) is not a deliberate choice. It is accepted only if it
	 * names the first backend of the new list. */
	if (member != next->member && version <= 1)
		return false;
	if (strcmp(old->name, next->config->name) == 0)
		return member && match_member(&current, member) == EXACT_MATCH;
	/* The pool was renamed, so it has two entries. The one under its new name must be newer. */
	return (member || !next->count) &&
	       version > hf_kv_version_outranked(read_version(store, old->name));
}

/* Builds the entry that keeps the same backend preferred after a configuration edit has changed the
 * pool from `old` to `next`. Returns false if no entry is needed. */
bool hf_active_build_after_edit(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				const struct hf_pool_members *old,
				const struct hf_pool_members *next)
{
	struct preference preference = read_preference(store, old->config);
	const struct hf_pool_member *member = find_matching_member(&preference, old);

	if (!old->config->has_one_active || !next->config->has_one_active ||
	    is_edit_already_applied(store, old->config, next))
		return false;
	/* First describe the backend that was preferred before the edit. */
	if (member)
		preference = make_preference(member, preference.is_default);
	else if (!preference.identity && old->config->backend_count && !next->config->preempts)
		preference = make_preference(old->member, true);
	/* Then find that backend in the new list. */
	member = find_matching_member(&preference, next);
	if (member)
		preference = make_preference(member, preference.is_default);
	/* No member matches. A renamed pool still gets the entry under its new name, because
	 * discovery may not have found the backend yet. */
	else if (!preference.identity || strcmp(old->config->name, next->config->name) == 0)
		return false;
	build_preference_entry(out, next->config->name, &preference,
			       version_above(read_version(store, old->config->name),
					     read_version(store, next->config->name)));
	return true;
}

/* Returns the backend that has taken over and should become the preferred one, or NULL. Reads the
 * preference from the KV store, which may be newer than `statuses`. */
const struct hf_backend_status *hf_active_find_successor(const struct hf_kv_store *store,
							 const struct hf_config_pool *pool,
							 const struct hf_backend_status *statuses,
							 uint32_t count)
{
	const struct preference preference = read_preference(store, pool);
	const struct hf_backend_status *preferred =
		find_matching_status(&preference, statuses, count) ?: statuses;
	const struct hf_backend_status *active = find_active(statuses, count);

	/* A "down" verdict that only this node holds is no ground for a lasting change, since this
	 * node may be cut off. */
	if (!has_no_preemption(pool) || !active || hf_backend_is_up(preferred) ||
	    preferred->is_local_verdict)
		return NULL;
	/* A preferred backend that was just added or undrained may be about to pass its health
	 * check, so wait for that. With `role: primary` there is no need to wait: only one backend
	 * can pass, and the active one does. */
	if (hf_backend_awaits_check(preferred) && pool->role != HF_CONFIG_ROLE_PRIMARY)
		return NULL;
	return active;
}
