/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends and receives gossip datagrams. */
#ifndef HF_SYNCD_UDP_H
#define HF_SYNCD_UDP_H

#include "syncd/daemon_state.h"

#define HF_UDP_BATCH 64 /* datagrams that are read at once */

struct hf_udp {
	int fd;
	uv_poll_t poll;
	struct hf_syncd *syncd;
	uint8_t bytes[HF_UDP_BATCH][HF_SYNC_DATAGRAM_MAX];
};

/* Returns a socket for gossip that is bound to the endpoint, or a negative errno. */
int hf_udp_bind(const struct hf_gossip_address *endpoint);

/* Binds the node's endpoint, and passes received datagrams to the core. Returns 0 or a negative
 * errno, which is logged. The caller closes udp->fd. */
int hf_udp_open(struct hf_udp *udp, struct hf_syncd *syncd,
		const struct hf_gossip_address *endpoint);
/* Closes the socket, and goes on with a duplicate of `fd`, which is from hf_udp_bind(). */
void hf_udp_replace(struct hf_udp *udp, int fd);

/* Implements hf_sync_output.datagram. `udp` is a struct hf_udp. */
void hf_udp_send(void *udp, const struct hf_gossip_address *to, const uint8_t *bytes,
		 size_t length);
/* Like hf_udp_send(), but sets "don't fragment". */
void hf_udp_send_unfragmented(void *udp, const struct hf_gossip_address *to, const uint8_t *bytes,
			      size_t length);

/* Asks the kernel for the route to an endpoint: its source address, and how many bytes a datagram
 * may have. 0 or a negative errno: there is no route. */
int hf_udp_find_route(const struct hf_gossip_address *to, struct hf_address *source,
		      uint32_t *datagram_size);

#endif
