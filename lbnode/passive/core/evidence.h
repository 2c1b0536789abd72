/* SPDX-License-Identifier: BSD-2-Clause */
/* The evidence by which passive health checking decides whether a backend fails its real clients.
 * It consists of **reports** from lbhost (the agent on each backend), and of this node's own
 * observations. A report counts the results of new connections, for each service and each of the
 * last seconds. No I/O. */
#ifndef HF_LBNODE_HEALTH_EVIDENCE_H
#define HF_LBNODE_HEALTH_EVIDENCE_H

#include "lbnode/cluster/core/node_presence.h"
#include "lib/backend/service_report.h"
#include "lib/config/config.h"

#define HF_PEERS_MAX	     4
#define HF_WINDOW_LIMITS_MAX HF_REPORT_REQUESTED_MAX

/* What a node knows about one backend of a pool. */
struct hf_evidence {
	const struct hf_config_service *const *services; /* the pool's services */
	uint32_t service_count;
	/* The backend's own report; NULL if there is no recent one. */
	const struct hf_host_report *report;
	/* Reports of other backends of the pool, for comparison. */
	const struct hf_host_report *peer[HF_PEERS_MAX];
	uint32_t peer_count;
	/* The window of the evidence: seconds since the backend's state last changed. Older
	 * connections don't count. */
	uint32_t seconds;

	bool is_direct;	 /* the backend is reached by direct routing, without a tunnel */
	bool had_lbhost; /* the backend has had an lbhost that can send reports */
	/* lbhost has at some time sent its list of connections, so its TCP port was reachable from
	 * this node. */
	bool has_sent_conn_list;
	/* lbhost sends back the test packets that this node sends through the tunnel. */
	bool returns_tunnel_probes;
	bool answers_pings;	/* the backend's own address answers pings */
	struct hf_ms report_at; /* when the last request for it ended */
	int report_error;	/* why there is no report: a negative errno, or 0 */
	/* If the backend's machine is also a load balancer node: whether that node is alive. Such a
	 * node runs the backend's lbhost. */
	enum hf_presence node_presence;

	/* The next three fields are observed in the packets of this node's clients, over all of the
	 * backend's services. */
	/* No client gets an answer, while nearly all clients of other backends do. */
	bool answers_no_client;
	uint64_t connections_started, connections_answered; /* counts for the last 10 s */
	/* The same counts for the pool's services, at all backends. */
	struct {
		uint64_t begun, answered;
	} pool_connections;
	/* For each of `services`, whether any backend has ever answered a client. NULL: unknown. */
	const bool *service_has_answered;

	bool is_this_machine;
	bool may_have_lbhost; /* it is too early to conclude that the backend has none */

	/* Shorter windows for single services. They exclude failures from before a service's
	 * ejection has ended. */
	uint32_t limit_count;
	struct {
		struct hf_report_key key;
		uint32_t seconds;
	} limit[HF_WINDOW_LIMITS_MAX];
};

static inline bool hf_evidence_is_other_node(const struct hf_evidence *evidence)
{
	return evidence->node_presence == HF_PRESENCE_ALIVE && !evidence->is_this_machine;
}

/* Limits the evidence about a service to the last `seconds`. Returns false if the array of limits
 * is full. */
bool hf_evidence_limit_window(struct hf_evidence *evidence, const struct hf_report_key *key,
			      uint32_t seconds);
/* Returns how many of the last seconds count for a service. */
uint32_t hf_evidence_window_s(const struct hf_evidence *evidence, const struct hf_report_key *key);

/* Returns the key by which reports identify the service. A range is represented by its start. */
static inline struct hf_report_key hf_service_report_key(const struct hf_config_service *service)
{
	return (struct hf_report_key){ service->vips.address, service->port, service->protocol };
}

/* Whether the service has one VIP, and one port of TCP or UDP. */
bool hf_service_has_one_port(const struct hf_config_service *service);
/* Whether the configured service covers the VIP, port and protocol in `key`. */
bool hf_service_matches_key(const struct hf_config_service *service,
			    const struct hf_report_key *key);
/* Returns the pool's TCP service that this part of a report is about, or NULL. */
const struct hf_config_service *hf_evidence_find_service(const struct hf_evidence *evidence,
							 const struct hf_service_report *report);
/* Whether the reported service has ever served a client, at this backend or at another. lbhost
 * forgets that when the backend reboots, so the node's own record counts too. */
bool hf_evidence_is_service_used(const struct hf_evidence *evidence,
				 const struct hf_service_report *report);

/* Given that this node's test connection to the service `key` has failed at the backend: whether
 * its clients fail there, too. `is_alive`: the backend has refused it, or passes its check. */
bool hf_evidence_confirms_probe(const struct hf_evidence *evidence, const struct hf_report_key *key,
				bool is_alive);

#endif
