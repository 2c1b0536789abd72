// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the data plane's read-only tables from a plan (the pools' current backends and weights):
 * the hash table of services, the pools' Maglev tables, and the backends' entries. No I/O.
 *
 * The service table uses open addressing, with probe chains of a limited length; its elements are
 * called cells. A hash table can't match prefixes, so the data plane searches it in several
 * **passes**, each with the address masked differently: one for single addresses, and further ones
 * for each prefix length (`vip_bits`) and for draining services. A cell's `pass_id` is the pass
 * that finds it; 0 means that the cell is empty.
 */
#include "lbnode/plan/core/tables.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/filters.h"
#include "lib/base/mix.h"
#include "lib/packet/flow_hash.h"
#include "lib/packet/returns.h"
#include "lib/packet/tunnel.h"

/* How many hash seeds are tried, until all services fit into their probe chains. */
#define MAX_SEEDS 1000

/* Returns false if the table has no free cell for the service, or no pass would find it. If a
 * service with the same key exists, that one stays. */
static bool add_service(struct hf_service_table *table, const struct hf_service *service)
{
	int index = hf_service_cell_index(table, service);

	if (index < 0)
		return false;
	if (!table->cell[index].pass_id) {
		table->cell[index] = *service;
		table->cell[index].pass_id = hf_service_pass_of(table, service);
	}
	return true;
}

/* Adds the pass for the service's prefix length and drain state, unless the table has it. Returns
 * false if there are too many passes. */
static bool add_pass(struct hf_service_table *table, const struct hf_service *service)
{
	struct hf_lookup_pass pass = { .family = service->family,
				       .vip_bits = service->vip_bits,
				       .is_draining = service->is_draining };
	uint32_t i = 0;

	if (hf_service_pass_of(table, service))
		return true;
	while (i < HF_PASSES_MAX && table->passes[i].family)
		i++;
	if (i == HF_PASSES_MAX)
		return false;
	for (uint32_t word = 0; word < 4; word++)
		pass.mask[word] = hf_prefix_mask(pass.vip_bits, word);
	table->passes[i] = pass;
	/* Mark this pass and all earlier ones, so that the data plane knows that going on can still
	 * find a service that is not draining. */
	for (uint32_t j = 0; j <= i && !pass.is_draining; j++)
		table->passes[j].has_prefixes_from_here = true;
	return true;
}

/* Sets the address's bit in a hashed bitmap, by which the data plane quickly rules out packets that
 * are not for a VIP. */
static void set_vip_bit(struct hf_service_table *table, struct hf_service_query address)
{
	const uint32_t at = hf_service_hash(table->seed, &address, 0);

	table->has_vip[at / 64] |= 1ULL << at % 64;
}

struct hf_service hf_marker_key(const struct hf_prefix *vips)
{
	struct hf_service key = { .family = vips->address.family, .vip_bits = vips->length };

	memcpy(key.address, vips->address.word, sizeof(key.address));
	return key;
}

bool hf_service_table_mark(struct hf_service_table *table, const struct hf_prefix *vips,
			   uint16_t flags)
{
	const struct hf_service marker = hf_marker_key(vips);

	set_vip_bit(table,
		    (struct hf_service_query){ .low = hf_get_word_pair(marker.address),
					       .high = hf_get_word_pair(marker.address + 2) });
	/* For a prefix, also set the bit of the enclosing prefix of the shortest supported length.
	 * One test in the data plane then covers all lengths. */
	if (!hf_prefix_is_host(vips))
		set_vip_bit(table, hf_widest_prefix_of(marker.address, marker.family));
	if (!add_pass(table, &marker) || !add_service(table, &marker))
		return false;
	table->cell[hf_service_cell_index(table, &marker)].id = flags;
	return true;
}

static bool add_vip_marker(struct hf_service_table *table, const struct hf_service *service)
{
	const struct hf_prefix vips = hf_service_vips(service);

	return hf_service_table_mark(table, &vips, 0);
}

