// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/vrrp.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/import/keywords.h"
#include "lbctl/import/vips.h"
#include "lbctl/import/vrrp_checks.h"
#include "lib/config/config.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
/* Limit of the instances that are read, with or without VIPs. */
#define GROUPS_MAX     HF_CONFIG_ARP_VIPS_MAX
#define EXAMPLE_SERVER 0xc0000215U /* 192.0.2.21 */
#define DELAY_MAX_MS   1000000	   /* limit of failover_delay, in lib/config/schema.c */

#define NO_NOTIFY                                                                             \
	"Holdfast runs no scripts on changes, so the service must be ready on both servers; " \
	"`lbctl events --follow` reports a switch-over"

/* A group while its instances are read. */
struct group_parser {
	struct hf_import *import;
	const struct hf_statement *root;
	struct hf_vrrp_group *group;
	const char *interface; /* the current instance's interface */
	const char *link;      /* the first interface of the group */
	struct hf_address own; /* this server; family 0: unknown */
	struct hf_address peers[HF_VRRP_SERVERS_MAX];
	uint32_t peer_count;
	bool holds_vip; /* this host has one of the group's VIPs now */
};

/* Returns how many VIPs there are, or UINT32_MAX if the address is one of them. */
static uint32_t count_other_vips(const struct hf_import *import, const struct hf_address *address)
{
	uint32_t count = 0;

	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		for (const struct hf_vrrp_vip *v = g->vips; v; v = v->next, count++)
			if (hf_address_equal(&v->address, address))
				return UINT32_MAX;
	return count;
}

static bool is_interface_name(const char *name)
{
	return name[0] && name[0] != '.' && strlen(name) < IF_NAMESIZE &&
	       !name[strspn(name, NAME_CHARACTERS)];
}

static const struct hf_import_network *find_own_network(const struct group_parser *r)
{
	HF_EACH_IN (n, r->import->networks, r->import->network_count)
		if (r->interface && strcmp(n->interface, r->interface) == 0 &&
		    !hf_prefix_is_host(&n->subnet) && !hf_vips_find(r->import, &n->address))
			return n;
	return NULL;
}

/* Reports a VRRP group that depends on a second interface. keepalived fails over if any of a
 * group's links fails, but Holdfast's nodes watch each other on only one. */
static void check_single_link(struct group_parser *r, const struct hf_statement *s,
			      const char *interface)
{
	if (!r->link)
		r->link = interface;
	else if (strcmp(r->link, interface) != 0)
		HF_REPORT_LOST(
			r->import, s->place,
			"%s depends on both %s and %s, but Holdfast does not fail over for a "
			"second link; keep keepalived for this pair",
			r->group->name, r->link, interface);
}

static void parse_vip(struct group_parser *r, const struct hf_statement *s)
{
	struct hf_vrrp_vip vip = { .place = s->place }, **last = &r->group->vips;
	const struct hf_import_network *own = find_own_network(r);
	const char *interface = hf_vips_interface(s);

	if (!hf_import_vrrp_address(s->words[0], &vip.address)) {
		hf_import_skip(r->import, s, "this is not an address");
		return;
	}
	if (!hf_address_is_routable(&vip.address) ||
	    count_other_vips(r->import, &vip.address) >= HF_CONFIG_ARP_VIPS_MAX) {
		HF_REPORT_LOST(
			r->import, s->place,
			"%s can't be a VIP: it is link-local or listed twice, or there are more "
			"than %d",
			s->words[0], HF_CONFIG_ARP_VIPS_MAX);
		return;
	}
	r->holds_vip |= hf_vips_is_on_this_host(r->import, &vip.address);
	if (own && !r->own.family)
		r->own = own->address;
	if (is_interface_name(interface) &&
	    !(own && hf_prefix_contains(&own->subnet, &vip.address)))
		vip.interface = interface;
	if (hf_import_has_word(s, "dev"))
		check_single_link(r, s, interface);
	while (*last)
		last = &(*last)->next;
	*last = memcpy(hf_import_allocate(r->import, sizeof(vip)), &vip, sizeof(vip));
}

