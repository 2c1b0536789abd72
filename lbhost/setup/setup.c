// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/setup.h"

#include <errno.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/setup/local_route.h"
#include "lib/nic/other_nics.h"
#include "lib/kernel/uppers.h"
#include "lbhost/vips.h"
#include "lib/bpf/cls_bpf.h"
#include "lib/bpf/tc_filter.h"
#include "lib/base/cleanup.h"
#include "lib/daemon/preflight.h"
#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/own_addresses.h"
#include "lib/kernel/repairs.h"
#include "lib/base/replace_file.h"
#include "lib/kernel/subnet.h"

/* The IPv4 sysctls that each interface needs. The kernel uses the larger of the interface's value
 * and that of conf/all, so a rule can only raise a value. */
static const struct sysctl_rule {
	const char *name;
	uint32_t bad_values; /* bit n is set if the value n must be replaced */
	int good_value;
} rules[] = {
	/* Answer ARP requests for the interface's own addresses only. */
	{ "arp_ignore", 1 << 0, 1 },
	/* Sends ARP requests from the interface's own addresses only. */
	{ "arp_announce", 1 << 0 | 1 << 1, 2 },
	{ "rp_filter", 1 << 1, 2 }, /* change strict to loose */
};

#define RULES		  (sizeof(rules) / sizeof(rules[0]))
#define NAME_SIZE	  80
#define HIDING_ROUTES_MAX 256
#define CHANGES_MAX                                                                             \
	((HF_HOST_INTERFACES_MAX + HF_UPPER_DEVICES_MAX) * (RULES + 1) + HF_HOST_PREFIXES_MAX + \
	 HIDING_ROUTES_MAX)

#define SYSCTL "net/"
#define CLSACT "clsact/"

#define NONLOCAL_BIND SYSCTL "ipv6/ip_nonlocal_bind"

/* An entry of the undo log: a setting that was changed. `name` is a sysctl's path below /proc/sys,
 * "clsact/INTERFACE" for that qdisc, or a prefix for its local route. For the last two, the values
 * are 1 (present) and 0 (absent). */
struct change {
	char name[NAME_SIZE];
	int old_value, new_value;
	bool is_wanted;
};

struct undo {
	char path[128];
	struct change change[CHANGES_MAX];
	uint32_t count;
};

/* Reads the instance's log of changed settings from /run. The result is static, and valid until the
 * next call. */
static struct undo *load_undo_log(const char *instance)
{
	static struct undo undo;
	struct undo *r = &undo;
	struct change *c = r->change;
	HF_AUTO_FCLOSE FILE *file = NULL;

	r->count = 0;
	snprintf(r->path, sizeof(r->path), HF_RUN_DIRECTORY "/lbhost-%s.setup", instance);
	file = fopen(r->path, "re");
	while (file && r->count < CHANGES_MAX &&
	       fscanf(file, "%79s %d %d", c->name, &c->old_value, &c->new_value) == 3) {
		c->is_wanted = false;
		c = &r->change[++r->count];
	}
	return r;
}

static void print_undo_log(FILE *out, const void *undo)
{
	const struct undo *r = undo;

	for (const struct change *c = r->change; c < r->change + r->count; c++)
		fprintf(out, "%s %d %d\n", c->name, c->old_value, c->new_value);
}

static int save_undo_log(const struct undo *r)
{
	const struct hf_new_file file = { .mode = 0600, .is_volatile = true };
	const int err = hf_replace_file_printed(r->path, file, print_undo_log, r);

	if (err)
		hf_error("can't note this host's former settings in %s: %s", r->path,
			 strerror(-err));
	return err;
}

static struct change *find_change(struct undo *r, const char *name)
{
	for (uint32_t i = 0; i < r->count; i++)
		if (strcmp(r->change[i].name, name) == 0)
			return &r->change[i];
	return NULL;
}

static bool is_sysctl(const char *name)
{
	return strncmp(name, SYSCTL, strlen(SYSCTL)) == 0;
}

