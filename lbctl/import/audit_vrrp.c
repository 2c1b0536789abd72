// SPDX-License-Identifier: BSD-2-Clause
/* Checks which of keepalived's VRRP statements have made it into the generated Holdfast
 * configuration, so that all others can be reported (audit.h). */
#include "lbctl/import/audit_vrrp.h"

#include <string.h>

#include "lbctl/import/audit_marks.h"
#include "lbctl/import/keywords.h"
#include "lbctl/import/services.h"
#include "lbctl/import/vips.h"
#include "lbctl/import/vrrp.h"

#define OTHER_PORTS_REMEDY "to keep the directors' own programs there, name both by `--backend`"

static bool has_script_interval(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return hf_audit_time(r->import, s, "interval", r->group->check.interval_ms);
}

static bool has_script_timeout(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return hf_audit_time(r->import, s, "timeout", r->group->check.timeout_ms);
}

static bool has_fall(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return hf_audit_count(r->import, s, "fall", r->group->check.fall,
			      r->group->check.added_fall);
}

static bool has_rise(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return hf_audit_count(r->import, s, "rise", r->group->check.rise, 0);
}

static bool has_no_weight(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return strcmp(hf_import_value(s), "0") == 0 && r->group->check.fails_closed;
}

/* Whether `init_fail` can be dropped: with `rise 1`, a script's first run decides its state,
 * whatever the initial state was. */
static bool needs_one_pass(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)s;
	return r->group->check.rise == 1;
}

static const struct hf_comparison script_comparisons[] = {
	{ "script", HF_ANY_VALUES, hf_audit_is_last },
	{ "process", 1, hf_audit_is_last },
	{ "interval", 1, has_script_interval },
	{ "timeout", 1, has_script_timeout },
	{ "fall", 1, has_fall },
	{ "rise", 1, has_rise },
	{ "weight", 1, has_no_weight },
	{ "init_fail", 0, needs_one_pass },
	{ 0 },
};

static bool names_server(const struct hf_vrrp_group *g, const char *word)
{
	struct hf_address address;

	HF_EACH_IN (server, g->servers, g->server_count)
		if (hf_import_vrrp_address(word, &address) && hf_address_equal(server, &address))
			return true;
	return false;
}

static bool has_own_server(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return names_server(r->group, hf_import_value(s));
}

static bool audit_peers(const struct hf_audit_context *r, const struct hf_statement *s)
{
	for (const struct hf_statement *peer = s->first; peer; peer = peer->next)
		if (names_server(r->group, peer->words[0]))
			hf_audit_mark_carried(r->import, peer, 0);
	return true;
}

static bool has_no_preemption(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)s;
	return r->group->is_nopreempt;
}

static bool has_preemption(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)s;
	return !r->group->is_nopreempt;
}

/* Whether an `interface` statement is carried over: a VIP names that interface, or needs none
 * because it is in a subnet of this host. */
static bool has_interface(const struct hf_audit_context *r, const struct hf_statement *s)
{
	for (const struct hf_vrrp_vip *vip = r->group->vips; vip; vip = vip->next)
		if (!vip->interface || strcmp(vip->interface, hf_import_value(s)) == 0)
			return true;
	return false;
}

/* Accepts `state MASTER` or `state BACKUP` without a diagnostic, since explain_group() already
 * reports which server will be active. */
static bool has_state(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return hf_import_is_choice("MASTER BACKUP", hf_import_value(s)) && hf_audit_is_last(r, s);
}

/* Accepts a block whose entries are audited one by one. */
static bool is_list(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)r;
	return s->has_block;
}

static bool has_failover_delay(const struct hf_audit_context *r, const struct hf_statement *s)
{
	if (!s->is_reported)
		HF_REPORT_CHANGED(
			r->import, s->place,
			"%s %s: the standby takes over after %.7g s of silence (`failover_delay`)",
			s->words[0], hf_import_value(s), r->group->failover_delay_ms / 1000.0);
	return true;
}

static bool has_preempt_delay(const struct hf_audit_context *r, const struct hf_statement *s)
{
	if (r->group->is_nopreempt || r->group->is_master || strcmp(hf_import_value(s), "0") == 0)
		hf_import_skip(r->import, s, "it has no effect in this instance");
	else
		HF_REPORT_LOST(r->import, s->place,
			       "preempt_delay: traffic goes back as soon as the check passes; use "
			       "nopreempt, and go back by `lbctl activate`");
	return true;
}

/* Accepts the entries of track_interface that name the instance's own interface, whose failure
 * causes a failover in Holdfast, too. */
static bool audit_tracked_links(const struct hf_audit_context *r, const struct hf_statement *s)
{
	for (const struct hf_statement *link = s->first; link; link = link->next)
		if (link->word_count == 1 && hf_import_find(s->parent, "interface", link->words[0]))
			hf_audit_mark_carried(r->import, link, 0);
	return s->has_block;
}

static const struct hf_comparison instance_comparisons[] = {
	{ "interface", 1, has_interface },
	{ "state", 1, has_state },
	{ "unicast_src_ip mcast_src_ip", 1, has_own_server },
	{ "unicast_peer", 0, audit_peers },
	{ "nopreempt", 0, has_no_preemption },
	{ "preempt", 0, has_preemption },
	{ "preempt_delay", 1, has_preempt_delay },
	{ "advert_int down_timer_adverts", 1, has_failover_delay },
	{ "track_interface", 0, audit_tracked_links },
	{ HF_VRRP_VIPS " track_script track_process group", 0, is_list },
	{ 0 },
};

/* Whether the servers have no address of their own in a VIP's subnet, so that only the VIP gives
 * them a route to it. If the import does not run on keepalived's host, the known servers' addresses
 * decide. */
