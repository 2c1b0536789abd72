// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/hooks.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/dataplane/bound.h"
#include "lbhost/dataplane/native_note.h"
#include "lbhost/dataplane/programs.h"
#include "lbhost/dataplane/splitter.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/bpf/xdp_link.h"
#include "lib/kernel/repairs.h"

/* Without XDP, the program is pinned under the name that the link would have, with this in front.
 */
#define IN_TC	 "tc-"
#define PIN_SIZE (sizeof(IN_TC) + HF_XDP_LINK_NAME_SIZE)

/* At a boot, lbnode may start after lbhost. */
#define LBNODE_ENABLED "/etc/systemd/system/multi-user.target.wants/lbnode.service"

static const struct hf_tc_filter clamp = { "holdfast_out", "the MSS clamp", HF_TC_HANDLE_LBHOST,
					   true };
static const struct hf_tc_filter entry = { "holdfast_ports", "the program for incoming packets",
					   HF_TC_HANDLE_LBHOST, false };

static bool uses_tc(const struct host_bpf *bpf)
{
	return bpf->progs.holdfast_in == bpf->progs.holdfast_ports;
}

static const char *name_interface_pin(const char *interface, bool is_in_tc, char pin[PIN_SIZE])
{
	char link[HF_XDP_LINK_NAME_SIZE];

	snprintf(pin, PIN_SIZE, "%s%s", is_in_tc ? IN_TC : "",
		 hf_xdp_link_bpffs_pin(interface, link));
	return pin;
}

bool hf_hooks_read_pin(const char *pin, char interface[IF_NAMESIZE], bool *is_in_tc)
{
	*is_in_tc = strncmp(pin, IN_TC, strlen(IN_TC)) == 0;
	return hf_xdp_link_interface(pin + (*is_in_tc ? strlen(IN_TC) : 0), interface);
}

/* A link lives as long as its pin, so deleting the pin detaches the program. */
static bool is_held(const char *instance, const char *interface, bool is_in_tc)
{
	char pin[PIN_SIZE];
	HF_AUTO_CLOSE int fd =
		hf_bpffs_open(instance, name_interface_pin(interface, is_in_tc, pin));

	return fd >= 0 && (is_in_tc || hf_xdp_link_is_attached_to(fd, if_nametoindex(interface)));
}

struct hf_xdp_request hf_hooks_wish(const struct hf_host_settings *s)
{
	return (struct hf_xdp_request){
		.instance = s->instance,
		.interfaces = s->interface,
		.count = s->generic ? 0 : s->interface_count,
		.tolerates = hf_native_note_exists,
	};
}

const char *hf_hooks_why_tc(const struct hf_host_settings *s, struct hf_xdp_attempt *trial)
{
	const struct hf_xdp_request wish = hf_hooks_wish(s);

	if (s->avoids_xdp)
		return "--tc is given";
	if (access(LBNODE_ENABLED, F_OK) == 0)
		return "this host is a node, too";
	if (!hf_kernel_has("multi_buffer"))
		return "the kernel lacks multi-buffer XDP";
	for (uint32_t i = 0; i < s->interface_count; i++) {
		const uint32_t ifindex = if_nametoindex(s->interface[i]);

		if (ifindex && hf_tc_node_program_id(s->interface[i]))
			return "this host is a node, too";
		if (ifindex && hf_xdp_has_program(ifindex) &&
		    !is_held(s->instance, s->interface[i], false))
			return "an interface has another XDP program";
	}
	hf_xdp_attempt_precheck(trial, &wish);
	return trial->obstacle[0] ? trial->obstacle : NULL;
}

static void detach_filters(const char *instance, const char *interface)
{
	hf_tc_filter_detach(&clamp, instance, interface);
	hf_tc_filter_detach(&entry, instance, interface);
}

static bool is_of_other_interface(void *context, const char *pin)
{
	const struct hf_host_settings *s = context;
	char interface[IF_NAMESIZE];
	bool is_in_tc;

	if (!hf_hooks_read_pin(pin, interface, &is_in_tc))
		return false;
	for (uint32_t i = 0; i < s->interface_count; i++)
		if (strcmp(interface, s->interface[i]) == 0)
			return false;
	detach_filters(s->instance, interface);
	return true;
}

static int take_tunnels(const struct hf_host_settings *s, const struct host_bpf *bpf,
			const char *interface)
{
	const int program = bpf_program__fd(bpf->progs.holdfast_in);
	char pin[PIN_SIZE];
	int err;

	if (uses_tc(bpf))
		return hf_bpffs_pin(s->instance, name_interface_pin(interface, true, pin), program);
	err = hf_xdp_attach(s->instance, interface, program, s->generic);
	if (err)
		hf_notice("--tc lets lbhost do without XDP");
	return err;
}