/* Parses one statement of a VRRP instance or sync group. Unknown keywords are ignored here, and
 * reported later by audit.c. */
static void parse_setting(struct group_parser *r, const struct hf_statement *s)
{
	if (hf_import_is_keyword(s, HF_VRRP_VIPS)) {
		for (const struct hf_statement *line = s->first; line; line = line->next)
			parse_vip(r, line);
	} else if (hf_import_is_keyword(s, "unicast_peer")) {
		for (const struct hf_statement *line = s->first;
		     line && r->peer_count < HF_VRRP_SERVERS_MAX; line = line->next)
			r->peer_count +=
				hf_import_vrrp_address(line->words[0], &r->peers[r->peer_count]);
	} else if (hf_import_is_keyword(s, "track_script track_process")) {
		hf_import_add_tracked(r->import, r->root, s, &r->group->check);
	} else if (hf_import_is_keyword(s, "priority")) {
		hf_import_number(hf_import_value(s), 1, 255, &r->group->priority);
	} else if (hf_import_is_keyword(s, "nopreempt")) {
		/* keepalived ignores nopreempt with state MASTER. */
		r->group->is_nopreempt = !r->group->is_master;
	} else if (hf_import_is_keyword(s, HF_VRRP_NOTIFY)) {
		HF_REPORT_LOST(r->import, s->place, "%s: " NO_NOTIFY, s->words[0]);
	} else if (hf_import_is_keyword(s, "track_file track_bfd")) {
		HF_REPORT_LOST(r->import, s->place,
			       "%s: Holdfast does not track this; test it in a vrrp_script instead",
			       s->words[0]);
	} else if (hf_import_is_keyword(s, "virtual_routes virtual_rules")) {
		HF_REPORT_LOST(r->import, s->place,
			       "%s: Holdfast moves none; add them on both servers", s->words[0]);
	}
}

/* Computes the failover delay: advert_int times the number of missed adverts, 3 by default. A sync
 * group gets the longest delay of its instances. */
static void parse_failover_delay(struct group_parser *r, const struct hf_statement *instance)
{
	const struct hf_statement *count =
		hf_import_find(instance, "down_timer_adverts", NULL)
			?: hf_import_find_global(r->import, "vrrp_down_timer_adverts");
	const struct hf_statement *interval = hf_import_find(instance, "advert_int", NULL);
	uint32_t adverts = 3, ms;
	uint64_t delay;

	if (count)
		hf_import_number(hf_import_value(count), 1, 100, &adverts);
	if (!interval || !hf_import_time(hf_import_value(interval), 1, &ms))
		ms = 1000;
	delay = (uint64_t)adverts * ms;
	if (interval && delay > DELAY_MAX_MS)
		HF_REPORT_LOST(
			r->import, interval->place,
			"advert_int: `failover_delay` is %d s at most; choose a shorter interval",
			DELAY_MAX_MS / 1000);
	r->group->failover_delay_ms = MAX(r->group->failover_delay_ms, MIN(delay, DELAY_MAX_MS));
}

/* Reads what the instance says of this server: its interface, state and address. */
static void parse_own_side(struct group_parser *r, const struct hf_statement *instance)
{
	const struct hf_statement *interface = hf_import_find(instance, "interface", NULL);
	const struct hf_statement *source =
		hf_import_find(instance, "unicast_src_ip", NULL)
			?: hf_import_find(instance, "mcast_src_ip", NULL);
	struct hf_address own;

	r->interface = interface ? hf_import_value(interface) : NULL;
	r->group->is_master |= hf_import_find(instance, "state", "MASTER") != NULL;
	if (source && !r->group->vips && hf_import_vrrp_address(hf_import_value(source), &own))
		r->own = own;
}

