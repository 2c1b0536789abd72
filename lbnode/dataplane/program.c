// SPDX-License-Identifier: BSD-2-Clause
/* Opens the data plane's BPF object for XDP or tc, and runs its programs on single frames with
 * BPF_PROG_TEST_RUN. */
#include "lbnode/dataplane/program.h"

#include <bpf/bpf.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <string.h>

#include "lbnode/bpf/hook/skb_cb.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/bpf/skeleton.h"
#include "lb.skel.h"
#include "lb_tc.skel.h"

struct lb_bpf *hf_program_open(bool is_in_tc)
{
	struct lb_bpf *bpf = calloc(1, sizeof(*bpf));
	int err = bpf ? lb_bpf__create_skeleton(bpf) : -ENOMEM;

	if (!err && is_in_tc) {
		/* The objects for XDP and for tc come from one source, so one skeleton fits both.
		 * The tc object only lacks the map `kconfig`. */
		bpf->skeleton->data = lb_tc_bpf__elf_bytes(&bpf->skeleton->data_sz);
		hf_skeleton_omit_map(bpf->skeleton, &bpf->maps.kconfig);
	}
	if (!err)
		err = bpf_object__open_skeleton(bpf->skeleton, NULL);
	if (!err)
		return bpf;
	lb_bpf__destroy(bpf);
	errno = -err;
	return NULL;
}

bool hf_program_is_in_tc(const struct lb_bpf *bpf)
{
	return bpf_program__type(bpf->progs.holdfast) != BPF_PROG_TYPE_XDP;
}

static void insert_vlan_tag(struct hf_frame_run *run, uint32_t tag)
{
	const uint32_t at = 2 * ETH_ALEN;

	memmove(run->out + at + sizeof(tag), run->out + at, run->out_length - at);
	memcpy(run->out + at, &tag, sizeof(tag));
	run->out_length += sizeof(tag);
}

/* Returns the XDP action that corresponds to the tc program's result. The program reports two
 * things in skb.cb: how a redirected frame is to be sent, and the VLAN tag that the kernel stores
 * outside the frame. */
static int run_in_tc(int program, struct hf_frame_run *run)
{
	struct __sk_buff skb = { .ifindex = run->ifindex };
	/* Leave space in `out` for that tag, which has the size of one word of skb.cb: 4 bytes. */
	LIBBPF_OPTS(bpf_test_run_opts, options, .data_in = run->in, .data_size_in = run->in_length,
		    .data_out = run->out, .data_size_out = run->out_length - sizeof(skb.cb[0]),
		    .ctx_in = &skb, .ctx_size_in = sizeof(skb), .ctx_out = &skb,
		    .ctx_size_out = sizeof(skb));
	const int err = bpf_prog_test_run_opts(program, &options);

	if (err)
		return err;
	run->out_length = options.data_size_out;
	if (skb.cb[HF_CB_VLAN_TAG])
		insert_vlan_tag(run, skb.cb[HF_CB_VLAN_TAG]);
	switch ((int)options.retval) {
	case TC_ACT_REDIRECT:
		return (int)skb.cb[HF_CB_ACTION];
	case TC_ACT_UNSPEC:
		return XDP_PASS;
	case TC_ACT_SHOT:
		return XDP_DROP;
	default:
		return XDP_ABORTED;
	}
}

static int run_in_xdp(int program, struct hf_frame_run *run)
{
	struct xdp_md xdp = { .data_end = run->in_length, .ingress_ifindex = run->ifindex };
	LIBBPF_OPTS(bpf_test_run_opts, options, .data_in = run->in, .data_size_in = run->in_length,
		    .data_out = run->out, .data_size_out = run->out_length,
		    .ctx_in = run->ifindex ? &xdp : NULL,
		    .ctx_size_in = run->ifindex ? sizeof(xdp) : 0);
	const int err = bpf_prog_test_run_opts(program, &options);

	run->out_length = options.data_size_out;
	return err ? err : (int)options.retval;
}

int hf_program_run(const struct bpf_program *program, struct hf_frame_run *run)
{
	const int fd = bpf_program__fd(program);

	return bpf_program__type(program) == BPF_PROG_TYPE_XDP ? run_in_xdp(fd, run)
							       : run_in_tc(fd, run);
}

int hf_program_flush_pins(const struct lb_bpf *bpf)
{
	uint8_t frame[ETH_ZLEN + sizeof(uint32_t)] = { 0 };
	struct hf_frame_run run = { frame, ETH_ZLEN, 0, frame, sizeof(frame) };
	const int action = hf_program_run(bpf->progs.holdfast_flush, &run);

	return action < 0 ? action : 0;
}
