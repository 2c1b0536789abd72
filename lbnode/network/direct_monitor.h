/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Monitors direct backends (those reached by MAC address, without a tunnel) by ARP and neighbour
 * discovery (ND), for two faults:
 *
 * - A changed MAC address, which the kernel alone would miss for up to 45 s. Each backend gets a
 *   unicast request for its own address, and a broadcast follows if it does not reply. The kernel
 *   learns from the reply.
 * - A backend that answers ARP for a VIP, and so draws the VIP's traffic away from the nodes. Each
 *   backend gets a request for a VIP on its segment, which it must not answer.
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
	const struct hf_backends *backends;
	struct hf_l2_socket *l2_socket;
};

struct hf_direct_monitor {
	struct hf_direct_monitor_deps deps;
	struct hf_direct_backend {
		/* The IPv4 VIP for which the backend was last queried; 0: none. */
		uint32_t queried_vip;
		/* The last request for the backend's own address has no reply so far. */
		bool is_reply_pending;
		/* For how many more rounds of requests the backend is reported as answering ARP for
		 * a VIP; 0: it does not answer. */
		uint8_t vip_reply_rounds_left;
	} backend[HF_MAX_BACKENDS];
	/* The number of direct backends that the last tick found, and the number of ticks so
	 * far. */
	uint32_t direct_count, ticks;
};

/* `monitor` must be zeroed. */
void hf_direct_monitor_init(struct hf_direct_monitor *monitor,
			    const struct hf_direct_monitor_deps *deps);

/* Call this every second, with the active plan (the current pools and their backends). */
void hf_direct_monitor_tick(struct hf_direct_monitor *monitor, const struct hf_plan *plan);
/* Handles an ARP or ND frame that says that `address` has the MAC address `mac`. */
void hf_direct_monitor_on_frame(struct hf_direct_monitor *monitor, const struct hf_address *address,
				const uint8_t mac[6]);

#endif
