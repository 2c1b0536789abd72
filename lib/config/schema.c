// SPDX-License-Identifier: BSD-2-Clause
/* The keys of the configuration file and their nesting. Numbers are read as texts: check.c and its
 * neighbours check them, and all ranges. */
#include "lib/config/schema.h"

#include "lib/config/written.h"

/* Members have the names of their keys. */
#define AT(section, key) offsetof(struct written_##section, key)
#define KEY(type, section, key, ...)                                                     \
	{                                                                                \
		.name = #key, .kind = HF_KEY_##type, .at = AT(section, key), __VA_ARGS__ \
	}
#define REQUIRED .is_required = true

static const struct hf_config_word affinities[] = {
	{ "flow", WRITTEN_FLOW },
	{ "client", WRITTEN_CLIENT },
	{ NULL, 0 },
};

static const struct hf_config_word cookies[] = {
	{ "none", WRITTEN_NO_COOKIE },
	{ "timestamps", WRITTEN_TIMESTAMPS },
	{ NULL, 0 },
};

static const struct hf_config_word encapsulations[] = {
	{ "ipip", HF_CONFIG_IPIP },
	{ "gue", HF_CONFIG_GUE },
	{ NULL, 0 },
};

static const struct hf_config_word refusals[] = {
	{ "reject", HF_CONFIG_REJECT },
	{ "drop", HF_CONFIG_DROP },
	{ NULL, 0 },
};

static const struct hf_config_word on_down[] = {
	{ "keep", HF_CONFIG_ON_DOWN_KEEP },
	{ "reset", HF_CONFIG_ON_DOWN_RESET },
	{ NULL, 0 },
};

static const struct hf_config_word passives[] = {
	{ "off", HF_CONFIG_PASSIVE_OFF },
	{ "report", HF_CONFIG_PASSIVE_REPORT },
	{ "down", HF_CONFIG_PASSIVE_DOWN },
	{ NULL, 0 },
};

static const struct hf_config_word xdp_modes[] = {
	{ "native", HF_CONFIG_XDP_NATIVE },
	{ "generic", HF_CONFIG_XDP_GENERIC },
	{ NULL, 0 },
};

static const struct hf_config_word booleans[] = {
	{ "true", true },
	{ "false", false },
	{ NULL, 0 },
};

/* For keys whose default is not "false". */
static const struct hf_config_word choices[] = {
	{ "true", WRITTEN_TRUE },
	{ "false", WRITTEN_FALSE },
	{ NULL, 0 },
};

static const struct hf_config_word check_types[] = {
	{ "tcp", HF_CONFIG_CHECK_TCP },
	{ "http", HF_CONFIG_CHECK_HTTP },
	{ "https", HF_CONFIG_CHECK_HTTPS },
	{ "udp", HF_CONFIG_CHECK_UDP },
	{ "dns", HF_CONFIG_CHECK_DNS },
	{ "command", HF_CONFIG_CHECK_COMMAND },
	{ NULL, 0 },
};

static const struct hf_config_word ways_through[] = {
	{ "address", WRITTEN_ADDRESS },
	{ "tunnel", WRITTEN_TUNNEL },
	{ NULL, 0 },
};

static const struct hf_config_word dns_types[] = {
	{ "address", HF_CONFIG_DNS_ADDRESS },
	{ "srv", HF_CONFIG_DNS_SRV },
	{ NULL, 0 },
};

static const struct hf_config_key discover_keys[] = {
	KEY(TEXT, discover, file),
	KEY(TEXT, discover, dns),
	KEY(WORD, discover, type, .words = dns_types),
	KEY(TEXT, discover, server),
	{ .name = NULL },
};

