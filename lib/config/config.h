/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder reads and validates the configuration. Start here, and then read schema.h, by which
 * read.c fills it. Each validate_*.c validates one subject.
 *
 * The configuration file after loading: read, completed with defaults, and validated as a whole.
 * docs/reference/keys.md explains every key for operators.
 *
 * A loaded configuration never changes. Its texts and lists belong to it, and last as long as it
 * does. All times are milliseconds, whatever unit the file uses.
 *
 * Members that discovery finds, health and overrides are not part of it. See the members of pools
 * (lbnode/discovery/core/members.h) and the plan (lbnode/plan/core/plan.h).
 */
#ifndef HF_CONFIG_H
#define HF_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/config/client_list.h"
#include "lib/net/address.h"
#include "lib/net/address_range.h"
#include "lib/net/protocol.h"

/* The largest pool for which Holdfast's guarantee, that established connections survive changes, is
 * stated. Larger pools are allowed. */
#define HF_CONFIG_GUARANTEED_BACKENDS 256

#define HF_CONFIG_SERVICES_MAX	    4096
#define HF_CONFIG_POOLS_MAX	    4096
#define HF_CONFIG_BACKENDS_MAX	    65535
#define HF_CONFIG_WEIGHT_DEFAULT    100
#define HF_CONFIG_NAME_MAX	    63	/* the maximum length of a DNS label */
#define HF_CONFIG_HOST_MAX	    253 /* the maximum length of a DNS name */
#define HF_CONFIG_FLOWS_DEFAULT	    1000000
#define HF_CONFIG_FLOWS_MIN	    1000
#define HF_CONFIG_FLOWS_MAX	    64000000
#define HF_CONFIG_PINS_MIN	    (1ULL << 19)
#define HF_CONFIG_PINS_PER_PAGE	    512
#define HF_CONFIG_PIN_BYTES	    12 /* bytes of memory per flow table entry */
#define HF_CONFIG_CLUSTER_DEFAULT   "holdfast"
#define HF_CONFIG_GOSSIP_PORT	    6090
#define HF_CONFIG_OWNERS	    2
#define HF_CONFIG_SEEDS_MAX	    16
#define HF_CONFIG_METRICS_ADDRESS   "127.0.0.1"
#define HF_CONFIG_METRICS_PORT	    9160
#define HF_CONFIG_PEERS_MAX	    64
#define HF_CONFIG_AGGREGATES_MAX    64
#define HF_CONFIG_VIP_NODES_MAX	    32
#define HF_CONFIG_ARP_VIPS_MAX	    256
#define HF_CONFIG_FILES_MAX	    16
#define HF_CONFIG_WATCHED_FILES_MAX (HF_CONFIG_FILES_MAX + HF_CLIENT_FILES_MAX)
#define HF_CONFIG_FAULTS_MAX	    8
#define HF_CONFIG_SOURCES_MAX	    16
#define HF_CONFIG_BIRD_SOCKET	    "/run/bird/bird.ctl"
#define HF_CONFIG_BIRD_INCLUDE	    "/var/lib/holdfast/bgp/vips.conf"
#define HF_CONFIG_BGP_DEVICE	    "holdfast0"

enum hf_config_encapsulation {
	HF_CONFIG_IPIP,
	HF_CONFIG_GUE,
	HF_CONFIG_DIRECT, /* "none": packets go to the backend's MAC address */
	HF_CONFIG_AS_POOL,
};
enum hf_config_xdp_mode {
	HF_CONFIG_XDP_AUTO, /* native if all interfaces accept it, otherwise tc */
	HF_CONFIG_XDP_NATIVE,
	HF_CONFIG_XDP_GENERIC,
	HF_CONFIG_XDP_TC,
};
enum hf_config_through {
	HF_CONFIG_THROUGH_ADDRESS,
	HF_CONFIG_THROUGH_TUNNEL,
	HF_CONFIG_THROUGH_LOCAL, /* each backend is a node, and checks itself */
};
enum hf_config_dns_type { HF_CONFIG_DNS_ADDRESS, HF_CONFIG_DNS_SRV };
/* What new clients get from a pool that has no usable backend. */
enum hf_config_no_backend { HF_CONFIG_REJECT, HF_CONFIG_DROP };
/* Passive health checking: what to do with a backend that passes its checks, but does not answer
 * real clients. */
