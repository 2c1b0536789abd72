// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/xdp_link.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <glob.h>
#include <linux/if_link.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/nic/nic.h"

static void exchange(char *text, char from, char to)
{
	for (; *text; text++)
		if (*text == from)
			*text = to;
}

const char *hf_xdp_link_bpffs_pin(const char *interface, char bpffs_pin[HF_XDP_LINK_NAME_SIZE])
{
	snprintf(bpffs_pin, HF_XDP_LINK_NAME_SIZE, HF_XDP_LINK_PREFIX "%.15s", interface);
	exchange(bpffs_pin, '.', ':');
	return bpffs_pin;
}

bool hf_xdp_link_interface(const char *bpffs_pin, char interface[16])
{
	if (strncmp(bpffs_pin, HF_XDP_LINK_PREFIX, strlen(HF_XDP_LINK_PREFIX)) != 0 ||
	    strncmp(bpffs_pin, HF_TCX_LINK_PREFIX, strlen(HF_TCX_LINK_PREFIX)) == 0)
		return false;
	snprintf(interface, 16, "%.15s", bpffs_pin + strlen(HF_XDP_LINK_PREFIX));
	exchange(interface, ':', '.');
	return true;
}

bool hf_xdp_link_is_attached_to(int link, uint32_t ifindex)
{
	struct bpf_link_info info = { 0 };
	__u32 length = sizeof(info);

	return bpf_obj_get_info_by_fd(link, &info, &length) == 0 && info.xdp.ifindex == ifindex;
}

bool hf_xdp_is_generic(uint32_t ifindex)
{
	LIBBPF_OPTS(bpf_xdp_query_opts, query);

	return bpf_xdp_query(ifindex, 0, &query) == 0 && query.attach_mode == XDP_ATTACHED_SKB;
}

/* Replaces the program of a previous daemon's link with ours. Returns 0, or -ENOENT if there is no
 * usable link. A link in the wrong mode (native or generic) is detached. *old_program is then its
 * program, so that the caller can restore it; the caller closes it. It is opened from bpffs, since
 * opening a program by id needs CAP_SYS_ADMIN. */
static int take_over_link(const char *instance, const char *bpffs_pin, uint32_t ifindex,
			  int program, bool generic, int *old_program)
{
	HF_AUTO_CLOSE int link = hf_bpffs_open(instance, bpffs_pin);

	if (link < 0)
		return -ENOENT;
	/* The link can be reused only if it is still attached, which it is not once its interface
	 * was deleted, and if it has the wanted mode, which can't be changed. */
	if (hf_xdp_link_is_attached_to(link, ifindex) && hf_xdp_is_generic(ifindex) == generic)
		return bpf_link_update(link, program, NULL);
	if (hf_xdp_link_is_attached_to(link, ifindex))
		*old_program = hf_bpffs_open(instance, HF_PROGRAM_BPFFS_PIN);
	bpf_link_detach(link);
	return -ENOENT;
}

void hf_xdp_log_occupied(const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);
	struct bpf_prog_info info = { 0 };
	__u32 id = 0;

	if (bpf_xdp_query_id(ifindex, 0, &id) == 0 && id)
		hf_bpf_get_info_and_close(bpf_prog_get_fd_by_id(id), &info, sizeof(info));
	/* Our programs are attached by links, which iproute2 can't detach. */
	if (strncmp(info.name, "holdfast", strlen("holdfast")) == 0 ||
	    hf_xdp_is_owned_by("*", interface))
		hf_error("interface %s already has an XDP program, \"%s\" (id %u), of another "
			 "instance; stop that, and end it by --detach --instance NAME (`ls %s`)",
			 interface, info.name[0] ? info.name : "holdfast", id, HF_BPFFS_ROOT);
	else
		hf_error("interface %s already has an XDP program, \"%s\" (id %u); stop what "
			 "attached it, or `ip link set dev %s %s off`",
			 interface, info.name[0] ? info.name : "unknown", id, interface,
			 hf_xdp_is_generic(ifindex) ? "xdpgeneric" : "xdp");
}

struct refusal {
	const char *reason;
	bool has_remedy;
};

