// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/programs.h"

#include "lib/bpf/skeleton.h"
#include "host_tc.skel.h"

_Static_assert(sizeof(struct host_bpf__rodata) == sizeof(struct host_tc_bpf__rodata) &&
		       sizeof(struct host_bpf__bss) == sizeof(struct host_tc_bpf__bss),
	       "one skeleton serves both objects");

static void use_tc_object(struct host_bpf *bpf)
{
	struct bpf_object_skeleton *s = bpf->skeleton;

	s->data = host_tc_bpf__elf_bytes(&s->data_sz);
	hf_skeleton_alias_program(s, &bpf->progs.holdfast_in, "holdfast_ports");
	hf_skeleton_omit_map(s, &bpf->maps.kconfig);
}

/* Turns calls of kfuncs that the kernel lacks into calls of an unknown helper. Linux 5.15 refuses
 * the former even in dead code, but accepts the latter there. libbpf 1.2 and later do this
 * themselves. */
static int hide_missing_calls(struct bpf_program *program, struct bpf_prog_load_opts *options,
			      long cookie)
{
	struct bpf_insn *all = (struct bpf_insn *)bpf_program__insns(program);

	(void)options;
	(void)cookie;
	for (struct bpf_insn *i = all; i < all + bpf_program__insn_cnt(program); i++)
		if (i->code == (BPF_JMP | BPF_CALL) && i->src_reg == BPF_PSEUDO_KFUNC_CALL &&
		    !i->imm)
			i->src_reg = 0;
	return 0;
}

__attribute__((constructor)) static void register_tc_handler(void)
{
	LIBBPF_OPTS(libbpf_prog_handler_opts, options, .prog_prepare_load_fn = hide_missing_calls);

	libbpf_register_prog_handler("tc", BPF_PROG_TYPE_SCHED_CLS, 0, &options);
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
