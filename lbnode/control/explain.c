// SPDX-License-Identifier: BSD-2-Clause
/*
 * Answers `lbctl explain`, which reports what this node would do with a given packet.
 * hf_answer_explain() builds the reply in two steps:
 *
 * 1. explain_flow() looks the packet's flow up in this node's tables: its service, its client
 *    filter, its slot (Maglev bucket), its pin (flow table entry), and the nodes that may have a
 *    copy of the pin.
 * 2. A helper process (explainer.h) runs the packet through a copy of the XDP program, and
 *    explain_test_run() adds what became of it.
 */
#include "lbnode/control/explain.h"

#include <arpa/inet.h>
#include <linux/bpf.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/control/display_names.h"
#include "lbnode/control/explain_frame.h"
#include "lbnode/control/explainer.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pools_clients.h"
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
		home[HF_BACKEND_NAME_SIZE], client_backend[HF_BACKEND_NAME_SIZE],
		device[IF_NAMESIZE], next_hop[18];
	uint8_t destination[16];
	uint8_t owners[HF_CANDIDATES_MAX][16];
	ProtobufCBinaryData owner_list[HF_CANDIDATES_MAX];
	Holdfast__Counter counters[HF_COUNTER_END], *counter_list[HF_COUNTER_END];
	char counter_names[HF_COUNTER_END][HF_COUNTER_NAME_SIZE];
};

static char *backend_name(const struct explain_job *job, uint16_t id,
			  char text[HF_BACKEND_NAME_SIZE])
{
	return (char *)hf_backend_display_name(hf_planner_plan(job->deps->planner),
					       job->deps->backends, id, text);
}

/* Fills in the slot's home and state. The home is the backend of the slot's existing connections
 * that have no pin. The slot is "settled" if new flows go there too, and "with exceptions" if some
 * flows may yet be pinned to another backend. It is "changing" if new flows go elsewhere, or if its
 * pool pins them in any case. */
static void explain_home(struct explain_job *job, const struct hf_service *service,
			 const struct hf_slot *slot)
{
	static char *const states[] = { [HF_SLOT_HAS_NO_HOME] = "",
					[HF_SLOT_SETTLED] = "settled",
					[HF_SLOT_WITH_EXCEPTIONS] = "with exceptions",
					[HF_SLOT_CHANGING] = "changing" };
	const struct hf_dataplane *dataplane = job->deps->dataplane;
	const bool may_have_pin =
		hf_may_have_pin(dataplane->pin_ranges, job->run.flow_hash, service->pool);

	job->reply.slot_state =
		states[hf_state_of_slot(slot, dataplane->pool_modes[service->pool], may_have_pin)];
	job->reply.home = backend_name(job, slot->home, job->home);
}

/* Fills in the flow's slot, and the slot's `choice`: the backend that the Maglev table gives its
 * new flows. */
static void explain_slot(struct explain_job *job, const struct hf_service *service,
			 uint32_t slot_hash)
{
	const struct hf_slot *slot =
		hf_pools_slot(hf_forwarding_pools(job->deps->forwarding), service->pool, slot_hash);

	job->reply.slots = service->table_size;
	job->reply.slot = hf_slot_index(slot_hash, service->table_size);
	if (!slot)
		return;
	job->reply.choice = backend_name(job, slot->backend, job->choice);
	job->reply.former_choice = backend_name(job, slot->previous, job->previous);
	job->reply.fresh = slot->flags & HF_SLOT_RECENTLY_CHANGED;
	if (service->protocol == IPPROTO_TCP && !service->is_stateless)
		explain_home(job, service, slot);
}

/* Fills in the flow's pin, if the flow table has one, and passes it to the test run. */
static void explain_pin(struct explain_job *job, const struct hf_sharing *sharing,
			uint64_t flow_hash)
{
	uint64_t pin = hf_sharing_lookup_pin(sharing, flow_hash);

	if (!pin)
		return;
	job->run.pin = pin;
	job->reply.pin = backend_name(job, hf_pin_backend(pin), job->pin);
	job->reply.pin_state = (char *)hf_pin_state_names[hf_pin_state(pin)];
}

