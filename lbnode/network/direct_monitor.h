/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Watches backends without a tunnel by ARP and neighbour discovery. The kernel would trust a MAC
 * address for up to 45 s. So each backend is asked for its address there, and all hosts are asked
 * if it does not answer. It is also asked for a VIP of its segment, which it must not answer for.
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
		uint32_t vip;	     /* the IPv4 address that it is asked for; 0: none */
		bool unanswered;     /* the last request for its own address */
		uint8_t answers_vip; /* for so many more requests, it is taken to answer for the VIP
				      */
	} backend[HF_MAX_BACKENDS];
	uint32_t count, ticks;
};

/* `direct` must be all zero. */
void hf_direct_monitor_init(struct hf_direct_monitor *monitor,
			    const struct hf_direct_monitor_deps *deps);

/* To be called every second, with the plan in force. */
void hf_direct_monitor_tick(struct hf_direct_monitor *monitor, const struct hf_plan *plan);
/* Takes a host's claim to an address. */
void hf_direct_monitor_on_frame(struct hf_direct_monitor *monitor, const struct hf_address *address,
				const uint8_t mac[6]);

#endif
