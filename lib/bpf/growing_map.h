/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The daemon's side of a BPF hash map that grows (lib/packet/growing.h). The map starts small, and
 * grows once, by getting an extension map of the full size. That blocks the caller for an RCU grace
 * period. Functions return 0 or a negative errno.
 */
#ifndef HF_BPF_GROWING_MAP_H
#define HF_BPF_GROWING_MAP_H

#include <bpf/libbpf.h>
#include <stdbool.h>
#include <stdint.h>

struct hf_growing_map {
	const struct bpf_map *base, *outer;
	uint32_t full_size;
	/* Descriptor of the extension map, or 0 if the map has not grown. libbpf never returns
	 * descriptor 0. */
	int extension;
	bool has_failed; /* growing has failed, which is logged once */
	bool is_out_of_memory;
};

#define HF_GROWING_MAP_OF(skeleton, name, size)                               \
	((struct hf_growing_map){ .base = (skeleton)->maps.name,              \
				  .outer = (skeleton)->maps.name##_extension, \
				  .full_size = (size) })

/* Call before an LRU map is loaded. Enlarges it by the free entries that each CPU reserves for
 * itself. */
void hf_growing_map_prepare_lru(struct bpf_map *base);

/* Adds the extension map. Does nothing if the map has grown already. */
int hf_growing_map_grow(struct hf_growing_map *map);

/* Grows the map as soon as it has any entry. This is for maps that the BPF program fills, since
 * traffic could fill them before the daemon notices. */
void hf_growing_map_grow_if_used(struct hf_growing_map *map);

/* For maps that only the daemon fills: stores the entry, and grows the map if it is full. */
int hf_growing_map_put(struct hf_growing_map *map, const void *key, const void *value);

int hf_growing_map_get(const struct hf_growing_map *map, const void *key, void *value);
void hf_growing_map_remove(const struct hf_growing_map *map, const void *key);

/* Closes the extension's descriptor. The BPF program still has the extension. */
void hf_growing_map_close(struct hf_growing_map *map);

#endif
