/* SPDX-License-Identifier: BSD-2-Clause */
/* A map from keys of any length to numbers or pointers. A lookup takes logarithmic time. */
#ifndef HF_LBCTL_IMPORT_MAP_H
#define HF_LBCTL_IMPORT_MAP_H

#include <stddef.h>
#include <stdint.h>

/* A zeroed map is empty. Keys are compared as bytes, so a struct must have no padding. */
struct hf_import_map {
	void *tree; /* tsearch(3) */
};

union hf_import_map_value {
	void *pointer;
	uint32_t number;
};

/* Returns the key's value, which is zero if the key is missing. */
union hf_import_map_value hf_import_map_get(const struct hf_import_map *map, const void *key,
					    size_t length);

/* Returns the address of the key's value, which is valid until the map is cleared. A missing key is
 * copied and added, with the value zero. */
union hf_import_map_value *hf_import_map_at(struct hf_import_map *map, const void *key,
					    size_t length);

/* Frees all entries, but not the memory that their values point to. */
void hf_import_map_clear(struct hf_import_map *map);

#endif
