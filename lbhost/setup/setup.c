// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/setup.h"

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/setup/local_route.h"
#include "lib/cards/other_nics.h"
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

/* IPv4 settings of each interface. The kernel uses the larger of the interface's value and that of
 * conf/all, so a single interface can only be given a larger value. */
static const struct rule {
	const char *name;
	uint32_t wrong; /* bit n: the value n */
	int right;
} rules[] = {
	{ "arp_ignore", 1 << 0, 1 },		/* answers for the interface's own addresses only */
	{ "arp_announce", 1 << 0 | 1 << 1, 2 }, /* and sends requests from them only */
	{ "rp_filter", 1 << 1, 2 },		/* loose, if it was strict */
};

#define RULES	   (sizeof(rules) / sizeof(rules[0]))
#define NAME_SIZE  80
#define RIVALS_MAX 256
#define CHANGES_MAX                                                                             \
	((HF_HOST_INTERFACES_MAX + HF_UPPER_DEVICES_MAX) * (RULES + 1) + HF_HOST_PREFIXES_MAX + \
	 RIVALS_MAX)

#define SYSCTL "net/"
#define CLSACT "clsact/"

#define NONLOCAL_BIND SYSCTL "ipv6/ip_nonlocal_bind"

/* A setting that was changed: a sysctl, named by its path below /proc/sys; or an interface's clsact
 * or the local route of VIPs, which is there (1) or not (0). */
struct change {
	char name[NAME_SIZE];
	int former, now;
	bool is_wanted;
};

struct record {
	char path[128];
	struct change change[CHANGES_MAX];
	uint32_t count;
};

/* The result is valid until the next call. */
static struct record *load_record(const char *instance)
{
	static struct record record;
	struct record *r = &record;
	struct change *c = r->change;
	HF_AUTO_FCLOSE FILE *file = NULL;

	r->count = 0;
	snprintf(r->path, sizeof(r->path), HF_RUN_DIRECTORY "/lbhost-%s.setup", instance);
	file = fopen(r->path, "re");
	while (file && r->count < CHANGES_MAX &&
	       fscanf(file, "%79s %d %d", c->name, &c->former, &c->now) == 3) {
		c->is_wanted = false;
		c = &r->change[++r->count];
	}
	return r;
}

static void print_record(FILE *out, const void *record)
{
	const struct record *r = record;

	for (const struct change *c = r->change; c < r->change + r->count; c++)
		fprintf(out, "%s %d %d\n", c->name, c->former, c->now);
}

static int save_record(const struct record *r)
{
	const struct hf_new_file file = { .mode = 0600, .is_volatile = true };
	const int err = hf_replace_file_printed(r->path, file, print_record, r);

	if (err)
		hf_error("can't note this host's former settings in %s: %s", r->path,
			 strerror(-err));
	return err;
}

static struct change *find_change(struct record *r, const char *name)
{
	for (uint32_t i = 0; i < r->count; i++)
		if (strcmp(r->change[i].name, name) == 0)
			return &r->change[i];
	return NULL;
}

/* Returns the former value, or a negative errno. */
static int set_sysctl(const char *name, int value)
{
	HF_AUTO_CLOSE int fd = open(HF_FORMAT("/proc/sys/%s", name), O_RDWR | O_CLOEXEC);
	char text[16] = "";
	int length, former;

	if (fd < 0)
		return -errno;
	former = pread(fd, text, sizeof(text) - 1, 0) > 0 ? atoi(text) : -EIO;
	length = snprintf(text, sizeof(text), "%d\n", value);
	return former >= 0 && former != value && pwrite(fd, text, length, 0) < 0 ? -errno : former;
}

static bool is_sysctl(const char *name)
{
	return strncmp(name, SYSCTL, strlen(SYSCTL)) == 0;
}

static int set_value(const char *name, int value)
{
	struct hf_prefix vips;

	if (is_sysctl(name))
		return set_sysctl(name, value);
	if (strncmp(name, CLSACT, strlen(CLSACT)) == 0)
		return hf_clsact_set(name + strlen(CLSACT), value);
	return hf_prefix_parse(name, &vips) == 0 ? hf_local_route_set(&vips, RTPROT_STATIC, value)
						 : -EINVAL;
}

static const char *describe(const struct change *c, char *text, size_t size)
{
	if (is_sysctl(c->name))
		snprintf(text, size, "%s is %d (was %d)", c->name, c->now, c->former);
	else if (strncmp(c->name, CLSACT, strlen(CLSACT)) == 0)
		snprintf(text, size, "%s has the qdisc clsact", c->name + strlen(CLSACT));
	else
		snprintf(text, size, "%s is local", c->name);
	return text;
}

