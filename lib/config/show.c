// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/show.h"

#include "lib/base/format.h"
#include <netinet/in.h>

static const char *show_source(const struct hf_prefix *source, char *text)
{
	if (!source->address.family)
		return "the route's";
	return hf_prefix_format(source, text);
}

static void show_node(FILE *out, const struct hf_config *config)
{
	const struct hf_config_node *node = &config->node;
	char text[HF_ADDRESS_TEXT];

	fprintf(out, "node %s: interfaces", node->name);
	for (uint32_t i = 0; i < node->interface_count; i++)
		fprintf(out, " %s", node->interfaces[i]);
	if (!node->interface_count)
		fprintf(out, " of the default routes");
	if (node->xdp_mode == HF_CONFIG_XDP_TC)
		fprintf(out, ", tc\n");
	else if (node->xdp_mode == HF_CONFIG_XDP_AUTO)
		fprintf(out, ", XDP native, or else tc\n");
	else
		fprintf(out, ", XDP %s\n",
			node->xdp_mode == HF_CONFIG_XDP_GENERIC ? "generic (slow)" : "native");
	fprintf(out, "  tunnels from IPv4 %s,", show_source(&node->source_ipv4, text));
	fprintf(out, " IPv6 %s\n", show_source(&node->source_ipv6, text));
}

static void show_limits(FILE *out, const struct hf_config *config)
{
	const struct hf_config_timeouts *t = &config->timeouts;
	uint64_t pins = hf_config_pin_capacity(config->flows);

	fprintf(out, "flow table: %u flows in %lu pins, %lu MB\n", config->flows,
		(unsigned long)pins, (unsigned long)(pins * HF_CONFIG_PIN_BYTES >> 20));
	fprintf(out,
		"timeouts: embryonic %u s, established %u s, closing %u s, new UDP %u s, UDP %u s, "
		"drain %u s%s\n",
		t->tcp_embryonic_ms / 1000, t->tcp_established_ms / 1000, t->tcp_closing_ms / 1000,
		t->udp_new_ms / 1000, t->udp_ms / 1000, t->drain_ms / 1000,
		t->drain_limit_ms ? "" : " (listed TCP connections: no limit)");
}

/* Leaves out the bytes of `send`, which may hold a password. */
static void show_exchange(FILE *out, const struct hf_config_check *check)
{
	char quote[64];

	if (check->tls)
		fprintf(out, "  checks use TLS, and accept any certificate\n");
	if (check->service)
		fprintf(out, "  checks ask about the gRPC service %s\n", check->service);
	if (check->type == HF_CONFIG_CHECK_TCP && check->send)
		fprintf(out, "  checks send %u byte%s\n", check->send_length,
			check->send_length == 1 ? "" : "s");
	if (check->type == HF_CONFIG_CHECK_TCP && check->expect)
		fprintf(out, "  checks expect %s\n",
			hf_text_quote(quote, sizeof(quote), check->expect, check->expect_length));
}

static void show_check(FILE *out, const struct hf_config_pool *pool)
{
	const struct hf_config_check *check = &pool->check;

	if (check->needs_lbhost)
		fprintf(out, "  a backend is down unless its lbhost answers through the tunnel\n");
	if (check->type == HF_CONFIG_CHECK_LBHOST)
		return;
	if (check->type == HF_CONFIG_CHECK_NONE) {
		fprintf(out, "  not checked: all backends count as up\n");
		return;
	}
	fprintf(out,
		"  checked by %s to port %u%s every %g s for %g s; down after %u failures, up "
		"after "
		"%u successes\n",
		hf_config_check_type_name(check->type), check->port,
		check->through == HF_CONFIG_THROUGH_TUNNEL  ? " of the VIP, through the tunnel,"
		: check->through == HF_CONFIG_THROUGH_LOCAL ? ", on each backend itself,"
							    : "",
		check->interval_ms / 1000.0, check->timeout_ms / 1000.0, check->fall, check->rise);
	show_exchange(out, check);
	if (pool->passive == HF_CONFIG_PASSIVE_DOWN || pool->passive == HF_CONFIG_PASSIVE_HALF)
		fprintf(out, "  also down while it does not answer clients%s\n",
			pool->passive == HF_CONFIG_PASSIVE_HALF ? ", up to half of the pool" : "");
	if (check->cert_file)
		fprintf(out, "  checks present the client certificate %s\n", check->cert_file);
	if (check->reads_weight)
		fprintf(out, "  backends report their weights in the answers\n");
	if (pool->role == HF_CONFIG_ROLE_PRIMARY)
		fprintf(out, "  only the primary is meant to pass, and only one backend serves\n");
	if (pool->role == HF_CONFIG_ROLE_REPLICA)
		fprintf(out, "  one backend, the primary, is meant to fail\n");
	if (pool->fails_closed)
		fprintf(out, "  does not fail open: while no backend is up, none serves\n");
	if (pool->on_down == HF_CONFIG_ON_DOWN_RESET)
		fprintf(out, "  connections of a backend that goes down are reset\n");
	if (hf_config_pool_fails_over(pool))
		fprintf(out, "  fails over from a silent backend after %g s\n",
			pool->failover_delay_ms / 1000.0);
}

