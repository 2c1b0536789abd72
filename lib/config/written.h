/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The configuration file as read.c reads it, by the keys of schema.c: one field for each key,
 * numbers and times as texts. NULL, 0 or the first choice stand for a key that the file does not
 * have.
 *
 * Only lib/config/ sees these types. The checks make a `struct hf_config` of them, which points to
 * their texts.
 */
#ifndef HF_CONFIG_WRITTEN_H
#define HF_CONFIG_WRITTEN_H

#include "lib/config/config.h"

/* A choice whose default depends on other keys. */
enum written_choice { WRITTEN_DEFAULT, WRITTEN_FALSE, WRITTEN_TRUE };
enum written_affinity { WRITTEN_FLOW, WRITTEN_CLIENT };
enum written_cookie { WRITTEN_NO_COOKIE, WRITTEN_TIMESTAMPS };
enum written_through { WRITTEN_ANY_WAY, WRITTEN_ADDRESS, WRITTEN_TUNNEL };

struct written_check {
	enum hf_config_check_type type;
	enum written_through through;
	char *interval, *timeout;
	char *fall, *rise;
	char *port;
	char *path, *host, *status, *body;
	enum written_choice reported_weight;
	char *send, *expect; /* any bytes */
	uint32_t send_length, expect_length;
	char *query;
	char **command;
	uint32_t command_count;
};

struct written_discover {
	char *file;
	char *dns, *server;
	enum hf_config_dns_type type;
};

struct written_quic {
	char *rotation, *server_id_length, *nonce_length;
	char *key_file;
};

struct written_backend {
	char *name, *address, *port, *weight;
	char *server_id, *cookie_id;
	int backup; /* 0 or 1 */
	enum written_choice check;
};

struct written_pool {
	char *name;
	enum hf_config_encapsulation encapsulation;
	char *gue_port;
	char *table_size;
	enum written_affinity affinity;
	char *affinity_ipv4, *affinity_ipv6;
	char *min_backends;
	enum written_choice last_chance;
	enum written_choice settle;
	enum hf_config_no_backend no_backend;
	char *slow_start;
	char *panic_threshold;
	enum written_choice fail_open;
	enum hf_config_on_down on_down;
	enum hf_config_passive passive;
	struct written_quic *quic;
	uint32_t quic_count;
	enum written_cookie cookie;
	char *cookie_key_file, *cookie_bits;
	struct written_check check;
	struct written_discover discover;
	struct written_backend *backends;
	uint32_t backend_count;
};

struct written_service {
	char *address, *port, *protocol;
	char *pool;
	int stateless, mptcp; /* 0 or 1 */
	char *vip_nodes;
};

struct written_node {
	char *name;
	char **interfaces;
	uint32_t interface_count;
	enum hf_config_xdp_mode xdp_mode;
	char **addresses;
	uint32_t address_count;
	char *gossip_address;
	char *weight;
	int set_up; /* 0 or 1 */
};

struct written_cluster {
	char *name, *port, *owners;
	char **seeds;
	uint32_t seed_count;
	char **tunnel_sources;
	uint32_t source_count;
	char *key_file;
	int insecure; /* 0 or 1 */
};

struct written_timeouts {
	char *tcp_embryonic, *tcp_established, *tcp_closing;
	char *udp_new, *udp;
	char *drain;
};

struct written_steady {
	char *next_hops; /* NULL: there is no such section */
	char *prefix, *prefix_ipv6;
};

struct written_announce {
	int arp; /* 0 or 1 */
	struct written_steady steady;
};

struct written_bgp {
	char *local_as;
	char **peers;
	uint32_t peer_count;
	char *bird_socket, *include, *device;
	char *lease_time, *sync_timeout, *hold_down, *drain_time;
	char *drain_prepend, *drain_med;
	char *vip_nodes;
	enum hf_config_on_all_down on_all_down;
	enum written_choice ucmp;
	struct written_steady steady;
};

struct written_tables {
	char *flows;
};

struct written_metrics {
	char *address, *port;
};

struct written_config {
	struct written_memory *memory; /* of all that it points to (read.c) */
	struct written_cluster cluster;
	struct written_node node;
	struct written_tables tables;
	struct written_timeouts timeouts;
	struct written_announce announce;
	struct written_bgp bgp;
	struct written_metrics metrics;
	struct written_service *services;
	uint32_t service_count;
	struct written_pool *pools;
	uint32_t pool_count;
};

#endif
