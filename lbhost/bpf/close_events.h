/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Reports closed connections to the agent (lbhost's daemon), on hosts with NAT. A conntrack entry
 * may vanish soon after its connection has closed, but also while the connection is still alive.
 * Only the FINs and resets show which is the case (lbhost/lists/nat_connections.h).
 */
#ifndef HF_LBHOST_BPF_CLOSE_EVENTS_H
#define HF_LBHOST_BPF_CLOSE_EVENTS_H

#include "lbhost/bpf/maps.h"
#include "lbhost/bpf/skb_parse.h"
#include "lib/packet/icmp.h"

#define HF_CLOSE_RING_BYTES (1 << 20) /* room for about 20,000 events */

HF_RING(HF_CLOSE_RING_BYTES) close_events SEC(".maps");

/* True once this host's NAT has forwarded a connection, such as to a container. The explicit
 * initialiser gives this variable the same offset in the XDP and the tc object file, which share
 * one skeleton. */
bool has_nat_connections = false;

/* Tells lbhost's daemon that the connection of `p` has closed. The source of `p` must be the
 * client. The daemon reads the ring anyway whenever it lists this host's connections, so it is
 * woken only when a quarter of the ring is full. */
HF_INLINE void hf_report_close(const struct hf_packet *p)
{
	struct hf_host_close_event *event =
		has_nat_connections ? bpf_ringbuf_reserve(&close_events, sizeof(*event), 0) : NULL;

	if (!event)
		return;
	__builtin_memcpy(event->client, p->source, sizeof(event->client));
	__builtin_memcpy(event->server, p->destination, sizeof(event->server));
	event->client_port = p->source_port;
	event->server_port = p->destination_port;
	event->family = p->family;
	bpf_ringbuf_submit(event, bpf_ringbuf_query(&close_events, BPF_RB_AVAIL_DATA) >
						  HF_CLOSE_RING_BYTES / 4
					  ? BPF_RB_FORCE_WAKEUP
					  : BPF_RB_NO_WAKEUP);
}

/* Queues a close event for an outgoing FIN or reset. Not static, so that the verifier checks it
 * once. */
__attribute__((noinline)) int hf_report_local_close(struct __sk_buff *skb)
{
	struct hf_packet p = {};

	if (!hf_parse_skb(skb, &p) || !hf_read_skb_ports(skb, &p))
		return 0;
	hf_reverse_tuple(&p);
	hf_report_close(&p);
	return 0;
}

#endif
