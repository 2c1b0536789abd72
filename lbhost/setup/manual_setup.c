// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/manual_setup.h"

#include "lib/kernel/uppers.h"
#include "lbhost/vips.h"
#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/repairs.h"

#define RP_FILTER_STRICT 1 /* the sysctl's value for strict reverse path filtering */

/* Values of the sysctls (ip-sysctl.rst). arp_ignore=1 answers ARP requests only for the interface's
 * own addresses. arp_announce=2 uses only those as the source of requests. */
#define ARP_IGNORE   1
#define ARP_ANNOUNCE 2

bool hf_arp_is_quiet(const char *interface)
{
	return hf_ipv4_sysctl_read(interface, "arp_ignore") >= ARP_IGNORE &&
	       hf_ipv4_sysctl_read(interface, "arp_announce") >= ARP_ANNOUNCE;
}

/* Whether the setting has gone missing since the last check, and so must be logged. */
static bool is_newly_missing(const char *name, bool is_missing)
{
	return hf_repair_record(name, is_missing ? HF_REPAIR_MISSING : HF_REPAIR_INTACT, hf_now());
}

/* Warns if VIPs are no longer local. A prefix that was never local as a whole is not reported,
 * because the host may serve only single addresses of it. */
static void check_vips(const struct hf_prefix *vips, bool *was_local)
{
	const struct hf_address sample = hf_vips_sample(vips);
	const bool is_local = hf_next_hop_is_local(&sample), is_host = hf_prefix_is_host(vips);
	char text[HF_ADDRESS_TEXT];

	*was_local |= is_local;
	hf_prefix_format(vips, text);
	if (is_newly_missing(text, !is_local && (is_host || *was_local)))
		hf_warning("--vip names %s, which is not local on this host: clients get no "
			   "answer; `ip %s %s dev lo`",
			   text, is_host ? "address add" : "route add local", text);
}

static void check_interface(const char *interface)
{
	if (is_newly_missing(HF_FORMAT("arp_ignore and arp_announce of %s", interface),
			     !hf_arp_is_quiet(interface)))
		hf_warning(
			"interface %s answers ARP requests for VIPs, or sends some in their name: "
			"neighbours would send to this host and not to the nodes; `sysctl -w "
			"net.ipv4.conf.all.arp_ignore=%d net.ipv4.conf.all.arp_announce=%d`",
			interface, ARP_IGNORE, ARP_ANNOUNCE);
	if (is_newly_missing(HF_FORMAT("rp_filter of %s", interface),
			     hf_ipv4_sysctl_read(interface, "rp_filter") == RP_FILTER_STRICT))
		hf_warning("interface %s has a strict rp_filter: clients whose answers leave by "
			   "another interface get none; `sysctl -w net/ipv4/conf/%s/rp_filter=2`",
			   interface, interface);
}

/* Warns if tcp_timestamps has changed from 2, the value that timestamp cookies need. Another value
 * at the start is normal, because operators set it after starting lbhost. */
static void check_cookies(void)
{
	static bool was_on;
	const bool is_on = hf_read_tcp_timestamps() == 2;

	was_on |= is_on;
	if (is_newly_missing("tcp_timestamps", was_on && !is_on))
		hf_warning("new connections have no cookies any more, since tcp_timestamps is not "
			   "2; `sysctl -w net.ipv4.tcp_timestamps=2`");
}

void hf_manual_setup_check(const struct hf_host_settings *s)
{
	static bool was_local[HF_HOST_PREFIXES_MAX];

	if (s->cookie.bits)
		check_cookies();
	if (s->sets_up)
		return;
	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP] && !s->vips_are_translated; i++)
		check_vips(&s->allowed[HF_HOST_VIP][i], &was_local[i]);
	for (uint32_t i = 0; i < s->interface_count; i++) {
		struct hf_upper_devices uppers;

		hf_upper_devices_find(&uppers, s->interface[i]);
		for (uint32_t k = 0; k < uppers.count; k++)
			check_interface(uppers.name[k]);
	}
}
