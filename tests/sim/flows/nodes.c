// SPDX-License-Identifier: BSD-2-Clause
/* Runs each node's agent. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/forwarding/pools_clients.h"
#include "lib/base/mix.h"
#include "lib/packet/flow_hash.h"
#include "lib/packet/flow_hash.h"
#include "tests/sim/flows/world.h"

uint32_t host_of_node(const struct node *n)
{
	return BACKENDS + (n - w.nodes);
}

uint16_t backend_of_id(const struct node *n, uint16_t id)
{
	return ntohl(hf_backends_get(n->backends, id)->address.word[0]) & 0xff;
}

uint16_t pool_of(uint32_t client_or_tuple)
{
	return w.serving_second && client_or_tuple % SERVICES == 1;
}

uint64_t pin_of(const struct node *n, uint32_t tuple)
{
	return hf_sharing_lookup_pin(&n->flows->sharing, digest_of(tuple));
}

const struct hf_slot *slot_of(const struct node *n, uint32_t tuple)
{
	return hf_pools_slot(n->pools, pool_of(tuple), slot_hash_of(tuple));
}

bool has_agent(const struct node *n)
{
	return n->state != NODE_OFF && !n->is_agent_stopped;
}

bool gossips(const struct node *n)
{
	return n->state != NODE_OFF && !n->alone_until;
}

/* The backend on the same machine; 0: none. */
static uint16_t own_backend(const struct node *n)
{
	const uint32_t b = 1 + (n - w.nodes);

	return b < w.backend_end && w.backend[b].node ? b : 0;
}

static uint32_t wanted_members(const struct node *n, uint16_t pool)
{
	if (n->keeps_config || n->alone_until)
		return n->members[pool];
	if (pool)
		return w.serving_second;
	return n == w.canary ? w.serving ^ w.canary_change : w.serving;
}

static uint64_t digest_members(uint32_t members)
{
	return hf_hash_mix64((uint64_t)(w.down & members) << 32 | members);
}

static uint64_t digest_tables(uint32_t first, uint32_t second)
{
	return digest_members(first) + 3 * digest_members(second);
}

static void write_pool(int file, uint16_t pool, uint32_t members)
{
	dprintf(file, "- name: p%d\n  table_size: 251\n  encapsulation: ipip\n", pool);
	if (w.way == BY_AFFINITY)
		dprintf(file, "  affinity: client\n  affinity_timeout: %u\n", affinity_timeout());
	dprintf(file, "  settle: %s\n  backends:\n", w.way >= BY_DEFAULT ? "true" : "false");
	for (uint16_t b = 1; b < w.backend_end; b++)
		if (members >> b & 1)
			dprintf(file, "  - {name: be%d, address: 10.0.0.%d, encapsulation: %s}\n",
				b, b, w.backend[b].kind == WITHOUT_AGENT ? "none" : "ipip");
}

/* No drain ends within a run. */
static void write_config(int file, const uint32_t members[POOLS])
{
	dprintf(file, "node: {name: lb, interfaces: [eth0]}\n"
		      "cluster: {name: sim, key_file: /key}\n"
		      "timeouts: {drain: 86400}\n"
		      "services:\n");
	for (int i = 0; i < SERVICES; i++)
		dprintf(file,
			"- {address: 203.0.113.10, port: %d, protocol: %s, pool: p%d, stateless: "
			"%s}\n",
			1 + i, is_udp(i) ? "udp" : "tcp", pool_of(i),
			w.way == BY_HASH ? "true" : "false");
	dprintf(file, "pools:\n");
	for (uint16_t pool = 0; pool < POOLS && members[pool]; pool++)
		write_pool(file, pool, members[pool]);
}

static void load_config(struct node *n)
{
	const int file = memfd_create("holdfast.yaml", 0);
	struct hf_config_error error;
	char path[32];

	for (uint16_t pool = 0; pool < POOLS; pool++) {
		n->dropped[pool] |= n->members[pool];
		n->members[pool] = wanted_members(n, pool);
		n->dropped[pool] &= ~n->members[pool];
	}
	write_config(file, n->members);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
	hf_config_free(n->node_config);
	must(!hf_config_load(path, &n->node_config, &error), error.text);
	close(file);
}

static void apply_checks(struct hf_plan_pool *pool, uint32_t members)
{
	if (!(members & ~w.down))
		return;
	pool->digest += digest_members(members);
	for (struct hf_backend_status *u = pool->backends; u < pool->backends + pool->backend_count;
	     u++)
		if (w.down >> (ntohl(u->member.address.word[0]) & 0xff) & 1) {
			u->state = HF_USABLE_DOWN;
			u->weight = 0;
		}
}