/* Likewise for the pin of a sticky client. */
static void explain_client(struct explain_job *job, const struct hf_sharing *sharing, uint16_t pool,
			   uint32_t slot_hash)
{
	const struct hf_pools *pools = hf_forwarding_pools(job->deps->forwarding);
	uint16_t backend;

	job->reply.affinity_timeout_s = hf_pools_client_timeout(pools, pool).ms / 1000;
	if (!job->reply.affinity_timeout_s)
		return;
	job->run.client_key = hf_client_key(slot_hash, hf_pools_client_tag(pools, pool));
	job->run.client_pin = hf_sharing_lookup_pin(sharing, job->run.client_key);
	backend = hf_pin_backend(job->run.client_pin);
	job->reply.client_backend = backend_name(job, backend, job->client_backend);
	job->reply.is_client_released = backend && !hf_pools_keeps_clients(pools, pool, backend);
}

/* Fills in the addresses of the nodes that may have a copy of the flow's pin, in the order in which
 * this node would query them. Flows are divided into shards by their hash, and each shard has its
 * own list of such nodes. */
static void explain_owners(struct explain_job *job, uint64_t flow_hash)
{
	const struct hf_cluster *cluster = hf_forwarding_written_peers(job->deps->forwarding);
	const uint16_t *candidate = cluster->shard[hf_shard_of(flow_hash)].candidate;

	job->reply.shard = hf_shard_of(flow_hash);
	job->reply.may_know = job->owner_list;
	for (int i = 0; i < HF_CANDIDATES_MAX && candidate[i]; i++) {
		const struct hf_backend *peer = &cluster->peer[candidate[i]];
		bool ipv4 = peer->encapsulation == HF_ENCAP_GUE_OVER_IPV4;

		memcpy(job->owners[i], peer->address, sizeof(job->owners[i]));
		job->owner_list[i].data = job->owners[i];
		job->owner_list[i].len = ipv4 ? 4 : 16;
		job->reply.n_may_know++;
	}
}

/* Fills in where the frame would leave: the device, and the MAC address of its next hop. */
static void explain_next_hop(struct explain_job *job)
{
	uint8_t *mac = job->run.frame;
	const struct hf_nexthop *hop =
		hf_resender_find_nexthop(&job->deps->dataplane->resender, mac);

	/* The ifindex carries two flags. HF_OWN_BACKEND: the backend is this machine, so the frame
	 * does not leave. */
	if (hop && hop->ifindex & HF_OWN_BACKEND)
		return;
	if (hop && if_indextoname(hop->ifindex & ~HF_BY_KERNEL, job->device)) {
		/* The kernel sends this frame instead of XDP, and it leaves with `real_macs`. */
		if (hop->ifindex & HF_BY_KERNEL)
			memcpy(mac, hop->real_macs, sizeof(hop->real_macs));
		job->reply.device = job->device;
	}
	snprintf(job->next_hop, sizeof(job->next_hop), "%02x:%02x:%02x:%02x:%02x:%02x", mac[0],
		 mac[1], mac[2], mac[3], mac[4], mac[5]);
	job->reply.next_hop = job->next_hop;
}

/* Fills in the address and name of the backend to which the test run's frame goes. That is the
 * frame's outer IP destination, unless the backend has no tunnel and is found by its MAC
 * address. */
static void explain_destination(struct explain_job *job)
{
	struct hf_address address = { .family = 4 };

	job->reply.to.len =
		hf_explain_frame_destination(job->run.frame, job->run.length, job->destination);
	job->reply.to.data = job->destination;
	address.family = job->reply.to.len == 4 ? 4 : 6;
	memcpy(address.word, job->destination, job->reply.to.len);
	hf_forwarding_find_direct_backend(job->deps->forwarding, job->run.frame, &address);
	memcpy(job->destination, address.word, sizeof(address.word));
	job->reply.to.len = job->reply.to.len ? hf_address_length(address.family) : 0;
	job->reply.to_backend = (char *)hf_backend_display_name_at(
		hf_planner_plan(job->deps->planner), &address, job->reply.pool, job->backend);
	explain_next_hop(job);
}

/* Fills in the result of the test run: the XDP action, the counters that the packet has
 * incremented, and the frame that would be sent. */
