// SPDX-License-Identifier: BSD-2-Clause
/* Reports this node's facts, its services, its configuration and its log. */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <time.h>

#include "lbnode/agent/flows.h"
#include "lbnode/agent/interfaces.h"
#include "lbnode/agent/own_backend.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/agent/readiness.h"
#include "lbnode/agent/reload.h"
#include "lbnode/agent/rollout.h"
#include "lbnode/agent/steadying.h"
#include "lbnode/agent/upkeep.h"
#include "lbnode/agent/vip_probes.h"
#include "lbnode/control/answers.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/keep/history.h"
#include "lbnode/keep/state_file.h"
#include "lbnode/plan/plan.h"
#include "lbnode/sync/sync_client.h"
#include "lib/config/digest.h"
#include "lib/daemon/log_message.h"
#include "lib/daemon/metrics_server.h"
#include "lib/repairs.h"
#include "lib/socket/seqpacket.h"
#include "lib/time.h"
#include "lib/version.h"
#include "proto/control.pb-c.h"

#define PAGE	  100
#define TEXT_MOST (HF_PACKET_MAX - 4096) /* bytes; the rest is for the message's other fields */
#define COUNTERS  (HF_COUNTER_END + HF_FORMER_COUNTERS + HF_SHARING_COUNTER_END + HF_PIN_STATES)

#define MAC_TEXT   18
#define SETUP_MOST 24

/* Storage of an answer, too large for a stack. */
static struct {
	Holdfast__Counter counters[COUNTERS], *counter_list[COUNTERS];
	char names[COUNTERS][HF_COUNTER_NAME];
	size_t count;
	Holdfast__InterfaceState interfaces[HF_INTERFACES_MAX], *interface_list[HF_INTERFACES_MAX];
	Holdfast__ServiceState services[PAGE], *service_list[PAGE];
	char addresses[PAGE][HF_ADDRESS_TEXT], routers[PAGE][HF_ADDRESS_TEXT],
		protocols[PAGE][HF_PROTOCOL_TEXT];
	Holdfast__NodeDrain drain;
	Holdfast__NextHop hops[HF_STEADY_HOPS_MAX], *hop_list[HF_STEADY_HOPS_MAX];
	char hop_addresses[HF_STEADY_HOPS_MAX][HF_ADDRESS_TEXT],
		rivals[HF_STEADY_HOPS_MAX][MAC_TEXT], macs[HF_STEADY_HOPS_MAX][MAC_TEXT];
	char segment[IF_NAMESIZE];
	Holdfast__Flood flood;
	char sources[HF_FLOOD_SOURCES][HF_ADDRESS_TEXT], *source_list[HF_FLOOD_SOURCES];
	char tunnel_sources[2][HF_ADDRESS_TEXT], *tunnel_source_list[2];
	Holdfast__Lack lacks[HF_LACKS_MOST], *lack_list[HF_LACKS_MOST];
	char lack_addresses[HF_LACKS_MOST][HF_ADDRESS_TEXT];
	Holdfast__SetupProblem setup[SETUP_MOST], *setup_list[SETUP_MOST];
	char setup_texts[SETUP_MOST][HF_SETUP_TEXT], setup_remedies[SETUP_MOST][HF_SETUP_TEXT];
} page;

static void add_counter(const char *name, const char *text, uint64_t count)
{
	size_t i = page.count++;

	holdfast__counter__init(&page.counters[i]);
	page.counters[i].name = (char *)hf_counter_name(name, page.names[i]);
	page.counters[i].text = (char *)text;
	page.counters[i].count = count;
	page.counter_list[i] = &page.counters[i];
}