static void parse_instance(struct group_parser *r, const struct hf_statement *instance)
{
	parse_own_side(r, instance);
	if (r->interface)
		check_single_link(r, hf_import_find(instance, "interface", NULL), r->interface);
	if (hf_import_is_keyword(instance, "vrrp_instance"))
		parse_failover_delay(r, instance);
	/* This instance lists the same peers again, by other addresses. */
	if (r->peer_count && hf_import_find(instance, "unicast_peer", NULL))
		r->peer_count = 0;
	for (const struct hf_statement *s = instance->first; s; s = s->next)
		parse_setting(r, s);
}

static void add_server(const struct hf_import *import, struct hf_vrrp_group *g,
		       const struct hf_address *address)
{
	for (uint32_t i = 0; i < g->server_count; i++)
		if (hf_address_equal(&g->servers[i], address))
			return;
	if (address->family && hf_address_is_routable(address) &&
	    g->server_count < HF_VRRP_SERVERS_MAX &&
	    count_other_vips(import, address) != UINT32_MAX)
		g->servers[g->server_count++] = *address;
}

/* Lists the group's servers, the preferred one first. The file lacks the other servers' priorities.
 * So this host comes first if it has a VIP now or, unless keepalived is being replaced, if its
 * state is MASTER. */
static void list_servers(const struct group_parser *r)
{
	const struct hf_import *import = r->import;
	const bool is_first = r->holds_vip || (r->group->is_master && !import->is_replacing);
	const bool is_listed = import->given_count > 1 && !import->is_replacing;

	if (is_first && !is_listed)
		add_server(import, r->group, &r->own);
	for (uint32_t i = 0; i < import->given_count; i++)
		if (is_listed || !hf_address_equal(&import->given_servers[i], &r->own))
			add_server(import, r->group, &import->given_servers[i]);
	for (uint32_t i = 0; i < r->peer_count && !import->given_count; i++)
		if (!hf_address_equal(&r->peers[i], &r->own))
			add_server(import, r->group, &r->peers[i]);
	if (!is_listed)
		add_server(import, r->group, &r->own);
}

static void report_further_peers(const struct group_parser *r)
{
	uint32_t others = 0;

	HF_EACH_IN (peer, r->peers, r->peer_count)
		others += !hf_address_equal(peer, &r->own);
	if (r->own.family && others > 1 && others >= r->group->server_count)
		HF_REPORT_LOST(
			r->import, r->group->place,
			"%s has more peers than backends; stop keepalived on the other peers",
			r->group->name);
}

/* Removes servers that turn out to be VIPs, and adds example addresses until there are two. Runs
 * after all groups are read, since a later group may have such a VIP. */
static void complete_servers(struct hf_import *import, struct hf_vrrp_group *g)
{
	const struct hf_vrrp_group listed = *g;
	uint32_t known;

	g->server_count = 0;
	for (uint32_t i = 0; i < listed.server_count; i++)
		add_server(import, g, &listed.servers[i]);
	known = g->server_count;
	for (uint32_t i = 0; g->server_count < 2; i++)
		add_server(import, g, &(struct hf_address){ { htonl(EXAMPLE_SERVER + i) }, 4 });
	g->placeholder_count = g->server_count - known;
	if (g->placeholder_count)
		HF_REPORT_LOST(import, g->place,
			       "%s: the file does not name %s; add `--backend ADDRESS` for %s",
			       g->name, known ? "the other server" : "the servers",
			       known ? "it" : "each, the preferred one first");
}

