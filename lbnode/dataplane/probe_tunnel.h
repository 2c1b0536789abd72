/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Manages the tc programs that send health checks (probes) through the backends' tunnels
 * (bpf/probe.bpf.c). A probe is an ordinary socket's packet with a socket mark, which the egress
 * program encapsulates.
 *
 * The programs are on all interfaces except the loopback: the kernel may send a probe by any of
 * them, and a probe that is not encapsulated proves nothing about the tunnel. They share the data
 * plane's maps of backends and next hops, and are removed when lbnode stops.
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
/* Detaches the programs and frees `tunnel`; accepts NULL. */
void hf_probe_tunnel_close(struct hf_probe_tunnel *tunnel);

/* Stores the backend and the VIP in the programs' array of targets, at the index `target`, which
 * must be below HF_PROBE_TARGETS. Returns the socket mark (SO_MARK) that sends packets for `vip`
 * through that backend's tunnel, or 0 on failure. The mark is valid until the index is reused. */
uint32_t hf_probe_tunnel_set_target(struct hf_probe_tunnel *tunnel, uint32_t target,
				    uint16_t backend, const struct hf_address *vip);

/* Removes the instance's programs from all interfaces. Needs no open `tunnel`, so it can clean up
 * after an lbnode that was killed. */
void hf_probe_tunnel_detach_all(const char *instance);

#endif
