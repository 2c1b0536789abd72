/* SPDX-License-Identifier: BSD-2-Clause */
/* A libcurl transfer on an exchange's socket. Each one has a new connection, because clients must
 * be able to open one too. */
#ifndef HF_LBNODE_HEALTH_PROBES_TRANSFER_H
#define HF_LBNODE_HEALTH_PROBES_TRANSFER_H

#include "lbnode/health/core/failure.h"
#include "lbnode/health/probes/tls_sessions.h"
#include "lib/daemon/curl_loop.h"
#include "proto/probe.pb-c.h"

typedef void (*hf_transfer_done_fn)(void *context, CURLcode result);

struct hf_transfer {
	/* The caller sets these three. */
	hf_transfer_done_fn on_done;
	void *context;
	int socket; /* -1 once libcurl has taken it over */
	CURL *easy;
	CURLSH *cache;			/* of a stream's connection */
	struct hf_tls_session *session; /* NULL: none is resumed */
	bool has_failed;
	char error[CURL_ERROR_SIZE];
};

/* Sets up libcurl for this process. Returns false if out of memory. */
bool hf_transfers_init(uv_loop_t *loop);

/* Takes ownership of the socket, and queues a transfer with the request's URL and TLS settings. The
 * caller may then add its own options. Returns false if out of memory. */
bool hf_transfer_start(struct hf_transfer *transfer, const Holdfast__ExchangeRequest *request);
/* Ends the transfer, whether it is done or not, or was never started. */
void hf_transfer_close(struct hf_transfer *transfer);

/* Returns the cause for one of libcurl's errors. */
struct hf_cause hf_transfer_cause(const struct hf_transfer *transfer, CURLcode result);

#endif
