// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/xdp_trial.h"

#include <bpf/bpf.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/cleanup.h"
#include "lib/format.h"

static int load_passing_program(void)
{
	const struct bpf_insn code[] = {
		{ .code = BPF_ALU64 | BPF_MOV | BPF_K, .dst_reg = BPF_REG_0, .imm = XDP_PASS },
		{ .code = BPF_JMP | BPF_EXIT },
	};
	LIBBPF_OPTS(bpf_prog_load_opts, options, .expected_attach_type = BPF_XDP,
		    .prog_flags = BPF_F_XDP_HAS_FRAGS);

	return bpf_prog_load(BPF_PROG_TYPE_XDP, "holdfast_trial", "Dual BSD/GPL", code,
			     sizeof(code) / sizeof(code[0]), &options);
}

static void note_obstacle(struct hf_xdp_trial *trial, const char *interface, const char *obstacle)
{
	snprintf(trial->obstacle, sizeof(trial->obstacle), "interface %s %s", interface, obstacle);
	hf_xdp_trial_close(trial);
}

static void look_for_defect(void *trial, const char *name)
{
	struct hf_card card;

	hf_card_read(&card, name);
	if (hf_card_xdp_defect(&card))
		note_obstacle(trial, name, hf_card_xdp_defect(&card));
}

static void ask_driver(struct hf_xdp_trial *trial, const char *interface, uint32_t ifindex)
{
	HF_CLOSED int program = load_passing_program();
	char reason[HF_XDP_REASON];
	int link;

	if (program < 0)
		return; /* the real program will fail, too, and say why */
	link = hf_xdp_link_create(ifindex, program, false);
	if (link < 0) {
		note_obstacle(trial, interface,
			      HF_FORMAT("refuses native XDP: %s",
					hf_xdp_reason(ifindex, program, link, reason)));
		return;
	}
	snprintf(trial->taken[trial->count].interface, IF_NAMESIZE, "%s", interface);
	trial->taken[trial->count++].link = link;
}

void hf_xdp_trial_add(struct hf_xdp_trial *trial, const char *instance, const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);

	if (ifindex && !trial->obstacle[0])
		hf_card_each(interface, look_for_defect, trial);
	if (!ifindex || trial->obstacle[0] || trial->count == HF_XDP_TRIALS_MAX)
		return;
	if (!hf_xdp_is_on(ifindex))
		ask_driver(trial, interface, ifindex);
	else if (!hf_xdp_is_held(instance, interface))
		note_obstacle(trial, interface, "has another XDP program");
	else if (hf_xdp_is_generic(ifindex))
		note_obstacle(trial, interface, "can't try native XDP while it is in generic mode");
}

void hf_xdp_trial_add_all(struct hf_xdp_trial *trial, const char *instance,
			  const char *const *interfaces, uint32_t count)
{
	for (int resets = 0; resets <= 1; resets++)
		for (uint32_t i = 0; i < count; i++)
			if (hf_card_resets(interfaces[i]) == resets)
				hf_xdp_trial_add(trial, instance, interfaces[i]);
}

void hf_xdp_trial_keep(struct hf_xdp_trial *trial, const char *instance)
{
	char pin[HF_XDP_LINK_SIZE];

	for (uint32_t i = 0; i < trial->count; i++)
		hf_bpffs_pin(instance, hf_xdp_link_pin(trial->taken[i].interface, pin),
			     trial->taken[i].link);
	hf_xdp_trial_close(trial);
}

void hf_xdp_trial_close(struct hf_xdp_trial *trial)
{
	while (trial->count)
		close(trial->taken[--trial->count].link);
}
