// SPDX-License-Identifier: BSD-2-Clause
/* The keys of the configuration file: their nesting, members, defaults and ranges, and whether they
 * count in the digest. Rules that involve several keys are in validate.c and its neighbours. */
#include "lib/config/schema.h"

#include <arpa/nameser.h>

#include "lib/cluster/maglev.h"
#include "lib/config/config.h"
#include "lib/packet/base.h"
#include "lib/packet/cookie.h"

/* Shorthands for the kinds of keys. NUMBER, TIME and SECONDS take the default, the lowest and the
 * highest value. */
#define TEXT	       .kind = HF_KEY_TEXT
#define NAME	       .kind = HF_KEY_NAME
#define PARSED	       .kind = HF_KEY_PARSED
#define BYTES	       .kind = HF_KEY_BYTES
#define WORD(list)     .kind = HF_KEY_WORD, .words = (list)
#define WORDS(...)     WORD(((const struct hf_config_word[]){ __VA_ARGS__, { NULL, 0 } }))
#define RANGE(a, b, c) .default_value = (a), .lowest = (b), .highest = (c)
#define NUMBER(...)    .kind = HF_KEY_NUMBER, RANGE(__VA_ARGS__)
#define TIME(...)      .kind = HF_KEY_TIME, RANGE(__VA_ARGS__)
#define SECONDS(...)   .kind = HF_KEY_SECONDS, RANGE(__VA_ARGS__)
#define TEXTS(max)     .kind = HF_KEY_TEXTS, .highest = (max)
#define SECTION(list)  .kind = HF_KEY_SECTION, .keys = (list)
#define LIST(entry, max)                                       \
	.kind = HF_KEY_LIST, .keys = hf_config_##entry##_keys, \
	.entry_size = sizeof(struct hf_config_##entry), .highest = (max)

/* Shorthands for where a key's value is stored: IN a section's struct, or at the TOP, in `struct
 * hf_config`. */
#define MEMBER(type, member) \
	.offset = offsetof(type, member), .size = sizeof(__typeof__(((type *)0)->member))
#define IN(section, member)    MEMBER(struct hf_config_##section, member)
#define TOP(member)	       MEMBER(struct hf_config, member)
#define COUNT(section, member) .count_offset = offsetof(struct hf_config_##section, member)

#define REQUIRED .is_required = true
#define FIXED	 .digest = HF_DIGEST_FIXED
#define UNHASHED .digest = HF_DIGEST_NEVER

#define HOUR 3600000 /* in milliseconds, like all times here */

/* A flow timeout, from 4 s to a week. With less than 4 s, the periodic sweep of the flow table
 * could mistake a live flow for an idle one. */
#define TIMEOUT(usual) SECONDS(usual, 4000, 7 * 24 * HOUR)

static const struct hf_config_word booleans[] = {
	{ "true", true },
	{ "false", false },
	{ NULL, 0 },
};

/* For members that store the negation of their key, such as `fails_closed` for `fail_open`. */
static const struct hf_config_word negations[] = {
	{ "true", false },
	{ "false", true },
	{ NULL, 0 },
};

static const struct hf_config_word encapsulations[] = {
	{ "ipip", HF_CONFIG_IPIP },
	{ "gue", HF_CONFIG_GUE },
	{ "none", HF_CONFIG_DIRECT },
	{ NULL, 0 },
};

static const struct hf_config_word check_types[] = {
	{ "tcp", HF_CONFIG_CHECK_TCP },		{ "http", HF_CONFIG_CHECK_HTTP },
	{ "https", HF_CONFIG_CHECK_HTTPS },	{ "grpc", HF_CONFIG_CHECK_GRPC },
	{ "udp", HF_CONFIG_CHECK_UDP },		{ "dns", HF_CONFIG_CHECK_DNS },
	{ "command", HF_CONFIG_CHECK_COMMAND }, { NULL, 0 },
};

static const struct hf_config_word record_types[] = {
	{ "a", ns_t_a },     { "aaaa", ns_t_aaaa }, { "cname", ns_t_cname }, { "mx", ns_t_mx },
	{ "ns", ns_t_ns },   { "ptr", ns_t_ptr },   { "soa", ns_t_soa },     { "srv", ns_t_srv },
	{ "txt", ns_t_txt }, { NULL, 0 },
};

static const struct hf_config_key discover_keys[] = {
	{ "file", TEXT, IN(discover, file) },
	{ "dns", TEXT, IN(discover, dns) },
	{ "type", WORDS({ "address", HF_CONFIG_DNS_ADDRESS }, { "srv", HF_CONFIG_DNS_SRV }),
	  IN(discover, type) },
	{ "server", TEXT, IN(discover, server) },
	{ "allow_empty", WORD(booleans), IN(discover, allows_empty) },
	{ .name = NULL },
};

static const struct hf_config_key check_keys[] = {
	{ "type", WORD(check_types), IN(check, type), REQUIRED, UNHASHED },
	{ "through",
	  WORDS({ "address", HF_CONFIG_THROUGH_ADDRESS }, { "tunnel", HF_CONFIG_THROUGH_TUNNEL },
		{ "local", HF_CONFIG_THROUGH_LOCAL }),
	  IN(check, through), UNHASHED },
	{ "interval", TIME(2000, 100, HOUR), IN(check, interval_ms), UNHASHED },
	{ "timeout", PARSED, IN(check, timeout_ms), UNHASHED },
	{ "fall", NUMBER(3, 1, 100), IN(check, fall), UNHASHED },
	{ "rise", NUMBER(2, 1, 100), IN(check, rise), UNHASHED },
	{ "port", NUMBER(0, 1, 65535), IN(check, port), UNHASHED },
	{ "path", TEXT, IN(check, path), UNHASHED },
	{ "host", TEXT, IN(check, host), UNHASHED },
	{ "status", PARSED, IN(check, status_min), UNHASHED },
	{ "body", TEXT, IN(check, body), UNHASHED },
	{ "reported_weight", WORD(booleans), IN(check, reads_weight) },
	{ "send", BYTES, IN(check, send), COUNT(check, send_length), UNHASHED },
	{ "expect", BYTES, IN(check, expect), COUNT(check, expect_length), UNHASHED },
	{ "query", TEXT, IN(check, query), UNHASHED },
	{ "record", WORD(record_types), IN(check, record), UNHASHED },
	{ "service", TEXT, IN(check, service), UNHASHED },
	{ "tls", WORD(booleans), IN(check, tls), UNHASHED },
	{ "cert_file", TEXT, IN(check, cert_file), UNHASHED },
	{ "key_file", TEXT, IN(check, key_file), UNHASHED },
	{ "command", TEXTS(HF_CONFIG_ARGUMENTS_MAX), IN(check, command),
	  COUNT(check, command_count), UNHASHED },
	{ .name = NULL },
};

const struct hf_config_key hf_config_quic_keys[] = {
	{ "rotation", NUMBER(0, 0, HF_CONFIG_QUIC_MAX - 1), IN(quic, rotation), FIXED },
	{ "server_id_length", NUMBER(8, 1, HF_CONFIG_SERVER_ID_MAX), IN(quic, server_id_length),
	  FIXED },
	{ "nonce_length", PARSED, IN(quic, nonce_length), FIXED },
	{ "key_file", TEXT, IN(quic, key_file), FIXED },
	{ .name = NULL },
};

const struct hf_config_key hf_config_backend_keys[] = {
	{ "name", NAME, IN(backend, name), REQUIRED, FIXED },
	{ "address", PARSED, IN(backend, address), REQUIRED, FIXED },
	{ "port", NUMBER(0, 1, 65535), IN(backend, port), UNHASHED },
	{ "weight", NUMBER(HF_CONFIG_WEIGHT_DEFAULT, 1, HF_MAGLEV_WEIGHT_MAX), IN(backend, weight),
	  FIXED },
	{ "encapsulation", WORD(encapsulations), .default_value = HF_CONFIG_AS_POOL,
	  IN(backend, encapsulation) },
	{ "server_id", PARSED, IN(backend, server_id), UNHASHED },
	{ "cookie_id", PARSED, IN(backend, cookie_id), UNHASHED },
	{ "backup", WORD(booleans), IN(backend, is_backup), FIXED },
	{ "check", WORD(negations), IN(backend, is_unchecked) },
	{ "drained", WORD(booleans), IN(backend, is_drained) },
	{ .name = NULL },
};

const struct hf_config_key hf_config_pool_keys[] = {
	{ "name", NAME, IN(pool, name), REQUIRED, FIXED },
	{ "encapsulation", WORD(encapsulations), IN(pool, encapsulation), FIXED },
	{ "gue_port", NUMBER(HF_GUE_PORT, 1, 65535), IN(pool, gue_port), FIXED },
	{ "table_size", NUMBER(HF_MAGLEV_SIZE_DEFAULT, 3, HF_MAGLEV_SIZE_MAX), IN(pool, table_size),
	  FIXED },
	{ "affinity", WORDS({ "flow", false }, { "client", true }), FIXED },
	{ "affinity_ipv4", NUMBER(32, 8, 32), IN(pool, client_ipv4_bits), FIXED },
	{ "affinity_ipv6", NUMBER(128, 16, 128), IN(pool, client_ipv6_bits), FIXED },
	{ "affinity_timeout", SECONDS(300000, 0, 2678400000), IN(pool, affinity_timeout_ms) },
	{ "min_backends", NUMBER(1, 1, HF_CONFIG_BACKENDS_MAX), IN(pool, min_backends), FIXED },
	{ "last_chance", WORD(booleans), IN(pool, last_chance), FIXED },
	{ "settle", WORD(booleans), .default_value = true, IN(pool, settles) },
	{ "no_backend", WORDS({ "reject", HF_CONFIG_REJECT }, { "drop", HF_CONFIG_DROP }),
	  IN(pool, no_backend), FIXED },
	{ "slow_start", SECONDS(0, 0, HOUR), IN(pool, slow_start_ms), UNHASHED },
	/* The default, 100 %, turns panic mode off: when many health checks fail, the backends are
	 * usually really dead. */
	{ "panic_threshold", NUMBER(100, 1, 100), IN(pool, panic_threshold), UNHASHED },
	{ "active", WORDS({ "all", false }, { "one", true }), IN(pool, has_one_active) },
	{ "preempt", WORD(booleans), IN(pool, preempts) },
	{ "fail_open", WORD(negations), IN(pool, fails_closed) },
	{ "on_down",
	  WORDS({ "keep", HF_CONFIG_ON_DOWN_KEEP }, { "reset", HF_CONFIG_ON_DOWN_RESET }),
	  IN(pool, on_down) },
	{ "role",
	  WORDS({ "any", HF_CONFIG_ROLE_ANY }, { "primary", HF_CONFIG_ROLE_PRIMARY },
		{ "replica", HF_CONFIG_ROLE_REPLICA }),
	  IN(pool, role) },
	/* The default, 3 s, is about as long as VRRP waits before a failover. */
	{ "failover_delay", TIME(3000, 0, 1000000), IN(pool, failover_delay_ms) },
	{ "passive",
	  WORDS({ "off", HF_CONFIG_PASSIVE_OFF }, { "report", HF_CONFIG_PASSIVE_REPORT },
		{ "down", HF_CONFIG_PASSIVE_DOWN }),
	  IN(pool, passive), UNHASHED },
	{ "balance",
	  WORDS({ "off", HF_CONFIG_BALANCE_OFF }, { "cpu", HF_CONFIG_BALANCE_CPU },
		{ "connections", HF_CONFIG_BALANCE_CONNECTIONS }),
	  IN(pool, balance) },
	{ "quic_lb", LIST(quic, HF_CONFIG_QUIC_MAX), IN(pool, quic), COUNT(pool, quic_count),
	  .is_array = true, FIXED },
	{ "cookie", WORDS({ "none", false }, { "timestamps", true }), FIXED },
	{ "cookie_key_file", TEXT, IN(pool, cookie_key_file), UNHASHED },
	/* The default, 10 bits, allows 1,024 backend ids, and connections that are idle for up to
	 * an hour. */
	{ "cookie_bits", NUMBER(10, HF_COOKIE_BITS_MIN, HF_COOKIE_BITS_MAX), IN(pool, cookie_bits),
	  FIXED },
	{ "check", SECTION(check_keys), IN(pool, check) },
	{ "discover", SECTION(discover_keys), IN(pool, discover), UNHASHED },
	{ "backends", LIST(backend, HF_CONFIG_BACKENDS_MAX), IN(pool, backends),
	  COUNT(pool, backend_count), FIXED },
	{ .name = NULL },
};

const struct hf_config_key hf_config_service_keys[] = {
	{ "address", PARSED, IN(service, vips), REQUIRED, FIXED },
	{ "port", PARSED, IN(service, port), FIXED },
	{ "protocol", PARSED, IN(service, protocol), REQUIRED, FIXED },
	{ "pool", PARSED, IN(service, pool), REQUIRED, FIXED },
	{ "stateless", WORD(booleans), IN(service, stateless), FIXED },
	{ "mptcp", WORD(booleans), IN(service, mptcp), FIXED },
	{ "vip_nodes", PARSED, IN(service, vip_nodes), FIXED },
	{ "allow", TEXTS(HF_CLIENT_LIST_MAX), IN(service, allow.texts),
	  COUNT(service, allow.text_count), FIXED },
	{ "allow_file", TEXT, IN(service, allow.file) },
	{ "deny", TEXTS(HF_CLIENT_LIST_MAX), IN(service, deny.texts),
	  COUNT(service, deny.text_count), FIXED },
	{ "deny_file", TEXT, IN(service, deny.file) },
	{ .name = NULL },
};

static const struct hf_config_key node_keys[] = {
	{ "name", NAME },
	{ "interfaces", TEXTS(64), IN(node, interfaces), COUNT(node, interface_count) },
	{ "xdp_mode",
	  WORDS({ "auto", HF_CONFIG_XDP_AUTO }, { "native", HF_CONFIG_XDP_NATIVE },
		{ "tc", HF_CONFIG_XDP_TC }, { "generic", HF_CONFIG_XDP_GENERIC }),
	  IN(node, xdp_mode) },
	{ "addresses", TEXTS(2) },
	{ "gossip_address", PARSED, IN(node, gossip_address) },
	{ "weight", NUMBER(HF_CONFIG_WEIGHT_DEFAULT, 1, 65535), IN(node, weight) },
	{ "set_up", WORD(booleans), IN(node, sets_up) },
	{ .name = NULL },
};

static const struct hf_config_key cluster_keys[] = {
	{ "name", NAME, .default_text = HF_CONFIG_CLUSTER_DEFAULT, IN(cluster, name), UNHASHED },
	{ "port", NUMBER(HF_CONFIG_GOSSIP_PORT, 1, 65535), IN(cluster, port), UNHASHED },
	{ "owners", NUMBER(HF_CONFIG_OWNERS, 1, 3), IN(cluster, owners), UNHASHED },
	{ "seeds", TEXTS(HF_CONFIG_SEEDS_MAX), UNHASHED },
	{ "tunnel_sources", TEXTS(HF_CONFIG_SOURCES_MAX), UNHASHED },
	{ "key_file", TEXT, IN(cluster, key_file), UNHASHED },
	{ "insecure", WORD(booleans), IN(cluster, insecure), UNHASHED },
	{ .name = NULL },
};

static const struct hf_config_key tables_keys[] = {
	{ "flows", NUMBER(HF_CONFIG_FLOWS_DEFAULT, HF_CONFIG_FLOWS_MIN, HF_CONFIG_FLOWS_MAX),
	  TOP(flows) },
	{ .name = NULL },
};

static const struct hf_config_key timeouts_keys[] = {
	{ "tcp_embryonic", TIMEOUT(60000), IN(timeouts, tcp_embryonic_ms), UNHASHED },
	{ "tcp_established", TIMEOUT(2 * HOUR), IN(timeouts, tcp_established_ms), UNHASHED },
	{ "tcp_closing", TIMEOUT(60000), IN(timeouts, tcp_closing_ms), UNHASHED },
	{ "udp_new", TIMEOUT(30000), IN(timeouts, udp_new_ms), UNHASHED },
	{ "udp", TIMEOUT(120000), IN(timeouts, udp_ms), UNHASHED },
	{ "drain", TIMEOUT(0), IN(timeouts, drain_limit_ms), UNHASHED },
	{ .name = NULL },
};

static const struct hf_config_key steady_keys[] = {
	/* At most 64, since most routers' ECMP uses no more next hops. */
	{ "next_hops", NUMBER(0, 2, 64), IN(steady, next_hops), REQUIRED, FIXED },
	{ "prefix", PARSED, IN(steady, prefix_ipv4), FIXED },
	{ "prefix_ipv6", PARSED, IN(steady, prefix_ipv6), FIXED },
	{ .name = NULL },
};

static const struct hf_config_key announce_keys[] = {
	{ "arp", WORD(booleans), TOP(by_arp), FIXED },
	{ "steady", SECTION(steady_keys), TOP(bgp.steady) },
	{ .name = NULL },
};

static const struct hf_config_key hf_config_vip_range_keys[] = {
	{ "addresses", PARSED, IN(vip_range, addresses), REQUIRED },
	{ "arp", WORD(booleans), .default_value = true, IN(vip_range, by_arp) },
	{ "interfaces", TEXTS(16), IN(vip_range, interfaces), COUNT(vip_range, interface_count) },
	{ "communities", TEXTS(32), IN(vip_range, communities), COUNT(vip_range, community_count) },
	{ .name = NULL },
};

static const struct hf_config_key hf_config_file_limit_keys[] = {
	{ "file", TEXT, IN(file_limit, file), REQUIRED },
	{ "addresses", TEXTS(HF_CONFIG_VIP_RANGES_MAX), IN(file_limit, addresses),
	  COUNT(file_limit, range_count) },
	{ "slots", NUMBER(0, 3, UINT32_MAX), IN(file_limit, slots) },
	{ .name = NULL },
};

static const struct hf_config_key hf_config_session_keys[] = {
	{ "name", NAME, IN(session, name), REQUIRED },
	{ "address", PARSED, IN(session, address), REQUIRED },
	{ "as", NUMBER(0, 1, UINT32_MAX), IN(session, as), REQUIRED },
	{ "local_as", NUMBER(0, 1, UINT32_MAX), IN(session, local_as) },
	{ "port", NUMBER(0, 1, 65535), IN(session, port) },
	{ "source", PARSED, IN(session, source) },
	{ "multihop", NUMBER(0, 1, 255), IN(session, multihop) },
	{ "hold_time", SECONDS(0, 3000, 65535000), IN(session, hold_time_ms) },
	{ "password_file", TEXT, IN(session, password_file) },
	{ "bfd", WORD(booleans), .default_value = true, IN(session, has_bfd) },
	{ .name = NULL },
};

static const struct hf_config_key bgp_keys[] = {
	{ "local_as", NUMBER(0, 1, UINT32_MAX), IN(bgp, local_as), REQUIRED, UNHASHED },
	{ "peers", TEXTS(HF_CONFIG_PEERS_MAX), IN(bgp, peers), COUNT(bgp, peer_count), UNHASHED },
	{ "sessions", LIST(session, HF_CONFIG_PEERS_MAX), IN(bgp, sessions),
	  COUNT(bgp, session_count), UNHASHED },
	{ "aggregates", TEXTS(HF_CONFIG_AGGREGATES_MAX), UNHASHED },
	{ "listen_port", NUMBER(0, 1, 65535), IN(bgp, listen_port), UNHASHED },
	{ "bird_socket", TEXT, .default_text = HF_CONFIG_BIRD_SOCKET, IN(bgp, bird_socket),
	  UNHASHED },
	{ "include", TEXT, .default_text = HF_CONFIG_BIRD_INCLUDE, IN(bgp, include), UNHASHED },
	{ "device", TEXT, .default_text = HF_CONFIG_BGP_DEVICE, IN(bgp, device), UNHASHED },
	{ "lease_time", TIME(HF_CONFIG_LEASE_DEFAULT, 500, HOUR), IN(bgp, lease_time_ms),
	  UNHASHED },
	{ "sync_timeout", TIME(HF_CONFIG_SYNC_DEFAULT, 0, HOUR), IN(bgp, sync_timeout_ms),
	  UNHASHED },
	{ "hold_down", TIME(HF_CONFIG_HOLD_DEFAULT, 0, HOUR), IN(bgp, hold_down_ms), UNHASHED },
	{ "drain_time", TIME(HF_CONFIG_DRAIN_DEFAULT, 0, HOUR), IN(bgp, drain_time_ms), UNHASHED },
	{ "drain_prepend", NUMBER(0, 0, 10), IN(bgp, drain_prepend), UNHASHED },
	{ "drain_med", NUMBER(-1, 0, UINT32_MAX), IN(bgp, drain_med), UNHASHED },
	{ "vip_nodes", PARSED, IN(bgp, vip_nodes), UNHASHED }, /* hashed as part of each service */
	{ "on_all_down",
	  WORDS({ "announce", HF_CONFIG_ON_ALL_DOWN_ANNOUNCE },
		{ "withdraw", HF_CONFIG_ON_ALL_DOWN_WITHDRAW }),
	  IN(bgp, on_all_down), UNHASHED },
	{ "ucmp", WORD(booleans), .default_value = true, IN(bgp, ucmp), UNHASHED },
	{ "steady", SECTION(steady_keys), IN(bgp, steady), UNHASHED },
	{ .name = NULL },
};

static const struct hf_config_key metrics_keys[] = {
	{ "address", PARSED, IN(metrics, address) },
	{ "port", NUMBER(HF_CONFIG_METRICS_PORT, 0, 65533), IN(metrics, port) },
	{ .name = NULL },
};

const struct hf_config_key hf_config_keys[] = {
	{ "cluster", SECTION(cluster_keys), TOP(cluster), REQUIRED },
	{ "node", SECTION(node_keys), TOP(node), UNHASHED },
	{ "tables", SECTION(tables_keys), UNHASHED },
	{ "timeouts", SECTION(timeouts_keys), TOP(timeouts) },
	{ "announce", SECTION(announce_keys) },
	{ "bgp", SECTION(bgp_keys), TOP(bgp) },
	{ "metrics", SECTION(metrics_keys), TOP(metrics), UNHASHED },
	{ "services", LIST(service, HF_CONFIG_SERVICES_MAX), TOP(services),
	  .count_offset = offsetof(struct hf_config, service_count), REQUIRED, FIXED },
	{ "pools", LIST(pool, HF_CONFIG_POOLS_MAX), TOP(pools),
	  .count_offset = offsetof(struct hf_config, pool_count), REQUIRED, FIXED },
	{ "service_files", TEXTS(HF_CONFIG_FILES_MAX), TOP(service_files),
	  .count_offset = offsetof(struct hf_config, service_file_count), UNHASHED },
	{ "service_file_limits", LIST(file_limit, HF_CONFIG_FILES_MAX), TOP(file_limits),
	  .count_offset = offsetof(struct hf_config, file_limit_count), UNHASHED },
	{ "kubernetes", WORD(booleans), TOP(is_for_kubernetes), UNHASHED },
	{ "vip_ranges", LIST(vip_range, HF_CONFIG_VIP_RANGES_MAX), TOP(vip_ranges),
	  .count_offset = offsetof(struct hf_config, vip_range_count), UNHASHED },
	{ .name = NULL },
};

int64_t hf_config_get_number(const struct hf_config_key *key, const void *section)
{
	const void *member = (const char *)section + key->offset;

	switch (key->size) {
	case sizeof(uint8_t):
		return *(const uint8_t *)member;
	case sizeof(uint16_t):
		return *(const uint16_t *)member;
	case sizeof(uint32_t):
		return *(const uint32_t *)member;
	default:
		return *(const int64_t *)member;
	}
}

void hf_config_set_number(const struct hf_config_key *key, void *section, int64_t value)
{
	void *member = (char *)section + key->offset;

	if (key->size == sizeof(uint8_t))
		*(uint8_t *)member = value;
	else if (key->size == sizeof(uint16_t))
		*(uint16_t *)member = value;
	else if (key->size == sizeof(uint32_t))
		*(uint32_t *)member = value;
	else if (key->size == sizeof(int64_t))
		*(int64_t *)member = value;
}

static const char *word_for_value(const struct hf_config_word *w, int value)
{
	while (w->word && w->value != value)
		w++;
	return w->word ? w->word : "none";
}

const char *hf_config_check_type_name(enum hf_config_check_type type)
{
	return word_for_value(check_types, type);
}

const char *hf_config_encapsulation_name(enum hf_config_encapsulation encapsulation)
{
	return word_for_value(encapsulations, encapsulation);
}
