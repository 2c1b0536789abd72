// SPDX-License-Identifier: BSD-2-Clause
/*
 * Checks what no schema can: ranges, addresses, names that refer to each other, duplicates. It
 * reports the first fault, with the line of its value.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/config/internal.h"

/* In ms. With less, a live flow might look idle for two passes of the sweeper. The most is a
 * week. */
#define TIMEOUT_MIN 4000
#define TIMEOUT_MAX (7 * 86400000)

static int check_node_name(struct hf_config_checker *c)
{
	const char *written = c->written->node.name;
	struct hf_config_node *node = &c->config->node;

	if (written) {
		if (hf_config_name(c, written, "node.name") < 0)
			return -EINVAL;
		snprintf(node->name, sizeof(node->name), "%s", written);
		return 0;
	}
	if (gethostname(node->name, sizeof(node->name) - 1) < 0 ||
	    !hf_config_name_is_good(node->name))
		return hf_config_fault(c, "node.name",
				       "missing, and the host name is not valid as a node's name");
	return 0;
}

static int check_interfaces(struct hf_config_checker *c)
{
	struct hf_config_node *node = &c->config->node;

	node->interfaces = c->written->node.interfaces;
	node->interface_count = c->written->node.interface_count;
	for (uint32_t i = 0; i < node->interface_count; i++)
		if (strlen(node->interfaces[i]) > 15 || strpbrk(node->interfaces[i], "/: \t"))
			return hf_config_fault(c, hf_config_path("node.interfaces[%u]", i),
					       "\"%.40s\" can't be an interface's name",
					       node->interfaces[i]);
	return 0;
}

static int check_source(struct hf_config_checker *c, const char *path, const char *text)
{
	struct hf_config_node *node = &c->config->node;
	struct hf_prefix prefix, *kept;

	if (hf_prefix_parse(text, &prefix) < 0 || !hf_address_is_routable(&prefix.address))
		return hf_config_fault(c, path,
				       "\"%.80s\" is not an address or prefix of this node", text);
	if (!hf_prefix_is_exact(text, &prefix))
		return hf_config_fault(c, path,
				       "\"%.80s\" has bits beyond its length; write the address "
				       "alone, or the prefix that is routed to this node",
				       text);
	kept = prefix.address.family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	if (kept->address.family)
		return hf_config_fault(c, path, "a second IPv%u address; use one for each family",
				       prefix.address.family);
	*kept = prefix;
	return 0;
}

static int check_node(struct hf_config_checker *c)
{
	const struct written_node *written = &c->written->node;

	c->config->node.xdp_mode = written->xdp_mode;
	c->config->node.sets_up = written->set_up;
	if (check_node_name(c) < 0 || check_interfaces(c) < 0)
		return -EINVAL;
	for (uint32_t i = 0; i < written->address_count; i++)
		if (check_source(c, hf_config_path("node.addresses[%u]", i),
				 written->addresses[i]) < 0)
			return -EINVAL;
	return 0;
}

static int check_timeouts(struct hf_config_checker *c)
{
	const struct written_timeouts *w = &c->written->timeouts;
	struct hf_config_timeouts *t = &c->config->timeouts;
	const struct {
		const char *path;
		const char *written;
		uint32_t otherwise;
		uint32_t *ms;
	} rows[] = {
		{ "timeouts.tcp_embryonic", w->tcp_embryonic, 60000, &t->tcp_embryonic_ms },
		{ "timeouts.tcp_established", w->tcp_established, 7200000, &t->tcp_established_ms },
		{ "timeouts.tcp_closing", w->tcp_closing, 60000, &t->tcp_closing_ms },
		{ "timeouts.udp_new", w->udp_new, 30000, &t->udp_new_ms },
		{ "timeouts.udp", w->udp, 120000, &t->udp_ms },
		{ "timeouts.drain", w->drain, 3600000, &t->drain_ms },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		if (hf_config_whole_seconds(c, rows[i].written, rows[i].otherwise, TIMEOUT_MIN,
					    TIMEOUT_MAX, rows[i].path, rows[i].ms) < 0)
			return -EINVAL;
	return 0;
}

int hf_config_check(struct hf_config_checker *c)
{
	if (hf_config_check_cluster(c) < 0 || check_node(c) < 0 || check_timeouts(c) < 0)
		return -EINVAL;
	if (hf_config_number(c, c->written->tables.flows, HF_CONFIG_FLOWS_DEFAULT,
			     HF_CONFIG_FLOWS_MIN, HF_CONFIG_FLOWS_MAX, "tables.flows",
			     &c->config->flows) < 0)
		return -EINVAL;
	if (hf_config_check_pools(c) < 0 || hf_config_check_services(c) < 0)
		return -EINVAL;
	for (uint32_t i = 0; i < c->config->pool_count; i++)
		if (hf_config_check_discover(c, i) < 0 || hf_config_check_health(c, i) < 0)
			return -EINVAL;
	return hf_config_check_bgp(c);
}
