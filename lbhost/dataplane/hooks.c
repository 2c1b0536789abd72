// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/hooks.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/dataplane/gro_splitter.h"
#include "lbhost/dataplane/native_marker.h"
#include "lbhost/dataplane/programs.h"
#include "lbhost/dataplane/socket_programs.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/bpf/xdp_link.h"
#include "lib/kernel/repairs.h"

/* In tc there is no XDP link to pin in bpffs. The program is pinned instead, under the link's name
 * with this prefix. */
#define TC_PREFIX      "tc-"
#define BPFFS_PIN_SIZE (sizeof(TC_PREFIX) + HF_XDP_LINK_NAME_SIZE)

/* This file exists if lbnode is enabled on this host. Looking for its programs is not enough, since
 * at boot it may start after lbhost. */
#define LBNODE_ENABLED "/etc/systemd/system/multi-user.target.wants/lbnode.service"

static const struct hf_tc_filter egress_filter = { "holdfast_out", "the MSS clamp",
						   HF_TC_HANDLE_LBHOST, true };
static const struct hf_tc_filter ingress_filter = { "holdfast_ports",
						    "the program for incoming packets",
						    HF_TC_HANDLE_LBHOST, false };

static bool uses_tc(const struct host_bpf *bpf)
{
	return bpf->progs.holdfast_in == bpf->progs.holdfast_ports;
}

static const char *format_bpffs_pin(const char *interface, bool is_in_tc,
				    char bpffs_pin[BPFFS_PIN_SIZE])
{
	char link[HF_XDP_LINK_NAME_SIZE];

	snprintf(bpffs_pin, BPFFS_PIN_SIZE, "%s%s", is_in_tc ? TC_PREFIX : "",
		 hf_xdp_link_bpffs_pin(interface, link));
	return bpffs_pin;
}

bool hf_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE], bool *is_in_tc)
{
	*is_in_tc = strncmp(bpffs_pin, TC_PREFIX, strlen(TC_PREFIX)) == 0;
	return hf_xdp_link_interface(bpffs_pin + (*is_in_tc ? strlen(TC_PREFIX) : 0), interface);
}

/* Whether the program is attached. A link lives as long as its bpffs pin, so deleting that file
 * detaches the program. */
static bool is_attached(const char *instance, const char *interface, bool is_in_tc)
{
	char bpffs_pin[BPFFS_PIN_SIZE];
	HF_AUTO_CLOSE int fd =
		hf_bpffs_open(instance, format_bpffs_pin(interface, is_in_tc, bpffs_pin));

	return fd >= 0 && (is_in_tc || hf_xdp_link_is_attached_to(fd, if_nametoindex(interface)));
}

struct hf_xdp_request hf_hooks_xdp_request(const struct hf_host_settings *s)
{
	return (struct hf_xdp_request){
		.instance = s->instance,
		.interfaces = s->interface,
		.count = s->uses_generic_xdp ? 0 : s->interface_count,
		.tolerates = hf_native_marker_exists,
	};
}

const char *hf_hooks_tc_reason(const struct hf_host_settings *s, struct hf_xdp_attempt *attempt)
{
	const struct hf_xdp_request request = hf_hooks_xdp_request(s);

	if (s->avoids_xdp)
		return "--tc is given";
	if (access(LBNODE_ENABLED, F_OK) == 0)
		return "this host is a node, too";
	if (!hf_kernel_has_feature("multi_buffer"))
		return "the kernel lacks multi-buffer XDP";
	for (uint32_t i = 0; i < s->interface_count; i++) {
		const uint32_t ifindex = if_nametoindex(s->interface[i]);

		if (ifindex && hf_tc_node_program_id(s->interface[i]))
			return "this host is a node, too";
		if (ifindex && hf_xdp_has_program(ifindex) &&
		    !is_attached(s->instance, s->interface[i], false))
			return "an interface has another XDP program";
	}
	hf_xdp_attempt_precheck(attempt, &request);
	return attempt->obstacle[0] ? attempt->obstacle : NULL;
}

static void detach_filters(const char *instance, const char *interface)
{
	hf_tc_filter_detach(&egress_filter, instance, interface);
	hf_tc_filter_detach(&ingress_filter, instance, interface);
}

static bool detach_if_unconfigured(void *context, const char *bpffs_pin)
{
	const struct hf_host_settings *s = context;
	char interface[IF_NAMESIZE];
	bool is_in_tc;

	if (!hf_hooks_parse_bpffs_pin(bpffs_pin, interface, &is_in_tc))
		return false;
	for (uint32_t i = 0; i < s->interface_count; i++)
		if (strcmp(interface, s->interface[i]) == 0)
			return false;
	detach_filters(s->instance, interface);
	return true;
}

static int attach_decapsulation(const struct hf_host_settings *s, const struct host_bpf *bpf,
				const char *interface)
{
	const int program = bpf_program__fd(bpf->progs.holdfast_in);
	char bpffs_pin[BPFFS_PIN_SIZE];
	int err;

	if (uses_tc(bpf))
		return hf_bpffs_pin(s->instance, format_bpffs_pin(interface, true, bpffs_pin),
				    program);
	err = hf_xdp_attach(s->instance, interface, program, s->uses_generic_xdp);
	if (err)
		hf_notice("--tc lets lbhost do without XDP");
	return err;
}

