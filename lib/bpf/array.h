/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads a whole BPF array at once. Entry by entry, large ones take tens of milliseconds. */
#ifndef HF_BPF_ARRAY_H
#define HF_BPF_ARRAY_H

#include <stdint.h>

/* Returns a copy of the map's first `count` values, the caller's to free, or NULL if there is no
 * memory or the map has fewer. `value_size` must be a multiple of 8. */
void *hf_bpf_array_read(int map, uint32_t count, uint32_t value_size);

#endif
