/* SPDX-License-Identifier: BSD-2-Clause */
/* A pair of raw sockets, for ICMP and ICMPv6. They receive routers' reports of packets that are too
 * big (path_mtu.h), and may send pings and receive their replies. */
#ifndef HF_LBNODE_NETWORK_KERNEL_ICMP_LISTENER_H
#define HF_LBNODE_NETWORK_KERNEL_ICMP_LISTENER_H

#include <uv.h>

#include "lib/net/address.h"

struct hf_icmp_socket {
	int fd; /* -1: not open */
	uv_poll_t poll;
};

/* Called for each message. `receiver` has the message's family, and for IPv6 the address that it
 * was sent to. */
typedef void (*hf_icmp_handler)(void *context, const struct hf_address *receiver,
				const void *message, size_t length);

struct hf_icmp_listener {
	hf_icmp_handler handler;
	void *context;
	struct hf_icmp_socket sockets[2]; /* for IPv4 and for IPv6 */
};

/* Opens the sockets, which needs CAP_NET_RAW. With `is_for_pings`, they also receive echo replies.
 * Returns false, with errno set, if one can't be opened; a kernel without IPv6 is no error. */
bool hf_icmp_listener_open(struct hf_icmp_listener *listener, bool is_for_pings);
void hf_icmp_listener_close(struct hf_icmp_listener *listener);

/* Returns how many messages the sockets have dropped so far, because their buffers were full. */
uint32_t hf_icmp_listener_count_drops(const struct hf_icmp_listener *listener);

/* Start and stop calling `handler`. After hf_icmp_listener_stop() the loop must run once more, to
 * close the handles. */
void hf_icmp_listener_start(struct hf_icmp_listener *listener, uv_loop_t *loop,
			    hf_icmp_handler handler, void *context);
void hf_icmp_listener_stop(struct hf_icmp_listener *listener);

#endif
