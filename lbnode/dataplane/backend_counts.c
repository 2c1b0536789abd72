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

int hf_backend_counts_add(const struct lb_bpf *bpf, uint32_t id)
{
	const int cpus = libbpf_num_possible_cpus();
	struct hf_backend_counts *zeros;
	int err;

	if (id < bpf_map__max_entries(bpf->maps.backend_traffic))
		return 0;
	zeros = cpus > 0 ? calloc(cpus, sizeof(*zeros)) : NULL;
	if (!zeros)
		return -ENOMEM;
	err = bpf_map_update_elem(bpf_map__fd(bpf->maps.more_counts), &id, zeros, BPF_NOEXIST);
	free(zeros);
	return err == -EEXIST ? 0 : err;
}

static struct hf_backend_counts sum_more_counts(int more, uint32_t id)
{
	struct hf_backend_counts sum;

	hf_percpu_read(more, id, (uint64_t *)&sum, WORDS(sum));
	return sum;
}

struct hf_traffic hf_backend_counts_traffic(int array, int more, uint32_t id)
{
	struct hf_traffic sum;

	if (hf_percpu_read(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_more_counts(more, id).traffic;
	return sum;
}

struct hf_connections hf_backend_counts_connections(int array, int more, uint32_t id)
{
	struct hf_connections sum;

	if (hf_percpu_read(array, id, (uint64_t *)&sum, WORDS(sum)))
		return sum_more_counts(more, id).connections;
	return sum;
}
