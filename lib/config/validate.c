// SPDX-License-Identifier: BSD-2-Clause
/*
 * Validates what no schema can: addresses, names that refer to each other, duplicates. It reports
 * the first fault, with the line of its value.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/config/internal.h"

#define DEFAULT_DRAIN_MS 3600000

static int validate_node_name(const struct hf_yaml_node *root, struct hf_config_node *node)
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

static int validate_source(const struct hf_yaml_node *w, struct hf_config_node *node)
{
	struct hf_prefix prefix, *source;

	if (hf_prefix_parse(w->text, &prefix) < 0 || !hf_address_is_routable(&prefix.address))
		return hf_config_fault(w, "", "\"%.80s\" is not an address or prefix of this node",
				       w->text);
	if (!hf_prefix_is_exact(w->text, &prefix))
		return hf_config_fault(w, "",
				       "\"%.80s\" has bits beyond its length; write the address "
				       "alone, or the prefix that is routed to this node",
				       w->text);
	source = prefix.address.family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	if (source->address.family)
		return hf_config_fault(w, "", "a second IPv%u address; use one for each family",
				       prefix.address.family);
	*source = prefix;
	return 0;
}

static int validate_node(const struct hf_yaml_node *root, struct hf_config_node *node)
{
	const struct hf_yaml_node *w;

	if (validate_node_name(root, node) < 0)
		return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "node.interfaces", i)); i++)
		if (strlen(w->text) > 15 || strpbrk(w->text, "/: \t"))
			return hf_config_fault(w, "", "\"%.40s\" can't be an interface's name",
					       w->text);
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "node.addresses", i)); i++)
		if (validate_source(w, node) < 0)
			return -EINVAL;
	return 0;
}

int hf_config_validate(const struct hf_yaml_node *root, struct hf_config *config)
{
	const struct hf_yaml_node *w;

	config->timeouts.drain_ms = config->timeouts.drain_limit_ms ?: DEFAULT_DRAIN_MS;
	if (hf_config_validate_cluster(root, config) < 0 || validate_node(root, &config->node) < 0)
		return -EINVAL;
	if (hf_config_validate_pools(root, config) < 0 ||
	    hf_config_validate_services(root, config) < 0)
		return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "pools", i)); i++)
		if (hf_config_validate_discover(w, &config->pools[i]) < 0 ||
		    hf_config_validate_health(w, config, i) < 0)
			return -EINVAL;
	for (uint32_t i = 0; (w = hf_yaml_get_entry(root, "service_files", i)); i++)
		if (w->text[0] != '/')
			return hf_config_fault(w, "", "\"%.80s\" is not a full path", w->text);
	if (hf_config_validate_files(root, config) < 0)
		return -EINVAL;
	return hf_config_validate_bgp(root, config) ?: hf_config_validate_routes(root, config);
}
