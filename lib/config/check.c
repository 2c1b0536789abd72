// SPDX-License-Identifier: BSD-2-Clause
/*
 * Checks what no schema can: addresses, names that refer to each other, duplicates. It
 * reports the first fault, with the line of its value.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/config/internal.h"

static int check_node_name(const struct hf_yaml_node *root, struct hf_config_node *node)
{
	const char *written = hf_yaml_get_text(root, "node.name");

	if (written)
		snprintf(node->name, sizeof(node->name), "%s", written);
	else if (gethostname(node->name, sizeof(node->name) - 1) < 0 ||
		 !hf_config_name_is_valid(node->name))
		return hf_config_fault(root, "node.name",
				       "missing, and the host name is not valid as a node's name");
	return 0;
}

static int check_source(const struct hf_yaml_node *w, struct hf_config_node *node)
{
	struct hf_prefix prefix, *kept;

	if (hf_prefix_parse(w->text, &prefix) < 0 || !hf_address_is_routable(&prefix.address))
		return hf_config_fault(w, "", "\"%.80s\" is not an address or prefix of this node",
				       w->text);
	if (!hf_prefix_is_exact(w->text, &prefix))
		return hf_config_fault(w, "",
				       "\"%.80s\" has bits beyond its length; write the address "
				       "alone, or the prefix that is routed to this node",
				       w->text);
	kept = prefix.address.family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	if (kept->address.family)
		return hf_config_fault(w, "", "a second IPv%u address; use one for each family",
				       prefix.address.family);
	*kept = prefix;
	return 0;
}

static int check_node(const struct hf_yaml_node *root, struct hf_config_node *node)
{
	const struct hf_yaml_node *w;

	if (check_node_name(root, node) < 0)
		return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "node.interfaces", i)); i++)
		if (strlen(w->text) > 15 || strpbrk(w->text, "/: \t"))
			return hf_config_fault(w, "", "\"%.40s\" can't be an interface's name",
					       w->text);
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "node.addresses", i)); i++)
		if (check_source(w, node) < 0)
			return -EINVAL;
	return 0;
}

int hf_config_check(const struct hf_yaml_node *root, struct hf_config *config)
{
	const struct hf_yaml_node *w;

	if (hf_config_check_cluster(root, config) < 0 || check_node(root, &config->node) < 0)
		return -EINVAL;
	if (hf_config_check_pools(root, config) < 0 || hf_config_check_services(root, config) < 0)
		return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "pools", i)); i++)
		if (hf_config_check_discover(w, &config->pools[i]) < 0 ||
		    hf_config_check_health(w, config, i) < 0)
			return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "service_files", i)); i++)
		if (w->text[0] != '/')
			return hf_config_fault(w, "", "\"%.80s\" is not a full path", w->text);
	if (hf_config_check_files(root, config) < 0)
		return -EINVAL;
	return hf_config_check_bgp(root, config) ?: hf_config_check_routes(root, config);
}
