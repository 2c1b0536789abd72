// SPDX-License-Identifier: BSD-2-Clause
/* Creates BPF arrays for the data plane's maps of maps, and maps them into memory. */
#include "lbnode/dataplane/kernel_table.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/base/log.h"

static int make_array(const char *name, uint32_t value_size, uint32_t count, uint32_t flags)
{
	LIBBPF_OPTS(bpf_map_create_opts, options, .map_flags = flags);
	int fd = bpf_map_create(BPF_MAP_TYPE_ARRAY, name, sizeof(uint32_t), value_size, count,
				&options);

	if (fd < 0)
		hf_error("can't make a %s of %u entries: %s", name, count, strerror(-fd));
	return fd;
}

void *hf_kernel_table_map(int table, size_t bytes)
{
	void *mapped = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, table, 0);

	return mapped == MAP_FAILED ? NULL : mapped;
}

void hf_kernel_table_unmap(void *mapped, size_t bytes)
{
	if (mapped)
		munmap(mapped, bytes);
}

/* Maps the array into memory at *table. Returns `fd`, or closes it and returns -ENOMEM. A negative
 * `fd` is an earlier error, and is passed on. */
static int map_array(int fd, size_t bytes, void **table)
{
	*table = fd < 0 ? NULL : hf_kernel_table_map(fd, bytes);
	if (fd < 0 || *table)
		return fd;
	hf_error("can't map a table: %s", strerror(errno));
	close(fd);
	return -ENOMEM;
}

/* Creates a pool's Maglev table. */
int hf_kernel_table_create_slots(uint32_t size, struct hf_slot **slots)
{
	return map_array(
		make_array("pool_table", sizeof(**slots), size, BPF_F_INNER_MAP | BPF_F_MMAPABLE),
		size * sizeof(**slots), (void **)slots);
}

/* Creates the compact copy of a Maglev table with `size` slots. */
int hf_kernel_table_create_summary(uint32_t size, struct hf_summary **summary)
{
	return map_array(make_array("pool_summary", hf_summary_bytes(size), 1, BPF_F_MMAPABLE),
			 hf_summary_bytes(size), (void **)summary);
}

int hf_kernel_table_create_filters(uint32_t count, union hf_filter_cell **cells)
{
	return map_array(make_array("filter_table", sizeof(**cells), count,
				    BPF_F_INNER_MAP | BPF_F_MMAPABLE),
			 count * sizeof(**cells), (void **)cells);
}

int hf_kernel_table_create_single(const char *name, const void *value, uint32_t bytes)
{
	int fd = make_array(name, bytes, 1, 0), err;
	__u32 zero = 0;

	if (fd < 0)
		return fd;
	err = bpf_map_update_elem(fd, &zero, value, BPF_ANY);
	if (!err)
		return fd;
	hf_error("can't fill the table %s: %s", name, strerror(-err));
	close(fd);
	return err;
}
