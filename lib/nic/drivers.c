// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/drivers.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/format.h"

/* The largest MTU whose frames fit in one page, with XDP's headroom and the kernel's own data. */
#define MLX5_PAGE_MTU 3498
#define NEVER	      UINT32_MAX /* a kernel version that is never reached */

/* How each driver behaves with native XDP. Unless its row says otherwise, a driver restarts the NIC
 * when it first gets a program, and replaces a program without losing packets. Nothing is known
 * about drivers without a row. */
static const struct driver {
	const char *name;

	/* What the driver needs before it accepts a program. */
	uint32_t xdp_since; /* the first kernel in which it has XDP, if that is after 6.1 */
	uint32_t max_mtu;   /* the largest MTU with which it accepts a program; 0: any */
	/* The first kernel in which max_mtu no longer applies; 0: it always does. */
	uint32_t max_mtu_until;
	/* At most half of the NIC's queues may be in use, since XDP needs an extra send queue for
	 * each receive queue. */
	bool needs_half_queues;
	const char *features; /* offloads that must be off, as arguments of `ethtool -K` */
	const char *rings;    /* ring settings that XDP needs, as arguments of `ethtool -G` */
	bool depends_on_host; /* whether XDP is accepted depends on the hypervisor's offloads */

	/* What the driver does with a program. */
	bool needs_peer;       /* a veth sends only if its peer has GRO or a program (veth.h) */
	bool attaches_hitless; /* the driver accepts a first program without restarting the NIC */
	/* A virtual NIC that restarts for XDP, where users don't expect to lose the link. */
	bool is_not_worth_restart;
	/* The first kernel version in which replacing a program does not restart the NIC. */
	uint32_t hitless_replace_since;
	/* Redirected frames are sent on the queue with the CPU's number, and dropped if there is no
	 * such queue. */
	bool uses_queue_per_cpu;
	/* The driver truncates larger frames that are redirected to it; 0: no limit. */
	uint32_t redirect_mtu;
} drivers[] = {
	{ .name = "bnxt_en",
	  .rings = "tcp-data-split off",
	  .hitless_replace_since = NEVER,
	  .redirect_mtu = 3498 },
	{ .name = "ena", .max_mtu = 3498, .needs_half_queues = true },
	{ .name = "gve",
	  .max_mtu = 2032,
	  .needs_half_queues = true,
	  .features = "lro off",
	  .hitless_replace_since = NEVER },
	{ .name = "hv_netvsc", .features = "lro off", .attaches_hitless = true },
	{ .name = "i40e", .max_mtu = 3046, .max_mtu_until = 6004, .uses_queue_per_cpu = true },
	{ .name = "ice", .max_mtu = 3046, .max_mtu_until = 6003 },
	{ .name = "igb", .max_mtu = 3046 },
	{ .name = "igc", .max_mtu = 1500, .hitless_replace_since = 6015 },
	{ .name = "ixgbe", .max_mtu = 3046, .features = "lro off" },
	{ .name = "mlx5_core", .features = "lro off rx-gro-hw off", .uses_queue_per_cpu = true },
	{ .name = "veth", .needs_peer = true, .attaches_hitless = true },
	{ .name = "virtio_net",
	  .max_mtu = 3506,
	  .max_mtu_until = 6003,
	  .features = "rx-gro-hw off",
	  .depends_on_host = true,
	  .attaches_hitless = true },
	{ .name = "vmxnet3", .xdp_since = 6006, .max_mtu = 3046, .is_not_worth_restart = true },
};

static const struct driver unknown_driver = { .hitless_replace_since = NEVER };

static const struct driver *find_driver(const struct hf_nic *nic)
{
	for (size_t i = 0; i < sizeof(drivers) / sizeof(drivers[0]); i++)
		if (strcmp(nic->driver, drivers[i].name) == 0)
			return &drivers[i];
	return &unknown_driver;
}

/* Whether the driver has no native XDP. The kernel's own report is preferred to its version,
 * because distributions backport features. */