enum hf_config_passive {
	HF_CONFIG_PASSIVE_HALF, /* mark the backend down, unless half of the pool is down already */
	HF_CONFIG_PASSIVE_REPORT,
	HF_CONFIG_PASSIVE_OFF,
	HF_CONFIG_PASSIVE_DOWN,
};
/* The load by which a pool's weights are scaled. */
enum hf_config_balance {
	HF_CONFIG_BALANCE_OFF,
	HF_CONFIG_BALANCE_CPU,
	HF_CONFIG_BALANCE_CONNECTIONS,
};
/* What happens to the TCP connections of a backend that goes down. */
enum hf_config_on_down { HF_CONFIG_ON_DOWN_KEEP, HF_CONFIG_ON_DOWN_RESET };
/* Which servers of a database cluster pass the pool's check. The others are meant to fail it. */
enum hf_config_role { HF_CONFIG_ROLE_ANY, HF_CONFIG_ROLE_PRIMARY, HF_CONFIG_ROLE_REPLICA };
enum hf_config_on_all_down { HF_CONFIG_ON_ALL_DOWN_ANNOUNCE, HF_CONFIG_ON_ALL_DOWN_WITHDRAW };

/* check_type.c has the properties of each type. */
enum hf_config_check_type {
	HF_CONFIG_CHECK_NONE, /* all backends count as up */
	HF_CONFIG_CHECK_TCP,
	HF_CONFIG_CHECK_HTTP,
	HF_CONFIG_CHECK_HTTPS,
	HF_CONFIG_CHECK_UDP,
	HF_CONFIG_CHECK_DNS,
	HF_CONFIG_CHECK_COMMAND,
	/* Only probes that the backend runs lbhost (`needs_lbhost`). This type is internal, and
	 * can't be configured. */
	HF_CONFIG_CHECK_LBHOST,
	HF_CONFIG_CHECK_GRPC,
};

#define HF_CONFIG_ARGUMENTS_MAX 64 /* maximum for a check's command, including the program */

#define HF_CONFIG_GRPC_SERVICE_MAX 1024 /* bytes */

/* How a pool's backends are checked. */
struct hf_config_check {
	enum hf_config_check_type type;
	enum hf_config_through through;
	/* For HTTP checks. If NULL, the path is "/", the host is the address, and any body
	 * passes. */
	const char *path, *host, *body;
	/* For UDP and TCP checks; both may have any bytes. If `expect` is NULL, UDP passes with any
	 * answer, and TCP needs none. */
	const char *send, *expect;
	uint32_t send_length, expect_length;
	const char *service; /* for gRPC checks; NULL: the server as a whole */
	const char *query;   /* for DNS checks: the name to query */
	uint32_t record; /* DNS: the type (RFC 1035) that the answer must have; 0: none needed */
	bool tls; /* the key `tls`, which HTTPS does not have; see hf_check_traits.uses_tls */
	/* For checks with TLS. Without cert_file there is no client certificate; without key_file
	 * the key is in cert_file. */
	const char *cert_file, *key_file;
	char *const *command; /* program and arguments, without a NULL at the end */
	uint32_t command_count;
	uint32_t interval_ms, timeout_ms;
	uint32_t fall, rise;
	/* The port to check. It is 0 only for a command check, if no service of the pool has a
	 * single port. */
	uint16_t port;
	bool has_own_port;     /* `port` is set for the check, and not copied from a service */
	bool tests_no_service; /* no service of the pool has the check's port and protocol */
	uint16_t status_min, status_max;
	bool reads_weight; /* HTTP: the answer may report the backend's weight */
	/* The check fails unless the backend's lbhost returns this node's probes. */
	bool needs_lbhost;
	struct hf_address vip; /* with HF_CONFIG_THROUGH_TUNNEL: the VIP to which checks are sent */
	/* With HF_CONFIG_THROUGH_LOCAL: a TCP port on which nodes can reach each other. */
	uint16_t node_port;
};

/* Where a pool's members come from, besides the backends that the file lists. */
struct hf_config_discover {
	const char *file; /* NULL: no file */
	const char *dns;  /* NULL: no DNS name */
	enum hf_config_dns_type type;
	const char *server; /* NULL: the server in resolv.conf */
	bool allows_empty;  /* an empty file or DNS answer is valid, and not an error */
};

static inline bool hf_config_has_discovery(const struct hf_config_discover *discover)
{
	return discover->file || discover->dns;
}

/* How a pool's servers make QUIC connection IDs that carry their server ID (lib/packet/quic_lb.h).
 * Lengths are bytes. */
