/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends one request to a backend's lbhost, and reads its list of connections or its report. */
#ifndef HF_LBNODE_HOST_CLIENT_H
#define HF_LBNODE_HOST_CLIENT_H

#include <uv.h>

#include "lib/backend/connection_list.h"
#include "lib/backend/service_report.h"
#include "lib/net/address.h"

struct hf_host_client {
	/* Set by the caller. take() returns -EAGAIN until the answer is complete. ended() gets 0 or
	 * a negative errno; the client is free again then. */
	uint8_t request[HF_CONN_LIST_REQUEST_SIZE + HF_REPORT_REQUESTED_MAX * HF_REPORT_KEY_SIZE];
	size_t request_size;
	int (*on_data)(void *context, const uint8_t *bytes, size_t length);
	void (*on_done)(void *context, int err);
	void *context;

	uv_poll_t poll;
	int fd, err;
	struct hf_ms started;
};

/* Sends the request. If that fails at once, so does the call of ended(). */
void hf_host_client_start(struct hf_host_client *client, uv_loop_t *loop,
			  const struct hf_address *from, const struct hf_address *to,
			  uint16_t port);

/* Ends a client that has started: now, or if it takes longer than `most`. */
void hf_host_client_close(struct hf_host_client *client, int err);
void hf_host_client_check_timeout(struct hf_host_client *client, struct hf_ms timeout);

#endif
