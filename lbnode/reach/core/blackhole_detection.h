/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Detects blackholed services: distinguishes a service that has no clients from one whose packets
 * routers do not deliver (docs/operation/outages.md). No I/O.
 *
 * In each round, a node sends **probes** (test packets addressed to the services) to its routers.
 * It also publishes an entry in the cluster's KV store, with a bit for each service whose probes
 * have reached it. A service is **lost** if no node has received a probe or a client's packet for
 * HF_BLACKHOLE_LOST_ROUNDS rounds. Rounds count only while that is conclusive: all nodes publish
 * such entries, and the routers deliver this node's other probes.
 *
 * If clients' packets arrive but probes don't, a router is filtering the probes. Nodes share that
 * in a second entry, and remember it until a probe arrives.
 *
 * An entry's key is its kind, the node's ID and the digest of the services. Its body has a bit for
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
#define HF_BLACKHOLE_LOST_ROUNDS 6 /* rounds without a probe until a service is lost */
/* Replaces HF_BLACKHOLE_LOST_ROUNDS for a service whose probes have never arrived. It is higher,
 * since routers may still be learning the route. */
#define HF_BLACKHOLE_NEW_LOST_ROUNDS 15
/* The maximum number of services that are probed in a round. It applies separately to those whose
 * probes are missing, and to the others. */
#define HF_BLACKHOLE_SERVICES_PER_ROUND 64

/* Whether a service's probes reach the cluster. */
enum hf_reach {
	HF_REACH_UNKNOWN,
	HF_REACH_ARRIVES,
	HF_REACH_LOST,
	/* No probe has ever arrived, but that may be intended, so it is no outage. Either probes
	 * for other ports of the VIP have arrived, or the service has a range of ports or
	 * addresses, of which only one is probed. */
	HF_REACH_NEVER_ARRIVED,
};

const char *hf_reach_name(enum hf_reach reach);

/* Routers spread a service's probes over the nodes. This struct estimates the fraction of rounds in
 * which one reaches this node (a **hit**): `hits` out of `rounds`, counted up to the last hit.
 * Rounds in which no node got a probe for the service are left out. */
struct hf_hit_rate {
	uint32_t rounds, hits, rounds_since_hit;
	bool is_hit; /* a probe has arrived in this round */
};

/* Whether there have been enough hits to estimate the rate. */
bool hf_hit_rate_is_known(const struct hf_hit_rate *hit_rate);
/* Returns how many hits were expected since the last one, or 0 if the rate is not known. */
uint32_t hf_hit_rate_missed_hits(const struct hf_hit_rate *hit_rate);

struct hf_watched_service {
	struct hf_config_service service;
	enum hf_reach reach;
	const char *unknown_reason; /* "" unless `reach` is HF_REACH_UNKNOWN */
	struct hf_ms lost_at;	    /* when the first of the missed probes was sent */
	/* Routers deliver clients' packets, but drop the probes. */
	bool is_filtered;
	uint64_t arrived_count;	     /* number of probes that have reached this node */
	struct hf_hit_rate hit_rate; /* how often a probe from any node reaches this node */
	/* For each router, how often this node's own probes come back through it. */
	struct hf_hit_rate own_hit_rate[HF_ROUTERS_MAX];

	/* The remaining fields are private to blackhole_detection.c. `was_probed`: probes were sent
	 * in the last round. `is_in_outage`: the start of an outage was reported, and its end not
	 * yet. */
	bool has_ever_arrived, was_probed, is_in_outage;
	uint8_t missed_rounds;	   /* consecutive rounds in which no node got a probe */
	uint64_t packets_baseline; /* count of clients' packets when probes began to go missing */
};

