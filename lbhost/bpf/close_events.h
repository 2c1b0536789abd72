/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Reports the ends of connections to the agent, on hosts with NAT. An entry of connection tracking
 * may vanish soon after its connection has ended, or while that lives, and only these packets show
 * which (lbhost/lists/nat_connections.h).
 */
#ifndef HF_LBHOST_BPF_CLOSE_EVENTS_H
#define HF_LBHOST_BPF_CLOSE_EVENTS_H

#include "lbhost/bpf/maps.h"
#include "lbhost/bpf/skb_parse.h"
#include "lib/packet/icmp.h"

#define HF_CLOSE_RING_BYTES (1 << 20) /* some 20,000 of them */

HF_RING(HF_CLOSE_RING_BYTES) close_events SEC(".maps");

/* NAT has led a connection elsewhere. With an initialiser it has the same place in both objects. */
bool has_nat_connections = false;

/* `p`: a packet from the client. The agent reads the ring before each list, and is woken only when
 * a quarter of it is full. */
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

/* For a FIN or reset that leaves the host. Not static, so that the verifier checks it once. */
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