static void fill_counters(struct hf_dataplane *dataplane, const struct hf_sweep_counts *counts,
			  Holdfast__NodeFacts *to)
{
	const uint64_t *sharing = dataplane->counters;

	page.count = 0;
	to->counters = page.counter_list;
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		add_counter(hf_counter_info[i].name, hf_counter_info[i].text,
			    hf_dataplane_count(dataplane, i));
	for (int i = 0; i < HF_FORMER_COUNTERS; i++)
		add_counter(hf_former_counters[i].info.name, hf_former_counters[i].info.text,
			    hf_dataplane_count(dataplane, hf_former_counters[i].counter));
	to->n_counters = page.count;
	to->sharing_counters = page.counter_list + page.count;
	for (uint32_t i = 0; i < HF_SHARING_COUNTER_END; i++)
		add_counter(hf_sharing_info[i].name, hf_sharing_info[i].text, sharing[i]);
	to->n_sharing_counters = HF_SHARING_COUNTER_END;
	to->pin_states = page.counter_list + page.count;
	for (int i = HF_PIN_NONE + 1; i < HF_PIN_STATES; i++) {
		add_counter(hf_pin_state_names[i], "", counts->state[i]);
		to->pins += counts->state[i];
		to->n_pin_states++;
	}
}

static void fill_interfaces(const struct hf_interfaces *all, Holdfast__NodeFacts *to)
{
	to->interfaces = page.interface_list;
	to->n_interfaces = all->own_count;
	for (uint32_t i = 0; i < to->n_interfaces; i++) {
		holdfast__interface_state__init(&page.interfaces[i]);
		page.interfaces[i].name = all->names[i];
		page.interfaces[i].send_errors = all->losses[i].unsent.lately;
		page.interfaces[i].missed = all->losses[i].missed.lately;
		if (hf_interfaces_is_on(all, i))
			page.interfaces[i].mode =
				all->mode[i] == HF_CONFIG_XDP_GENERIC ? "generic" : "native";
		page.interface_list[i] = &page.interfaces[i];
	}
}

static void add_tunnel_source(const struct hf_prefix *source, Holdfast__NodeFacts *to)
{
	size_t i = to->n_tunnel_sources;

	if (!source->address.family)
		return;
	hf_prefix_format(source, page.tunnel_sources[i]);
	page.tunnel_source_list[i] = page.tunnel_sources[i];
	to->tunnel_sources = page.tunnel_source_list;
	to->n_tunnel_sources++;
}

/* The text is parsed once after each reload. */
static uint64_t find_shared_digest(const struct hf_parts *p)
{
	static struct hf_ms taken = { -1 };
	static uint64_t digest;

	if (taken.ms != p->reload->taken.ms)
		digest = hf_config_shared_digest(p->config->text, p->config->text_length);
	taken = p->reload->taken;
	return digest;
}

static void fill_settings(const struct hf_parts *p, Holdfast__NodeFacts *to)
{
	const struct hf_plan *plan = hf_planner_plan(p->planner);

	to->node = (char *)p->config->node.name;
	to->config_path = (char *)p->config_path;
	to->clock_s = (uint64_t)time(NULL);
	to->config = hf_config_digest(p->config);
	/* Files for former releases may differ on purpose, and their status must stay "fine". */
	to->shared = p->config->node.sets_up || p->config->announces ? find_shared_digest(p) : 0;
	to->tables = plan->digest;
	to->services = plan->config->service_count;
	to->reloaded_ms = hf_now().ms - p->reload->taken.ms;
	to->reload_error = (char *)p->reload->error;
	to->service_faults = p->config->learned.fault_count;
	to->service_fault = (char *)p->config->learned.faults[0].text;
	to->has_just_learned =
		p->config->service_file_count && hf_now().ms - p->reload->learned.ms < 5000;
	to->confirm_ms = hf_rollout_left_ms(p->rollout);
	to->bgp = p->config->bgp.local_as != 0;
	add_tunnel_source(&p->config->node.source_ipv4, to);
	add_tunnel_source(&p->config->node.source_ipv6, to);
}

static void fill_drain(const struct hf_readiness *r, Holdfast__NodeFacts *to)
{
	to->draining = r->draining;
	if (!r->draining)
		return;
	holdfast__node_drain__init(&page.drain);
	page.drain.author = (char *)r->drain.author;
	page.drain.reason = (char *)r->drain.reason;
	page.drain.set_at = r->drain.at_ms;
	to->drain = &page.drain;
}

static char *format_mac(const uint8_t mac[6], char text[MAC_TEXT])
{
	snprintf(text, MAC_TEXT, "%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1], mac[2], mac[3],
		 mac[4], mac[5]);
	return text;
}

