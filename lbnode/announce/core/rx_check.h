/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether this node still receives frames on its L2 segments. No I/O.
 *
 * A node takes over a VIP or virtual next hop when the address's holder stops answering ARP
 * requests. But if the node's own NIC or switch port has stopped receiving, every holder seems
 * dead, and the node must not take over. Any frame proves that it still receives, but a segment may
 * be quiet. So the node **probes** (sends ARP or neighbour discovery requests to) a neighbour: the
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
	struct hf_ms last_rx, last_probe, last_ping_all;
	/* Requests to any neighbour since the router last replied. */
	uint32_t probes_since_router_reply;
	/* Index of the next host to probe, modulo host_count. */
	uint32_t next_host;
};

/* Zero-initialize it, and set the last four fields. */
struct hf_rx_check {
	struct hf_rx_segment segment[HF_RX_CHECK_SEGMENTS_MAX];
	uint32_t segment_count;
	/* Set by the caller. send_probe() sends an ARP or neighbour discovery request.
	 * ping_all_hosts() sends a request that any host may answer. */
	void (*send_probe)(void *context, uint32_t ifindex, const struct hf_address *neighbour);
	void (*ping_all_hosts)(void *context, uint32_t ifindex);
	void *context;
	/* Another node of the cluster is unreachable, or that is not known yet. */
	bool is_peer_unreachable;
};

/* Starts to track the segment, or updates its router. `router` is NULL if none is known. */
void hf_rx_check_add_segment(struct hf_rx_check *check, uint32_t ifindex,
			     const struct hf_address *router);

/* Records that a frame of any kind has arrived on the interface. Returns false if the interface's
 * segment is not tracked. */
bool hf_rx_check_on_frame(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* Records the sender of a frame as a neighbour to probe. Call it only for hosts that are not load
 * balancer nodes. */
void hf_rx_check_on_host_seen(struct hf_rx_check *check, uint32_t ifindex,
			      const struct hf_address *address, const uint8_t mac[6],
			      struct hf_ms now);

/* Probes one neighbour, unless one was probed a moment ago. Call it while an address's holder is
 * silent. */
void hf_rx_check_probe(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);
/* Like hf_rx_check_probe(), but only as often as is needed to know whether the router replies. */
void hf_rx_check_monitor_router(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);

/* Returns whether this node's reception seems broken: no frame has arrived since `query_time`,
 * although the router should have replied. `holder_mac` is the MAC address of the silent holder; if
 * that host is the router itself, no reply is expected. */
bool hf_rx_check_seems_broken(struct hf_rx_check *check, uint32_t ifindex,
			      const uint8_t holder_mac[6], struct hf_ms silent_since);

#endif