static int attach_filters(const struct hf_host_settings *s, const struct host_bpf *bpf,
			  const char *interface)
{
	const int err = hf_tc_filter_attach(&egress_filter, s->instance, interface,
					    bpf_program__fd(bpf->progs.holdfast_out));

	return err ? err
		   : hf_tc_filter_attach(&ingress_filter, s->instance, interface,
					 bpf_program__fd(bpf->progs.holdfast_ports));
}

/* Attaches all programs to an interface that has none. The filters come first, because they map the
 * ports of what XDP decapsulates. */
static int attach_first_programs(const struct hf_host_settings *s, const struct host_bpf *bpf,
				 const char *interface)
{
	int err = attach_filters(s, bpf, interface);

	if (!err)
		err = attach_decapsulation(s, bpf, interface);
	/* Without the bpffs pin of the decapsulation, hf_hooks_detach() would not find them. */
	if (err)
		detach_filters(s->instance, interface);
	return err;
}

/* Attaches all programs to an interface that may have some. The decapsulation comes first, and the
 * bpffs pin of the other hook (XDP or tc) is removed last, so that no packet misses decapsulation
 * during a change of hooks. */
static int attach_programs(const struct hf_host_settings *s, const struct host_bpf *bpf,
			   const char *interface)
{
	char bpffs_pin[BPFFS_PIN_SIZE], path[HF_BPFFS_PATH_SIZE];
	int err = attach_decapsulation(s, bpf, interface);

	if (!err)
		err = attach_filters(s, bpf, interface);
	if (!err)
		unlink(hf_bpffs_path(s->instance,
				     format_bpffs_pin(interface, !uses_tc(bpf), bpffs_pin), path));
	return err;
}

/* Tests that the tc and socket programs can be attached, before attaching XDP may reset a NIC.
 * Returns 0 or a negative errno. */
static int try_other_hooks(const struct hf_host_settings *s, const struct host_bpf *bpf)
{
	int err =
		bpf->rodata->has_steered_services ? hf_socket_programs_attach(s->instance, bpf) : 0;

	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i])) {
			err = hf_tc_filter_attach(&egress_filter, s->instance, s->interface[i],
						  bpf_program__fd(bpf->progs.holdfast_out));
			hf_tc_filter_detach(&egress_filter, s->instance, s->interface[i]);
		}
	return err;
}

int hf_hooks_probe_drivers(const struct hf_host_settings *s, const struct host_bpf *bpf,
			   struct hf_xdp_attempt *attempt)
{
	const struct hf_xdp_request request = hf_hooks_xdp_request(s);
	int err;

	if (uses_tc(bpf))
		return 0;
	err = hf_host_is_pinned(s->instance) ? 0 : try_other_hooks(s, bpf);
	if (err)
		return err;
	hf_xdp_backoff_begin(&request);
	return hf_xdp_attempt_finish(attempt, &request) ? 0 : -ERESTART;
}

int hf_hooks_attach(const struct hf_host_settings *s, struct host_bpf *bpf)
{
	const bool is_first_start = !hf_host_is_pinned(s->instance);
	int err = hf_bpffs_unpin(s->instance, detach_if_unconfigured, (void *)s);

	if (uses_tc(bpf))
		hf_gro_splitter_start(s->instance, bpf);
	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i]))
			err = is_first_start ? attach_first_programs(s, bpf, s->interface[i])
					     : attach_programs(s, bpf, s->interface[i]);
		else
			hf_warning(
				"there is no interface %s; its tunnels are taken when it is back",
				s->interface[i]);
	return err;
}

static int restore_program(const struct hf_host_settings *s, const struct host_bpf *bpf,
			   const char *interface)
{
	char repair_name[HF_REPAIR_NAME_SIZE];
	int err = hf_bpffs_make_dir(s->instance);

	if (!err)
		err = attach_programs(s, bpf, interface);
	snprintf(repair_name, sizeof(repair_name), "the XDP program of interface %s", interface);
	if (!err && !uses_tc(bpf) && hf_repair_record(repair_name, HF_REPAIR_RESTORED, hf_now()))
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
		    !is_attached(s->instance, s->interface[i], uses_tc(bpf)))
			err = restore_program(s, bpf, s->interface[i]);
	return err;
}

void hf_hooks_restore_filters(const struct hf_host_settings *s, const struct host_bpf *bpf)
{
	for (uint32_t i = 0; i < s->interface_count; i++) {
		hf_tc_filter_restore(&egress_filter, s->instance, s->interface[i],
				     bpf_program__fd(bpf->progs.holdfast_out));
		hf_tc_filter_restore(&ingress_filter, s->instance, s->interface[i],
				     bpf_program__fd(bpf->progs.holdfast_ports));
	}
}

enum hf_tc_position hf_hooks_find_filters(const char *instance, const char *interface)
{
	const enum hf_tc_position out = hf_tc_filter_position(&egress_filter, instance, interface);
	const enum hf_tc_position in = hf_tc_filter_position(&ingress_filter, instance, interface);

	return out < in ? out : in;
}

static bool detach_any(void *instance, const char *bpffs_pin)
{
	char interface[IF_NAMESIZE];
	bool is_in_tc;

	if (hf_hooks_parse_bpffs_pin(bpffs_pin, interface, &is_in_tc))
		detach_filters(instance, interface);
	return true;
}

int hf_hooks_detach(const char *instance)
{
	int err;

	hf_hairpin_remove(instance, HF_TC_HANDLE_HOST_HAIRPIN);
	err = hf_bpffs_unpin(instance, detach_any, (void *)instance);
	hf_gro_splitter_detach(instance);
	if (!err)
		hf_bpffs_remove_dir(instance);
	return err;
}