static int add_change(struct record *r, const char *name, int former, int now)
{
	struct change *c = &r->change[r->count];
	char text[NAME_SIZE + 40];

	if (r->count == CHANGES_MAX)
		return -E2BIG;
	r->count++;
	*c = (struct change){ .former = former, .now = now, .is_wanted = true };
	snprintf(c->name, sizeof(c->name), "%s", name);
	hf_notice("%s", describe(c, text, sizeof(text)));
	return save_record(r);
}

static int put_in_force(struct record *r, const char *name, int value)
{
	int former = set_value(name, value);
	char what[HF_REPAIR_NAME_SIZE];

	if (former == value || former == -ENOENT) /* an interface that is gone has no settings */
		return 0;
	if (former < 0) {
		hf_error("can't set %s to %d: %s", name, value, strerror(-former));
		return former;
	}
	if (!find_change(r, name))
		return add_change(r, name, former, value);
	snprintf(what, sizeof(what), "%s%s", is_sysctl(name) ? "" : "the local route to ", name);
	if (hf_repair_record(what, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("something on this host has %s %s: lbhost has put it right. To end "
			   "that: `lbhost disable`",
			   former ? "changed" : "reset or removed", name);
	return 0;
}

static void want(struct record *r, const char *name)
{
	struct change *c = find_change(r, name);

	if (c)
		c->is_wanted = true;
}

static int keep_setting(struct record *r, const char *interface, const struct rule *rule)
{
	const char *name = HF_FORMAT("net/ipv4/conf/%s/%s", interface, rule->name);

	want(r, name);
	if (!(rule->wrong >> (hf_ipv4_sysctl_read(interface, rule->name) & 31) & 1))
		return 0;
	return put_in_force(r, name, rule->right);
}

/* Adds clsact only once: if it is removed later, so are its filters, and attaching those adds it
 * again. */
static int add_clsact(struct record *r, const char *interface)
{
	const char *name = HF_FORMAT(CLSACT "%s", interface);

	want(r, name);
	return hf_tc_has_tcx() || find_change(r, name) ? 0 : put_in_force(r, name, true);
}

/* Devices such as VLANs and bridges have settings of their own. */
static int keep_settings_above(struct record *r, const char *interface)
{
	struct hf_upper_devices uppers;
	int err = 0;

	hf_upper_devices_find(&uppers, interface);
	for (uint32_t i = 0; i < uppers.count; i++)
		for (uint32_t k = 0; k < RULES && !err; k++)
			err = keep_setting(r, uppers.name[i], &rules[k]);
	return err;
}

/* For IPv6 a local route is not enough: without this, services can neither bind a VIP nor answer
 * datagrams from it. */
static int let_services_use(struct record *r, const struct hf_prefix *vips)
{
	if (vips->address.family != 6)
		return 0;
	want(r, NONLOCAL_BIND);
	return put_in_force(r, NONLOCAL_BIND, 1);
}

static int keep_route(struct record *r, const struct hf_prefix *vips)
{
	char name[HF_ADDRESS_TEXT];

	hf_vips_format(vips, name);
	want(r, name);
	return put_in_force(r, name, true);
}

/* Makes VIPs local by routes of their own where another one hides that of their prefix, and keeps
 * those that were made before. */
static int outdo_rivals(struct record *r, const struct hf_prefix *vips, bool has_new)
{
	struct hf_prefix route;
	int err = 0;

	for (uint32_t i = 0; i < r->count && !err; i++)
		if (!is_sysctl(r->change[i].name) &&
		    hf_prefix_parse(r->change[i].name, &route) == 0 &&
		    route.length > vips->length && hf_prefix_contains(vips, &route.address))
			err = keep_route(r, &route);
	for (int i = 0; has_new && i < RIVALS_MAX && !err && hf_local_route_is_hidden(vips, &route);
	     i++)
		err = keep_route(r, &route);
	return err;
}

/* Restores the former value, and checks that the kernel has taken it. */
static int take_back(const struct change *c)
{
	int now = set_value(c->name, c->former);

	if (now >= 0)
		now = set_value(c->name, c->former);
	if (now == c->former || now == -ENOENT || now == -EBUSY) /* others use clsact now */
		return 0;
	hf_error("can't set %s back to %d: %s", c->name, c->former,
		 now < 0 ? strerror(-now) : "the kernel keeps another value");
	return -EIO;
}

/* Undoes the last change first, so that VIPs are only local while interfaces don't answer ARP
 * requests for them. */
static int take_back_unwanted(struct record *r)
{
	uint32_t before = r->count;
	int err = 0;

	for (uint32_t i = r->count; i-- > 0;) {
		if (r->change[i].is_wanted)
			continue;
		if (take_back(&r->change[i]) < 0)
			err = -EIO;
		memmove(&r->change[i], &r->change[i + 1], (--r->count - i) * sizeof(r->change[0]));
	}
	return r->count == before ? 0 : save_record(r) < 0 ? -EIO : err;
}

int hf_setup_keep(const struct hf_host_settings *s, bool has_rivals)
{
	struct record *r = load_record(s->instance);
	int err = 0;

	for (uint32_t i = 0; i < s->interface_count && !err; i++) {
		err = add_clsact(r, s->interface[i]);
		if (!err)
			err = keep_settings_above(r, s->interface[i]);
	}
	if (!err)
		hf_other_cards_silence(s->instance, s->interface, s->interface_count);
	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP] && !s->vips_are_translated && !err;
	     i++) {
		err = let_services_use(r, &s->allowed[HF_HOST_VIP][i]);
		if (!err)
			err = keep_route(r, &s->allowed[HF_HOST_VIP][i]);
		if (!err)
			err = outdo_rivals(r, &s->allowed[HF_HOST_VIP][i], has_rivals);
	}
	return err ? err : take_back_unwanted(r);
}

