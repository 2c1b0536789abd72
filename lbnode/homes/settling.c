// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/settling.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/readiness.h"
#include "lbnode/flows/drain_sync.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pool_notices.h"
#include "lbnode/homes/core/list_import.h"
#include "lbnode/homes/host_client.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/return_probe.h"
#include "lbnode/network/uplink_probes.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/step.h"

#define LISTS_AT_ONCE	16
#define LIST_MS		30000
#define BACKENDS_A_TURN 4096
#define TELL_MS		500 /* the least time between two rumours about homes */

/* A node that starts without tables announces VIPs when it has the backends' lists, but waits for
 * no more than this many turns. */
#define TURNS_FOR_LISTS 60

struct list_fetch {
	struct hf_host_client client;
	struct hf_settling *settling;
	uint16_t backend; /* HF_NO_BACKEND: it is free */
	struct hf_list_reader reader;
	struct hf_list_import listing;
};

struct hf_settling {
	struct hf_settling_needs needs;
	const struct hf_sync_status *sync;
	struct hf_pools *pools;
	struct hf_backends *backends;
	struct hf_hosts *hosts;

	uint32_t secret[HF_MAX_BACKENDS]; /* of a backend's probes; 0: the id is not in use */
	bool is_probe_back[HF_MAX_BACKENDS];
	struct list_fetch fetch[LISTS_AT_ONCE];
	uint64_t plans; /* that were put in force, as far as `hosts` knows */
	uint64_t told;	/* the digest of homes */
	struct hf_ms told_at;
	uint32_t next_probe, next_list, turns;
	bool all_settled;  /* sync->all_settle in the last turn */
	bool awaits_probe; /* in this turn, a backend has not had the time to return its first */
	struct hf_node_rank rank;
};

/* An address that the backend's tunnels come from. */
static struct hf_address source_for(const struct hf_settling *s, uint16_t id)
{
	const struct hf_backend *entry = &s->needs.forwarding->written[id];
	struct hf_address source = { .family =
					     hf_backends_record(s->backends, id)->address.family };

	memcpy(source.word, entry->source, sizeof(source.word));
	source.word[source.family == 4 ? 0 : 3] |= entry->entropy & htonl(1);
	return source;
}

void hf_settling_connect(const struct hf_settling *s, struct hf_host_client *client, uint16_t id,
			 uint16_t port)
{
	const struct hf_address from = source_for(s, id);

	hf_host_client_start(client, s->needs.lbnode->loop, &from,
			     &hf_backends_record(s->backends, id)->address, port);
}

static void follow_tables(struct hf_settling *s)
{
	if (s->sync->connected && !s->sync->all_settle &&
	    (s->all_settled || s->plans != hf_planner_count(s->needs.planner)))
		hf_hosts_fetch_all_now(s->hosts);
	s->all_settled = s->sync->all_settle;
	s->plans = hf_planner_count(s->needs.planner);
	s->hosts->patience =
		HF_MS(hf_planner_plan(s->needs.planner)->config->timeouts.tcp_established_ms);
}

static struct hf_other_nodes describe_others(const struct hf_sync_status *sync, uint64_t tables)
{
	struct hf_other_nodes others = { .ids = sync->heard,
					 .count = sync->heard_count,
					 .compare_pools = sync->all_compare_pools,
					 .accord = HF_TABLES_DIFFER,
					 .homes = tables ^ sync->common_homes };

	if (sync->common_tables == tables)
		others.accord = sync->all_settle ? HF_TABLES_AGREE : HF_NODES_OUTDATED;
	return others;
}

/* The digest includes the tables', so that a late rumour can't pass for agreement. */
static void move_homes(struct hf_settling *s, struct hf_ms now)
{
	const uint64_t tables = hf_planner_plan(s->needs.planner)->digest;
	const struct hf_other_nodes others = describe_others(s->sync, tables);
	const struct hf_board_access access = hf_access_board(s->needs.health);
	const uint64_t homes = tables ^ hf_pools_settle(s->pools, &others, &access);

	if (homes == s->told || now.ms - s->told_at.ms < TELL_MS)
		return;
	s->told = homes;
	s->told_at = now;
	hf_sync_client_set_homes(s->needs.sync, homes);
}

