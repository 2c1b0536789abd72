// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/cluster.h"

#include <errno.h>
#include <string.h>

#include "lbnode/bpf/maps/cluster.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/mix.h"
#include "lib/packet/base.h"

static int find_self(const struct hf_cluster_news *news)
{
	for (uint32_t i = 0; i < news->member_count; i++)
		if (news->member[i].id == news->self)
			return i;
	return -ENOENT;
}

static bool index_address(struct hf_cluster *c, uint16_t peer)
{
	uint32_t at = hf_peer_hash(c->peer[peer].address);

	for (uint32_t i = 0; i < HF_PEER_PROBES; i++) {
		uint16_t *cell = &c->by_address[(at + i) % HF_PEER_CELLS];

		if (*cell)
			continue;
		*cell = peer;
		return true;
	}
	return false;
}

/* Tunnels to another node are GUE, as to a backend, but come from this node's own address. */
static void fill_peer(struct hf_backend *peer, const struct hf_cluster_member *m,
		      const struct hf_address *self)
{
	const struct hf_backend_info record = {
		.state = HF_BACKEND_SERVING,
		.identity = m->id,
		.address = m->address,
		.encapsulation = HF_CONFIG_GUE,
		.gue_port = HF_GUE_PORT,
	};
	const struct hf_prefix source = { *self, hf_address_length(self->family) * 8 };

	*peer = hf_backend_entry(&record, &source, 0);
}

#define NO_MEMBER 0xffff

/* A shard's list of nodes to ask, while it is made. */
struct list {
	const struct hf_cluster_news *news;
	const uint16_t *member_of; /* by the former table's peers; NO_MEMBER: it has left */
	struct hf_shard *shard;
	uint32_t count;
	uint32_t self;
};

static void add_candidate(struct list *l, uint16_t member)
{
	if (member == l->self || l->count == HF_CANDIDATES_MAX)
		return;
	for (uint32_t i = 0; i < l->count; i++)
		if (l->shard->candidate[i] == member + 1)
			return;
	l->shard->candidate[l->count++] = member + 1;
}

static void add_owners(struct list *l, const uint16_t *owners, bool ready)
{
	for (uint32_t i = 0; owners && i < l->news->replicas; i++)
		if (owners[i] < l->news->member_count && !l->news->member[owners[i]].gone &&
		    l->news->member[owners[i]].ready == ready)
			add_candidate(l, owners[i]);
}

static bool is_among(const uint16_t *owners, uint32_t count, uint32_t member)
{
	for (uint32_t i = 0; i < count; i++)
		if (owners[i] == member)
			return true;
	return false;
}

/* If all owners are gone, adds those that fell silent a moment ago. */
static void add_lost(struct list *l, const uint16_t *owners)
{
	const struct hf_cluster_news *news = l->news;

	for (uint32_t i = 0; i < news->replicas; i++)
		if (owners[i] < news->member_count && !news->member[owners[i]].gone)
			return;
	for (uint32_t i = 0; i < news->replicas; i++)
		if (owners[i] < news->member_count && news->member[owners[i]].lost)
			add_candidate(l, owners[i]);
}

static void add_former_candidates(struct list *l, const struct hf_shard *former)
{
	for (uint32_t i = 0; i < HF_CANDIDATES_MAX; i++) {
		uint16_t member = l->member_of[former->candidate[i] % HF_MAX_PEERS];

		if (member != NO_MEMBER && !l->news->member[member].gone)
			add_candidate(l, member);
	}
}

static void fill_shard(struct list l, uint32_t number, const struct hf_shard *former)
{
	const struct hf_cluster_news *news = l.news;
	const uint16_t *now = news->now + number * news->replicas;
	const uint16_t *previous = news->previous ? news->previous + number * news->replicas : NULL;
	bool owns = is_among(now, news->replicas, l.self);

	for (int ready = 1; ready >= 0; ready--) {
		add_owners(&l, owns ? previous : now, ready);
		add_owners(&l, owns ? now : previous, ready);
	}
	add_lost(&l, previous ? previous : now);
	add_former_candidates(&l, former);
}

static uint16_t find_member(const struct hf_cluster_news *news, const struct hf_backend *peer)
{
	for (uint32_t i = 0; peer->encapsulation != HF_ENCAP_NONE && i < news->member_count; i++)
		if (news->member[i].id == peer->identity)
			return i;
	return NO_MEMBER;
}

int hf_cluster_build(struct hf_cluster *c, const struct hf_cluster_news *news,
		     const struct hf_cluster *former)
{
	int self = find_self(news);
	uint16_t member_of[HF_MAX_PEERS];
	const struct hf_address *own;

	memset(c, 0, sizeof(*c));
	if (self < 0)
		return self;
	own = &news->member[self].address;
	c->self = news->self;
	c->epoch = news->epoch;
	c->own_family = own->family;
	memcpy(c->own_address, own->word, sizeof(c->own_address));
	for (uint32_t i = 0; i < news->member_count && i < HF_MAX_PEERS - 1; i++) {
		const struct hf_cluster_member *m = &news->member[i];

		if (i == (uint32_t)self || m->address.family != own->family)
			continue;
		fill_peer(&c->peer[i + 1], m, own);
		if (!index_address(c, i + 1))
			return -ENOSPC;
	}
	for (uint32_t i = 0; i < HF_MAX_PEERS; i++)
		member_of[i] = find_member(news, &former->peer[i]);
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		fill_shard((struct list){ news, member_of, &c->shard[i], .self = self }, i,
			   &former->shard[i]);
	return 0;
}

bool hf_cluster_asks_node_without_lbnode(const struct hf_cluster *c,
					 const struct hf_cluster_news *news)
{
	for (const struct hf_shard *shard = c->shard; shard < c->shard + HF_SHARDS; shard++)
		for (uint32_t i = 0; i < HF_CANDIDATES_MAX && shard->candidate[i]; i++)
			if (!news->member[shard->candidate[i] - 1].config)
				return true;
	return false;
}

bool hf_cluster_owns(const struct hf_cluster_news *news)
{
	const uint32_t count = HF_SHARDS * news->replicas;
	int self = find_self(news);

	return self >= 0 && (is_among(news->now, count, self) ||
			     (news->previous && is_among(news->previous, count, self)));
}

void hf_cluster_find_owned(const struct hf_cluster_news *news, struct hf_shard_set *owned)
{
	const int self = find_self(news);

	memset(owned, 0, sizeof(*owned));
	for (uint32_t i = 0; i < HF_SHARDS * news->replicas; i++)
		if (news->now[i] == self)
			hf_shard_add(owned, i / news->replicas);
}

void hf_cluster_find_led_by_others(const struct hf_cluster_news *news, struct hf_shard_set *shards)
{
	const int self = find_self(news);

	memset(shards, 0, sizeof(*shards));
	for (uint32_t i = 0; i < HF_SHARDS * news->replicas; i += news->replicas)
		if (news->now[i] < news->member_count && news->now[i] != self)
			hf_shard_add(shards, i / news->replicas);
}

uint64_t hf_cluster_digest(const struct hf_cluster_news *news)
{
	uint64_t digest = news->epoch;

	for (uint32_t i = 0; i < news->member_count; i++)
		if (!news->member[i].gone)
			digest += hf_mix(news->member[i].id);
	return digest;
}

bool hf_cluster_has_others(const struct hf_cluster_news *news)
{
	const int self = find_self(news);

	for (uint32_t i = 0; i < HF_SHARDS * news->replicas; i++)
		if (news->now[i] < news->member_count && news->now[i] != self)
			return true;
	return false;
}