static void log_remedy(void *context, const char *name)
{
	struct refusal *refusal = context;
	char command[HF_NIC_TEXT_SIZE];
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	if (!hf_nic_xdp_remedy(&nic, true, command))
		return;
	refusal->has_remedy = true;
	hf_error("the driver of interface %s, %s, refuses a native XDP program: %s; try `%s`", name,
		 nic.driver, refusal->reason, command);
}

static void log_native_refusal(const char *interface, uint32_t ifindex, int program, int err)
{
	char reason[HF_XDP_REASON_SIZE];
	struct refusal refusal = { hf_xdp_refusal_reason(ifindex, program, err, reason), false };
	struct hf_nic nic;

	hf_nic_for_each(interface, log_remedy, &refusal);
	if (refusal.has_remedy)
		return;
	hf_nic_read(&nic, interface);
	if (strcmp(nic.driver, HF_VLAN_DRIVER) == 0)
		hf_error("interface %s is a VLAN, and takes no native XDP program; name the "
			 "interface that it is on: `ip link show dev %s`",
			 interface, interface);
	else if (nic.mtu > 1500)
		hf_error("the driver of interface %s refuses a native XDP program at an MTU of %u: "
			 "%s; try `ip link set dev %s mtu 1500` (many take some 3,000), or use tc "
			 "instead",
			 interface, nic.mtu, reason, interface);
	else
		hf_error("the driver of interface %s refuses a native XDP program: %s; use tc "
			 "instead",
			 interface, reason);
}

/* Logs an error if the NIC's driver puts packets where XDP can't read them. Otherwise the node
 * would look healthy while it forwards nothing. */
static void warn_of_hidden_packets(void *context, const char *name)
{
	char command[HF_NIC_TEXT_SIZE];
	struct hf_nic nic;

	(void)context;
	hf_nic_read(&nic, name);
	if (hf_nic_hides_packets(&nic, command))
		hf_error("with its MTU of %u the driver of interface %s, %s, puts packets where no "
			 "XDP program can read them, so all are left to the kernel; `%s`",
			 nic.mtu, name, nic.driver, command);
}

/* Whether the driver has refused. Other errors are the kernel's own, or come from pinning. */
static bool is_driver_refusal(int err)
{
	return err == -EOPNOTSUPP || err == -EINVAL || err == -ERANGE || err == -ENOMEM ||
	       err == -ENOSPC;
}

static void log_attach_failure(const char *interface, uint32_t ifindex, int program, bool generic,
			       int err)
{
	if (err == -EBUSY || err == -EEXIST)
		hf_xdp_log_occupied(interface);
	else if (!generic && is_driver_refusal(err))
		log_native_refusal(interface, ifindex, program, err);
	else
		hf_error("can't attach to interface %s: %s", interface, strerror(-err));
}

/* State of an iteration over the instance's links that are attached to an interface. */
struct link_visit {
	const char *instance;
	uint32_t id;	    /* id of the program to find */
	const int *program; /* the program that the links are to run from now on; NULL: no change */
	bool is_found, has_failed;
};

static void visit_link(void *context, const char *bpffs_pin)
{
	struct link_visit *visit = context;
	struct bpf_link_info info = { 0 };
	__u32 length = sizeof(info);
	char interface[16];
	HF_AUTO_CLOSE int link = hf_xdp_link_interface(bpffs_pin, interface)
					 ? hf_bpffs_open(visit->instance, bpffs_pin)
					 : -1;

	if (link < 0 || bpf_obj_get_info_by_fd(link, &info, &length) || !info.xdp.ifindex)
		return;
	visit->is_found |= info.prog_id == visit->id;
	if (visit->program)
		visit->has_failed |= bpf_link_update(link, *visit->program, NULL) != 0;
}

bool hf_xdp_runs_program(const char *instance, uint32_t id)
{
	struct link_visit visit = { .instance = instance, .id = id };

	hf_bpffs_for_each(instance, visit_link, &visit);
	return visit.is_found;
}

bool hf_xdp_has_program(uint32_t ifindex)
{
	uint32_t id = 0;

	return bpf_xdp_query_id((int)ifindex, 0, &id) < 0 || id;
}

