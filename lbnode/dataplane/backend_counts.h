/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads and makes room for the per-CPU counts of backends (struct hf_backend_counts). */
#ifndef HF_LBNODE_BACKEND_COUNTS_H
#define HF_LBNODE_BACKEND_COUNTS_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/bpf/growing_map.h"

struct lb_bpf;

/* Before the program is loaded: sizes its arrays for so many backends, and as many more. */
void hf_backend_counts_prepare(struct lb_bpf *bpf, uint32_t backends);

/* Makes sure that the backend's packets are counted. Returns 0 or a negative errno. */
int hf_backend_counts_add(const struct lb_bpf *bpf, struct hf_growing_map *overflow, uint32_t id);

/* The descriptors of `more_counts` and of its extension. One that is missing is 0 or negative. */
struct hf_overflow_fds {
	int base, extension;
};

struct hf_overflow_fds hf_overflow_fds_of(const struct hf_growing_map *overflow);

/* Sums over all CPUs. `array` is the descriptor of the map `backend_traffic` or `connections`. */
struct hf_traffic hf_backend_counts_traffic(int array, struct hf_overflow_fds overflow,
					    uint32_t id);
struct hf_conn_counters hf_backend_counts_connections(int array, struct hf_overflow_fds overflow,
						      uint32_t id);

#endif