static bool lacks_xdp(const struct hf_nic *nic)
{
	return nic->reports_xdp ? !nic->has_xdp : nic->kernel_version < find_driver(nic)->xdp_since;
}

static bool exceeds_mtu(const struct hf_nic *nic, const struct driver *d)
{
	return d->max_mtu && nic->mtu > d->max_mtu && !nic->has_jumbo_xdp &&
	       (!d->max_mtu_until || nic->kernel_version < d->max_mtu_until);
}

/* Appends a shell command to `command`, after " && " if that is not empty. */
__attribute__((format(printf, 2, 3))) static void append_command(char command[HF_NIC_TEXT_SIZE],
								 const char *format, ...)
{
	size_t length = strlen(command);
	va_list arguments;

	if (length)
		length += (size_t)snprintf(command + length, HF_NIC_TEXT_SIZE - length, " && ");
	va_start(arguments, format);
	vsnprintf(command + length, HF_NIC_TEXT_SIZE - length, format, arguments);
	va_end(arguments);
}

static void append_queue_command(char command[HF_NIC_TEXT_SIZE], const struct hf_nic *nic)
{
	uint32_t half = nic->queues_max / 2;

	if (nic->queues <= half)
		return;
	if (strcmp(nic->driver, "gve") == 0)
		append_command(command, "ethtool -L %s rx %u tx %u", nic->interface, half, half);
	else
		append_command(command, "ethtool -L %s combined %u", nic->interface, half);
}

bool hf_nic_xdp_remedy(const struct hf_nic *nic, bool is_refused, char command[HF_NIC_TEXT_SIZE])
{
	const struct driver *d = find_driver(nic);

	command[0] = '\0';
	if (exceeds_mtu(nic, d))
		append_command(command, "ip link set dev %s mtu %u", nic->mtu_interface,
			       d->max_mtu);
	if (nic->is_striding && nic->mtu > MLX5_PAGE_MTU && nic->kernel_version < 6004)
		append_command(command, "ethtool --set-priv-flags %s rx_striding_rq off",
			       nic->interface);
	if (d->needs_half_queues)
		append_queue_command(command, nic);
	if (d->features && is_refused)
		append_command(command, "ethtool -K %s %s", nic->interface, d->features);
	if (d->rings && is_refused)
		append_command(command, "ethtool -G %s %s", nic->interface, d->rings);
	return command[0] != '\0';
}

bool hf_nic_hides_packets(const struct hf_nic *nic, char command[HF_NIC_TEXT_SIZE])
{
	command[0] = '\0';
	/* From Linux 6.18 on programs can fetch the headers (lib/packet/l2.h). */
	if (!nic->is_striding || nic->mtu <= MLX5_PAGE_MTU || nic->kernel_version >= 6018)
		return false;
	append_command(command, "ethtool --set-priv-flags %s rx_striding_rq off", nic->interface);
	return true;
}

const char *hf_nic_vlan_strip_problem(const struct hf_nic *nic, bool is_generic,
				      char command[HF_NIC_TEXT_SIZE])
{
	command[0] = '\0';
	if (!nic->strips_vlan_tags)
		return NULL;
	append_command(command, "ethtool -K %s rxvlan off", nic->interface);
	return is_generic ? "the driver takes VLAN tags off packets, so what is forwarded leaves "
			    "with two of them, and does not arrive"
			  : "the driver takes VLAN tags off packets, so answers to pings, resets "
			    "and reports of too big packets leave without one, and the node's own "
			    "backend gets no packets";
}

uint32_t hf_nic_cpus_dropping_redirects(const struct hf_nic *nic)
{
	if (!find_driver(nic)->uses_queue_per_cpu)
		return 0;
	return nic->queues && nic->queues < nic->processors ? nic->processors - nic->queues : 0;
}

