/* SPDX-License-Identifier: BSD-2-Clause */
/* A TCP connection between two nodes, with a time limit. */
#ifndef HF_SYNCD_TCP_H
#define HF_SYNCD_TCP_H

#include <uv.h>

#include "syncd/core/member.h"

/* A TCP connection. It must be the first member of a heap-allocated struct, its owner, which is
 * freed when the connection is closed. The owner sets the callbacks, which are never called after
 * hf_tcp_close(). */
struct hf_tcp {
	void (*on_data)(void *owner, const uint8_t *bytes, size_t length);
	/* `err`: UV_EOF, -ETIME if the time is up, or another error of libuv. */
	void (*on_error)(void *owner, int err);
	void (*on_sent)(void *owner, int err); /* after each write; may be NULL */
	uv_tcp_t handle;
	uv_timer_t timer;
	uv_connect_t connect;
	uv_write_t write;
	uv_buf_t request;
	int handles; /* number of handles that are not closed yet */
};

void hf_tcp_init(struct hf_tcp *tcp, uv_loop_t *loop);
/* Closes the connection. The owner is freed when the loop has run once more. */
void hf_tcp_close(struct hf_tcp *tcp);
/* Sets the time limit, from now on. */
void hf_tcp_set_timeout(struct hf_tcp *tcp, uint64_t ms);

/* The next three functions return 0 or an error of libuv. Buffers must stay valid until they are
 * sent. */
int hf_tcp_accept(struct hf_tcp *tcp, uv_stream_t *listener);
int hf_tcp_send_request(struct hf_tcp *tcp, const struct hf_gossip_address *to, uint8_t *request,
			size_t length);
int hf_tcp_write(struct hf_tcp *tcp, uv_buf_t bytes);

#endif