static void apply_config(struct node *n)
{
	struct hf_plan *plan = hf_plan_of_config(n->node_config, NULL, NOW);

	for (uint32_t pool = 0; plan && pool < plan->config->pool_count; pool++)
		apply_checks(&plan->pools[pool], n->members[pool]);
	must(plan && !hf_backends_apply(n->backends, plan, NOW) &&
		     !hf_pools_apply(n->pools, plan, NOW),
	     "a plan is put in force");
	hf_plan_delete(plan);
	n->down = w.down & (n->members[0] | n->members[1]);
	n->tables[AGO(0)] = digest_tables(n->members[0], n->members[1]);
	hf_sharing_import_deferred(&n->flows->sharing, NOW);
	hf_sharing_tables_changed(&n->flows->sharing);
}

/* These two replace forwarding.c, which also needs routes. */
struct hf_forwarding {
	struct hf_pools *pools;
};

void hf_forwarding_on_sweep_done(struct hf_forwarding *f, const uint32_t *pin_counts,
				 struct hf_ms sweep_start, struct hf_ms now)
{
	(void)pin_counts;
	(void)sweep_start;
	hf_pools_expire_change_flags(f->pools, now);
}

static void write_member_states(struct node *n, uint16_t id)
{
	const struct hf_memberships *m = &n->pools->memberships;
	const struct hf_membership *of = hf_memberships_first(m, id);
	struct hf_backend *entry = &n->maps.backends[id];

	if (of)
		entry->member_state = HF_IN_POOL_REMOVED;
	for (; of; of = hf_memberships_next(m, of))
		entry->member_state = MIN(entry->member_state, hf_membership_dataplane_state(of));
	entry->has_per_pool_state =
		hf_memberships_has_state_other_than(m, id, entry->member_state) ||
		hf_pools_flags_release(n->pools, id);
	for (uint16_t pool = 0; pool < POOLS; pool++) {
		of = hf_memberships_find(m, pool, id);
		n->maps.member_state[pool][id] =
			of ? hf_pools_member_entry(n->pools, of) : entry->member_state;
	}
}

static void write_backend(struct node *n, uint16_t id)
{
	const struct hf_prefix source = { { .family = 4, .word = { n->maps.address } }, 32 };
	const struct hf_agent_state *h = &n->homes->agents.by_backend[id];
	struct hf_backend_info *record = &n->backends->info[id];
	const uint16_t b = backend_of_id(n, id);

	record->lbhost = (struct hf_lbhost_flags){ h->visible_services,
						   h->return_support,
						   h->sends_lists,
						   h->has_hidden_sockets,
						   false,
						   h->has_stopped,
						   h->is_unreachable };
	n->maps.visible_before[id] = hf_agent_ever_visible_services(h);
	n->maps.backends[id] = hf_backend_entry(record, &source, has_route(n, b) ? b : 0);
	write_member_states(n, id);
	if (w.turn % SECONDS(1) == host_of_node(n) % SECONDS(1)) /* each node decides for itself */
		n->maps.penalty[id].share = w.backend[b].share;
}

static void learn_from_board(struct node *n)
{
	const struct hf_kv_access access = access_board(n);

	if (hf_pools_learn_backend_drains(n->pools, n->backends, &access))
		connect_to_syncd(n);
	hf_pools_read_udp_slots(n->pools, &access);
}

static void share_on_board(struct node *n)
{
	const struct hf_kv_access access = access_board(n);

	hf_pools_publish_udp_slots(n->pools, &access);
	hf_pools_read_udp_slots(n->pools, &access);
	hf_pools_publish_drains(n->pools, &access);
	hf_pools_withdraw_drains(n->pools, &access);
	if (w.turn - n->agent_started < SECONDS(15))
		learn_from_board(n);
}

static void spread_backends(struct node *n)
{
	const struct hf_kv_access access = access_board(n);
	struct hf_flows *flows = n->flows;

	hf_pools_repeat_hints(n->pools, is_cut_off(n), NOW);
	if (hf_pools_publish_new_backends(n->pools, is_cut_off(n), &access))
		apply_config(n);
	if (w.turn % 4)
		return;
	hf_pools_publish_all_backends(n->pools, &access);
	if (hf_pools_learn_remote_backends(n->pools, n->backends, n->node_config->timeouts.drain_ms,
					   &access))
		hf_sharing_import_deferred(&flows->sharing, NOW);
}

