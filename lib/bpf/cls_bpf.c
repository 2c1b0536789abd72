// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/cls_bpf.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/tc_node.h"
#include "lib/kernel/interface_changes.h"
#include "lib/kernel/netlink.h"

/* The tc filter handle that most programs use, such as Cilium. */
#define COMMON_HANDLE 1

/* Whether the program with this id, which was found under our filter handle, is ours. Inspecting it
 * needs CAP_SYS_ADMIN. A daemon that has dropped that assumes so, since nobody else uses our
 * handles. */
static bool is_our_program(const struct hf_tc_filter *filter, uint32_t id)
{
	struct bpf_prog_info info = { 0 };
	const int program = id ? bpf_prog_get_fd_by_id(id) : -ENOENT;

	if (program == -EPERM)
		return true;
	return hf_bpf_get_info_and_close(program, &info, sizeof(info)) &&
	       (!strcmp(info.name, filter->program) ||
		!strcmp(info.name, hf_tc_node_filter.program));
}

enum position { PRIORITY_FREE, PRIORITY_OURS, PRIORITY_FOREIGN };

static enum position query_priority(const struct hf_tc_filter *filter,
				    const struct bpf_tc_hook *hook, uint32_t priority)
{
	LIBBPF_OPTS(bpf_tc_opts, found, .handle = filter->handle, .priority = priority);

	if (bpf_tc_query(hook, &found) < 0)
		return PRIORITY_FREE;
	return is_our_program(filter, found.prog_id) ? PRIORITY_OURS : PRIORITY_FOREIGN;
}

/* Removes our filters, except the one at `except_priority`. */
static void remove_own_filters(const struct hf_tc_filter *filter, const struct bpf_tc_hook *hook,
			       uint32_t except_priority)
{
	for (uint32_t priority = 1; priority <= HF_CLS_BPF_PRIORITIES; priority++) {
		LIBBPF_OPTS(bpf_tc_opts, options, .handle = filter->handle, .priority = priority);

		if (priority != except_priority &&
		    query_priority(filter, hook, priority) == PRIORITY_OURS)
			bpf_tc_detach(hook, &options);
	}
}

static enum bpf_tc_attach_point attach_point_of(const struct hf_tc_filter *filter)
{
	return filter->is_egress ? BPF_TC_EGRESS : BPF_TC_INGRESS;
}

/* Attaches the program at the first priority that accepts it, and removes our filters from the
 * others. A priority refuses it if it has filters of another kind than bpf, since the kernel allows
 * one kind per priority. */
static int attach_at_first_priority(const struct hf_tc_filter *filter,
				    const struct bpf_tc_hook *hook, int program)
{
	int err = -EEXIST;

	for (uint32_t priority = 1; priority <= HF_CLS_BPF_PRIORITIES; priority++) {
		LIBBPF_OPTS(bpf_tc_opts, options, .handle = filter->handle, .priority = priority,
			    .prog_fd = program, .flags = BPF_TC_F_REPLACE);

		if (query_priority(filter, hook, priority) == PRIORITY_FOREIGN)
			continue;
		err = bpf_tc_attach(hook, &options);
		if (err)
			continue;
		remove_own_filters(filter, hook, priority);
		return 0;
	}
	return err;
}

/* What a dump of an interface's filters or qdiscs shows. */
struct tc_dump {
	uint32_t ifindex;
	uint32_t handle; /* handle of the filter to find */
	bool has_any, has_any_of_holdfast, has_ingress;
	bool has_ours, has_other_first;
	const char *program; /* name of the program whose filters to find */
	uint32_t priorities; /* bitmap of the priorities of that program's filters */
};

static int dump_tc(uint16_t type, uint32_t parent, mnl_cb_t on_message, struct tc_dump *dump)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct tcmsg *tc = mnl_nlmsg_put_extra_header(request, sizeof(*tc));

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	tc->tcm_ifindex = (int)dump->ifindex;
	tc->tcm_parent = parent;
	return hf_netlink_request(NETLINK_ROUTE, request, on_message, dump);
}

/* Whether a netlink message is about a qdisc or filter of this kind. TCA_KIND is its first
 * attribute. */
static bool is_of_kind(const struct nlmsghdr *message, const char *kind)
{
	const struct nlattr *first = mnl_nlmsg_get_payload_offset(message, sizeof(struct tcmsg));

	return mnl_attr_get_type(first) == TCA_KIND && strcmp(mnl_attr_get_str(first), kind) == 0;
}

static int parse_qdisc(const struct nlmsghdr *message, void *context)
{
	const struct tcmsg *tc = mnl_nlmsg_get_payload(message);
	struct tc_dump *dump = context;

	dump->has_ingress |=
		tc->tcm_ifindex == (int)dump->ifindex && is_of_kind(message, "ingress");
	return MNL_CB_OK;
}

/* Handles one filter of a dump, and records whether another filter runs before ours. The dump lists
 * filters in the order in which they run. All of Holdfast's handles are HF_TC_HANDLE_BASE plus 0 to
 * 15. */
