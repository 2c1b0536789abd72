// SPDX-License-Identifier: BSD-2-Clause
/* lbctl status: whether everything works and, if not, what is wrong. */
#include "lbctl/views/status.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/cluster_json.h"
#include "lbctl/client/gather.h"
#include "lbctl/client/large_pools.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lbctl/client/rates.h"
#include "lbctl/views/subject_gather.h"
#include "lbctl/views/view.h"
#include "lbctl/client/vip_nodes.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

const char *hf_state_name(enum hf_state state)
{
	static const char *const names[] = { "fine", "doubtful", "maintenance", "degraded",
					     "unknown" };

	return names[state];
}

static enum hf_state find_state(const struct hf_status *s)
{
	static const enum hf_state states[] = { HF_STATE_DEGRADED, HF_STATE_DEGRADED,
						HF_STATE_MAINTENANCE, HF_STATE_DOUBTFUL };
	bool known = false;

	HF_EACH_NODE (n, s->cluster)
		known |= hf_node_has_part(n, HF_PROBLEMS_PARTS);
	if (!known || s->cluster->members_error[0])
		return HF_STATE_UNKNOWN;
	if (!s->problems.count)
		return HF_STATE_FINE;
	return states[s->problems.list[0].severity]; /* the worst one is the first */
}

bool hf_status_is_outage(const struct hf_status *s)
{
	return s->state == HF_STATE_DEGRADED && s->problems.list[0].severity == HF_OUTAGE;
}

uint64_t hf_status_outage_ms(const struct hf_status *s)
{
	uint64_t longest = 0;

	for (uint32_t i = 0; hf_status_is_outage(s) && i < s->problems.count; i++)
		if (s->problems.list[i].severity == HF_OUTAGE &&
		    s->problems.list[i].lasted_ms > longest)
			longest = s->problems.list[i].lasted_ms;
	return longest;
}

/* Fetches `rate_parts` a second time, to compute rates, and finds the problems. */
static void evaluate_cluster(struct hf_status *s, const struct hf_context *context,
			     unsigned int rate_parts)
{
	hf_gather_second_sample(context->instance, s->cluster, rate_parts);
	hf_problems_find(&s->problems, s->cluster);
	s->pools = hf_sum_pools(s->cluster, &s->pool_count);
	s->state = find_state(s);
}

void hf_status_collect_with(struct hf_status *s, const struct hf_context *context,
			    unsigned int parts)
{
	s->cluster = hf_gather(context->instance, HF_PROBLEMS_PARTS | parts, context->node);
	evaluate_cluster(s, context, HF_PART_FACTS | HF_PART_BACKENDS);
}

void hf_status_collect(struct hf_status *s, const struct hf_context *context)
{
	/* Only a terminal gets the table of overrides, since scripts parse the tables in a pipe. */
	hf_status_collect_with(s, context,
			       hf_screen_width() && !context->json ? HF_PART_OVERRIDES : 0);
}

void hf_status_collect_problems(struct hf_status *s, const struct hf_context *context)
{
	s->cluster = hf_gather(context->instance, HF_PROBLEMS_PARTS, context->node);
	evaluate_cluster(s, context, HF_PART_FACTS);
}

void hf_status_collect_about(struct hf_status *s, const struct hf_context *context,
			     enum hf_subject_kind kind, const char *name, bool needs_problems)
{
	s->cluster = hf_subjects_gather(context, HF_PROBLEMS_PARTS, kind, name, needs_problems);
	evaluate_cluster(s, context, HF_PART_FACTS);
}

void hf_status_free(struct hf_status *s)
{
	hf_problems_free(&s->problems);
	free(s->pools);
	hf_cluster_free(s->cluster);
}

/* Returns when something began that has lasted so long, in ms since 1970; NULL for 0. */
static json_t *json_of_start(uint64_t lasted_ms)
{
	return lasted_ms ? json_integer(hf_wall_clock() - (json_int_t)lasted_ms) : NULL;
}

static json_t *json_of_service(const Holdfast__ServiceState *s)
{
	return json_pack("{s:s, s:s, s:I}", "address", s->address, "protocol", s->protocol, "port",
			 (json_int_t)s->port);
}

static json_t *json_of_services(const struct hf_problem *p)
{
	json_t *list = json_array();

	for (uint32_t i = 0; i < p->service_count; i++)
		json_array_append_new(list, json_of_service(p->services[i]));
	return list;
}

