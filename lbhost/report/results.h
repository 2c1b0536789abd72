/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns the connections that the data plane samples (lbhost/bpf/conn_sampling.h) into counts for
 * each service and second. No I/O. */
#ifndef HF_LBHOST_REPORT_RESULTS_H
#define HF_LBHOST_REPORT_RESULTS_H

#include "lbhost/bpf/types.h"
#include "lbhost/report/baseline.h"
#include "lib/backend/service_report.h"
#include "lib/base/time.h"

/* The size of the service table. If there are more services, as in a port scan, those that never
 * had a client are evicted first. */
#define HF_RESULTS_SERVICES 1024
#define HF_KNOWN_CLIENTS    16384

struct hf_service_history {
	struct hf_service_report report; /* report.second[0] is the second `newest_s` */
	int64_t newest_s;
	struct hf_baseline baseline;
	struct hf_ms sent_at;	    /* when the service last sent data, or became known */
	struct hf_ms checked_at;    /* start time of the health check whose result the report has */
	struct hf_ms half_open_at;  /* when the service last had half-open connections */
	struct hf_ms untroubled_at; /* when the service last had no problem */
	/* When an obstacle, such as a missing listener or route, last disappeared. */
	struct hf_ms repaired_at;
	struct hf_ms listened_at; /* when the service last had a listener */
	/* The longest recent time to answer, and when it occurred. */
	struct hf_ms slowest, slowest_at;
	bool has_unseen_answers;   /* the answers leave by an interface without lbhost's program */
	uint32_t queued;	   /* length of the accept queue */
	struct hf_ms queued_since; /* the accept queue has not shrunk since this time */
	uint64_t cgroup;	   /* cgroup ID of the listener */
};

/* How a sampled connection is currently counted for its service, so that the count can be
 * corrected. */
struct hf_counted {
	uint8_t result;
	bool is_syn_repeated;
	int64_t second;
};

/* The counts of all services. Initialise this with zeros. */
struct hf_results {
	struct hf_report_key key[HF_RESULTS_SERVICES]; /* family 0: the entry is free */
	struct hf_service_history service[HF_RESULTS_SERVICES];
	struct hf_counted counted[HF_SAMPLE_CELLS];
	/* Hashes of clients and ports that have had an answer. */
	uint16_t known_clients[HF_KNOWN_CLIENTS];
};

/* Counts what has changed in the sampled connections, and frees the cells of those whose result is
 * final. Call it about twice a second. */
void hf_results_update(struct hf_results *results, struct hf_sample_table *samples,
		       struct hf_ms now);

/* Returns the service's index in `keys`, or -1. */
int hf_results_find(const struct hf_report_key keys[HF_RESULTS_SERVICES],
		    const struct hf_report_key *key);
/* Returns the service, which is added if it is new. */
struct hf_service_history *hf_results_get(struct hf_results *results,
					  const struct hf_report_key *key, struct hf_ms now);

/* Updates the service's obstacles: of the flags in `checked`, those in `found` are true now. */
void hf_results_set_obstacles(struct hf_service_history *service, uint16_t checked, uint16_t found,
			      struct hf_ms now);
/* Stores whether the service has a listener now, and the length of its accept queue. */
void hf_results_set_listener(struct hf_service_history *service, bool is_listening, uint32_t queued,
			     struct hf_ms now);
/* hf_results_set_connections() stores how many of the service's connections have requests that
 * nobody reads, and the clients that were sent data in each of the last seconds, the present one
 * first. */
#define HF_SENT_SECONDS 3
void hf_results_set_connections(struct hf_service_history *service, uint32_t unread,
				const uint64_t served[HF_SENT_SECONDS], struct hf_ms now);

#endif