static void fill_hop(const struct hf_parts *p, const struct hf_hop *hop, size_t at)
{
	const struct hf_link *link = hf_network_link(p->forwarding->network, hop->ifindex);
	Holdfast__NextHop *out = page.hop_list[at] = &page.hops[at];

	holdfast__next_hop__init(out);
	out->address = (char *)hf_address_format(&hop->address, page.hop_addresses[at]);
	out->held = hop->is_held;
	out->own = hop->role == HF_HOP_OWN;
	out->since_ms = hf_now().ms - hop->since.ms;
	if (link)
		out->mac = format_mac(link->mac, page.macs[at]);
	if (!hop->rival_at.ms)
		return;
	out->rival = format_mac(hop->rival, page.rivals[at]);
	out->rival_ms = hf_now().ms - hop->rival_at.ms;
}

static void fill_next_hops(const struct hf_parts *p, Holdfast__NodeFacts *to)
{
	const struct hf_steady *s = &p->steadying->steady;

	to->next_hops = page.hop_list;
	to->n_next_hops = s->count - s->vip_count;
	to->arp_vips = page.hop_list + to->n_next_hops;
	for (uint32_t i = 0; i < s->count; i++)
		if (!s->hop[i].is_vip)
			fill_hop(p, &s->hop[i], i);
		else if (s->hop[i].ifindex)
			fill_hop(p, &s->hop[i], to->n_next_hops + to->n_arp_vips++);
	if (!to->n_next_hops || !if_indextoname(s->hop[0].ifindex, page.segment))
		return;
	to->segment = page.segment;
	to->segment_mac = page.hops[0].mac;
}

static void fill_flood(const struct hf_flood *flood, Holdfast__NodeFacts *to)
{
	if (!flood->connections)
		return;
	holdfast__flood__init(&page.flood);
	page.flood.connections = flood->connections;
	for (uint32_t i = 0; i < flood->source_count; i++)
		page.source_list[i] = (char *)hf_prefix_format(&flood->source[i], page.sources[i]);
	page.flood.sources = page.source_list;
	page.flood.n_sources = flood->source_count;
	to->flood = &page.flood;
}

static void fill_lacks(struct hf_forwarding *forwarding, Holdfast__NodeFacts *to)
{
	uint32_t count;
	const struct hf_lack *lacks = hf_forwarding_lacks(forwarding, &count);

	for (uint32_t i = 0; i < count; i++) {
		Holdfast__Lack *out = page.lack_list[i] = &page.lacks[i];

		holdfast__lack__init(out);
		out->address = (char *)hf_prefix_format(&lacks[i].address, page.lack_addresses[i]);
		out->is_vip = lacks[i].is_vip;
	}
	to->lacks = page.lack_list;
	to->n_lacks = count;
}

static void add_setup_problem(Holdfast__NodeFacts *to, Holdfast__Problem code)
{
	const size_t i = to->n_setup_problems++;
	Holdfast__SetupProblem *out = page.setup_list[i] = &page.setup[i];

	holdfast__setup_problem__init(out);
	out->text = page.setup_texts[i];
	out->remedy = page.setup_remedies[i];
	out->code = code;
	to->setup_problems = page.setup_list;
}

static void fill_repairs(Holdfast__NodeFacts *to)
{
	const struct hf_repair *r;
	size_t n;

	for (uint32_t i = 0; (r = hf_repair_get(i)) && to->n_setup_problems < SETUP_MOST; i++) {
		n = to->n_setup_problems;
		if (r->is_missing) {
			snprintf(page.setup_texts[n], HF_SETUP_TEXT,
				 "another program has removed %s, and lbnode can't put it back",
				 r->name);
			snprintf(page.setup_remedies[n], HF_SETUP_TEXT, "journalctl -u lbnode");
			add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED);
		} else if (hf_repair_recurs(r, hf_now())) {
			snprintf(page.setup_texts[n], HF_SETUP_TEXT, HF_REPAIR_RECURS, r->name,
				 "lbnode");
			snprintf(page.setup_remedies[n], HF_SETUP_TEXT, HF_REPAIR_REMEDY);
			add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_REMOVED);
		}
	}
}

