// SPDX-License-Identifier: BSD-2-Clause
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
#include "lib/cards/card.h"
#include "lib/cards/ethtool.h"
#include "lib/kernel/ask_kernel.h"
#include "lib/kernel/repairs.h"
#include "lib/packet/own_backend.h"

#define AGAIN_MS  60000 /* after a repair that failed, which is logged each time */
#define LOSSES_MS 10000
#define JOINED_MS 600000 /* uploads may be rare */

bool hf_interfaces_had_node_link(const char *instance)
{
	return hf_ask_ifindex(HF_NODE_LINK) && hf_node_hooks_is_attached(instance, HF_NODE_LINK);
}

bool hf_interfaces_send_by_kernel(const struct hf_interfaces *all)
{
	/* HF_NODE_LINK's XDP program is native even in generic mode. */
	return all->wanted == HF_CONFIG_XDP_TC ||
	       (all->wanted == HF_CONFIG_XDP_GENERIC && all->count == all->own_count);
}

void hf_interfaces_add_node_link(struct hf_interfaces *all)
{
	if (all->count > all->own_count || all->count == HF_INTERFACES_MAX)
		return;
	all->names[all->count++] = HF_NODE_LINK;
	if (all->forwarding)
		hf_forwarding_set_interfaces(all->forwarding, all->names, all->count,
					     hf_interfaces_send_by_kernel(all));
}

int hf_interfaces_open(struct hf_interfaces *all, const char *instance,
		       const struct hf_config *config, struct hf_netlink *netlink)
{
	const struct hf_config_node *node = &config->node;

	all->instance = instance;
	all->are_named = node->interface_count;
	all->is_hook_named = node->xdp_mode != HF_CONFIG_XDP_AUTO;
	all->wanted = node->xdp_mode;
	for (uint32_t i = 0; i < node->interface_count; i++)
		snprintf(all->text[i], IF_NAMESIZE, "%s", node->interfaces[i]);
	all->count = node->interface_count;
	if (!node->interface_count)
		hf_auto_interfaces_find(all, config, netlink);
	for (uint32_t i = 0; i < all->count; i++)
		all->names[i] = all->text[i];
	all->own_count = all->count;
	return all->own_count ? 0 : -ENODEV;
}

/* An interface that the former lbnode had is not a typing error, and may come back. */
static bool is_gone(const struct hf_interfaces *all, uint32_t i)
{
	return !hf_ask_ifindex(all->names[i]) &&
	       hf_node_hooks_is_attached(all->instance, all->names[i]);
}

int hf_interfaces_prepare(struct hf_interfaces *all)
{
	int err = 0;

	for (uint32_t i = 0; i < all->own_count && !err; i++)
		if (!is_gone(all, i))
			err = hf_node_hooks_check(all->instance, all->names[i]);
	if (!err)
		err = hf_hook_choice_make(all);
	if (all->wanted == HF_CONFIG_XDP_TC || hf_interfaces_had_node_link(all->instance))
		hf_interfaces_add_node_link(all);
	return err;
}

static void close_link(struct hf_interfaces *all, uint32_t i)
{
	if (all->links[i] > 0)
		close(all->links[i]);
	all->links[i] = 0;
}

void hf_interfaces_close(struct hf_interfaces *all)
{
	for (uint32_t i = 0; i < all->count; i++)
		close_link(all, i);
	hf_xdp_trial_close(&all->trial);
}

/* If the driver leaves no room in front of packets, a native program can't add headers. */
static enum hf_config_xdp_mode choose_mode(const struct hf_interfaces *all, uint32_t i)
{
	struct hf_card card;

	if (all->wanted == HF_CONFIG_XDP_TC)
		return all->wanted;
	if (i == all->own_count)
		return HF_CONFIG_XDP_NATIVE;
	hf_card_read(&card, all->names[i]);
	if (all->wanted == HF_CONFIG_XDP_GENERIC || !card.has_no_room)
		return all->wanted;
	hf_warning("the driver of interface %s, %s, leaves no room for a tunnel's header in native "
		   "mode; the program runs in generic mode, which is several times slower",
		   all->names[i], card.driver);
	return HF_CONFIG_XDP_GENERIC;
}

