/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder checks backends. core/health.h decides when, and what follows from the results;
 * runner.h runs it on the event loop, and probe.h makes one check. Start with core/health.h.
 *
 * This file connects them to the rest of lbnode: verdicts go to syncd and the planner, probes go
 * through tunnels if the configuration says so, and the state from before a restart is restored.
 */
#ifndef HF_LBNODE_HEALTH_SETUP_H
#define HF_LBNODE_HEALTH_SETUP_H

#include "lbnode/health/runner.h"

struct hf_forwarding;
struct hf_plan;

struct hf_health_setup_deps {
	const struct hf_lbnode *lbnode;
	struct hf_sync_client *sync;
	/* Verdicts, overrides or weights have changed. */
	void (*on_change)(void *context);
	/* `pool` is one of the configuration in force. */
	struct hf_certificate (*find_certificate)(void *context, const struct hf_config_pool *pool);
	void *context;
};

/* All zero at first. */
struct hf_health_setup {
	struct hf_health_setup_deps deps;
	struct hf_check_runner runner;
	const struct hf_forwarding *forwarding; /* NULL before the start */
	struct hf_probe_tunnel *tunnel;		/* NULL: no check goes through one */
	uint32_t tunnel_users;			/* besides checks */
};

/* Loads the stored notices. Returns 0 or -ENOMEM; close them in both cases. */
int hf_health_setup_init(struct hf_health_setup *setup, const struct hf_health_setup_deps *deps);
void hf_health_setup_free(struct hf_health_setup *setup);
/* Between these two, backends are checked. */
void hf_health_setup_start(struct hf_health_setup *setup, const struct hf_forwarding *forwarding);
void hf_health_setup_stop(struct hf_health_setup *setup);

/* To be called when the configuration has changed: probes through tunnels need programs on all
 * interfaces, which cost the kernel a look at each packet, and are there only while needed. */
void hf_health_setup_update_tunnel(struct hf_health_setup *setup);
/* Between these two calls the programs stay attached, whether checks need them or not. */
void hf_health_setup_acquire_tunnel(struct hf_health_setup *setup);
void hf_health_setup_release_tunnel(struct hf_health_setup *setup);

/* Tells health which backends are this machine. To be called after each change of members, and each
 * second. */
void hf_health_setup_mark_local_backends(struct hf_check_runner *runner,
					 const struct hf_forwarding *forwarding);
/* Tells health that clients' packets have been forwarded. */
void hf_health_setup_on_client_traffic(struct hf_health_setup *setup);
/* Lets backends that have taken over stay active (health/core/active.h). To be called 20 times a
 * second.
 */
void hf_health_setup_update_active(struct hf_health_setup *setup, const struct hf_plan *plan,
				   bool has_had_clients);

#endif
