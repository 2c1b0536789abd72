// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/steps.h"

#include "lbnode/agent/flows.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/settling.h"
#include "lbnode/agent/steadying.h"
#include "lbnode/agent/vip_probes.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/checking.h"
#include "lbnode/lease/lease_client.h"
#include "lbnode/plan/presence.h"
#include "lbnode/sync/sync_client.h"
#include "lib/time.h"

static void on_syncd_connected(void *context, bool connected)
{
	const struct hf_parts *p = context;

	if (!connected) {
		hf_lease_client_set_speakers(p->lease, NULL);
		hf_presences_update(p->presences, NULL);
		hf_steadying_follow_nodes(p->steadying);
	}
	hf_health_set_connected(p->health, connected, hf_now());
	hf_checking_settle(p->checking);
}

static void on_nodes(void *context, struct hf_stamp clock, uint64_t self, const uint64_t *nodes,
		     uint32_t count)
{
	const struct hf_parts *p = context;

	hf_health_set_clock(p->health, clock, hf_now());
	hf_dataplane_set_node_count(p->dataplane, count);
	hf_health_set_nodes(p->health, self, nodes, count, hf_now());
	hf_settling_set_nodes(p->settling, self, nodes, count);
	hf_checking_settle(p->checking);
}

static void on_board(void *context, struct hf_stamp clock, const struct hf_notice *notices,
		     uint32_t count)
{
	const struct hf_parts *p = context;

	hf_health_set_clock(p->health, clock, hf_now());
	hf_health_take(p->health, notices, count, hf_now());
	for (uint32_t i = 0; i < count; i++)
		hf_silence_take(&p->vip_probes->silence, &notices[i], hf_now());
	hf_checking_settle(p->checking);
}

static void suspect_backends(const struct hf_parts *p)
{
	for (uint32_t i = 0; i < p->presences->count; i++) {
		const struct hf_node_presence *n = &p->presences->node[i];

		if (n->has_changed)
			hf_health_follow_node(p->health, &n->address, n->presence, hf_now());
	}
}

static void on_cluster(void *context, const struct hf_cluster_news *news)
{
	const struct hf_parts *p = context;

	hf_forwarding_set_cluster(p->forwarding, news);
	hf_flows_set_cluster(p->flows, news, &p->forwarding->cluster);
	hf_lease_client_set_speakers(p->lease, news);
	hf_vip_probes_set_cluster(p->vip_probes, news);
	hf_presences_update(p->presences, news);
	hf_steadying_follow_nodes(p->steadying);
	suspect_backends(p);
	hf_checking_settle(p->checking);
}

static void on_unknown(void *context, const struct hf_question *question, bool all)
{
	const struct hf_parts *p = context;

	hf_flows_unanswered(p->flows, question, all);
}

int hf_syncd_news_start(struct hf_parts *p)
{
	const struct hf_sync_client_calls calls = {
		on_syncd_connected, on_nodes,	on_board, hf_health_board(p->health),
		on_cluster,	    on_unknown, p
	};

	hf_sync_client_start(p->sync, p->loop, p->instance, &p->flows->sharing, &calls);
	return 0;
}

void hf_syncd_news_stop(struct hf_parts *p)
{
	hf_sync_client_stop(p->sync);
}
