// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/explain.h"

/* Explains what would happen to a packet: from the plan, the flow table, the records' owners, and a
 * run of the XDP program (explainer.h). */
#include <arpa/inet.h>
#include <linux/bpf.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/control/explain_frame.h"
#include "lbnode/control/explainer.h"
#include "lbnode/control/naming.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/plan/planner.h"
#include "lib/base/format.h"
#include "lib/cluster/keys.h"
#include "lib/packet/digest.h"
#include "lib/packet/shard.h"

/* One question, and the memory of its answer's texts. */
struct explaining {
	const struct hf_explain_needs *needs;
	struct hf_later answer;
	Holdfast__Explanation to;
	struct hf_test_run run;
	char pool[HF_CONFIG_NAME_MAX + 1];
	char filter[HF_FORMAT_SIZE];
	char error[256], service[HF_ADDRESS_TEXT + 24], choice[HF_BACKEND_NAME],
		former[HF_BACKEND_NAME], pin[HF_BACKEND_NAME], backend[HF_BACKEND_NAME],
		named[HF_BACKEND_NAME], home[HF_BACKEND_NAME], device[IF_NAMESIZE], next_hop[18];
	uint8_t destination[16];
	uint8_t may_know[HF_CANDIDATES_MAX][16];
	ProtobufCBinaryData may_know_list[HF_CANDIDATES_MAX];
	Holdfast__Counter counters[HF_COUNTER_END], *counter_list[HF_COUNTER_END];
	char names[HF_COUNTER_END][HF_COUNTER_NAME_SIZE];
};

static char *name_of_id(const struct explaining *e, uint16_t id, char text[HF_BACKEND_NAME])
{
	return (char *)hf_name_backend(hf_planner_plan(e->needs->planner), e->needs->backends, id,
				       text);
}

static void explain_home(struct explaining *e, const struct hf_service *s,
			 const struct hf_slot *slot)
{
	static char *const states[] = { [HF_SLOT_HAS_NO_HOME] = "",
					[HF_SLOT_SETTLED] = "settled",
					[HF_SLOT_WITH_EXCEPTIONS] = "with exceptions",
					[HF_SLOT_CHANGING] = "changing" };
	const struct hf_dataplane *dataplane = e->needs->dataplane;
	const bool may_have_pin = hf_may_have_pin(dataplane->pin_ranges, e->run.digest, s->pool);

	e->to.slot_state =
		states[hf_state_of_slot(slot, dataplane->pool_modes[s->pool], may_have_pin)];
	e->to.home = name_of_id(e, slot->home, e->home);
}

static void explain_slot(struct explaining *e, const struct hf_service *s, uint32_t chooser)
{
	const struct hf_slot *slot = hf_pools_slot(e->needs->forwarding->pools, s->pool, chooser);

	e->to.slots = s->table_size;
	e->to.slot = hf_slot(chooser, s->table_size);
	if (!slot)
		return;
	e->to.choice = name_of_id(e, slot->backend, e->choice);
	e->to.former_choice = name_of_id(e, slot->previous, e->former);
	e->to.fresh = slot->flags & HF_SLOT_RECENTLY_CHANGED;
	if (s->protocol == IPPROTO_TCP && !s->is_stateless)
		explain_home(e, s, slot);
}

static void explain_pin(struct explaining *e, const struct hf_sharing *sharing, uint64_t digest)
{
	uint64_t pin = hf_sharing_pin_of(sharing, digest);

	if (!pin)
		return;
	e->run.pin = pin;
	e->to.pin = name_of_id(e, hf_pin_backend(pin), e->pin);
	e->to.pin_state = (char *)hf_pin_state_names[hf_pin_state(pin)];
}

