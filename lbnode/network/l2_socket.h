/* SPDX-License-Identifier: BSD-2-Clause */
/* Packet sockets that send and receive ARP and IPv6 neighbour discovery (neighbour_frame.h) on all
 * interfaces, that is, on the L2 segments that nodes share with routers and clients. */
#ifndef HF_LBNODE_NETWORK_L2_SOCKET_H
#define HF_LBNODE_NETWORK_L2_SOCKET_H

#include <stdbool.h>
#include <uv.h>

#include "lib/net/neighbour_frame.h"

struct hf_l2_socket {
	int fd[2]; /* packet sockets for ARP and for IPv6; -1: not open */
	/* Socket that holds the multicast groups of hf_l2_socket_set_subscription(); -1: not
	 * open. */
	int groups_fd;
	/* Socket that holds the groups of hf_l2_socket_join_dad_group(); -1: not open. */
	int dad_groups_fd;
	uv_poll_t poll[2];
	bool is_listening;
	/* Callbacks, set by the caller. on_neighbour() gets each parsed frame: `address` is the
	 * address that the frame is about, `mac` is its sender's, and `is_unicast` means that it
	 * was sent to this host's MAC address. */
	void (*on_neighbour)(void *context, enum hf_neighbour_kind kind, bool is_unicast,
			     uint32_t ifindex, const struct hf_address *address,
			     const uint8_t mac[6]);
	/* Called for each frame, even one that can't be parsed, before on_neighbour(). */
	void (*on_any_frame)(void *context, uint32_t ifindex);
	/* Returns the MAC address with which to answer a request for the address, or NULL. */
	const uint8_t *(*resolve)(void *context, uint32_t ifindex,
				  const struct hf_address *address);
	/* Called after each batch of frames that the event loop has read. */
	void (*on_batch_end)(void *context);
	void *context;
};

/* Opens the packet sockets, which needs CAP_NET_RAW. Returns 0 or a negative errno. */
int hf_l2_socket_open(struct hf_l2_socket *l2);
void hf_l2_socket_close(struct hf_l2_socket *l2);

/* Calls on_neighbour() for each frame from now on, until hf_l2_socket_stop(). After stopping, the
 * event loop must run once more, to close the handles. */
void hf_l2_socket_listen(struct hf_l2_socket *l2, uv_loop_t *loop);
void hf_l2_socket_stop(struct hf_l2_socket *l2);

void hf_l2_socket_send(const struct hf_l2_socket *l2, uint32_t ifindex, const uint8_t *frame,
		       size_t length);

/* Reads the frames that have arrived, and calls on_neighbour() for each. */
void hf_l2_socket_read(struct hf_l2_socket *l2);

/* Starts or stops receiving neighbour solicitations for an address that the kernel does not have.
 * Returns 0 or a negative errno. */
int hf_l2_socket_set_subscription(const struct hf_l2_socket *l2, uint32_t ifindex,
				  const struct hf_address *address, bool is_wanted);

/* Joins an address's multicast group for duplicate address detection (DAD), until
 * hf_l2_socket_leave_dad_groups(). NICs filter multicast, so without the group a node that tests an
 * address would miss other hosts that test it at the same time (RFC 4862, 5.4.2). */
void hf_l2_socket_join_dad_group(const struct hf_l2_socket *l2, uint32_t ifindex,
				 const struct hf_address *address);
void hf_l2_socket_leave_dad_groups(struct hf_l2_socket *l2);

#endif
