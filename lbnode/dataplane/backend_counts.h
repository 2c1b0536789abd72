/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads and makes room for the per-CPU counts of backends (struct hf_backend_counts). */
#ifndef HF_LBNODE_BACKEND_COUNTS_H
#define HF_LBNODE_BACKEND_COUNTS_H

#include <stdint.h>

#include "lbnode/bpf/types.h"

struct lb_bpf;

/* Before the program is loaded: sizes its arrays for so many backends, and as many more. */
void hf_backend_counts_prepare(struct lb_bpf *bpf, uint32_t backends);

/* Makes sure that the backend's packets are counted. Returns 0 or a negative errno. */
int hf_backend_counts_add(const struct lb_bpf *bpf, uint32_t id);

/* Sums over all CPUs. `array` is the descriptor of the map `backend_traffic` or `connections`, and
 * `more` that of `more_counts`. */
struct hf_traffic hf_backend_counts_traffic(int array, int more, uint32_t id);
struct hf_connections hf_backend_counts_connections(int array, int more, uint32_t id);

#endif
