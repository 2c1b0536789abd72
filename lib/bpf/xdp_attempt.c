// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/xdp_attempt.h"

#include <bpf/bpf.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/kernel/interface_changes.h"

/* Marks an interface that is tried first at the next start. */
#define REFUSED_RECORD "refused-xdp"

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

static void set_obstacle(struct hf_xdp_attempt *attempt, const char *interface,
			 const char *obstacle)
{
	snprintf(attempt->obstacle, sizeof(attempt->obstacle), "interface %s %s", interface,
		 obstacle);
}

static void check_nic_defect(void *attempt, const char *name)
{
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	if (hf_nic_xdp_defect(&nic))
		set_obstacle(attempt, name, hf_nic_xdp_defect(&nic));
}

static void try_attach(struct hf_xdp_attempt *attempt, const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);
	HF_AUTO_CLOSE int program = load_passing_program();
	char reason[HF_XDP_REASON_SIZE];
	int link;

	if (program < 0)
		return; /* loading the real program will fail, too, and log why */
	link = hf_xdp_link_create(ifindex, program, false);
	if (link < 0) {
		set_obstacle(attempt, interface,
			     HF_FORMAT("refuses native XDP: %s",
				       hf_xdp_refusal_reason(ifindex, program, link, reason)));
		return;
	}
	snprintf(attempt->attached[attempt->count].interface, IF_NAMESIZE, "%s", interface);
	attempt->attached[attempt->count++].link = link;
}

static bool has_no_program(const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);

	return ifindex && !hf_xdp_has_program(ifindex);
}

static bool is_tolerated(const struct hf_xdp_request *request, const char *interface)
{
	if (request->is_addition)
		return true;
	return (hf_xdp_is_owned_by(request->instance, interface) ||
		(request->tolerates && request->tolerates(request->instance, interface))) &&
	       !hf_nic_xdp_tx_fails(request->interfaces, request->count);
}

static void check_interface(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request,
			    const char *interface)
{
	const bool is_owned = hf_xdp_is_owned_by(request->instance, interface);

	hf_nic_find_drawback(interface, request->redirects,
			     is_tolerated(request, interface) ? attempt->drawback
							      : attempt->obstacle);
	hf_nic_for_each(interface, check_nic_defect, attempt);
	if (!is_owned && !has_no_program(interface))
		set_obstacle(attempt, interface, "has another XDP program");
	else if (hf_xdp_is_generic(if_nametoindex(interface)))
		set_obstacle(attempt, interface,
			     "can't try native XDP while it is in generic mode");
}

static void give_up(struct hf_xdp_attempt *attempt)
{
	attempt->drawback[0] = '\0';
	hf_xdp_attempt_close(attempt);
}

void hf_xdp_attempt_precheck(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request)
{
	const char *const *names = request->interfaces;

	for (uint32_t i = 0; i < request->count && !attempt->obstacle[0]; i++)
		if (if_nametoindex(names[i]))
			check_interface(attempt, request, names[i]);
	/* Try at once the drivers that often refuse, and that a try does not disturb. If they
	 * refused only in hf_xdp_attempt_finish(), the daemon would have to load its programs
	 * again, for tc. */
	for (uint32_t i = 0; i < request->count && !attempt->obstacle[0]; i++)
		if (has_no_program(names[i]) && !hf_nic_any_of(names[i], hf_nic_should_attach_late))
			try_attach(attempt, names[i]);
	if (attempt->obstacle[0])
		give_up(attempt);
}

void hf_xdp_attempt_abort(struct hf_xdp_attempt *attempt, const char *interface,
			  const char *obstacle)
{
	set_obstacle(attempt, interface, obstacle);
	give_up(attempt);
}

enum attach_rank { RANK_REFUSES, RANK_NO_RESTART, RANK_RESTARTS };

static enum attach_rank attach_rank_of(const char *instance, const char *interface)
{
	if (!hf_nic_any_of(interface, hf_nic_may_accept_xdp) ||
	    (!has_no_program(interface) && !hf_xdp_is_owned_by(instance, interface)) ||
	    hf_interface_change_is_recorded(instance, REFUSED_RECORD, if_nametoindex(interface)))
		return RANK_REFUSES;
	return hf_nic_any_of(interface, hf_nic_restarts_on_attach) ? RANK_RESTARTS
								   : RANK_NO_RESTART;
}

void hf_xdp_attempt_order(const struct hf_xdp_request *request,
			  uint32_t order[HF_XDP_INTERFACES_MAX])
{
	enum attach_rank ranks[HF_XDP_INTERFACES_MAX];
	const uint32_t count = request->count;

	for (uint32_t i = 0; i < count; i++)
		ranks[i] = attach_rank_of(request->instance, request->interfaces[i]);
	for (enum attach_rank rank = RANK_REFUSES; rank <= RANK_RESTARTS; rank++)
		for (uint32_t i = 0; i < count; i++)
			if (ranks[i] == rank)
				*order++ = i;
}

void hf_xdp_attempt_record_refusal(const char *instance, const char *interface, bool has_refused)
{
	if (has_refused)
		hf_interface_change_record(instance, REFUSED_RECORD, if_nametoindex(interface));
	else
		hf_interface_change_forget(instance, REFUSED_RECORD, if_nametoindex(interface));
}

bool hf_xdp_attempt_finish(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request)
{
	uint32_t order[HF_XDP_INTERFACES_MAX] = { 0 };
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE];

	hf_xdp_attempt_order(request, order);
	for (uint32_t i = 0; i < request->count && !attempt->obstacle[0]; i++) {
		const char *name = request->interfaces[order[i]];

		if (has_no_program(name))
			try_attach(attempt, name);
		hf_xdp_attempt_record_refusal(request->instance, name, attempt->obstacle[0]);
	}
	for (uint32_t i = 0; i < attempt->count && !attempt->obstacle[0]; i++)
		hf_bpffs_pin(request->instance,
			     hf_xdp_link_bpffs_pin(attempt->attached[i].interface, bpffs_pin),
			     attempt->attached[i].link);
	hf_xdp_attempt_close(attempt);
	return !attempt->obstacle[0];
}

static void undo_nothing(const char *interface)
{
	(void)interface;
}

void hf_xdp_attempt_forget_refusals(const char *instance)
{
	hf_interface_changes_undo(instance, REFUSED_RECORD, undo_nothing);
}

void hf_xdp_attempt_close(struct hf_xdp_attempt *attempt)
{
	while (attempt->count)
		close(attempt->attached[--attempt->count].link);
}