static void explain_group(struct hf_import *import, const struct hf_vrrp_group *g)
{
	char first[HF_ADDRESS_TEXT], second[HF_ADDRESS_TEXT];

	hf_import_name_backend(&g->servers[0], first);
	hf_import_name_backend(&g->servers[1], second);
	HF_REPORT_CHANGED(
		import, g->place,
		"%s: %s is active, for all ports, and %s stands by; `lbctl activate %s/%s` "
		"switches over%s",
		g->name, first, second, g->name, second,
		g->is_nopreempt ? ", and traffic does not go back by itself" : "");
	HF_REPORT_CHANGED(
		import, g->place,
		"%s: to use both servers, as for a proxy or DNS, remove `active`%s and `on_down` "
		"from its pool",
		g->name, g->is_nopreempt ? "" : ", `preempt`");
	HF_REPORT_CHANGED(
		import, g->place,
		"%s: in a partition each side uses its own server, as with VRRP, and nothing "
		"fences either; a program on the standby reaches the standby at the VIP",
		g->name);
	HF_REPORT_CHANGED(
		import, g->place,
		"%s: the VIP's MTU falls by a tunnel's header; clients are told by TCP and ICMP",
		g->name);
}

static void name_group(const struct hf_import *import, struct hf_vrrp_group *g, const char *name)
{
	const struct hf_vrrp_group *other = import->groups;

	snprintf(g->name, sizeof(g->name), "%.40s", name[0] ? name : "vrrp");
	for (char *c = g->name; *c; c++)
		if (!strchr(NAME_CHARACTERS, *c))
			*c = '-';
	for (uint32_t number = 2; other != g;)
		if (strcmp(other->name, g->name) == 0) {
			snprintf(g->name, sizeof(g->name), "vrrp-%u", number++);
			other = import->groups;
		} else {
			other = other->next;
		}
}

static bool is_member(const struct hf_statement *sync_group, const struct hf_statement *instance)
{
	const struct hf_statement *members = hf_import_find(sync_group, "group", NULL);

	return members && hf_import_find(members, hf_import_value(instance), NULL);
}

static bool is_in_sync_group(const struct hf_statement *root, const struct hf_statement *instance)
{
	for (const struct hf_statement *s = hf_import_find(root, "vrrp_sync_group", NULL); s;
	     s = s->next_same)
		if (is_member(s, instance))
			return true;
	return false;
}

/* Parses a vrrp_instance, or a vrrp_sync_group with its instances, into a new entry of
 * import->groups. */
static void parse_group(struct hf_import *import, const struct hf_statement *root,
			const struct hf_statement *block)
{
	struct group_parser r = { import, root,
				  .group = hf_import_allocate(import, sizeof(*r.group)) };
	struct hf_vrrp_group **last = &import->groups;

	while (*last)
		last = &(*last)->next;
	*last = r.group;
	r.group->place = block->place;
	r.group->priority = 100; /* keepalived's default */
	name_group(import, r.group, hf_import_value(block));
	parse_instance(&r, block);
	for (const struct hf_statement *s = hf_import_find(root, "vrrp_instance", NULL);
	     s && hf_import_is_keyword(block, "vrrp_sync_group"); s = s->next_same)
		if (is_member(block, s))
			parse_instance(&r, s);
	list_servers(&r);
	report_further_peers(&r);
	hf_import_join_scripts(import, r.group);
	if (r.group->vips)
		return;
	HF_REPORT_LOST(import, block->place, "%s has no address, so it is not written",
		       r.group->name);
	*last = NULL;
}

static bool accepts_packets(const struct hf_import *import, const struct hf_statement *instance)
{
	return hf_import_find(instance, "accept", NULL) ||
	       !(hf_import_find(instance, "no_accept", NULL) ||
		 hf_import_find_global(import, "vrrp_strict"));
}

/* Whether the VIP can get services for all ports. They would hide a virtual server for a prefix. */
static bool may_get_other_ports(const struct hf_import *import, const struct hf_address *vip)
{
	HF_EACH_IN (s, import->servers, import->server_count)
		HF_EACH_IN (a, s->addresses, s->address_count)
			if (!hf_prefix_is_host(&a->vips) && hf_prefix_contains(&a->vips, vip))
				return false;
	return hf_address_is_routable(vip) &&
	       count_other_vips(import, vip) < HF_CONFIG_ARP_VIPS_MAX;
}

