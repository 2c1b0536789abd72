/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs the health check logic (core/health.h) on the event loop: starts the probes that it
 * requests, and calls its tick when that is due. A probe is a single check of a backend. The time
 * `now` is always hf_now() (lib/base/time.h).
 */
#ifndef HF_LBNODE_HEALTH_RUNNER_H
#define HF_LBNODE_HEALTH_RUNNER_H

#include <uv.h>

#include "lbnode/health/core/health.h"
#include "lbnode/health/probes/probe.h"

struct hf_running_probe {
	struct hf_check_runner *runner;
	/* The checked backend, as an index for hf_health_target(). */
	uint32_t target;
	struct hf_probe *probe; /* NULL: this entry is free */
};

/* Where a checked backend is, relative to this node. */
enum hf_checked_host {
	HF_HOST_OTHER,
	HF_HOST_OWN, /* this machine */
	/* This machine, but its agent, lbhost, is not ready for tunnelled packets. */
	HF_HOST_OWN_UNREADY,
};

/* How lbhost, the agent on a backend, responds to this node through the backend's tunnel. With
 * PROXY_UNHEALTHY it answers, but reports that kube-proxy has stopped. */
enum hf_lbhost_state {
	HF_LBHOST_UNKNOWN,
	HF_LBHOST_ANSWERS,
	HF_LBHOST_PROXY_UNHEALTHY,
	HF_LBHOST_SILENT
};

struct hf_check_runner_callbacks {
	/* Called when backends' states or weights have changed. */
	void (*on_change)(void *context);
	/* Returns the socket mark that sends a probe's packets into the backend's tunnel, or 0 if
	 * that is not possible now. */
	uint32_t (*get_tunnel_mark)(void *context, uint32_t probe_id,
				    const struct hf_config_pool *pool,
				    const struct hf_pool_member *member);
	enum hf_checked_host (*locate_backend)(void *context, const struct hf_pool_member *member);
	enum hf_lbhost_state (*get_lbhost_state)(void *context,
						 const struct hf_pool_member *member);
	/* Returns the TLS client certificate for the pool's checks. */
	struct hf_certificate (*find_certificate)(void *context, const struct hf_config_pool *pool);
	void *context;
};

struct hf_check_runner {
	struct hf_check_runner_callbacks callbacks;
	struct hf_health *health;
	struct hf_prober *prober;
	uv_loop_t *loop;
	uv_timer_t timer;
	struct hf_running_probe *probes; /* indexed by probe ID */
	uint32_t last_probe_id;		 /* the probe ID that was assigned last */
	bool running;
	/* A tick is due, but first waits for the results that the prober has not delivered yet. */
	bool is_flushing;
};

/* Creates the health logic (runner->health) and the prober, which runs the probes. `loop` need not
 * be initialised until hf_check_runner_start(). Returns 0 or -ENOMEM; in both cases
 * hf_check_runner_free() frees everything. */
int hf_check_runner_init(struct hf_check_runner *runner, uv_loop_t *loop,
			 struct hf_shared_state *shared,
			 const struct hf_check_runner_callbacks *callbacks);
void hf_check_runner_free(struct hf_check_runner *runner);

/* Starts checking. */
void hf_check_runner_start(struct hf_check_runner *runner);
/* Cancels all probes. The event loop must run once more afterwards. Does nothing if the runner was
 * not started. */
void hf_check_runner_stop(struct hf_check_runner *runner);

/* Sets the members to check. Ownership and errors are those of hf_health_configure(). */
int hf_check_runner_configure(struct hf_check_runner *runner, const struct hf_all_members *members);

/* Sets the timer for the next hf_health_tick(). Call it after any function of health.h that has a
 * `now` parameter, and after hf_shared_merge(), since those can change when the tick is due. */
void hf_check_runner_reschedule(struct hf_check_runner *runner);

#endif
