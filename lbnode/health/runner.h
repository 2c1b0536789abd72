/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder runs active health checks of backends. Start with core/health.h, which decides when
 * to check and what the results mean. probes/probe.h makes a single check.
 *
 * The **runner** drives the core from the event loop: it starts the probes that the core requests,
 * and calls its tick when that is due.
 */
#ifndef HF_LBNODE_HEALTH_RUNNER_H
#define HF_LBNODE_HEALTH_RUNNER_H

#include <uv.h>

#include "lbnode/health/core/health.h"
#include "lbnode/health/probe_path.h"

struct hf_running_probe {
	struct hf_check_runner *runner;
	/* The checked backend, as an index for hf_health_target(). */
	uint32_t target;
	struct hf_probe *probe; /* NULL: this entry is free */
};

struct hf_check_runner_deps {
	const struct hf_lbnode *lbnode;
	struct hf_shared_state *shared;
	/* Called when backends' states or weights have changed. */
	void (*on_change)(void *context);
	struct hf_server_view (*observe_server)(void *context,
						const struct hf_health_target *target,
						struct hf_ms since);
	/* Returns the TLS client certificate for the pool's checks. */
	struct hf_certificate (*find_certificate)(void *context, const struct hf_config_pool *pool);
	void *context;
};

struct hf_check_runner {
	struct hf_check_runner_deps deps;
	struct hf_probe_paths paths;
	struct hf_health *health;
	struct hf_prober *prober;
	uv_timer_t timer;
	struct hf_running_probe *probes; /* indexed by probe ID */
	uint32_t last_probe_id;		 /* the probe ID that was assigned last */
	bool running;
	struct hf_ms last_tick; /* when it ended */
};

/* Returns 0 or -ENOMEM; call hf_check_runner_free() in both cases. The event loop need not be
 * initialised until the start. */
int hf_check_runner_init(struct hf_check_runner *runner, const struct hf_check_runner_deps *deps);
void hf_check_runner_free(struct hf_check_runner *runner);

/* Starts checking. */
void hf_check_runner_start(struct hf_check_runner *runner, const struct hf_forwarding *forwarding,
			   struct hf_dataplane *dataplane);
/* Cancels all probes. The event loop must run once more afterwards. Does nothing if the runner was
 * not started. */
void hf_check_runner_stop(struct hf_check_runner *runner);

/* Sets the members to check. Ownership and errors are those of hf_health_configure(). */
int hf_check_runner_configure(struct hf_check_runner *runner, const struct hf_all_members *members);

/* Sets the timer for the next hf_health_tick(). Call it after any function of health.h that has a
 * `now` parameter, and after hf_shared_merge(), since those can change when the tick is due. */
void hf_check_runner_reschedule(struct hf_check_runner *runner);

/* Report evidence that this node's network works. */
void hf_check_runner_on_client_traffic(struct hf_check_runner *runner);
void hf_check_runner_on_backend_answer(struct hf_check_runner *runner);

/* Marks the targets that run on this machine, since their answers don't show that the network
 * works. Call it after each change of the pools' members, and once a second. */
void hf_check_runner_mark_own_backends(struct hf_check_runner *runner,
				       const struct hf_forwarding *forwarding);

#endif
