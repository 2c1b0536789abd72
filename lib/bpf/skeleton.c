// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/skeleton.h"

#include <string.h>

/* Returns an entry of a skeleton's array of maps or programs. The entry size comes from the
 * skeleton, since it may be smaller than libbpf's struct. */
static void *skeleton_entry(void *first, int size, int number)
{
	return first + (size_t)size * number;
}

void hf_skeleton_omit_map(struct bpf_object_skeleton *s, struct bpf_map **map)
{
	for (int i = 0; i < s->map_cnt; i++) {
		struct bpf_map_skeleton *entry = skeleton_entry(s->maps, s->map_skel_sz, i);

		if (entry->map == map)
			memmove(entry, skeleton_entry(s->maps, s->map_skel_sz, --s->map_cnt),
				s->map_skel_sz);
	}
}

void hf_skeleton_alias_program(struct bpf_object_skeleton *s, struct bpf_program **program,
			       const char *name)
{
	for (int i = 0; i < s->prog_cnt; i++) {
		struct bpf_prog_skeleton *entry = skeleton_entry(s->progs, s->prog_skel_sz, i);

		if (entry->prog == program)
			entry->name = name;
	}
}
