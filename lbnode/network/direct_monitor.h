/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Monitors direct backends (those reached by MAC address, without a tunnel) by ARP and neighbour
 * discovery. The kernel alone would trust a stale MAC address for up to 45 s. So each backend gets
 * a unicast request for its own address, and a broadcast follows if it does not reply. It also gets
 * a request for a VIP on its segment, which it must not answer.
 */
#ifndef HF_LBNODE_NETWORK_DIRECT_MONITOR_H
#define HF_LBNODE_NETWORK_DIRECT_MONITOR_H

#include <uv.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/net/address.h"

struct hf_plan;

struct hf_direct_monitor_deps {
	uv_loop_t *loop;
	const struct hf_forwarding *forwarding;
	struct hf_l2_socket *l2_socket;
};

struct hf_direct_monitor {
	struct hf_direct_monitor_deps deps;
	struct hf_direct_backend {
		uint32_t queried_vip; /* the IPv4 VIP that the backend is queried for; 0: none */
		/* The last request for the backend's own address got no reply. */
		bool is_reply_pending;
		/* nonzero: the backend has answered for the VIP; counts down with each request. */
		uint8_t vip_reply_rounds_left;
	} backend[HF_MAX_BACKENDS];
	uint32_t direct_count, ticks;
};

/* `monitor` must be zeroed. */
void hf_direct_monitor_init(struct hf_direct_monitor *monitor,
			    const struct hf_direct_monitor_deps *deps);

/* Call this every second, with the active plan (the current pools and their backends). */
void hf_direct_monitor_tick(struct hf_direct_monitor *monitor, const struct hf_plan *plan);
/* Handles an ARP or ND frame that says that `address` is at `mac`. */
void hf_direct_monitor_on_frame(struct hf_direct_monitor *monitor, const struct hf_address *address,
				const uint8_t mac[6]);

#endif
