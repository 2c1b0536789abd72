/* SPDX-License-Identifier: BSD-2-Clause */
/* The evidence by which passive health judges a backend, and which parts of it count. No I/O. */
#ifndef HF_LBNODE_HEALTH_EVIDENCE_H
#define HF_LBNODE_HEALTH_EVIDENCE_H

#include "lbnode/health/core/node_presence.h"
#include "lib/backend/service_report.h"
#include "lib/config/config.h"

#define HF_PEERS_MAX  4
#define HF_LIMITS_MAX HF_REPORT_REQUESTED_MAX

/* What a node knows of a pool's member. */
struct hf_evidence {
	const struct hf_config_service *const *services; /* of the pool */
	uint32_t service_count;
	const struct hf_host_report *report; /* NULL: there is no recent one */
	const struct hf_host_report *peer[HF_PEERS_MAX];
	uint32_t peer_count;
	uint32_t seconds; /* for so long nothing has changed, so that connections count */

	bool is_direct;		 /* it has no tunnel */
	bool had_lbhost;	 /* that could report */
	bool has_sent_conn_list; /* so its port was open for this node */
	bool returns_probes;	 /* its lbhost returns this node's probes */
	bool answers_pings;	 /* its own address answers pings */
	int error;		 /* why there is no report: a negative errno, or 0 */
	enum hf_presence node;	 /* of the node on its host, which runs its lbhost */

	/* By the packets of this node's clients, to all of the backend's services: */
	bool answers_no_client; /* none gets an answer, and nearly all of the other backends' do */
	uint64_t connections_started, connections_answered; /* in the last 10 s */
	/* For each of `services`: any backend has ever answered a client. NULL: unknown. */
	const bool *has_answered;

	/* Services for which fewer seconds count. */
	uint32_t limit_count;
	struct {
		struct hf_report_key key;
		uint32_t seconds;
	} limit[HF_LIMITS_MAX];
};

/* Returns false if there is no room for another limit. */
bool hf_evidence_add_limit(struct hf_evidence *evidence, const struct hf_report_key *key,
			   uint32_t seconds);
/* How many of the last seconds count for a service. */
uint32_t hf_evidence_seconds(const struct hf_evidence *evidence, const struct hf_report_key *key);

bool hf_service_matches_key(const struct hf_config_service *service,
			    const struct hf_report_key *key);
/* Returns the pool's TCP service that a part of a report is about, or NULL. */
const struct hf_config_service *hf_evidence_find_service(const struct hf_evidence *evidence,
							 const struct hf_service_report *report);
/* Whether that service has ever served a client. The node may remember this when lbhost does not,
 * as after a reboot of the backend. */
bool hf_evidence_is_service_used(const struct hf_evidence *evidence,
				 const struct hf_service_report *report);

#endif
