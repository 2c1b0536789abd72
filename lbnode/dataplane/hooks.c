// SPDX-License-Identifier: BSD-2-Clause
/*
 * Attaches the data plane to interfaces, and switches between programs and hooks without a gap. The
 * main program, holdfast, runs in one of two hooks: XDP or tc. Beside an XDP program, the tc
 * program holdfast_send sends the frames that XDP can't redirect.
 *
 * A file in bpffs records each attachment: the link for XDP, and the program for tc. Several
 * lbnodes on one machine are called instances, and each has its own directory there.
 */
#include "lbnode/dataplane/hooks.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/tc_node.h"
#include "lb.skel.h"

/* The filter for holdfast_send, on ingress. */
static const struct hf_tc_filter send_filter = { "holdfast_send",
						 "the program that has the kernel send",
						 HF_TC_HANDLE_SENDER, false };

static bool has_bpffs_pin(const char *instance, const char *bpffs_pin)
{
	char path[HF_BPFFS_PATH_SIZE];

	return access(hf_bpffs_path(instance, bpffs_pin, path), F_OK) == 0;
}

static uint32_t tc_program_id_in_bpffs(const char *instance, const char *interface)
{
	HF_AUTO_CLOSE int program = hf_bpffs_open(instance, HF_TC_NODE_BPFFS_PIN(interface));

	return hf_bpf_program_id(program);
}

static int attach_and_save_tc(const char *instance, const char *interface, int program)
{
	const int err = hf_tc_filter_attach(&hf_tc_node_filter, instance, interface, program);

	return err ? err : hf_bpffs_pin(instance, HF_TC_NODE_BPFFS_PIN(interface), program);
}

/* The data plane must be the interface's first tc program. It can only move to the front by being
 * removed and attached again. Meanwhile, holdfast_send forwards in its place. */
static int attach_in_tc(const char *instance, const char *interface, const struct lb_bpf *bpf)
{
	const bool must_move =
		hf_tc_filter_position(&hf_tc_node_filter, instance, interface) == HF_TC_NOT_FIRST;
	int err;

	if (must_move)
		hf_tc_filter_attach(&send_filter, instance, interface,
				    bpf_program__fd(bpf->progs.holdfast_send));
	err = attach_and_save_tc(instance, interface, bpf_program__fd(bpf->progs.holdfast));
	if (must_move && !err)
		hf_tc_filter_detach(&send_filter, instance, interface);
	return err;
}

/* Returns 0 if the interface exists and is free for this instance. Two instances can't share an
 * interface: the second would consume the packets that other nodes and backends send to the first.
 * Nor can a node run behind the XDP program of lbhost, the backends' agent: it would balance the
 * packets that come out of tunnels. */
int hf_node_hooks_check(const char *instance, const char *interface)
{
	uint32_t attached_id;

	if (!if_nametoindex(interface)) {
		hf_error("there is no interface %s; `ip link` lists them", interface);
		return -ENODEV;
	}
	if (hf_xdp_is_owned_by_other(instance, interface)) {
		hf_xdp_log_occupied(interface);
		return -EBUSY;
	}
	attached_id = hf_tc_node_program_id(interface);
	if (attached_id && attached_id != tc_program_id_in_bpffs(instance, interface)) {
		hf_error("interface %s already has a program of another instance; stop that, and "
			 "end it by --detach --instance NAME (`ls %s`)",
			 interface, HF_BPFFS_ROOT);
		return -EBUSY;
	}
	return 0;
}

int hf_node_hooks_attach(const char *instance, const char *interface, const struct lb_bpf *bpf,
			 enum hf_config_xdp_mode mode)
{
	const int err = hf_node_hooks_check(instance, interface);

	if (err)
		return err;
	if (mode == HF_CONFIG_XDP_TC)
		return attach_in_tc(instance, interface, bpf);
	/* Attach holdfast_send first, since the XDP program relies on it. A failure is ignored,
	 * because it affects only next hops to which XDP can't redirect. */
	hf_tc_filter_attach(&send_filter, instance, interface,
			    bpf_program__fd(bpf->progs.holdfast_send));
	return hf_xdp_attach(instance, interface, bpf_program__fd(bpf->progs.holdfast),
			     mode == HF_CONFIG_XDP_GENERIC);
}