const char *hf_nic_xdp_defect(const struct hf_nic *nic)
{
	char command[HF_NIC_TEXT_SIZE];

	if (nic->lacks_headroom)
		return "leaves native XDP no room for a tunnel's header";
	return hf_nic_hides_packets(nic, command) ? "puts packets where XDP can't read them" : NULL;
}

static bool is_unconfirmed_veth(const struct hf_nic *nic)
{
	return find_driver(nic)->needs_peer && !nic->veth.is_confirmed;
}

/* The kernel may report that a veth's peer accepts no XDP frames although it does. It overlooks GRO
 * at the peer before Linux 6.3, and also if GRO was turned on while the peer was down. So the
 * veth's counters are considered, too. */
bool hf_nic_drops_xdp_tx(const struct hf_nic *nic)
{
	if (!is_unconfirmed_veth(nic))
		return false;
	if (nic->reports_xdp)
		return nic->veth.has_failed || !nic->veth.has_sent;
	return nic->veth.has_failed && !nic->veth.has_sent;
}

bool hf_nic_has_dropped_xdp_tx(const struct hf_nic *nic)
{
	return hf_nic_drops_xdp_tx(nic) && nic->veth.has_failed;
}

bool hf_nic_truncates_redirects(const struct hf_nic *nic)
{
	const uint32_t max_mtu = find_driver(nic)->redirect_mtu;

	return max_mtu && nic->mtu > max_mtu;
}

bool hf_nic_may_accept_xdp(const struct hf_nic *nic)
{
	char command[HF_NIC_TEXT_SIZE];

	return !lacks_xdp(nic) && !hf_nic_xdp_remedy(nic, false, command);
}

bool hf_nic_restarts_on_attach(const struct hf_nic *nic)
{
	const struct driver *d = find_driver(nic);

	return d->name && !d->attaches_hitless && hf_nic_may_accept_xdp(nic);
}

bool hf_nic_may_restart_on_replace(const struct hf_nic *nic)
{
	return nic->kernel_version < find_driver(nic)->hitless_replace_since;
}

bool hf_nic_should_attach_late(const struct hf_nic *nic)
{
	return !find_driver(nic)->depends_on_host;
}

static bool describe(char text[HF_NIC_TEXT_SIZE], const struct hf_nic *nic, const char *drawback)
{
	snprintf(text, HF_NIC_TEXT_SIZE, "interface %s %.220s", nic->interface, drawback);
	return true;
}

bool hf_nic_xdp_drawback(const struct hf_nic *nic, bool redirects, char text[HF_NIC_TEXT_SIZE])
{
	const struct driver *d = find_driver(nic);
	const uint32_t dropping = hf_nic_cpus_dropping_redirects(nic);
	char command[HF_NIC_TEXT_SIZE];

	if (hf_nic_xdp_defect(nic))
		return describe(text, nic, hf_nic_xdp_defect(nic));
	if (lacks_xdp(nic))
		return describe(text, nic, "refuses native XDP: its driver does not offer it");
	if (!d->name)
		return describe(
			text, nic,
			HF_FORMAT("has a driver (%s) that is not known to run native XDP safely",
				  nic->driver));
	if (is_unconfirmed_veth(nic))
		return describe(text, nic,
				"is a veth whose other end is not known to take packets from XDP");
	if (hf_nic_may_restart_on_replace(nic))
		return describe(text, nic,
				"loses its link for each new XDP program, and so at each restart");
	if (d->is_not_worth_restart)
		return describe(text, nic, "takes its link down for native XDP");
	if (hf_nic_xdp_remedy(nic, false, command))
		return describe(text, nic,
				HF_FORMAT("refuses native XDP without `%.160s`", command));
	if (nic->strips_vlan_tags)
		return describe(text, nic, "hides VLAN tags from XDP");
	if (dropping && (redirects || nic->shares_bond))
		return describe(text, nic,
				HF_FORMAT("drops other cards' XDP packets on %u of %u processors, "
					  "which have no queue",
					  dropping, nic->processors));
	return false;
}