#define HF_CONFIG_QUIC_MAX	7
#define HF_CONFIG_SERVER_ID_MAX 15
/* In all pools together. A backend has one ID for each QUIC or cookie format of its pool. */
#define HF_CONFIG_SERVER_IDS_MAX 131072
struct hf_config_quic {
	uint32_t rotation;
	uint32_t server_id_length, nonce_length;
	const char *key_file; /* NULL: connection IDs are not encrypted */
};

struct hf_config_backend {
	const char *name;
	struct hf_address address;
	uint32_t port;	 /* the port on which its service listens; 0: the VIP's port */
	uint32_t weight; /* 1 or more */
	enum hf_config_encapsulation encapsulation;
	uint8_t server_id[HF_CONFIG_SERVER_ID_MAX];
	/* The ID that the backend encodes in its TCP timestamps (lib/packet/cookie.h). */
	uint32_t cookie_id;
	bool is_backup;	   /* the backend serves only while fewer than min_backends others do */
	bool is_unchecked; /* the backend counts as up, whatever check its pool has */
	bool is_drained;   /* the backend keeps its flows, and gets no new ones */
};

struct hf_config_pool {
	const char *name;
	enum hf_config_encapsulation encapsulation;
	uint16_t gue_port; /* host order */
	/* Packets may name the previous backend, to which lbhost forwards them if its own host does
	 * not have the connection. All backends must run lbhost for this. */
	bool last_chance;
	/* The pool's TCP flows may be forwarded without flow table entries, where the backends'
	 * lists of connections show that this is safe (docs/internals/connections.md). */
	bool settles;
	enum hf_config_no_backend no_backend;
	uint32_t table_size; /* number of slots (Maglev buckets) */
	/* Client affinity: the backend is selected by this many leading bits of the client's
	 * address. If both are 0, it is selected by the 5-tuple. */
	uint32_t client_ipv4_bits, client_ipv6_bits;
	/* With client affinity: how long nodes remember an idle client; 0: only the hash counts. */
	uint32_t affinity_timeout_ms;
	/* How long a backend takes to ramp up to its full weight; 0: no slow start. */
	uint32_t slow_start_ms;
	/* If more than this percentage of the backends goes down within ten seconds, the pool
	 * panics: backends get traffic despite their failed checks. 100: never. */
	uint32_t panic_threshold;
	bool fails_closed;	/* backends that are down never serve, even if none is up */
	bool has_one_active;	/* only one backend gets new flows; the others stand by */
	bool preempts;		/* the preferred backend becomes active again when it is back */
	bool has_preempt_false; /* the file says so, or its `role` does; only for the digest */
	enum hf_config_role role;
	enum hf_config_on_down on_down;
	/* How long a backend must be silent before a failover (hf_config_pool_fails_over()). */
	uint32_t failover_delay_ms;
	enum hf_config_passive passive;
	enum hf_config_balance balance;
	/* If fewer backends than this are usable, the backup backends serve, or the VIPs are
	 * withdrawn. */
	uint32_t min_backends;
	struct hf_config_quic quic[HF_CONFIG_QUIC_MAX];
	uint32_t quic_count; /* 0: connection IDs are not read */
	/* Length of a backend's ID in TCP timestamps; 0: timestamps are not read. */
	uint32_t cookie_bits;
	const char *cookie_key_file;
	struct hf_config_check check;
	struct hf_config_discover discover;
	struct hf_config_backend *backends; /* the backends that the file lists */
	uint32_t backend_count;
	uint32_t file; /* the service file that defines the pool, from 1 on; 0: holdfast.yaml */
};

/* Whether marking a backend down has effects that can't be undone: its connections are reset, or a
 * standby becomes the active backend. */
static inline bool hf_config_pool_fails_over(const struct hf_config_pool *pool)
{
	return pool->has_one_active || pool->on_down == HF_CONFIG_ON_DOWN_RESET;
}

/* Returns how long nodes remember an idle client of the pool; 0: they remember none. */
static inline uint32_t hf_config_client_timeout_ms(const struct hf_config_pool *pool)
{
	return pool->client_ipv4_bits ? pool->affinity_timeout_ms : 0;
}

static inline const char *hf_config_balance_name(enum hf_config_balance balance)
{
	return balance == HF_CONFIG_BALANCE_CPU ? "cpu" : "connections";
}

static inline enum hf_config_encapsulation
hf_config_backend_encapsulation(const struct hf_config_pool *pool,
				const struct hf_config_backend *backend)
{
	return backend->encapsulation == HF_CONFIG_AS_POOL ? pool->encapsulation
							   : backend->encapsulation;
}

