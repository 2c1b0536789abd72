// SPDX-License-Identifier: BSD-2-Clause
/*
 * Attaches the data plane's program to the node's interfaces, in XDP or tc, and keeps it there. The
 * program stays attached when lbnode exits, and the next lbnode takes it over through its files in
 * bpffs. hf_interfaces_attach() does that at the start. Then hf_interfaces_repair() runs each
 * second: it restores the program and its files, and polls the drivers' loss counters.
 *
 * The list of interfaces has `nic_count` NICs. HF_NODE_LINK may follow at the index `nic_count`,
 * which makes `count` one larger. That is this node's end of a veth pair, which is needed if the
 * node is also a backend, or runs in tc.
 */
#include "lbnode/network/interfaces.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/dataplane/hooks.h"
#include "lbnode/dataplane/lro.h"
#include "lbnode/dataplane/takeover.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/auto_interfaces.h"
#include "lbnode/network/hook_choice.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/tc_node.h"
#include "lib/bpf/xdp_link.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/repairs.h"
#include "lib/nic/ethtool.h"
#include "lib/nic/nic.h"
#include "lib/packet/own_backend.h"

/* Pause after a failed repair, so that the failures don't flood the log. */
#define RETRY_MS     60000
#define LOSS_POLL_MS 10000
/* How long dropped GRO packets are reported; long, since the uploads that cause them may be
 * rare. */
#define GRO_WARNING_MS 600000

bool hf_interfaces_had_node_link(const char *instance)
{
	return hf_netlink_get_ifindex(HF_NODE_LINK) &&
	       hf_node_hooks_is_attached(instance, HF_NODE_LINK);
}

bool hf_interfaces_uses_kernel_tx(const struct hf_interfaces *ifaces)
{
	/* The kernel sends all redirected packets in tc and in generic XDP. The exception is a node
	 * with HF_NODE_LINK, whose XDP program is native even in generic mode. */
	return ifaces->wanted_mode == HF_CONFIG_XDP_TC ||
	       (ifaces->wanted_mode == HF_CONFIG_XDP_GENERIC && ifaces->count == ifaces->nic_count);
}

void hf_interfaces_add_node_link(struct hf_interfaces *ifaces)
{
	if (ifaces->count > ifaces->nic_count || ifaces->count == HF_INTERFACES_MAX)
		return;
	ifaces->names[ifaces->count++] = HF_NODE_LINK;
	if (ifaces->forwarding)
		hf_forwarding_set_interfaces(ifaces->forwarding, ifaces->names, ifaces->count,
					     hf_interfaces_uses_kernel_tx(ifaces));
}

int hf_interfaces_open(struct hf_interfaces *ifaces, const char *instance,
		       const struct hf_config *config, struct hf_netlink *netlink)
{
	const struct hf_config_node *node = &config->node;

	ifaces->instance = instance;
	ifaces->netlink = netlink;
	ifaces->are_names_configured = node->interface_count;
	ifaces->is_hook_configured = node->xdp_mode != HF_CONFIG_XDP_AUTO;
	ifaces->wanted_mode = node->xdp_mode;
	for (uint32_t i = 0; i < node->interface_count; i++)
		snprintf(ifaces->name_storage[i], IF_NAMESIZE, "%s", node->interfaces[i]);
	ifaces->count = node->interface_count;
	if (!node->interface_count)
		hf_auto_interfaces_find(ifaces, config, netlink);
	for (uint32_t i = 0; i < ifaces->count; i++)
		ifaces->names[i] = ifaces->name_storage[i];
	ifaces->nic_count = ifaces->count;
	return ifaces->nic_count ? 0 : -ENODEV;
}

/* Whether the interface is missing, although the previous lbnode was attached to it. Its name is
 * then not a typing error, and it may come back. */
static bool is_temporarily_gone(const struct hf_interfaces *ifaces, uint32_t i)
{
	return !hf_netlink_get_ifindex(ifaces->names[i]) &&
	       hf_node_hooks_is_attached(ifaces->instance, ifaces->names[i]);
}

int hf_interfaces_prepare(struct hf_interfaces *ifaces)
{
	int err = 0;

	for (uint32_t i = 0; i < ifaces->nic_count && !err; i++)
		if (!is_temporarily_gone(ifaces, i))
			err = hf_node_hooks_check(ifaces->instance, ifaces->names[i]);
	if (!err)
		err = hf_hook_choice_precheck(ifaces);
	if (ifaces->wanted_mode == HF_CONFIG_XDP_TC ||
	    hf_interfaces_had_node_link(ifaces->instance))
		hf_interfaces_add_node_link(ifaces);
	return err;
}

