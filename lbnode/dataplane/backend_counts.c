// SPDX-License-Identifier: BSD-2-Clause
/* Allocates and reads the per-CPU counters of backends. The counters for low backend ids are in BPF
 * arrays, and those for higher ids overflow into a hash map. When that map is full, a second and
 * larger one is added, its extension. */
#include "lbnode/dataplane/backend_counts.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lib/bpf/percpu.h"
#include "lb.skel.h"

#define WORDS(object) (sizeof(object) / sizeof(uint64_t))

void hf_backend_counts_prepare(struct lb_bpf *bpf, uint32_t backends)
{
	const uint32_t size = MIN(MAX(2 * backends, HF_COUNTED_BACKENDS_MIN), HF_MAX_BACKENDS);

	bpf_map__set_max_entries(bpf->maps.backend_traffic, size);
	bpf_map__set_max_entries(bpf->maps.connections, size);
}

/* Creates zeroed counters in the overflow map, if the id is beyond the arrays and has none yet. */
int hf_backend_counts_add(const struct lb_bpf *bpf, struct hf_growing_map *overflow, uint32_t id)
{
	const int cpus = libbpf_num_possible_cpus();
	struct hf_backend_counts *zeros;
	int err;

	if (id < bpf_map__max_entries(bpf->maps.backend_traffic))
		return 0;
	zeros = cpus > 0 ? calloc(cpus, sizeof(*zeros)) : NULL;
	if (!zeros)
		return -ENOMEM;
	err = hf_growing_map_get(overflow, &id, zeros);
	if (err == -ENOENT)
		err = hf_growing_map_put(overflow, &id, zeros);
	free(zeros);
	return err;
}

struct hf_overflow_fds hf_overflow_fds_of(const struct hf_growing_map *overflow)
{
	return (struct hf_overflow_fds){ bpf_map__fd(overflow->base), overflow->extension };
}

/* Sums the counters over all CPUs. If hf_percpu_sum() finds no entry, it returns an error and
 * zeroes the sums. */
static struct hf_backend_counts sum_overflow(struct hf_overflow_fds overflow, uint32_t id)
{
	struct hf_backend_counts sum;

	if (hf_percpu_sum(overflow.base, id, (uint64_t *)&sum, WORDS(sum)) &&
	    overflow.extension > 0)
		hf_percpu_sum(overflow.extension, id, (uint64_t *)&sum, WORDS(sum));
	return sum;
}

struct hf_traffic hf_backend_counts_traffic(int array, struct hf_overflow_fds overflow, uint32_t id)
{
	struct hf_traffic sum;

	if (hf_percpu_sum(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_overflow(overflow, id).traffic;
	return sum;
}

struct hf_conn_counters hf_backend_counts_connections(int array, struct hf_overflow_fds overflow,
						      uint32_t id)
{
	struct hf_conn_counters sum;

	if (hf_percpu_sum(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_overflow(overflow, id).connections;
	return sum;
}