static bool lacks_subnet(const struct hf_import *import, const struct hf_vrrp_group *g,
			 const struct hf_prefix *subnet)
{
	const uint32_t known = g ? g->server_count - g->placeholder_count : 0;

	HF_EACH_IN (n, import->networks, import->network_count)
		if (n->subnet.length <= subnet->length &&
		    hf_prefix_contains(&n->subnet, &subnet->address) &&
		    !hf_vips_find(import, &n->address))
			return false;
	if (import->is_replacing)
		return true;
	for (uint32_t i = 0; i < known; i++)
		if (g->servers[i].family != subnet->address.family ||
		    hf_prefix_contains(subnet, &g->servers[i]))
			return false;
	return known;
}

static void audit_options(struct hf_import *import, const struct hf_statement *line)
{
	for (uint32_t i = 1; i < line->word_count; i++) {
		const char *option = line->words[i], *value = "";

		if (hf_import_is_choice("dev label brd broadcast scope peer preferred_lft",
					option) &&
		    i + 1 < line->word_count)
			value = line->words[++i];
		if (strcmp(option, "dev") == 0 || strcmp(value, "global") == 0)
			continue;
		if (hf_import_is_choice("label brd broadcast preferred_lft noprefixroute", option))
			HF_REPORT_CHANGED(import, line->place,
					  "%s: `%s` is left out; clients do not see it",
					  line->words[0], option);
		else
			HF_REPORT_LOST(
				import, line->place,
				"%s: a VIP has no option `%s`; remove it if you can do without it",
				line->words[0], option);
	}
}

/* Reports the parts of a line of virtual_ipaddress that are not carried over. `group` may be
 * NULL. */
static void audit_vip_line(struct hf_import *import, const struct hf_vrrp_group *group,
			   const struct hf_statement *line)
{
	char text[HF_ADDRESS_TEXT];
	struct hf_prefix subnet;

	hf_audit_mark_carried(import, line, HF_ANY_VALUES);
	audit_options(import, line);
	if (hf_prefix_parse(line->words[0], &subnet) == 0 && !hf_prefix_is_host(&subnet) &&
	    !hf_import_has_word(line, "noprefixroute") && lacks_subnet(import, group, &subnet))
		HF_REPORT_LOST(
			import, line->place,
			"%s brings the route to %s, and Holdfast adds none; give each server its "
			"own address in that subnet",
			line->words[0], hf_prefix_format(&subnet, text));
}

static void audit_group(struct hf_import *import, const struct hf_vrrp_group *g)
{
	const struct hf_statement *members = hf_import_find(g->place.statement, "group", NULL);
	const struct hf_audit_context r = { import, .group = g };

	hf_audit_block(&r, instance_comparisons, g->place.statement);
	for (const struct hf_statement *s = hf_import_find(import->root, "vrrp_instance", NULL);
	     s && members; s = s->next_same) {
		const struct hf_statement *member =
			hf_import_find(members, hf_import_value(s), NULL);

		if (!member)
			continue;
		hf_audit_mark_carried(import, member, 0);
		hf_audit_block(&r, instance_comparisons, s);
	}
	for (const struct hf_vrrp_vip *vip = g->vips; vip; vip = vip->next)
		audit_vip_line(import, g, vip->place.statement);
	for (const struct hf_vrrp_script *script = g->check.scripts; script;
	     script = script->next) {
		hf_audit_mark_carried(import, script->use, HF_ANY_VALUES);
		hf_audit_block(&r, script_comparisons, script->definition);
	}
}

static void audit_served_vip(struct hf_import *import, const struct hf_statement *line,
			     const struct hf_address *vip)
{
	const struct hf_vrrp_group *directors = hf_import_directors_of(import, vip);

	if (!directors && !hf_import_is_vip(import, vip)) {
		HF_REPORT_LOST(import, line->place,
			       "%s has no virtual server, so no node will answer for "
			       "it; " OTHER_PORTS_REMEDY,
			       line->words[0]);
		return;
	}
	audit_vip_line(import, NULL, line);
	if (directors)
		HF_REPORT_CHANGED(
			import, line->place,
			"%s: its other ports lead to the active server of pool %s; to close "
			"them, remove that pool and its services",
			line->words[0], directors->name);
	else
		HF_REPORT_CHANGED(
			import, line->place,
			"%s: only the ports of its virtual servers answer; " OTHER_PORTS_REMEDY,
			line->words[0]);
}

static bool audit_served_vips(const struct hf_audit_context *r, const struct hf_statement *s)
{
	struct hf_address vip;

	for (const struct hf_statement *line = s->first; line; line = line->next)
		if (hf_import_vrrp_address(line->words[0], &vip))
			audit_served_vip(r->import, line, &vip);
		else
			hf_import_skip(r->import, line, "this is not an address");
	return true;
}

void hf_audit_vrrp(struct hf_import *import)
{
	static const struct hf_comparison beside_servers[] = {
		{ HF_VRRP_VIPS, 0, audit_served_vips },
		{ "track_interface", 0, audit_tracked_links },
		{ 0 },
	};

	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		audit_group(import, g);
	for (const struct hf_statement *s = import->root->first; s && !import->groups;
	     s = s->next) {
		if (!hf_import_is_keyword(s, "vrrp_instance vrrp_sync_group"))
			continue;
		HF_REPORT_CHANGED(
			import, s->place,
			"%s %s: nodes announce the VIPs by ARP or BGP instead (docs/setup/arp.md)",
			s->words[0], hf_import_value(s));
		hf_audit_block(&(struct hf_audit_context){ .import = import }, beside_servers, s);
	}
}
