/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Real servers at the host of tests/packet/host.h. DNAT leads one port of its VIPs to another
 * network namespace. The test is the wire to CLIENT4 and CLIENT6, and the kernel has handled a
 * packet by the time that it is written.
 */
#ifndef HF_TESTS_PACKET_CONTAINER_H
#define HF_TESTS_PACKET_CONTAINER_H

#include "tests/packet/host.h"

#define NAT_PORT   80
#define PLAIN_PORT 81

struct flow {
	int family;
	uint16_t client_port, port;
};

/* All zero: the flow has no socket. */
struct socket_view {
	uint64_t state, received, acknowledged, out_of_order;
};

/* Set-up of a group of tests, in place of host_begin(). */
int container_begin(void **state);

/* The listening socket for this port of the VIPs. It does not block. */
int container_listener(uint16_t port);
/* Has it drop SYNs, as when its queue is full. */
void container_stall(uint16_t port, bool is_stalled);

/* Asks the kernel, in the namespace of the flow's server. */
struct socket_view container_view(const struct flow *flow);

/* Gives the host's stack a packet. */
void container_deliver(const struct frame *f);
/* Takes the next TCP packet for a client, after lbhost has seen it leave. False: there is none. */
bool container_answer(struct frame *f);

void container_flush_conntrack(void);
/* Makes lbhost's next list, and returns whether that names the flow. */
bool container_lists(const struct flow *flow);

#endif
