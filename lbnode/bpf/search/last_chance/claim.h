/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles claims. If a node has only guessed a packet's backend, it adds a last chance
 * (option.h): the address of a second backend, to which the first forwards the packet if it
 * lacks the connection. The node also adds a token. The backend that has the connection replies
 * with a claim, which echoes that token. hf_handle_claim() checks it, and gives it to the daemon,
 * lbnode, which creates a flow table entry for that backend.
 *
 * The token is a keyed hash of this node's id, the flow and the time. So a valid token proves that
 * the claim comes from a host that got a packet of the flow from this node within the last minute
 * or two.
 */
#ifndef HF_LBNODE_BPF_CLAIM_H
#define HF_LBNODE_BPF_CLAIM_H

#include "lbnode/bpf/hot/balance.h"
#include "lbnode/bpf/maps/rate_limit.h"
#include "lib/packet/tunnel.h"

/* Whether this node has made the token for the flow, with any of the cluster's keys, in the current
 * or the previous time window of 67 s. */
HF_INLINE bool hf_is_token_valid(const struct hf_cluster *c, const struct hf_token *t,
				 __u64 flow_hash)
{
	__u64 token = (__u64)t->word[1] << 32 | t->word[0];
	__u32 window = hf_token_window();

	for (__u32 i = 0; i < HF_HOP_KEYS_MAX && i < c->hop_key_count; i++) {
		struct hf_sip_key key = { c->hop_key[i].k0, c->hop_key[i].k1 };

		if (hf_token_make(c->self, window, flow_hash, key) == token ||
		    hf_token_make(c->self, window - 1, flow_hash, key) == token)
			return true;
	}
	return false;
}

/* Returns the service of the claimed flow, and stores the flow's addresses and ports in *flow.
 * Returns NULL unless that service uses last chances. */
HF_INLINE const struct hf_service *hf_service_of_claim(const struct hf_service_table *table,
						       const struct hf_claim *claim,
						       struct hf_packet *flow)
{
	const struct hf_service *service;

	if (claim->family != 4 && claim->family != 6)
		return NULL;
	flow->family = claim->family;
	flow->protocol = IPPROTO_TCP;
	flow->source_port = claim->source_port;
	flow->destination_port = claim->destination_port;
	__builtin_memcpy(flow->source, claim->source, sizeof(flow->source));
	__builtin_memcpy(flow->destination, claim->destination, sizeof(flow->destination));
	service = hf_service_find(table, flow);
	return service && service->has_last_chance && !service->is_stateless ? service : NULL;
}

/* Gives the claim `p` to lbnode. `port` is the backend's GUE port, and `choice` is the Maglev
 * table's backend for the flow. Returns false if the ring is full. */
HF_INLINE bool hf_report_claim(const struct hf_packet *p, __be16 port, __u64 flow_hash,
			       __u16 choice)
{
	struct hf_claim_event *event = bpf_ringbuf_reserve(&claims, sizeof(*event), 0);

	if (!event)
		return false;
	__builtin_memset(event, 0, sizeof(*event));
	event->flow_hash = flow_hash;
	__builtin_memcpy(event->address, p->source, sizeof(event->address));
	event->port = port;
	event->choice = choice;
	event->family = p->family;
	bpf_ringbuf_submit(event, 0);
	return true;
}

/* Validates a claim. Returns HF_CONTINUE if it may go to lbnode, or a drop. If the claim is for a
 * flow, stores the flow's hash, and in *choice the backend that the Maglev table has for it. */
HF_INLINE struct hf_outcome hf_check_claim(const struct hf_service_table *table,
					   const struct hf_claim *claim, __u64 *flow_hash,
					   __u16 *choice)
{
	const struct hf_cluster *c = hf_active_cluster();
	const struct hf_token token = claim->token;
	struct hf_packet flow = { .family = 0 };
	const struct hf_service *service;

	if (claim->version != HF_ENVELOPE_VERSION || !c)
		return hf_drop(HF_COUNT_DROP_CLAIM);
	/* With a token of zeros, the backend's agent only announces that it supports claims.
	 * Forging that does no harm: the node only begins to add tokens. */
	if (!token.word[0] && !token.word[1])
		return hf_continue();
	service = hf_service_of_claim(table, claim, &flow);
	if (!service)
		return hf_drop(HF_COUNT_DROP_CLAIM);
	*flow_hash = hf_packet_flow_hash(&flow);
	if (!hf_is_token_valid(c, &token, *flow_hash))
		return hf_drop(HF_COUNT_DROP_CLAIM_TOKEN);
	*choice = hf_slot_choice(service, hf_slot_hash_of(service, &flow, *flow_hash));
	return hf_continue();
}

/* Whether the UDP packet is a claim: a GUE header with the claim as its private data, and no inner
 * packet. */
HF_INLINE bool hf_is_claim(hf_context *ctx, const struct hf_packet *p)
{
	const void *udp =
		hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data),
			    HF_GUE_BYTES + sizeof(struct hf_claim), (void *)(long)ctx->data_end);
	const struct hf_gue_header *gue = udp + sizeof(struct udphdr);
	const struct hf_claim *claim = udp + HF_GUE_BYTES;

	return udp &&
	       gue->version_length_protocol == bpf_htons(HF_CLAIM_WORDS << 8 | IPPROTO_NONE) &&
	       claim->kind == HF_ENVELOPE_CLAIM;
}

/* Handles a claim that is addressed to this node. */
HF_INLINE struct hf_outcome hf_handle_claim(hf_context *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const struct hf_service_table *table = hf_active_services();
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_claim *claim;
	__u16 choice = HF_NO_BACKEND;
	struct hf_outcome checked;
	__u64 flow_hash = 0;
	__be16 port;

	if (!table || !meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	claim = hf_bytes_at(hf_l4_header(&meta->packet, data) + HF_GUE_BYTES, sizeof(*claim), end);
	if (!claim)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	port = claim->port;
	checked = hf_check_claim(table, claim, &flow_hash, &choice);
	if (!hf_should_continue(checked))
		return checked;
	/* A replayed claim stays valid for a while, so there is a rate limit. */
	if (hf_source_exceeds_rate(meta->packet.source, meta->packet.family, HF_LIMITED_CLAIMS) ||
	    !hf_report_claim(&meta->packet, port, flow_hash, choice))
		return hf_drop(HF_COUNT_DROP_CLAIM);
	return hf_final_outcome(XDP_DROP, HF_COUNT_CLAIMS);
}

#endif