static int set_value(const char *name, int value)
{
	struct hf_prefix vips;

	if (is_sysctl(name))
		return hf_sysctl_set(name, value);
	if (strncmp(name, CLSACT, strlen(CLSACT)) == 0)
		return hf_clsact_set(name + strlen(CLSACT), value);
	return hf_prefix_parse(name, &vips) == 0 ? hf_local_route_set(&vips, RTPROT_STATIC, value)
						 : -EINVAL;
}

static const char *describe(const struct change *c, char *text, size_t size)
{
	if (is_sysctl(c->name))
		snprintf(text, size, "%s is %d (was %d)", c->name, c->new_value, c->old_value);
	else if (strncmp(c->name, CLSACT, strlen(CLSACT)) == 0)
		snprintf(text, size, "%s has the qdisc clsact", c->name + strlen(CLSACT));
	else
		snprintf(text, size, "%s is local", c->name);
	return text;
}

static int add_change(struct undo *r, const char *name, int old_value, int new_value)
{
	struct change *c = &r->change[r->count];
	char text[NAME_SIZE + 40];

	if (r->count == CHANGES_MAX)
		return -E2BIG;
	r->count++;
	*c = (struct change){ .old_value = old_value, .new_value = new_value, .is_wanted = true };
	snprintf(c->name, sizeof(c->name), "%s", name);
	hf_notice("%s", describe(c, text, sizeof(text)));
	return save_undo_log(r);
}

