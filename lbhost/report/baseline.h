/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Learns what is usual for a service: how soon it answers, and how many requests go unanswered
 * between two answers. This baseline distinguishes an outage from bots and long polls, and overload
 * from a service that is slow by nature. No I/O.
 */
#ifndef HF_LBHOST_REPORT_BASELINE_H
#define HF_LBHOST_REPORT_BASELINE_H

#include "lib/backend/service_report.h"
#include "lib/base/time.h"

/* Tracks runs of consecutive failures: the length of the current run, and the average length of
 * past ones. A success ends a run, but at most one run a second counts for the average. */
struct hf_failure_run {
	uint32_t length, ended_count;
	float usual_length;
	int64_t last_success_s;
};

/* The usual behaviour of one service. Initialise this with zeros. */
struct hf_baseline {
	struct hf_failure_run unanswered, stalled;
	/* Sets of clients, with one bit for each hashed address: those that the service has ever
	 * answered, and those left unanswered since its last answer. */
	uint64_t served_clients, lost_clients;
	uint64_t answers;
	uint64_t last_client;
	/* When the service last answered another client than the one before. This shows that it has
	 * several clients. */
	struct hf_ms client_changed_at;
	float usual_ms, recent_ms;
	float usual_reply_bytes; /* average bytes sent after a TLS handshake */
};

#define HF_BASELINE_FACTS                                                                      \
	(HF_ANSWERS_QUICKLY | HF_IS_SLOW | HF_LOSES_CLIENTS | HF_TLS_STALLS | HF_TLS_REPLIES | \
	 HF_HAS_MANY_CLIENTS)

/* Adds an answered request. `client` comes from hf_client_bit(). */
void hf_baseline_add_answer(struct hf_baseline *baseline, uint64_t client, int64_t latency_ms,
			    struct hf_ms now);
/* Records a request that the service has not answered. `client` comes from hf_client_bit(), or is 0
 * if the service may have rejected that client on purpose. */
void hf_baseline_add_failure(struct hf_baseline *baseline, uint64_t client);
/* Records how many bytes the service has sent on a connection after the TLS handshake. `is_waiting`
 * is true if the client was left waiting for more. */
void hf_baseline_add_tls_reply(struct hf_baseline *baseline, uint32_t bytes, bool is_waiting,
			       struct hf_ms now);

/* Returns which of the flags in HF_BASELINE_FACTS (such as slow, or losing clients) apply to the
 * service now, compared with its usual behaviour. */
uint16_t hf_baseline_facts(const struct hf_baseline *baseline, struct hf_ms now);

#endif