static int parse_filter(const struct nlmsghdr *message, void *context)
{
	const struct tcmsg *tc = mnl_nlmsg_get_payload(message);
	const bool is_of_holdfast = (tc->tcm_handle & ~0xfU) == HF_TC_HANDLE_BASE;
	struct tc_dump *dump = context;

	dump->has_any = true;
	if (!tc->tcm_handle || !is_of_kind(message, "bpf") ||
	    TC_H_MIN(tc->tcm_info) != htons(ETH_P_ALL))
		return MNL_CB_OK;
	dump->has_any_of_holdfast |= is_of_holdfast;
	if (tc->tcm_handle == dump->handle)
		dump->has_ours = true;
	else if (!dump->has_ours && (dump->handle == HF_TC_HANDLE_NODE || !is_of_holdfast))
		dump->has_other_first = true;
	return MNL_CB_OK;
}

static uint32_t parent_of(bool is_egress)
{
	return TC_H_MAKE(TC_H_CLSACT, is_egress ? TC_H_MIN_EGRESS : TC_H_MIN_INGRESS);
}

static int dump_filters(bool is_egress, struct tc_dump *dump)
{
	return dump_tc(RTM_GETTFILTER, parent_of(is_egress), parse_filter, dump);
}

/* Records the priority of a filter if it runs dump->program. The program is recognised by the
 * filter's name, which libbpf sets to PROGRAM:[ID], because reading that needs no capability. */
static int parse_filter_name(const struct nlmsghdr *message, void *context)
{
	const struct nlattr *a[TCA_MAX + 1] = { 0 }, *options[TCA_BPF_MAX + 1] = { 0 };
	const struct tcmsg *tc = mnl_nlmsg_get_payload(message);
	const uint32_t priority = TC_H_MAJ(tc->tcm_info) >> 16;
	struct tc_dump *dump = context;
	const char *prefix = HF_FORMAT("%s:[", dump->program);

	hf_netlink_parse_attrs(message, sizeof(*tc), a, TCA_MAX);
	if (tc->tcm_handle != dump->handle || priority > HF_CLS_BPF_PRIORITIES ||
	    !is_of_kind(message, "bpf") || !a[TCA_OPTIONS])
		return MNL_CB_OK;
	hf_netlink_parse_nested(a[TCA_OPTIONS], options, TCA_BPF_MAX);
	if (options[TCA_BPF_NAME] &&
	    strncmp(mnl_attr_get_str(options[TCA_BPF_NAME]), prefix, strlen(prefix)) == 0)
		dump->priorities |= 1U << priority;
	return MNL_CB_OK;
}

/* Removes the filters with this handle that run our program. Other programs use the same handle, so
 * ours are recognised by name. */
static void remove_by_name(const struct hf_tc_hook *h, uint32_t handle)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = (int)h->ifindex,
		    .attach_point = attach_point_of(h->filter));
	struct tc_dump dump = { .ifindex = h->ifindex,
				.handle = handle,
				.program = h->filter->program };

	dump_tc(RTM_GETTFILTER, parent_of(h->filter->is_egress), parse_filter_name, &dump);
	for (uint32_t priority = 1; priority <= HF_CLS_BPF_PRIORITIES; priority++) {
		LIBBPF_OPTS(bpf_tc_opts, options, .handle = handle, .priority = priority);

		if (dump.priorities & 1U << priority)
			bpf_tc_detach(&hook, &options);
	}
}

/* Removes this filter's program from the other handles under which it may still be attached. */
static void remove_from_other_handles(const struct hf_tc_hook *h)
{
	remove_by_name(h, COMMON_HANDLE);
	if (h->filter->handle == HF_TC_HANDLE_CHECKS)
		remove_by_name(h, HF_TC_HANDLE_LBHOST);
}

/* Returns a name for this network namespace, under which Holdfast records that it has added a
 * clsact qdisc. An instance's name would not do: lbnode and lbhost share the qdisc, and whichever
 * detaches last removes it. */
static const char *netns_name(void)
{
	static char name[32];
	struct stat namespace = { 0 };

	stat("/proc/self/ns/net", &namespace);
	snprintf(name, sizeof(name), "net-%lu", (unsigned long)namespace.st_ino);
	return name;
}

void hf_clsact_forget(uint32_t ifindex)
{
	hf_interface_change_forget(netns_name(), "clsact", ifindex);
}

/* Removes the clsact qdisc unless it has filters, or they can't be listed (-EBUSY). The marker
 * "added by Holdfast" is written before the filters are listed. So if another of our daemons
 * detaches at the same time, either its filters are gone by then, or it finds the marker and
 * removes the qdisc. */
static int remove_clsact_if_unused(int interface)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = interface,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);
	struct tc_dump dump = { .ifindex = interface };

	hf_interface_change_record(netns_name(), "clsact", interface);
	if (dump_filters(false, &dump) || dump_filters(true, &dump) || dump.has_any_of_holdfast)
		return -EBUSY;
	hf_clsact_forget(interface);
	return dump.has_any ? -EBUSY : bpf_tc_hook_destroy(&hook);
}

