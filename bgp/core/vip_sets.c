// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/vip_sets.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/hash_table.h"
#include "lib/base/mix.h"

struct ranked {
	uint64_t id, lacks, score;
};

/* The working state while sets are chosen. */
struct selection {
	uint32_t speaker_count;
	struct ranked *rank; /* the speakers that can announce the current VIP */
	/* Entries in `rank`; the first `sorted_count` are sorted by score. */
	uint32_t count, sorted_count;
	uint64_t used_sets[HF_VIPS_MAX]; /* digests of sets */
	uint32_t used_count;
	struct hf_hash_table used_index; /* of `used_sets`; it has room for all VIPs */
	/* All nodes that may announce VIPs. The array `rank` is allocated behind this one. */
	struct ranked speaker[];
};

static uint64_t digest_inputs(const struct selection *c, uint64_t self,
			      const struct hf_lease_vip *vips, uint32_t count)
{
	uint64_t digest = hf_hash_mix64(self + count);

	for (uint32_t i = 0; i < c->speaker_count; i++)
		digest = hf_hash_mix64(hf_hash_mix64(digest ^ c->speaker[i].id) ^
				       c->speaker[i].lacks);
	for (uint32_t i = 0; i < count; i++)
		digest = hf_hash_mix64(hf_hash_mix64(digest ^ hf_vip_hash(&vips[i].prefix)) ^
				       vips[i].nodes ^ (uint64_t)vips[i].is_removed << 32);
	return digest;
}

static bool has_grace_ended(struct hf_ms since, struct hf_ms now)
{
	return now.ms >= since.ms + HF_VIP_SETS_GRACE.ms;
}

/* Returns whether nodes with another configuration than this one's are to be left out. */
static bool is_mixed_for_long(struct hf_vip_sets *sets, const struct hf_speakers *speakers,
			      const struct hf_speaker *self, struct hf_ms now)
{
	bool is_same_config = true;

	for (uint32_t i = 0; self && i < speakers->count; i++)
		is_same_config &= speakers->speaker[i].config == self->config;
	if (is_same_config)
		sets->same_config_at = now;
	return has_grace_ended(sets->same_config_at, now);
}

/* Fills c->speaker with the nodes that may announce VIPs. Always includes this node, even if its
 * own gossip does not list it yet. */
static void list_speakers(struct selection *c, struct hf_vip_sets *sets,
			  const struct hf_speakers *speakers, struct hf_ms now)
{
	const struct hf_speaker *self = hf_speakers_self(speakers);
	bool same_config_only = is_mixed_for_long(sets, speakers, self, now);

	for (uint32_t i = 0; i < speakers->count; i++) {
		const struct hf_speaker *s = &speakers->speaker[i];

		if (!same_config_only || s->config == self->config)
			c->speaker[c->speaker_count++] =
				(struct ranked){ .id = s->id, .lacks = s->missing_vips };
	}
	if (!self)
		c->speaker[c->speaker_count++] = (struct ranked){ .id = speakers->self };
}

/* Fills c->rank with the nodes that can announce the VIP with hash `key`. If all nodes have the
 * VIP's bit set in `lacks`, uses all of them, because many VIPs share a bit. */
static void list_candidates(struct selection *c, uint64_t key)
{
	bool all = false;

	c->count = c->sorted_count = 0;
	do {
		for (uint32_t i = 0; i < c->speaker_count; i++) {
			const struct ranked *s = &c->speaker[i];
			const struct hf_speaker speaker = { .id = s->id };

			if (!all && (s->lacks & hf_vip_hash_bit(key)))
				continue;
			c->rank[c->count] = *s;
			c->rank[c->count++].score = hf_speaker_score(&speaker, key);
		}
		all = true;
	} while (!c->count);
}

/* Returns the id of the speaker with the `place`-th best score. Sorts only as far as needed, since
 * only the first few places are used. */
static uint64_t speaker_at(struct selection *c, uint32_t place)
{
	for (; c->sorted_count <= place; c->sorted_count++) {
		uint32_t best = c->sorted_count;
		struct ranked before = c->rank[best];

		for (uint32_t i = best + 1; i < c->count; i++)
			if (c->rank[i].score > c->rank[best].score)
				best = i;
		c->rank[c->sorted_count] = c->rank[best];
		c->rank[best] = before;
	}
	return c->rank[place].id;
}

/* Marks a set as used. Returns false if another VIP already has it. */
static bool mark_set_used(struct selection *c, const uint64_t *node, uint32_t count)
{
	uint64_t *digest = &c->used_sets[c->used_count];

	*digest = 0;
	for (uint32_t i = 0; i < count; i++)
		*digest += hf_hash_mix64(node[i]);
	if (!hf_hash_add(&c->used_index, HF_U64_KEYS, digest))
		return false;
	c->used_count++;
	return true;
}

/* Moves on to the next best combination of places: 012, 013, 023, 123, 014, ... Returns false after
 * the last one. */
static bool next_combination(uint32_t *place, uint32_t count, uint32_t candidate_count)
{
	uint32_t i = 0;

	while (i + 1 < count && place[i] + 1 == place[i + 1])
		i++;
	if (i + 1 == count && place[i] + 1 == candidate_count)
		return false;
	place[i]++;
	while (i--)
		place[i] = i;
	return true;
}

