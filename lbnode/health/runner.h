/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs health.h on the event loop: makes the probes that it asks for, and calls it when its turns
 * are due. Its `now` is hf_now() (lib/base/time.h).
 */
#ifndef HF_LBNODE_HEALTH_RUNNER_H
#define HF_LBNODE_HEALTH_RUNNER_H

#include <uv.h>

#include "lbnode/health/core/health.h"
#include "lbnode/health/probes/probe.h"

struct hf_running_probe {
	struct hf_check_runner *runner;
	uint32_t target;
	struct hf_probe *probe; /* NULL: none is under way */
};

enum hf_checked_host {
	HF_HOST_OTHER,
	HF_HOST_OWN,	     /* this machine, */
	HF_HOST_OWN_UNREADY, /* whose lbhost does not return probes */
};

enum hf_lbhost_state {
	HF_LBHOST_UNKNOWN,
	HF_LBHOST_ANSWERS,
	HF_LBHOST_PROXY_UNHEALTHY,
	HF_LBHOST_SILENT
};

struct hf_check_runner_callbacks {
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	void (*on_change)(void *context);
	/* Returns the mark that sends packets into the backend's tunnel; 0: this is not possible
	 * now. `number` is the probe's. */
	uint32_t (*get_tunnel_mark)(void *context, uint32_t probe_id,
				    const struct hf_config_pool *pool,
				    const struct hf_pool_member *member);
	enum hf_checked_host (*locate_backend)(void *context, const struct hf_pool_member *member);
	enum hf_lbhost_state (*get_lbhost_state)(void *context,
						 const struct hf_pool_member *member);
	struct hf_certificate (*find_certificate)(void *context, const struct hf_config_pool *pool);
	void *context;
};

struct hf_check_runner {
	struct hf_check_runner_callbacks callbacks;
	struct hf_health *health;
	struct hf_prober *prober;
	uv_loop_t *loop;
	uv_timer_t timer;
	struct hf_running_probe *probes; /* by the number of a probe */
	uint32_t last_probe_id;		 /* the number that was given last */
	bool running;
	bool is_flushing; /* a turn is due, and waits for the prober */
};

/* Makes checking->health, and all that is needed for checks. `loop` need not be initialised before
 * hf_check_runner_start(). Returns 0 or -ENOMEM; hf_check_runner_free() frees everything in both
 * cases. */
int hf_check_runner_init(struct hf_check_runner *runner, uv_loop_t *loop,
			 const struct hf_check_runner_callbacks *callbacks);
void hf_check_runner_free(struct hf_check_runner *runner);

/* Starts checking. */
void hf_check_runner_start(struct hf_check_runner *runner);
/* Gives up all probes. The loop must run once more. Does nothing if checks have not begun. */
void hf_check_runner_stop(struct hf_check_runner *runner);

/* Sets the members to check. Ownership and errors are those of hf_health_configure(). */
int hf_check_runner_configure(struct hf_check_runner *runner, const struct hf_all_members *members);

/* Sets the timer for health's next turn. To be called after each other function of health.h that
 * takes `now`. */
void hf_check_runner_reschedule(struct hf_check_runner *runner);

#endif
