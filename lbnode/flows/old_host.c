// SPDX-License-Identifier: BSD-2-Clause
/* Handles claims: reports from a backend's agent, lbhost, that it has a connection
 * (bpf/search/old_host/claim.h). Only backends that don't return packets to the node need them. */

#include <string.h>

#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"

static struct hf_address address_of(const struct hf_claim_event *claim)
{
	struct hf_address address = { .family = claim->family };

	memcpy(address.word, claim->address, sizeof(address.word));
	return address;
}

/* Returns the id of the backend that sent the claim. The same address may have other ids in other
 * pools. */
static uint16_t claiming_backend(const struct hf_backends *backends,
				 const struct hf_claim_event *claim)
{
	const struct hf_address address = address_of(claim);

	return hf_backends_find_in_pool_of(backends, claim->choice, &address,
					   __builtin_bswap16(claim->port));
}

/* Handles a claim for no flow, by which an lbhost announces that it supports claims. One such claim
 * applies to all pools that its host is in. */
static void handle_claim_support(const struct hf_flows *f, const struct hf_claim_event *claim)
{
	const enum hf_config_encapsulation kinds[] = { HF_CONFIG_IPIP, HF_CONFIG_GUE };
	const struct hf_address address = address_of(claim);

	for (int i = 0; i < 2; i++) {
		uint16_t id = hf_backends_find_by_address(f->backends, &address, kinds[i],
							  __builtin_bswap16(claim->port));

		if (id == HF_NO_BACKEND)
			continue;
		hf_backends_set_accepts_queries(f->backends, id);
		hf_forwarding_update_backend(f->forwarding, id);
	}
}

void hf_flows_on_claim(void *context, const struct hf_claim_event *claim)
{
	struct hf_flows *f = context;

	if (claim->flow_hash)
		hf_sharing_on_claim(&f->sharing, claim->flow_hash,
				    claiming_backend(f->backends, claim), hf_now());
	else
		handle_claim_support(f, claim);
}
