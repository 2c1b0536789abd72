// SPDX-License-Identifier: BSD-2-Clause
/*
 * Connects the installed pools to homes/core/, and writes its decisions into the data plane.
 *
 * Most TCP connections have no pin (flow table entry), and go to the backend that their Maglev slot
 * names as its home. When the slot gets another backend, the home follows once the old connections
 * have pins. This file installs the BPF maps that this needs: each pool's summary (a compact copy
 * of its homes, for the fast path), and the old service table while a service changes its pool.
 */
#include "lbnode/forwarding/pools.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/homes/core/summary.h"
#include "lib/packet/flow_hash.h"

/* The most summaries that are installed together. Each installation waits for an RCU grace period
 * in the kernel, and filling this many summaries takes about as long. */
#define SUMMARY_BATCH_MAX 64

/* Call it before the service table `next` is installed. If `next` maps connections to other slots,
 * their homes can only be found by the old service table. So this installs a copy of that one as
 * HF_SERVICES_PREVIOUS, unless an even older one is still there. */
int hf_pools_retain_old_services(struct hf_pools *p, const struct hf_service_table *next)
{
	struct hf_all_homes *homes = p->homes;
	/* Unpinned connections began under the oldest table: one that is retained already, else the
	 * one from before lbnode restarted, else the current one. */
	const struct hf_service_table *old_services = homes->old_services ?: p->adopted_services ?: p->services;
	int table_fd, err;

	if (!old_services || !hf_all_homes_start_remap(homes, old_services, next))
		return 0;
	/* The fast path looks for pins only in hash ranges that are marked for the packet's pool.
	 * Flows are about to change pools, so make the marks apply to all. */
	hf_widen_pin_ranges(homes->pin_ranges);
	if (homes->old_services)
		return 0;
	table_fd =
		hf_kernel_table_create_single("service_table", old_services, sizeof(*old_services));
	if (table_fd < 0)
		return table_fd;
	homes->old_services = malloc(sizeof(*old_services));
	err = homes->old_services
		      ? hf_dataplane_set_services(p->dataplane, HF_SERVICES_PREVIOUS, table_fd)
		      : -ENOMEM;
	close(table_fd);
	if (homes->old_services)
		*homes->old_services = *old_services;
	return err;
}

/* Records which pools may have homes: those with `settle: true` and without TCP cookies. ids[i] is
 * the id of the configuration's i-th pool. */
void hf_pools_configure_homes(struct hf_pools *p, const struct hf_config *config,
			      const uint16_t *ids)
{
	bool config_allows_homes[HF_MAX_POOLS] = { false };

	for (uint32_t i = 0; i < config->pool_count; i++)
		config_allows_homes[ids[i]] =
			config->pools[i].settles && !config->pools[i].cookie_bits;
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *s = &p->services->cell[i];

		if (hf_is_stateful_tcp(s))
			p->pool[s->pool].vip = hf_service_vips(s).address;
	}
	p->has_summary_failed = false;
	hf_all_homes_configure(p->homes, p->services, config_allows_homes);
}

static bool needs_summary(const struct hf_pools *p, uint32_t id)
{
	return p->homes->pool[id].has_any_home ||
	       (p->pool[id].can_defer_pins && p->has_many_udp_pins);
}

/* Creates and installs the missing summaries. Summaries come in two sizes, and `are_small` selects
 * one. After a failure, `has_summary_failed` stops further attempts until the pools are configured
 * again. */
static void add_summaries(struct hf_pools *p, bool are_small)
{
	struct hf_outer_entry entries[SUMMARY_BATCH_MAX];
	uint32_t count = 0;

	for (uint32_t id = 0; id < p->homes->pool_end && count < SUMMARY_BATCH_MAX; id++) {
		struct hf_pool_homes *pool = &p->homes->pool[id];
		int table_fd;

		if (!needs_summary(p, id) || pool->summary || p->has_summary_failed ||
		    hf_has_small_summary(pool->size) != are_small)
			continue;
		table_fd = hf_kernel_table_create_summary(pool->size, &pool->summary);
		p->has_summary_failed = table_fd < 0;
		if (table_fd < 0)
			break;
		hf_summary_set_members(pool->summary, pool->slots, pool->size);
		hf_summary_update(pool->summary, pool->slots, pool->size);
		entries[count++] = (struct hf_outer_entry){ .key = id, .table = table_fd };
	}
	if (count && hf_dataplane_set_summaries(p->dataplane, are_small, entries, count))
		p->has_summary_failed = true;
	for (uint32_t i = 0; i < count; i++) {
		struct hf_pool_homes *pool = &p->homes->pool[entries[i].key];

		close(entries[i].table);
		if (entries[i].err) {
			hf_kernel_table_unmap(pool->summary, hf_summary_bytes(pool->size));
			pool->summary = NULL;
		}
	}
}

/* Moves the homes that can move, and removes the old service table once no connection needs it.
 * Returns a hash of the slots whose home still waits to move. */
uint64_t hf_pools_move_homes(struct hf_pools *p, struct hf_ms now)
{
	p->homes->backend_end = p->backends->id_end;
	if (hf_all_homes_try_end_remap(p->homes) &&
	    !hf_dataplane_set_services(p->dataplane, HF_SERVICES_PREVIOUS, -1)) {
		free(p->homes->old_services);
		p->homes->old_services = NULL;
	}
	add_summaries(p, true);
	add_summaries(p, false);
	return hf_all_homes_move(p->homes, now);
}

/* Returns a VIP for probes to the backend's agent: that of a TCP service in one of the backend's
 * pools. NULL if there is none. */
const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *p, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);

	while (member && !p->homes->pool[member->pool].has_tcp)
		member = hf_memberships_next(&p->memberships, member);
	return member ? &p->pool[member->pool].vip : NULL;
}

uint64_t hf_pools_flow_hash(const struct hf_pools *p, const struct hf_packet *flow)
{
	return hf_flow_hash(flow, p->homes->flow_key);
}

uint16_t hf_pools_home_of(const struct hf_pools *p, const struct hf_packet *flow)
{
	const struct hf_slot *slot = hf_all_homes_slot(p->homes, hf_service_find(p->services, flow),
						       flow, hf_pools_flow_hash(p, flow));

	return slot ? slot->home : HF_NO_BACKEND;
}

/* Returns a text for operators that says why new TCP connections to the backend get pins; "" if
 * they get none. */
const char *hf_pools_pin_reason(const struct hf_pools *p, const struct hf_config_pool *pool,
				uint16_t backend)
{
	const struct hf_all_homes *homes = p->homes;
	const char *reason = hf_homes_pin_reason(&homes->pool[hf_pools_find_id(p, pool)],
						 &homes->agents, backend);

	return reason[0] || !homes->old_services ? reason
						 : "a service has changed, and waits for a list";
}
