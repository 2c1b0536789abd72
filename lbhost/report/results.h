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
	/* per-second counts; report.second[0] is for the second `newest_s`. */
	struct hf_service_report report;
	int64_t newest_s;
	struct hf_baseline baseline;
	struct hf_ms sent_at;	    /* when the service last sent data, or was added to the table */
	struct hf_ms checked_at;    /* start time of the health check whose result the report has */
	struct hf_ms half_open_at;  /* when the service last had half-open connections */
	struct hf_ms untroubled_at; /* when the service last had no problem */
	/* When a cause of failures, such as a missing listener or route, last disappeared. */
	struct hf_ms repaired_at;
	bool is_watched;	  /* a node has asked about the service */
	bool is_translated;	  /* UDP: it has no socket here, since NAT leads elsewhere */
	struct hf_ms closed_at;	  /* when hf_service_is_closed() last became true */
	struct hf_ms listened_at; /* when the service last had a listener */
	/* The service's highest recent latency, and when it occurred. */
	struct hf_ms slowest, slowest_at;
	/* The service's replies leave by an interface without lbhost's programs, so they can't be
	 * observed. */
	bool has_unseen_answers;
	uint32_t queued;	   /* length of the accept queue */
	struct hf_ms queued_since; /* the accept queue has not moved since this time */
	uint32_t datagram_bytes;   /* UDP: the memory that unread datagrams take */
	uint64_t cgroup;	   /* cgroup ID of the listener */
};

/* The result and second under which a sampled connection is counted now. When its result changes,
 * this count is subtracted again. */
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
	/* A hash set of the clients that have had an answer, each with the service's port. */
	uint16_t known_clients[HF_KNOWN_CLIENTS];
};

/* Counts what has changed in the sampled connections, and frees the cells of those whose result is
 * final. Call it about twice a second. */
void hf_results_update(struct hf_results *results, struct hf_sample_table *samples,
		       struct hf_ms now);

/* Returns the service's index in `keys`, or -1. */
int hf_results_find(const struct hf_report_key keys[HF_RESULTS_SERVICES],
		    const struct hf_report_key *key);
/* Returns the history of the service with this key. A new service is added, and may evict
 * another. */
struct hf_service_history *hf_results_get(struct hf_results *results,
					  const struct hf_report_key *key, struct hf_ms now);

/* Updates the flags of the service's obstacles, such as a missing listener or route. Of the flags
 * in `checked`, those in `found` are set, and the others cleared. */
void hf_results_set_obstacles(struct hf_service_history *service, uint16_t checked, uint16_t found,
			      struct hf_ms now);
/* Stores whether the service has a listener now, and the length of its accept queue. */
void hf_results_set_listener(struct hf_service_history *service, bool is_listening, uint32_t queued,
			     struct hf_ms now);
/* Stores what becomes of datagrams for a UDP service without a socket: whether NAT forwards some,
 * and whether the kernel has dropped any for want of a socket, at whichever port. */
void hf_results_set_datagrams(struct hf_service_history *service, bool is_translated,
			      bool has_refused, struct hf_ms now);
/* Whether nodes should learn that the service's port has just closed. */
bool hf_results_has_just_closed(const struct hf_service_history *service, struct hf_ms now);
/* hf_results_set_connections() stores the result of a scan of the service's connections. `unread`
 * is the number whose request the service has not read. `served[i]` is the set of clients that were
 * last sent data i seconds ago. */
#define HF_SENT_SECONDS 3
void hf_results_set_connections(struct hf_service_history *service, uint32_t unread,
				const uint64_t served[HF_SENT_SECONDS], struct hf_ms now);

#endif