static const struct hf_config_key check_keys[] = {
	KEY(WORD, check, type, REQUIRED, .words = check_types),
	KEY(WORD, check, through, .words = ways_through),
	KEY(TEXT, check, interval),
	KEY(TEXT, check, timeout),
	KEY(TEXT, check, fall),
	KEY(TEXT, check, rise),
	KEY(TEXT, check, port),
	KEY(TEXT, check, path),
	KEY(TEXT, check, host),
	KEY(TEXT, check, status),
	KEY(TEXT, check, body),
	KEY(WORD, check, reported_weight, .words = choices),
	KEY(BYTES, check, send, .count_at = AT(check, send_length)),
	KEY(BYTES, check, expect, .count_at = AT(check, expect_length)),
	KEY(TEXT, check, query),
	KEY(TEXTS, check, command, .count_at = AT(check, command_count), .most = 64),
	{ .name = NULL },
};

static const struct hf_config_key quic_keys[] = {
	KEY(TEXT, quic, rotation),
	KEY(TEXT, quic, server_id_length),
	KEY(TEXT, quic, nonce_length),
	KEY(TEXT, quic, key_file),
	{ .name = NULL },
};

static const struct hf_config_key backend_keys[] = {
	KEY(TEXT, backend, name, REQUIRED),
	KEY(TEXT, backend, address, REQUIRED),
	KEY(TEXT, backend, port),
	KEY(TEXT, backend, weight),
	KEY(TEXT, backend, server_id),
	KEY(TEXT, backend, cookie_id),
	KEY(WORD, backend, backup, .words = booleans),
	KEY(WORD, backend, check, .words = choices),
	{ .name = NULL },
};

static const struct hf_config_key pool_keys[] = {
	KEY(TEXT, pool, name, REQUIRED),
	KEY(WORD, pool, encapsulation, .words = encapsulations),
	KEY(TEXT, pool, gue_port),
	KEY(TEXT, pool, table_size),
	KEY(WORD, pool, affinity, .words = affinities),
	KEY(TEXT, pool, affinity_ipv4),
	KEY(TEXT, pool, affinity_ipv6),
	KEY(TEXT, pool, min_backends),
	KEY(WORD, pool, last_chance, .words = choices),
	KEY(WORD, pool, settle, .words = choices),
	KEY(WORD, pool, no_backend, .words = refusals),
	KEY(TEXT, pool, slow_start),
	KEY(TEXT, pool, panic_threshold),
	KEY(WORD, pool, fail_open, .words = choices),
	KEY(WORD, pool, on_down, .words = on_down),
	KEY(WORD, pool, passive, .words = passives),
	{ .name = "quic_lb",
	  .kind = HF_KEY_LIST,
	  .at = AT(pool, quic),
	  .count_at = AT(pool, quic_count),
	  .keys = quic_keys,
	  .size = sizeof(struct written_quic),
	  .most = HF_CONFIG_QUIC_MAX },
	KEY(WORD, pool, cookie, .words = cookies),
	KEY(TEXT, pool, cookie_key_file),
	KEY(TEXT, pool, cookie_bits),
	KEY(SECTION, pool, check, .keys = check_keys),
	KEY(SECTION, pool, discover, .keys = discover_keys),
	KEY(LIST, pool, backends, .count_at = AT(pool, backend_count), .keys = backend_keys,
	    .size = sizeof(struct written_backend), .most = HF_CONFIG_BACKENDS_MAX),
	{ .name = NULL },
};

static const struct hf_config_key service_keys[] = {
	KEY(TEXT, service, address, REQUIRED),
	KEY(TEXT, service, port),
	KEY(TEXT, service, protocol, REQUIRED),
	KEY(TEXT, service, pool, REQUIRED),
	KEY(WORD, service, stateless, .words = booleans),
	KEY(WORD, service, mptcp, .words = booleans),
	KEY(TEXT, service, vip_nodes),
	{ .name = NULL },
};

static const struct hf_config_key node_keys[] = {
	KEY(TEXT, node, name),
	KEY(TEXTS, node, interfaces, .count_at = AT(node, interface_count), .most = 64),
	KEY(WORD, node, xdp_mode, .words = xdp_modes),
	KEY(TEXTS, node, addresses, .count_at = AT(node, address_count), .most = 2),
	KEY(TEXT, node, gossip_address),
	KEY(TEXT, node, weight),
	KEY(WORD, node, set_up, .words = booleans),
	{ .name = NULL },
};

