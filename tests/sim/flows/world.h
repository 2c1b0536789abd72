/* SPDX-License-Identifier: BSD-2-Clause */
/* What the parts of sim_flows and sim_cases share. main.c and cases.c say what they test. */
#ifndef HF_TESTS_SIM_FLOWS_WORLD_H
#define HF_TESTS_SIM_FLOWS_WORLD_H

#include "lbhost/bpf/conntrack_state.h"
#include "lbhost/bpf/syn_filter.h"
#include "lbhost/lists/nat_connections.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/homes/core/list_import.h"
#include "lbnode/sync/sync_client.h"
#include "syncd/core/random.h"
#include "tests/sim/flows/xdp.h"

#define TCP_SERVICES 2 /* on ports 1 and 2; UDP is on port 3 */
#define SERVICES     3 /* clients take turns */
#define CLIENTS	     420
/* Each client has those that leave its number as their remainder. */
#define TUPLES	     (CLIENTS * 100)
#define RECORDS	     (TUPLES + CLIENTS * POOLS)
#define TURN_MS	     50
#define GOSSIP	     6 /* turns until a node knows of the others' tables, or of a crash */
#define HISTORY	     8
#define FEW_BACKENDS 7 /* in place of BACKENDS, in a small pool */

#define SECONDS(n) ((int64_t)(n)*1000 / TURN_MS) /* in turns */
#define NOW	   HF_MS(TURN_MS *w.turn)
#define STAMP_NOW  HF_STAMP(NOW.ms / 100)
#define AGO(n)	   ((w.turn - (n)) % HISTORY)

#define VIP		 htonl(0xcb00710a)
#define ADDRESS_OF(host) htonl(0x0a000000 + (host))

/* How nodes are configured, from the simplest on. The last has sticky clients and short flows. */
enum way { BY_HASH, BY_PINS, BY_DEFAULT, BY_AFFINITY, WAYS };

enum excuse { NO_EXCUSE, NOT_SHARED_YET, NOT_LISTED, PORT_REUSED, AGENT_STOPPED, EXCUSES };

/* A backend's socket. It is dead if its client has given the connection up. */
struct socket {
	uint32_t connection; /* 0: there is none */
	uint32_t tuple;
	int64_t opened, active, closed; /* turns; 0: not yet */
	struct hf_tcp_state end;
	bool is_hidden;
	bool is_cookie;	    /* the kernel has only sent a SYN cookie, and has no socket yet */
	bool is_untracked;  /* behind NAT, whose entry is lost */
	bool was_picked_up; /* and was made again */
	bool was_listed;
};

enum backend_kind {
	WITH_LBHOST,
	BEHIND_NAT,
	RETURNS_FILTERED,
	WITHOUT_AGENT,
	UNRELIABLE, /* hides sockets, restarts, fails to list, lies, and runs former releases */
	BACKEND_KINDS,
};

/* The machines of a world. */
struct layout {
	uint32_t nodes;
	enum backend_kind kind; /* BACKEND_KINDS: each backend is of any reliable kind */
	bool has_large_pool;
	bool has_second_pool;	 /* of the same machines, for the second TCP service */
	bool has_long_cycles;	 /* nodes sweep as if they had millions of pins */
	bool defers_pins;	 /* nodes defer the pins of UDP flows, however few */
	bool are_nodes_backends; /* the first node is also the first backend, and so on */
};

enum lists { LISTS_TRUE, LISTS_BLOCKED, LISTS_OTHERS_TOO, LISTS_ENDLESS };

struct backend {
	enum backend_kind kind;
	const struct node *node; /* on the same machine; or NULL */
	bool has_lbhost;
	int64_t started;
	int64_t last_down; /* by the checks, or in any node's tables */
	int64_t last_without_returns;
	int64_t last_without_route; /* from some node; it may lie ahead */
	int64_t last_trouble;	    /* when it last hid sockets, or gave no true list */
	bool is_stopped;
	enum lists lists;
	bool hides[TCP_SERVICES];
	bool has_hidden; /* at any time; nodes can't know when those sockets end */
	uint32_t ticket, sockets_of[TCP_SERVICES];
	uint8_t changes;
	uint32_t share;	    /* of new flows, by a penalty (lbnode/bpf/maps/penalties.h) */
	bool sends_cookies; /* all backends share the secret */
	struct hf_syn_filter syns;
	struct hf_nat_table nat;
	struct socket socket[CLIENTS];
};

struct fetch {
	int64_t ends; /* 0: there is none */
	struct hf_list_import listing;
	int64_t taken;
};

enum node_state { NODE_OFF, NODE_UP, NODE_DRAINING };

#define ROUTES_TO_NODES 1U