bool hf_service_table_add(struct hf_service_table *table, const struct hf_service *service)
{
	return add_vip_marker(table, service) && add_pass(table, service) &&
	       add_service(table, service);
}

static struct hf_service build_service_cell(const struct hf_config *config,
					    const struct hf_config_service *s, uint16_t id,
					    uint16_t pool_id)
{
	const struct hf_config_pool *pool = &config->pools[s->pool];
	struct hf_service cell = hf_service_key(s);

	cell.id = id;
	cell.pool = pool_id;
	cell.table_size = pool->table_size;
	cell.client_bits = cell.family == 4 ? pool->client_ipv4_bits : pool->client_ipv6_bits;
	cell.is_stateless = s->stateless;
	cell.has_last_chance = pool->last_chance;
	cell.has_server_ids = s->mptcp;
	cell.rejects = pool->no_backend == HF_CONFIG_REJECT;
	return cell;
}

/* Adds the service's cells. A service for all protocols, whose protocol is HF_OTHER_PROTOCOLS, gets
 * a cell for TCP, one for UDP, and one for the rest. Returns false if a cell does not fit. */
static bool add_protocols(struct hf_service_table *table, struct hf_service cell, bool has_quic)
{
	static const uint8_t all[] = { IPPROTO_TCP, IPPROTO_UDP, HF_OTHER_PROTOCOLS };
	const bool is_all = cell.protocol == HF_OTHER_PROTOCOLS;
	const uint8_t *protocol = is_all ? all : &cell.protocol;

	for (uint32_t i = 0; i < (is_all ? sizeof(all) : 1); i++) {
		struct hf_service one = cell;

		one.protocol = protocol[i];
		one.has_server_ids |= has_quic && one.protocol == IPPROTO_UDP;
		if (!add_service(table, &one))
			return false;
	}
	return true;
}

/* Sorts the more specific services first: longer prefixes, then fewer ports, then a single protocol
 * before all protocols. Services are inserted in this order, because a lookup returns the first
 * match. */
static int compare_specificity(const void *left, const void *right)
{
	const struct hf_config_service *l = *(const struct hf_config_service *const *)left;
	const struct hf_config_service *r = *(const struct hf_config_service *const *)right;
	int cmp = (int)r->vips.length - (int)l->vips.length;

	if (!cmp)
		cmp = (l->last_port - l->port) - (r->last_port - r->port);
	return cmp ? cmp : (int)l->protocol - (int)r->protocol;
}

static bool add_all_services(struct hf_service_table *table, const struct hf_config *config,
			     const struct hf_config_service *const *services,
			     const uint16_t *service_ids, const uint16_t *pool_ids)
{
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = services[i];
		struct hf_service cell = build_service_cell(
			config, s, service_ids[s - config->services], pool_ids[s->pool]);

		if (!add_vip_marker(table, &cell) ||
		    !add_protocols(table, cell, config->pools[s->pool].quic_count))
			return false;
	}
	return true;
}

static struct hf_source_prefix build_source_match(const struct hf_prefix *prefix)
{
	struct hf_source_prefix match = { 0 };

	if (!prefix->address.family)
		return match;
	memcpy(match.address, prefix->address.word, sizeof(match.address));
	for (uint32_t i = 0; i < 4; i++)
		match.mask[i] = hf_prefix_mask(prefix->length, i);
	return match;
}

/* Returns the id that the service already has, or HF_MAX_SERVICES if it has none. The search starts
 * at `likely_id`. */
static uint16_t find_id(const struct hf_service_ids *ids, const struct hf_config_service *s,
			uint16_t likely_id)
{
	for (uint32_t i = 0; i < HF_MAX_SERVICES; i++) {
		const uint16_t id = (likely_id + i) % HF_MAX_SERVICES;

		if (ids->id[id].used && hf_config_is_same_service(&ids->id[id].service, s))
			return id;
	}
	return HF_MAX_SERVICES;
}

/* Sets assigned[i] to the id of the i-th service, which selects its traffic counters. A service
 * keeps its id over reloads; is_new[i] says that it had none. */
