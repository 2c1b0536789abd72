// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/xdp_trial.h"

#include <bpf/bpf.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/kernel/interface_changes.h"

#define REFUSED "refused-xdp" /* a note: at the next start this interface is asked first */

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
}

static void look_for_defect(void *trial, const char *name)
{
	struct hf_card card;

	hf_card_read(&card, name);
	if (hf_card_xdp_defect(&card))
		note_obstacle(trial, name, hf_card_xdp_defect(&card));
}

static void ask_driver(struct hf_xdp_trial *trial, const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);
	HF_AUTO_CLOSE int program = load_passing_program();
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

static bool is_vacant(const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);

	return ifindex && !hf_xdp_is_on(ifindex);
}

static bool is_tolerated(const struct hf_xdp_wish *wish, const char *interface)
{
	if (wish->is_addition)
		return true;
	return (hf_xdp_is_held(wish->instance, interface) ||
		(wish->tolerates && wish->tolerates(wish->instance, interface))) &&
	       !hf_card_sending_fails(wish->interfaces, wish->count);
}

static void judge_interface(struct hf_xdp_trial *trial, const struct hf_xdp_wish *wish,
			    const char *interface)
{
	const bool is_held = hf_xdp_is_held(wish->instance, interface);

	hf_card_find_drawback(interface, wish->redirects,
			      is_tolerated(wish, interface) ? trial->drawback : trial->obstacle);
	hf_card_each(interface, look_for_defect, trial);
	if (!is_held && !is_vacant(interface))
		note_obstacle(trial, interface, "has another XDP program");
	else if (hf_xdp_is_generic(if_nametoindex(interface)))
		note_obstacle(trial, interface, "can't try native XDP while it is in generic mode");
}

static void give_up(struct hf_xdp_trial *trial)
{
	trial->drawback[0] = '\0';
	hf_xdp_trial_close(trial);
}

void hf_xdp_trial_foresee(struct hf_xdp_trial *trial, const struct hf_xdp_wish *wish)
{
	const char *const *names = wish->interfaces;

	for (uint32_t i = 0; i < wish->count && !trial->obstacle[0]; i++)
		if (if_nametoindex(names[i]))
			judge_interface(trial, wish, names[i]);
	/* A refusal in the second step makes the daemon load its programs twice. */
	for (uint32_t i = 0; i < wish->count && !trial->obstacle[0]; i++)
		if (is_vacant(names[i]) && !hf_card_any(names[i], hf_card_is_asked_late))
			ask_driver(trial, names[i]);
	if (trial->obstacle[0])
		give_up(trial);
}

void hf_xdp_trial_abort(struct hf_xdp_trial *trial, const char *interface, const char *obstacle)
{
	note_obstacle(trial, interface, obstacle);
	give_up(trial);
}

enum turn { TURN_REFUSES, TURN_KEEPS_RUNNING, TURN_RESTARTS };

static enum turn find_turn(const char *instance, const char *interface)
{
	if (!hf_card_any(interface, hf_card_may_take_xdp) ||
	    (!is_vacant(interface) && !hf_xdp_is_held(instance, interface)) ||
	    hf_interface_change_is_recorded(instance, REFUSED, if_nametoindex(interface)))
		return TURN_REFUSES;
	return hf_card_any(interface, hf_card_restarts) ? TURN_RESTARTS : TURN_KEEPS_RUNNING;
}

void hf_xdp_trial_order(const struct hf_xdp_wish *wish, uint32_t order[HF_XDP_TRIALS_MAX])
{
	enum turn turns[HF_XDP_TRIALS_MAX];
	const uint32_t count = wish->count;

	for (uint32_t i = 0; i < count; i++)
		turns[i] = find_turn(wish->instance, wish->interfaces[i]);
	for (enum turn turn = TURN_REFUSES; turn <= TURN_RESTARTS; turn++)
		for (uint32_t i = 0; i < count; i++)
			if (turns[i] == turn)
				*order++ = i;
}

void hf_xdp_trial_note(const char *instance, const char *interface, bool has_refused)
{
	if (has_refused)
		hf_interface_change_record(instance, REFUSED, if_nametoindex(interface));
	else
		hf_interface_change_forget(instance, REFUSED, if_nametoindex(interface));
}

bool hf_xdp_trial_finish(struct hf_xdp_trial *trial, const struct hf_xdp_wish *wish)
{
	uint32_t order[HF_XDP_TRIALS_MAX] = { 0 };
	char pin[HF_XDP_LINK_SIZE];

	hf_xdp_trial_order(wish, order);
	for (uint32_t i = 0; i < wish->count && !trial->obstacle[0]; i++) {
		const char *name = wish->interfaces[order[i]];

		if (is_vacant(name))
			ask_driver(trial, name);
		hf_xdp_trial_note(wish->instance, name, trial->obstacle[0]);
	}
	for (uint32_t i = 0; i < trial->count && !trial->obstacle[0]; i++)
		hf_bpffs_pin(wish->instance, hf_xdp_link_pin(trial->taken[i].interface, pin),
			     trial->taken[i].link);
	hf_xdp_trial_close(trial);
	return !trial->obstacle[0];
}

static void undo_nothing(const char *interface)
{
	(void)interface;
}

void hf_xdp_trial_forget(const char *instance)
{
	hf_interface_changes_undo(instance, REFUSED, undo_nothing);
}

void hf_xdp_trial_close(struct hf_xdp_trial *trial)
{
	while (trial->count)
		close(trial->taken[--trial->count].link);
}