/* Reports the first VIP that ARP can't announce here, if nothing else announces it. */
static void fill_unheld(const struct hf_parts *p, Holdfast__NodeFacts *to)
{
	const struct hf_config *c = p->config;
	char text[HF_ADDRESS_TEXT];

	if (!c->by_arp || c->bgp.local_as || c->bgp.steady.next_hops)
		return;
	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_prefix *vips = &c->services[i].vips;
		const struct hf_hop *hop = hf_steady_find(&p->steadying->steady, &vips->address);

		if (hf_prefix_is_host(vips) && (!hop || hop->ifindex))
			continue;
		snprintf(page.setup_texts[to->n_setup_problems], HF_SETUP_TEXT,
			 "ARP can't announce %s: it is not a single address on the subnet of an "
			 "interface that is up and in node.interfaces",
			 hf_vips_format(vips, text));
		snprintf(page.setup_remedies[to->n_setup_problems], HF_SETUP_TEXT,
			 "Correct the address, or route it (announce.steady, bgp). For a new "
			 "interface, restart lbnode.");
		add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED);
		return;
	}
}

static void fill_setup_problems(const struct hf_parts *p, Holdfast__NodeFacts *to)
{
	const struct hf_interfaces *interfaces = p->interfaces;
	const struct hf_upkeep *upkeep = p->upkeep;

	if (p->own_backend->trouble) {
		snprintf(page.setup_texts[0], HF_SETUP_TEXT, "this node is a backend, too, but %s",
			 p->own_backend->trouble);
		snprintf(page.setup_remedies[0], HF_SETUP_TEXT, "%s", p->own_backend->remedy);
		add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED);
	}
	fill_unheld(p, to);
	fill_repairs(to);
	for (uint32_t i = 0; i < interfaces->count; i++) {
		const size_t n = to->n_setup_problems;

		if (n == SETUP_MOST || !upkeep->is_strict[i])
			continue;
		hf_upkeep_explain_strict(interfaces->names[i], page.setup_texts[n],
					 page.setup_remedies[n]);
		add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_MISSING);
	}
}

static void fill_state(const struct hf_parts *p, Holdfast__NodeFacts *to)
{
	const char *why_not = hf_readiness_why_not(p->readiness);

	to->up_ms = hf_now().ms - p->readiness->started.ms;
	to->quiet_ms = hf_readiness_quiet(p->readiness).ms;
	to->keep_error = (char *)(hf_state_trouble() ? strerror(-hf_state_trouble()) : "");
	to->unwatched = p->metrics->is_refused;
	to->ready = !why_not;
	to->why_not = (char *)(why_not ? why_not : "");
	fill_drain(p->readiness, to);
	to->sharing = p->sync->status.connected;
	to->pins_room = hf_sweeper_room(&p->flows->sweeper);
	to->unresolved = hf_nexthops_unresolved(p->forwarding->nexthops);
}

bool hf_facts_answer(struct hf_parts *p, struct hf_connection *to)
{
	Holdfast__NodeFacts body = HOLDFAST__NODE_FACTS__INIT;
	struct utsname kernel;

	uname(&kernel);
	body.version = HF_RELEASE;
	body.build = HF_VERSION;
	body.kernel = kernel.release;
	fill_settings(p, &body);
	fill_state(p, &body);
	fill_interfaces(p->interfaces, &body);
	fill_counters(p->dataplane, hf_sweeper_counts(&p->flows->sweeper), &body);
	fill_next_hops(p, &body);
	fill_flood(&p->flows->flood, &body);
	fill_lacks(p->forwarding, &body);
	fill_setup_problems(p, &body);
	return hf_connection_send(to, HF_ANSWER(FACTS, facts, &body)) == 0;
}

static void fill_arrivals(const struct hf_arrival *a, Holdfast__ServiceState *to)
{
	to->quiet_ms = a->last.ms ? hf_now().ms - a->last.ms : 0;
	to->packets_before = a->before.packets;
	to->has_answered = a->counted.connections.answered > 0;
	to->begun_before = a->before.connections.begun;
	to->ended_before = a->before.connections.ended;
	to->busy_ms = a->before.packets ? a->last.ms - a->busy_since.ms : 0;
	to->flows_lately = a->lately.flows;
	to->answered = a->lately.connections.answered;
	to->silent = a->silent;
	to->silent_ms = a->silent ? hf_now().ms - a->silent_since.ms : 0;
}