static void follow_ids(struct node *n)
{
	struct hf_all_homes *settled = n->homes;
	struct hf_flows *flows = n->flows;

	for (; n->backend_end < n->backends->id_end; n->backend_end++) {
		const uint16_t id = n->backend_end;

		hf_agents_reset(&settled->agents, id, settled->agents.by_backend[id].return_support,
				NOW);
		if (hf_backends_get(n->backends, id)->lbhost.is_unresponsive)
			hf_agents_set_unreachable(&settled->agents, id);
		n->fetch[id] = (struct fetch){ .listing = { settled, &flows->sharing,
							    .sweeper = &flows->sweeper } };
	}
}

static void forget_comparisons(struct hf_pools *p)
{
	for (struct installed_pool *pool = p->pool; pool < p->pool + POOLS; pool++) {
		pool->digest = pool->reported_table_digest = pool->reported_home_digest = 0;
		pool->disagreement = (struct hf_disagreement){ .since = HF_MS(0) };
	}
	memset(&p->table_comparison, 0, sizeof(p->table_comparison));
	memset(&p->home_comparison, 0, sizeof(p->home_comparison));
	p->has_any_pool_agreed = false;
}

/* It takes over the tables, and forgets all else. */
void start_agent(struct node *n)
{
	struct hf_all_homes *settled = n->homes;
	const struct hf_flows_deps needs = {
		.dataplane = &n->dataplane,
		.forwarding = n->forwarding,
		.pools = n->pools,
		.homes = n->homes,
		.backends = n->backends,
		.sync = &n->sync,
	};
	struct hf_flows *flows = calloc(1, sizeof(*flows));

	must(flows, "there is memory");
	free(n->flows);
	n->flows = flows;
	n->agent_started = w.turn;
	n->is_agent_stopped = false;
	n->backend_end = 1;
	n->maps.rings = &n->dataplane.rings;
	forget_comparisons(n->pools);
	n->pools->hints = (struct hf_change_hints){ .send = carry_change_hint, .context = n };
	load_config(n);
	hf_flows_init(flows, &needs, n->node_config);
	if (w.has_long_cycles)
		flows->sweeper.visits_per_pass = 1;
	hf_mark_all_pin_ranges(&n->maps.ranges);
	hf_deferral_mark_all(&n->maps.deferral_state);
	n->maps.deferral_state.is_on = true;
	n->pools->has_many_udp_pins = false;
	settled->agents.idle_timeout = HF_MS(n->node_config->timeouts.tcp_established_ms);
	apply_config(n);
	follow_ids(n);
	learn_from_board(n);
	connect_to_syncd(n);
}

void stop_agent(struct node *n, int64_t turns)
{
	n->is_agent_stopped = true;
	n->agent_returns = w.turn + turns;
	n->maps.rings = NULL;
}

static void set_state(struct node *n, enum node_state state)
{
	n->state = state;
	n->since = w.turn;
}

static void start_machine(struct node *n)
{
	n->maps.address = ADDRESS_OF(host_of_node(n));
	for (int id = 0; id < BACKENDS; id++)
		n->maps.penalty[id].share = NO_PENALTY;
	n->maps.is_backend = own_backend(n);
	n->dataplane = (struct hf_dataplane){ .flows = n->maps.buckets,
					      .export_states = n->marks,
					      .sharing_counters = n->counters,
					      .buckets = BUCKETS,
					      .pool_modes = n->maps.modes,
					      .client_tags = n->maps.client_tags,
					      .pin_ranges = &n->maps.ranges,
					      .deferral = &n->maps.deferral_state,
					      .unreconciled_backends = n->maps.unreconciled,
					      .returning_backends = &n->maps.askable_backends,
					      .do_tables_differ = n->maps.have_peers_other_tables,
					      .has_failed_over = n->maps.has_failed_over };
	n->backends = hf_backends_new();
	n->forwarding = calloc(1, sizeof(*n->forwarding));
	n->homes = hf_all_homes_new();
	n->pools = n->homes ? hf_pools_new(&n->dataplane, n->backends, n->homes) : NULL;
	if (!n->board || !n->backends || !n->forwarding || !n->pools)
		abort();
	n->forwarding->pools = n->pools;
	set_state(n, NODE_UP);
	start_agent(n);
}

/* A new machine, which has nothing but the present configuration. */
void boot_node(struct node *n)
{
	hf_kv_store_free(n->board);
	memset(n, 0, sizeof(*n));
	n->board = hf_kv_store_new(1);
	start_machine(n);
}