static void write_host(struct hf_settling *s, uint16_t id)
{
	struct hf_forwarding *f = s->needs.forwarding;
	const struct hf_backend_host *h = &s->hosts->host[id];
	const struct hf_host_facts facts = {
		.visible = h->visible,
		.returns = h->return_level,
		.lists = h->can_list,
		.hides = h->has_hidden_sockets,
		.reports = h->report_port,
		.has_stopped = h->has_stopped,
		.is_absent = h->is_absent && !h->is_lost,
	};
	/* A backend that has given up its tunnel returns nothing, but is not absent. */
	const bool is_direct = hf_is_direct(f->written[id].encapsulation);

	hf_dataplane_set_was_visible(f->dataplane, id, is_direct ? 0 : hf_hosts_was_visible(h));
	hf_backends_set_host(s->backends, id, facts);
	hf_forwarding_update(f, id);
}

/* Probes. */

/* False: there is no next hop for it. */
static bool send_return_probe(struct hf_settling *s, uint16_t id, const struct hf_address *vip)
{
	const struct hf_resender *sender = &s->needs.dataplane->resender;
	const struct hf_backend *entry = &s->needs.forwarding->written[id];
	const struct hf_return_probe_params probe = {
		.backend = entry,
		.nexthop = &sender->nexthops[entry->nexthop],
		.vip = *vip,
		.id = id,
		.secret = s->secret[id],
		.entropy = randombytes_random(),
	};

	if (probe.nexthop->ifindex && !hf_is_direct(entry->encapsulation))
		hf_return_probe_send(sender, &probe, &s->is_probe_back[id]);
	return probe.nexthop->ifindex;
}

static void take_return_probe(void *context, const struct hf_return_probe *probe)
{
	struct hf_settling *s = context;
	const uint16_t id = probe->backend;

	hf_uplink_probes_take(s->needs.uplink_probes, probe);
	if (!s->secret[id] || (probe->secret & ~HF_SPARE_PROBE) != s->secret[id])
		return;
	s->is_probe_back[id] |= !(probe->secret & HF_SPARE_PROBE);
	hf_hosts_on_probe_returned(s->hosts, probe, hf_now());
	write_host(s, id);
}

/* Returns whether the backend exists. An id is not given again within a sweep. */
static bool follow_id(struct hf_settling *s, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_record *record = hf_backends_record(s->backends, id);
	const bool exists = hf_backend_exists(record);

	if (exists != (s->secret[id] != 0)) {
		s->secret[id] = exists ? randombytes_uniform(HF_SPARE_PROBE) | 1 : 0;
		hf_hosts_reset(s->hosts, id, exists ? record->host.returns : HF_RETURNS_NOTHING,
			       now);
		if (exists && record->host.is_absent)
			hf_hosts_set_absent(s->hosts, id);
	}
	return exists;
}

static void probe_if_due(struct hf_settling *s, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &s->hosts->host[id];
	const struct hf_backend_record *record = hf_backends_record(s->backends, id);
	const struct hf_address *vip = hf_pools_vip_to_probe(s->pools, id);

	h->is_own = hf_forwarding_is_own(s->needs.forwarding, id);
	hf_hosts_set_member_state(s->hosts, id, hf_backend_member_state(record));
	/* One that has left its pools may still have connections, and workers are judged by their
	 * probes. lbhost takes any VIP. */
	if (!vip && (h->is_awaited || s->needs.lbnode->config->is_for_kubernetes ||
		     (h->return_level && record->state == HF_BACKEND_DRAINING)))
		vip = &record->address;
	if (!vip)
		hf_hosts_reset(s->hosts, id, HF_RETURNS_NOTHING, now);
	else if (hf_hosts_start_probe(s->hosts, id, now) && !send_return_probe(s, id, vip))
		hf_hosts_on_probe_unsent(s->hosts, id);
	s->awaits_probe |= vip && hf_hosts_awaits_probe(s->hosts, id);
	hf_list_import_fall_back(&s->fetch[0].listing, id, now);
	write_host(s, id);
}

