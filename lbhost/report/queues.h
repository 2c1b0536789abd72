/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries the kernel for the listener of each service, and for what waits in its sockets
 * (sock_diag(7)). */
#ifndef HF_LBHOST_REPORT_QUEUES_H
#define HF_LBHOST_REPORT_QUEUES_H

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/report/results.h"

/* Stores in `results` whether each service has a listener, its accept queue, and its systemd
 * unit. */
void hf_listeners_update(struct hf_results *results, const struct hf_host_settings *settings,
			 struct hf_ms now);

struct hf_queues {
	const struct hf_host_settings *settings; /* set by the caller */
	/* The services to count for; set by the caller. */
	struct hf_report_key key[HF_RESULTS_SERVICES];
	bool lacks_udp_socket; /* set by the caller, too */
	/* How many datagrams have found no socket so far (UINT64_MAX: not read yet), and whether
	 * some did since the last scan. */
	uint64_t refused_datagrams;
	bool has_refused;
	struct {
		bool is_translated;
		uint32_t unread, half_open;
		uint64_t served[HF_SENT_SECONDS];
	} service[HF_RESULTS_SERVICES];
};

/* Scans all TCP connections of the host, and counts for each service in queues->key the unread
 * requests, half-open connections and recently served clients. If a UDP service lacks a
 * socket, also finds out what becomes of its datagrams. May run in any thread. */
void hf_queues_read(struct hf_queues *queues);
void hf_queues_apply(const struct hf_queues *queues, struct hf_results *results, struct hf_ms now);

#endif
