/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out from a backend's report (lib/service_report.h) whether it fails its clients. Its own
 * kernel must show the failures. Other backends of the pool only tell whether clients would fare
 * better there. Each service and each step of a connection is judged by itself, so a SYN flood
 * hides nothing but failed handshakes, and only at its own service. No I/O.
 */
#ifndef HF_LBNODE_HEALTH_FINDING_H
#define HF_LBNODE_HEALTH_FINDING_H

#include "lib/config/config.h"
#include "lib/service_report.h"

#define HF_PEERS_MAX 4

/* What a node knows of a pool's member. */
struct hf_evidence {
	const struct hf_config_service *const *services; /* of the pool */
	uint32_t service_count;
	const struct hf_host_report *report; /* NULL: there is no recent one */
	const struct hf_host_report *peer[HF_PEERS_MAX];
	uint32_t peer_count;
	uint32_t seconds; /* for so long nothing has changed, so that connections count */

	bool is_direct;	 /* it has no tunnel */
	bool had_lbhost; /* that could report */
	bool had_lists;	 /* so its port was open for this node */
	bool returns;	 /* its lbhost returns this node's probes */
	bool is_heard;	 /* its own address answers pings */
	int error;	 /* why there is no report: a negative errno, or 0 */

	/* By the packets of this node's clients, to all of the backend's services: */
	bool is_mute; /* none gets an answer, and nearly all of the other backends' do */
	uint64_t begun, answered; /* in the last 10 s */
};

enum hf_harm {
	HF_HARM_NONE,
	HF_HARM_POSSIBLE,
	HF_HARM_CERTAIN,
	HF_HARM_AVOIDABLE, /* certain, and other backends serve such clients */
};

struct hf_finding {
	enum hf_harm harm;
	struct hf_report_key key; /* family 0: no client's packets reach any service */
	enum hf_step step;
	enum hf_result result; /* the most frequent failure */
	uint16_t obstacles;    /* the facts of the report that explain it */
	bool lacks_tunnel;     /* or this does: probes did not return */
};

/* Returns the worst finding of all services. */
struct hf_finding hf_finding_make(const struct hf_evidence *evidence);

enum hf_outlook { HF_OUTLOOK_UNKNOWN, HF_OUTLOOK_FAILS, HF_OUTLOOK_RECOVERED };

/* Whether a finding still holds for a backend that gets few new connections, or none. */
enum hf_outlook hf_finding_review(const struct hf_finding *finding,
				  const struct hf_evidence *evidence);

#endif
