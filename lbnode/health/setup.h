/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder runs active health checks of backends. core/health.h decides when to check and what
 * the results mean, runner.h runs it on the event loop, and probe.h makes a single check (a probe).
 * Start with core/health.h.
 *
 * This file connects them to the rest of lbnode. It reports changes to the planner, which computes
 * the forwarding tables, and routes probes through tunnels if so configured.
 */
#ifndef HF_LBNODE_HEALTH_SETUP_H
#define HF_LBNODE_HEALTH_SETUP_H

#include "lbnode/health/runner.h"

struct hf_health_setup_deps {
	const struct hf_lbnode *lbnode;
	struct hf_shared_state *shared;
	const struct hf_agents *agents; /* what is known of each backend's lbhost */
	/* Called when backends' health, administrative state or weights have changed. */
	void (*on_change)(void *context);
	/* Returns the TLS client certificate for a pool's checks. `pool` belongs to the
	 * configuration in force. */
	struct hf_certificate (*find_certificate)(void *context, const struct hf_config_pool *pool);
	void *context;
};

/* Initialise it with zeros. */
struct hf_health_setup {
	struct hf_health_setup_deps deps;
	struct hf_check_runner runner;
	/* These two are NULL until hf_health_setup_start(). */
	const struct hf_forwarding *forwarding;
	struct hf_dataplane *dataplane;
	/* The BPF programs that put probes into tunnels; NULL: not attached. */
	struct hf_probe_tunnel *tunnel;
	uint32_t tunnel_users; /* number of users of `tunnel` other than health checks */
};

/* Returns 0 or -ENOMEM; call hf_health_setup_free() in both cases. */
int hf_health_setup_init(struct hf_health_setup *setup, const struct hf_health_setup_deps *deps);
void hf_health_setup_free(struct hf_health_setup *setup);
/* Start and stop checking backends. */
void hf_health_setup_start(struct hf_health_setup *setup, const struct hf_forwarding *forwarding,
			   struct hf_dataplane *dataplane);
void hf_health_setup_stop(struct hf_health_setup *setup);

/* Attaches or detaches the BPF programs that put probes into tunnels. Call it when the
 * configuration has changed. The programs run for each packet on all interfaces, so they are
 * attached only while needed. */
void hf_health_setup_update_tunnel(struct hf_health_setup *setup);
/* Between these two calls the tunnel programs stay attached, even if no health check needs them. */
void hf_health_setup_acquire_tunnel(struct hf_health_setup *setup);
void hf_health_setup_release_tunnel(struct hf_health_setup *setup);

/* Marks the checked backends that run on this machine, since their answers don't show that the
 * network works. Call it after each change of the pools' members, and once a second. */
void hf_health_setup_mark_own_backends(struct hf_check_runner *runner,
				       const struct hf_forwarding *forwarding);
/* Reports to the health logic that clients' packets have been forwarded, which shows that this
 * node's network works. */
void hf_health_setup_on_client_traffic(struct hf_health_setup *setup);

#endif
