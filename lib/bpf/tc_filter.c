// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/tc_filter.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/cls_bpf.h"
#include "lib/bpf/tcx.h"
#include "lib/kernel/repairs.h"

static void log_attach_failure(const struct hf_tc_filter *filter, const char *interface, int err)
{
	if (hf_tc_has_tcx())
		hf_error("can't attach %s to interface %s: %s", filter->purpose, interface,
			 strerror(-err));
	else if (err == -EXDEV)
		hf_error("can't attach %s to interface %s: its qdisc `ingress` keeps out `clsact`; "
			 "`tc qdisc del dev %s ingress`, and add its filters to `clsact` instead",
			 filter->purpose, interface, interface);
	else if (err == -ENOENT)
		hf_error("can't attach %s to interface %s: the kernel lacks `clsact`; `modprobe "
			 "sch_ingress cls_bpf`, and start again",
			 filter->purpose, interface);
	else
		hf_error("can't attach %s to interface %s: %s; do other filters have all of the "
			 "priorities 1 to %d? See `tc filter show dev %s %s`",
			 filter->purpose, interface,
			 err == -EEXIST ? "no place is free" : strerror(-err),
			 HF_CLS_BPF_PRIORITIES, interface,
			 filter->is_egress ? "egress" : "ingress");
}

static int attach_first(const struct hf_tc_hook *hook, int program)
{
	int err;

	if (!hf_tc_has_tcx())
		return hf_cls_bpf_attach(hook, program);
	err = hf_tcx_attach(hook, program);
	if (!err)
		hf_cls_bpf_detach(hook); /* a cls_bpf filter may still be attached */
	return err;
}

int hf_tc_filter_attach(const struct hf_tc_filter *filter, const char *instance,
			const char *interface, int program)
{
	HF_TIMED_STEP("attaching a tc program");
	const struct hf_tc_hook hook = { filter, instance, if_nametoindex(interface) };
	const int err = attach_first(&hook, program);

	if (err)
		log_attach_failure(filter, interface, err);
	return err;
}

enum hf_tc_position hf_tc_filter_position(const struct hf_tc_filter *filter, const char *instance,
					  const char *interface)
{
	const struct hf_tc_hook hook = { filter, instance, if_nametoindex(interface) };
	const enum hf_tc_position position =
		hf_tc_has_tcx() ? hf_tcx_position(&hook) : HF_TC_MISSING;

	return position == HF_TC_MISSING ? hf_cls_bpf_position(&hook) : position;
}

void hf_tc_filter_restore(const struct hf_tc_filter *filter, const char *instance,
			  const char *interface, int program)
{
	const struct hf_tc_hook hook = { filter, instance, if_nametoindex(interface) };
	const enum hf_tc_position position =
		hook.ifindex ? hf_tc_filter_position(filter, instance, interface) : HF_TC_FIRST;
	char name[HF_REPAIR_NAME_SIZE];
	bool should_log;
	int err;

	snprintf(name, sizeof(name), "%s on interface %s", filter->purpose, interface);
	should_log = hf_repair_record(
		name, position == HF_TC_FIRST ? HF_REPAIR_INTACT : HF_REPAIR_MISSING, hf_now());
	if (position == HF_TC_FIRST)
		return;
	err = attach_first(&hook, program);
	if (err && should_log)
		log_attach_failure(filter, interface, err);
	if (!err && hf_repair_record(name, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("interface %s had lost %s, and has it again: %s", interface,
			   filter->purpose,
			   position == HF_TC_NOT_FIRST ? "another tc program had got in front of it"
						       : "another program has removed it");
}

void hf_tc_filter_detach(const struct hf_tc_filter *filter, const char *instance,
			 const char *interface)
{
	const struct hf_tc_hook hook = { filter, instance, if_nametoindex(interface) };

	if (!hook.ifindex)
		return;
	hf_tcx_detach(&hook);
	hf_cls_bpf_detach(&hook);
}

void hf_tc_filter_forget(const struct hf_tc_filter *filter, const char *instance, uint32_t ifindex)
{
	const struct hf_tc_hook hook = { filter, instance, ifindex };

	hf_tcx_detach(&hook);
	hf_clsact_forget(ifindex);
}

uint32_t hf_tc_node_program_id(const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);
	HF_AUTO_CLOSE int node = hf_tc_has_tcx() ? hf_tcx_open_node_program(ifindex)
						 : hf_cls_bpf_open_node_program(ifindex);

	return hf_bpf_program_id(node);
}