static json_t *json_of_problem(const struct hf_problem *p)
{
	json_t *pools = p->pools && strchr(p->pools, ',') ? json_array() : NULL;
	json_t *nodes = json_array(), *object;

	for (uint32_t i = 0; i < p->node_count; i++)
		json_array_append_new(nodes, json_string(p->nodes[i]->name));
	for (const char *at = p->pools; pools && *at; at += strspn(at, ", ")) {
		json_array_append_new(pools, json_stringn(at, strcspn(at, ",")));
		at += strcspn(at, ",");
	}
	object = json_pack("{s:s, s:s, s:o, s:s, s:s, s:o*, s:s*, s:o*, s:s*}", "code",
			   hf_problem_code_name(p->code), "severity", hf_severity_name(p->severity),
			   "nodes", nodes, "text", p->text, "remedy", p->remedy, "since",
			   json_of_start(p->lasted_ms), "pool", p->pool, "pools", pools, "backend",
			   p->backend);
	if (p->vip)
		json_object_set_new(object, "vip", json_string(p->vip));
	if (p->service_count)
		json_object_update_new(object, json_of_service(p->services[0]));
	if (p->service_count > 1)
		json_object_set_new(object, "services", json_of_services(p));
	return object;
}

static json_t *json_of_pool(const struct hf_pool_sum *p, bool is_complete)
{
	return json_pack("{s:s, s:s, s:b, s:I, s:I, s:I, s:b, s:o, s:b}", "name", p->name, "state",
			 p->state, "checked", p->checked, "usable", (json_int_t)p->usable, "total",
			 (json_int_t)p->total, "flows", (json_int_t)p->pins, "whole", is_complete,
			 "packets_per_second",
			 p->packets_per_second < 0 ? json_null() : json_real(p->packets_per_second),
			 "too_large", hf_pool_is_too_large(hf_pool_size(p)));
}

static json_t *json_of_lbnode(const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;
	json_t *object = json_pack(
		"{s:s, s:b, s:b, s:I, s:I, s:s, s:s}", "version", hf_node_version(n), "ready",
		f->ready, "draining", f->draining, "pins", (json_int_t)f->pins, "pins_room",
		(json_int_t)f->pins_room, "config", HF_FORMAT("0x%016" PRIx64, f->config), "tables",
		HF_FORMAT("0x%016" PRIx64, f->tables));

	if (f->n_arp_vips && !f->bgp)
		HF_JSON_ADD(object, "{s:i, s:i}", "vips", (int)f->n_arp_vips, "vips_announced",
			    (int)hf_count_held_hops(f->arp_vips, f->n_arp_vips));
	if (f->n_next_hops)
		HF_JSON_ADD(object, "{s:i, s:i}", "next_hops", (int)f->n_next_hops,
			    "next_hops_held",
			    (int)hf_count_held_hops(f->next_hops, f->n_next_hops));
	if (f->drain)
		json_object_set_new(object, "drain", hf_json_of_message(&f->drain->base));
	return object;
}

/* Leaves out announcements if BIRD has not applied what lbbgp wants. */
static json_t *json_of_lbbgp(const Holdfast__BgpState *b)
{
	if (!hf_bgp_is_in_sync(b))
		return json_pack("{s:I}", "vips", (json_int_t)b->vip_count);
	return json_pack("{s:I, s:I, s:I, s:I}", "vips", (json_int_t)b->vip_count, "sessions",
			 (json_int_t)b->n_sessions, "sessions_established",
			 (json_int_t)hf_bgp_count_established(b), "vips_announced",
			 (json_int_t)hf_vips_count_exported(b));
}

static json_t *json_of_summary(const struct hf_status *s, const struct hf_node *n)
{
	struct hf_node_rates rates;
	bool known = hf_node_compute_rates(n, &rates);
	json_t *object = json_pack("{s:s, s:s, s:b, s:b, s:o}", "name", n->name, "state",
				   hf_node_liveness_name(n->liveness), "local", n->local,
				   "loses_packets", hf_problems_show_packet_loss(&s->problems, n),
				   "errors", hf_json_of_errors(n));

	if (n->lbnode)
		json_object_update_new(object, json_of_lbnode(n));
	if (n->syncd) {
		json_object_update_new(object,
				       hf_json_pick(&n->syncd->base, "epoch settled records"));
		json_object_set_new(object, "records_waiting",
				    json_integer((json_int_t)hf_count_queued_records(n->syncd)));
	}
	if (n->lbbgp)
		json_object_update_new(object, json_of_lbbgp(n->lbbgp));
	json_object_set_new(object, "packets_per_second",
			    known ? json_real(rates.forwarded) : json_null());
	json_object_set_new(object, "drops_per_second",
			    known ? json_real(rates.dropped) : json_null());
	return object;
}