/* Lists. */

static bool take_entry(void *context, const struct hf_list_entry *entry)
{
	return hf_list_import_add(&((struct list_fetch *)context)->listing, entry);
}

static int take_list_bytes(void *context, const uint8_t *bytes, size_t length)
{
	static const int results[] = { [HF_LIST_GOES_ON] = -EAGAIN,
				       [HF_LIST_COMPLETE] = 0,
				       [HF_LIST_INVALID] = -EPROTO,
				       [HF_LIST_TOO_LONG] = -EDQUOT };
	struct list_fetch *f = context;

	return results[hf_list_read(&f->reader, bytes, length, take_entry, f)];
}

static const char *explain_list_error(const struct hf_backend_host *h)
{
	if (h->list_error == -EDQUOT)
		return "it exceeds the backend's quota in the flow table";
	if (h->list_error == -EPROTO)
		return "the answer is not a list";
	return h->list_error == -ESTALE ? "its lbhost has just stopped" : strerror(-h->list_error);
}

static void on_list_ended(void *context, int err)
{
	struct list_fetch *f = context;
	struct hf_settling *s = f->settling;
	const uint16_t id = f->backend;
	const struct hf_backend_host *h = &s->hosts->host[id];
	const int before = h->list_error;
	char text[HF_ADDRESS_TEXT];

	f->backend = HF_NO_BACKEND;
	hf_list_import_finish(&f->listing, err, hf_now());
	if (err == -ECANCELED)
		return;
	if (h->list_error && !before && h->list_port && !f->listing.request.only_services)
		hf_notice("no list of connections from backend %s, so its flows get pins: %s",
			  hf_endpoint_format(&hf_backends_record(s->backends, id)->address,
					     h->list_port, text),
			  explain_list_error(h));
	write_host(s, id);
}

static struct list_fetch *find_free_fetch(struct hf_settling *s)
{
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (!s->fetch[i].backend)
			return &s->fetch[i];
	return NULL;
}

/* Turns. Each goes on where the last one had to stop, so that all backends get their share. */

static void probe_some(struct hf_settling *s, uint32_t end, struct hf_ms now)
{
	for (uint32_t i = 0; i < end && i < BACKENDS_A_TURN && hf_hosts_may_probe(s->hosts, now);
	     i++) {
		s->next_probe = (s->next_probe + 1) % end;
		if (follow_id(s, s->next_probe, now))
			probe_if_due(s, s->next_probe, now);
	}
}

static void list_some(struct hf_settling *s, uint32_t end, struct hf_ms now)
{
	struct list_fetch *f = find_free_fetch(s);

	for (uint32_t i = 0, id = s->next_list; f && i < end; i++) {
		id = id + 1 < end ? id + 1 : 0;
		if (!s->hosts->host[id].list_port || !hf_list_import_begin(&f->listing, id, now))
			continue;
		f->backend = id;
		f->reader = (struct hf_list_reader){ .count = 0 };
		hf_list_write_request(f->client.request, &f->listing.request);
		f->client.request_size = HF_LIST_REQUEST_SIZE;
		hf_settling_connect(s, &f->client, id, s->hosts->host[id].list_port);
		s->next_list = id;
		f = find_free_fetch(s);
	}
}

static void look_whether_informed(struct hf_settling *s, uint32_t end)
{
	bool waits = s->awaits_probe;

	for (uint32_t id = 1; id < end && !waits; id++)
		waits = hf_hosts_is_list_pending(s->hosts, id);
	if (waits && ++s->turns < TURNS_FOR_LISTS)
		return;
	s->turns = TURNS_FOR_LISTS;
	hf_readiness_set_informed(s->needs.readiness);
}