int hf_clsact_set(const char *interface, bool wanted)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = if_nametoindex(interface),
		    .attach_point = BPF_TC_EGRESS);
	int err;

	if (!hook.ifindex)
		return -ENOENT;
	err = wanted ? bpf_tc_hook_create(&hook) : remove_clsact_if_unused(hook.ifindex);
	if (err == -EEXIST || err == -EINVAL || err == -ENOENT)
		return wanted;
	return err ? err : !wanted;
}

/* Whether an egress filter would be attached to the qdisc `ingress` instead of clsact. That qdisc
 * accepts the filter, but runs it on incoming packets. */
static bool is_egress_on_ingress_qdisc(const struct hf_tc_hook *h)
{
	struct tc_dump dump = { .ifindex = h->ifindex };

	return h->filter->is_egress && dump_tc(RTM_GETQDISC, 0, parse_qdisc, &dump) == 0 &&
	       dump.has_ingress;
}

enum hf_tc_position hf_cls_bpf_position(const struct hf_tc_hook *h)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = (int)h->ifindex,
		    .attach_point = attach_point_of(h->filter));
	struct tc_dump dump = { .ifindex = h->ifindex, .handle = h->filter->handle };

	dump_filters(h->filter->is_egress, &dump);
	if (!dump.has_ours || is_egress_on_ingress_qdisc(h))
		return HF_TC_MISSING;
	for (uint32_t priority = 1; priority <= HF_CLS_BPF_PRIORITIES; priority++)
		if (query_priority(h->filter, &hook, priority) == PRIORITY_OURS)
			return dump.has_other_first ? HF_TC_NOT_FIRST : HF_TC_FIRST;
	return HF_TC_MISSING;
}

int hf_cls_bpf_open_node_program(uint32_t interface)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = (int)interface, .attach_point = BPF_TC_INGRESS);
	struct tc_dump dump = { .ifindex = interface, .handle = HF_TC_HANDLE_NODE };

	dump_filters(false, &dump);
	for (uint32_t priority = 1; dump.has_ours && priority <= HF_CLS_BPF_PRIORITIES;
	     priority++) {
		LIBBPF_OPTS(bpf_tc_opts, found, .handle = HF_TC_HANDLE_NODE, .priority = priority);

		if (bpf_tc_query(&hook, &found) == 0)
			return hf_tc_node_open_program(found.prog_id);
	}
	return -ENOENT;
}

/* Adds a filter, without getting ahead of lbnode's data plane, which must run first. Within a
 * priority the newest filter runs first, but replacing a filter's program keeps its place. So the
 * new filter first runs lbnode's program. Then lbnode's filter is added again in front of it, and
 * only then does the new filter get its own program. */
static int attach_new_filter(const struct hf_tc_filter *filter, const struct bpf_tc_hook *hook,
			     int program)
{
	HF_AUTO_CLOSE int node =
		filter->is_egress ? -ENOENT : hf_cls_bpf_open_node_program(hook->ifindex);
	int err = 0;

	if (node >= 0 && attach_at_first_priority(filter, hook, node) == 0) {
		remove_own_filters(&hf_tc_node_filter, hook, 0);
		err = attach_at_first_priority(&hf_tc_node_filter, hook, node);
	}
	return err ? err : attach_at_first_priority(filter, hook, program);
}

int hf_cls_bpf_attach(const struct hf_tc_hook *h, int program)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = (int)h->ifindex,
		    .attach_point = attach_point_of(h->filter));
	int err = bpf_tc_hook_create(&hook);
	enum hf_tc_position position;

	if (err && err != -EEXIST)
		return err;
	if (!err)
		hf_interface_change_record(netns_name(), "clsact", h->ifindex);
	if (is_egress_on_ingress_qdisc(h))
		return -EXDEV;
	position = hf_cls_bpf_position(h);
	if (position == HF_TC_NOT_FIRST)
		remove_own_filters(h->filter, &hook, 0);
	err = position == HF_TC_FIRST ? attach_at_first_priority(h->filter, &hook, program)
				      : attach_new_filter(h->filter, &hook, program);
	if (!err)
		remove_from_other_handles(h);
	return err;
}

void hf_cls_bpf_detach(const struct hf_tc_hook *h)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = (int)h->ifindex,
		    .attach_point = attach_point_of(h->filter));
	struct tc_dump dump = { .ifindex = h->ifindex };

	if (dump_filters(h->filter->is_egress, &dump) == 0 && !dump.has_any)
		return;
	remove_own_filters(h->filter, &hook, 0);
	remove_from_other_handles(h);
}

static void remove_clsact(const char *interface)
{
	hf_clsact_set(interface, false);
}

void hf_clsact_remove_added(void)
{
	hf_interface_changes_undo(netns_name(), "clsact", remove_clsact);
}
