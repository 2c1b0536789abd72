// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/vips.h"

#include <string.h>

#include "lbctl/import/audit.h"
#include "lib/base/format.h"

const char *hf_vips_interface(const struct hf_statement *line)
{
	const struct hf_statement *named = hf_import_find(line->parent->parent, "interface", NULL);

	for (uint32_t i = 1; i + 1 < line->word_count; i++)
		if (strcmp(line->words[i], "dev") == 0)
			return line->words[i + 1];
	return named ? hf_import_value(named) : "";
}

static void list_block(struct hf_import *import, const struct hf_statement *block)
{
	for (const struct hf_statement *line = block->first; line; line = line->next) {
		struct hf_listed_vip *vip = hf_import_allocate(import, sizeof(*vip));

		if (!hf_import_vrrp_address(line->words[0], &vip->address))
			continue;
		vip->place = line->place;
		vip->interface = hf_vips_interface(line);
		vip->next = import->vips;
		import->vips = vip;
	}
}

void hf_vips_list(struct hf_import *import)
{
	for (const struct hf_statement *outer = import->root->first; outer; outer = outer->next)
		for (const struct hf_statement *s = outer->first; s; s = s->next)
			if (hf_import_is_keyword(s, HF_VRRP_VIPS))
				list_block(import, s);
}

const struct hf_listed_vip *hf_vips_find(const struct hf_import *import,
					 const struct hf_address *address)
{
	for (const struct hf_listed_vip *vip = import->vips; vip; vip = vip->next)
		if (hf_address_equal(&vip->address, address))
			return vip;
	return NULL;
}

const struct hf_listed_vip *hf_vips_find_in(const struct hf_import *import, const char *text)
{
	for (const struct hf_listed_vip *vip = import->vips; vip; vip = vip->next)
		if (hf_import_find_address(text, HF_ADDRESS_STR(&vip->address)))
			return vip;
	return NULL;
}

bool hf_vips_is_on_this_host(const struct hf_import *import, const struct hf_address *vip)
{
	HF_EACH_IN (n, import->networks, import->network_count)
		if (hf_address_equal(&n->address, vip))
			return true;
	return false;
}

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

void hf_vips_audit(struct hf_import *import, const struct hf_vrrp_group *group,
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