static json_t *json_of_arp_vip(const struct hf_cluster *c, const char *address)
{
	json_t *holding = json_array(), *chosen = json_array();

	HF_EACH_NODE (n, c) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, address);

		if (hop && hop->held)
			json_array_append_new(holding, json_string(n->name));
		if (hop && hop->own)
			json_array_append_new(chosen, json_string(n->name));
	}
	return json_pack("{s:s, s:i, s:o, s:o}", "address", address, "wanted", 1, "announced_by",
			 holding, "chosen", chosen);
}

static json_t *json_of_bgp_vip(const struct hf_cluster *c, const struct hf_vip_nodes *vip)
{
	json_t *announcing = json_array(), *chosen = json_array();

	for (uint32_t i = 0; i < c->count; i++) {
		if (vip->announces[i])
			json_array_append_new(announcing, json_string(c->nodes[i].name));
		if (hf_vip_nodes_is_assigned(vip, &c->nodes[i]))
			json_array_append_new(chosen, json_string(c->nodes[i].name));
	}
	return json_pack("{s:s, s:I, s:o, s:o}", "address", vip->address, "wanted",
			 (json_int_t)vip->assignment->wanted, "announced_by", announcing, "chosen",
			 chosen);
}

/* Lists VIPs that only some nodes should announce: by ARP, or for bgp.vip_nodes. */
static json_t *json_of_vips(const struct hf_cluster *c)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_FACTS);
	json_t *list = json_array();
	uint32_t count;
	struct hf_vip_nodes *vips = hf_vip_nodes_list(c, &count);

	for (size_t i = 0; first && i < first->lbnode->n_arp_vips; i++)
		json_array_append_new(list,
				      json_of_arp_vip(c, first->lbnode->arp_vips[i]->address));
	for (uint32_t i = 0; i < count; i++)
		if (vips[i].assignment->wanted)
			json_array_append_new(list, json_of_bgp_vip(c, &vips[i]));
	hf_vip_nodes_free(vips, count);
	return list;
}

json_t *hf_json_of_status(const struct hf_status *s)
{
	json_t *problems = json_array(), *nodes = json_array(), *pools = json_array();
	bool is_complete = hf_cluster_has_all_samples(s->cluster, HF_PART_BACKENDS);

	HF_EACH_IN (p, s->problems.list, s->problems.count)
		json_array_append_new(problems, json_of_problem(p));
	HF_EACH_NODE (n, s->cluster)
		json_array_append_new(nodes, json_of_summary(s, n));
	for (uint32_t i = 0; i < s->pool_count; i++)
		json_array_append_new(pools, json_of_pool(&s->pools[i], is_complete));
	return json_pack("{s:s, s:s, s:o, s:s, s:b, s:o?, s:o, s:o, s:o, s:o, s:o}", "cluster",
			 s->cluster->name, "asked", s->cluster->local_name, "blind",
			 hf_json_or_null(s->cluster->members_error), "state",
			 hf_state_name(s->state), "outage", hf_status_is_outage(s), "outage_since",
			 json_of_start(hf_status_outage_ms(s)), "problems", problems, "nodes",
			 nodes, "pools", pools, "vips", json_of_vips(s->cluster), "versions",
			 hf_json_of_versions(s->cluster));
}

int hf_command_status(const struct hf_context *context)
{
	static const int codes[] = { HF_EXIT_OK, HF_EXIT_OK, HF_EXIT_MAINTENANCE, HF_EXIT_DEGRADED,
				     HF_EXIT_UNKNOWN };
	struct hf_status s;

	hf_status_collect(&s, context);
	/* Wait for restarting daemons, except for the status page, which polls anyway, and with
	 * --node or --here, which must work on nodes whose daemons are stopped. */
	if (context->out == stdout && !context->node)
		hf_status_await_restarts(&s, context);
	if (context->node && !s.cluster->count)
		hf_error("there is no node %s; `lbctl nodes` lists them", context->node);
	if (context->json)
		hf_print_json(context, hf_json_of_status(&s));
	else
		hf_status_show(stdout, &s, context->all);
	hf_status_free(&s);
	return codes[s.state];
}