static void close_bpf_link(struct hf_interfaces *ifaces, uint32_t i)
{
	if (ifaces->bpf_link_fds[i] > 0)
		close(ifaces->bpf_link_fds[i]);
	ifaces->bpf_link_fds[i] = 0;
}

void hf_interfaces_close(struct hf_interfaces *ifaces)
{
	for (uint32_t i = 0; i < ifaces->count; i++)
		close_bpf_link(ifaces, i);
	hf_xdp_attempt_close(&ifaces->xdp_attempt);
}

/* Returns the mode for the i-th interface. In XDP, HF_NODE_LINK is always native. A NIC falls back
 * to generic XDP if its driver leaves no headroom in front of packets, since a native program could
 * then not add tunnel headers. */
static enum hf_config_xdp_mode choose_mode(const struct hf_interfaces *ifaces, uint32_t i)
{
	struct hf_nic nic;

	if (ifaces->wanted_mode == HF_CONFIG_XDP_TC)
		return ifaces->wanted_mode;
	if (i == ifaces->nic_count)
		return HF_CONFIG_XDP_NATIVE;
	hf_nic_read(&nic, ifaces->names[i]);
	if (ifaces->wanted_mode == HF_CONFIG_XDP_GENERIC || !nic.lacks_headroom)
		return ifaces->wanted_mode;
	hf_warning("the driver of interface %s, %s, leaves no room for a tunnel's header in native "
		   "mode; the program runs in generic mode, which is several times slower",
		   ifaces->names[i], nic.driver);
	return HF_CONFIG_XDP_GENERIC;
}

static void warn_of_vlan_tags(void *mode, const char *name)
{
	bool is_generic = *(const enum hf_config_xdp_mode *)mode == HF_CONFIG_XDP_GENERIC;
	char command[HF_NIC_TEXT_SIZE];
	const char *problem;
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	problem = hf_nic_vlan_strip_problem(&nic, is_generic, command);
	if (problem)
		hf_warning("interface %s: %s; `%s`", name, problem, command);
}

/* Disables LRO on an interface in tc mode. That restarts most NICs, so it waits for the commit in
 * hf_interfaces_attach(). Before the commit, the start may still fail and return to the previous
 * lbnode's program. */
static void disable_lro(const struct hf_interfaces *ifaces, uint32_t i)
{
	if (ifaces->dataplane->attachment.is_committed && ifaces->attached_ifindex[i] &&
	    ifaces->mode[i] == HF_CONFIG_XDP_TC)
		hf_lro_disable(ifaces->instance, ifaces->names[i]);
}

/* Attaches the program to the i-th interface, and opens its BPF link. Returns 0 or a negative
 * errno. */
static int attach_one(struct hf_interfaces *ifaces, uint32_t i)
{
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE];
	int err;

	ifaces->mode[i] = choose_mode(ifaces, i);
	err = hf_node_hooks_attach(ifaces->instance, ifaces->names[i], ifaces->dataplane->bpf,
				   ifaces->mode[i]);
	close_bpf_link(ifaces, i);
	ifaces->attached_ifindex[i] = err ? 0 : if_nametoindex(ifaces->names[i]);
	disable_lro(ifaces, i);
	if (ifaces->mode[i] == HF_CONFIG_XDP_TC)
		return err;
	hf_xdp_attempt_record_refusal(ifaces->instance, ifaces->names[i], err);
	hf_nic_for_each(ifaces->names[i], warn_of_vlan_tags, &ifaces->mode[i]);
	if (!err)
		ifaces->bpf_link_fds[i] = hf_bpffs_open(
			ifaces->instance, hf_xdp_link_bpffs_pin(ifaces->names[i], bpffs_pin));
	return err;
}

/* In tc mode, creates the veth pair if it is missing. The data plane sends GRO-merged packets
 * through it, to have the kernel segment them (bpf/hook/segmentation.h). */
static int ensure_node_link(const struct hf_interfaces *ifaces)
{
	const int err = ifaces->wanted_mode == HF_CONFIG_XDP_TC ? hf_node_link_ensure() : 0;

	if (err)
		hf_error("can't set up the veth pair " HF_NODE_LINK ": %s; try `modprobe veth`",
			 strerror(-err));
	return err;
}

