/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder runs **probes**: single health checks of a backend. Start here; each type of check
 * has a file probe_*.c.
 *
 * A probe ends with a result, or the caller cancels it. The configured check says what to send and
 * which answers pass. The caller enforces the timeout.
 */
#ifndef HF_LBNODE_HEALTH_PROBE_H
#define HF_LBNODE_HEALTH_PROBE_H

#include <uv.h>

#include "lbnode/health/core/failure.h"
#include "lbnode/health/core/reported_weight.h"
#include "lbnode/health/core/rise_fall.h"
#include "lib/config/certificate.h"
#include "lib/config/config.h"

/* The destination of a probe. This struct, and all that it points to, must stay valid until the
 * probe has its result or is cancelled. The exception is a probe that runs in the unprivileged
 * process (hf_prober_new()), which gets a copy. */
struct hf_probe_target {
	const struct hf_config_check *check;
	const char *pool, *backend; /* names, passed to check commands */
	struct hf_address address;  /* the address that the socket connects to */
	uint16_t port;		    /* host order */
	struct hf_certificate certificate;
	/* For probes through a tunnel: */
	uint32_t mark;		      /* socket mark that selects the tunnel; 0: no tunnel */
	const struct hf_address *vip; /* the packets' destination inside the tunnel */
	/* If this cause has a code, nothing is sent, and the probe fails at once with it. */
	struct hf_cause known_failure;
};

/* Receives a probe's result. It is called once, and never from within hf_probe_start(). `cause`
 * says why the probe failed, and is valid only during the call. A failure without a cause means
 * that the probe was lost through this node's own fault, which says nothing about the backend.
 * `weight` is the weight that an HTTP response reports. */
typedef void (*hf_probe_done_fn)(void *context, bool passed, const struct hf_cause *cause,
				 struct hf_reported_weight weight);

struct hf_prober; /* state shared by all probes of an event loop */
struct hf_probe;

/* Creates a prober. Backends' answers are untrusted, so they are parsed in an unprivileged child
 * process (prober_process.h). `child_path` is its executable, which must call hf_prober_main(). If
 * that is NULL, this process parses the answers. Returns NULL if out of memory. The caller frees
 * the result with hf_prober_delete(). */
struct hf_prober *hf_prober_new(uv_loop_t *loop, const char *child_path);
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

/* Cancels a running probe, without a call of done(). Returns how far it had got. */
struct hf_probe_progress hf_probe_cancel(struct hf_probe *probe);

/* Delivers the results of all answers that have arrived so far, and then calls on_flushed(),
 * possibly at once. Flush before timing out any probe: the child process may have had no CPU time
 * to read the answer. Only one flush can be outstanding. */
void hf_prober_flush(struct hf_prober *prober, void (*on_flushed)(void *context), void *context);

#endif
