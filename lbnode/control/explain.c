// SPDX-License-Identifier: BSD-2-Clause
/*
 * Answers `lbctl explain`, which reports what this node would do with a given packet. The reply is
 * built from the tables, the flow table, and a test run of the XDP program (explainer.h).
 *
 * A flow's hash selects a slot (Maglev bucket). The slot's choice is the backend for its new flows,
 * and its home is the backend that has its unpinned connections. A pin is a flow table entry.
 * Owners are the nodes that store copies of a flow's pin.
 */
#include "lbnode/control/explain.h"

#include <arpa/inet.h>
#include <linux/bpf.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/control/display_names.h"
#include "lbnode/control/explain_frame.h"
#include "lbnode/control/explainer.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/plan/planner.h"
#include "lib/base/format.h"
#include "lib/cluster/keys.h"
#include "lib/packet/flow_hash.h"
#include "lib/packet/shard.h"

/* One request in progress, with the storage for the strings of its reply. */
struct explain_job {
	const struct hf_explain_deps *deps;
	struct hf_deferred_reply deferred;
	Holdfast__Explanation reply;
	struct hf_test_run run;
	char pool[HF_CONFIG_NAME_MAX + 1];
	char filter[HF_FORMAT_SIZE];
	char error[256], service[HF_ADDRESS_TEXT + 24], choice[HF_BACKEND_NAME_SIZE],
		previous[HF_BACKEND_NAME_SIZE], pin[HF_BACKEND_NAME_SIZE],
		backend[HF_BACKEND_NAME_SIZE], server_id_backend[HF_BACKEND_NAME_SIZE],
		home[HF_BACKEND_NAME_SIZE], device[IF_NAMESIZE], next_hop[18];
	uint8_t destination[16];
	uint8_t owners[HF_CANDIDATES_MAX][16];
	ProtobufCBinaryData owner_list[HF_CANDIDATES_MAX];
	Holdfast__Counter counters[HF_COUNTER_END], *counter_list[HF_COUNTER_END];
	char counter_names[HF_COUNTER_END][HF_COUNTER_NAME_SIZE];
};

static char *backend_name(const struct explain_job *e, uint16_t id, char text[HF_BACKEND_NAME_SIZE])
{
	return (char *)hf_backend_display_name(hf_planner_plan(e->deps->planner), e->deps->backends,
					       id, text);
}

static void explain_home(struct explain_job *e, const struct hf_service *s,
			 const struct hf_slot *slot)
{
	static char *const states[] = { [HF_SLOT_HAS_NO_HOME] = "",
					[HF_SLOT_SETTLED] = "settled",
					[HF_SLOT_WITH_EXCEPTIONS] = "with exceptions",
					[HF_SLOT_CHANGING] = "changing" };
	const struct hf_dataplane *dataplane = e->deps->dataplane;
	const bool may_have_pin = hf_may_have_pin(dataplane->pin_ranges, e->run.flow_hash, s->pool);

	e->reply.slot_state =
		states[hf_state_of_slot(slot, dataplane->pool_modes[s->pool], may_have_pin)];
	e->reply.home = backend_name(e, slot->home, e->home);
}

static void explain_slot(struct explain_job *e, const struct hf_service *s, uint32_t slot_hash)
{
	const struct hf_slot *slot = hf_pools_slot(e->deps->forwarding->pools, s->pool, slot_hash);

	e->reply.slots = s->table_size;
	e->reply.slot = hf_slot_index(slot_hash, s->table_size);
	if (!slot)
		return;
	e->reply.choice = backend_name(e, slot->backend, e->choice);
	e->reply.former_choice = backend_name(e, slot->previous, e->previous);
	e->reply.fresh = slot->flags & HF_SLOT_RECENTLY_CHANGED;
	if (s->protocol == IPPROTO_TCP && !s->is_stateless)
		explain_home(e, s, slot);
}

static void explain_pin(struct explain_job *e, const struct hf_sharing *sharing, uint64_t flow_hash)
{
	uint64_t pin = hf_sharing_lookup_pin(sharing, flow_hash);

	if (!pin)
		return;
	e->run.pin = pin;
	e->reply.pin = backend_name(e, hf_pin_backend(pin), e->pin);
	e->reply.pin_state = (char *)hf_pin_state_names[hf_pin_state(pin)];
}