static int attach_unless_gone(struct hf_interfaces *ifaces, uint32_t i)
{
	const char *name = ifaces->names[i];

	if (!is_temporarily_gone(ifaces, i))
		return attach_one(ifaces, i);
	hf_warning("interface %s is gone; packets are forwarded again when it is back", name);
	return 0;
}

/* Replaces the previous lbnode's program on all interfaces. Returns -ERESTART if a driver refuses
 * native XDP, so that lbnode must start again in tc mode. */
int hf_interfaces_attach(struct hf_interfaces *ifaces, struct hf_dataplane *dataplane,
			 struct hf_forwarding *forwarding)
{
	uint32_t attach_order[HF_XDP_INTERFACES_MAX];
	int err;

	ifaces->forwarding = forwarding;
	ifaces->dataplane = dataplane;
	/* Stage: put the new program's files into bpffs, beside those of the previous lbnode. */
	err = hf_attachment_stage(&ifaces->dataplane->attachment);
	if (ifaces->wanted_mode == HF_CONFIG_XDP_GENERIC)
		hf_warning("node.xdp_mode is generic: packets are copied and go through most of "
			   "the kernel before they are forwarded; remove that key");
	if (!err && !hf_hook_choice_try_native(ifaces, attach_order))
		return -ERESTART;
	for (uint32_t i = 0; i < ifaces->nic_count && !err; i++)
		err = attach_unless_gone(ifaces, attach_order[i]);
	if (!err)
		err = ensure_node_link(ifaces);
	if (!err && ifaces->count > ifaces->nic_count)
		err = attach_one(ifaces, ifaces->nic_count);
	/* Commit: all interfaces have the new program, so its files replace the old ones. */
	if (!err)
		err = hf_attachment_commit(&ifaces->dataplane->attachment, ifaces->names,
					   ifaces->count);
	if (err)
		return err;
	hf_dataplane_end_takeover(ifaces->dataplane);
	err = hf_forwarding_on_attached(ifaces->forwarding);
	for (uint32_t i = 0; i < ifaces->nic_count; i++)
		disable_lro(ifaces, i);
	return err;
}

/* Moves HF_NODE_LINK's entry, so that it stays the last in the list. */
static void move_node_link(struct hf_interfaces *ifaces, uint32_t from, uint32_t to)
{
	ifaces->names[to] = ifaces->names[from];
	ifaces->attached_ifindex[to] = ifaces->attached_ifindex[from];
	ifaces->bpf_link_fds[to] = ifaces->bpf_link_fds[from];
	ifaces->mode[to] = ifaces->mode[from];
	ifaces->losses[to] = ifaces->losses[from];
	ifaces->attached_ifindex[from] = ifaces->bpf_link_fds[from] = 0;
}

/* Grows or shrinks the list of NICs by its last entry, and updates the forwarding tables. */
static void set_nic_count(struct hf_interfaces *ifaces, uint32_t count)
{
	const bool has_node_link = ifaces->count > ifaces->nic_count;

	if (has_node_link)
		move_node_link(ifaces, ifaces->nic_count, count);
	ifaces->nic_count = count;
	ifaces->count = count + has_node_link;
	ifaces->names[count - 1] = ifaces->name_storage[count - 1];
	/* Make the next poll of the loss counters a first one, which only sets their baselines. */
	ifaces->next_loss_poll.ms = 0;
	hf_forwarding_set_interfaces(ifaces->forwarding, ifaces->names, ifaces->count,
				     hf_interfaces_uses_kernel_tx(ifaces));
	hf_forwarding_write(ifaces->forwarding);
}

bool hf_interfaces_add(struct hf_interfaces *ifaces, const char *name)
{
	const uint32_t at = ifaces->nic_count;

	if (at + 1 >= HF_INTERFACES_MAX || !hf_hook_choice_allows(ifaces, name))
		return false;
	snprintf(ifaces->name_storage[at], IF_NAMESIZE, "%s", name);
	set_nic_count(ifaces, at + 1);
	if (attach_one(ifaces, at) == 0) {
		hf_forwarding_on_attached(ifaces->forwarding);
		hf_hook_choice_save(ifaces);
		return true;
	}
	hf_xdp_detach(ifaces->instance, name);
	hf_node_hooks_detach_filters(ifaces->instance, name);
	set_nic_count(ifaces, at);
	return false;
}

/* Attaches the program to each interface whose ifindex has changed. An interface that disappears
 * loses its program, so one that returns needs it again. */