static void show_listed(FILE *out, const struct hf_config_backend *backend)
{
	char text[HF_ADDRESS_TEXT];

	fprintf(out, "  %-20s %-39s weight %u%s%s%s", backend->name,
		hf_address_format(&backend->address, text), backend->weight,
		backend->is_backup ? ", backup" : "", backend->is_unchecked ? ", not checked" : "",
		backend->is_drained ? ", drained" : "");
	if (backend->encapsulation != HF_CONFIG_AS_POOL)
		fprintf(out, ", encapsulation %s",
			hf_config_encapsulation_name(backend->encapsulation));
	fputc('\n', out);
}

static void show_pool(FILE *out, const struct hf_config_pool *pool)
{
	fprintf(out, "pool %s: %s", pool->name, hf_config_encapsulation_name(pool->encapsulation));
	if (pool->encapsulation == HF_CONFIG_GUE)
		fprintf(out, " to port %u", pool->gue_port);
	fprintf(out, ", %s last chance", pool->last_chance ? "with" : "without");
	fprintf(out, ", %u backends, %u slots%s\n", pool->backend_count, pool->table_size,
		pool->no_backend == HF_CONFIG_DROP ? ", drops packets when none is usable" : "");
	if (!pool->settles)
		fprintf(out, "  does not settle: each flow gets a pin\n");
	if (pool->client_ipv4_bits)
		fprintf(out,
			"  a client's connections go to one backend, by %u bits of IPv4 addresses, "
			"and %u of IPv6\n",
			pool->client_ipv4_bits, pool->client_ipv6_bits);
	if (hf_config_client_timeout_ms(pool))
		fprintf(out, "  a client keeps its backend until it has been idle for %u s\n",
			pool->affinity_timeout_ms / 1000);
	if (pool->balance)
		fprintf(out, "  weights follow the backends' %s\n",
			pool->balance == HF_CONFIG_BALANCE_CPU ? "processor use"
							       : "open connections");
	show_check(out, pool);
	for (uint32_t i = 0; i < pool->quic_count; i++)
		fprintf(out,
			"  QUIC connection IDs of rotation %u: %u bytes name the backend, %u are a "
			"nonce%s%s\n",
			pool->quic[i].rotation, pool->quic[i].server_id_length,
			pool->quic[i].nonce_length, pool->quic[i].key_file ? ", key in " : "",
			pool->quic[i].key_file ? pool->quic[i].key_file : "");
	if (pool->cookie_bits)
		fprintf(out, "  TCP timestamps name the backend by %u bits, key in %s\n",
			pool->cookie_bits, pool->cookie_key_file);
	if (hf_config_has_discovery(&pool->discover))
		fprintf(out, "  and backends by %s\n",
			pool->discover.file ? pool->discover.file : pool->discover.dns);
	for (uint32_t i = 0; i < pool->backend_count; i++)
		show_listed(out, &pool->backends[i]);
}

static void print_client_rule(FILE *out, const char *verb, const struct hf_client_rule *rule)
{
	if (rule->text_count)
		fprintf(out, "  %s clients in %s%s\n", verb, rule->texts[0],
			rule->text_count > 1 ? HF_FORMAT(" and %u more", rule->text_count - 1)
					     : "");
	if (rule->file)
		fprintf(out, "  %s clients listed in %s\n", verb, rule->file);
}

static void print_service(FILE *out, const struct hf_config *config,
			  const struct hf_config_service *service)
{
	char vips[HF_ADDRESS_TEXT], ports[HF_PORTS_TEXT], protocol[HF_PROTOCOL_TEXT];

	fprintf(out, "service %s %s port %s -> pool %s%s%s\n",
		hf_protocol_format(service->protocol, protocol),
		hf_vips_format(&service->vips, vips),
		hf_ports_format(service->port, service->last_port, ports),
		config->pools[service->pool].name, service->mptcp ? ", with MPTCP" : "",
		!service->stateless ? ""
		: service->protocol == IPPROTO_TCP
			? ", stateless: connections break when the pool changes"
			: ", stateless");
	if (service->vip_nodes)
		fprintf(out, "  announced by %u nodes\n", service->vip_nodes);
	print_client_rule(out, "allows", &service->allow);
	print_client_rule(out, "denies", &service->deny);
}

void hf_show_config(FILE *out, const char *path, const struct hf_config *config)
{
	fprintf(out, "%s: good\n", path);
	fprintf(out, "cluster: %s%s\n", config->cluster.insecure ? "INSECURE, no key" : "key in ",
		config->cluster.insecure ? "" : config->cluster.key_file);
	show_node(out, config);
	if (config->by_arp)
		fprintf(out, "VIPs on this node's subnets are announced by ARP\n");
	if (config->announces && config->bgp.steady.next_hops)
		fprintf(out, "routers reach VIPs by %u next hops\n", config->bgp.steady.next_hops);
	show_limits(out, config);
	for (uint32_t i = 0; i < config->pool_count; i++)
		show_pool(out, &config->pools[i]);
	for (uint32_t i = 0; i < config->service_count; i++)
		print_service(out, config, &config->services[i]);
}