static void fill_probes(struct hf_vip_probes *probes, const struct hf_config_service *service,
			char router[HF_ADDRESS_TEXT], Holdfast__ServiceState *to)
{
	const struct hf_watched *w = hf_silence_find(&probes->silence, service);
	const struct hf_route *worst;

	if (!w)
		return;
	worst = hf_vip_probes_worst_router(probes, w, &to->router_missed);
	if (worst)
		to->worst_router = (char *)hf_address_format(&worst->via, router);
	to->probes = (char *)hf_reach_name(w->reach);
	to->why_unknown = (char *)w->why_unknown;
	to->passed_over = hf_probe_share_missed(&w->share);
	to->lost_ms = w->reach >= HF_REACH_LOST ? hf_now().ms - w->lost_at.ms : 0;
}

static void fill_service_traffic(const struct hf_parts *p, const struct hf_config_service *service,
				 Holdfast__ServiceState *to)
{
	const struct hf_service *cell = hf_pools_service_of(p->forwarding->pools, service);
	struct hf_traffic sum = { 0 };

	if (cell) {
		sum = hf_dataplane_service_traffic(p->dataplane, cell->id);
		fill_arrivals(&p->flows->arrivals[cell->id], to);
	}
	to->packets = sum.packets;
	to->bytes = sum.bytes;
	to->flows = sum.flows;
}

/* Fills in the plan's i-th service, in the page's entry `at`. */
static void fill_service(const struct hf_parts *p, uint32_t i, uint32_t at)
{
	const struct hf_plan *plan = hf_planner_plan(p->planner);
	const struct hf_config_service *service = &plan->config->services[i];
	const struct hf_plan_pool *pool = &plan->pools[service->pool];
	Holdfast__ServiceState *to = page.service_list[at] = &page.services[at];

	holdfast__service_state__init(to);
	to->address = (char *)hf_vips_format(&service->vips, page.addresses[at]);
	to->port = service->port;
	if (service->port && service->last_port != service->port)
		to->last_port = service->last_port;
	to->protocol = (char *)hf_protocol_format(service->protocol, page.protocols[at]);
	to->pool = (char *)pool->config->name;
	to->pool_state = (char *)hf_pool_state_name(pool->state);
	to->total = pool->backend_count;
	for (uint32_t b = 0; b < to->total; b++)
		to->usable +=
			pool->backends[b].weight > 0 && pool->backends[b].state != HF_USABLE_DOWN;
	fill_service_traffic(p, service, to);
	fill_probes(p->vip_probes, service, page.routers[at], to);
}

bool hf_facts_answer_services(struct hf_parts *p, uint32_t from, struct hf_connection *to)
{
	Holdfast__Services body = HOLDFAST__SERVICES__INIT;
	uint32_t all = hf_planner_plan(p->planner)->config->service_count, count = 0;

	for (uint32_t i = from; i < all && count < PAGE; i++)
		fill_service(p, i, count++);
	body.services = page.service_list;
	body.n_services = count;
	body.next = from + count < all ? from + count : 0;
	return hf_connection_send(to, HF_ANSWER(SERVICES, services, &body)) == 0;
}

bool hf_facts_answer_written(const char *instance, uint32_t from, struct hf_connection *to)
{
	Holdfast__Written body = HOLDFAST__WRITTEN__INIT;
	size_t length = 0;
	uint8_t *text = hf_history_text(instance, &length);
	bool is_sent;

	if (text && from < length) {
		body.text.data = text + from;
		body.text.len = length - from < TEXT_MOST ? length - from : TEXT_MOST;
		body.next = from + body.text.len < length ? from + (uint32_t)body.text.len : 0;
	}
	is_sent = hf_connection_send(to, HF_ANSWER(WRITTEN, written, &body)) == 0;
	free(text);
	return is_sent;
}

bool hf_facts_answer_log(uint64_t after, struct hf_connection *to)
{
	return hf_log_answer(after, to);
}
