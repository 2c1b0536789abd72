// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * The hot path of lbnode/bpf/hot/hot.h as far as `steps` says, and then the floor's work. With no
 * step it is the floor, and what comes behind the last one is left to the whole program.
 */
#include "bench/bpf/push.h"
#include "lbnode/bpf/hot/balance.h"

const volatile __u32 steps; /* a constant to the verifier, which takes the rest away */
const volatile bool is_settled;

HF_INLINE bool take_steps(const struct hf_packet *p)
{
	const struct hf_flow f = { .packet = p };
	struct hf_flow_cache *all = hf_get_flow_cache();
	const struct hf_cached_flow *r = all ? hf_cache_entry_for(all, p) : NULL;

	if (!r || !hf_cache_matches(r, p))
		return false;
	sink = r->flow_hash;
	if (steps == 1)
		return true;
	if (!hf_cache_is_valid(r))
		return false;
	sink = r->pin;
	if (steps == 2)
		return true;
	hf_account_to_service(r->service, &f);
	hf_account_to_backend(r->backend, &f);
	return true;
}

/* The least that a packet of a settled slot needs: no rule is checked, and no pin looked for. */
HF_INLINE bool take_settled_steps(const struct hf_packet *p)
{
	const struct hf_flow f = { .packet = p };
	const __u64 digest = hf_packet_flow_hash(p);
	const struct hf_service_table *table;
	const struct hf_service *service;
	const struct hf_backend *backend;
	__u16 id;

	sink = digest;
	if (steps == 1)
		return true;
	if (!(table = hf_active_services()) || !(service = hf_service_find_tcp_udp(table, p)))
		return false;
	if (steps == 2)
		return true;
	id = hf_settled_home(service, hf_slot_hash(digest));
	backend = hf_find_backend(id);
	sink = backend ? backend->address[0] : 0;
	if (steps == 3)
		return true;
	hf_account_to_service(service->id, &f);
	hf_account_to_backend(id, &f);
	return true;
}

SEC("xdp.frags")
int walk(struct xdp_md *ctx)
{
	struct hf_packet p;

	if (hf_parse((void *)(long)ctx->data, (void *)(long)ctx->data_end, &p) != HF_PARSED_FLOW)
		return XDP_DROP;
	use_packet(&p);
	if (steps && !(is_settled ? take_settled_steps(&p) : take_steps(&p)))
		return XDP_DROP;
	return push_header(ctx, 0);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