static void warn_of_tags(void *mode, const char *name)
{
	bool is_generic = *(const enum hf_config_xdp_mode *)mode == HF_CONFIG_XDP_GENERIC;
	char command[HF_CARD_TEXT];
	const char *trouble;
	struct hf_card card;

	hf_card_read(&card, name);
	trouble = hf_card_tag_trouble(&card, is_generic, command);
	if (trouble)
		hf_warning("interface %s: %s; `%s`", name, trouble, command);
}

/* That restarts most cards, so it waits until a start can no longer be undone. */
static void turn_lro_off(const struct hf_interfaces *all, uint32_t i)
{
	if (all->dataplane->attachment.is_committed && all->attached[i] &&
	    all->mode[i] == HF_CONFIG_XDP_TC)
		hf_lro_disable(all->instance, all->names[i]);
}

static int attach_one(struct hf_interfaces *all, uint32_t i)
{
	char pin[HF_XDP_LINK_SIZE];
	int err;

	all->mode[i] = choose_mode(all, i);
	err = hf_node_hooks_attach(all->instance, all->names[i], all->dataplane->bpf, all->mode[i]);
	close_link(all, i);
	all->attached[i] = err ? 0 : if_nametoindex(all->names[i]);
	turn_lro_off(all, i);
	if (all->mode[i] == HF_CONFIG_XDP_TC)
		return err;
	hf_xdp_trial_note(all->instance, all->names[i], err);
	hf_card_each(all->names[i], warn_of_tags, &all->mode[i]);
	if (!err)
		all->links[i] = hf_bpffs_open(all->instance, hf_xdp_link_pin(all->names[i], pin));
	return err;
}

/* In tc, the data plane needs HF_NODE_LINK even without a backend of its own
 * (bpf/hook/segmentation.h). */
static int keep_node_link(const struct hf_interfaces *all)
{
	const int err = all->wanted == HF_CONFIG_XDP_TC ? hf_node_link_keep() : 0;

	if (err)
		hf_error("can't set up the veth pair " HF_NODE_LINK ": %s; try `modprobe veth`",
			 strerror(-err));
	return err;
}

static int attach_unless_gone(struct hf_interfaces *all, uint32_t i)
{
	const char *name = all->names[i];

	if (!is_gone(all, i))
		return attach_one(all, i);
	hf_warning("interface %s is gone; packets are forwarded again when it is back", name);
	return 0;
}

int hf_interfaces_attach(struct hf_interfaces *all, struct hf_forwarding *forwarding)
{
	uint32_t order[HF_XDP_TRIALS_MAX];
	int err;

	all->forwarding = forwarding;
	all->dataplane = forwarding->dataplane;
	err = hf_attachment_stage(&all->dataplane->attachment);
	if (all->wanted == HF_CONFIG_XDP_GENERIC)
		hf_warning("node.xdp_mode is generic: packets are copied and go through most of "
			   "the kernel before they are forwarded; remove that key");
	if (!err && !hf_hook_choice_confirm(all, order))
		return -ERESTART;
	for (uint32_t i = 0; i < all->own_count && !err; i++)
		err = attach_unless_gone(all, order[i]);
	if (!err)
		err = keep_node_link(all);
	if (!err && all->count > all->own_count)
		err = attach_one(all, all->own_count);
	if (!err)
		err = hf_attachment_commit(&all->dataplane->attachment, all->names, all->count);
	if (err)
		return err;
	hf_dataplane_end_takeover(all->dataplane);
	err = hf_forwarding_attached(all->forwarding);
	for (uint32_t i = 0; i < all->own_count; i++)
		turn_lro_off(all, i);
	return err;
}

/* Keeps HF_NODE_LINK, if it is there, the last one. */
static void move_node_link(struct hf_interfaces *all, uint32_t from, uint32_t to)
{
	all->names[to] = all->names[from];
	all->attached[to] = all->attached[from];
	all->links[to] = all->links[from];
	all->mode[to] = all->mode[from];
	all->losses[to] = all->losses[from];
	all->attached[from] = all->links[from] = 0;
}