static void add_director_vips(struct group_parser *r, const struct hf_statement *block)
{
	struct hf_vrrp_vip **last = &r->group->vips;

	while (*last)
		last = &(*last)->next;
	for (const struct hf_statement *line = block->first; line; line = line->next) {
		struct hf_vrrp_vip vip = { .place = line->place };

		if (!hf_import_vrrp_address(line->words[0], &vip.address) ||
		    !may_get_other_ports(r->import, &vip.address))
			continue;
		r->holds_vip |= hf_vips_is_on_this_host(r->import, &vip.address);
		*last = memcpy(hf_import_allocate(r->import, sizeof(vip)), &vip, sizeof(vip));
		last = &(*last)->next;
	}
}

/* Reads an instance's VIPs and servers into `group`. Returns whether it has VIPs, and both of its
 * servers are known. */
static bool parse_directors(struct hf_import *import, const struct hf_statement *instance,
			    struct hf_vrrp_group *group)
{
	struct group_parser r = { import, import->root, .group = group };
	const struct hf_import_network *own;

	parse_own_side(&r, instance);
	own = find_own_network(&r);
	if (own && !r.own.family)
		r.own = own->address;
	for (const struct hf_statement *s = instance->first; s; s = s->next)
		if (hf_import_is_keyword(s, HF_VRRP_VIPS))
			add_director_vips(&r, s);
		else if (hf_import_is_keyword(s, "unicast_peer nopreempt"))
			parse_setting(&r, s);
	list_servers(&r);
	return group->vips && group->server_count == 2;
}

void hf_import_directors(struct hf_import *import)
{
	struct hf_vrrp_group **last = &import->groups;
	uint32_t count = 0;

	/* Otherwise the nodes may be other machines. */
	if (!import->is_replacing && !import->given_count)
		return;
	for (const struct hf_statement *s = hf_import_find(import->root, "vrrp_instance", NULL);
	     s && count++ < GROUPS_MAX; s = s->next_same) {
		struct hf_vrrp_group *g = *last = hf_import_allocate(import, sizeof(*g));

		*g = (struct hf_vrrp_group){ .place = s->place,
					     .failover_delay_ms = HF_VRRP_DELAY_MS };
		name_group(import, g, hf_import_value(s));
		if (accepts_packets(import, s) && parse_directors(import, s, g))
			last = &g->next;
		else
			*last = NULL;
	}
	import->directors = import->groups;
	import->groups = NULL;
}

const struct hf_vrrp_group *hf_import_directors_of(const struct hf_import *import,
						   const struct hf_address *vip)
{
	for (const struct hf_vrrp_group *g = import->directors; g; g = g->next)
		for (const struct hf_vrrp_vip *v = g->vips; v; v = v->next)
			if (hf_address_equal(&v->address, vip))
				return g;
	return NULL;
}

void hf_import_vrrp(struct hf_import *import, const struct hf_statement *root)
{
	const struct hf_statement *excess = NULL;
	uint32_t count = 0;

	for (const struct hf_statement *s = root->first; s; s = s->next)
		if (hf_import_is_keyword(s, "vrrp_sync_group vrrp_instance") &&
		    ++count == GROUPS_MAX + 1)
			excess = s;
	if (excess) {
		HF_REFUSE_TOO_LARGE(import, excess->place,
				    "%u instances and groups of VRRP, but the limit is %d; split "
				    "the file among several clusters",
				    count, GROUPS_MAX);
		return;
	}
	for (const struct hf_statement *s = root->first; s; s = s->next)
		if (hf_import_is_keyword(s, "vrrp_sync_group") ||
		    (hf_import_is_keyword(s, "vrrp_instance") && !is_in_sync_group(root, s)))
			parse_group(import, root, s);
	for (struct hf_vrrp_group *g = import->groups; g; g = g->next) {
		complete_servers(import, g);
		explain_group(import, g);
	}
}
