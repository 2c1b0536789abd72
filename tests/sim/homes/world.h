/* SPDX-License-Identifier: BSD-2-Clause */
/* What the parts of sim_homes share. main.c says what it tests. */
#ifndef HF_TESTS_SIM_HOMES_WORLD_H
#define HF_TESTS_SIM_HOMES_WORLD_H

#include "lbnode/settle/listing.h"
#include "syncd/core/random.h"

#define BACKENDS 7 /* from 1 on */
#define SERVICES 2 /* flows take turns */
#define SLOTS	 31
#define FLOWS	 400
#define TUPLES	 (FLOWS * 100) /* each flow has those that leave its number as their remainder */
#define BUCKETS	 2560
#define TURN_MS	 50
#define HISTORY	 128 /* turns: more than a list may be old */
#define GOSSIP	 6   /* turns until a node knows of the others' tables */

/* A backend's socket. It is dead if its client has given the connection up. */
struct socket {
	uint32_t connection; /* counts those of its flow, from 1 on; 0: there is none */
	uint32_t tuple;
	uint32_t active; /* in which turn it last got a packet */
	bool is_hidden;
};

enum lists { LISTS_TRUE, LISTS_BLOCKED, LISTS_OTHERS_TOO, LISTS_ENDLESS };

struct backend {
	enum hf_returns version; /* of its lbhost */
	int64_t started;
	bool is_stopped, has_lied;
	enum lists lists;
	bool hides[SERVICES];
	uint32_t ticket, sockets_of[SERVICES];
	uint8_t changes;
	struct socket socket[HISTORY][FLOWS]; /* by turn */
};

struct fetch {
	int64_t ends; /* 0: there is none */
	struct hf_listing listing;
	int64_t taken;
};

struct node {
	struct hf_bucket buckets[BUCKETS];
	struct hf_marks marks[BUCKETS];
	uint64_t counters[HF_SHARING_COUNTER_END];
	uint8_t mode, may_have_pin[HF_PIN_RANGES];
	struct hf_unlisted unlisted;
	struct hf_slot slots[SLOTS];
	struct hf_sharing sharing;
	struct hf_sweeper sweeper;
	struct hf_settled *settled;
	struct fetch fetch[BACKENDS];
	int64_t started, agent_started, table_changed;
	uint32_t serving[HISTORY]; /* by turn: a bit for each backend in its table */
	uint64_t told[HISTORY];	   /* by turn: the digest of its homes */
};

struct client {
	uint32_t connection;
	int64_t began;
	uint16_t at;	   /* its backend; 0: it is closed */
	uint32_t tuple;	   /* its addresses and ports */
	bool is_reused;	   /* the connection before had the same */
	bool has_lost_pin; /* its node died before it had exported it */
	struct {
		uint16_t backend;
		int64_t stamp; /* a turn */
	} record;
};

extern struct world {
	struct hf_random random;
	unsigned long seed;
	int64_t turn, last_reboot, last_lie;
	bool is_calm;
	uint32_t serving, node_count;
	struct backend backend[BACKENDS];
	struct client client[FLOWS];
	uint64_t packets, detours, begun, unpinned, excused;
	struct node *nodes;
} w;

#define NOW    HF_MS(w.turn *TURN_MS)
#define AGO(n) ((w.turn - (n)) % HISTORY)

/* main.c */
uint32_t below(uint32_t n);
bool happens(uint32_t turns); /* a fault that comes once in so many turns */
void must(bool holds, const char *claim);
struct hf_packet packet_of(uint32_t tuple);
struct node *route_flow(uint32_t flow);
uint64_t digest_of(uint32_t flow);
struct node *owner_of(uint32_t flow, int which);

/* backends.c */
void start_lbhost(uint16_t b, enum hf_returns version);
void run_backend(uint16_t b);
void open_socket(uint16_t b, uint32_t flow);
bool keeps_packet(uint16_t b, uint32_t flow);
void ask_backend(struct node *n, uint16_t b);

/* packets.c */
void send_syn(struct node *n, uint32_t flow);
void send_packet(struct node *n, uint32_t flow, uint8_t tcp_flags);
uint64_t pin_of(struct node *n, uint32_t flow);
struct hf_record record_of(uint32_t flow);

#endif
