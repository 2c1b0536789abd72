// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/contact.h"

#include <string.h>

#include "lbnode/health/core/internal.h"

#define ENTRY_TTL (120 * HF_STAMPS_PER_SECOND)
/* How much longer than one check a node that serves may need to reach a backend. */
#define GRACE_MS 3000

_Static_assert(sizeof(struct hf_contacts) <= HF_KV_BODY_MAX, "it is the body of an entry");

#define HAS_BIT(bitmap, hash) ((bitmap)[(hash) / 8 % sizeof(bitmap)] >> (hash) % 8 & 1)
#define SET_BIT(bitmap, hash) ((bitmap)[(hash) / 8 % sizeof(bitmap)] |= 1 << (hash) % 8)

static const struct hf_kv_entry *find_entry(const struct hf_health *h, uint64_t node)
{
	const struct hf_kv_entry *entry = hf_member_kv_find(h->store, HF_KV_CONTACTS, node, 0);

	return entry && entry->body_length == sizeof(struct hf_contacts) ? entry : NULL;
}

bool hf_contact_is_lacking(const struct hf_health *h, uint64_t node, const struct hf_pool_health *p)
{
	const struct hf_kv_entry *entry;

	if (!p->is_lacked_somewhere)
		return false;
	if (node == hf_shared_self_id(h->shared))
		return HAS_BIT(h->contacts.lacking, p->hash);
	entry = find_entry(h, node);
	return entry && HAS_BIT(((const struct hf_contacts *)entry->body)->lacking, p->hash);
}

/* Unites the other nodes' contacts. Returns whether any has published them. */
static bool read_others(const struct hf_health *h, const struct hf_contact_inputs *in,
			struct hf_contacts *others)
{
	bool has_any = false;

	for (uint32_t i = 0; i < in->peer_count; i++) {
		const struct hf_kv_entry *entry = find_entry(h, in->peers[i]);

		for (size_t byte = 0; entry && byte < sizeof(*others); byte++)
			((uint8_t *)others)[byte] |= entry->body[byte];
		has_any |= !!entry;
	}
	return has_any;
}

/* Adds the pool's backends that this node reaches to its contacts, and returns whether there is
 * one. */
static bool collect_contacts(struct hf_health *h, const struct hf_pool_health *p,
			     const struct hf_contact_inputs *in, const struct hf_contacts *others)
{
	const struct hf_pool_members *pool = p->members;
	bool has_any = false;

	for (const struct hf_pool_member *m = pool->member; m < pool->member + pool->count; m++) {
		const uint64_t key = hf_health_key(pool->config->name, m->identity);
		const struct hf_health_target *t = hf_health_lookup_target(h, key);
		const bool has_answered = t && t->has_answered;
		const bool returns = in->returns_probes(
			in->context, m, !p->contact.is_earned && HAS_BIT(others->returning, key));

		if (has_answered)
			SET_BIT(h->contacts.answered, key);
		if (returns)
			SET_BIT(h->contacts.returning, key);
		has_any |= has_answered || returns;
	}
	return has_any;
}

/* Whether the target is up, and has answered only other nodes. */
static bool is_answer_missing(const struct hf_health *h, const struct hf_health_target *t,
			      const struct hf_contacts *others)
{
	return HAS_BIT(others->answered, t->key) && !HAS_BIT(h->contacts.answered, t->key) &&
	       t->pool->check.type && t->pool->check.through != HF_CONFIG_THROUGH_LOCAL &&
	       hf_stored_verdict_is_up(h->store, t->key);
}