int hf_setup_early(const char *instance)
{
	struct record *r = load_record(instance);
	int err = put_in_force(r, SYSCTL "ipv4/ip_nonlocal_bind", 1);

	return err ? err : put_in_force(r, NONLOCAL_BIND, 1);
}

void hf_setup_show(FILE *out, const char *instance)
{
	struct record *r = load_record(instance);
	char text[NAME_SIZE + 40];

	for (uint32_t i = 0; i < r->count; i++)
		fprintf(out, "%s\n", describe(&r->change[i], text, sizeof(text)));
}

int hf_setup_undo(const char *instance)
{
	struct record *r = load_record(instance);
	int err = take_back_unwanted(r);

	hf_other_cards_restore(instance);
	unlink(r->path);
	return err;
}

static int refuse(const struct hf_prefix *vips, const struct hf_address *address, const char *what)
{
	char prefix[HF_ADDRESS_TEXT];

	hf_error("--vip %s has %s, %s: this host would be cut off; name smaller prefixes of VIPs",
		 hf_prefix_format(vips, prefix), HF_ADDRESS_STR(address), what);
	return -EINVAL;
}

/* An address without a subnet may be a VIP that was set up by hand. */
static int check_own_addresses(const struct hf_prefix *vips)
{
	struct hf_address own;
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;

	if (getifaddrs(&list) < 0)
		return -errno;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (!(a->ifa_flags & IFF_LOOPBACK) && hf_address_from_sockaddr(a->ifa_addr, &own) &&
		    !hf_ifaddr_has_no_subnet(a) && hf_prefix_contains(vips, &own))
			return refuse(vips, &own, "an address of this host");
	return 0;
}

static int check_gateway(const struct hf_prefix *vips, const struct hf_address *to)
{
	struct hf_next_hop hop;

	if (hf_next_hop_find(to, NULL, &hop) < 0 || !hf_prefix_contains(vips, &hop.gateway))
		return 0;
	return refuse(vips, &hop.gateway, "a gateway");
}

static int check_others(const struct hf_host_settings *s, const struct hf_prefix *vips)
{
	static const char *const what[HF_HOST_ROLES] = {
		[HF_HOST_NODE] = "an address of nodes", [HF_HOST_BACKEND] = "a backend"
	};
	int err = check_gateway(vips, hf_vips_client(vips->address.family));

	for (int role = 0; role < HF_HOST_ROLES; role++)
		for (uint32_t i = 0; what[role] && i < s->allowed_count[role] && !err; i++) {
			const struct hf_address *other = &s->allowed[role][i].address;

			err = hf_prefix_contains(vips, other) ? refuse(vips, other, what[role])
							      : check_gateway(vips, other);
		}
	return err;
}

static int check_vips(const struct hf_host_settings *s, const struct hf_prefix *vips,
		      bool may_be_own)
{
	char text[HF_ADDRESS_TEXT];

	if (hf_address_is_routable(&vips->address))
		return (may_be_own ? 0 : check_own_addresses(vips)) ?: check_others(s, vips);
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

/* keepalived may still have a VIP on an interface. Making it local then changes nothing. */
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
