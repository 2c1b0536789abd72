// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/settling.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/agent/flows.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/agent/readiness.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pools_homes.h"
#include "lbnode/settle/list_client.h"
#include "lbnode/settle/probe_frame.h"
#include "lbnode/sync/sync_client.h"
#include "lib/log.h"

#define LISTS_AT_ONCE	16
#define BACKENDS_A_TURN 4096
#define TELL_MS		500 /* the least time between two rumours about homes */

/* A node that starts without tables announces VIPs when it has the backends' lists. It waits for
 * the first probes, and in all, for this many turns. */
#define TURNS_FOR_PROBES 3
#define TURNS_FOR_LISTS	 60

struct list_fetch {
	struct hf_list_client client;
	struct hf_settling *settling;
	uint16_t backend; /* HF_NO_BACKEND: it is free */
	struct hf_list_result result;
};

struct hf_settling {
	uv_loop_t *loop;
	const struct hf_planner *planner;
	const struct hf_sync_status *sync;
	struct hf_sync_client *client;
	struct hf_readiness *readiness;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_pools *pools;
	struct hf_backends *backends;
	struct hf_flows *flows;
	struct hf_key flow_key;

	struct hf_hosts hosts;
	struct {
		uint32_t secret; /* of its probes; 0: the id is not in use */
		bool has_failed; /* its last list */
	} backend[HF_MAX_BACKENDS];
	struct list_fetch fetch[LISTS_AT_ONCE];
	uint64_t plans; /* that were put in force, as far as `hosts` knows */
	uint64_t told;	/* the digest of homes */
	struct hf_ms told_at;
	uint32_t next_probe, next_list, turns;
	uint32_t rank, nodes; /* this one among those that serve; of 0 if only others do */
};

static const struct hf_config *config_of(const struct hf_settling *s)
{
	return hf_planner_plan(s->planner)->config;
}

/* Where the backend's tunnels come from. Without node.addresses, nothing can come back. */
static const struct hf_prefix *source_for(const struct hf_settling *s, uint16_t id)
{
	const struct hf_config_node *node = &config_of(s)->node;

	return hf_backends_record(s->backends, id)->address.family == 4 ? &node->source_ipv4
									: &node->source_ipv6;
}

static void follow_tables(struct hf_settling *s)
{
	enum hf_accord accord = HF_TABLES_DIFFER;

	if (s->sync->common_tables == hf_planner_plan(s->planner)->digest)
		accord = s->sync->all_settle ? HF_TABLES_AGREE : HF_NODES_OUTDATED;
	if (accord != s->hosts.accord || s->plans != hf_planner_count(s->planner))
		hf_hosts_change(&s->hosts, accord, hf_now());
	s->plans = hf_planner_count(s->planner);
}

/* The digest includes the tables', so that a late rumour can't pass for agreement. */
static void move_homes(struct hf_settling *s, struct hf_ms now)
{
	const uint64_t tables = hf_planner_plan(s->planner)->digest;
	const uint64_t homes =
		tables ^ hf_pools_move_homes(s->pools, &s->hosts, tables ^ s->sync->common_homes);

	if (homes == s->told || now.ms - s->told_at.ms < TELL_MS)
		return;
	s->told = homes;
	s->told_at = now;
	hf_sync_client_set_homes(s->client, homes);
}

static void write_host(struct hf_settling *s, uint16_t id)
{
	const struct hf_backend_host *h = &s->hosts.host[id];

	if (hf_backends_set_host(s->backends, id, h->returns, h->lists))
		hf_forwarding_update(s->forwarding, id);
}

/* Probes. */

static void send_return_probe(struct hf_settling *s, uint16_t id, const struct hf_address *vip)
{
	const struct hf_resender *sender = hf_dataplane_resender(s->dataplane);
	const struct hf_backend *entry = hf_forwarding_entry(s->forwarding, id);
	const struct hf_probe_of_returns probe = { entry,
						   &sender->nexthops[entry->nexthop],
						   *vip,
						   id,
						   s->backend[id].secret,
						   randombytes_random() };
	uint8_t frame[HF_PROBE_FRAME_MAX];

	if (probe.nexthop->ifindex)
		hf_resender_send(sender, probe.nexthop, frame, hf_probe_frame(frame, &probe));
}

