/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder makes single checks of backends. Start here; each type of check has a file probe_*.c.
 *
 * A probe: one check of a backend. It ends with a result, or the caller gives it up. The configured
 * check says what to send and which answers are good. The caller decides how long to wait.
 */
#ifndef HF_LBNODE_HEALTH_PROBE_H
#define HF_LBNODE_HEALTH_PROBE_H

#include <uv.h>

#include "lbnode/health/core/reported_weight.h"
#include "lbnode/health/core/rise_fall.h"
#include "lib/config/certificate.h"
#include "lib/config/config.h"

/* Where a probe goes. The target, and all that it points to, must last until the probe has its
 * result or is given up. A prober with a `program` needs them only to begin. */
struct hf_probe_target {
	const struct hf_config_check *check;
	const char *pool, *backend; /* names, for commands */
	struct hf_address address;  /* to which sockets are connected */
	uint16_t port;		    /* host order */
	struct hf_certificate certificate;
	/* For probes through a tunnel: */
	uint32_t mark;		      /* of the packets; 0: no tunnel */
	const struct hf_address *vip; /* the address that they are sent to inside it */
	const char *known_failure;    /* a constant cause with which it fails at once, or NULL */
};

/* Gets the result, once, and never from within hf_probe_start(). `cause` says why the backend is
 * not good, and is valid during the call. If a result is not good and has no cause, the probe was
 * lost through this node's own fault, which says nothing about the backend. `weight` is what an
 * HTTP answer reports. */
typedef void (*hf_probe_done_fn)(void *context, bool passed, const char *cause,
				 struct hf_reported_weight weight);

struct hf_prober; /* what all probes of a loop share */
struct hf_probe;

/* `program`, which calls hf_prober_main(), reads the backends' answers in an unprivileged process
 * (prober_process.h). NULL: this process reads them. Returns NULL without memory. The caller frees
 * it with hf_prober_delete(). */
struct hf_prober *hf_prober_new(uv_loop_t *loop, const char *program);
/* All probes must have ended. The loop must run until all handles are closed. */
void hf_prober_delete(struct hf_prober *prober);

/* Begins a probe. Returns NULL if this node lacks sockets or memory, which is not the backend's
 * fault. */
struct hf_probe *hf_probe_start(struct hf_prober *prober, const struct hf_probe_target *target,
				hf_probe_done_fn done, void *context);

/* Makes a socket send through the tunnel of `mark`, unless that is 0, in a way that backends can
 * tell from clients. Returns as setsockopt(2). */
int hf_probe_mark_socket(int fd, uint32_t mark);

/* Ends a probe that is under way, without a call of done(). */
struct hf_probe_progress hf_probe_cancel(struct hf_probe *probe);

/* Calls `settled` when the results of all answers that have arrived by now are there, maybe at
 * once. No probe may be judged as unanswered before that, since the other process may not have run
 * lately. Only one such call may be open. */
void hf_prober_flush(struct hf_prober *prober, void (*on_flushed)(void *context), void *context);

#endif