struct node {
	struct xdp_maps maps;
	struct hf_bucket_export_state marks[BUCKETS];
	uint64_t counters[HF_SHARING_COUNTER_END];
	const struct hf_config *node_config;
	struct hf_backends *backends;
	struct hf_forwarding *forwarding;
	struct hf_all_homes *homes;
	struct hf_flows *flows;
	struct hf_dataplane dataplane;
	struct hf_sync_client sync;
	struct hf_pools *pools;
	struct hf_kv_store *board;
	struct fetch fetch[BACKENDS]; /* by this node's id of the backend */
	enum node_state state;
	bool is_owner;
	/* It has booted with its old disk, and a firewall drops its gossip until this turn; or 0.
	 */
	int64_t alone_until;
	bool was_alone;
	bool keeps_config;     /* it is left out of changes of the pool */
	int64_t since;	       /* it has been in this state */
	bool is_agent_stopped; /* its data plane still gets packets, as with static routes */
	int64_t agent_started, agent_returns;
	uint32_t backend_end;	 /* its agent has begun to ask all lower ids */
	uint32_t members[POOLS]; /* a bit for each backend in its configuration */
	uint32_t dropped[POOLS]; /* and for each that it has had */
	uint32_t down;		 /* those of them that are down in its tables */
	uint32_t lost_routes;	 /* a bit for each backend, and ROUTES_TO_NODES */
	int64_t routes_return;
	uint64_t tables[HISTORY]; /* by turn: their digest; 0: it has no agent */
	uint64_t told[HISTORY];	  /* by turn: the digest of its homes */
};

struct client {
	uint32_t connection; /* counts those of all clients, from 1 on */
	uint32_t tuple;	     /* its addresses and ports */
	enum { CLOSED, HELD, SYN_LOST, SYN_SENT, OPEN } state;
	int64_t held_since, began, next, ends; /* turns */
	int64_t shared_by;	    /* when nodes must have shared it; 0: it is too early to say */
	int64_t stalled_since;	    /* 0: its last packet has arrived */
	int64_t last_without_agent; /* a node that one of its packets passed */
	uint32_t sequence, acknowledgement;
	uint16_t at;	/* its backend; 0: it is not open, or has broken */
	bool is_reused; /* a connection before had its ports, or its SYN reached two backends */
	bool leaves_unshared_pin, follows_unshared; /* this flow; an earlier one with its ports */
	bool has_stray_syn;			    /* its first SYN went to another backend */
	bool has_fast_open;
	uint64_t cookie_syn; /* the hash of its SYN, if that was answered with a cookie; or 0 */
	bool is_half_closed; /* it has sent its FIN, and still receives */
	/* It moved during its handshake, or its node died before `shared_by`. */
	bool was_never_shared;
	bool was_shared;     /* an owner has had a true record of it */
	bool has_moved;	     /* while young */
	bool may_be_guessed; /* it moved while young, and its packet was lost at the new node */
	/* Its FIN has turned a guess into a closing pin. */
	bool has_closed_guess;
	const struct node *via;
};

/* A packet of a client. */
struct packet {
	uint32_t client;
	uint8_t tcp_flags;
	struct hf_tcp_numbers numbers;
	uint8_t lost_after; /* so many passes through nodes; 0: never */
};

extern struct world {
	/* Each way draws the same numbers from `schedule`. Draws that depend on what nodes do come
	 * from `chance`. */
	struct hf_random schedule, chance;
	unsigned long seed;
	enum way way;
	int64_t turn, last_lie;
	bool is_calm;
	int64_t last_outage;	 /* of a route, a machine or an agent, that nodes could not avoid */
	uint32_t serving, down;	 /* a bit for each backend: by the configuration, and by checks */
	uint32_t serving_second; /* the same for the second pool; 0: there is none */
	bool has_long_cycles, defers_pins;
	bool has_node_without_lbnode; /* so tables can't be compared pool by pool */
	const struct node *canary;
	uint32_t canary_change; /* the bits in which its configuration differs */
	uint32_t node_count, connections;
	uint16_t backend_end;
	uint64_t router_seed;
	struct backend backend[BACKENDS];
	struct client client[CLIENTS];
	struct node *nodes;
} w;

/* world.c */
/* It starts calm, with 5 of 6 backends in its pool, or 16 of 24. */
void start_world(unsigned long seed, struct layout layout, enum way way);
void stop_world(void);
void run_turn(void); /* of all but clients */
void run_calmly(uint32_t seconds);
void rehash(void);
uint32_t below(uint32_t n);
bool happens(uint32_t seconds); /* a fault that comes once in so many seconds */
void must(bool holds, const char *claim);

/* faults.c */
void draw_events(void);
void change_second_pool(void);
void change_state(struct node *n);
void change_routes(struct node *n);