static void explain_test_run(struct explain_job *job)
{
	if (job->run.err) {
		snprintf(job->error, sizeof(job->error), "the XDP program can't be run: %s",
			 strerror(-job->run.err));
		job->reply.error = job->error;
		return;
	}
	/* XDP_PASS for a forwarded packet means that the kernel sends it, or that the backend is
	 * this machine. Report both as a redirect. */
	if (job->run.verdict == XDP_PASS && job->run.counters[HF_COUNT_FORWARDED])
		job->run.verdict = XDP_REDIRECT;
	job->reply.verdict = (char *)hf_xdp_action_name(job->run.verdict);
	job->reply.counters = job->counter_list;
	for (uint32_t i = 0; i < HF_COUNTER_END; i++) {
		Holdfast__Counter *counter = &job->counters[job->reply.n_counters];

		if (!job->run.counters[i])
			continue;
		holdfast__counter__init(counter);
		counter->name =
			(char *)hf_counter_name(hf_counter_info[i].name, job->counter_names[i]);
		counter->text = (char *)hf_counter_info[i].text;
		counter->count = job->run.counters[i];
		job->counter_list[job->reply.n_counters++] = counter;
	}
	if (job->run.verdict != XDP_TX && job->run.verdict != XDP_REDIRECT)
		return;
	job->reply.frame.data = job->run.frame;
	job->reply.frame.len = job->run.length;
	explain_destination(job);
}

static void explain_service(struct explain_job *job, const struct hf_service *service)
{
	const struct hf_prefix vips = hf_service_vips(service);
	const struct hf_l2_addr *l2_addr =
		hf_l2_election_find(job->deps->l2_election, &vips.address);
	char text[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	snprintf(job->service, sizeof(job->service), "%s %s %s", hf_vips_format(&vips, text),
		 hf_protocol_format(service->protocol, protocol),
		 hf_ports_format(ntohs(service->port), ntohs(service->last_port), ports));
	job->reply.service = job->service;
	job->reply.stateless = service->is_stateless;
	job->reply.holds_vip = l2_addr && l2_addr->is_held;
	snprintf(job->pool, sizeof(job->pool), "%s",
		 hf_service_pool_name(hf_forwarding_pools(job->deps->forwarding), service));
	job->reply.pool = job->pool;
}

/* Says which entry of the service's `deny` or `allow` list matches the client. `deny` has
 * priority. */
static void explain_client_rules(struct explain_job *job, const struct hf_config_service *service,
				 const struct hf_address *client)
{
	const struct hf_client_list *list;
	const struct hf_client_entry *denied = hf_client_rule_find(&service->deny, client, &list);
	const struct hf_client_entry *entry =
		denied ?: hf_client_rule_find(&service->allow, client, &list);
	char prefix[HF_ADDRESS_TEXT];

	if (entry)
		hf_format(job->filter, "%s by %s in %s", denied ? "denied" : "allowed",
			  hf_prefix_format(&entry->prefix, prefix),
			  list->file ? HF_FORMAT("%s, line %u", list->file, entry->line)
				     : (denied ? "the list `deny`" : "the list `allow`"));
	else if (hf_client_rule_is_set(&service->allow))
		hf_format(job->filter,
			  "denied, because no entry of `allow` or `allow_file` has it");
	else
		hf_format(job->filter, "allowed, because no entry of `deny` or `deny_file` has it");
	job->reply.filter = job->filter;
}

/* If the service has a client filter, finds the service's configuration, and explains what the
 * filter does with this client. */
static void explain_filter(struct explain_job *job, const struct hf_service *service,
			   const struct hf_packet *packet)
{
	const struct hf_config *config = job->deps->lbnode->config;
	struct hf_address client = { .family = packet->family };
	const struct hf_service_table *table =
		hf_pools_services(hf_forwarding_pools(job->deps->forwarding));

	memcpy(client.word, packet->source, sizeof(client.word));
	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++) {
		const struct hf_config_service *s = &config->services[i];
		struct hf_service key = hf_service_key(s);
		const struct hf_service *other;

		key.is_draining = i >= config->service_count;
		other = hf_service_find_key(table, &key);
		if (other && other->id == service->id && hf_config_service_has_lists(s))
			explain_client_rules(job, s, &client);
	}
}

