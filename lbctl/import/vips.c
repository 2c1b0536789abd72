// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/vips.h"

#include <string.h>

#include "lbctl/import/keywords.h"
#include "lib/base/format.h"

bool hf_import_vrrp_address(const char *word, struct hf_address *address)
{
	return hf_address_parse(HF_FORMAT("%.*s", (int)strcspn(word, "/"), word), address) == 0;
}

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
		hf_import_map_at(&import->vips_by_address, &vip->address, sizeof(vip->address))
			->pointer = vip;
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
	return hf_import_map_get(&import->vips_by_address, address, sizeof(*address)).pointer;
}

const struct hf_listed_vip *hf_vips_find_in(const struct hf_import *import, const char *text)
{
	if (!strpbrk(text, ".:"))
		return NULL;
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
