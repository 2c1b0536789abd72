// SPDX-License-Identifier: BSD-2-Clause
/* Validates how VIPs are announced, and by how many nodes. */
#include <errno.h>
#include <net/if.h>
#include <string.h>

#include "lib/config/internal.h"

#define SUFFIX ".conf"

/* Checks a path that will be written into BIRD's configuration, between quotes. */
static int validate_path(const struct hf_yaml_node *w, const char *key, const char *path)
{
	if (path[0] == '/' && !strpbrk(path, "\"\n*?[") && strlen(path) < 100)
		return 0;
	return hf_config_fault(w, key,
			       "\"%.80s\" is not a full path of less than 100 characters without "
			       "quotes and wildcards",
			       path);
}

static int validate_bird(const struct hf_yaml_node *w, const struct hf_config_bgp *bgp)
{
	const char *suffix = strrchr(bgp->include, '.');

	for (uint32_t i = 0; i < bgp->peer_count; i++)
		if (!hf_config_name_is_valid(bgp->peers[i]))
			return hf_config_fault(
				hf_yaml_get_entry(w, "peers", i), "",
				"\"%.80s\" is not the name of a session in BIRD; `birdc "
				"show protocols` lists them",
				bgp->peers[i]);
	if (!hf_config_name_is_valid(bgp->device) || strlen(bgp->device) >= IF_NAMESIZE)
		return hf_config_fault(w, "device",
				       "\"%.80s\" is not a name for a network device; use 1 to %d "
				       "letters, digits, '.', '_' or '-'",
				       bgp->device, IF_NAMESIZE - 1);
	if (validate_path(w, "bird_socket", bgp->bird_socket) < 0 ||
	    validate_path(w, "include", bgp->include) < 0)
		return -EINVAL;
	if (suffix && strcmp(suffix, SUFFIX) == 0)
		return 0;
	return hf_config_fault(
		w, "include", "\"%.80s\" does not end with " SUFFIX ", and BIRD includes what does",
		bgp->include);
}

/* Reads vip_nodes, the number of nodes that announce a VIP; *nodes becomes 0 for "all". 1 is not
 * allowed: if that node died, nobody would announce the VIP until the others noticed. */
static int validate_vip_nodes(const struct hf_yaml_node *w, uint32_t fallback, uint32_t *nodes)
{
	const char *written = hf_yaml_get_text(w, "vip_nodes");

	*nodes = written ? 0 : fallback;
	if (!written || strcmp(written, "all") == 0)
		return 0;
	if (hf_config_parse_number(written, nodes) && *nodes >= 2 &&
	    *nodes <= HF_CONFIG_VIP_NODES_MAX)
		return 0;
	return hf_config_fault(w, "vip_nodes",
			       "%.40s is not a number of nodes; use 2 to %d, or all", written,
			       HF_CONFIG_VIP_NODES_MAX);
}

int hf_config_validate_bgp(const struct hf_yaml_node *root, struct hf_config *config)
{
	const struct hf_yaml_node *w = hf_yaml_get(root, "bgp");
	struct hf_config_bgp *bgp = &config->bgp;

	if (validate_vip_nodes(w, 0, &bgp->vip_nodes) < 0)
		return -EINVAL;
	for (uint32_t i = 0; i < config->service_count; i++)
		if (validate_vip_nodes(hf_yaml_get_entry(root, "services", i), bgp->vip_nodes,
				       &config->services[i].vip_nodes) < 0)
			return -EINVAL;
	if (hf_config_validate_l2(root, config) < 0)
		return -EINVAL;
	if (w)
		return validate_bird(w, bgp);
	if (config->announces) {
		bgp->lease_time_ms = HF_CONFIG_LEASE_DEFAULT;
		bgp->sync_timeout_ms = HF_CONFIG_SYNC_DEFAULT;
		bgp->hold_down_ms = HF_CONFIG_HOLD_DEFAULT;
		bgp->drain_time_ms = HF_CONFIG_DRAIN_DEFAULT;
	}
	return 0;
}
