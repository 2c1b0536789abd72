// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/percpu.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void add_up(uint64_t *sums, const uint64_t *values, int cpus, size_t words)
{
	memset(sums, 0, words * sizeof(*sums));
	for (int cpu = 0; cpu < cpus; cpu++)
		for (size_t i = 0; i < words; i++)
			sums[i] += values[cpu * words + i];
}

int hf_percpu_sum(int map, uint32_t key, uint64_t *sums, size_t words)
{
	const int cpus = libbpf_num_possible_cpus();
	uint64_t *values = cpus > 0 ? calloc(cpus * words, sizeof(*values)) : NULL;
	const int err = values ? bpf_map_lookup_elem(map, &key, values) : -ENOMEM;

	add_up(sums, values, err ? 0 : cpus, words);
	free(values);
	return err;
}

int hf_percpu_sum_range(int map, uint32_t first, uint32_t count, uint64_t *sums, size_t words)
{
	const int cpus = libbpf_num_possible_cpus();
	uint64_t *values = cpus > 0 ? calloc((size_t)count * cpus, words * sizeof(*values)) : NULL;
	uint32_t *keys = calloc(count, sizeof(*keys));
	/* A batch starts after the key that it is given. */
	uint32_t previous = first - 1, last, read = count;
	int err = values && keys ? 0 : -ENOMEM;

	if (!err)
		err = bpf_map_lookup_batch(map, first ? &previous : NULL, &last, keys, values,
					   &read, NULL);
	/* After a key beyond the array, the kernel starts again at 0. */
	if (!err && (read != count || keys[0] != first))
		err = -ENOENT;
	for (size_t i = 0; !err && i < count; i++)
		add_up(sums + i * words, values + i * cpus * words, cpus, words);
	free(keys);
	free(values);
	return err;
}
