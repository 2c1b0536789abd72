// SPDX-License-Identifier: BSD-2-Clause
/* lbbgp's metrics for Prometheus. */
#include "bgp/daemon_state.h"
#include "lib/base/metrics.h"
#include "lib/version.h"

static void fill_vips(const struct hf_announcer *a, FILE *out)
{
	char text[HF_ADDRESS_TEXT];

	hf_metric_write_header(
		out, "holdfast_vip_announced", HF_METRIC_GAUGE,
		"1 if this node tells BIRD to announce the VIP, even without a session; 0 is bad, "
		"unless the VIP is drained or vip_nodes gives it to other nodes");
	for (uint32_t i = 0; i < a->count; i++)
		hf_metric_write_value(out, "holdfast_vip_announced",
				      hf_vip_is_advertised(&a->vips[i]), "vip",
				      hf_vips_format(&a->vips[i].facts.prefix, text), (char *)NULL);
	hf_metric_write_header(out, "holdfast_vip_drained", HF_METRIC_GAUGE,
			       "1 if an operator has drained the VIP or the node");
	for (uint32_t i = 0; i < a->count; i++)
		hf_metric_write_value(out, "holdfast_vip_drained",
				      a->vips[i].reason == HF_VIP_REASON_NODE_DRAINED ||
					      a->vips[i].reason == HF_VIP_REASON_VIP_DRAINED,
				      "vip", hf_vips_format(&a->vips[i].facts.prefix, text),
				      (char *)NULL);
	hf_metric_write_header(
		out, "holdfast_vip_nodes", HF_METRIC_GAUGE,
		"number of nodes that should announce the VIP (bgp.vip_nodes); 0 means all");
	for (uint32_t i = 0; i < a->count; i++)
		hf_metric_write_value(out, "holdfast_vip_nodes", a->vips[i].facts.nodes, "vip",
				      hf_vips_format(&a->vips[i].facts.prefix, text), (char *)NULL);
	hf_metric_write_header(
		out, "holdfast_vip_elsewhere", HF_METRIC_GAUGE,
		"1 if other nodes announce the VIP instead of this one (bgp.vip_nodes)");
	for (uint32_t i = 0; i < a->count; i++)
		hf_metric_write_value(out, "holdfast_vip_elsewhere", a->vips[i].facts.elsewhere,
				      "vip", hf_vips_format(&a->vips[i].facts.prefix, text),
				      (char *)NULL);
	hf_metric_write_header(
		out, "holdfast_vip_usable_backends", HF_METRIC_GAUGE,
		"usable backends of the VIP's weakest pool; bad below its min_backends");
	for (uint32_t i = 0; i < a->count; i++)
		hf_metric_write_value(out, "holdfast_vip_usable_backends", a->vips[i].facts.usable,
				      "vip", hf_vips_format(&a->vips[i].facts.prefix, text),
				      (char *)NULL);
}

static void put_sessions(const struct hf_bgp *b, FILE *out)
{
	const struct hf_sessions *s = &b->driver.poll.sessions;
	uint32_t count = b->driver.poll.is_known ? s->count : 0;

	hf_metric_write_header(out, "holdfast_bgp_session_up", HF_METRIC_GAUGE,
			       "1 if the BGP session is established; 0 is bad; absent while BIRD "
			       "does not answer, or if bgp.peers leaves it out");
	for (uint32_t i = 0; i < count; i++)
		if (s->session[i].is_expected && !s->session[i].has_child)
			hf_metric_write_value(out, "holdfast_bgp_session_up",
					      s->session[i].established, "session",
					      s->session[i].name, (char *)NULL);
	hf_metric_write_header(out, "holdfast_bgp_exported_vips", HF_METRIC_GAUGE,
			       "VIPs that BIRD exports in the session; bad if the node announces "
			       "more of that family");
	for (uint32_t i = 0; i < count; i++)
		for (int f = HF_IPV4; f < HF_FAMILIES; f++)
			if (s->session[i].channel[f].has_counts)
				hf_metric_write_value(out, "holdfast_bgp_exported_vips",
						      s->session[i].channel[f].exported, "session",
						      s->session[i].name, "family",
						      f == HF_IPV4 ? "ipv4" : "ipv6", (char *)NULL);
}

void hf_bgp_metrics(void *context, FILE *out)
{
	const struct hf_bgp *b = context;
	const struct hf_driver_counters *c = &b->driver.cli.counters;
	int64_t left = b->announcer.lease_until.ms - hf_now().ms;

	hf_metric_write_header(out, "holdfast_lbbgp_info", HF_METRIC_GAUGE, "always 1");
	hf_metric_write_value(out, "holdfast_lbbgp_info", 1, "node", b->config->node.name,
			      "version", HF_VERSION, "bird", b->driver.cli.version, (char *)NULL);
	hf_metric_write_reload_refused(out, b->reload_error[0]);
	hf_metric_write_header(out, "holdfast_lease_left_seconds", HF_METRIC_GAUGE,
			       "time until lbbgp takes a silent lbnode for dead; at 0 (bad) it "
			       "drains the VIPs, and withdraws them a minute later");
	hf_metric_write_real(out, "holdfast_lease_left_seconds", left > 0 ? (double)left / 1000 : 0,
			     (char *)NULL);
	hf_metric_write(out, "holdfast_bird_up", HF_METRIC_GAUGE,
			"1 if BIRD answers on its control socket; 0 is bad",
			b->driver.cli.version[0] != '\0');
	hf_metric_write(out, "holdfast_bird_settled", HF_METRIC_GAUGE,
			"1 if BIRD has loaded the current routes; 0 is bad if it lasts",
			hf_driver_is_settled(&b->driver));
	hf_metric_write(out, "holdfast_bgp_problems", HF_METRIC_GAUGE,
			"problems with BIRD and its sessions; bad above 0: see `lbctl bgp --here`",
			b->problems.count);
	hf_metric_write(out, "holdfast_bird_configured_total", HF_METRIC_COUNTER,
			"times that BIRD loaded new routes", c->configured);
	hf_metric_write(out, "holdfast_bird_refused_total", HF_METRIC_COUNTER,
			"times that BIRD refused its configuration; bad", c->refused);
	hf_metric_write(out, "holdfast_bird_timeouts_total", HF_METRIC_COUNTER,
			"commands that BIRD did not answer; bad", c->timeouts);
	hf_metric_write(
		out, "holdfast_bird_include_restored_total", HF_METRIC_COUNTER,
		"times that lbbgp restored its file of routes after another program had changed it",
		c->restored);
	fill_vips(&b->announcer, out);
	put_sessions(b, out);
}
