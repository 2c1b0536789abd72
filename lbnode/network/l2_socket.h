/* SPDX-License-Identifier: BSD-2-Clause */
/* The segments that nodes share with routers and clients: sends and receives the frames of
 * neighbour_frame.h, on all interfaces. */
#ifndef HF_LBNODE_NETWORK_L2_SOCKET_H
#define HF_LBNODE_NETWORK_L2_SOCKET_H

#include <stdbool.h>
#include <uv.h>

#include "lib/net/neighbour_frame.h"

struct hf_l2_socket {
	int fd[2];	   /* for ARP and for IPv6; -1: there is none */
	int groups_fd;	   /* a socket that is a member of multicast groups; -1: there is none */
	int dad_groups_fd; /* the same for hf_l2_socket_join_dad_group() */
	uv_poll_t poll[2];
	bool is_listening;
	/* The caller sets these. `heard` follows each series of frames that the loop has read. */
	void (*on_neighbour)(void *context, enum hf_neighbour_kind kind, bool is_unicast,
			     uint32_t ifindex, const struct hf_address *address,
			     const uint8_t mac[6]);
	void (*on_any_frame)(void *context, uint32_t ifindex); /* for each frame, before hear() */
	/* Returns the MAC address with which to answer a request for the address, or NULL. */
	const uint8_t *(*resolve)(void *context, uint32_t ifindex,
				  const struct hf_address *address);
	void (*on_batch_end)(void *context);
	void *context;
};

/* Opens packet sockets, which takes CAP_NET_RAW. Returns 0 or a negative errno. */
int hf_l2_socket_open(struct hf_l2_socket *l2);
void hf_l2_socket_close(struct hf_l2_socket *l2);

/* Calls hear() for each frame from now on, until hf_l2_socket_stop(). After that the loop must run
 * once more, to close the handles. */
void hf_l2_socket_listen(struct hf_l2_socket *l2, uv_loop_t *loop);
void hf_l2_socket_stop(struct hf_l2_socket *l2);

void hf_l2_socket_send(const struct hf_l2_socket *l2, uint32_t ifindex, const uint8_t *frame,
		       size_t length);

/* Reads all frames that have arrived, and calls hear() for each. */
void hf_l2_socket_read(struct hf_l2_socket *l2);

/* Begins or ends to receive solicitations for an address that the kernel does not have. Returns 0
 * or a negative errno. */
int hf_l2_socket_subscribe(const struct hf_l2_socket *l2, uint32_t ifindex,
			   const struct hf_address *address, bool is_wanted);

/* Cards filter multicast. So a node that asks for an address joins its group, to hear others that
 * ask at the same time (RFC 4862, 5.4.2). It stays until hf_l2_socket_leave_dad_groups(). */
void hf_l2_socket_join_dad_group(const struct hf_l2_socket *l2, uint32_t ifindex,
				 const struct hf_address *address);
void hf_l2_socket_leave_dad_groups(struct hf_l2_socket *l2);

#endif