void hf_service_ids_assign(struct hf_service_ids *ids, const struct hf_config *config,
			   uint16_t *assigned, bool *is_new)
{
	const uint32_t count = hf_config_count_with_removed(config);
	bool is_used[HF_MAX_SERVICES] = { false };
	uint16_t next = 0;

	for (uint32_t i = 0; i < count; i++) {
		/* Ids mostly follow the order of the configuration. */
		assigned[i] = find_id(ids, &config->services[i], i ? assigned[i - 1] + 1 : 0);
		is_new[i] = assigned[i] == HF_MAX_SERVICES;
		if (!is_new[i])
			is_used[assigned[i]] = true;
	}
	for (uint32_t i = 0; i < count; i++) {
		if (!is_new[i])
			continue;
		while (is_used[next])
			next++;
		assigned[i] = next;
		is_used[next] = true;
		ids->id[next].service = config->services[i];
	}
	for (uint32_t i = 0; i < HF_MAX_SERVICES; i++)
		ids->id[i].used = is_used[i];
	for (uint32_t i = 0; i < count; i++)
		ids->id[assigned[i]].lists_hash = hf_filters_hash_service(&config->services[i]);
}

int hf_service_table_build(struct hf_service_table *table, const struct hf_config *config,
			   const uint16_t *service_ids, const uint16_t *pool_ids)
{
	const struct hf_config_service *services[HF_MAX_SERVICES];
	bool done = false;

	for (uint32_t i = 0; i < config->service_count; i++)
		services[i] = &config->services[i];
	qsort(services, config->service_count, sizeof(void *), compare_specificity);
	for (uint64_t seed = 1; seed <= MAX_SEEDS && !done; seed++) {
		memset(table, 0, sizeof(*table));
		table->seed = seed;
		table->tunnel_source4 = build_source_match(&config->node.source_ipv4);
		table->tunnel_source6 = build_source_match(&config->node.source_ipv6);
		done = add_all_services(table, config, services, service_ids, pool_ids);
	}
	return done ? 0 : -ENOSPC;
}

/* Fills slots[] with backend ids. `positions` is the Maglev table with positions in the pool,
 * counted from 1; if NULL, it is computed in place in slots[]. */
int hf_pool_table_build(uint16_t *slots, const struct hf_plan_pool *pool,
			const struct hf_backends *backends, const uint16_t *positions)
{
	uint16_t *ids = calloc(pool->backend_count + 1, sizeof(*ids));
	int err = ids ? 0 : -ENOMEM;

	if (!err && !positions) {
		err = hf_choices_compute(slots, pool);
		positions = slots;
	}
	for (uint32_t i = 0; i < pool->backend_count && !err; i++)
		ids[i + 1] = hf_backends_id(backends, pool->backends[i].member.identity);
	for (uint32_t i = 0; i < pool->config->table_size && !err; i++)
		slots[i] = ids[positions[i]];
	free(ids);
	return err;
}

/* Fills the data plane's slots from `choices`, the backend that gets each slot's new flows. A slot
 * keeps what it knows about existing connections: its `previous` backend, and its `home`, the
 * backend of its connections that have no flow table entry. */
void hf_slots_fill(struct hf_slot *slots, const uint16_t *choices, const struct hf_slot *old_slots,
		   uint32_t size)
{
	for (uint32_t i = 0; i < size; i++) {
		slots[i] = (struct hf_slot){ .backend = choices[i] };
		if (!old_slots)
			continue;
		slots[i].previous = old_slots[i].previous;
		slots[i].flags = old_slots[i].flags;
		slots[i].home = old_slots[i].home;
		if (old_slots[i].backend == choices[i])
			continue;
		slots[i].previous = old_slots[i].backend;
		slots[i].flags |= HF_SLOT_RECENTLY_CHANGED;
	}
}

/* The tag does not depend on the table's size, so that clients stay when that changes. */
uint32_t hf_client_tag_of_pool(const struct hf_config_pool *pool)
{
	return hf_config_client_timeout_ms(pool)
		       ? (hf_text_hash(pool->name) & HF_CLIENT_TAG_MASK) ?: 1
		       : 0;
}