/* Attaches tc programs again that other software has removed or displaced. */
void hf_node_hooks_restore(const char *instance, const char *interface, const struct lb_bpf *bpf,
			   enum hf_config_xdp_mode mode)
{
	if (mode != HF_CONFIG_XDP_TC) {
		/* Only two cases need holdfast_send: native XDP, and a node that is also a backend,
		 * for which `node_link_ifindex` is set. */
		if (mode == HF_CONFIG_XDP_NATIVE || bpf->bss->node_link_ifindex)
			hf_tc_filter_restore(&send_filter, instance, interface,
					     bpf_program__fd(bpf->progs.holdfast_send));
		return;
	}
	if (hf_tc_filter_position(&hf_tc_node_filter, instance, interface) == HF_TC_NOT_FIRST &&
	    attach_in_tc(instance, interface, bpf) == 0)
		hf_notice("another tc program had got in front of the data plane on interface %s",
			  interface);
	hf_tc_filter_restore(&hf_tc_node_filter, instance, interface,
			     bpf_program__fd(bpf->progs.holdfast));
	/* Recreate a missing bpffs pin, unless the instance's whole directory (name NULL) is
	 * gone. */
	if (!has_bpffs_pin(instance, HF_TC_NODE_BPFFS_PIN(interface)) &&
	    has_bpffs_pin(instance, NULL))
		hf_bpffs_pin(instance, HF_TC_NODE_BPFFS_PIN(interface),
			     bpf_program__fd(bpf->progs.holdfast));
}

void hf_node_hooks_detach_filters(const char *instance, const char *interface)
{
	hf_tc_filter_detach(&send_filter, instance, interface);
	hf_tc_filter_detach(&hf_tc_node_filter, instance, interface);
}

static bool parse_tc_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE])
{
	return strncmp(bpffs_pin, HF_TC_NODE_BPFFS_PREFIX, strlen(HF_TC_NODE_BPFFS_PREFIX)) == 0 &&
	       hf_xdp_link_interface(bpffs_pin + strlen(HF_TC_NODE_BPFFS_PREFIX), interface);
}

bool hf_node_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE])
{
	return hf_xdp_link_interface(bpffs_pin, interface) ||
	       parse_tc_bpffs_pin(bpffs_pin, interface);
}

bool hf_node_hooks_is_attached(const char *instance, const char *interface)
{
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE];

	return has_bpffs_pin(instance, hf_xdp_link_bpffs_pin(interface, bpffs_pin)) ||
	       has_bpffs_pin(instance, HF_TC_NODE_BPFFS_PIN(interface));
}

/* The interfaces on which an instance runs in tc. Each interface has a MAC address, so HF_MACS_MAX
 * limits their number. */
struct tc_interfaces {
	char name[HF_MACS_MAX][IF_NAMESIZE];
	uint32_t count;
};

static void collect_tc_interface(void *context, const char *bpffs_pin)
{
	struct tc_interfaces *all = context;

	if (all->count < HF_MACS_MAX && parse_tc_bpffs_pin(bpffs_pin, all->name[all->count]) &&
	    if_nametoindex(all->name[all->count]))
		all->count++;
}

/* Whether any interface runs the program with this descriptor. */
bool hf_node_hooks_is_running(const char *instance, int program)
{
	const uint32_t id = hf_bpf_program_id(program);
	struct tc_interfaces in_tc = { .count = 0 };

	hf_bpffs_for_each(instance, collect_tc_interface, &in_tc);
	/* If an lbnode died between attaching and pinning a tc program, that program can't be
	 * identified. So if none is found, assume that it is `program`. */
	for (uint32_t i = 0; i < in_tc.count; i++)
		if (tc_program_id_in_bpffs(instance, in_tc.name[i]) == id ||
		    !hf_tc_node_program_id(in_tc.name[i]))
			return true;
	return hf_xdp_runs_program(instance, id);
}

static bool switch_to_tc(const char *instance, const char *interface, int program)
{
	if (tc_program_id_in_bpffs(instance, interface) != hf_bpf_program_id(program) &&
	    attach_and_save_tc(instance, interface, program))
		return false;
	hf_xdp_detach(instance, interface);
	hf_tc_filter_detach(&send_filter, instance, interface);
	return true;
}

static void detach_from_tc(const char *instance, const char *interface)
{
	char path[HF_BPFFS_PATH_SIZE];

	hf_tc_filter_detach(&hf_tc_node_filter, instance, interface);
	unlink(hf_bpffs_path(instance, HF_TC_NODE_BPFFS_PIN(interface), path));
}

/* Attaches the program to all of the instance's interfaces that use the program's hook, and
 * detaches those interfaces from the other hook. Returns false if that failed for one of them. */
bool hf_node_hooks_switch_to(const char *instance, int program)
{
	struct tc_interfaces in_tc = { .count = 0 };
	struct bpf_prog_info info = { 0 };
	bool succeeded = hf_bpf_get_info_and_close(dup(program), &info, sizeof(info));

	hf_bpffs_for_each(instance, collect_tc_interface, &in_tc);
	if (info.type == BPF_PROG_TYPE_XDP)
		succeeded = hf_xdp_update_all(instance, program);
	/* A tc program replaces the one on each interface in tc. An XDP program makes that one
	 * redundant, if the interface also has this instance's XDP link. */
	for (uint32_t i = 0; i < in_tc.count; i++)
		if (info.type != BPF_PROG_TYPE_XDP)
			succeeded &= switch_to_tc(instance, in_tc.name[i], program);
		else if (hf_xdp_is_owned_by(instance, in_tc.name[i]))
			detach_from_tc(instance, in_tc.name[i]);
	return succeeded;
}
