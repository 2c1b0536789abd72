/* SPDX-License-Identifier: BSD-2-Clause */
/* Allocates and reads the per-CPU counters of backends (struct hf_backend_counts). The counters for
 * low backend ids are in BPF arrays. Those for higher ids overflow into the BPF hash map
 * `more_counts`. When that map is full, a second and larger one is added, its extension. */
#ifndef HF_LBNODE_BACKEND_COUNTS_H
#define HF_LBNODE_BACKEND_COUNTS_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/bpf/growing_map.h"

struct lb_bpf;

/* Sizes the arrays for twice this number of backends. Call this before the program is loaded. */
void hf_backend_counts_prepare(struct lb_bpf *bpf, uint32_t backends);

/* Makes sure that the backend's packets are counted. Returns 0 or a negative errno. */
int hf_backend_counts_add(const struct lb_bpf *bpf, struct hf_growing_map *overflow, uint32_t id);

/* The descriptors of the map `more_counts` and of its extension. A missing one is 0 or negative. */
struct hf_overflow_fds {
	int base, extension;
};

struct hf_overflow_fds hf_overflow_fds_of(const struct hf_growing_map *overflow);

/* Return a backend's counters, summed over all CPUs. `array` is the descriptor of the map
 * `backend_traffic` or `connections`. */
struct hf_traffic hf_backend_counts_traffic(int array, struct hf_overflow_fds overflow,
					    uint32_t id);
struct hf_conn_counters hf_backend_counts_connections(int array, struct hf_overflow_fds overflow,
						      uint32_t id);

#endif
