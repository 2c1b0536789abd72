// SPDX-License-Identifier: BSD-2-Clause
/* What lbnode does around its cores (lbnode/health/runner.c, l2_announcer.c and neighbours.c). */
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/core/lease.h"
#include "tests/health_node.h"
#include "tests/sim/failover/world.h"

#define SYN_AGAIN_MS 1000

static uint32_t server_of_target(const struct node *n, uint32_t target)
{
	return server_of(hf_health_target(n->health, target)->member);
}

static uint32_t start_probe(void *node, uint32_t target)
{
	((struct node *)node)->sends_probe_at[server_of_target(node, target)] = now_ms().ms;
	return 1;
}

static struct hf_probe_progress give_up_probe(void *node, uint32_t target)
{
	((struct node *)node)->sends_probe_at[server_of_target(node, target)] = 0;
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void post_to_syncd(void *node, const struct hf_kv_entry *notice)
{
	struct sim_node *gossip = ((struct node *)node)->gossip;

	hf_sync_publish(gossip->sync, notice, 1, sim_local(gossip, world.sim->now));
	sim_schedule(gossip);
}

static void note_change(void *node)
{
	((struct node *)node)->needs_plan = true;
}

static int hold_vip(void *node, const struct hf_l2_addr *hop, struct hf_ms life)
{
	const struct node *n = node;

	(void)life;
	if (hop->is_held)
		return 0;
	sim_note(world.sim, "%s takes the VIP", n->gossip->name);
	if (!world.may_move_vip)
		sim_break(world.sim, "%s takes the VIP from a healthy holder", n->gossip->name);
	return 0;
}

static void release_vip(void *node, const struct hf_l2_addr *hop)
{
	(void)hop;
	sim_note(world.sim, "%s releases the VIP", ((struct node *)node)->gossip->name);
}

void node_reload(struct node *n, const struct file *file)
{
	if (hf_health_configure(n->health, file->members, now_ms()) < 0)
		abort();
	n->file = file;
	n->needs_plan = true;
	for (uint32_t t = 0; t < SERVERS; t++)
		hf_health_set_own_host(n->health, t,
				       &world.server[server_of_target(n, t)] == n->host, now_ms());
}

void node_boot(struct node *n)
{
	static const struct node_callbacks checks = { start_probe, give_up_probe, post_to_syncd,
						      note_change };
	static const struct hf_l2_election_ops segment = { hold_vip, release_vip, send_frame };

	sim_start(world.sim, n->gossip->index);
	n->health = health_node_new(&checks, n, draw(UINT32_MAX), HF_STAMP(1000000), now_ms());
	if (!n->health)
		abort();
	hf_health_set_syncd_connected(n->health, true, now_ms());
	node_reload(n, &world.files[0]);

	hf_l2_election_init(&n->steady, &segment, n);
	n->steady.rx_check.send_probe = ask_host;
	n->steady.rx_check.ping_all_hosts = call_all_hosts;
	n->steady.rx_check.context = n;
	hf_l2_election_configure(&n->steady, &world.files[0].config.bgp.steady, &vip, 1,
				 HF_MS(10000), now_ms());
	hf_l2_election_set_interface(&n->steady, &n->steady.addrs[0], IFINDEX, now_ms());
	hf_rx_check_add_segment(&n->steady.rx_check, IFINDEX, &router);
}

static enum hf_presence presence_at(const struct node *n, const uint8_t mac[6])
{
	return hf_presences_find(&n->presences, &(struct hf_address){ { 1 + mac[1] }, 4 });
}

/* `from` is NULL for a host that is not a node. */
void node_receive(struct node *n, const struct node *from, enum hf_neighbour_kind kind,
		  bool is_answer)
{
	hf_rx_check_on_frame(&n->steady.rx_check, IFINDEX, now_ms());
	if (hf_health_needs_neighbour_probes(n->health))
		hf_health_on_neighbour_reply(n->health, now_ms());
	if (!from)
		return;
	if (kind == HF_NEIGHBOUR_CLAIM)
		hf_l2_election_set_presence(&n->steady.addrs[0], presence_at(n, from->host->mac),
					    now_ms());
	if (is_answer && presence_at(n, from->host->mac) == HF_PRESENCE_DEAD)
		hf_l2_election_on_stale_reply(&n->steady, IFINDEX, &vip, from->host->mac, now_ms());
	else
		hf_l2_election_on_frame(&n->steady, kind, IFINDEX, &vip, from->host->mac, now_ms());
}

static const struct hf_cluster_report *read_members(const struct node *n)
{
	const struct hf_members *members = hf_sync_members(n->gossip->sync);
	static struct hf_cluster_report news;

	news.self = n->gossip->id;
	news.node_count = members->count;
	for (uint32_t i = 0; i < members->count; i++) {
		const struct hf_member *m = members->all[i];

		news.node[i] = (struct hf_reported_node){
			.id = m->identity.id,
			.address = { { 1 + sim_find(world.sim, m->identity.id)->index }, 4 },
			.ready = m->state == HF_MEMBER_ALIVE,
			.gone = !hf_member_is_live(m),
			.is_recently_lost =
				hf_member_is_lost(m, sim_local(n->gossip, world.sim->now)),
			.can_announce = hf_member_may_own(m),
			.weight = 100,
		};
	}
	return &news;
}

static void follow_members(struct node *n)
{
	const struct hf_cluster_report *news = read_members(n);
	const uint32_t before = n->speakers.count;
	struct hf_l2_addr *hop = &n->steady.addrs[0];
	uint64_t ids[NODES_MOST];
	bool has_changed = false;

	hf_presences_update(&n->presences, news);
	hf_health_set_all_nodes_suspect(n->health, hf_presences_are_all_missing(&n->presences),
					now_ms());
	if (hf_lease_update_speakers(&n->speakers, news) < 0)
		abort();
	if (!hop->is_held && hop->claimed_at.ms)
		hf_l2_election_set_presence(hop, presence_at(n, hop->claimant_mac), now_ms());
	for (uint32_t i = 0; i < n->presences.count; i++) {
		const struct hf_node_presence *other = &n->presences.node[i];

		has_changed |= other->has_changed;
		if (other->has_changed)
			hf_health_on_node_presence(n->health, &other->address, other->presence,
						   now_ms());
	}
	for (uint32_t i = 0; i < n->speakers.count; i++)
		ids[i] = n->speakers.speaker[i].id;
	if (has_changed || n->speakers.count != before)
		health_node_set_nodes(n->health, news->self, ids, n->speakers.count, now_ms());
}

/* Health posts while it reads, so it gets a copy. */
static void follow_board(struct node *n)
{
	struct hf_kv_store *copy = hf_kv_store_new(1);
	const struct hf_kv_entry *notice;

	n->has_news = false;
	for (uint64_t at = 0; (notice = hf_kv_next(hf_sync_board(n->gossip->sync), &at));)
		hf_kv_put(copy, notice);
	for (uint64_t at = 0; (notice = hf_kv_next(copy, &at));)
		hf_shared_merge(shared_of(n->health), notice, 1, now_ms());
	hf_kv_store_free(copy);
}

static void send_probes(struct node *n)
{
	for (uint32_t t = 0; t < SERVERS; t++) {
		const struct host *server = &world.server[server_of_target(n, t)];
		int64_t *sends_at = &n->sends_probe_at[server - world.server];

		if (!*sends_at || now_ms().ms < *sends_at)
			continue;
		*sends_at += SYN_AGAIN_MS;
		if (server != n->host && !can_talk(server, n->host))
			continue;
		*sends_at = 0;
		hf_health_on_probe_result(n->health, t, true, NULL, now_ms());
	}
}

static void make_plan(struct node *n)
{
	struct hf_backend_status before[SERVERS], planned[SERVERS];

	n->needs_plan = false;
	memcpy(before, n->plan, sizeof(before));
	hf_health_compute_weights(n->health, n->file->members, 0, planned, now_ms());
	hf_health_update_preferred(n->health, &n->file->pool, planned, SERVERS, true, now_ms());
	if (world.node[0].file == world.node[world.sim->count - 1].file)
		hf_health_record_active(n->health, &n->file->pool, planned, SERVERS, now_ms());
	for (uint32_t i = 0; i < SERVERS; i++)
		n->plan[server_of(&planned[i].member)] = planned[i];
	n->steady.addrs[0].active_node = 0;
	for (uint32_t i = 0; i < SERVERS; i++) {
		const struct hf_backend_status *u = &n->plan[i];

		if (world.pool.has_one_active && u->weight && world.server == world.host)
			n->steady.addrs[0].active_node = world.node[i].gossip->id;
		if (!hf_backend_status_equal(u, &before[i]))
			sim_note(world.sim, "%s: db%u is %s%s%s, weight %u", n->gossip->name, i,
				 hf_usable_state_name(u->state),
				 u->is_local_verdict ? ", doubted" : "",
				 u->resets_connections ? ", reset" : "", u->weight);
	}
}

void node_tick(struct node *n)
{
	const bool is_server = n->host >= world.server && n->host < world.server + SERVERS;

	if (now_ms().ms >= hf_health_deadline(n->health).ms)
		hf_health_tick(n->health, now_ms());
	hf_shared_set_clock(shared_of(n->health),
			    hf_sync_clock(n->gossip->sync, sim_local(n->gossip, world.sim->now)),
			    now_ms());
	if (world.gets_clients == n && !n->host->is_deaf)
		hf_health_on_client_traffic(n->health, is_server, now_ms());
	follow_members(n);
	if (n->has_news)
		follow_board(n);
	send_probes(n);
	if (hf_health_needs_neighbour_probes(n->health))
		hf_rx_check_probe(&n->steady.rx_check, IFINDEX, now_ms());
	if (n->needs_plan)
		make_plan(n);
	hf_l2_election_assign_roles(&n->steady, &n->speakers, true, now_ms());
	hf_l2_election_tick(&n->steady, now_ms());
}