static const struct hf_config_key cluster_keys[] = {
	KEY(TEXT, cluster, name),
	KEY(TEXT, cluster, port),
	KEY(TEXT, cluster, owners),
	KEY(TEXTS, cluster, seeds, .count_at = AT(cluster, seed_count),
	    .most = HF_CONFIG_SEEDS_MAX),
	KEY(TEXTS, cluster, tunnel_sources, .count_at = AT(cluster, source_count),
	    .most = HF_CONFIG_SOURCES_MAX),
	KEY(TEXT, cluster, key_file),
	KEY(WORD, cluster, insecure, .words = booleans),
	{ .name = NULL },
};

static const struct hf_config_key tables_keys[] = {
	KEY(TEXT, tables, flows),
	{ .name = NULL },
};

static const struct hf_config_key timeouts_keys[] = {
	KEY(TEXT, timeouts, tcp_embryonic),
	KEY(TEXT, timeouts, tcp_established),
	KEY(TEXT, timeouts, tcp_closing),
	KEY(TEXT, timeouts, udp_new),
	KEY(TEXT, timeouts, udp),
	KEY(TEXT, timeouts, drain),
	{ .name = NULL },
};

static const struct hf_config_word on_all_down[] = {
	{ "announce", HF_CONFIG_ON_ALL_DOWN_ANNOUNCE },
	{ "withdraw", HF_CONFIG_ON_ALL_DOWN_WITHDRAW },
	{ NULL, 0 },
};

static const struct hf_config_key steady_keys[] = {
	KEY(TEXT, steady, next_hops, REQUIRED),
	KEY(TEXT, steady, prefix),
	KEY(TEXT, steady, prefix_ipv6),
	{ .name = NULL },
};

static const struct hf_config_key announce_keys[] = {
	KEY(WORD, announce, arp, .words = booleans),
	KEY(SECTION, announce, steady, .keys = steady_keys),
	{ .name = NULL },
};

static const struct hf_config_key bgp_keys[] = {
	KEY(TEXT, bgp, local_as, REQUIRED),
	KEY(TEXTS, bgp, peers, .count_at = AT(bgp, peer_count), .most = HF_CONFIG_PEERS_MAX),
	KEY(TEXT, bgp, bird_socket),
	KEY(TEXT, bgp, include),
	KEY(TEXT, bgp, device),
	KEY(TEXT, bgp, lease_time),
	KEY(TEXT, bgp, sync_timeout),
	KEY(TEXT, bgp, hold_down),
	KEY(TEXT, bgp, drain_time),
	KEY(TEXT, bgp, drain_prepend),
	KEY(TEXT, bgp, drain_med),
	KEY(TEXT, bgp, vip_nodes),
	KEY(WORD, bgp, on_all_down, .words = on_all_down),
	KEY(WORD, bgp, ucmp, .words = choices),
	KEY(SECTION, bgp, steady, .keys = steady_keys),
	{ .name = NULL },
};

static const struct hf_config_key metrics_keys[] = {
	KEY(TEXT, metrics, address),
	KEY(TEXT, metrics, port),
	{ .name = NULL },
};

const struct hf_config_key hf_config_keys[] = {
	KEY(SECTION, config, cluster, REQUIRED, .keys = cluster_keys),
	KEY(SECTION, config, node, .keys = node_keys),
	KEY(SECTION, config, tables, .keys = tables_keys),
	KEY(SECTION, config, timeouts, .keys = timeouts_keys),
	KEY(SECTION, config, announce, .keys = announce_keys),
	KEY(SECTION, config, bgp, .keys = bgp_keys),
	KEY(SECTION, config, metrics, .keys = metrics_keys),
	KEY(LIST, config, services, REQUIRED, .count_at = AT(config, service_count),
	    .keys = service_keys, .size = sizeof(struct written_service),
	    .most = HF_CONFIG_SERVICES_MAX),
	KEY(LIST, config, pools, REQUIRED, .count_at = AT(config, pool_count), .keys = pool_keys,
	    .size = sizeof(struct written_pool), .most = HF_CONFIG_POOLS_MAX),
	{ .name = NULL },
};
