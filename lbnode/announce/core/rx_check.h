/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether this node still receives frames on its L2 segments. No I/O.
 *
 * A node whose NIC or switch port has stopped receiving gets no reply from the nodes that hold
 * virtual next hops and VIPs, and must not take over their addresses. Any frame proves that it
 * still receives, but a segment may be quiet. So the node sends requests to a **neighbour**: the
 * router, or other hosts that it has seen there. The router may have died together with the holder,
 * so if the router is silent, the node also pings all hosts now and then.
 *
 * Only the silence of a router that used to reply counts as a failure, since other hosts come and
 * go. Without such a router the node assumes that it receives; otherwise the last host on a segment
 * could never take an address.
 */
#ifndef HF_LBNODE_ANNOUNCE_RX_CHECK_H
#define HF_LBNODE_ANNOUNCE_RX_CHECK_H

#include "lib/base/time.h"
#include "lib/net/address.h"

#define HF_RX_CHECK_SEGMENTS_MAX 64 /* on further segments, the node assumes that it receives */
#define HF_RX_CHECK_HOSTS_MAX	 8

struct hf_rx_host {
	struct hf_address address; /* family 0: no host */
	uint8_t mac[6];
	struct hf_ms last_seen; /* when it last sent a frame; 0: never */
};

struct hf_rx_segment {
	uint32_t ifindex;
	struct hf_rx_host router;
	struct hf_rx_host hosts[HF_RX_CHECK_HOSTS_MAX]; /* other hosts, most recently seen first */
	uint32_t host_count;
	/* When a frame last arrived, a request was last sent, and all hosts were last pinged; 0:
	 * never. */
	struct hf_ms last_rx, last_request, last_ping_all;
	uint32_t requests_since_router_reply; /* requests sent since the router was last seen */
	uint32_t next_host;
};

/* Zero-initialize it, and set the last four fields. */
struct hf_rx_check {
	struct hf_rx_segment segment[HF_RX_CHECK_SEGMENTS_MAX];
	uint32_t segment_count;
	/* Set by the caller. send_request() sends an ARP or neighbour discovery request.
	 * ping_all_hosts() sends a request that any host may answer. */
	void (*send_request)(void *context, uint32_t ifindex, const struct hf_address *neighbour);
	void (*ping_all_hosts)(void *context, uint32_t ifindex);
	void *context;
	bool is_node_missing; /* a node of the cluster, which may hold addresses, is missing */
};

/* Starts to track the segment, or updates its router. `router` is NULL if none is known. */
void hf_rx_check_add_segment(struct hf_rx_check *check, uint32_t ifindex,
			     const struct hf_address *router);

/* Records that any frame has arrived. Returns whether its segment is tracked. */
bool hf_rx_check_on_frame(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* Records the sender of a frame as a neighbour to probe. Call it only for hosts that are not
 * nodes. */
void hf_rx_check_on_host_seen(struct hf_rx_check *check, uint32_t ifindex,
			      const struct hf_address *address, const uint8_t mac[6],
			      struct hf_ms now);

/* Sends a request to a neighbour, unless one was sent a moment ago. */
void hf_rx_check_probe(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* Like hf_rx_check_probe(), but only as often as is needed to know whether the router replies. */
void hf_rx_check_probe_routinely(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);

/* Returns whether no frame has arrived after `since`, although the router should reply. A router
 * with the MAC address `ignored_mac` is not expected to reply. */
bool hf_rx_check_is_failing(struct hf_rx_check *check, uint32_t ifindex,
			    const uint8_t holder_mac[6], struct hf_ms query_time);

#endif
