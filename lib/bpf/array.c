// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/array.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* Copies the map through mmap(), which is faster than a batch lookup. Returns NULL if that fails,
 * as it does for a pinned map without BPF_F_MMAPABLE. */
static void *copy_mapped(int map, size_t bytes)
{
	void *mapped = mmap(NULL, bytes, PROT_READ, MAP_SHARED, map, 0), *values;

	if (mapped == MAP_FAILED)
		return NULL;
	values = malloc(bytes);
	if (values)
		memcpy(values, mapped, bytes);
	munmap(mapped, bytes);
	return values;
}

static void *read_batch(int map, uint32_t count, uint32_t value_size)
{
	uint32_t *keys = malloc(count * sizeof(*keys)), next, read = count;
	void *values = malloc((size_t)count * value_size);
	int err = keys && values ? bpf_map_lookup_batch(map, NULL, &next, keys, values, &read, NULL)
				 : -ENOMEM;

	free(keys);
	/* -ENOENT means that the end of the map was reached. */
	if ((!err || err == -ENOENT) && read == count)
		return values;
	free(values);
	return NULL;
}

void *hf_bpf_array_read(int map, uint32_t count, uint32_t value_size)
{
	return copy_mapped(map, (size_t)count * value_size) ?: read_batch(map, count, value_size);
}