static void explain_owners(struct explaining *e, uint64_t digest)
{
	const struct hf_cluster *c = &e->needs->forwarding->written_cluster;
	const uint16_t *candidate = c->shard[hf_shard(digest)].candidate;

	e->to.shard = hf_shard(digest);
	e->to.may_know = e->may_know_list;
	for (int i = 0; i < HF_CANDIDATES_MAX && candidate[i]; i++) {
		const struct hf_backend *peer = &c->peer[candidate[i]];
		bool ipv4 = peer->encapsulation == HF_ENCAP_GUE_OVER_IPV4;

		memcpy(e->may_know[i], peer->address, sizeof(e->may_know[i]));
		e->may_know_list[i].data = e->may_know[i];
		e->may_know_list[i].len = ipv4 ? 4 : 16;
		e->to.n_may_know++;
	}
}

/* Where the frame would leave: the device, and the Ethernet address of its next hop. */
static void explain_next_hop(struct explaining *e)
{
	uint8_t *mac = e->run.frame;
	const struct hf_nexthop *hop =
		hf_resender_find_nexthop(&e->needs->dataplane->resender, mac);

	if (hop && hop->ifindex & HF_OWN_BACKEND)
		return;
	if (hop && if_indextoname(hop->ifindex & ~HF_BY_KERNEL, e->device)) {
		if (hop->ifindex & HF_BY_KERNEL)
			memcpy(mac, hop->real_macs, sizeof(hop->real_macs));
		e->to.device = e->device;
	}
	snprintf(e->next_hop, sizeof(e->next_hop), "%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1],
		 mac[2], mac[3], mac[4], mac[5]);
	e->to.next_hop = e->next_hop;
}

static void explain_destination(struct explaining *e)
{
	struct hf_address to = { .family = 4 };

	e->to.to.len = hf_explain_frame_destination(e->run.frame, e->run.length, e->destination);
	e->to.to.data = e->destination;
	to.family = e->to.to.len == 4 ? 4 : 6;
	memcpy(to.word, e->destination, e->to.to.len);
	hf_find_direct_receiver(e->needs->forwarding, e->run.frame, &to);
	memcpy(e->destination, to.word, sizeof(to.word));
	e->to.to.len = e->to.to.len ? hf_address_length(to.family) : 0;
	e->to.to_backend = (char *)hf_name_backend_at(hf_planner_plan(e->needs->planner), &to,
						      e->to.pool, e->backend);
	explain_next_hop(e);
}

static void explain_run(struct explaining *e)
{
	if (e->run.err) {
		snprintf(e->error, sizeof(e->error), "the XDP program can't be run: %s",
			 strerror(-e->run.err));
		e->to.error = e->error;
		return;
	}
	/* The program passed the packet only for the kernel to send it, or for lbhost. */
	if (e->run.verdict == XDP_PASS && e->run.counters[HF_COUNT_FORWARDED])
		e->run.verdict = XDP_REDIRECT;
	e->to.verdict = (char *)hf_xdp_action_name(e->run.verdict);
	e->to.counters = e->counter_list;
	for (uint32_t i = 0; i < HF_COUNTER_END; i++) {
		Holdfast__Counter *c = &e->counters[e->to.n_counters];

		if (!e->run.counters[i])
			continue;
		holdfast__counter__init(c);
		c->name = (char *)hf_counter_name(hf_counter_info[i].name, e->names[i]);
		c->text = (char *)hf_counter_info[i].text;
		c->count = e->run.counters[i];
		e->counter_list[e->to.n_counters++] = c;
	}
	if (e->run.verdict != XDP_TX && e->run.verdict != XDP_REDIRECT)
		return;
	e->to.frame.data = e->run.frame;
	e->to.frame.len = e->run.length;
	explain_destination(e);
}