static void explain_owners(struct explain_job *e, uint64_t flow_hash)
{
	const struct hf_cluster *c = &e->deps->forwarding->written_cluster;
	const uint16_t *candidate = c->shard[hf_shard_of(flow_hash)].candidate;

	e->reply.shard = hf_shard_of(flow_hash);
	e->reply.may_know = e->owner_list;
	for (int i = 0; i < HF_CANDIDATES_MAX && candidate[i]; i++) {
		const struct hf_backend *peer = &c->peer[candidate[i]];
		bool ipv4 = peer->encapsulation == HF_ENCAP_GUE_OVER_IPV4;

		memcpy(e->owners[i], peer->address, sizeof(e->owners[i]));
		e->owner_list[i].data = e->owners[i];
		e->owner_list[i].len = ipv4 ? 4 : 16;
		e->reply.n_may_know++;
	}
}

/* Fills in where the frame would leave: the device, and the MAC address of its next hop. */
static void explain_next_hop(struct explain_job *e)
{
	uint8_t *mac = e->run.frame;
	const struct hf_nexthop *hop = hf_resender_find_nexthop(&e->deps->dataplane->resender, mac);

	if (hop && hop->ifindex & HF_OWN_BACKEND)
		return;
	if (hop && if_indextoname(hop->ifindex & ~HF_BY_KERNEL, e->device)) {
		if (hop->ifindex & HF_BY_KERNEL)
			memcpy(mac, hop->real_macs, sizeof(hop->real_macs));
		e->reply.device = e->device;
	}
	snprintf(e->next_hop, sizeof(e->next_hop), "%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1],
		 mac[2], mac[3], mac[4], mac[5]);
	e->reply.next_hop = e->next_hop;
}

static void explain_destination(struct explain_job *e)
{
	struct hf_address address = { .family = 4 };

	e->reply.to.len = hf_explain_frame_destination(e->run.frame, e->run.length, e->destination);
	e->reply.to.data = e->destination;
	address.family = e->reply.to.len == 4 ? 4 : 6;
	memcpy(address.word, e->destination, e->reply.to.len);
	hf_find_direct_backend(e->deps->forwarding, e->run.frame, &address);
	memcpy(e->destination, address.word, sizeof(address.word));
	e->reply.to.len = e->reply.to.len ? hf_address_length(address.family) : 0;
	e->reply.to_backend = (char *)hf_backend_display_name_at(
		hf_planner_plan(e->deps->planner), &address, e->reply.pool, e->backend);
	explain_next_hop(e);
}

static void explain_run(struct explain_job *e)
{
	if (e->run.err) {
		snprintf(e->error, sizeof(e->error), "the XDP program can't be run: %s",
			 strerror(-e->run.err));
		e->reply.error = e->error;
		return;
	}
	/* A forwarded packet gets XDP_PASS only so that the kernel sends it, or so that the local
	 * lbhost gets it. Report that as a redirect. */
	if (e->run.verdict == XDP_PASS && e->run.counters[HF_COUNT_FORWARDED])
		e->run.verdict = XDP_REDIRECT;
	e->reply.verdict = (char *)hf_xdp_action_name(e->run.verdict);
	e->reply.counters = e->counter_list;
	for (uint32_t i = 0; i < HF_COUNTER_END; i++) {
		Holdfast__Counter *c = &e->counters[e->reply.n_counters];

		if (!e->run.counters[i])
			continue;
		holdfast__counter__init(c);
		c->name = (char *)hf_counter_name(hf_counter_info[i].name, e->counter_names[i]);
		c->text = (char *)hf_counter_info[i].text;
		c->count = e->run.counters[i];
		e->counter_list[e->reply.n_counters++] = c;
	}
	if (e->run.verdict != XDP_TX && e->run.verdict != XDP_REDIRECT)
		return;
	e->reply.frame.data = e->run.frame;
	e->reply.frame.len = e->run.length;
	explain_destination(e);
}

