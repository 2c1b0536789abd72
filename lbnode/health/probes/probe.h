/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder runs **probes**: single health checks of a backend. Start here.
 *
 * A probe ends with a result, or the caller cancels it. The configured check says what to send and
 * which answers pass. The caller enforces the timeout.
 *
 * A probe with a socket has two stages. The first waits for the backend's kernel (probe_socket.c).
 * It is cheap, so a dead backend is found on time under any load. The second, the **exchange**,
 * reads the server's answer in an unprivileged process (prober_process.h).
 */
#ifndef HF_LBNODE_HEALTH_PROBE_H
#define HF_LBNODE_HEALTH_PROBE_H

#include <uv.h>

#include "lbnode/health/core/failure.h"
#include "lbnode/health/core/reported_weight.h"
#include "lbnode/health/core/rise_fall.h"
#include "lib/config/certificate.h"
#include "lib/config/config.h"

/* The destination of a probe. It is needed only while the probe starts. */
struct hf_probe_target {
	const struct hf_config_check *check;
	const char *pool, *backend; /* names, passed to check commands */
	struct hf_address address;  /* the address that the socket connects to */
	uint16_t port;		    /* host order */
	struct hf_certificate certificate;
	uint64_t key; /* identifies the checked backend */
	uint32_t pool_index;
	uint32_t timeout_ms; /* of the exchange */
	bool is_urgent;	     /* the exchange goes before others of its pool */
	/* For probes through a tunnel: */
	uint32_t mark;		      /* socket mark that selects the path; 0: none */
	const struct hf_address *vip; /* the packets' destination inside the tunnel */
};

/* Receives a probe's result. It is called once, and never from within hf_probe_start(). `cause`
 * says why the probe failed, and is valid only during the call. A failure without a cause means
 * that the probe was lost through this node's own fault, which says nothing about the backend.
 * `weight` is the weight that an HTTP response reports. */
typedef void (*hf_probe_done_fn)(void *context, bool passed, const struct hf_cause *cause,
				 struct hf_reported_weight weight);

struct hf_prober; /* state shared by all probes of an event loop */
struct hf_probe;

/* Creates a prober, in a program whose main() calls hf_prober_main(). Returns NULL if out of
 * memory. */
struct hf_prober *hf_prober_new(uv_loop_t *loop);
/* Frees the prober. All probes must have ended. The event loop must then run until all handles are
 * closed. */
void hf_prober_delete(struct hf_prober *prober);

/* Starts a probe. Returns NULL if this node lacks sockets or memory, which is not the backend's
 * fault. */
struct hf_probe *hf_probe_start(struct hf_prober *prober, const struct hf_probe_target *target,
				hf_probe_done_fn done, void *context);

/* Sets the socket mark that sends a socket's packets through a backend's tunnel. Also sets a
 * special TTL, by which backends distinguish checks from clients. Does nothing if `mark` is 0.
 * Returns the same as setsockopt(2). */
int hf_probe_mark_socket(int fd, uint32_t mark);

struct hf_probe_progress hf_probe_read_progress(const struct hf_probe *probe);
/* Cancels a running probe, without a call of done(). */
void hf_probe_cancel(struct hf_probe *probe);

#endif
