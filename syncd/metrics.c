// SPDX-License-Identifier: BSD-2-Clause
/* syncd's metrics for Prometheus. */

#include "lib/base/format.h"
#include "lib/base/metrics.h"
#include "lib/version.h"
#include "syncd/core/channel.h"
#include "syncd/daemon_state.h"

static void put_members(const struct hf_sync *sync, FILE *out)
{
	const struct hf_members *members = &sync->members;
	const struct hf_member_facts *self = &sync->self->facts;

	hf_metric_write_header(
		out, "holdfast_member_alive", HF_METRIC_GAUGE,
		"1 if the node named by the label member is alive; 0 (bad) if it is not");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_alive",
				      members->all[i]->state == HF_MEMBER_ALIVE, "member",
				      members->all[i]->facts.name, "state",
				      hf_member_state_name(members->all[i]->state), (char *)NULL);
	hf_metric_write_header(out, "holdfast_member_config_differs", HF_METRIC_GAUGE,
			       "1 (bad) if that node's configuration differs from this node's");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_config_differs",
				      members->all[i]->state == HF_MEMBER_ALIVE &&
					      members->all[i]->facts.config && self->config &&
					      members->all[i]->facts.config != self->config,
				      "member", members->all[i]->facts.name, (char *)NULL);
	hf_metric_write_header(
		out, "holdfast_member_queued_records", HF_METRIC_GAUGE,
		"flow entries that wait to be sent to that node; bad if it stays high");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_queued_records",
				      hf_channel_pending(members->all[i]->channel), "member",
				      members->all[i]->facts.name, (char *)NULL);
}

void hf_syncd_metrics(void *context, FILE *out)
{
	const struct hf_syncd *syncd = context;
	const struct hf_sync *sync = syncd->sync;

	hf_metric_write_header(out, "holdfast_syncd_info", HF_METRIC_GAUGE, "always 1");
	hf_metric_write_value(out, "holdfast_syncd_info", 1, "node", syncd->config->node.name,
			      "cluster", syncd->config->cluster.name, "version", HF_VERSION,
			      (char *)NULL);
	hf_metric_write_reload_refused(out, syncd->reload_error[0]);
	hf_metric_write(out, "holdfast_syncd_ready", HF_METRIC_GAUGE,
			"1 if this node has fetched its copies of flow entries; 0 is normal just "
			"after a start",
			sync->self->facts.ready);
	hf_metric_write(out, "holdfast_syncd_insecure", HF_METRIC_GAUGE,
			"1 (bad) if the cluster has no key, so anyone can read and forge gossip",
			syncd->config->cluster.insecure);
	hf_metric_write(out, "holdfast_syncd_lbnode_serving", HF_METRIC_GAUGE,
			"1 if lbnode serves, or did so within the last ten seconds; 0 also if it "
			"is drained",
			sync->serving);
	hf_metric_write(out, "holdfast_sync_records", HF_METRIC_GAUGE,
			"copies of flow entries that this node keeps for the cluster",
			sync->store->count);
	hf_metric_write(out, "holdfast_sync_handing_over", HF_METRIC_GAUGE,
			"1 if copies of flow entries are moving because nodes came or went; bad if "
			"it lasts",
			sync->view.previous != NULL);
	put_members(sync, out);
	for (size_t i = 0; i < HF_SYNC_COUNT; i++)
		hf_metric_write(out,
				HF_FORMAT("holdfast_sync_%s_total", hf_sync_counter_list[i].name),
				HF_METRIC_COUNTER, hf_sync_counter_list[i].help,
				((const uint64_t *)&sync->counters)[i]);
}
