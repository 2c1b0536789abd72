// SPDX-License-Identifier: BSD-2-Clause
/* Validates the cluster's keys, name and seeds, and where other nodes and Prometheus find this
 * node. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/internal.h"

static int validate_key(const struct hf_yaml_node *root, const struct hf_config_cluster *cluster)
{
	if (cluster->key_file && cluster->insecure)
		return hf_config_fault(root, "cluster.insecure",
				       "true contradicts key_file; keep one of them");
	if (!cluster->key_file && !cluster->insecure)
		return hf_config_fault(root, "cluster",
				       "no key_file; add one, or `insecure: true` for a trial");
	return 0;
}

/* A host is a name or an address; an IPv6 address with a port stands in brackets. */
bool hf_config_parse_seed(const char *text, uint16_t port, struct hf_config_seed *seed)
{
	const char *rest;
	uint32_t number = port;
	struct hf_address address;
	size_t length;

	if (hf_address_parse(text, &address) == 0) {
		length = strlen(text);
		rest = text + length;
	} else if (text[0] == '[') {
		length = strcspn(++text, "]");
		rest = text[length] ? text + length + 1 : "?";
	} else {
		length = strcspn(text, ":");
		rest = text + length;
	}
	if (!length || length >= sizeof(seed->host))
		return false;
	snprintf(seed->host, sizeof(seed->host), "%.*s", (int)length, text);
	if (rest[0] == ':' && !hf_config_parse_number(rest + 1, &number))
		return false;
	seed->port = number;
	if ((rest[0] && rest[0] != ':') || number < 1 || number > 65535)
		return false;
	return hf_address_parse(seed->host, &address) == 0 || hf_config_host_is_valid(seed->host);
}

static int validate_seeds(const struct hf_yaml_node *root, struct hf_config_cluster *cluster)
{
	const struct hf_yaml_node *w;

	while ((w = hf_yaml_get_entry(root, "cluster.seeds", cluster->seed_count)))
		if (!hf_config_parse_seed(w->text, cluster->port,
					  &cluster->seeds[cluster->seed_count++]))
			return hf_config_fault(
				w, "",
				"\"%.80s\" is not a node; use a name or an address, and a port if "
				"it is not cluster.port: lb1.example.net, 192.0.2.1:7000, "
				"\"[2001:db8::1]:7000\"",
				w->text);
	return 0;
}

static int validate_tunnel_sources(const struct hf_yaml_node *root,
				   struct hf_config_cluster *cluster)
{
	const struct hf_yaml_node *w;

	while ((w = hf_yaml_get_entry(root, "cluster.tunnel_sources", cluster->source_count)))
		if (hf_prefix_parse(w->text, &cluster->sources[cluster->source_count++]) < 0)
			return hf_config_fault(w, "",
					       "\"%.80s\" is not a prefix, such as 198.51.100.0/24",
					       w->text);
	return 0;
}

static int validate_gossip_address(const struct hf_yaml_node *root, struct hf_address *address)
{
	const struct hf_yaml_node *w = hf_yaml_get(root, "node.gossip_address");

	if (!w || (hf_address_parse(w->text, address) == 0 && hf_address_is_routable(address)))
		return 0;
	return hf_config_fault(
		w, "", "\"%.80s\" is not an address at which other nodes can reach this one",
		w->text);
}

static int validate_metrics(const struct hf_yaml_node *root, struct hf_address *address)
{
	const char *text = hf_yaml_get_text(root, "metrics.address");

	if (hf_address_parse(text ? text : HF_CONFIG_METRICS_ADDRESS, address) == 0)
		return 0;
	return hf_config_fault(root, "metrics.address",
			       "\"%.80s\" is not an address to serve metrics at; use "
			       "127.0.0.1, or one that Prometheus reaches",
			       text);
}

int hf_config_validate_cluster(const struct hf_yaml_node *root, struct hf_config *config)
{
	struct hf_config_cluster *cluster = &config->cluster;

	if (validate_key(root, cluster) < 0 ||
	    validate_metrics(root, &config->metrics.address) < 0 ||
	    validate_seeds(root, cluster) < 0 || validate_tunnel_sources(root, cluster) < 0)
		return -EINVAL;
	return validate_gossip_address(root, &config->node.gossip_address);
}