static void take_return_probe(void *context, const struct hf_return_probe *probe)
{
	struct hf_settling *s = context;
	const struct hf_sweep_counts *counts = hf_sweeper_counts(&s->flows->sweeper);
	const uint16_t id = probe->backend;

	if (!probe->secret || probe->secret != s->backend[id].secret)
		return;
	hf_hosts_probed(&s->hosts, probe,
			counts->began.ms ? counts->backend[id]
					 : hf_dataplane_took_over(s->dataplane),
			hf_now());
	write_host(s, id);
}

/* Returns whether the backend exists. An id is not given again within a sweep. */
static bool follow_id(struct hf_settling *s, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_record *record = hf_backends_record(s->backends, id);
	const bool exists =
		record->state == HF_BACKEND_SERVING || record->state == HF_BACKEND_DRAINING;

	if (exists != (s->backend[id].secret != 0)) {
		s->backend[id].secret = exists ? randombytes_random() | 1 : 0;
		hf_hosts_add(&s->hosts, id, exists && record->returns, now);
	}
	return exists;
}

static void probe_if_due(struct hf_settling *s, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_host *h = &s->hosts.host[id];
	const struct hf_backend_record *record = hf_backends_record(s->backends, id);
	const struct hf_ms patience = HF_MS(config_of(s)->timeouts.tcp_established_ms);
	const struct hf_address *vip = hf_pools_vip_to_probe(s->pools, id);

	/* One that has left its pools may still have connections. lbhost takes any VIP. */
	if (!vip && (h->is_awaited || (h->returns && record->state == HF_BACKEND_DRAINING)))
		vip = &record->address;
	if (!vip)
		hf_hosts_add(&s->hosts, id, false, now);
	else if (hf_hosts_take_probe(&s->hosts, id, patience, now) &&
		 source_for(s, id)->address.family)
		send_return_probe(s, id, vip);
	write_host(s, id);
}

/* Lists. */

static void take_listed(void *context, const struct hf_packet *flow)
{
	struct list_fetch *f = context;
	struct hf_settling *s = f->settling;
	struct hf_listed_flow listed;
	uint16_t pinned;

	if (!hf_pools_judge_listed(s->pools, &s->hosts, f->backend, flow, s->flow_key, &listed))
		return;
	f->result.connections += listed.is_own;
	pinned = hf_sharing_listed(&s->flows->sharing, listed.digest, f->backend, listed.means);
	f->result.unpinned += listed.is_own && !pinned;
	if (listed.means < HF_LISTED_NEEDS_PIN)
		return;
	f->result.lacks_pin |= !pinned;
	f->result.is_disputed |= pinned != f->backend;
	hf_expect_pin(hf_dataplane_may_have_pin(s->dataplane), listed.digest);
}

static void log_failed_list(const struct hf_settling *s, uint16_t id, int err)
{
	char text[HF_ADDRESS_TEXT];

	hf_notice("no list of connections from backend %s, so its flows get pins: %s",
		  hf_endpoint_format(&hf_backends_record(s->backends, id)->address,
				     s->hosts.host[id].port, text),
		  strerror(-err));
}

static void on_list_ended(void *context, int err)
{
	struct list_fetch *f = context;
	struct hf_settling *s = f->settling;
	const uint16_t id = f->backend;

	f->backend = HF_NO_BACKEND;
	if (err == -ECANCELED)
		return;
	if (err && !s->backend[id].has_failed && s->hosts.host[id].port)
		log_failed_list(s, id, err);
	s->backend[id].has_failed = err;
	f->result.is_complete = !err;
	f->result.entries = f->client.reader.count;
	hf_hosts_listed(&s->hosts, id, &f->result, hf_now());
	write_host(s, id);
	if (s->hosts.host[id].lists && hf_pools_rely_on_lists(s->pools, id))
		hf_sweeper_listed(&s->flows->sweeper, id);
}

static struct list_fetch *find_free_fetch(struct hf_settling *s)
{
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (!s->fetch[i].backend)
			return &s->fetch[i];
	return NULL;
}

static bool list_if_due(struct hf_settling *s, struct list_fetch *f, uint16_t id, struct hf_ms now)
{
	const struct hf_prefix *source;
	struct hf_address from;
	struct hf_ms age;

	if (!hf_hosts_take_list(&s->hosts, id, &age, now))
		return false;
	source = source_for(s, id);
	from = hf_prefix_address(source, !hf_prefix_is_host(source));
	*f = (struct list_fetch){
		.client = { .take = take_listed, .ended = on_list_ended, .context = f },
		.settling = s,
		.backend = id,
	};
	hf_list_client_start(&f->client, s->loop, &from,
			     &hf_backends_record(s->backends, id)->address, s->hosts.host[id].port,
			     age);
	return true;
}

