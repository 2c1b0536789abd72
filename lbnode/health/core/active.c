// SPDX-License-Identifier: BSD-2-Clause
/* The entry with the higher version wins. In a pool without preemption, the version of a restored
 * entry is lowered by HF_STAMP_EPOCH_MS (hf_kv_version_outranked()), which live ones exceed. */
#include "lbnode/health/core/active.h"

#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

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

static struct preference make_preference(const struct hf_pool_member *member, bool is_default)
{
	return (struct preference){ member->identity, hf_backend_address_hash(&member->address),
				    hf_name_key(member->name), is_default };
}

/* A `version` of 0 makes the entry the newest. */
static void publish_preference(struct hf_health *h, const char *pool, struct preference preference,
			       uint64_t version, struct hf_ms now)
{
	const struct hf_member_kv_key key = { HF_KV_PREFERRED_BACKEND, hf_name_key(pool), 0 };
	struct hf_kv_entry entry =
		hf_member_kv_entry(&key, &preference, sizeof(preference), HF_STAMP(0));

	entry.version = version;
	hf_shared_publish(h->shared, entry, now);
}

void hf_health_set_preferred(struct hf_health *h, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now)
{
	publish_preference(h, pool, make_preference(member, false), 0, now);
	h->summary.last_override_time = now;
}

bool hf_is_active_entry(const struct hf_kv_entry *entry)
{
	struct hf_member_kv_key key;

	return hf_member_kv_key_parse(entry, HF_KV_PREFERRED_BACKEND, &key) && !key.node &&
	       entry->body_length >= sizeof(struct preference);
}

const struct hf_kv_entry *hf_active_find_entry(const struct hf_kv_store *store, const char *pool)
{
	return hf_member_kv_find(store, HF_KV_PREFERRED_BACKEND, hf_name_key(pool), 0);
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
		const uint64_t pool_hash = hf_name_key(config->pools[i].name);

		if (memcmp(&pool_hash, entry->key + 1, sizeof(pool_hash)) == 0)
			return has_no_preemption(&config->pools[i]);
	}
	/* The pool is unknown. It may be a pool without preemption that has been renamed. */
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

/* Does nothing after a failover, when the active backend is not the preferred one. */
void hf_health_record_active(struct hf_health *h, const struct hf_config_pool *pool,
			     const struct hf_backend_status *statuses, uint32_t count,
			     struct hf_ms now)
{
	const struct preference preference = read_preference(h->store, pool);
	const struct hf_backend_status *preferred =
		find_matching_status(&preference, statuses, count);
	const struct hf_backend_status *active = find_active(statuses, count);

	/* If the entry names no member, the preferred backend is the first one, statuses[0]. */
	if (!has_no_preemption(pool) || !active || active != (preferred ?: statuses) ||
	    match_member(&preference, &active->member) == EXACT_MATCH)
		return;
	publish_preference(h, pool->name,
			   make_preference(&active->member, !preferred || preference.is_default),
			   read_version(h->store, pool->name) + 1, now);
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

void hf_active_apply_edit(struct hf_health *h, const struct hf_pool_members *old,
			  const struct hf_pool_members *next, struct hf_ms now)
{
	struct preference preference = read_preference(h->store, old->config);
	const struct hf_pool_member *member = find_matching_member(&preference, old);

	if (!old->config->has_one_active || !next->config->has_one_active ||
	    is_edit_already_applied(h->store, old->config, next))
		return;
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
		return;
	publish_preference(h, next->config->name, preference,
			   version_above(read_version(h->store, old->config->name),
					 read_version(h->store, next->config->name)),
			   now);
}

/* Whether the active backend has taken over for good. A "down" verdict that only this node holds is
 * no ground for that, since this node may be cut off. A preferred backend that was just added or
 * undrained may be about to pass its check, except with `role: primary`, where only one can. */
static bool is_replaced(const struct hf_backend_status *preferred,
			const struct hf_config_pool *pool)
{
	return !hf_backend_is_up(preferred) && !preferred->is_local_verdict &&
	       (!hf_backend_awaits_check(preferred) || pool->role == HF_CONFIG_ROLE_PRIMARY);
}

/* A node that serves clients also gives a restored entry its original version back, so that it is
 * live, but overrules no later decision. */
void hf_health_update_preferred(struct hf_health *h, const struct hf_config_pool *pool,
				const struct hf_backend_status *statuses, uint32_t count,
				bool has_clients, struct hf_ms now)
{
	const struct preference preference = read_preference(h->store, pool);
	const struct hf_backend_status *active = find_active(statuses, count);
	const uint64_t version = read_version(h->store, pool->name);

	if (!has_no_preemption(pool))
		return;
	if (active &&
	    is_replaced(find_matching_status(&preference, statuses, count) ?: statuses, pool))
		hf_health_set_preferred(h, pool->name, &active->member, now);
	else if (has_clients && version < HF_STAMP_EPOCH_MS)
		publish_preference(h, pool->name, preference, HF_STAMP_EPOCH_MS + version, now);
}