void boot_node_alone(struct node *n, int64_t turns)
{
	struct hf_kv_store *board = n->board;
	const uint32_t members[POOLS] = { n->members[0], n->members[1] };

	memset(n, 0, sizeof(*n));
	n->board = board;
	memcpy(n->members, members, sizeof(members));
	n->alone_until = w.turn + turns;
	n->was_alone = true;
	start_machine(n);
}

void join_cluster(struct node *n)
{
	n->alone_until = 0;
	n->agent_started = w.turn;
	set_state(n, NODE_UP);
	connect_to_syncd(n);
}

void drain_node(struct node *n)
{
	set_state(n, NODE_DRAINING);
}

void power_off(struct node *n)
{
	if (n->state == NODE_OFF)
		return;
	hf_pools_delete(n->pools);
	hf_all_homes_delete(n->homes);
	hf_backends_delete(n->backends);
	hf_config_free(n->node_config);
	free(n->forwarding);
	free(n->flows);
	n->lost_routes = 0;
	set_state(n, NODE_OFF);
	if (own_backend(n))
		reboot_backend(own_backend(n));
}

static void move_homes(struct node *n)
{
	static uint64_t ids[HF_MAX_PEERS];
	const struct hf_kv_access access = access_board(n);
	const uint64_t tables = n->tables[AGO(0)];
	struct hf_other_nodes others = { ids, 0, !w.has_node_without_lbnode, HF_TABLES_AGREE, 0 };
	uint64_t homes = n->told[AGO(GOSSIP)];

	for (const struct node *other = w.nodes; other < w.nodes + w.node_count; other++) {
		if (other == n || n->alone_until || other->alone_until ||
		    (other->state == NODE_OFF && w.turn - other->since > GOSSIP))
			continue;
		ids[others.count++] = host_of_node(other);
		if (other->tables[AGO(GOSSIP)] != tables)
			others.agreement = HF_TABLES_DIFFER;
		if (other->told[AGO(GOSSIP)] != homes)
			homes = 0;
	}
	others.homes_digest = tables ^ homes;
	n->sync.status.can_compare_pools = others.can_compare_pools;
	n->told[AGO(0)] = tables ^ hf_pools_update_homes(n->pools, &others, &access);
}

static bool is_unmarked(const struct node *n, uint64_t flow_hash)
{
	return !n->maps.deferral_state.mark[hf_pin_range(flow_hash)];
}

/* The invariant of lbnode/bpf/maps/deferral.h. Only the first pool has UDP flows. */
static void check_deferral(const struct node *n)
{
	if (!n->maps.deferral_state.is_on || !n->pools->pool[0].can_defer_pins)
		return;
	for (uint32_t i = 0; i < BUCKETS * HF_BUCKET_PINS; i++) {
		const uint64_t pin = n->maps.buckets[i / HF_BUCKET_PINS].pin[i % HF_BUCKET_PINS];
		uint64_t flow_hash;
		const struct hf_slot *slot;

		if (hf_pin_state(pin) != HF_PIN_UDP && hf_pin_state(pin) != HF_PIN_UDP_NEW)
			continue;
		flow_hash = hf_pin_flow_hash(pin, i / HF_BUCKET_PINS, BUCKETS);
		slot = hf_pools_slot(n->pools, 0, hf_slot_hash(flow_hash));
		must(!is_unmarked(n, flow_hash) ||
			     (hf_pin_backend(pin) == slot->backend && !slot->flags),
		     "the range of a UDP exception or a flagged slot is marked");
	}
}

void run_node(struct node *n)
{
	n->tables[AGO(0)] = n->is_agent_stopped ? 0 : n->tables[AGO(1)];
	change_state(n);
	if (has_agent(n))
		change_routes(n);
	if (n->lost_routes || n->is_agent_stopped ||
	    (n->state == NODE_OFF && w.turn - n->since <= GOSSIP))
		w.last_outage = w.turn;
	if (!has_agent(n))
		return;
	n->maps.agent_seen = NOW;
	if (n->tables[AGO(0)] != digest_tables(wanted_members(n, 0), wanted_members(n, 1)) &&
	    !below(15)) {
		load_config(n);
		apply_config(n);
		check_deferral(n);
	}
	if (w.turn % 7 == 0)
		check_deferral(n);
	move_homes(n);
	spread_backends(n);
	if (w.way != BY_HASH && hf_flows_tick(n->flows))
		share_on_board(n);
	follow_ids(n);
	for (uint32_t id = 1; id < n->backends->id_end; id++) {
		if (w.way != BY_HASH)
			ask_backend(n, id);
		write_backend(n, id);
	}
}