static uint8_t encapsulation_of(const struct hf_backend_info *info)
{
	if (info->encapsulation == HF_CONFIG_DIRECT)
		return info->address.family == 4 ? HF_ENCAP_DIRECT_IPV4 : HF_ENCAP_DIRECT_IPV6;
	if (info->encapsulation == HF_CONFIG_IPIP)
		return info->address.family == 4 ? HF_ENCAP_IPIP_OVER_IPV4
						 : HF_ENCAP_IPIP_OVER_IPV6;
	return info->address.family == 4 ? HF_ENCAP_GUE_OVER_IPV4 : HF_ENCAP_GUE_OVER_IPV6;
}

/* Returns the bits of the tunnel's source address that the data plane fills from the flow hash: the
 * prefix's host bits, at most the last 32. */
static uint32_t entropy_mask(const struct hf_prefix *source)
{
	uint32_t free_bits = hf_address_length(source->address.family) * 8 - source->length;

	if (free_bits >= 32)
		return UINT32_MAX;
	return htonl((1U << free_bits) - 1);
}

void hf_backend_entry_update(struct hf_backend *entry, const struct hf_backend_info *info)
{
	entry->has_per_pool_state = info->has_per_pool_state;
	entry->supports_claims = info->supports_claims;
	entry->return_support = info->lbhost.return_support && !hf_is_direct(entry->encapsulation)
					? HF_LBHOST_VERSION_MIN
					: 0;
	entry->has_conn_list = info->lbhost.has_conn_list;
	entry->has_hidden_sockets = info->lbhost.has_hidden_sockets;
	entry->has_stopped = info->lbhost.has_stopped;
	entry->is_unresponsive = info->lbhost.is_unresponsive;
	entry->reports_health = info->lbhost.reports_health;
	entry->visible_services = info->lbhost.visible_services;
}

struct hf_backend hf_backend_entry(const struct hf_backend_info *info,
				   const struct hf_prefix *source, uint32_t nexthop)
{
	struct hf_backend entry = {
		.entropy_mask = entropy_mask(source),
		.nexthop = nexthop,
		.gue_port = htons(info->gue_port),
		.encapsulation = encapsulation_of(info),
		.member_state = hf_backend_member_state(info),
		.identity = info->identity,
	};

	hf_backend_entry_update(&entry, info);
	memcpy(entry.address, info->address.word, sizeof(entry.address));
	memcpy(entry.source, source->address.word, sizeof(entry.source));
	return entry;
}

/* The configuration parser has its own constants for the size of the flow table, whose entries are
 * called pins. They must agree with the data plane's. */
_Static_assert((uint64_t)HF_BUCKET_PINS *HF_BUCKETS_MIN == HF_CONFIG_PINS_MIN &&
		       HF_BUCKET_PINS * HF_PAGE_BUCKETS == HF_CONFIG_PINS_PER_PAGE &&
		       sizeof(__u64) + sizeof(struct hf_export_state) == HF_CONFIG_PIN_BYTES &&
		       3ULL * HF_CONFIG_FLOWS_MAX / 2 < (uint64_t)HF_BUCKET_PINS * HF_BUCKETS_MAX,
	       "the configuration knows how large flow tables are");

uint32_t hf_flow_buckets(uint32_t flows)
{
	return hf_config_pin_capacity(flows) / HF_BUCKET_PINS;
}

/* A datagram then reads a summary in place of its pin. That pays only if the pins don't fit the
 * CPU's level 2 cache, and the summaries do: nine of the default size at most. */
#define DEFERRAL_PINS_MIN  250000
#define DEFERRAL_SLOTS_MAX 600000

bool hf_should_defer_pins(uint64_t pins, uint64_t slots, bool is_deferring)
{
	return slots && slots <= DEFERRAL_SLOTS_MAX &&
	       pins >= (is_deferring ? DEFERRAL_PINS_MIN / 2 : DEFERRAL_PINS_MIN);
}
