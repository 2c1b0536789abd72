// SPDX-License-Identifier: BSD-2-Clause
/* Replaces lbnode/dataplane/ at link time. The agent's tables are plain memory, which the XDP
 * program reads in place. Statistics, fragments, claims and names are not simulated. */
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/dataplane/kernel_table.h"
#include "tests/sim/flows/world.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

struct hf_ms __wrap_hf_now(void);
struct hf_ms __wrap_hf_now(void)
{
	return NOW;
}

/* Each node pauses for 20 s in five minutes, as if it had few pins. */
bool __wrap_hf_should_defer_pins(uint64_t pins, uint64_t slots, bool is_deferring);
bool __wrap_hf_should_defer_pins(uint64_t pins, uint64_t slots, bool is_deferring)
{
	return w.defers_pins && w.turn % SECONDS(300) >= SECONDS(20);
}

/* The caller closes a table's descriptor. */
static int open_table(const void *memory)
{
	must(memory, "there is memory");
	return dup(STDERR_FILENO);
}

int hf_kernel_table_create_slots(uint32_t size, struct hf_slot **slots)
{
	*slots = calloc(size, sizeof(**slots));
	return open_table(*slots);
}

int hf_kernel_table_create_summary(uint32_t size, struct hf_summary **summary)
{
	*summary = calloc(1, hf_summary_bytes(size));
	return open_table(*summary);
}

int hf_kernel_table_create_single(const char *name, const void *value, uint32_t bytes)
{
	return open_table(value);
}

void hf_kernel_table_unmap(void *mapped, size_t bytes)
{
	free(mapped);
}

int hf_dataplane_set_pools(struct hf_dataplane *dataplane, struct hf_outer_entry *entries,
			   uint32_t count)
{
	return 0;
}

int hf_dataplane_set_summaries(struct hf_dataplane *dataplane, bool are_small,
			       struct hf_outer_entry *entries, uint32_t count)
{
	return 0;
}

int hf_dataplane_set_services(struct hf_dataplane *dataplane, uint32_t table_key, int table)
{
	return 0;
}

int hf_dataplane_clear_service(struct hf_dataplane *dataplane, uint16_t id)
{
	return 0;
}

int hf_pools_apply_filters(struct hf_pools *pools, const struct hf_config *config,
			   const uint16_t *service_ids)
{
	return 0;
}

int hf_server_id_maps_apply(struct hf_pools *pools, const struct hf_plan *plan,
			    const uint16_t *pool_ids)
{
	return 0;
}

uint64_t hf_dataplane_read_counter(const struct hf_dataplane *dataplane, uint32_t counter)
{
	return 0;
}

struct hf_traffic hf_dataplane_service_traffic(const struct hf_dataplane *dataplane, uint16_t id)
{
	return (struct hf_traffic){ 0 };
}

void hf_dataplane_read_connections(const struct hf_dataplane *dataplane, uint16_t first,
				   uint32_t count, struct hf_conn_counters *sums)
{
	for (uint32_t i = 0; i < count; i++)
		sums[i] = (struct hf_conn_counters){ 0 };
}

struct hf_conn_counters hf_dataplane_service_connections(const struct hf_dataplane *dataplane,
							 uint16_t id)
{
	return (struct hf_conn_counters){ 0 };
}

uint64_t hf_dataplane_service_denials(const struct hf_dataplane *dataplane, uint16_t id)
{
	return 0;
}

uint32_t hf_dataplane_read_flow_cache(const struct hf_dataplane *dataplane,
				      struct hf_cached_flow *flows, uint32_t max)
{
	return 0;
}

bool hf_dataplane_has_datagram(struct hf_dataplane *dataplane, uint64_t datagram_key)
{
	return false;
}

void hf_dataplane_reinject(struct hf_dataplane *dataplane, const struct hf_held_packet *fragment)
{
}

void hf_dataplane_flush_pins(struct hf_dataplane *dataplane)
{
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (&n->dataplane == dataplane)
			flush_pins(&n->maps, NOW);
}

void hf_dataplane_update_time(struct hf_dataplane *dataplane)
{
}

void hf_dataplane_set_may_peer_lack_lbnode(struct hf_dataplane *dataplane,
					   bool may_peer_lack_lbnode)
{
}

void hf_flows_on_claim(void *flows, const struct hf_claim_event *claim)
{
}