void hf_interfaces_reattach(struct hf_interfaces *ifaces)
{
	for (uint32_t i = 0; i < ifaces->count; i++) {
		const char *name = ifaces->names[i];
		uint32_t ifindex = if_nametoindex(name);

		if (ifindex == ifaces->attached_ifindex[i])
			continue;
		ifaces->attached_ifindex[i] = 0;
		if (!ifindex)
			hf_error(
				"interface %s is gone; packets are forwarded again when it is back",
				name);
		else if (attach_one(ifaces, i) == 0 && i < ifaces->nic_count)
			hf_notice("interface %s is back, and forwards", name);
	}
}

static bool is_in_bpffs(const struct hf_interfaces *ifaces, const char *bpffs_pin)
{
	int fd = hf_bpffs_open(ifaces->instance, bpffs_pin);

	if (fd >= 0)
		close(fd);
	return fd != -ENOENT;
}

/* Pins the maps and the program in bpffs again. The next lbnode takes over through these files, and
 * lbctl reads the counters through them. */
static int restore_bpffs_pins(struct hf_interfaces *ifaces)
{
	int err = hf_bpffs_make_dir(ifaces->instance);

	if (!err)
		err = hf_attachment_stage(&ifaces->dataplane->attachment);
	return err ? err
		   : hf_attachment_commit(&ifaces->dataplane->attachment, ifaces->names,
					  ifaces->count);
}

