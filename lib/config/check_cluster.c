// SPDX-License-Identifier: BSD-2-Clause
/* The cluster: its keys and name, the nodes to ask first, and where other nodes and Prometheus find
 * this one. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/internal.h"

static int check_key(struct hf_config_checker *c)
{
	struct hf_config_cluster *cluster = &c->config->cluster;

	cluster->key_file = c->written->cluster.key_file;
	cluster->insecure = c->written->cluster.insecure;
	if (cluster->key_file && cluster->insecure)
		return hf_config_fault(c, "cluster.insecure",
				       "true contradicts key_file; keep one of them");
	if (!cluster->key_file && !cluster->insecure)
		return hf_config_fault(c, "cluster",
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
	return hf_address_parse(seed->host, &address) == 0 || hf_config_host_is_good(seed->host);
}

static int check_seeds(struct hf_config_checker *c)
{
	const struct written_cluster *written = &c->written->cluster;
	struct hf_config_cluster *cluster = &c->config->cluster;

	for (uint32_t i = 0; i < written->seed_count; i++)
		if (!hf_config_parse_seed(written->seeds[i], cluster->port, &cluster->seeds[i]))
			return hf_config_fault(
				c, hf_config_path("cluster.seeds[%u]", i),
				"\"%.80s\" is not a node; use a name or an address, and a port if "
				"it is not cluster.port: lb1.example.net, 192.0.2.1:7000, "
				"\"[2001:db8::1]:7000\"",
				written->seeds[i]);
	cluster->seed_count = written->seed_count;
	return 0;
}

static int check_tunnel_sources(struct hf_config_checker *c)
{
	const struct written_cluster *written = &c->written->cluster;
	struct hf_config_cluster *cluster = &c->config->cluster;

	for (uint32_t i = 0; i < written->source_count; i++)
		if (hf_prefix_parse(written->tunnel_sources[i], &cluster->sources[i]) < 0)
			return hf_config_fault(c, hf_config_path("cluster.tunnel_sources[%u]", i),
					       "\"%.80s\" is not a prefix, such as 198.51.100.0/24",
					       written->tunnel_sources[i]);
	cluster->source_count = written->source_count;
	return 0;
}

static int check_gossip_address(struct hf_config_checker *c)
{
	struct hf_config_node *node = &c->config->node;
	const char *text = c->written->node.gossip_address;

	if (!text)
		return 0;
	if (hf_address_parse(text, &node->gossip_address) < 0 ||
	    !hf_address_is_routable(&node->gossip_address))
		return hf_config_fault(c, "node.gossip_address",
				       "\"%.80s\" is not an address at which other nodes can reach "
				       "this one",
				       text);
	return 0;
}

static int check_metrics(struct hf_config_checker *c)
{
	const struct written_metrics *written = &c->written->metrics;
	struct hf_config_metrics *metrics = &c->config->metrics;
	const char *address = written->address ? written->address : HF_CONFIG_METRICS_ADDRESS;

	if (hf_address_parse(address, &metrics->address) < 0)
		return hf_config_fault(c, "metrics.address",
				       "\"%.80s\" is not an address to serve metrics at; use "
				       "127.0.0.1, or one that Prometheus reaches",
				       address);
	return hf_config_number(c, written->port, HF_CONFIG_METRICS_PORT, 0, 65533, "metrics.port",
				&metrics->port);
}

int hf_config_check_cluster(struct hf_config_checker *c)
{
	const struct written_cluster *written = &c->written->cluster;
	struct hf_config_cluster *cluster = &c->config->cluster;
	uint32_t port;

	if (check_key(c) < 0)
		return -EINVAL;
	cluster->name = written->name ? written->name : HF_CONFIG_CLUSTER_DEFAULT;
	if (hf_config_name(c, cluster->name, "cluster.name") < 0)
		return -EINVAL;
	if (hf_config_number(c, written->port, HF_CONFIG_GOSSIP_PORT, 1, 65535, "cluster.port",
			     &port) < 0)
		return -EINVAL;
	cluster->port = port;
	if (hf_config_number(c, written->owners, 2, 1, 3, "cluster.owners", &cluster->owners) < 0)
		return -EINVAL;
	if (hf_config_number(c, c->written->node.weight, HF_CONFIG_WEIGHT_DEFAULT, 1, 65535,
			     "node.weight", &c->config->node.weight) < 0)
		return -EINVAL;
	if (check_metrics(c) < 0 || check_seeds(c) < 0 || check_tunnel_sources(c) < 0)
		return -EINVAL;
	return check_gossip_address(c);
}
