// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/hook.h"

#include <string.h>

#include "lbctl/asking/gather.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/setup/host.h"
#include "lib/card.h"
#include "lib/log.h"
#include "lib/next_hop.h"

#define CHOICE	  "    xdp_mode: "
#define CARDS_MAX 64

struct hook_choice {
	char seen[CARDS_MAX][IF_NAMESIZE];
	uint32_t seen_count;
	char drawback[HF_CARD_TEXT];
};

/* Returns whether it is new. Many routes lead to the same card, which gets one warning. */
static bool remember_card(struct hook_choice *choice, const char card[IF_NAMESIZE])
{
	for (uint32_t i = 0; i < choice->seen_count; i++)
		if (strcmp(choice->seen[i], card) == 0)
			return false;
	if (choice->seen_count < CARDS_MAX)
		memcpy(choice->seen[choice->seen_count++], card, IF_NAMESIZE);
	return true;
}

static void look_for_drawback(void *context, const char *interface)
{
	struct hook_choice *choice = context;
	char below[IF_NAMESIZE];

	snprintf(below, sizeof(below), "%s", interface);
	hf_card_go_below_vlans(below);
	if (choice->drawback[0] || !remember_card(choice, below))
		return;
	if (!hf_card_find_drawback(below, choice->drawback))
		hf_card_warn_of_reset(below);
}

/* A node uses the interfaces that lead to its routers, its VIPs and its backends. */
static void look_at_routes(const struct hf_config *c, struct hook_choice *choice)
{
	for (uint32_t family = 4; family <= 6; family += 2) {
		const struct hf_address anywhere = hf_address_anywhere(family, 1);

		hf_next_hop_interfaces(&anywhere, look_for_drawback, choice);
	}
	for (uint32_t i = 0; i < c->service_count; i++)
		hf_next_hop_interfaces(&c->services[i].vips.address, look_for_drawback, choice);
	for (uint32_t i = 0; i < c->pool_count; i++)
		for (uint32_t k = 0; k < c->pools[i].backend_count; k++)
			hf_next_hop_interfaces(&c->pools[i].backends[k].address, look_for_drawback,
					       choice);
}

static void look_at_interfaces(const char *text, struct hook_choice *choice)
{
	const struct hf_config *c = hf_load_sections(HF_DEFAULT_CONFIG, text, strlen(text), "");

	if (c && c->node.xdp_mode == HF_CONFIG_XDP_AUTO) {
		for (uint32_t i = 0; i < c->node.interface_count; i++)
			look_for_drawback(choice, c->node.interfaces[i]);
		if (!c->node.interface_count)
			look_at_routes(c, choice);
	}
	hf_config_free(c);
}

char *hf_hook_choose(const char *config)
{
	const char *section = strstr(config, HF_NODE_SECTION);
	struct hook_choice choice = { .seen_count = 0 };
	const size_t size = strlen(config) + sizeof(CHOICE "tc # \n") + HF_CARD_TEXT;
	char *chosen = hf_allocate(size, 1);
	int head = 0;

	look_at_interfaces(config, &choice);
	if (choice.drawback[0] && section && !strstr(config, "xdp_mode")) {
		printf("choosing tc, because %s\n", choice.drawback);
		head = snprintf(chosen, size, "%.*s" HF_NODE_SECTION CHOICE "tc # %s\n",
				(int)(section - config), config, choice.drawback);
		config = section + strlen(HF_NODE_SECTION);
	} else if (choice.drawback[0]) {
		printf("%s; `xdp_mode: tc` in the section `node` avoids that\n", choice.drawback);
	}
	snprintf(chosen + head, size - head, "%s", config);
	return chosen;
}

void hf_hook_remove_choice(char *config)
{
	char *line = strstr(config, HF_NODE_SECTION CHOICE);
	const char *end;

	if (!line)
		return;
	line += strlen(HF_NODE_SECTION);
	end = strchr(line, '\n');
	if (end)
		memmove(line, end + 1, strlen(end + 1) + 1);
}

void hf_hook_show(const char *instance)
{
	struct hf_cluster *all = hf_gather_patiently(instance, HF_PART_FACTS, NULL);
	const struct hf_node *here = hf_cluster_local(all);
	const Holdfast__NodeFacts *facts = here ? here->lbnode : NULL;

	if (!facts)
		hf_warning("lbnode has not said yet how it forwards; see `lbctl doctor`");
	HF_EACH (i, facts, interfaces) {
		if (strcmp(i->mode, "tc") == 0)
			printf("%s forwards from tc%s%s\n", i->name,
			       i->why_tc[0] ? ", because " : "", i->why_tc);
		else if (i->mode[0])
			printf("%s forwards by %s XDP\n", i->name, i->mode);
	}
	hf_cluster_free(all);
}