/* Returns the encapsulation for a backend that is itself a node. Such a backend needs a tunnel even
 * if its pool uses direct routing. */
static inline enum hf_config_encapsulation hf_config_pool_tunnel(const struct hf_config_pool *pool)
{
	return pool->encapsulation == HF_CONFIG_GUE ? HF_CONFIG_GUE : HF_CONFIG_IPIP;
}

struct hf_config_service {
	struct hf_prefix vips; /* a single address, or all of a prefix */
	/* The range of ports, in host order. It is 0 to 65535 for all ports, and for a protocol
	 * without ports. */
	uint16_t port, last_port;
	uint8_t protocol; /* IANA's number, or HF_PROTOCOL_ALL */
	bool stateless;
	bool mptcp;	    /* subflows go to the backend of their connection */
	uint32_t pool;	    /* index into pools */
	uint32_t vip_nodes; /* how many nodes announce its VIP; 0: all */
	struct hf_client_rule allow, deny;
};

struct hf_config_node {
	char name[HF_CONFIG_NAME_MAX + 1];
	char *const *interfaces;
	uint32_t interface_count; /* 0: use the interfaces of the default routes */
	enum hf_config_xdp_mode xdp_mode;
	/* Source addresses of tunnels, by family. If both have family 0, the route's source address
	 * is used. */
	struct hf_prefix source_ipv4;
	struct hf_prefix source_ipv6;
	/* Family 0: the source address of the route to the seeds. */
	struct hf_address gossip_address;
	uint32_t weight;
	/* node.set_up: lbnode adds local routes for the VIPs and for its tunnels' source
	 * addresses. */
	bool sets_up;
};

/* A node to contact in order to join the cluster: a name or an address. */
struct hf_config_seed {
	char host[HF_CONFIG_HOST_MAX + 1];
	uint16_t port;
};

struct hf_config_cluster {
	const char *name;
	const char *key_file; /* NULL: insecure */
	bool insecure;
	uint16_t port;
	uint32_t owners; /* number of nodes that store each record */
	struct hf_config_seed seeds[HF_CONFIG_SEEDS_MAX];
	uint32_t seed_count;
	struct hf_prefix sources[HF_CONFIG_SOURCES_MAX]; /* source prefixes of all nodes' tunnels */
	uint32_t source_count;
};

/* Virtual next hops: addresses to which routers send the VIPs' traffic, and which move to another
 * node when their node fails. Nodes and routers must share a segment
 * (docs/setup/static-routes.md). */
struct hf_config_steady {
	const char *key;    /* the key that configures them: announce.steady or bgp.steady */
	uint32_t next_hops; /* number per family; 0: nodes announce their own addresses */
	/* Prefixes whose first addresses are the next hops; family 0: none of that family. */
	struct hf_prefix prefix_ipv4, prefix_ipv6;
};

/* A BGP session, for `lbbgp --print-bird-conf`. Numbers that are 0 have their defaults. */
struct hf_config_session {
	const char *name, *password_file;
	struct hf_address address, source;
	uint32_t as, local_as, port, multihop, hold_time_ms;
	bool has_bfd;
};

/* How this node announces the VIPs in a range of addresses. */
#define HF_CONFIG_VIP_RANGES_MAX 256
struct hf_config_vip_range {
	struct hf_address_range addresses;
	bool by_arp;
	/* For ARP: the VIP is announced on the one that is on its subnet, or else on the first. */
	char *const *interfaces;
	uint32_t interface_count;
	char *const *communities; /* BGP communities, such as "64512:100" or "64512:1:100" */
	uint32_t community_count;
};

/* How VIPs are announced through BIRD (bgp/). */
struct hf_config_bgp {
	/* 0: BGP is not configured. Then only `steady` is set and, if the file has an `announce`
	 * section, the *_ms fields. */
	uint32_t local_as;
	char *const *peers;  /* BIRD's names of the sessions that VIPs must be exported to */
	uint32_t peer_count; /* 0: all BGP sessions */
	struct hf_config_session *sessions;
	uint32_t session_count, listen_port;
	struct hf_prefix aggregates[HF_CONFIG_AGGREGATES_MAX];
	uint32_t aggregate_count;
	const char *bird_socket, *include, *device;
	enum hf_config_on_all_down on_all_down;
	bool ucmp;
	uint32_t lease_time_ms, sync_timeout_ms, hold_down_ms, drain_time_ms;
	/* How often the local AS is prepended to the path while this node drains. */
	uint32_t drain_prepend;
	int64_t drain_med;  /* the MED that is announced while this node drains; -1: none */
	uint32_t vip_nodes; /* default for services that don't set vip_nodes */
	struct hf_config_steady steady;
};

