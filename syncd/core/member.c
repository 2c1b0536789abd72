// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/member.h"

#include <stdlib.h>
#include <string.h>

#include "syncd/core/random.h"

bool hf_endpoint_equal(const struct hf_gossip_address *a, const struct hf_gossip_address *b)
{
	return a->port == b->port && hf_address_equal(&a->address, &b->address);
}

/* Returns the current life, and moves it to the front of the list. NULL: no memory. */
static struct hf_life *present_life(struct hf_member *member)
{
	struct hf_life **lives = member->lives, *life = NULL;
	int i = 0;

	while (i < HF_MEMBER_LIVES - 1 && lives[i] && lives[i]->boot != member->party.boot)
		i++;
	life = lives[i];
	if (!life || life->boot != member->party.boot) {
		life = calloc(1, sizeof(*life));
		if (!life)
			return NULL;
		life->boot = member->party.boot;
		free(lives[i]);
	}
	memmove(lives + 1, lives, i * sizeof(struct hf_life *));
	lives[0] = life;
	return life;
}

bool hf_member_accept(struct hf_member *member, uint64_t counter)
{
	struct hf_life *life = present_life(member);

	return life && hf_replay_accept(&life->replay, counter);
}

bool hf_claim_counts(const struct hf_member_claim *claim, const struct hf_member *known)
{
	if (claim->incarnation != known->incarnation)
		return claim->incarnation > known->incarnation;
	if (claim->state != known->state)
		return claim->state > known->state;
	return claim->party.boot > known->party.boot;
}

void hf_members_count(struct hf_members *members, const struct hf_member *member, bool in)
{
	uint64_t share =
		hf_hash_mix64(member->party.id ^ hf_hash_mix64(member->party.boot ^
							       hf_hash_mix64(member->incarnation)));

	if (!hf_member_lives(member))
		return;
	if (!in)
		share = -share;
	members->digest += share;
	members->group[hf_member_group(member)] += share;
}

static uint32_t chain_of(uint64_t id)
{
	return hf_hash_mix64(id) % HF_MEMBERS_MAX;
}

struct hf_member *hf_members_find(const struct hf_members *members, uint64_t id)
{
	struct hf_member *member = members->by_id[chain_of(id)];

	while (member && member->party.id != id)
		member = member->next_by_id;
	return member;
}

struct hf_member *hf_members_add(struct hf_members *members, uint64_t id)
{
	struct hf_member **chain = &members->by_id[chain_of(id)];
	struct hf_member *member =
		members->count < HF_MEMBERS_MAX ? calloc(1, sizeof(*member)) : NULL;

	if (!member)
		return NULL;
	member->party.id = id;
	member->heard.us = HF_NEVER;
	member->live_index = UINT32_MAX;
	member->index = members->count;
	members->all[members->count++] = member;
	member->next_by_id = *chain;
	*chain = member;
	return member;
}

void hf_members_remove(struct hf_members *members, struct hf_member *member)
{
	struct hf_member **at = &members->by_id[chain_of(member->party.id)];

	while (*at != member)
		at = &(*at)->next_by_id;
	*at = member->next_by_id;
	hf_members_set_live(members, member, false);
	members->all[member->index] = members->all[--members->count];
	members->all[member->index]->index = member->index;
	for (int i = 0; i < HF_MEMBER_LIVES; i++)
		free(member->lives[i]);
	free(member);
}

void hf_members_clear(struct hf_members *members)
{
	while (members->count)
		hf_members_remove(members, members->all[0]);
	*members = (struct hf_members){ .count = 0 };
}

void hf_members_set_live(struct hf_members *members, struct hf_member *member, bool live)
{
	if (live == (member->live_index != UINT32_MAX))
		return;
	if (live) {
		member->live_index = members->live_count;
		members->live[members->live_count++] = member;
		return;
	}
	members->live[member->live_index] = members->live[--members->live_count];
	members->live[member->live_index]->live_index = member->live_index;
	member->live_index = UINT32_MAX;
}

struct hf_common hf_members_common(const struct hf_members *members)
{
	struct hf_common common = { .protocol = UINT32_MAX };
	bool differ = false;

	for (uint32_t i = 0; i < members->count; i++) {
		const struct hf_member *m = members->all[i];

		if (!m->party.boot || !hf_member_lives(m))
			continue;
		differ |= !m->facts.tables || (common.tables && common.tables != m->facts.tables);
		common.homes =
			!common.tables || common.homes == m->facts.homes ? m->facts.homes : 0;
		common.tables = m->facts.tables;
		if (m->facts.protocol_most < common.protocol)
			common.protocol = m->facts.protocol_most;
	}
	return differ ? (struct hf_common){ .protocol = common.protocol } : common;
}
