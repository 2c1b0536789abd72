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

	hf_metric_write_header(out, "holdfast_member_alive", HF_METRIC_GAUGE,
			       "1: alive, as far as this node knows; the label state says more");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_alive",
				      members->all[i]->state == HF_MEMBER_ALIVE, "member",
				      members->all[i]->facts.name, "state",
				      hf_member_state_name(members->all[i]->state), (char *)NULL);
	hf_metric_write_header(out, "holdfast_member_config_differs", HF_METRIC_GAUGE,
			       "1: the member's configuration differs from this node's");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_config_differs",
				      members->all[i]->state == HF_MEMBER_ALIVE &&
					      members->all[i]->facts.config && self->config &&
					      members->all[i]->facts.config != self->config,
				      "member", members->all[i]->facts.name, (char *)NULL);
	hf_metric_write_header(out, "holdfast_member_queued_records", HF_METRIC_GAUGE,
			       "records that wait to be sent to the member");
	for (uint32_t i = 0; i < members->count; i++)
		hf_metric_write_value(out, "holdfast_member_queued_records",
				      hf_channel_pending(members->all[i]->channel), "member",
				      members->all[i]->facts.name, (char *)NULL);
}

void hf_syncd_metrics(void *context, FILE *out)
{
	const struct hf_syncd *syncd = context;
	const struct hf_sync *sync = syncd->sync;

	hf_metric_write_header(out, "holdfast_syncd_info", HF_METRIC_GAUGE,
			       "always 1; the labels name node, cluster and version");
	hf_metric_write_value(out, "holdfast_syncd_info", 1, "node", syncd->config->node.name,
			      "cluster", syncd->config->cluster.name, "version", HF_VERSION,
			      (char *)NULL);
	hf_metric_write_reload_refused(out, syncd->reload_error[0]);
	hf_metric_write(out, "holdfast_syncd_ready", HF_METRIC_GAUGE,
			"1: this node is ready to own records", sync->self->facts.ready);
	hf_metric_write(out, "holdfast_syncd_insecure", HF_METRIC_GAUGE,
			"1: without a key, anyone can read and forge gossip",
			syncd->config->cluster.insecure);
	hf_metric_write(
		out, "holdfast_syncd_lbnode_serving", HF_METRIC_GAUGE,
		"1: lbnode serves, or did so within the last ten seconds; 0 also if it is drained",
		sync->serving);
	hf_metric_write(out, "holdfast_sync_records", HF_METRIC_GAUGE,
			"records that this node holds for the cluster", sync->store->count);
	hf_metric_write(out, "holdfast_sync_handing_over", HF_METRIC_GAUGE,
			"1: members have changed, and not all owners have their records yet",
			sync->view.previous != NULL);
	put_members(sync, out);
	for (size_t i = 0; i < HF_SYNC_COUNT; i++)
		hf_metric_write(out,
				HF_FORMAT("holdfast_sync_%s_total", hf_sync_counter_list[i].name),
				HF_METRIC_COUNTER, hf_sync_counter_list[i].help,
				((const uint64_t *)&sync->counters)[i]);
}
