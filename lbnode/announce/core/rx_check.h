/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether this node still receives frames on its L2 segments. No I/O.
 *
 * A node takes over a VIP or gateway address when its holder, the node that has it, stops answering
 * ARP requests. But if the node's own NIC or switch port has stopped receiving, every holder seems
 * dead. So before a takeover it consults hf_rx_check_seems_broken().
 *
 * Any frame proves that the node receives. To provoke one on a quiet segment, it **probes** a
 * neighbour: it sends an ARP or neighbour discovery request to the router, or to another host that
 * it has seen. If that gets no reply, it also **pings** the IPv6 group of all hosts.
 *
 * Only a router's silence counts as a failure, since other hosts come and go. Without a router the
 * node assumes that it receives; otherwise the last host on a segment could never take an address.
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
	/* When a frame last arrived, a neighbour was last probed, and all hosts were last pinged;
	 * 0: never. */
	struct hf_ms last_rx, last_probe, last_ping_all;
	/* Probes of any neighbour since the router last replied. */
	uint32_t probes_since_router_reply;
	/* Index of the next host to probe, modulo host_count. */
	uint32_t next_host;
};

/* Zero-initialize it, and set the two callbacks and their context. */
struct hf_rx_check {
	struct hf_rx_segment segment[HF_RX_CHECK_SEGMENTS_MAX];
	uint32_t segment_count;
	/* Callbacks that send a probe to one neighbour, and a ping to all hosts. */
	void (*send_probe)(void *context, uint32_t ifindex, const struct hf_address *neighbour);
	void (*ping_all_hosts)(void *context, uint32_t ifindex);
	void *context;
	/* Another node is unreachable, or that is not known yet; the caller keeps this current. It
	 * matters only on a segment where no frame has ever arrived: the node then suspects its own
	 * reception. */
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
/* Probes a neighbour every ten seconds, so that it is known beforehand whether the router replies.
 * Call it often while another node holds an address on the segment. */
void hf_rx_check_monitor_router(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now);

/* Returns whether this node's reception seems broken: no frame has arrived since `silent_since`,
 * although the router should have replied. `silent_since` is the time of the first ARP request that
 * the holder, with the MAC address `holder_mac`, left unanswered. If the holder is the router
 * itself, its silence proves nothing. */
bool hf_rx_check_seems_broken(struct hf_rx_check *check, uint32_t ifindex,
			      const uint8_t holder_mac[6], struct hf_ms silent_since);

#endif
