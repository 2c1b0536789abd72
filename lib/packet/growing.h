/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Hash maps that grow. The kernel allocates a map's buckets, and all entries of an LRU map, when it
 * is created. So such a map NAME is small, and the daemon puts a large one into NAME_extension when
 * that is needed (lib/bpf/growing_map.h). Nothing is copied, so no packet misses an entry
 * meanwhile.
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

/* Updates an entry, which moves it to the extension if there is one. A lookup that misses it in the
 * base finds it there. */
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