static int apply_value(struct undo *r, const char *name, int value)
{
	int old_value = set_value(name, value);
	char repair_name[HF_REPAIR_NAME_SIZE];

	/* Nothing to record if the value was right already, or if its interface is gone
	 * (-ENOENT). */
	if (old_value == value || old_value == -ENOENT)
		return 0;
	if (old_value < 0) {
		hf_error("can't set %s to %d: %s", name, value, strerror(-old_value));
		return old_value;
	}
	if (!find_change(r, name))
		return add_change(r, name, old_value, value);
	snprintf(repair_name, sizeof(repair_name), "%s%s",
		 is_sysctl(name) ? "" : "the local route to ", name);
	if (hf_repair_record(repair_name, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("something on this host has %s %s: lbhost has put it right. To end "
			   "that: `lbhost disable`",
			   old_value ? "changed" : "reset or removed", name);
	return 0;
}

static void mark_wanted(struct undo *r, const char *name)
{
	struct change *c = find_change(r, name);

	if (c)
		c->is_wanted = true;
}

static int apply_sysctl_rule(struct undo *r, const char *interface, const struct sysctl_rule *rule)
{
	const char *name = HF_FORMAT("net/ipv4/conf/%s/%s", interface, rule->name);

	mark_wanted(r, name);
	if (!(rule->bad_values >> (hf_ipv4_sysctl_read(interface, rule->name) & 31) & 1))
		return 0;
	return apply_value(r, name, rule->good_value);
}

/* Adds the clsact qdisc, unless the kernel has tcx or the undo log has it already. If somebody
 * removes it later, lbhost's tc filters go with it, and restoring them adds it again. */
static int add_clsact(struct undo *r, const char *interface)
{
	const char *name = HF_FORMAT(CLSACT "%s", interface);

	mark_wanted(r, name);
	return hf_tc_has_tcx() || find_change(r, name) ? 0 : apply_value(r, name, true);
}

/* Applies the sysctl rules to the interface and to the devices on top of it, such as VLANs and
 * bridges, which have sysctls of their own. */
static int apply_to_upper_devices(struct undo *r, const char *interface)
{
	struct hf_upper_devices uppers;
	int err = 0;

	hf_upper_devices_find(&uppers, interface);
	for (uint32_t i = 0; i < uppers.count; i++)
		for (uint32_t k = 0; k < RULES && !err; k++)
			err = apply_sysctl_rule(r, uppers.name[i], &rules[k]);
	return err;
}

/* Sets ip_nonlocal_bind for IPv6 VIPs. With only a local route, services could neither bind such a
 * VIP nor send datagrams from it. */
static int allow_nonlocal_bind(struct undo *r, const struct hf_prefix *vips)
{
	if (vips->address.family != 6)
		return 0;
	mark_wanted(r, NONLOCAL_BIND);
	return apply_value(r, NONLOCAL_BIND, 1);
}

static int apply_local_route(struct undo *r, const struct hf_prefix *vips)
{
	char name[HF_ADDRESS_TEXT];

	hf_vips_format(vips, name);
	mark_wanted(r, name);
	return apply_value(r, name, true);
}

/* Where a more specific route overrides the local route of `vips`, adds a local route for that more
 * specific prefix, too. Renews those that were added earlier, and looks for new cases only if
 * `has_new`. */
static int override_hiding_routes(struct undo *r, const struct hf_prefix *vips, bool has_new)
{
	struct hf_prefix route;
	int err = 0;

	for (uint32_t i = 0; i < r->count && !err; i++)
		if (!is_sysctl(r->change[i].name) &&
		    hf_prefix_parse(r->change[i].name, &route) == 0 &&
		    route.length > vips->length && hf_prefix_contains(vips, &route.address))
			err = apply_local_route(r, &route);
	for (int i = 0;
	     has_new && i < HIDING_ROUTES_MAX && !err && hf_local_route_is_hidden(vips, &route);
	     i++)
		err = apply_local_route(r, &route);
	return err;
}

/* Restores a setting's previous value. It is set twice, because the second call returns the value
 * that the kernel now has. */
static int undo_change(const struct change *c)
{
	int result = set_value(c->name, c->old_value);

	if (result >= 0)
		result = set_value(c->name, c->old_value);
	/* -ENOENT and -EBUSY are no failures: the interface is gone, or other programs now have
	 * filters on its clsact qdisc, which must stay. */
	if (result == c->old_value || result == -ENOENT || result == -EBUSY)
		return 0;
	hf_error("can't set %s back to %d: %s", c->name, c->old_value,
		 result < 0 ? strerror(-result) : "the kernel keeps another value");
	return -EIO;
}

/* Undoes the logged changes that are not marked `is_wanted`, the newest first. So VIPs stop being
 * local before interfaces answer ARP requests for them again. */
static int undo_unwanted(struct undo *r)
{
	uint32_t before = r->count;
	int err = 0;

	for (uint32_t i = r->count; i-- > 0;) {
		if (r->change[i].is_wanted)
			continue;
		if (undo_change(&r->change[i]) < 0)
			err = -EIO;
		memmove(&r->change[i], &r->change[i + 1], (--r->count - i) * sizeof(r->change[0]));
	}
	return r->count == before ? 0 : save_undo_log(r) < 0 ? -EIO : err;
}

int hf_setup_apply(const struct hf_host_settings *s, bool has_hiding_routes)
{
	struct undo *r = load_undo_log(s->instance);
	int err = 0;

	for (uint32_t i = 0; i < s->interface_count && !err; i++) {
		err = add_clsact(r, s->interface[i]);
		if (!err)
			err = apply_to_upper_devices(r, s->interface[i]);
	}
	if (!err)
		hf_other_nics_suppress_arp(s->instance, s->interface, s->interface_count);
	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP] && !s->vips_are_translated && !err;
	     i++) {
		err = allow_nonlocal_bind(r, &s->allowed[HF_HOST_VIP][i]);
		if (!err)
			err = apply_local_route(r, &s->allowed[HF_HOST_VIP][i]);
		if (!err)
			err = override_hiding_routes(r, &s->allowed[HF_HOST_VIP][i],
						     has_hiding_routes);
	}
	return err ? err : undo_unwanted(r);
}

int hf_setup_early(const char *instance)
{
	struct undo *r = load_undo_log(instance);
	int err = apply_value(r, SYSCTL "ipv4/ip_nonlocal_bind", 1);

	return err ? err : apply_value(r, NONLOCAL_BIND, 1);
}

void hf_setup_show(FILE *out, const char *instance)
{
	struct undo *r = load_undo_log(instance);
	char text[NAME_SIZE + 40];

	for (uint32_t i = 0; i < r->count; i++)
		fprintf(out, "%s\n", describe(&r->change[i], text, sizeof(text)));
}

