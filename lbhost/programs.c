// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/programs.h"

#include <string.h>

#include "host_tc.skel.h"

_Static_assert(sizeof(struct host_bpf__rodata) == sizeof(struct host_tc_bpf__rodata) &&
		       sizeof(struct host_bpf__bss) == sizeof(struct host_tc_bpf__bss),
	       "one skeleton serves both objects");

static void use_tc_object(struct bpf_object_skeleton *s)
{
	s->data = host_tc_bpf__elf_bytes(&s->data_sz);
	for (int i = 0; i < s->prog_cnt; i++)
		if (strcmp(s->progs[i].name, "holdfast_in") == 0)
			s->progs[i].name = "holdfast_ports";
	/* Only XDP's code asks for the kernel's version. */
	for (int i = 0; i < s->map_cnt; i++)
		if (strstr(s->maps[i].name, ".kconfig"))
			s->maps[i] = s->maps[--s->map_cnt];
}

struct host_bpf *hf_programs_open(bool is_in_tc)
{
	struct host_bpf *bpf = calloc(1, sizeof(*bpf));
	int err = bpf ? host_bpf__create_skeleton(bpf) : -ENOMEM;

	if (!err && is_in_tc)
		use_tc_object(bpf->skeleton);
	if (!err)
		err = bpf_object__open_skeleton(bpf->skeleton, NULL);
	if (!err)
		return bpf;
	host_bpf__destroy(bpf);
	errno = -err;
	return NULL;
}
