/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A check goes either to the backend's own address, or to the VIP through the backend's tunnel, as
 * clients' packets do. In the second case the probe's socket gets a mark, by which a BPF program
 * redirects its packets into the tunnel.
 */
#ifndef HF_LBNODE_HEALTH_PROBE_PATH_H
#define HF_LBNODE_HEALTH_PROBE_PATH_H

#include "lbnode/health/core/target.h"
#include "lbnode/health/probes/probe.h"

struct hf_probe_paths {
	const struct hf_lbnode *lbnode;
	const struct hf_forwarding *forwarding;
	struct hf_dataplane *dataplane;
	/* The BPF programs that put probes into tunnels; NULL: not attached. */
	struct hf_probe_tunnel *tunnel;
	uint32_t tunnel_users; /* other than health checks */
};

/* Fills in where and how to probe the target. Returns false if its tunnel is not available. */
bool hf_probe_paths_find(const struct hf_probe_paths *paths, uint32_t probe_id,
			 const struct hf_health_target *target, struct hf_probe_target *to);
/* Attaches or detaches `tunnel`; call it when the configuration has changed. Its programs run for
 * each packet on all interfaces, so they are attached only while needed. */
void hf_probe_paths_update_tunnel(struct hf_probe_paths *paths);
/* Between these two calls it stays attached, even if no health check needs it. */
void hf_probe_paths_acquire_tunnel(struct hf_probe_paths *paths);
void hf_probe_paths_release_tunnel(struct hf_probe_paths *paths);

#endif
