/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Manages the tc programs that send health checks (probes) through the backends' tunnels
 * (bpf/probe.bpf.c). They are on all interfaces except the loopback, since the kernel may send a
 * probe by any of them, and a probe that leaves without a tunnel proves nothing about it. They use
 * the data plane's backends and next hops. They are removed when lbnode stops, since nobody probes
 * then.
 */
#ifndef HF_LBNODE_PROBE_TUNNEL_H
#define HF_LBNODE_PROBE_TUNNEL_H

#include "lbnode/dataplane/dataplane.h"

struct hf_probe_tunnel;

/* Loads the programs, and attaches them in place of the previous lbnode's. Returns 0, or logs and
 * returns a negative errno. */
int hf_probe_tunnel_open(struct hf_probe_tunnel **tunnel, const char *instance,
			 struct hf_dataplane *dataplane);
/* Attaches to new interfaces and forgets removed ones. Call this when the network has changed. */
void hf_probe_tunnel_update(struct hf_probe_tunnel *tunnel);
/* Continues hf_probe_tunnel_update() if that ran out of time. Call this every second. */
void hf_probe_tunnel_catch_up(struct hf_probe_tunnel *tunnel);
/* Attaches the programs again where other software has removed them. Call this when tc's filters
 * have changed. */
void hf_probe_tunnel_restore(struct hf_probe_tunnel *tunnel);
/* Detaches and frees the programs; accepts NULL. */
void hf_probe_tunnel_close(struct hf_probe_tunnel *tunnel);

/* Returns the socket mark (SO_MARK) that sends packets to `vip` through the backend's tunnel, or 0
 * if there is no such backend. `target` is a number below HF_PROBE_TARGETS, which stands for this
 * backend and VIP until it is reused. */
uint32_t hf_probe_tunnel_mark(struct hf_probe_tunnel *tunnel, uint32_t target, uint16_t backend,
			      const struct hf_address *vip);

/* Removes the programs from all interfaces, also those that a killed lbnode has left. */
void hf_probe_tunnel_detach_all(const char *instance);

#endif