struct hf_blackhole_callbacks {
	/* Returns why a lost probe for the service would prove nothing now, or NULL if it would be
	 * conclusive. */
	const char *(*inconclusive_reason)(void *context, const struct hf_config_service *service);
	/* Returns how many packets of the service's clients have reached this node so far. */
	uint64_t (*count_packets)(void *context, const struct hf_config_service *service);
	/* Sends `count` probes to each router. `index` is the service's index in `watched`. */
	void (*send_probes)(void *context, const struct hf_config_service *service, uint16_t index,
			    uint32_t count);
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	/* Reports that the outages of `count` services have begun (`is_lost`) or ended in this
	 * round. `first` is the first of these services. */
	void (*report_outage)(void *context, const struct hf_watched_service *first, uint32_t count,
			      bool is_lost);
	void *context;
};

/* Initialise it with zeros. */
struct hf_blackhole_detector {
	struct hf_watched_service *watched; /* sorted, so that the order is the same on all nodes */
	uint32_t count;
	uint32_t digest; /* digest of the services */

	/* The remaining fields are private to blackhole_detection.c. `self_id` is this node's ID,
	 * or 0 while unknown. `peer` has the other live nodes, and when each has last published an
	 * entry. */
	uint64_t self_id;
	struct hf_blackhole_peer {
		uint64_t id;
		struct hf_ms last_report;
	} peer[HF_MAX_PEERS];
	uint32_t peer_count;
	bool do_all_nodes_report; /* all nodes have published recent entries, as of this round */
	/* Bitmaps with a bit for each service, cleared after each round. In order: a probe has
	 * reached this node; a probe has reached any node; another node has found that routers
	 * filter the probes. */
	uint8_t arrived_here[HF_KV_BODY_MAX], arrived_anywhere[HF_KV_BODY_MAX],
		filtered_elsewhere[HF_KV_BODY_MAX];
	/* Where the round-robin probing of `watched` continues: [0] for services whose probes
	 * arrive, and [1] for those whose probes are missing. */
	uint32_t probe_cursor[2];
};

/* Sets the services to watch; those that remain keep their state. `salt` goes into the digest of
 * the services, so nodes cooperate only if they have the same salt. Returns 0, or -ENOMEM, which
 * leaves the old services in place. */
int hf_blackhole_configure(struct hf_blackhole_detector *detector, const struct hf_config *config,
			   uint64_t salt);
void hf_blackhole_free(struct hf_blackhole_detector *detector);

/* Sets the IDs of the other live nodes, which must be fewer than HF_MAX_PEERS. */
void hf_blackhole_set_nodes(struct hf_blackhole_detector *detector, uint64_t self,
			    const uint64_t *others, uint32_t count);

/* Handles a KV entry from another node. Entries of other kinds are ignored. */
void hf_blackhole_handle_entry(struct hf_blackhole_detector *detector,
			       const struct hf_kv_entry *entry, struct hf_ms now);
/* Records a probe that has reached this node. `index` is its service's index in `watched`. */
void hf_blackhole_on_probe(struct hf_blackhole_detector *detector, uint16_t index);
/* Call it in addition to hf_blackhole_on_probe() if this node itself has sent the probe, to this
 * router. */
void hf_blackhole_on_own_probe(struct hf_blackhole_detector *detector, uint16_t index,
			       uint32_t router);
/* Resets the statistics of all routers. Call it when routers have got new indexes. */
void hf_blackhole_reset_routers(struct hf_blackhole_detector *detector);

/* Evaluates the last round, and sends the next probes. Call it every HF_BLACKHOLE_ROUND_MS. `stamp`
 * is the cluster's clock. */
void hf_blackhole_run_round(struct hf_blackhole_detector *detector,
			    const struct hf_blackhole_callbacks *callbacks, struct hf_stamp stamp,
			    struct hf_ms now);

/* Returns the service's state, or NULL if it is not watched yet. The pointer is valid until
 * hf_blackhole_configure(). */
const struct hf_watched_service *hf_blackhole_find(const struct hf_blackhole_detector *detector,
						   const struct hf_config_service *service);

#endif