/* In this order no tunnel is missed when XDP and tc take over from each other. */
static int attach_programs(const struct hf_host_settings *s, const struct host_bpf *bpf,
			   const char *interface)
{
	char pin[PIN_SIZE], path[HF_BPFFS_PATH_SIZE];
	int err = take_tunnels(s, bpf, interface);

	if (!err)
		err = hf_tc_filter_attach(&clamp, s->instance, interface,
					  bpf_program__fd(bpf->progs.holdfast_out));
	if (!err)
		err = hf_tc_filter_attach(&entry, s->instance, interface,
					  bpf_program__fd(bpf->progs.holdfast_ports));
	if (!err)
		unlink(hf_bpffs_path(s->instance, name_interface_pin(interface, !uses_tc(bpf), pin),
				     path));
	return err;
}

/* Tries what can fail besides XDP. Where a former agent runs, that has worked before. */
static int try_other_hooks(const struct hf_host_settings *s, const struct host_bpf *bpf)
{
	int err = bpf->rodata->services_are_bound ? hf_bound_attach(s->instance, bpf) : 0;

	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i])) {
			err = hf_tc_filter_attach(&clamp, s->instance, s->interface[i],
						  bpf_program__fd(bpf->progs.holdfast_out));
			hf_tc_filter_detach(&clamp, s->instance, s->interface[i]);
		}
	return err;
}

int hf_hooks_ask_drivers(const struct hf_host_settings *s, const struct host_bpf *bpf,
			 struct hf_xdp_attempt *trial)
{
	const struct hf_xdp_request wish = hf_hooks_wish(s);
	int err;

	if (uses_tc(bpf))
		return 0;
	err = hf_host_is_pinned(s->instance) ? 0 : try_other_hooks(s, bpf);
	if (err)
		return err;
	hf_xdp_backoff_begin(&wish);
	return hf_xdp_attempt_finish(trial, &wish) ? 0 : -ERESTART;
}

int hf_hooks_attach(const struct hf_host_settings *s, struct host_bpf *bpf)
{
	int err = hf_bpffs_unpin(s->instance, is_of_other_interface, (void *)s);

	if (uses_tc(bpf))
		hf_splitter_start(s->instance, bpf);
	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i]))
			err = attach_programs(s, bpf, s->interface[i]);
		else
			hf_warning(
				"there is no interface %s; its tunnels are taken when it is back",
				s->interface[i]);
	return err;
}

static int restore_program(const struct hf_host_settings *s, const struct host_bpf *bpf,
			   const char *interface)
{
	char what[HF_REPAIR_NAME_SIZE];
	int err = hf_bpffs_make_dir(s->instance);

	if (!err)
		err = attach_programs(s, bpf, interface);
	snprintf(what, sizeof(what), "the XDP program of interface %s", interface);
	if (!err && !uses_tc(bpf) && hf_repair_record(what, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("interface %s had lost its XDP program, and has it again: somebody has "
			   "detached it, or deleted its pin under " HF_BPFFS_ROOT
			   ", or made the interface again",
			   interface);
	return err;
}

int hf_hooks_restore_links(const struct hf_host_settings *s, const struct host_bpf *bpf)
{
	int err = 0;

	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i]) &&
		    !is_held(s->instance, s->interface[i], uses_tc(bpf)))
			err = restore_program(s, bpf, s->interface[i]);
	return err;
}

void hf_hooks_restore_filters(const struct hf_host_settings *s, const struct host_bpf *bpf)
{
	for (uint32_t i = 0; i < s->interface_count; i++) {
		hf_tc_filter_restore(&clamp, s->instance, s->interface[i],
				     bpf_program__fd(bpf->progs.holdfast_out));
		hf_tc_filter_restore(&entry, s->instance, s->interface[i],
				     bpf_program__fd(bpf->progs.holdfast_ports));
	}
}

enum hf_tc_position hf_hooks_find_filters(const char *instance, const char *interface)
{
	const enum hf_tc_position out = hf_tc_filter_position(&clamp, instance, interface);
	const enum hf_tc_position in = hf_tc_filter_position(&entry, instance, interface);

	return out < in ? out : in;
}

static bool is_ours(void *instance, const char *pin)
{
	char interface[IF_NAMESIZE];
	bool is_in_tc;

	if (hf_hooks_read_pin(pin, interface, &is_in_tc))
		detach_filters(instance, interface);
	return true;
}

int hf_hooks_detach(const char *instance)
{
	int err = hf_bpffs_unpin(instance, is_ours, (void *)instance);

	hf_splitter_detach(instance);
	if (!err)
		hf_bpffs_remove_dir(instance);
	return err;
}