void hf_settling_turn(struct hf_settling *s)
{
	HF_STEP("updating the homes of slots");
	const uint32_t end = s->backends->end;

	follow_tables(s);
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (s->fetch[i].backend)
			hf_host_client_check_timeout(&s->fetch[i].client, HF_MS(LIST_MS));
	move_homes(s, hf_now());
	s->awaits_probe = !hf_hosts_may_probe(s->hosts, hf_now());
	probe_some(s, end, hf_now());
	list_some(s, end, hf_now());
	if (s->sync->ready && s->turns < TURNS_FOR_LISTS)
		look_whether_informed(s, end);
}

/* What operators are told. */

void hf_settling_set_nodes(struct hf_settling *s, uint64_t self, const uint64_t *nodes,
			   uint32_t count)
{
	s->rank = (struct hf_node_rank){ .nodes = !count };
	for (uint32_t i = 0; i < count; i++) {
		s->rank.index += nodes[i] < self;
		s->rank.nodes += nodes[i] == self ? count : 0;
	}
}

uint64_t hf_settling_flows_of(const struct hf_settling *s, uint16_t id)
{
	const struct hf_sweep_counts *pins = &s->needs.flows->sweeper.last;

	return hf_hosts_count_flows(&s->hosts->host[id], s->rank, pins->backend[id],
				    pins->counted[id]);
}

bool hf_settling_has_flows(const struct hf_settling *s, uint16_t id)
{
	return s->needs.flows->sweeper.last.backend[id] ||
	       hf_node_share(s->rank, s->hosts->host[id].unpinned);
}

const struct hf_backend_host *hf_settling_host(const struct hf_settling *s, uint16_t id)
{
	return &s->hosts->host[id];
}

bool hf_settling_is_at_risk(const struct hf_settling *s, uint16_t id, bool answers_pings)
{
	return hf_all_homes_is_at_risk(&s->pools->settled, id) &&
	       (s->hosts->host[id].return_level || answers_pings);
}

const char *hf_settling_list_error(const struct hf_settling *s, uint16_t id)
{
	const struct hf_backend_host *h = &s->hosts->host[id];

	if (h->has_stopped && h->return_level && h->uses_records && !h->list_port)
		return "its lbhost has stopped";
	return h->list_error && h->list_port && h->uses_records ? explain_list_error(h) : "";
}

struct hf_settling *hf_settling_new(const struct hf_settling_needs *needs)
{
	struct hf_settling *s = calloc(1, sizeof(*s));
	struct hf_rings *rings = &needs->dataplane->rings;

	if (!s)
		return NULL;
	s->needs = *needs;
	s->sync = &needs->sync->status;
	s->pools = needs->forwarding->pools;
	s->backends = needs->backends;
	s->rank.nodes = 1;
	rings->probe = take_return_probe;
	rings->probe_context = s;
	s->hosts = &s->pools->settled.hosts;
	hf_key_derive(&needs->lbnode->keys->flow, HF_KEY_FLOW, &s->pools->settled.flow_key,
		      sizeof(s->pools->settled.flow_key));
	for (struct list_fetch *f = s->fetch; f < s->fetch + LISTS_AT_ONCE; f++)
		*f = (struct list_fetch){
			.client = { .on_data = take_list_bytes,
				    .on_done = on_list_ended,
				    .context = f },
			.settling = s,
			.listing = { &s->pools->settled, &needs->flows->sharing,
				     .sweeper = &needs->flows->sweeper },
		};
	for (uint32_t id = 1; id < s->backends->end; id++)
		follow_id(s, id, hf_now());
	return s;
}

void hf_settling_stop(struct hf_settling *s)
{
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (s->fetch[i].backend)
			hf_host_client_close(&s->fetch[i].client, -ECANCELED);
}

void hf_settling_delete(struct hf_settling *s)
{
	if (s)
		sodium_memzero(&s->pools->settled.flow_key, sizeof(struct hf_key));
	free(s);
}