/* clients.c */
void make_tuples(bool are_sticky);
void free_tuples(void);
struct hf_packet flow_of(uint32_t tuple);
uint64_t digest_of(uint32_t tuple);
uint32_t slot_hash_of(uint32_t tuple);
/* A visitor's key gives a number from TUPLES on. */
uint32_t tuple_of(uint64_t digest);
bool is_udp(uint32_t client_or_tuple);
bool is_young(const struct client *c); /* nodes need not have shared it yet */
void connect_client(uint32_t client, bool reuses_port);
void send_first_packet(uint32_t client);
void send_data(uint32_t client);
void send_late_packet(uint32_t client);
void half_close(uint32_t client);
void close_connection(uint32_t client, uint8_t tcp_flags); /* 0: no packet arrives */
void repeat_lost_packets(void);
void run_clients(void); /* each by its own habit */

/* sticky.c */
uint32_t visitor_of(uint32_t client_or_tuple); /* the first client with its address */
uint32_t affinity_timeout(void);	       /* in seconds */
uint64_t key_of_visitor(uint32_t tuple, uint16_t pool);
void start_visitors(void);
void watch_visitors(void);
void note_activity(uint32_t client);
void note_hop(const struct node *n, const struct packet *packet);
void note_new_flow(uint32_t client, bool follows_open_pin);
void judge_visitors(void);

/* network.c */
struct node *route_tuple(uint32_t tuple);
void lose_routes(struct node *n, uint32_t routes, int64_t turns);
bool is_cut_off(const struct node *n); /* from the other nodes */
bool has_route(const struct node *n, uint32_t host);
bool reaches_backend(const struct node *n, uint16_t b);
uint32_t find_lost_routes(void); /* of all nodes */
void carry_change_hint(void *sender, uint32_t peer, uint32_t services);
/* Returns the backend whose kernel gets the packet; 0: it is dropped. */
uint16_t carry_packet(struct node *n, const struct packet *packet);

/* backends.c */
void start_lbhost(uint16_t b, bool has_lbhost);
void reboot_backend(uint16_t b);
void run_backend(uint16_t b);
uint32_t accept_syn(uint16_t b, const struct packet *syn); /* returns the number to acknowledge */
void drop_syn(uint16_t b, uint32_t client); /* after all, if the server is behind NAT */
void take_packet(uint16_t b, const struct packet *packet);
bool keeps_packet(uint16_t b, const struct packet *packet);
bool ignores_packet(uint16_t b, const struct packet *packet);
void ask_backend(struct node *n, uint16_t id);

/* nodes.c */
void boot_node(struct node *n);
void boot_node_alone(struct node *n, int64_t turns);
void join_cluster(struct node *n);
bool gossips(const struct node *n);
void start_agent(struct node *n);
void stop_agent(struct node *n, int64_t turns);
bool has_agent(const struct node *n);
void drain_node(struct node *n);
void power_off(struct node *n);
void run_node(struct node *n);
uint32_t host_of_node(const struct node *n);
uint16_t backend_of_id(const struct node *n, uint16_t id); /* 0: none */
uint16_t pool_of(uint32_t client_or_tuple);
uint64_t pin_of(const struct node *n, uint32_t tuple);
const struct hf_slot *slot_of(const struct node *n, uint32_t tuple);

/* gossip.c */
void start_gossip(void);
void connect_to_syncd(struct node *n);
bool has_record(const struct client *c);
void restart_syncds(void);
void run_gossip(void);

/* conntrack.c */
void flush_conntrack(uint16_t b);
/* The socket's end as lbhost sees it, which is by its entry if it is behind NAT. */
struct hf_tcp_state visible_end(const struct backend *h, const struct socket *s);
void report_end(struct backend *h, const struct socket *s);
/* Gives the listing those connections that the backend remembers without an entry. */
void give_translations(struct hf_list_import *listing, struct backend *h);

/* boards.c */
struct hf_kv_access access_board(struct node *n);
void carry_notices(void);

/* trace.c */
void start_trace(void);
bool traces_a_flow(void);
enum way traced_way(void);
/* Prints a line if the environment's HF_FLOW names the tuple. */
void trace(uint32_t tuple, const char *format, ...) __attribute__((format(printf, 2, 3)));
void trace_nodes(void);
void describe_break(uint32_t client, uint16_t to, const char *excuse);

/* excuses.c */
/* Whether it is a TCP connection, and each backend can tell if it has it. */
bool is_kept_by_lbhost(uint32_t client);
bool meets_guess(const struct client *c); /* at the node that gets its packets now */
enum excuse find_excuse(uint32_t client, uint16_t to);

/* verdict.c */
void start_verdict(void);
void note_broken(uint32_t client, uint16_t to); /* 0: its packets reach no backend */
void note_lost_packet(uint32_t client);
uint32_t count_broken(enum way way);
/* Each prints its counts, and returns whether they pass. */
bool judge_seed(double minutes, uint32_t flows);
bool judge_sum(void);

#endif
