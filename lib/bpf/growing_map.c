// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/growing_map.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/base/step.h"

#define FREE_ENTRIES_PER_CPU 128 /* LOCAL_FREE_TARGET in Linux's kernel/bpf/bpf_lru_list.c */
#define KEY_BYTES_MAX	     512 /* the size of a BPF program's stack */
#define REFILL_WAIT_MS	     1000

void hf_growing_map_prepare_lru(struct bpf_map *base)
{
	const int cpus = libbpf_num_possible_cpus();

	if (cpus > 0)
		bpf_map__set_max_entries(base,
					 bpf_map__max_entries(base) + cpus * FREE_ENTRIES_PER_CPU);
}

static int add_extension(struct hf_growing_map *map)
{
	HF_TIMED_STEP("enlarging a map");
	const struct bpf_map *base = map->base;
	LIBBPF_OPTS(bpf_map_create_opts, options, .map_flags = bpf_map__map_flags(base));
	const int fd =
		bpf_map_create(bpf_map__type(base), bpf_map__name(base), bpf_map__key_size(base),
			       bpf_map__value_size(base), map->full_size, &options);
	int err;

	if (fd < 0)
		return fd;
	err = bpf_map_update_elem(bpf_map__fd(map->outer), &(uint32_t){ 0 }, &fd, BPF_ANY);
	if (err)
		close(fd);
	else
		map->extension = fd;
	return err;
}

int hf_growing_map_grow(struct hf_growing_map *map)
{
	const int err = map->extension ? 0 : add_extension(map);

	if (err && !map->has_failed)
		hf_warning("can't enlarge the map %s beyond %u entries: %s; see `free -m`",
			   bpf_map__name(map->base), bpf_map__max_entries(map->base),
			   strerror(-err));
	map->has_failed = err;
	return err;
}

void hf_growing_map_grow_if_used(struct hf_growing_map *map)
{
	uint8_t key[KEY_BYTES_MAX];

	if (!map->extension && bpf_map_get_next_key(bpf_map__fd(map->base), NULL, key) == 0)
		hf_growing_map_grow(map);
}

/* The kernel takes entries from a small reserve, which it refills in the background. A burst can
 * empty that while memory is plentiful. So this waits for the refill, unless the last wait was in
 * vain. */
static int update(struct hf_growing_map *map, int fd, const void *key, const void *value,
		  uint64_t flags)
{
	int waits_left = map->is_out_of_memory ? 0 : REFILL_WAIT_MS;
	int err;

	while ((err = bpf_map_update_elem(fd, key, value, flags)) == -ENOMEM && waits_left--)
		usleep(1000);
	if (!err || err == -ENOMEM)
		map->is_out_of_memory = err;
	return err;
}

/* Updates the key in the extension if it is there. Otherwise stores it in the base map or, if that
 * is full, in the extension. So no key is ever in both maps. */
int hf_growing_map_put(struct hf_growing_map *map, const void *key, const void *value)
{
	int err = map->extension ? update(map, map->extension, key, value, BPF_EXIST) : -ENOENT;

	if (err != -ENOENT)
		return err;
	err = update(map, bpf_map__fd(map->base), key, value, BPF_ANY);
	if (err != -E2BIG)
		return err;
	err = hf_growing_map_grow(map);
	return err ? err : update(map, map->extension, key, value, BPF_ANY);
}

int hf_growing_map_get(const struct hf_growing_map *map, const void *key, void *value)
{
	const int err = bpf_map_lookup_elem(bpf_map__fd(map->base), key, value);

	return err && map->extension ? bpf_map_lookup_elem(map->extension, key, value) : err;
}

void hf_growing_map_remove(const struct hf_growing_map *map, const void *key)
{
	bpf_map_delete_elem(bpf_map__fd(map->base), key);
	if (map->extension)
		bpf_map_delete_elem(map->extension, key);
}

void hf_growing_map_close(struct hf_growing_map *map)
{
	if (map->extension)
		close(map->extension);
	map->extension = 0;
}