static void pick_nodes(struct selection *c, struct hf_vip_set *set, const uint32_t *place)
{
	for (uint32_t i = 0; i < set->count; i++)
		set->node[i] = speaker_at(c, place[i]);
}

/* Gives the VIP the best-ranked combination of nodes that no other VIP has, or the best one if all
 * are taken. The VIP of a removed service is not known to all nodes, so it just gets the best one,
 * without reserving it. */
static void choose_nodes(struct selection *c, struct hf_vip_set *set, bool is_removed)
{
	uint32_t best[HF_CONFIG_VIP_NODES_MAX] = { 0 }, place[HF_CONFIG_VIP_NODES_MAX] = { 0 };

	for (uint32_t i = 0; i < set->count; i++)
		best[i] = place[i] = i;
	pick_nodes(c, set, best);
	if (is_removed)
		return;
	while (!mark_set_used(c, set->node, set->count)) {
		if (!next_combination(place, set->count, c->count)) {
			pick_nodes(c, set, best);
			return;
		}
		pick_nodes(c, set, place);
	}
}

static void choose_set(struct selection *c, struct hf_vip_set *set, const struct hf_lease_vip *vip,
		       uint64_t self)
{
	*set = (struct hf_vip_set){ .vip = vip->prefix, .is_mine = true };
	if (!self || !vip->nodes)
		return;
	list_candidates(c, hf_vip_hash(&vip->prefix));
	if (c->count < vip->nodes)
		return;
	set->count = vip->nodes;
	choose_nodes(c, set, vip->is_removed);
	set->is_mine = false;
	for (uint32_t i = 0; i < set->count; i++)
		set->is_mine |= set->node[i] == self;
}

static bool is_same_set(const struct hf_vip_set *a, const struct hf_vip_set *b)
{
	return a->count == b->count && !memcmp(a->node, b->node, a->count * sizeof(*a->node));
}

static int choose_all(struct hf_vip_sets *sets, struct selection *c, uint64_t self,
		      const struct hf_lease_vip *vips, uint32_t count, struct hf_ms now)
{
	uint64_t inputs = digest_inputs(c, self, vips, count);
	struct hf_vip_set *set;

	if (sets->set && sets->inputs == inputs)
		return 0;
	if (!hf_hash_reserve(&c->used_index, HF_U64_KEYS, count))
		return -ENOMEM;
	set = malloc((count + 1) * sizeof(*set));
	if (!set)
		return -ENOMEM;
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_vip_set *previous = hf_vip_sets_find(sets, &vips[i].prefix);

		choose_set(c, &set[i], &vips[i], self);
		set[i].since = previous && is_same_set(previous, &set[i]) ? previous->since : now;
	}
	free(sets->set);
	sets->set = set;
	sets->count = count;
	sets->inputs = inputs;
	return 0;
}

static int choose_anew(struct hf_vip_sets *sets, const struct hf_speakers *speakers,
		       struct hf_lease_vip *vips, uint32_t count, struct hf_ms now)
{
	struct selection *c =
		calloc(1, sizeof(*c) + 2 * (speakers->count + 1) * sizeof(c->speaker[0]));
	int err = -ENOMEM;

	if (c) {
		c->rank = c->speaker + speakers->count + 1;
		list_speakers(c, sets, speakers, now);
		err = choose_all(sets, c, speakers->self, vips, count, now);
		hf_hash_clear(&c->used_index);
	}
	for (uint32_t i = 0; i < count; i++)
		vips[i].elsewhere = !err && !sets->set[i].is_mine;
	free(c);
	return err;
}

int hf_vip_sets_choose(struct hf_vip_sets *sets, const struct hf_speakers *speakers,
		       struct hf_lease_vip *vips, uint32_t count, struct hf_ms now)
{
	if (speakers->self)
		sets->others_known_at = now;
	if (speakers->self || has_grace_ended(sets->others_known_at, now))
		return choose_anew(sets, speakers, vips, count, now);
	/* Keeps the previous sets while syncd is away, since it may be back in a moment. */
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_vip_set *set = hf_vip_sets_find(sets, &vips[i].prefix);

		vips[i].elsewhere = set ? !set->is_mine : vips[i].nodes > 0;
	}
	return 0;
}

void hf_vip_sets_init(struct hf_vip_sets *sets, struct hf_ms now)
{
	*sets = (struct hf_vip_sets){ .others_known_at = now, .same_config_at = now };
}

void hf_vip_sets_free(struct hf_vip_sets *sets)
{
	free(sets->set);
	sets->set = NULL;
	sets->count = 0;
}

static int compare_sets(const void *a, const void *b)
{
	return memcmp(&((const struct hf_vip_set *)a)->vip, &((const struct hf_vip_set *)b)->vip,
		      sizeof(struct hf_prefix));
}

const struct hf_vip_set *hf_vip_sets_find(const struct hf_vip_sets *sets,
					  const struct hf_prefix *vip)
{
	const struct hf_vip_set key = { .vip = *vip };

	if (!sets->set)
		return NULL;
	return bsearch(&key, sets->set, sets->count, sizeof(key), compare_sets);
}