static void set_own_count(struct hf_interfaces *all, uint32_t count)
{
	const bool has_node_link = all->count > all->own_count;

	if (has_node_link)
		move_node_link(all, all->own_count, count);
	all->own_count = count;
	all->count = count + has_node_link;
	all->names[count - 1] = all->text[count - 1];
	all->losses_next.ms = 0;
	hf_forwarding_set_interfaces(all->forwarding, all->names, all->count,
				     hf_interfaces_send_by_kernel(all));
	hf_forwarding_write(all->forwarding);
}

bool hf_interfaces_add(struct hf_interfaces *all, const char *name)
{
	const uint32_t at = all->own_count;

	if (at + 1 >= HF_INTERFACES_MAX || !hf_hook_choice_suits(all, name))
		return false;
	snprintf(all->text[at], IF_NAMESIZE, "%s", name);
	set_own_count(all, at + 1);
	if (attach_one(all, at) == 0) {
		hf_forwarding_attached(all->forwarding);
		hf_hook_choice_save(all);
		return true;
	}
	hf_xdp_detach(all->instance, name);
	hf_node_hooks_detach_filters(all->instance, name);
	set_own_count(all, at);
	return false;
}

/* If an interface disappears, so does the program on it. */
void hf_interfaces_follow(struct hf_interfaces *all)
{
	for (uint32_t i = 0; i < all->count; i++) {
		const char *name = all->names[i];
		uint32_t ifindex = if_nametoindex(name);

		if (ifindex == all->attached[i])
			continue;
		all->attached[i] = 0;
		if (!ifindex)
			hf_error(
				"interface %s is gone; packets are forwarded again when it is back",
				name);
		else if (attach_one(all, i) == 0 && i < all->own_count)
			hf_notice("interface %s is back, and forwards", name);
	}
}

static bool is_pinned(const struct hf_interfaces *all, const char *pin)
{
	int fd = hf_bpffs_open(all->instance, pin);

	if (fd >= 0)
		close(fd);
	return fd != -ENOENT;
}

/* Pins the maps and the program again: the next lbnode takes over through these pins, and lbctl
 * reads counters through them. */
static int restore_pins(struct hf_interfaces *all)
{
	int err = hf_bpffs_prepare(all->instance);

	if (!err)
		err = hf_attachment_stage(&all->dataplane->attachment);
	return err ? err
		   : hf_attachment_commit(&all->dataplane->attachment, all->names, all->count);
}

static int restore_program(struct hf_interfaces *all, uint32_t i)
{
	char what[HF_REPAIR_NAME];
	int err = attach_one(all, i);

	snprintf(what, sizeof(what), "the XDP program of interface %s", all->names[i]);
	if (!err && hf_repair_note(what, HF_PUT_BACK, hf_now()))
		hf_warning("interface %s had lost its XDP program, and has it again",
			   all->names[i]);
	return err;
}

/* True: its pin was missing. */
static bool repair_one(struct hf_interfaces *all, uint32_t i, int *err)
{
	const char *name = all->names[i];
	char pin[HF_XDP_LINK_SIZE];

	if (!if_nametoindex(name) || all->mode[i] == HF_CONFIG_XDP_TC)
		return false;
	if (!hf_interfaces_is_on(all, i)) {
		*err = restore_program(all, i);
		return false;
	}
	if (all->links[i] <= 0 || is_pinned(all, hf_xdp_link_pin(name, pin)))
		return false;
	*err = hf_bpffs_pin(all->instance, pin, all->links[i]);
	return true;
}

/* If a driver has begun to count again, its whole count is new. What it counted before this lbnode
 * started is not. `now` is negative if the counter could not be read. */
static void note_loss(struct hf_loss *loss, int64_t now, bool is_first)
{
	uint64_t sum = now >= 0 ? (uint64_t)now : loss->sum;

	loss->lately = is_first ? 0 : (uint32_t)(sum - (sum >= loss->sum ? loss->sum : 0));
	loss->sum = sum;
}