int hf_setup_undo(const char *instance)
{
	struct undo *r = load_undo_log(instance);
	int err = undo_unwanted(r);

	hf_other_nics_restore_arp(instance);
	unlink(r->path);
	return err;
}

static int reject_vips(const struct hf_prefix *vips, const struct hf_address *address,
		       const char *description)
{
	char prefix[HF_ADDRESS_TEXT];

	hf_error("--vip %s has %s, %s: this host would be cut off; name smaller prefixes of VIPs",
		 hf_prefix_format(vips, prefix), HF_ADDRESS_STR(address), description);
	return -EINVAL;
}

/* Refuses `vips` if they contain an address of one of this host's interfaces. An address without a
 * subnet (/32 or /128) is allowed, since it may be a VIP that was added by hand. */
static int check_own_addresses(const struct hf_prefix *vips)
{
	struct hf_address own;
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;

	if (getifaddrs(&list) < 0)
		return -errno;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (!(a->ifa_flags & IFF_LOOPBACK) && hf_address_from_sockaddr(a->ifa_addr, &own) &&
		    !hf_ifaddr_has_no_subnet(a) && hf_prefix_contains(vips, &own))
			return reject_vips(vips, &own, "an address of this host");
	return 0;
}

static int check_gateway(const struct hf_prefix *vips, const struct hf_address *to)
{
	struct hf_next_hop hop;

	if (hf_next_hop_find(to, NULL, &hop) < 0 || !hf_prefix_contains(vips, &hop.gateway))
		return 0;
	return reject_vips(vips, &hop.gateway, "a gateway");
}

static int check_peers(const struct hf_host_settings *s, const struct hf_prefix *vips)
{
	static const char *const descriptions[HF_HOST_ROLES] = {
		[HF_HOST_NODE] = "an address of nodes", [HF_HOST_BACKEND] = "a backend"
	};
	int err = check_gateway(vips, hf_vips_default_client(vips->address.family));

	for (int role = 0; role < HF_HOST_ROLES; role++)
		for (uint32_t i = 0; descriptions[role] && i < s->allowed_count[role] && !err;
		     i++) {
			const struct hf_address *other = &s->allowed[role][i].address;

			err = hf_prefix_contains(vips, other)
				      ? reject_vips(vips, other, descriptions[role])
				      : check_gateway(vips, other);
		}
	return err;
}

static int check_vips(const struct hf_host_settings *s, const struct hf_prefix *vips,
		      bool may_be_own)
{
	char text[HF_ADDRESS_TEXT];

	if (hf_address_is_routable(&vips->address))
		return (may_be_own ? 0 : check_own_addresses(vips)) ?: check_peers(s, vips);
	hf_error("--vip %s: these are no addresses that clients could reach",
		 hf_prefix_format(vips, text));
	return -EINVAL;
}

int hf_setup_check(const struct hf_host_settings *s)
{
	int err = 0;

	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP] && !err; i++)
		err = check_vips(s, &s->allowed[HF_HOST_VIP][i], false);
	return err;
}

/* Unlike hf_setup_check(), this allows a single VIP that is on an interface: keepalived may still
 * hold it, and making it local then changes nothing. */
int hf_setup_omit_bad_vips(struct hf_host_settings *s)
{
	struct hf_prefix *vips = s->allowed[HF_HOST_VIP];
	uint32_t good = 0, mappings = 0;

	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP]; i++)
		if (check_vips(s, &vips[i], hf_prefix_is_host(&vips[i])) == 0)
			vips[good++] = vips[i];
	s->allowed_count[HF_HOST_VIP] = good;
	for (uint32_t i = 0; i < s->mapping_count; i++)
		if (hf_host_allows(s, HF_HOST_VIP, &s->mapping[i].vip))
			s->mapping[mappings++] = s->mapping[i];
	s->mapping_count = mappings;
	return good ? 0 : -EINVAL;
}
