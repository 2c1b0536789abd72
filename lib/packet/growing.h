/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * BPF hash maps that grow. The kernel allocates a map's buckets, and all entries of an LRU map,
 * when the map is created. To save memory, the map NAME is small. When it is needed, the daemon
 * adds a large second map, the extension, in the map of maps NAME_extension
 * (lib/bpf/growing_map.h). Lookups try both. No entries are copied, so no packet misses one while
 * the map grows.
 */
#ifndef HF_PACKET_GROWING_H
#define HF_PACKET_GROWING_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>
#include "lib/packet/base.h"

#define HF_GROWING_MAP(name, kind, flags, index, element, count) \
	struct {                                                 \
		__uint(type, BPF_MAP_TYPE_##kind);               \
		__uint(map_flags, flags);                        \
		__uint(max_entries, count);                      \
		__type(key, index);                              \
		__type(value, element);                          \
	} name SEC(".maps");                                     \
	struct name##_shape {                                    \
		__uint(type, BPF_MAP_TYPE_##kind);               \
		__uint(map_flags, flags);                        \
		__uint(max_entries, 1);                          \
		__uint(key_size, sizeof(index));                 \
		__uint(value_size, sizeof(element));             \
	};                                                       \
	HF_MAP_OF_MAPS(struct name##_shape, 1) name##_extension SEC(".maps")

/* Returns the extension map, or NULL if the map has not grown. */
HF_INLINE void *hf_growing_extension(void *outer)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(outer, &zero);
}

HF_INLINE void *hf_growing_lookup_in(void *base, void *outer, const void *key)
{
	void *value = bpf_map_lookup_elem(base, key), *extension;

	if (value)
		return value;
	extension = hf_growing_extension(outer);
	return extension ? bpf_map_lookup_elem(extension, key) : NULL;
}

/* Stores an entry. Once the map has grown, the entry goes into the extension, and only then is
 * deleted from the base map. So a concurrent lookup always finds it in one of the two. */
HF_INLINE long hf_growing_update_in(void *base, void *outer, const void *key, const void *value)
{
	void *extension = hf_growing_extension(outer);
	const long err = bpf_map_update_elem(extension ? extension : base, key, value, BPF_ANY);

	if (extension && !err && bpf_map_lookup_elem(base, key))
		bpf_map_delete_elem(base, key);
	return err;
}

HF_INLINE void hf_growing_delete_in(void *base, void *outer, const void *key)
{
	void *extension = hf_growing_extension(outer);

	bpf_map_delete_elem(base, key);
	if (extension)
		bpf_map_delete_elem(extension, key);
}

#define hf_growing_lookup(name, key) hf_growing_lookup_in(&(name), &name##_extension, key)
#define hf_growing_update(name, key, value) \
	hf_growing_update_in(&(name), &name##_extension, key, value)
#define hf_growing_delete(name, key) hf_growing_delete_in(&(name), &name##_extension, key)

#endif
