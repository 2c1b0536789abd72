// SPDX-License-Identifier: BSD-2-Clause
/* Handles claims: reports from a backend's agent, lbhost, that it has a connection
 * (bpf/search/last_chance/claim.h). A claim corrects the node's guess of that connection's backend.
 * Normally lbhost sends a packet back to the node if it lacks the connection. Claims are for
 * backends whose returned packets are filtered. */

#include <string.h>

#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"

static struct hf_address address_of(const struct hf_claim_event *claim)
{
	struct hf_address address = { .family = claim->family };

	memcpy(address.word, claim->address, sizeof(address.word));
	return address;
}

/* Returns the id of the backend that sent the claim. An address may have a different id in each
 * pool. So prefer the pool of `choice`, the backend that the Maglev table has for the flow. */
static uint16_t claiming_backend(const struct hf_backends *backends,
				 const struct hf_claim_event *claim)
{
	const struct hf_address address = address_of(claim);

	return hf_backends_find_in_pool_of(backends, claim->choice, &address,
					   __builtin_bswap16(claim->port));
}

/* Handles a claim with the flow hash 0, by which an lbhost announces that it answers the node's
 * queries with claims. That applies to the host's backends of both tunnel types. */
static void handle_claim_support(const struct hf_flows *f, const struct hf_claim_event *claim)
{
	const enum hf_config_encapsulation kinds[] = { HF_CONFIG_IPIP, HF_CONFIG_GUE };
	const struct hf_address address = address_of(claim);

	for (int i = 0; i < 2; i++) {
		uint16_t id = hf_backends_find_by_address(f->backends, &address, kinds[i],
							  __builtin_bswap16(claim->port));

		if (id == HF_NO_BACKEND)
			continue;
		hf_backends_set_supports_claims(f->backends, id);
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
