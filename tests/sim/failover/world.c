// SPDX-License-Identifier: BSD-2-Clause
#include "tests/sim/failover/world.h"

#include <stdlib.h>

#include "tests/health_node.h"

struct world world;
const struct hf_address vip = { { 100 }, 4 }, router = { { 101 }, 4 };

uint32_t draw(uint32_t below)
{
	return hf_random_below(&world.sim->random, below);
}

struct hf_ms now_ms(void)
{
	return HF_MS(1000000 + hf_us_to_ms(world.sim->now).ms);
}

static bool reaches(const struct host *from, const struct host *to)
{
	return !from->is_mute && !to->is_deaf && !to->is_frozen &&
	       from->is_on_island == to->is_on_island;
}

bool can_talk(const struct host *a, const struct host *b)
{
	return reaches(a, b) && reaches(b, a);
}

bool is_connected(const struct host *host)
{
	return reaches(host, host);
}

void rewire(void)
{
	EACH_NODE (n) {
		EACH_NODE (to)
			sim_cut(world.sim, n->gossip->index, to->gossip->index,
				n != to && !reaches(n->host, to->host));
		if (n->host->is_frozen)
			sim_pause(world.sim, n->gossip->index);
		else
			sim_resume(world.sim, n->gossip->index);
	}
}

void send_frame(void *node, enum hf_neighbour_kind kind, const struct hf_l2_addr *hop)
{
	struct node *from = node;

	(void)hop;
	if (kind == HF_NEIGHBOUR_CLAIM && !from->host->is_mute && !from->host->is_on_island)
		world.gets_clients = from;
	EACH_NODE (to) {
		if (to == from || !reaches(from->host, to->host))
			continue;
		if (kind != HF_NEIGHBOUR_CLAIM && to->steady.addrs[0].is_held &&
		    reaches(to->host, from->host))
			node_receive(from, to, HF_NEIGHBOUR_CLAIM, true);
		node_receive(to, from, kind, false);
	}
}

void ask_host(void *node, uint32_t ifindex, const struct hf_address *neighbour)
{
	static const uint8_t mac[6] = { 2, 0xff };
	struct node *n = node;

	if (!is_connected(n->host) ||
	    (world.is_router_dead && hf_address_equal(neighbour, &router)))
		return;
	node_receive(n, NULL, HF_NEIGHBOUR_OTHER, true);
	hf_rx_check_on_host_seen(&n->steady.rx_check, ifindex, neighbour, mac, now_ms());
}

void call_all_hosts(void *node, uint32_t ifindex)
{
	static const struct hf_address client = { { 102 }, 4 };

	ask_host(node, ifindex, &client);
}

void run_for(uint32_t ms)
{
	for (uint32_t passed = 0; passed < ms && !world.sim->broken[0]; passed += TICK_MS) {
		sim_run_for(world.sim, HF_MILLISECONDS(TICK_MS));
		EACH_NODE (n)
			if (!n->host->is_frozen)
				node_tick(n);
		judge_moment();
	}
}

static void draw_pool(bool are_nodes_servers)
{
	struct hf_config_pool *pool = &world.pool;

	pool->panic_threshold = 100;
	pool->on_down = HF_CONFIG_ON_DOWN_RESET;
	pool->has_one_active = draw(3);
	pool->fails_closed = draw(2);
	pool->failover_delay_ms = draw(3) ? 3000 : 9000;
	pool->check.type = HF_CONFIG_CHECK_TCP;
	pool->check.interval_ms = 1000 * (1 + draw(5));
	pool->check.timeout_ms = 500 * (1 + draw(2));
	pool->check.fall = 1 + draw(3);
	pool->check.rise = 1 + draw(2);
	if (are_nodes_servers && draw(2))
		pool->check.through = HF_CONFIG_THROUGH_LOCAL;
	sim_note(world.sim, "%s active, servers are%s nodes; %scheck each %u ms, fall %u, delay %u",
		 pool->has_one_active ? "one" : "all", are_nodes_servers ? "" : " not",
		 pool->check.through == HF_CONFIG_THROUGH_LOCAL ? "local " : "",
		 pool->check.interval_ms, pool->check.fall, pool->failover_delay_ms);
}

static uint32_t first_address(void)
{
	return 1 + (world.server - world.host);
}

uint32_t server_of(const struct hf_pool_member *member)
{
	return member->address.word[0] - first_address();
}

/* Each bit of `variant` stands for one difference from the first file. */
static void write_file(struct file *f, uint32_t variant)
{
	static const char *const names[2][SERVERS] = { { "db0", "db1" }, { "sql0", "sql1" } };

	hf_all_members_delete(f->members);
	f->config = (struct hf_config){
		.services = &f->service, .service_count = 1, .pools = &f->pool, .pool_count = 1
	};
	f->pool = world.pool;
	f->pool.name = variant & 1 ? "orders" : "db";
	f->pool.encapsulation = variant & 2 ? HF_CONFIG_GUE : HF_CONFIG_IPIP;
	f->pool.backends = f->backends;
	f->pool.backend_count = SERVERS;
	for (uint32_t i = 0; i < SERVERS; i++)
		f->backends[variant & 4 ? SERVERS - 1 - i : i] = (struct hf_config_backend){
			.name = names[!!(variant & 8)][i],
			.address = { { first_address() + i }, 4 },
			.weight = 100,
			.encapsulation = HF_CONFIG_AS_POOL,
		};
	f->members = hf_all_members_new(&f->config, NULL, NULL);
}

const struct file *draw_edit(void)
{
	struct file *unused = &world.files[world.node[0].file == &world.files[0]];

	write_file(unused, draw(16));
	return unused;
}

static void draw_servers(void)
{
	const bool are_nodes = world.sim->count >= SERVERS && draw(3);

	draw_pool(are_nodes);
	world.server = world.host + (are_nodes ? 0 : world.sim->count);
	write_file(&world.files[0], 0);
}

static void note_notice(struct sim_node *gossip, const struct hf_kv_entry *notice)
{
	(void)notice;
	world.node[gossip->index].has_news = true;
}

void world_begin(uint64_t seed, uint32_t nodes)
{
	world = (struct world){ .sim = sim_new(seed, nodes), .may_move_vip = true };
	world.sim->on_notice = note_notice;
	world.sim->trace = getenv("HF_TRACE") ? stdout : NULL;
	draw_servers();
	for (uint32_t i = 0; i < nodes; i++) {
		world.host[i] = (struct host){ .mac = { 2, i } };
		world.node[i].host = &world.host[i];
		world.node[i].gossip = &world.sim->nodes[i];
		node_boot(&world.node[i]);
	}
	run_for(20000);
}

void world_end(void)
{
	EACH_NODE (n) {
		health_node_delete(n->health);
		hf_speakers_free(&n->speakers);
	}
	hf_all_members_delete(world.files[0].members);
	hf_all_members_delete(world.files[1].members);
	sim_delete(world.sim);
}