bool hf_xdp_update_all(const char *instance, int program)
{
	struct link_visit visit = { .instance = instance, .program = &program };

	return hf_bpffs_for_each(instance, visit_link, &visit) == 0 && !visit.has_failed;
}

bool hf_xdp_is_owned_by(const char *instance, const char *interface)
{
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE], pattern[HF_BPFFS_PATH_SIZE];
	const uint32_t ifindex = if_nametoindex(interface);
	bool is_owned = false;
	uint32_t id = 0;
	glob_t bpffs_pins;

	hf_bpffs_path(instance, hf_xdp_link_bpffs_pin(interface, bpffs_pin), pattern);
	if (bpf_xdp_query_id((int)ifindex, 0, &id) < 0 || glob(pattern, 0, NULL, &bpffs_pins) != 0)
		return false;
	for (size_t i = 0; i < bpffs_pins.gl_pathc; i++) {
		struct bpf_link_info info = { 0 };

		is_owned |= hf_bpf_get_info_and_close(bpf_obj_get(bpffs_pins.gl_pathv[i]), &info,
						      sizeof(info)) &&
			    info.xdp.ifindex == ifindex && info.prog_id == id;
	}
	globfree(&bpffs_pins);
	return is_owned;
}

bool hf_xdp_is_owned_by_other(const char *instance, const char *interface)
{
	return hf_xdp_is_owned_by("*", interface) && !hf_xdp_is_owned_by(instance, interface);
}

void hf_xdp_detach(const char *instance, const char *interface)
{
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE], path[HF_BPFFS_PATH_SIZE];
	HF_AUTO_CLOSE int link =
		hf_bpffs_open(instance, hf_xdp_link_bpffs_pin(interface, bpffs_pin));

	if (link < 0)
		return;
	bpf_link_detach(link);
	unlink(hf_bpffs_path(instance, bpffs_pin, path));
}

int hf_xdp_link_create(uint32_t ifindex, int program, bool generic)
{
	LIBBPF_OPTS(bpf_link_create_opts, options,
		    .flags = generic ? XDP_FLAGS_SKB_MODE : XDP_FLAGS_DRV_MODE);
	char interface[IF_NAMESIZE] = "";
	int link;

	if (!generic && if_indextoname(ifindex, interface))
		hf_nic_warn_of_reset(interface);
	link = bpf_link_create(program, (int)ifindex, BPF_XDP, &options);
	/* Count this start for the backoff if a NIC may have restarted. With a bond that is so even
	 * after a failure: some of its NICs may have accepted the program before another
	 * refused. */
	if (!generic && (link >= 0 || hf_nic_any_of(interface, hf_nic_is_in_bond)))
		hf_xdp_backoff_record_attach();
	return link;
}

static int make_link(const char *instance, const char *bpffs_pin, uint32_t ifindex, int program,
		     bool generic)
{
	HF_AUTO_CLOSE int link = hf_xdp_link_create(ifindex, program, generic);

	return link < 0 ? link : hf_bpffs_pin(instance, bpffs_pin, link);
}

int hf_xdp_attach(const char *instance, const char *interface, int program, bool generic)
{
	HF_TIMED_STEP("attaching an XDP program");
	uint32_t ifindex = if_nametoindex(interface);
	char bpffs_pin[HF_XDP_LINK_NAME_SIZE];
	HF_AUTO_CLOSE int old_program = -1;
	int err;

	if (!ifindex) {
		hf_error("there is no interface %s; `ip link` lists them", interface);
		return -ENODEV;
	}
	hf_xdp_link_bpffs_pin(interface, bpffs_pin);
	err = take_over_link(instance, bpffs_pin, ifindex, program, generic, &old_program);
	if (!err && hf_nic_any_of(interface, hf_nic_may_restart_on_replace))
		hf_xdp_backoff_record_attach();
	if (err == -ENOENT)
		err = make_link(instance, bpffs_pin, ifindex, program, generic);
	/* Restores the program in the previous mode if the new mode has failed. */
	if (err && old_program >= 0)
		make_link(instance, bpffs_pin, ifindex, old_program, !generic);
	if (err)
		log_attach_failure(interface, ifindex, program, generic, err);
	else if (!generic)
		hf_nic_for_each(interface, warn_of_hidden_packets, NULL);
	return err;
}
