// SPDX-License-Identifier: BSD-2-Clause
/* The main loop of the unprivileged prober process (prober_process.h). Requests come from lbnode,
 * and are trusted. */
#include <errno.h>
#include <unistd.h>

#include "lbnode/health/probes/exchange.h"
#include "lbnode/health/probes/prober_process.h"
#include "lib/config/check_type.h"
#include "lib/daemon/child.h"

#define REQUESTS_PER_ITERATION 256

/* Returns false if there is no request. */
static bool serve_request(void)
{
	static const struct hf_exchange_ops *const ops[] = {
		[HF_METHOD_STREAM] = &hf_exchange_stream, [HF_METHOD_HTTP] = &hf_exchange_http,
		[HF_METHOD_GRPC] = &hf_exchange_grpc,	  [HF_METHOD_DATAGRAM] = &hf_exchange_udp,
		[HF_METHOD_DNS] = &hf_exchange_udp,
	};
	ProtobufCMessage *base;
	Holdfast__ExchangeRequest *request;
	int socket;
	const int err = hf_seqpacket_receive(
		HF_CHILD_PARENT_FD, &holdfast__exchange_request__descriptor, &base, &socket);

	if (err == -EAGAIN)
		return false;
	if (err) /* lbnode has exited */
		_exit(EXIT_SUCCESS);
	request = (Holdfast__ExchangeRequest *)base;
	if (request->cancels) {
		hf_exchange_cancel(request->id);
		protobuf_c_message_free_unpacked(base, NULL);
	} else {
		hf_exchange_add(ops[request->method], request, socket);
	}
	return true;
}

static void on_requests(uv_poll_t *poll, int status, int events)
{
	(void)poll;
	(void)status;
	(void)events;
	for (int i = 0; i < REQUESTS_PER_ITERATION && serve_request(); i++)
		continue;
}

int hf_prober_main(void)
{
	uv_loop_t *loop = uv_default_loop();
	uv_poll_t requests;

	/* libcurl is set up first, because it reads files, and the sandbox gets an empty list of
	 * readable folders. */
	if (!loop || !hf_transfers_init(loop) ||
	    hf_child_init_sandbox(HF_PROBER_NAME, loop, (const char *[]){ NULL }) < 0)
		return EXIT_FAILURE;
	hf_exchanges_init();
	uv_poll_init(loop, &requests, HF_CHILD_PARENT_FD);
	uv_poll_start(&requests, UV_READABLE, on_requests);
	return uv_run(loop, UV_RUN_DEFAULT);
}
