// SPDX-License-Identifier: BSD-2-Clause
/* Tracks services that were removed from the configuration, and keeps them in the service table
 * until their drain timeout, so that their existing flows continue. No I/O. */
#include "lbnode/plan/core/service_drains.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/array.h"

/* Returns whether one service of the table, which is not draining, matches all addresses and ports
 * of `s`. Then `s` needs no drain. `vip_bits` is the prefix length of a service's VIPs. */
bool hf_service_is_covered(const struct hf_service_table *table, const struct hf_service *s)
{
	const struct hf_service *match =
		hf_service_find_by_destination(table, s->address, s->family, s->port, s->protocol);

	return match && !match->is_draining && match->vip_bits <= s->vip_bits &&
	       hf_service_has_port(match, s->port) && hf_service_has_port(match, s->last_port);
}

int hf_service_drains_add(struct hf_service_drains *drains, const struct hf_service *service,
			  struct hf_ms until)
{
	struct hf_draining_service *added;

	if (!HF_ARRAY_RESERVE(drains->all, drains->count + 1))
		return -ENOMEM;
	added = &drains->all[drains->count++];
	*added = (struct hf_draining_service){ *service, until };
	added->service.is_draining = 1;
	/* The id selects a service's traffic counters, and may now belong to another service. So
	 * give the draining service an id that has no counters. */
	added->service.id = HF_MAX_SERVICES;
	return 0;
}

/* Keeps the drains that have not ended, starts drains for the services that `old_table` has and
 * `next` lacks, and adds all draining services to the table `next`. */
int hf_service_drains_update(struct hf_service_drains *drains,
			     const struct hf_service_table *old_table,
			     struct hf_service_table *next, struct hf_ms now,
			     struct hf_ms drain_timeout)
{
	const struct hf_ms end = HF_MS(now.ms + drain_timeout.ms);
	struct hf_service_drains remaining = { .count = 0 };
	int err = 0;

	for (uint32_t i = 0; i < drains->count && !err; i++) {
		const struct hf_ms until =
			drains->all[i].until.ms < end.ms ? drains->all[i].until : end;

		if (now.ms < until.ms && !hf_service_is_covered(next, &drains->all[i].service))
			err = hf_service_drains_add(&remaining, &drains->all[i].service, until);
	}
	for (uint32_t i = 0; old_table && i < HF_SERVICE_CELLS && !err; i++) {
		const struct hf_service *s = &old_table->cell[i];

		/* A cell with protocol 0 is empty, or only marks an address as a VIP. */
		if (s->protocol && !s->is_draining && !hf_service_is_covered(next, s) &&
		    drain_timeout.ms)
			err = hf_service_drains_add(&remaining, s, end);
	}
	if (err) {
		hf_service_drains_free(&remaining);
		return err;
	}
	for (uint32_t i = 0; i < remaining.count; i++)
		hf_service_table_add(next, &remaining.all[i].service);
	hf_service_drains_free(drains);
	*drains = remaining;
	return 0;
}

/* Returns the index of the removed service's draining cell for this protocol, or -1. */
static int find_draining_cell(const struct hf_service_table *table,
			      const struct hf_config_service *removed, uint8_t protocol)
{
	struct hf_service key = hf_service_key(removed);
	const struct hf_service *cell;

	key.protocol = protocol;
	key.is_draining = 1;
	cell = hf_service_find_key(table, &key);
	return cell ? (int)(cell - table->cell) : -1;
}

bool hf_service_is_draining(const struct hf_service_table *table,
			    const struct hf_config_service *removed)
{
	return find_draining_cell(table, removed, removed->protocol) >= 0;
}

void hf_service_drains_keep_lists(struct hf_service_table *table, const struct hf_config *config,
				  const uint16_t *service_ids)
{
	for (uint32_t i = config->service_count; i < hf_config_count_with_removed(config); i++) {
		const struct hf_config_service *s = &config->services[i];
		const uint8_t protocols[] = { s->protocol, IPPROTO_TCP, IPPROTO_UDP };

		for (int k = 0; k < (s->protocol == HF_PROTOCOL_ALL ? 3 : 1); k++) {
			const int index = find_draining_cell(table, s, protocols[k]);

			if (index >= 0)
				table->cell[index].id = HF_DRAINING_WITH_LISTS + service_ids[i];
		}
	}
}

void hf_service_drains_end(struct hf_service_drains *drains, const struct hf_prefix *vips,
			   struct hf_ms now)
{
	for (uint32_t i = 0; i < drains->count; i++) {
		const struct hf_prefix service_vips = hf_service_vips(&drains->all[i].service);

		if (hf_prefix_equal(&service_vips, vips))
			drains->all[i].until = now;
	}
}

void hf_service_drains_free(struct hf_service_drains *drains)
{
	free(drains->all);
	*drains = (struct hf_service_drains){ .count = 0 };
}

bool hf_service_drains_has(const struct hf_service_drains *drains, const struct hf_service *s)
{
	for (uint32_t i = 0; i < drains->count; i++) {
		const struct hf_service *draining = &drains->all[i].service;

		if (draining->ports == s->ports && draining->protocol == s->protocol &&
		    draining->vip_bits == s->vip_bits &&
		    !memcmp(draining->address, s->address, sizeof(s->address)))
			return true;
	}
	return false;
}

bool hf_service_drains_has_pool(const struct hf_service_drains *drains, uint16_t pool)
{
	for (uint32_t i = 0; i < drains->count; i++)
		if (drains->all[i].service.pool == pool)
			return true;
	return false;
}

bool hf_service_drains_any_expired(const struct hf_service_drains *drains, struct hf_ms now)
{
	for (uint32_t i = 0; i < drains->count; i++)
		if (now.ms >= drains->all[i].until.ms)
			return true;
	return false;
}

struct hf_ms hf_service_drains_time_left(const struct hf_service_drains *drains, struct hf_ms now)
{
	struct hf_ms longest = { 0 };

	for (uint32_t i = 0; i < drains->count; i++)
		if (drains->all[i].until.ms - now.ms > longest.ms)
			longest.ms = drains->all[i].until.ms - now.ms;
	return longest;
}
