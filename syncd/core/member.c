// SPDX-License-Identifier: BSD-2-Clause
/* The table of cluster members: lookup by id, the list of live members, their digests, and each
 * member's replay windows. */
#include "syncd/core/member.h"

#include <stdlib.h>
#include <string.h>

#include "syncd/core/random.h"

bool hf_endpoint_equal(const struct hf_gossip_address *a, const struct hf_gossip_address *b)
{
	return a->port == b->port && hf_address_equal(&a->address, &b->address);
}

/* Returns the anti-replay state for the member's current boot ID, creating it if needed, and moves
 * it to the front of `runs`. Returns NULL if there is no memory. */
static struct hf_member_run *get_current_run(struct hf_member *member)
{
	struct hf_member_run **runs = member->runs, *run = NULL;
	int i = 0;

	while (i < HF_MEMBER_RUNS - 1 && runs[i] && runs[i]->boot_id != member->identity.boot_id)
		i++;
	run = runs[i];
	if (!run || run->boot_id != member->identity.boot_id) {
		run = calloc(1, sizeof(*run));
		if (!run)
			return NULL;
		run->boot_id = member->identity.boot_id;
		free(runs[i]);
	}
	memmove(runs + 1, runs, i * sizeof(struct hf_member_run *));
	runs[0] = run;
	return run;
}

bool hf_member_accept_counter(struct hf_member *member, uint64_t counter)
{
	struct hf_member_run *run = get_current_run(member);

	return run && hf_replay_accept(&run->replay, counter);
}

bool hf_claim_supersedes(const struct hf_member_claim *claim, const struct hf_member *known)
{
	if (claim->incarnation != known->incarnation)
		return claim->incarnation > known->incarnation;
	if (claim->state != known->state)
		return claim->state > known->state;
	return claim->identity.boot_id > known->identity.boot_id;
}

void hf_members_update_digest(struct hf_members *members, const struct hf_member *member,
			      bool is_added)
{
	uint64_t share = hf_hash_mix64(
		member->identity.id ^
		hf_hash_mix64(member->identity.boot_id ^ hf_hash_mix64(member->incarnation)));

	if (!hf_member_is_live(member))
		return;
	if (!is_added)
		share = -share;
	members->digest += share;
	members->group[hf_member_group(member)] += share;
}

struct hf_member *hf_members_find(const struct hf_members *members, uint64_t id)
{
	uint64_t *found = hf_hash_find(&members->by_id, &id);

	return found ? HF_CONTAINER_OF(found, struct hf_member, identity.id) : NULL;
}

struct hf_member *hf_members_add(struct hf_members *members, uint64_t id)
{
	struct hf_member *member =
		members->count < HF_MEMBERS_MAX ? calloc(1, sizeof(*member)) : NULL;

	if (!member)
		return NULL;
	member->identity.id = id;
	if (!hf_hash_add(&members->by_id, HF_U64_KEYS, &member->identity.id)) {
		free(member);
		return NULL;
	}
	member->last_received.us = HF_NEVER;
	member->live_index = UINT32_MAX;
	member->index = members->count;
	members->all[members->count++] = member;
	return member;
}

void hf_members_remove(struct hf_members *members, struct hf_member *member)
{
	hf_hash_remove(&members->by_id, &member->identity.id);
	hf_members_set_live(members, member, false);
	members->all[member->index] = members->all[--members->count];
	members->all[member->index]->index = member->index;
	for (int i = 0; i < HF_MEMBER_RUNS; i++)
		free(member->runs[i]);
	free(member);
}

void hf_members_clear(struct hf_members *members)
{
	while (members->count)
		hf_members_remove(members, members->all[0]);
	hf_hash_clear(&members->by_id);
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

struct hf_common_facts hf_members_common(const struct hf_members *members)
{
	struct hf_common_facts common = { .have_lbnode = true };
	bool differ = false;

	for (uint32_t i = 0; i < members->count; i++) {
		const struct hf_member *m = members->all[i];

		if (!m->identity.boot_id || !hf_member_is_live(m))
			continue;
		differ |= !m->facts.tables || (common.tables && common.tables != m->facts.tables);
		common.homes =
			!common.tables || common.homes == m->facts.homes ? m->facts.homes : 0;
		common.tables = m->facts.tables;
		common.have_lbnode &= m->facts.protocol_max >= HF_PROTOCOL_WITH_LBNODE;
	}
	return differ ? (struct hf_common_facts){ .have_lbnode = common.have_lbnode } : common;
}
