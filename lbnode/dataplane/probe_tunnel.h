/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tc programs that send probes through the tunnels (bpf/probe.bpf.c). They are on all
 * interfaces except the loopback, since the kernel may send a probe by any of them, and a probe
 * that leaves without a tunnel proves nothing about it. They use the data plane's backends and next
 * hops. They are removed when lbnode stops, since nobody probes then.
 */
#ifndef HF_LBNODE_PROBE_TUNNEL_H
#define HF_LBNODE_PROBE_TUNNEL_H

#include "lbnode/dataplane/dataplane.h"

struct hf_probe_tunnel;

/* Loads the programs, and attaches them, in place of a former lbnode's. 0 or a negative errno,
 * logged. */
int hf_probe_tunnel_open(struct hf_probe_tunnel **tunnel, const char *instance,
			 struct hf_dataplane *dataplane);
/* To be called when the network has changed: follows interfaces that come and go. */
void hf_probe_tunnel_update(struct hf_probe_tunnel *tunnel);
/* To be called every second: goes on if that has had no time for all of them. */
void hf_probe_tunnel_catch_up(struct hf_probe_tunnel *tunnel);
/* Attaches them again where another program has removed them. To be called when tc's filters have
 * changed. */
void hf_probe_tunnel_restore(struct hf_probe_tunnel *tunnel);
/* Removes them; NULL is fine. */
void hf_probe_tunnel_close(struct hf_probe_tunnel *tunnel);

/* Returns the socket mark (SO_MARK) that sends packets to `vip` through the backend's tunnel; 0:
 * there is no such backend. `target` is a number below HF_PROBE_TARGETS, which stands for this
 * backend and VIP until it is given again. */
uint32_t hf_probe_tunnel_mark(struct hf_probe_tunnel *tunnel, uint32_t target, uint16_t backend,
			      const struct hf_address *vip);

/* Removes the programs from all interfaces, also those that a killed lbnode has left. */
void hf_probe_tunnel_detach(const char *instance);

#endif
