/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts configured services to keys of the data plane's service table, and finds their cells.
 * Used by lbnode.
 *
 * The table is a hash table with linear probing. A key and a cell are both a struct hf_service. The
 * data plane finds a packet's service in up to several look-ups, called passes: one for single
 * addresses, and an extra one for each prefix length, and for draining (removed) services. A cell's
 * `pass_id` says which pass finds it, and is 0 in an empty cell.
 */
#ifndef HF_LBNODE_BPF_SERVICE_KEY_H
#define HF_LBNODE_BPF_SERVICE_KEY_H

#include <arpa/inet.h>
#include <string.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lib/config/config.h"

_Static_assert(HF_PROTOCOL_ALL == HF_OTHER_PROTOCOLS, "one number for both");

/* Returns the key of the service's cell. A service for all protocols has cells for TCP, for UDP and
 * for all other protocols; this is the key of the last one. */
static inline struct hf_service hf_service_key(const struct hf_config_service *s)
{
	struct hf_service key = {
		.port = htons(s->port),
		.last_port = htons(s->last_port),
		.protocol = s->protocol,
		.family = s->vips.address.family,
		.vip_bits = s->vips.length,
	};

	memcpy(key.address, s->vips.address.word, sizeof(key.address));
	return key;
}

/* Returns the prefix of the VIPs that a cell serves. */
static inline struct hf_prefix hf_service_vips(const struct hf_service *s)
{
	struct hf_prefix vips = { .address.family = s->family, .length = s->vip_bits };

	memcpy(vips.address.word, s->address, sizeof(vips.address.word));
	return vips;
}

/* Returns the id of the pass that finds cells with this key, or 0 if the table has no such pass.
 * The pass for single addresses has the address family, 4 or 6, as its id. */
static inline uint8_t hf_service_pass_of(const struct hf_service_table *table,
					 const struct hf_service *key)
{
	if (!key->is_draining && key->vip_bits == 8 * hf_address_length(key->family))
		return key->family;
	for (uint8_t i = 0; i < HF_PASSES_MAX && table->passes[i].family; i++)
		if (table->passes[i].family == key->family &&
		    table->passes[i].vip_bits == key->vip_bits &&
		    table->passes[i].is_draining == key->is_draining)
			return HF_FIRST_EXTRA_PASS + i;
	return 0;
}

/* Returns the index of the key's cell, or of the empty cell where it belongs. Returns -1 if all its
 * probe positions are in use, or no look-up pass finds such cells. */
static inline int hf_service_cell_index(const struct hf_service_table *table,
					const struct hf_service *key)
{
	const struct hf_service_query wanted = { hf_get_word_pair(key->address),
						 hf_get_word_pair(key->address + 2), key->port,
						 key->protocol, hf_service_pass_of(table, key) };
	/* A service on a range of ports is hashed with port 0. */
	uint32_t at = hf_service_hash(table->seed, &wanted,
				      key->port == key->last_port ? key->port : (__be16)0);

	for (uint32_t i = 0; wanted.pass_id && i < HF_SERVICE_PROBES; i++) {
		uint32_t index = (at + i) % HF_SERVICE_CELLS;
		const struct hf_service *s = &table->cell[index];

		if (!s->pass_id || (s->ports == key->ports && hf_service_matches(s, &wanted)))
			return (int)index;
	}
	return -1;
}

/* Returns the cell with this key, or NULL. */
static inline const struct hf_service *hf_service_find_key(const struct hf_service_table *table,
							   const struct hf_service *key)
{
	int index = hf_service_cell_index(table, key);

	return index >= 0 && table->cell[index].pass_id ? &table->cell[index] : NULL;
}

#endif