static void explain_service(struct explaining *e, const struct hf_service *s)
{
	const struct hf_prefix vips = hf_service_vips(s);
	const struct hf_l2_addr *hop = hf_l2_election_find(e->needs->steady, &vips.address);
	char text[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	snprintf(e->service, sizeof(e->service), "%s %s %s", hf_vips_format(&vips, text),
		 hf_protocol_format(s->protocol, protocol),
		 hf_ports_format(ntohs(s->port), ntohs(s->last_port), ports));
	e->to.service = e->service;
	e->to.stateless = s->is_stateless;
	e->to.holds_vip = hop && hop->is_held;
	snprintf(e->pool, sizeof(e->pool), "%s", hf_name_pool(e->needs->forwarding->pools, s));
	e->to.pool = e->pool;
}

static void explain_rules(struct explaining *e, const struct hf_config_service *s,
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
	e->to.filter = e->filter;
}

static void explain_filter(struct explaining *e, const struct hf_service *service,
			   const struct hf_packet *p)
{
	const struct hf_config *config = e->needs->lbnode->config;
	struct hf_address client = { .family = p->family };

	if (service->id >= HF_MAX_SERVICES || !e->needs->dataplane->has_filter[service->id])
		return;
	memcpy(client.word, p->source, sizeof(client.word));
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_service *other =
			hf_pools_service_of(e->needs->forwarding->pools, &config->services[i]);

		if (other && other->id == service->id)
			explain_rules(e, &config->services[i], &client);
	}
}

/* Fills in what is known before the program runs. */
static void explain_flow(struct explaining *e, const struct hf_key_ring *keys,
			 const struct hf_sharing *sharing, const Holdfast__ExplainAsk *ask)
{
	const struct hf_service_table *table = e->needs->forwarding->pools->services;
	const struct hf_service *service;
	struct hf_packet p = { .family = ask->source.len == 4 ? 4 : 6,
			       .protocol = ask->protocol,
			       .source_port = htons(ask->source_port),
			       .destination_port = htons(ask->destination_port) };
	struct hf_key flow_key;

	memcpy(p.source, ask->source.data, ask->source.len);
	memcpy(p.destination, ask->destination.data, ask->destination.len);
	hf_key_derive(&keys->flow, HF_KEY_FLOW, &flow_key, sizeof(flow_key));
	e->run.digest = e->to.digest = hf_digest(&p, flow_key);
	service = table ? hf_service_find(table, &p) : NULL;
	if (!service)
		return;
	explain_service(e, service);
	explain_filter(e, service, &p);
	explain_slot(e, service,
		     service->client_bits ? hf_chooser(hf_client_digest(
						    p.source, service->client_bits, flow_key))
					  : hf_chooser(e->to.digest));
	explain_pin(e, sharing, e->to.digest);
	explain_owners(e, e->to.digest);
	if (ask->connection_id.len)
		e->to.named = name_of_id(e,
					 hf_naming_find(&e->needs->forwarding->pools->naming,
							service->pool, ask->connection_id.data,
							ask->connection_id.len),
					 e->named);
}

static void give_answer(struct explaining *e)
{
	hf_later_answer(&e->answer, HF_ANSWER(EXPLANATION, explanation, &e->to));
	free(e);
}

static void on_packet_run(void *context, const struct hf_test_run *run)
{
	struct explaining *e = context;

	e->run = *run;
	explain_run(e);
	give_answer(e);
}

static void fill_frame(struct explaining *e, const Holdfast__ExplainAsk *ask)
{
	e->run.length = hf_explain_frame_make(ask, e->run.frame);
	if (!e->run.length || !ask->frame.len)
		return;
	e->run.length = ask->frame.len <= sizeof(e->run.frame) ? ask->frame.len : 0;
	memcpy(e->run.frame, ask->frame.data, e->run.length);
}

bool hf_explain(const struct hf_explain_needs *n, struct hf_explainer *explainer,
		const Holdfast__ExplainAsk *ask, struct hf_connection *to)
{
	struct explaining *e = calloc(1, sizeof(*e));
	int err;

	if (!e)
		return false;
	e->needs = n;
	e->run.ifindex = hf_interfaces_any(n->interfaces);
	e->answer = hf_connection_later(to);
	holdfast__explanation__init(&e->to);
	fill_frame(e, ask);
	if (!e->run.length) {
		snprintf(e->error, sizeof(e->error),
			 "not a packet that a service could receive, or too long");
	} else {
		explain_flow(e, n->lbnode->keys, n->sharing, ask);
		err = hf_explainer_run(explainer, &e->run, on_packet_run, e);
		if (!err)
			return true;
		snprintf(e->error, sizeof(e->error), "it can't be run: %s", strerror(-err));
	}
	e->to.error = e->error;
	give_answer(e);
	return true;
}
