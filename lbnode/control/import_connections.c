// SPDX-License-Identifier: BSD-2-Clause
/* Imports the open connections of another load balancer, which lbctl sends as a list of flows with
 * their backends. Each flow is passed through syncd, the daemon that replicates flow table entries,
 * to the nodes that store its replicas. So the flow keeps its backend when its VIP moves to this
 * cluster. */
#include "lbnode/control/import_connections.h"

#include <arpa/inet.h>
#include <string.h>

#include "lbnode/control/display_names.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/cluster/keys.h"
#include "lib/packet/flow_hash.h"

/* Returns false if the message is not a valid flow. */
static bool parse_flow(const Holdfast__OpenFlow *message, struct hf_packet *flow,
		       struct hf_address *backend)
{
	size_t length = message->client.len;

	if ((length != 4 && length != 16) || message->vip.len != length ||
	    (message->backend.len != 4 && message->backend.len != 16) ||
	    message->protocol > UINT8_MAX)
		return false;
	*flow = (struct hf_packet){ .family = length == 4 ? 4 : 6,
				    .protocol = message->protocol,
				    .source_port = htons(message->client_port),
				    .destination_port = htons(message->vip_port) };
	*backend = (struct hf_address){ .family = message->backend.len == 4 ? 4 : 6 };
	memcpy(flow->source, message->client.data, length);
	memcpy(flow->destination, message->vip.data, length);
	memcpy(backend->word, message->backend.data, message->backend.len);
	return true;
}

/* Returns the id of the pool's backend with this address, or HF_NO_BACKEND. */
static uint16_t find_backend_in_pool(const struct hf_plan *plan, const struct hf_backends *backends,
				     const char *pool, const struct hf_address *address)
{
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *candidate = &plan->pools[i];

		if (strcmp(candidate->config->name, pool) != 0)
			continue;
		for (uint32_t b = 0; b < candidate->backend_count; b++)
			if (hf_address_equal(&candidate->backends[b].member.address, address))
				return hf_backends_id(backends,
						      candidate->backends[b].member.identity);
	}
	return HF_NO_BACKEND;
}

/* Imports one flow, unless its service or backend is unknown here, and counts it in *counts. Sets
 * `is_late` if syncd has no capacity for it now; lbctl then sends the same flows again. */
static void import_flow(const struct hf_import_deps *deps, const struct hf_packet *flow,
			const struct hf_address *backend_address, struct hf_sip_key flow_key,
			Holdfast__Learnt *counts)
{
	const struct hf_address vip = { { flow->destination[0], flow->destination[1],
					  flow->destination[2], flow->destination[3] },
					flow->family };
	const struct hf_pools *pools = hf_forwarding_pools(deps->forwarding);
	const struct hf_service *service =
		hf_find_service(pools, &vip, ntohs(flow->destination_port), flow->protocol);
	uint16_t backend = service ? find_backend_in_pool(
					     hf_planner_plan(deps->planner), deps->backends,
					     hf_service_pool_name(pools, service), backend_address)
				   : HF_NO_BACKEND;

	if (!service) {
		counts->without_service++;
	} else if (backend == HF_NO_BACKEND) {
		counts->without_backend++;
	} else {
		counts->is_late |= !hf_sharing_add_foreign_flow(
			deps->sharing, hf_flow_hash(flow, flow_key), backend,
			flow->protocol == IPPROTO_TCP ? HF_PIN_ESTABLISHED : HF_PIN_UDP);
		counts->taken++;
	}
}

bool hf_answer_import(const struct hf_import_deps *deps, const Holdfast__LearnFlows *flows,
		      struct hf_connection *to)
{
	Holdfast__Learnt body = HOLDFAST__LEARNT__INIT;
	struct hf_address backend;
	struct hf_packet flow;
	struct hf_sip_key key;

	hf_key_derive(&deps->lbnode->keys->flow, HF_KEY_FLOW, &key, sizeof(key));
	for (size_t i = 0; i < flows->n_flows; i++) {
		if (!parse_flow(flows->flows[i], &flow, &backend))
			return false;
		import_flow(deps, &flow, &backend, key, &body);
	}
	body.is_late |= !hf_sync_client_flush(deps->sync);
	/* Only the last message of an import has a `total`. */
	if (flows->total && !body.is_late)
		hf_notice("%u open connections learnt, by %s", flows->total, flows->author);
	/* Without syncd, no other node learns of the flows. */
	body.is_alone = !deps->sync->status.connected;
	return hf_connection_send(to, HF_ANSWER(LEARNT, learnt, &body)) == 0;
}