static void explain_service(struct explain_job *e, const struct hf_service *s)
{
	const struct hf_prefix vips = hf_service_vips(s);
	const struct hf_l2_addr *hop = hf_l2_election_find(e->deps->l2_election, &vips.address);
	char text[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	snprintf(e->service, sizeof(e->service), "%s %s %s", hf_vips_format(&vips, text),
		 hf_protocol_format(s->protocol, protocol),
		 hf_ports_format(ntohs(s->port), ntohs(s->last_port), ports));
	e->reply.service = e->service;
	e->reply.stateless = s->is_stateless;
	e->reply.holds_vip = hop && hop->is_held;
	snprintf(e->pool, sizeof(e->pool), "%s",
		 hf_service_pool_name(e->deps->forwarding->pools, s));
	e->reply.pool = e->pool;
}

static void explain_rules(struct explain_job *e, const struct hf_config_service *s,
			  const struct hf_address *client)
{
	const struct hf_client_list *list;
	const struct hf_client_entry *denied = hf_client_rule_find(&s->deny, client, &list);
	const struct hf_client_entry *entry =
		denied ?: hf_client_rule_find(&s->allow, client, &list);
	char prefix[HF_ADDRESS_TEXT];

	if (entry)
		hf_format(e->filter, "%s by %s in %s", denied ? "denied" : "allowed",
			  hf_prefix_format(&entry->prefix, prefix),
			  list->file ? HF_FORMAT("%s, line %u", list->file, entry->line)
				     : (denied ? "the list `deny`" : "the list `allow`"));
	else if (hf_client_rule_is_set(&s->allow))
		hf_format(e->filter, "denied, because no entry of `allow` or `allow_file` has it");
	else
		hf_format(e->filter, "allowed, because no entry of `deny` or `deny_file` has it");
	e->reply.filter = e->filter;
}

static void explain_filter(struct explain_job *e, const struct hf_service *service,
			   const struct hf_packet *p)
{
	const struct hf_config *config = e->deps->lbnode->config;
	struct hf_address client = { .family = p->family };

	if (service->id >= HF_MAX_SERVICES || !e->deps->dataplane->has_filter[service->id])
		return;
	memcpy(client.word, p->source, sizeof(client.word));
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_service *other =
			hf_pools_service_of(e->deps->forwarding->pools, &config->services[i]);

		if (other && other->id == service->id)
			explain_rules(e, &config->services[i], &client);
	}
}

/* Fills in what is known about the flow without running the XDP program. */
static void explain_flow(struct explain_job *e, const struct hf_key_ring *keys,
			 const struct hf_sharing *sharing, const Holdfast__ExplainAsk *request)
{
	const struct hf_service_table *table = e->deps->forwarding->pools->services;
	const struct hf_service *service;
	struct hf_packet p = { .family = request->source.len == 4 ? 4 : 6,
			       .protocol = request->protocol,
			       .source_port = htons(request->source_port),
			       .destination_port = htons(request->destination_port) };
	struct hf_sip_key flow_key;

	memcpy(p.source, request->source.data, request->source.len);
	memcpy(p.destination, request->destination.data, request->destination.len);
	hf_key_derive(&keys->flow, HF_KEY_FLOW, &flow_key, sizeof(flow_key));
	e->run.flow_hash = e->reply.digest = hf_flow_hash(&p, flow_key);
	service = table ? hf_service_find(table, &p) : NULL;
	if (!service)
		return;
	explain_service(e, service);
	explain_filter(e, service, &p);
	explain_slot(e, service,
		     service->client_bits ? hf_slot_hash(hf_client_affinity_hash(
						    p.source, service->client_bits, flow_key))
					  : hf_slot_hash(e->reply.digest));
	explain_pin(e, sharing, e->reply.digest);
	explain_owners(e, e->reply.digest);
	if (request->connection_id.len)
		e->reply.named = backend_name(
			e,
			hf_server_id_maps_lookup(&e->deps->forwarding->pools->server_id_maps,
						 service->pool, request->connection_id.data,
						 request->connection_id.len),
			e->server_id_backend);
}

static void send_reply(struct explain_job *e)
{
	hf_deferred_reply_send(&e->deferred, HF_ANSWER(EXPLANATION, explanation, &e->reply));
	free(e);
}

static void on_test_run_done(void *context, const struct hf_test_run *run)
{
	struct explain_job *e = context;

	e->run = *run;
	explain_run(e);
	send_reply(e);
}

static void fill_frame(struct explain_job *e, const Holdfast__ExplainAsk *request)
{
	e->run.length = hf_explain_frame_make(request, e->run.frame);
	if (!e->run.length || !request->frame.len)
		return;
	e->run.length = request->frame.len <= sizeof(e->run.frame) ? request->frame.len : 0;
	memcpy(e->run.frame, request->frame.data, e->run.length);
}

bool hf_answer_explain(const struct hf_explain_deps *n, struct hf_explainer *explainer,
		       const Holdfast__ExplainAsk *request, struct hf_connection *to)
{
	struct explain_job *e = calloc(1, sizeof(*e));
	int err;

	if (!e)
		return false;
	e->deps = n;
	e->run.ifindex = hf_interfaces_any_ifindex(n->interfaces);
	e->deferred = hf_connection_defer_reply(to);
	holdfast__explanation__init(&e->reply);
	fill_frame(e, request);
	if (!e->run.length) {
		snprintf(e->error, sizeof(e->error),
			 "not a packet that a service could receive, or too long");
	} else {
		explain_flow(e, n->lbnode->keys, n->sharing, request);
		err = hf_explainer_run(explainer, &e->run, on_test_run_done, e);
		if (!err)
			return true;
		snprintf(e->error, sizeof(e->error), "it can't be run: %s", strerror(-err));
	}
	e->reply.error = e->error;
	send_reply(e);
	return true;
}