static void find_unreached(struct hf_health *h, struct hf_pool_health *p,
			   const struct hf_contacts *others, struct hf_ms now)
{
	const struct hf_pool_members *pool = p->members;

	for (const struct hf_pool_member *m = pool->member; m < pool->member + pool->count; m++) {
		const uint64_t key = hf_health_key(pool->config->name, m->identity);
		const struct hf_override override =
			hf_health_find_override(h, pool->config->name, m);
		const bool may_serve = !hf_backend_is_drained_or_disabled(m, &override);
		const bool lacks_returns = may_serve && HAS_BIT(others->returning, key) &&
					   !HAS_BIT(h->contacts.returning, key);
		struct hf_health_target *t = hf_health_lookup_target(h, key);
		const bool lacks_answer = may_serve && t && is_answer_missing(h, t, others);

		if (lacks_answer && !t->is_answer_missing)
			t->check.next_probe = now;
		if (t)
			t->is_answer_missing = lacks_answer;
		if (p->contact.unreached || !(lacks_returns || lacks_answer))
			continue;
		p->contact.unreached = m;
		p->contact.is_check_unanswered = !lacks_returns;
	}
}

/* Returns whether `yields_vips` has changed. */
static bool update_yielding(struct hf_pool_health *p, bool is_ready, struct hf_ms now)
{
	const struct hf_config_check *check = &p->members->config->check;
	const int64_t grace_ms = GRACE_MS + (int64_t)check->interval_ms + check->timeout_ms;
	struct hf_pool_contact *c = &p->contact;
	const bool did_yield = c->yields_vips;

	if (!c->is_known || !c->unreached) {
		c->is_serving = is_ready;
		c->lacking_since = now;
	}
	c->is_known = true;
	c->yields_vips =
		c->unreached && (!c->is_serving || now.ms - c->lacking_since.ms > grace_ms);
	return c->yields_vips != did_yield;
}

static void publish_contacts(struct hf_health *h, struct hf_ms now)
{
	const uint64_t self = hf_shared_self_id(h->shared);
	const struct hf_kv_entry *old = find_entry(h, self);

	if (!h->is_syncd_connected || self == HF_KV_UNKNOWN_AUTHOR ||
	    (hf_health_is_entry_fresh(old, hf_shared_stamp(h->shared, now)) &&
	     memcmp(old->body, &h->contacts, sizeof(h->contacts)) == 0))
		return;
	hf_health_publish_member_entry(h, (struct hf_member_kv_key){ HF_KV_CONTACTS, self, 0 },
				       &h->contacts, sizeof(h->contacts), ENTRY_TTL, now);
}

bool hf_health_update_contacts(struct hf_health *h, const struct hf_contact_inputs *in,
			       struct hf_ms now)
{
	const uint32_t count = h->is_configured ? h->members->config->pool_count : 0;
	const bool did_lack = h->summary.lacks_contact;
	struct hf_contacts others = { 0 };
	const bool can_compare = read_others(h, in, &others) && in->has_fetched;
	bool has_changed = false;

	h->contacts = (struct hf_contacts){ 0 };
	h->summary.lacks_contact = false;
	for (struct hf_pool_health *p = h->pools; p < h->pools + count; p++)
		p->has_contacts = collect_contacts(h, p, in, &others);
	for (struct hf_pool_health *p = h->pools; p < h->pools + count; p++) {
		p->contact.unreached = NULL;
		if (!p->contact.is_earned)
			find_unreached(h, p, &others, now);
		if (p->contact.unreached)
			SET_BIT(h->contacts.lacking, p->hash);
		h->summary.lacks_contact |= !!p->contact.unreached;
		p->contact.is_earned |= can_compare && p->has_contacts && !p->contact.unreached;
		p->is_lacked_somewhere = HAS_BIT(others.lacking, p->hash) || p->contact.unreached;
		has_changed |= update_yielding(p, in->is_ready, now);
	}
	publish_contacts(h, now);
	if (h->summary.lacks_contact || did_lack) {
		h->withheld_review_at = now;
		hf_health_wake_at(h, now);
	}
	return has_changed;
}

struct hf_pool_contact hf_health_pool_contact(const struct hf_health *h,
					      const struct hf_config_pool *pool)
{
	const uint32_t count =
		h->summary.lacks_contact && h->is_configured ? h->members->config->pool_count : 0;

	for (uint32_t i = 0; i < count; i++)
		if (h->pools[i].members->config == pool)
			return h->pools[i].contact;
	return (struct hf_pool_contact){ 0 };
}
