/* SPDX-License-Identifier: BSD-2-Clause */
/* Counts the packets of each client for `lbctl clients`. Each running lbctl has a session with its
 * own filter and counts. All sessions share one packet sampler, which runs only while there is a
 * session. */
#ifndef HF_LBNODE_CONTROL_CLIENT_SAMPLING_H
#define HF_LBNODE_CONTROL_CLIENT_SAMPLING_H

#include <uv.h>

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

#define HF_SAMPLING_SESSIONS_MAX 8 /* a session costs about 1 MB, and CPU time for each sample */

/* The fields are private to client_sampling.c. */
struct hf_sampling {
	const struct hf_forwarding *forwarding;
	/* The hook in the data plane to which the sampler's BPF program is attached. */
	struct hf_tap *tap;
	struct hf_sampler *sampler; /* NULL: there is no session */
	struct hf_sampling_session *sessions[HF_SAMPLING_SESSIONS_MAX];
	uint32_t session_count;
	uv_timer_t tick_timer;
};

void hf_sampling_init(struct hf_sampling *sampling, uv_loop_t *loop,
		      const struct hf_forwarding *forwarding, struct hf_tap *tap);
void hf_sampling_stop(struct hf_sampling *sampling);

/* Begins, continues or ends a session, as the request says. Only the reply that ends a session has
 * the counts. Returns false if no reply can be sent. */
bool hf_sampling_answer(struct hf_sampling *sampling, const Holdfast__ClientsAsk *request,
			struct hf_connection *to);

#endif
