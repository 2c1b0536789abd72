/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether this node receives on its segments. No I/O.
 *
 * A node whose card or port has stopped receiving gets no answer from any holder, and must not take
 * their addresses. Any frame shows that it still hears, but a segment may be quiet. So the node
 * asks a **neighbour**: the router, or other hosts that it has heard there. The router may have
 * died together with the holder, so if it is silent, the node also calls all hosts now and then.
 *
 * Only the silence of a router that used to answer means something, since other hosts come and go.
 * Without one, the node assumes that it hears, or the last host of a segment could never take an
 * address.
 */
#ifndef HF_LBNODE_ANNOUNCE_RX_CHECK_H
#define HF_LBNODE_ANNOUNCE_RX_CHECK_H

#include "lib/base/time.h"
#include "lib/net/address.h"

#define HF_RX_CHECK_SEGMENTS_MAX 64 /* on further ones, the node assumes that it hears */
#define HF_RX_CHECK_HOSTS_MAX	 8

struct hf_rx_host {
	struct hf_address address; /* family 0: there is none */
	uint8_t mac[6];
	struct hf_ms last_seen; /* last; 0: never */
};

struct hf_rx_segment {
	uint32_t ifindex;
	struct hf_rx_host router;
	/* The one that was heard last comes first. */
	struct hf_rx_host hosts[HF_RX_CHECK_HOSTS_MAX];
	uint32_t host_count;
	struct hf_ms last_rx, last_request, last_ping_all; /* last; 0: never */
	uint32_t requests_since_router;			   /* requests since the router was heard */
	uint32_t next_host;
};

/* All zero at first, but for what the caller sets. */
struct hf_rx_check {
	struct hf_rx_segment segment[HF_RX_CHECK_SEGMENTS_MAX];
	uint32_t count;
	/* The caller sets these. ask() sends a request by ARP or neighbour discovery, and
	 * ping_all_hosts() one that any host may answer. */
	void (*send_request)(void *context, uint32_t ifindex, const struct hf_address *neighbour);
	void (*ping_all_hosts)(void *context, uint32_t ifindex);
	void *context;
	bool is_node_missing; /* of its cluster, which may hold addresses */
};

/* Follows the segment from now on. `router` is NULL if it has none. */
void hf_rx_check_add_segment(struct hf_rx_check *check, uint32_t ifindex,
			     const struct hf_address *router);

/* Takes any frame. Returns whether its segment is followed. */
bool hf_rx_check_on_frame(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* Takes the sender of a frame, if that is not a node. */
void hf_rx_check_on_host_seen(struct hf_rx_check *check, uint32_t ifindex,
			      const struct hf_address *address, const uint8_t mac[6],
			      struct hf_ms now);

/* Asks a neighbour, unless one was asked a moment ago. */
void hf_rx_check_probe(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* The same, but only as often as is needed to know whether the router answers. */
void hf_rx_check_probe_routinely(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);

/* Whether nothing has been heard `since` then, although the router should answer. The host with
 * the MAC address `missed` does not count as one. */
bool hf_rx_check_is_failing(struct hf_rx_check *check, uint32_t ifindex,
			    const uint8_t ignored_mac[6], struct hf_ms since);

#endif
