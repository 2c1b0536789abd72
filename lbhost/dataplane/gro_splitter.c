// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/gro_splitter.h"

#include "lbhost/dataplane/programs.h"
#include "lib/bpf/tc_filter.h"
#include "lib/kernel/interface_up.h"

#define LOOPBACK "lo"

static const struct hf_tc_filter splitter = { "holdfast_split", "the program for split packets",
					      HF_TC_HANDLE_SPLITTER, false };

static bool is_splitter_attached(const char *instance)
{
	return hf_tc_filter_position(&splitter, instance, LOOPBACK) != HF_TC_MISSING;
}

void hf_gro_splitter_start(const char *instance, struct host_bpf *bpf)
{
	if (bpf->rodata->kernel_clears_tunnel_mark)
		return;
	bpf->bss->wants_split = bpf->rodata->vips_are_translated || is_splitter_attached(instance);
	hf_gro_splitter_update(instance, bpf);
}

void hf_gro_splitter_update(const char *instance, struct host_bpf *bpf)
{
	const int program = bpf_program__fd(bpf->progs.holdfast_split);
	static bool has_tried;

	if (!bpf->bss->wants_split)
		return;
	if (has_tried)
		hf_tc_filter_restore(&splitter, instance, LOOPBACK, program);
	else
		hf_tc_filter_attach(&splitter, instance, LOOPBACK, program);
	has_tried = true;
	bpf->bss->can_split = hf_interface_is_up(LOOPBACK) > 0 && is_splitter_attached(instance);
}

void hf_gro_splitter_detach(const char *instance)
{
	hf_tc_filter_detach(&splitter, instance, LOOPBACK);
}