/* Where metrics are served: lbnode's at `port`, syncd's at the next one, lbbgp's after that. */
struct hf_config_metrics {
	struct hf_address address;
	uint32_t port; /* 0: metrics are not served */
};

struct hf_config_timeouts {
	uint32_t tcp_embryonic_ms, tcp_established_ms, tcp_closing_ms;
	uint32_t udp_new_ms, udp_ms;
	uint32_t drain_limit_ms; /* the key `drain`; 0: listed TCP connections have no limit */
	uint32_t drain_ms;	 /* how long all other flows drain: that key, or an hour */
};

/* One line: "FILE:LINE: KEY: what is wrong, and what is allowed". */
struct hf_config_error {
	char text[512];
};

/* Limits that holdfast.yaml sets for one service file, which is a file with more pools and
 * services. */
struct hf_config_file_limit {
	const char *file;
	char *const *addresses; /* the allowed addresses, as written in the file */
	/* `addresses`, parsed: the file's VIPs must be in one of these ranges. */
	struct hf_address_range *ranges;
	uint32_t range_count; /* 0: the file's grant counts (address_grant.h) */
	uint32_t slots;	      /* maximum slots in all of the file's pools; 0: the default */
};

/* An address that no service file may have as a VIP. */
struct hf_config_reserved {
	struct hf_address address;
	struct hf_config_reserved *next;
};

/* What hf_config_merge_file() has added ("learned") from service files, and from files with allowed
 * or denied clients. */
struct hf_config_learned {
	/* How many services and pools come from service files. They are the last ones in
	 * hf_config.services and hf_config.pools. */
	uint32_t service_count, pool_count;
	/* Number of removed services whose lists of clients still apply to their connections. They
	 * follow the others in hf_config.services, beyond its `service_count`, and have no pool. */
	uint32_t removed_count;
	/* Contents of each watched file; NULL: not known. */
	char *texts[HF_CONFIG_WATCHED_FILES_MAX];
	size_t lengths[HF_CONFIG_WATCHED_FILES_MAX];
	bool is_unlimited[HF_CONFIG_FILES_MAX]; /* the service file may use any free address */
	struct hf_config_error client_fault;	/* the last error in a file of clients */
	struct hf_config_reserved *reserved;
	/* The Maglev tables that the node already holds (budget.h). Set only while service files
	 * are merged, otherwise NULL. */
	const struct hf_held_tables *held;
	/* The number of Maglev tables in `held`, plus one for each new pool. */
	uint32_t table_count;
	/* A pool was left out, because the tables of removed pools that still drain use up the
	 * budget. */
	bool waits_for_drains;
	uint32_t fault_count; /* number of files and entries that were left out */
	/* The reasons for the first files and entries that were left out. */
	struct hf_config_error faults[HF_CONFIG_FAULTS_MAX];
};

struct hf_config {
	struct hf_config_cluster cluster;
	struct hf_config_node node;
	uint32_t flows;
	struct hf_config_timeouts timeouts;
	struct hf_config_bgp bgp;
	bool has_announce;	/* the file has an `announce` section, even an empty one */
	bool announces;		/* the `announce` section enables ARP or virtual next hops */
	bool by_arp;		/* nodes answer ARP for the VIPs that are on their subnets */
	bool is_for_kubernetes; /* the backends are Kubernetes workers, whose NAT leads to pods */
	struct hf_config_vip_range *vip_ranges;
	uint32_t vip_range_count;
	struct hf_config_metrics metrics;
	struct hf_config_service *services;
	uint32_t service_count;
	struct hf_config_pool *pools;
	uint32_t pool_count;
	char *const *service_files;
	uint32_t service_file_count;
	struct hf_config_file_limit *file_limits;
	uint32_t file_limit_count;
	struct hf_client_list client_files[HF_CLIENT_FILES_MAX];
	uint32_t client_file_count;
	uint32_t inline_client_count; /* number of client prefixes that services list inline */
	struct hf_config_learned learned;
	char *text; /* the text of the loaded file: `text_length` bytes */
	size_t text_length;
};

/*
 * Loads the file at `path`. Returns 0 with *config set, which the caller frees with
 * hf_config_free(). On errors *config stays as it was, and *error says why: -EINVAL if the file is
 * not a valid configuration, another negative errno if it can't be read.
 */
