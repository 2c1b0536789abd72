/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tells a service without clients from one whose packets routers do not deliver
 * (docs/operation/outages.md). No I/O.
 *
 * In each round, a node sends probes for the services to its routers, and posts a notice with a bit
 * for each service whose probes have reached it. A service is lost if no node has had a probe or a
 * client's packet for HF_BLACKHOLE_LOST_ROUNDS rounds. Rounds count only while that proves
 * something: all nodes post such notices, and the routers deliver this node's other probes.
 *
 * If clients' packets arrive but probes don't, a router filters the probes. Nodes tell each other
 * by a second notice, and remember it until a probe arrives.
 *
 * A notice's key is its kind, the node's id and the digest of the services. The body has a bit for
 * each service, in the order of `watched`.
 */
#ifndef HF_LBNODE_REACH_BLACKHOLE_DETECTION_H
#define HF_LBNODE_REACH_BLACKHOLE_DETECTION_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/other/vip_probe_types.h"
#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"
#include "lib/config/config.h"

#define HF_BLACKHOLE_ROUND_MS	 1000
#define HF_BLACKHOLE_LOST_ROUNDS 6 /* rounds */
/* The same if no probe has arrived yet: routers may be learning. */
#define HF_BLACKHOLE_NEW_ROUNDS 15
/* Probed in a round, and as many again whose probes are missed. */
#define HF_BLACKHOLE_SERVICES_PER_ROUND 64

enum hf_reach {
	HF_REACH_UNKNOWN,
	HF_REACH_ARRIVES,
	HF_REACH_LOST,
	/* No probe has ever arrived, which may be intended: other ports of the VIP are open, or the
	 * probe is for just one of the service's ports or addresses. */
	HF_REACH_NEVER,
};

const char *hf_reach_name(enum hf_reach reach);

/* How often some kind of probe for a service reaches this node. It counts rounds in which any node
 * got any probe for it: recent ones up to the last hit, the hits among them, and all rounds since.
 */
struct hf_probe_share {
	uint32_t rounds, hits, rounds_since_hit;
	bool is_hit; /* in this round */
};

/* Whether there have been enough hits to know the share. */
bool hf_probe_share_is_known(const struct hf_probe_share *share);
/* How many hits there should have been since the last one; 0 if the share is not known. */
uint32_t hf_probe_share_missed(const struct hf_probe_share *share);

struct hf_watched_service {
	struct hf_config_service service;
	enum hf_reach reach;
	const char *unknown_reason; /* "" unless it is */
	struct hf_ms lost_at;	    /* when the first of the missed probes was sent */
	bool is_filtered;
	uint64_t arrived_count;				 /* probes at this node */
	struct hf_probe_share share;			 /* of all nodes' probes */
	struct hf_probe_share own_share[HF_ROUTERS_MAX]; /* of this node's, through each router */

	/* The rest is blackhole_detection.c's own. */
	bool has_ever_arrived, was_probed, is_reported;
	uint8_t missed_rounds;	   /* rounds */
	uint64_t packets_baseline; /* of clients, when probes began to be missed */
};

struct hf_blackhole_callbacks {
	/* Why a lost probe for the service would prove nothing now; NULL: it would. */
	const char *(*inconclusive_reason)(void *context, const struct hf_config_service *service);
	/* How many of its clients' packets have reached this node so far. */
	uint64_t (*count_packets)(void *context, const struct hf_config_service *service);
	/* Sends `count` probes to each router. `place` is the service's in `watched`. */
	void (*send_probes)(void *context, const struct hf_config_service *service, uint16_t index,
			    uint32_t count);
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	/* Outages of `count` services have begun or ended in this round. */
	void (*report_outage)(void *context, const struct hf_watched_service *first, uint32_t count,
			      bool is_lost);
	void *context;
};

/* All zero at first. */
struct hf_blackhole_detector {
	struct hf_watched_service *watched; /* sorted, so that the order is the same on all nodes */
	uint32_t count;
	uint32_t digest; /* of the services */

	/* The rest is blackhole_detection.c's own. */
	uint64_t self;
	struct hf_blackhole_peer {
		uint64_t id;
		struct hf_ms last_report;
	} peer[HF_MAX_PEERS];
	uint32_t peer_count;
	bool do_all_nodes_report; /* in this round */
	/* Since the last round: probes at this node, probes at any node, others' filtered ones. */
	uint8_t arrived_here[HF_KV_BODY_MAX], arrived_anywhere[HF_KV_BODY_MAX],
		filtered_elsewhere[HF_KV_BODY_MAX];
	uint32_t next[2]; /* to be probed: among all services, and among those that are missed */
};

/* Keeps what is known of services that stay. `salt` is the same on nodes that recognise each
 * other's probes. Returns 0, or -ENOMEM: then the former services stay. */
int hf_blackhole_configure(struct hf_blackhole_detector *detector, const struct hf_config *config,
			   uint64_t salt);
void hf_blackhole_free(struct hf_blackhole_detector *detector);

/* Sets the other living nodes, fewer than HF_MAX_PEERS. */
void hf_blackhole_set_nodes(struct hf_blackhole_detector *detector, uint64_t self,
			    const uint64_t *others, uint32_t count);

/* Takes any notice of the board. */
void hf_blackhole_handle_entry(struct hf_blackhole_detector *detector,
			       const struct hf_kv_entry *entry, struct hf_ms now);
/* Takes a probe that has reached this node, by its service's place in `watched`. */
void hf_blackhole_on_probe(struct hf_blackhole_detector *detector, uint16_t index);
/* Also, if it is one that this node has sent to this router. */
void hf_blackhole_on_own_probe(struct hf_blackhole_detector *detector, uint16_t index,
			       uint32_t router);
/* To be called when the numbers of routers have new meanings. */
void hf_blackhole_reset_routers(struct hf_blackhole_detector *detector);

/* To be called every HF_BLACKHOLE_ROUND_MS. `stamp`: the cluster's clock. */
void hf_blackhole_run_round(struct hf_blackhole_detector *detector,
			    const struct hf_blackhole_callbacks *callbacks, struct hf_stamp stamp,
			    struct hf_ms now);

/* NULL: the service is not watched yet. Valid until hf_blackhole_configure(). */
const struct hf_watched_service *hf_blackhole_find(const struct hf_blackhole_detector *detector,
						   const struct hf_config_service *service);

#endif