static void look_at_veths(struct hf_interfaces *all)
{
	const bool fails = all->wanted == HF_CONFIG_XDP_NATIVE &&
			   hf_card_sending_fails((const char *const *)all->names, all->own_count);

	for (uint32_t i = 0; i < all->own_count; i++)
		all->losses[i].cannot_send =
			fails && hf_card_any(all->names[i], hf_card_cannot_send);
}

static void look_at_losses(struct hf_interfaces *all)
{
	bool is_first = !all->losses_next.ms;

	for (uint32_t i = 0; i < all->count; i++) {
		const char *name = all->names[i];

		if (all->mode[i] == HF_CONFIG_XDP_NATIVE)
			note_loss(&all->losses[i].unsent, hf_ethtool_xdp_errors(name), is_first);
		note_loss(&all->losses[i].missed, hf_ethtool_missed(name), is_first);
	}
	look_at_veths(all);
	all->losses_next.ms = hf_now().ms + LOSSES_MS;
}

/* No wire has carried a packet that exceeds the MTU, so GRO has joined it. */
static void look_at_big_packets(struct hf_interfaces *all)
{
	uint32_t sender;
	const uint32_t longest = hf_dataplane_pop_longest_too_big(all->dataplane, &sender);
	bool is_joined = false;

	for (uint32_t i = 0; longest && i < all->own_count; i++)
		if (all->mode[i] == HF_CONFIG_XDP_GENERIC &&
		    longest > hf_interface_mtu(all->names[i])) {
			all->losses[i].joined_until.ms = hf_now().ms + JOINED_MS;
			is_joined = true;
		}
	if (longest && !is_joined)
		hf_oversize_record(&all->oversize, sender, longest, hf_now());
}

void hf_interfaces_restore_filters(struct hf_interfaces *all)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (all->attached[i])
			hf_node_hooks_restore(all->instance, all->names[i], all->dataplane->bpf,
					      all->mode[i]);
}

void hf_interfaces_repair(struct hf_interfaces *all)
{
	bool missing = false;
	int err = 0;

	if (hf_now().ms >= all->losses_next.ms)
		look_at_losses(all);
	look_at_big_packets(all);
	if (hf_now().ms < all->again.ms)
		return;
	if (!is_pinned(all, HF_PROGRAM_PIN) || !is_pinned(all, "flows")) {
		missing = true;
		err = restore_pins(all);
	}
	if (!err)
		err = keep_node_link(all);
	hf_interfaces_follow(all); /* the kernel's notification may not have been read yet */
	for (uint32_t i = 0; i < all->count && !err; i++)
		missing |= repair_one(all, i, &err);
	if (err)
		all->again.ms = hf_now().ms + AGAIN_MS;
	else if (missing && hf_repair_note("the pins of the data plane", HF_PUT_BACK, hf_now()))
		hf_warning("pins of the data plane under " HF_BPFFS_ROOT
			   "/%s were missing, and have been restored: something deletes or "
			   "unmounts them",
			   all->instance);
}

bool hf_interfaces_is_on(const struct hf_interfaces *all, uint32_t i)
{
	if (all->mode[i] == HF_CONFIG_XDP_TC)
		return all->attached[i] && hf_tc_filter_find(&hf_tc_node, all->instance,
							     all->names[i]) != HF_TC_MISSING;
	if (all->links[i] > 0)
		return hf_xdp_link_holds(all->links[i], all->attached[i]);
	return all->attached[i] && hf_xdp_is_on(all->attached[i]);
}

uint32_t hf_interfaces_any(const struct hf_interfaces *all)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (all->attached[i])
			return all->attached[i];
	return 0;
}

const char *hf_interfaces_trouble(const struct hf_interfaces *all)
{
	uint32_t running = 0;

	for (uint32_t i = 0; i < all->own_count; i++) {
		bool runs = hf_interfaces_is_on(all, i);

		running += runs;
		if (!runs && if_nametoindex(all->names[i]))
			return "an interface has no XDP program; the log of lbnode tells why";
	}
	return running ? NULL : "all of its interfaces are gone";
}