/* Fills in what is known about the flow without running the XDP program. */
static void explain_flow(struct explain_job *job, const struct hf_key_ring *keys,
			 const struct hf_sharing *sharing, const Holdfast__ExplainAsk *request)
{
	const struct hf_service_table *table =
		hf_pools_services(hf_forwarding_pools(job->deps->forwarding));
	const struct hf_service *service;
	struct hf_packet packet = { .family = request->source.len == 4 ? 4 : 6,
				    .protocol = request->protocol,
				    .source_port = htons(request->source_port),
				    .destination_port = htons(request->destination_port) };
	struct hf_sip_key flow_key;
	uint32_t slot_hash;

	memcpy(packet.source, request->source.data, request->source.len);
	memcpy(packet.destination, request->destination.data, request->destination.len);
	hf_key_derive(&keys->flow, HF_KEY_FLOW, &flow_key, sizeof(flow_key));
	job->run.flow_hash = job->reply.digest = hf_flow_hash(&packet, flow_key);
	service = table ? hf_service_find(table, &packet) : NULL;
	if (!service)
		return;
	explain_service(job, service);
	explain_filter(job, service, &packet);
	/* With client affinity, a prefix of the client's address selects the slot, instead of the
	 * flow's hash. */
	slot_hash = hf_slot_hash(
		service->client_bits
			? hf_client_affinity_hash(packet.source, service->client_bits, flow_key)
			: job->reply.digest);
	explain_slot(job, service, slot_hash);
	explain_client(job, sharing, service->pool, slot_hash);
	explain_pin(job, sharing, job->reply.digest);
	explain_owners(job, job->reply.digest);
	/* A QUIC connection ID may contain a server ID, which names the backend. */
	if (request->connection_id.len)
		job->reply.named = backend_name(
			job,
			hf_pools_lookup_server_id(hf_forwarding_pools(job->deps->forwarding),
						  service->pool, request->connection_id.data,
						  request->connection_id.len),
			job->server_id_backend);
}

static void send_reply(struct explain_job *job)
{
	hf_deferred_reply_send(&job->deferred, HF_ANSWER(EXPLANATION, explanation, &job->reply));
	free(job);
}

static void on_test_run_done(void *context, const struct hf_test_run *run)
{
	struct explain_job *job = context;

	job->run = *run;
	explain_test_run(job);
	send_reply(job);
}

/* Builds the test run's frame from the request's addresses and ports. If the request brings a frame
 * (one that another node would send here), uses that instead. Leaves a length of 0 if the request
 * is invalid. */
static void fill_frame(struct explain_job *job, const Holdfast__ExplainAsk *request)
{
	job->run.length = hf_explain_frame_make(request, job->run.frame);
	if (!job->run.length || !request->frame.len)
		return;
	job->run.length = request->frame.len <= sizeof(job->run.frame) ? request->frame.len : 0;
	memcpy(job->run.frame, request->frame.data, job->run.length);
}

/* Without a pin, a later packet of a sticky client's connection may go to its slot's home first,
 * which says nothing about the client. So such a connection is explained as a new one. */
static void open_if_sticky(struct explain_job *job, const Holdfast__ExplainAsk *request)
{
	Holdfast__ExplainAsk opening = *request;

	if (!job->reply.affinity_timeout_s || job->run.pin || request->protocol != IPPROTO_TCP ||
	    request->syn || request->echo || request->frame.len)
		return;
	opening.syn = job->reply.is_taken_as_new = true;
	fill_frame(job, &opening);
}

/* Starts the test run; on_test_run_done() sends the reply. Errors are replied at once. Returns
 * false if out of memory. */
bool hf_answer_explain(const struct hf_explain_deps *deps, struct hf_explainer *explainer,
		       const Holdfast__ExplainAsk *request, struct hf_connection *to)
{
	struct explain_job *job = calloc(1, sizeof(*job));
	int err;

	if (!job)
		return false;
	job->deps = deps;
	job->run.ifindex = hf_interfaces_any_ifindex(deps->interfaces);
	job->deferred = hf_connection_defer_reply(to);
	holdfast__explanation__init(&job->reply);
	fill_frame(job, request);
	if (!job->run.length) {
		snprintf(job->error, sizeof(job->error),
			 "not a packet that a service could receive, or too long");
	} else {
		explain_flow(job, deps->lbnode->keys, deps->sharing, request);
		open_if_sticky(job, request);
		err = hf_explainer_run(explainer, &job->run, on_test_run_done, job);
		if (!err)
			return true;
		snprintf(job->error, sizeof(job->error), "it can't be run: %s", strerror(-err));
	}
	job->reply.error = job->error;
	send_reply(job);
	return true;
}