/* Turns. Each goes on where the last one had to stop, so that all backends get their share. */

static void probe_some(struct hf_settling *s, uint32_t end, struct hf_ms now)
{
	for (uint32_t i = 0; i < end && i < BACKENDS_A_TURN && hf_hosts_may_probe(&s->hosts, now);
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
		if (!s->hosts.host[id].port || !list_if_due(s, f, id, now))
			continue;
		s->next_list = id;
		f = find_free_fetch(s);
	}
}

static void look_whether_informed(struct hf_settling *s, uint32_t end)
{
	bool waits = ++s->turns <= TURNS_FOR_PROBES;

	for (uint32_t id = 1; id < end && !waits; id++)
		waits = hf_hosts_is_hurried(&s->hosts, id);
	if (waits && s->turns < TURNS_FOR_LISTS)
		return;
	s->turns = TURNS_FOR_LISTS;
	hf_readiness_set_informed(s->readiness);
}

void hf_settling_turn(struct hf_settling *s)
{
	const uint32_t end = hf_backends_end(s->backends);

	follow_tables(s);
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (s->fetch[i].backend)
			hf_list_client_expire(&s->fetch[i].client);
	move_homes(s, hf_now());
	if (s->sync->connected || hf_pools_have_homes(s->pools)) {
		probe_some(s, end, hf_now());
		list_some(s, end, hf_now());
	}
	if (s->sync->ready && s->turns < TURNS_FOR_LISTS)
		look_whether_informed(s, end);
}

/* What operators are told. */

void hf_settling_set_nodes(struct hf_settling *s, uint64_t self, const uint64_t *nodes,
			   uint32_t count)
{
	s->rank = 0;
	s->nodes = !count;
	for (uint32_t i = 0; i < count; i++) {
		s->rank += nodes[i] < self;
		s->nodes += nodes[i] == self ? count : 0;
	}
}

uint64_t hf_settling_flows_of(const struct hf_settling *s, uint16_t id)
{
	return hf_sweeper_counts(&s->flows->sweeper)->backend[id] +
	       (s->rank < s->nodes ? (s->hosts.host[id].unpinned + s->rank) / s->nodes : 0);
}

const struct hf_backend_host *hf_settling_host(const struct hf_settling *s, uint16_t id)
{
	return &s->hosts.host[id];
}

const char *hf_settling_why_pins(const struct hf_settling *s, const struct hf_config_pool *pool,
				 uint16_t id)
{
	return hf_pools_why_pins(s->pools, &s->hosts, pool, id);
}

int hf_settling_open(struct hf_parts *p)
{
	struct hf_settling *s = p->settling = calloc(1, sizeof(*s));

	if (!s)
		return -ENOMEM;
	s->loop = p->loop;
	s->planner = p->planner;
	s->sync = hf_sync_client_status(p->sync);
	s->client = p->sync;
	s->readiness = p->readiness;
	s->dataplane = p->dataplane;
	s->forwarding = p->forwarding;
	s->pools = hf_forwarding_pools(p->forwarding);
	s->backends = p->backends;
	s->flows = p->flows;
	s->nodes = 1;
	hf_key_derive(&p->keys->flow, HF_KEY_FLOW, &s->flow_key, sizeof(s->flow_key));
	for (uint32_t id = 1; id < hf_backends_end(s->backends); id++)
		follow_id(s, id, hf_now());
	return 0;
}

int hf_settling_start(struct hf_parts *p)
{
	hf_rings_give_probes_to(hf_dataplane_rings(p->dataplane), take_return_probe, p->settling);
	return 0;
}

void hf_settling_stop(struct hf_parts *p)
{
	for (int i = 0; i < LISTS_AT_ONCE; i++)
		if (p->settling->fetch[i].backend)
			hf_list_client_end(&p->settling->fetch[i].client, -ECANCELED);
}

void hf_settling_close(struct hf_parts *p)
{
	if (p->settling)
		sodium_memzero(&p->settling->flow_key, sizeof(p->settling->flow_key));
	free(p->settling);
	p->settling = NULL;
}