int hf_config_load(const char *path, const struct hf_config **config,
		   struct hf_config_error *error);

/* Loads the text of `from` again, without what was merged from other files. Returns 0 or a negative
 * errno. */
int hf_config_reparse(const struct hf_config *from, const struct hf_config **config);

/* Returns the path of watched file number `file`, or NULL after the last one. Nodes read a watched
 * file again when it changes, without a reload. The service files come first, and then the files
 * with allowed or denied clients. */
const char *hf_config_watched_file(const struct hf_config *config, uint32_t file);

/*
 * Adds the contents of a watched file to a configuration that is not in use yet. `bytes` are used
 * in place of the file, unless they are NULL. Wrong entries of a service file, and those that
 * conflict with earlier ones, are left out. Returns 0; -ENOMEM, after which the configuration must
 * not be used; or another negative errno if the whole file is left out. All reasons are in
 * `learned`.
 */
int hf_config_merge_file(const struct hf_config *config, uint32_t file, const char *bytes,
			 size_t length);

/* The last good text of a watched file; `bytes` is NULL if there has been none. */
struct hf_former_text {
	const char *bytes;
	size_t length;
};

/* Like hf_config_merge_file(), for a file of clients that may have been in force. Then wrong lines
 * are only left out, and an unfinished file removes no entry. */
int hf_config_update_client_file(const struct hf_config *config, uint32_t file,
				 const struct hf_former_text *former,
				 struct hf_file_progress progress);

/* Gives `config` the lists of the services that only `old_config` has. has_drained[i] excepts the
 * i-th of those, and may be NULL. Call it after the service files are merged, and before the files
 * of clients. Returns 0 or -ENOMEM. */
int hf_config_inherit_lists(const struct hf_config *config, const struct hf_config *old_config,
			    const bool *has_drained);

static inline uint32_t hf_config_count_with_removed(const struct hf_config *config)
{
	return config->service_count + config->learned.removed_count;
}

static inline bool hf_config_service_has_lists(const struct hf_config_service *s)
{
	return hf_client_rule_is_set(&s->allow) || hf_client_rule_is_set(&s->deny);
}

/* Returns why a file of allowed or denied clients could not be loaded, or NULL if all were. After
 * an error the configuration must not be put in force: its service would admit all clients, or
 * none. */
const char *hf_config_client_file_error(const struct hf_config *config);

/* Forbids this address as a VIP in service files that are merged later. Returns 0 or -ENOMEM. */
int hf_config_reserve_address(const struct hf_config *config, const struct hf_address *address);

/* Frees what hf_config_load() returned, or nothing if `config` is NULL. */
void hf_config_free(const struct hf_config *config);

/* Parses a seed: "HOST", "HOST:PORT" or "[IPv6]:PORT". A text without a port gets `port`, in host
 * order. Returns false if the text is none of these; *seed is then undefined. */
bool hf_config_parse_seed(const char *text, uint16_t port, struct hf_config_seed *seed);

/* Returns a digest of the settings that all nodes must share to select the same backends: services,
 * pools, and listed backends with their weights. It leaves out what was merged from other files.
 * Never 0. */
uint64_t hf_config_digest(const struct hf_config *config);

/* Whether both services are for the same packets. */
bool hf_config_is_same_service(const struct hf_config_service *a,
			       const struct hf_config_service *b);

/* Whether both name the same file, or the same records in DNS. */
bool hf_config_is_same_discovery(const struct hf_config_discover *a,
				 const struct hf_config_discover *b);

/* Whether the address is a VIP of a service. */
bool hf_config_is_vip(const struct hf_config *config, const struct hf_address *address);

/* Returns the first of vip_ranges that has the address, or else the defaults. */
const struct hf_config_vip_range *hf_config_vip_range_of(const struct hf_config *config,
							 const struct hf_address *vip);

/* Whether VIPs are announced only by ARP, and neither by BGP nor through virtual next hops. */
static inline bool hf_config_has_only_arp(const struct hf_config *c)
{
	return c->by_arp && !c->bgp.local_as && !c->bgp.steady.next_hops;
}

/* Names of checks and encapsulations, as the file has them. */
const char *hf_config_check_type_name(enum hf_config_check_type type);
const char *hf_config_encapsulation_name(enum hf_config_encapsulation encapsulation);

/* Returns the number of entries (pins) in a flow table for this many flows. It is rounded up to
 * whole pages, and the flows fill two thirds of it at most. */
uint64_t hf_config_pin_capacity(uint32_t flows);

#endif
