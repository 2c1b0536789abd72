// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/programs.h"

#include <string.h>

#include "host_tc.skel.h"

_Static_assert(sizeof(struct host_bpf__rodata) == sizeof(struct host_tc_bpf__rodata) &&
		       sizeof(struct host_bpf__bss) == sizeof(struct host_tc_bpf__bss),
	       "one skeleton serves both objects");

/* A skeleton's entries may be shorter than libbpf's structures. */
static void *skeleton_entry(void *first, int size, int number)
{
	return first + (size_t)size * number;
}

static void use_tc_object(struct host_bpf *bpf)
{
	struct bpf_object_skeleton *s = bpf->skeleton;

	s->data = host_tc_bpf__elf_bytes(&s->data_sz);
	for (int i = 0; i < s->prog_cnt; i++) {
		struct bpf_prog_skeleton *program = skeleton_entry(s->progs, s->prog_skel_sz, i);

		if (program->prog == &bpf->progs.holdfast_in)
			program->name = "holdfast_ports";
	}
	/* Only XDP's code asks for the kernel's version. */
	for (int i = 0; i < s->map_cnt; i++) {
		struct bpf_map_skeleton *map = skeleton_entry(s->maps, s->map_skel_sz, i);

		if (map->map == &bpf->maps.kconfig)
			memmove(map, skeleton_entry(s->maps, s->map_skel_sz, --s->map_cnt),
				s->map_skel_sz);
	}
}

struct host_bpf *hf_programs_open(bool is_in_tc)
{
	struct host_bpf *bpf = calloc(1, sizeof(*bpf));
	int err = bpf ? host_bpf__create_skeleton(bpf) : -ENOMEM;

	if (!err && is_in_tc)
		use_tc_object(bpf);
	if (!err)
		err = bpf_object__open_skeleton(bpf->skeleton, NULL);
	if (!err)
		return bpf;
	host_bpf__destroy(bpf);
	return NULL;
}