static int restore_program(struct hf_interfaces *ifaces, uint32_t i)
{
	char description[HF_REPAIR_NAME_SIZE];
	int err = attach_one(ifaces, i);

	snprintf(description, sizeof(description), "the XDP program of interface %s",
		 ifaces->names[i]);
	if (!err && hf_repair_record(description, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("interface %s had lost its XDP program, and has it again",
			   ifaces->names[i]);
	return err;
}

/* Repairs the XDP attachment of the i-th interface, and stores any error in *err. Returns true if
 * the bpffs file of its BPF link was missing. */
static bool repair_xdp_attachment(struct hf_interfaces *ifaces, uint32_t i, int *err)
{
	const char *name = ifaces->names[i];
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE];

	/* The interface is gone, or has a tc filter, which hf_interfaces_restore_filters()
	 * repairs. */
	if (!if_nametoindex(name) || ifaces->mode[i] == HF_CONFIG_XDP_TC)
		return false;
	if (!hf_interfaces_is_attached(ifaces, i)) {
		*err = restore_program(ifaces, i);
		return false;
	}
	/* The program is attached. Without the link's file, it would be detached when lbnode
	 * exits. */
	if (ifaces->bpf_link_fds[i] <= 0 ||
	    is_in_bpffs(ifaces, hf_xdp_link_bpffs_pin(name, bpffs_pin)))
		return false;
	*err = hf_bpffs_pin(ifaces->instance, bpffs_pin, ifaces->bpf_link_fds[i]);
	return true;
}

/* Updates a loss counter from the driver's `counter`, which is negative if it could not be read. If
 * the driver has reset its counter, its whole value counts as recent. The first poll (`is_first`)
 * finds nothing recent, since those losses may be older than this lbnode. */
static void update_loss_counter(struct hf_loss_counter *loss, int64_t counter, bool is_first)
{
	uint64_t total = counter >= 0 ? (uint64_t)counter : loss->total;

	loss->recent = is_first ? 0 : (uint32_t)(total - (total >= loss->total ? loss->total : 0));
	loss->total = total;
}

/* Marks the veth interfaces that drop all that a native XDP program sends, if that breaks this
 * node's forwarding. */
static void mark_veths_that_drop(struct hf_interfaces *ifaces)
{
	const bool xdp_tx_fails =
		ifaces->wanted_mode == HF_CONFIG_XDP_NATIVE &&
		hf_nic_xdp_tx_fails((const char *const *)ifaces->names, ifaces->nic_count);

	for (uint32_t i = 0; i < ifaces->nic_count; i++)
		ifaces->losses[i].cannot_send =
			xdp_tx_fails && hf_nic_any_of(ifaces->names[i], hf_nic_drops_xdp_tx);
}

static void poll_loss_counters(struct hf_interfaces *ifaces)
{
	bool is_first = !ifaces->next_loss_poll.ms;

	for (uint32_t i = 0; i < ifaces->count; i++) {
		const char *name = ifaces->names[i];

		if (ifaces->mode[i] == HF_CONFIG_XDP_NATIVE)
			update_loss_counter(&ifaces->losses[i].tx_errors,
					    hf_ethtool_xdp_errors(name), is_first);
		update_loss_counter(&ifaces->losses[i].rx_missed, hf_ethtool_rx_missed(name),
				    is_first);
	}
	mark_veths_that_drop(ifaces);
	ifaces->next_loss_poll.ms = hf_now().ms + LOSS_POLL_MS;
}

/* Classifies the longest packet that the data plane has found too big for its tunnel since the last
 * call. If it exceeds the MTU of an interface in generic mode, it can't have come from the wire, so
 * GRO has merged it. Otherwise its sender is recorded. */
static void check_oversize_packets(struct hf_interfaces *ifaces)
{
	uint32_t sender;
	const uint32_t longest = hf_dataplane_pop_longest_too_big(ifaces->dataplane, &sender);
	bool is_gro_merged = false;

	for (uint32_t i = 0; longest && i < ifaces->nic_count; i++)
		if (ifaces->mode[i] == HF_CONFIG_XDP_GENERIC &&
		    longest > hf_interface_mtu(ifaces->names[i])) {
			ifaces->losses[i].gro_warning_until.ms = hf_now().ms + GRO_WARNING_MS;
			is_gro_merged = true;
		}
	if (longest && !is_gro_merged)
		hf_oversize_record(&ifaces->oversize, sender, longest, hf_now());
}

void hf_interfaces_restore_filters(struct hf_interfaces *ifaces)
{
	for (uint32_t i = 0; i < ifaces->count; i++)
		if (ifaces->attached_ifindex[i])
			hf_node_hooks_restore(ifaces->instance, ifaces->names[i],
					      ifaces->dataplane->bpf, ifaces->mode[i]);
}

void hf_interfaces_repair(struct hf_interfaces *ifaces)
{
	bool had_missing_files = false;
	int err = 0;

	if (hf_now().ms >= ifaces->next_loss_poll.ms)
		poll_loss_counters(ifaces);
	check_oversize_packets(ifaces);
	if (hf_now().ms < ifaces->retry_at.ms)
		return;
	/* The files of the program and of the flow table stand for all files in bpffs. */
	if (!is_in_bpffs(ifaces, HF_PROGRAM_BPFFS_PIN) || !is_in_bpffs(ifaces, "flows")) {
		had_missing_files = true;
		err = restore_bpffs_pins(ifaces);
	}
	if (!err)
		err = ensure_node_link(ifaces);
	hf_interfaces_reattach(ifaces); /* netlink may not have reported a change yet */
	for (uint32_t i = 0; i < ifaces->count && !err; i++)
		had_missing_files |= repair_xdp_attachment(ifaces, i, &err);
	if (err)
		ifaces->retry_at.ms = hf_now().ms + RETRY_MS;
	else if (had_missing_files &&
		 hf_repair_record("the pins of the data plane", HF_REPAIR_RESTORED, hf_now()))
		hf_warning("pins of the data plane under " HF_BPFFS_ROOT
			   "/%s were missing, and have been restored: something deletes or "
			   "unmounts them",
			   ifaces->instance);
}

bool hf_interfaces_is_attached(const struct hf_interfaces *ifaces, uint32_t i)
{
	if (ifaces->mode[i] == HF_CONFIG_XDP_TC)
		return ifaces->attached_ifindex[i] &&
		       hf_tc_filter_position(&hf_tc_node_filter, ifaces->instance,
					     ifaces->names[i]) != HF_TC_MISSING;
	if (ifaces->bpf_link_fds[i] > 0)
		return hf_xdp_link_is_attached_to(ifaces->bpf_link_fds[i],
						  ifaces->attached_ifindex[i]);
	return ifaces->attached_ifindex[i] && hf_xdp_has_program(ifaces->attached_ifindex[i]);
}

uint32_t hf_interfaces_any_ifindex(const struct hf_interfaces *ifaces)
{
	for (uint32_t i = 0; i < ifaces->count; i++)
		if (ifaces->attached_ifindex[i])
			return ifaces->attached_ifindex[i];
	return 0;
}

const char *hf_interfaces_problem(const struct hf_interfaces *ifaces)
{
	uint32_t attached_count = 0;

	for (uint32_t i = 0; i < ifaces->nic_count; i++) {
		bool is_attached = hf_interfaces_is_attached(ifaces, i);

		attached_count += is_attached;
		if (!is_attached && if_nametoindex(ifaces->names[i]))
			return "an interface has no XDP program; the log of lbnode tells why";
	}
	return attached_count ? NULL : "all of its interfaces are gone";
}
