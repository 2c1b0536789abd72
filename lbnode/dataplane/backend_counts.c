// SPDX-License-Identifier: BSD-2-Clause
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

int hf_backend_counts_add(const struct lb_bpf *bpf, struct hf_growing_map *more, uint32_t id)
{
	const int cpus = libbpf_num_possible_cpus();
	struct hf_backend_counts *zeros;
	int err;

	if (id < bpf_map__max_entries(bpf->maps.backend_traffic))
		return 0;
	zeros = cpus > 0 ? calloc(cpus, sizeof(*zeros)) : NULL;
	if (!zeros)
		return -ENOMEM;
	err = hf_growing_map_get(more, &id, zeros);
	if (err == -ENOENT)
		err = hf_growing_map_put(more, &id, zeros);
	free(zeros);
	return err;
}

struct hf_more_counts hf_more_counts_in(const struct hf_growing_map *more)
{
	return (struct hf_more_counts){ bpf_map__fd(more->base), more->extension };
}

static struct hf_backend_counts sum_more_counts(struct hf_more_counts more, uint32_t id)
{
	struct hf_backend_counts sum;

	if (hf_percpu_read(more.base, id, (uint64_t *)&sum, WORDS(sum)) && more.extension > 0)
		hf_percpu_read(more.extension, id, (uint64_t *)&sum, WORDS(sum));
	return sum;
}

struct hf_traffic hf_backend_counts_traffic(int array, struct hf_more_counts more, uint32_t id)
{
	struct hf_traffic sum;

	if (hf_percpu_read(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_more_counts(more, id).traffic;
	return sum;
}

struct hf_conn_counters hf_backend_counts_connections(int array, struct hf_more_counts more,
						      uint32_t id)
{
	struct hf_conn_counters sum;

	if (hf_percpu_read(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_more_counts(more, id).connections;
	return sum;
}
