// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/listed_drains.h"

#include <sys/param.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/homes/core/all_homes.h"
#include "lib/base/mix.h"

/* One call of hf_listed_drains_prolong(). The arrays are indexed by pool id. */
struct round {
	struct hf_agents *agents;
	struct hf_ms now, until;
	bool has_ending_service[HF_MAX_POOLS]; /* a removed service would end before `until` */
	uint64_t listed_services[HF_MAX_POOLS];
};

static uint64_t pool_bit(uint16_t pool)
{
	return 1ULL << pool % 64;
}

/* A removed service has no id, so its address and ports select the bit. */
static uint64_t removed_service_bit(const struct hf_service *s)
{
	const uint64_t address =
		hf_hash_mix64(hf_get_word_pair(s->address)) ^ hf_get_word_pair(s->address + 2);

	return 1ULL << hf_hash_mix64(hf_hash_mix64(address) ^ s->ports) % 64;
}

void hf_listed_drains_add(struct hf_listed_drains *drains, const struct hf_service *service,
			  const struct hf_membership *member)
{
	if (!member || member->state == HF_IN_POOL_DRAINING)
		drains->pools |= pool_bit(service->pool);
	if (service->is_draining)
		drains->services |= removed_service_bit(service);
}

/* Returns the drains in the backend's last list, unless that is too old. Asks for further lists. */
static struct hf_listed_drains consult_list(const struct round *r, uint16_t id)
{
	struct hf_agent_state *agent = &r->agents->by_backend[id];

	agent->needs_lists_until = r->until;
	return r->now.ms - agent->list.as_of.ms > r->agents->idle_timeout.ms
		       ? (struct hf_listed_drains){ 0 }
		       : agent->drains;
}

/* Prolongs the backend's drain in one pool, and collects that pool's listed removed services. */
static void prolong_membership(struct round *r, struct hf_backend_info *info,
			       struct hf_membership *member)
{
	const bool is_ending =
		member->state == HF_IN_POOL_DRAINING && member->drain_end.ms < r->until.ms;
	struct hf_listed_drains listed;

	if (member->state == HF_IN_POOL_REMOVED ||
	    !(is_ending || r->has_ending_service[member->pool]))
		return;
	listed = consult_list(r, member->backend);
	r->listed_services[member->pool] |= listed.services;
	if (listed.services)
		info->listed_until = r->until;
	if (!is_ending)
		return;
	if (listed.pools & pool_bit(member->pool))
		info->listed_until = member->listed_until = r->until;
	info->drain_until.ms = MAX(info->drain_until.ms, member->listed_until.ms);
}

static void prolong_backend(struct round *r, struct hf_backend_info *info, struct hf_memberships *m,
			    uint16_t id)
{
	/* A backend that was draining when lbnode restarted may have no known pools. */
	if (!m->first[id] && info->drain_until.ms < r->until.ms && consult_list(r, id).pools)
		info->listed_until = info->drain_until = r->until;
	for (uint32_t i = m->first[id]; i; i = m->all[i].next)
		prolong_membership(r, info, &m->all[i]);
}

static bool is_service_ending(const struct round *r, const struct hf_draining_service *removed)
{
	return hf_is_stateful_tcp(&removed->service) && removed->until.ms < r->until.ms;
}

void hf_listed_drains_prolong(struct hf_agents *agents, struct hf_backends *backends,
			      struct hf_memberships *memberships,
			      struct hf_service_drains *services, struct hf_ms now)
{
	struct round r = { agents, now, .until.ms = now.ms + HF_LISTED_DRAIN_MS };

	for (uint32_t i = 0; i < services->count; i++)
		if (is_service_ending(&r, &services->all[i]))
			r.has_ending_service[services->all[i].service.pool] = true;
	for (uint32_t id = 1; id < backends->id_end; id++)
		if (hf_backend_exists(&backends->info[id]))
			prolong_backend(&r, &backends->info[id], memberships, id);
	for (uint32_t i = 0; i < services->count; i++) {
		struct hf_draining_service *removed = &services->all[i];

		if (is_service_ending(&r, removed) &&
		    r.listed_services[removed->service.pool] &
			    removed_service_bit(&removed->service))
			removed->until = r.until;
	}
}
