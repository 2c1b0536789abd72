/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds entries of the configuration that have the same name or address, also among thousands. */
#ifndef HF_CONFIG_SORTING_H
#define HF_CONFIG_SORTING_H

#include <stddef.h>
#include <stdint.h>

/* An array's entry, and its index. */
struct hf_sortable {
	const void *entry;
	uint32_t index;
};

/* Compares the keys of two entries, as for qsort(). */
typedef int (*hf_compare_f)(const void *left, const void *right);

/* Returns `count` entries of `size` bytes in order; equal keys keep the order of the file. The
 * caller frees the result. NULL: no memory. */
struct hf_sortable *hf_config_sort(const void *array, uint32_t count, size_t size,
				   hf_compare_f compare);

/* Returns the index of the first entry whose key an earlier entry has, too; -1: there is none. */
long hf_config_find_duplicate(const void *array, uint32_t count, size_t size, hf_compare_f compare);

/* Compares two addresses (struct hf_address). */
int hf_config_compare_addresses(const void *left, const void *right);

#endif
