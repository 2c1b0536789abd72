// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/hook.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/config/file.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/nic/nic.h"

#define NICS_MAX 64

struct node_nics {
	char name[NICS_MAX][IF_NAMESIZE];
	uint32_t count;
};

/* Adds the interface, or the NIC below it if it is a VLAN, to the set in `context`. Duplicates are
 * skipped, so that each NIC gets one warning. */
static void remember_nic(void *context, const char *interface)
{
	struct node_nics *nics = context;
	char below[IF_NAMESIZE];

	snprintf(below, sizeof(below), "%s", interface);
	hf_nic_resolve_vlan_parent(below);
	for (uint32_t i = 0; i < nics->count; i++)
		if (strcmp(nics->name[i], below) == 0)
			return;
	if (nics->count < NICS_MAX)
		memcpy(nics->name[nics->count++], below, IF_NAMESIZE);
}

/* Collects the NICs that lbnode would choose if none is configured: those of the routes to the
 * default gateways, the VIPs and the backends. */
static void collect_routed_nics(const struct hf_config *c, struct node_nics *nics)
{
	for (uint32_t family = 4; family <= 6; family += 2) {
		const struct hf_address anywhere = hf_default_route_test_address(family, 1);

		hf_next_hop_for_each_interface(&anywhere, remember_nic, nics);
	}
	for (uint32_t i = 0; i < c->service_count; i++)
		hf_next_hop_for_each_interface(&c->services[i].vips.address, remember_nic, nics);
	for (uint32_t i = 0; i < c->pool_count; i++)
		for (uint32_t k = 0; k < c->pools[i].backend_count; k++)
			hf_next_hop_for_each_interface(&c->pools[i].backends[k].address,
						       remember_nic, nics);
}

static void collect_nics(const char *text, struct node_nics *nics)
{
	const struct hf_config *c = hf_load_sections(HF_DEFAULT_CONFIG, text, strlen(text), "");

	if (c && c->node.xdp_mode == HF_CONFIG_XDP_AUTO) {
		for (uint32_t i = 0; i < c->node.interface_count; i++)
			remember_nic(nics, c->node.interfaces[i]);
		if (!c->node.interface_count)
			collect_routed_nics(c, nics);
	}
	hf_config_free(c);
}

void hf_hook_warn(const char *config)
{
	struct node_nics nics = { .count = 0 };
	char drawback[HF_NIC_TEXT_SIZE];

	collect_nics(config, &nics);
	for (uint32_t i = 0; i < nics.count; i++)
		if (hf_nic_find_drawback(nics.name[i], nics.count > 1, drawback))
			return;
	for (uint32_t i = 0; i < nics.count; i++)
		hf_nic_warn_of_reset(nics.name[i]);
}

void hf_hook_show(const char *instance)
{
	struct hf_cluster *all = hf_gather_for_change(instance, HF_PART_FACTS, NULL);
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
