// SPDX-License-Identifier: BSD-2-Clause
/* Reads and builds the KV entry that names the preferred backend of an active/standby pool. An
 * entry is "live" if its version is at least HF_STAMP_EPOCH_MS; one restored from disk may have a
 * lower version, so that live entries win (active.h). */
#include "lbnode/health/core/active.h"

#include <string.h>
#include <sys/param.h>

#include "lib/config/edit.h"

#define KEY_LENGTH 9

/* The body of the KV entry. */
struct preference {
	uint64_t identity, address_hash, name_hash;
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
	       entry->body_length >= sizeof(uint64_t);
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
		memcpy(&preference, found->body, MIN(found->body_length, sizeof(preference)));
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

static const struct hf_pool_member *find_matching_member(const struct preference *p,
							 const struct hf_pool_members *pool)
{
	const struct hf_pool_member *found = NULL;

	for (uint32_t i = 0; i < hf_members_total(pool); i++) {
		const struct hf_pool_member *m = &pool->member[i];

		if ((!m->is_removed || m->removal.can_be_fallback) &&
		    match_member(p, m) > (found ? match_member(p, found) : NO_MATCH))
			found = m;
	}
	return found;
}

static const struct hf_usable *find_matching_state(const struct preference *p,
						   const struct hf_usable *usable, uint32_t count)
{
	const struct hf_usable *found = NULL;

	for (const struct hf_usable *u = usable; u < usable + count; u++)
		if (match_member(p, &u->member) >
		    (found ? match_member(p, &found->member) : NO_MATCH))
			found = u;
	return found;
}

const struct hf_pool_member *hf_active_find_preferred(const struct hf_kv_store *store,
						      const struct hf_pool_members *pool)
{
	const struct preference preference = read_preference(store, pool->config);

	return find_matching_member(&preference, pool);
}

bool hf_active_is_explicit(const struct hf_kv_store *store, const struct hf_config_pool *pool)
{
	return !read_preference(store, pool).is_default;
}

/* Whether the pool's active backend stays active when a preferred one returns. */
static bool has_no_preemption(const struct hf_config_pool *pool)
{
	return pool->has_one_active && !pool->preempts;
}

bool hf_active_yields_to_live_entry(const struct hf_kv_entry *entry, const struct hf_config *config)
{
	if (!hf_is_active_entry(entry))
		return false;
	for (uint32_t i = 0; i < config->pool_count; i++) {
		const uint64_t pool_hash = hash_name(config->pools[i].name);

		if (memcmp(&pool_hash, entry->key + 1, sizeof(pool_hash)) == 0)
			return has_no_preemption(&config->pools[i]);
	}
	return true;
}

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

static const struct hf_usable *find_active(const struct hf_usable *usable, uint32_t count)
{
	for (const struct hf_usable *u = usable; u < usable + count; u++)
		if (u->weight && hf_usable_is_up(u))
			return u;
	return NULL;
}

/* Builds nothing if the active backend is not the preferred one, which by default is the first.
 * That case is left to hf_active_find_successor(). */
bool hf_active_build_for_current(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 const struct hf_config_pool *pool, const struct hf_usable *usable,
				 uint32_t count)
{
	struct preference preference = read_preference(store, pool);
	const struct hf_usable *preferred = find_matching_state(&preference, usable, count);
	const struct hf_usable *active = find_active(usable, count);

	if (!has_no_preemption(pool) || !active || active != (preferred ?: usable) ||
	    match_member(&preference, &active->member) == EXACT_MATCH)
		return false;
	preference = make_preference(&active->member, !preferred || preference.is_default);
	build_preference_entry(out, pool->name, &preference, read_version(store, pool->name) + 1);
	return true;
}

/* Returns a version just above both, which is live if either of them is. It is also above 1, the
 * version of a pool's first entry, which a reinstalled node may publish without knowing any
 * other. */
static uint64_t version_above(uint64_t a, uint64_t b)
{
	const uint64_t version =
		MAX(MAX(hf_kv_version_outranked(a), hf_kv_version_outranked(b)), 1) + 1;

	return MAX(a, b) >= HF_STAMP_EPOCH_MS ? HF_STAMP_EPOCH_MS + version : version;
}

/* Whether another node has already adapted the entry to the edit, or has published a later
 * preference. */
static bool is_edit_already_applied(const struct hf_kv_store *store,
				    const struct hf_config_pool *old,
				    const struct hf_pool_members *next)
{
	const struct preference current = read_preference(store, next->config);
	const struct hf_pool_member *member = find_matching_member(&current, next);
	const uint64_t version = hf_kv_version_outranked(read_version(store, next->config->name));

	if (member != next->member && version <= 1)
		return false;
	if (strcmp(old->name, next->config->name) == 0)
		return member && match_member(&current, member) == EXACT_MATCH;
	return (member || !next->count) &&
	       version > hf_kv_version_outranked(read_version(store, old->name));
}

bool hf_active_build_after_edit(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				const struct hf_pool_members *old,
				const struct hf_pool_members *next)
{
	struct preference preference = read_preference(store, old->config);
	const struct hf_pool_member *member = find_matching_member(&preference, old);

	if (!old->config->has_one_active || !next->config->has_one_active ||
	    is_edit_already_applied(store, old->config, next))
		return false;
	if (member)
		preference = make_preference(member, preference.is_default);
	else if (!preference.identity && old->config->backend_count && !next->config->preempts)
		preference = make_preference(old->member, true);
	member = find_matching_member(&preference, next);
	if (member)
		preference = make_preference(member, preference.is_default);
	/* A renamed pool goes on, since it may not have discovered the backend yet. */
	else if (!preference.identity || strcmp(old->config->name, next->config->name) == 0)
		return false;
	build_preference_entry(out, next->config->name, &preference,
			       version_above(read_version(store, old->config->name),
					     read_version(store, next->config->name)));
	return true;
}

/* Reads the preference from the KV store again, because it may be newer than the states in
 * `usable`. */
const struct hf_usable *hf_active_find_successor(const struct hf_kv_store *store,
						 const struct hf_config_pool *pool,
						 const struct hf_usable *usable, uint32_t count)
{
	const struct preference preference = read_preference(store, pool);
	const struct hf_usable *preferred =
		find_matching_state(&preference, usable, count) ?: usable;
	const struct hf_usable *active = find_active(usable, count);

	if (!has_no_preemption(pool) || !active || hf_usable_is_up(preferred) ||
	    preferred->is_local_verdict)
		return NULL;
	/* A preferred backend that has just joined may be about to pass its check, so wait. That
	 * does not apply with `role: primary`, where only one backend passes. */
	if (hf_usable_awaits_check(preferred) && pool->role != HF_CONFIG_ROLE_PRIMARY)
		return NULL;
	return active;
}
