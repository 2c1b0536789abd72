// SPDX-License-Identifier: BSD-2-Clause
/* TCP: the backend is good if the connection opens. It is reset, not closed. So neither side keeps
 * it in TIME_WAIT, and the application does not wait for a request. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/health/probe_kind.h"
#include "lib/handle.h"
#include "lib/sockaddr.h"

struct tcp {
	struct hf_probe probe;
	uv_tcp_t socket;
	uv_connect_t request;
	uv_timer_t refusal; /* reports later that connect(2) failed at once */
	int error;	    /* errno of that; 0: it did not fail */
};

static void on_tcp_connected(uv_connect_t *request, int status)
{
	struct tcp *tcp = request->data;

	/* The probe was given up. */
	if (status == UV_ECANCELED)
		return;
	hf_probe_answer(&tcp->probe, status == 0, status ? strerror(-status) : NULL);
}

static void on_tcp_refusal(uv_timer_t *timer)
{
	struct tcp *tcp = timer->data;

	hf_probe_answer(&tcp->probe, false, strerror(tcp->error));
}

/* Closes the second handle of a probe that failed at once. */
static void on_refused_closed(uv_handle_t *handle)
{
	struct tcp *tcp = handle->data;

	uv_close((uv_handle_t *)&tcp->refusal, hf_handle_free_data);
}

static struct hf_probe *start_tcp(struct hf_prober *prober, const struct hf_probe_target *target,
				  int socket)
{
	struct tcp *tcp = calloc(1, sizeof(*tcp));
	struct sockaddr_storage address;
	int err;

	if (!tcp) {
		close(socket);
		return NULL;
	}
	tcp->socket.data = tcp->request.data = tcp->refusal.data = tcp;
	uv_tcp_init(prober->loop, &tcp->socket);
	uv_tcp_open(&tcp->socket, socket);
	hf_sockaddr_set(&address, &target->address, target->port);
	err = uv_tcp_connect(&tcp->request, &tcp->socket, (struct sockaddr *)&address,
			     on_tcp_connected);
	if (!err)
		return &tcp->probe;
	if (hf_probe_is_own_fault(-err)) {
		uv_close((uv_handle_t *)&tcp->socket, hf_handle_free_data);
		return NULL;
	}
	tcp->error = -err;
	uv_timer_init(prober->loop, &tcp->refusal);
	uv_timer_start(&tcp->refusal, on_tcp_refusal, 0, 0);
	return &tcp->probe;
}

static void end_tcp(struct hf_probe *probe)
{
	struct tcp *tcp = (struct tcp *)probe;

	if (tcp->error)
		uv_close((uv_handle_t *)&tcp->socket, on_refused_closed);
	else if (uv_tcp_close_reset(&tcp->socket, hf_handle_free_data) < 0)
		uv_close((uv_handle_t *)&tcp->socket, hf_handle_free_data);
}

const struct hf_probe_kind hf_probe_tcp = { start_tcp, end_tcp, SOCK_STREAM, false };
