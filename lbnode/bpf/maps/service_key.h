/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts configured services to keys of the data plane's service table (a hash table of cells),
 * and finds their cells. Used by lbnode. */
#ifndef HF_LBNODE_BPF_SERVICE_KEY_H
#define HF_LBNODE_BPF_SERVICE_KEY_H

#include <arpa/inet.h>
#include <string.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lib/config/config.h"

_Static_assert(HF_PROTOCOL_ALL == HF_OTHER_PROTOCOLS, "one number for both");

/* Returns the key of the service's cell. A service of all protocols has several cells, and this is
 * the key of the last one. */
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

/* The VIPs of a cell. */
static inline struct hf_prefix hf_service_vips(const struct hf_service *s)
{
	struct hf_prefix vips = { .address.family = s->family, .length = s->vip_bits };

	memcpy(vips.address.word, s->address, sizeof(vips.address.word));
	return vips;
}

/* Returns the number of the look-up pass (struct hf_lookup_pass) that finds cells with this key, or
 * 0 if there is none. */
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
