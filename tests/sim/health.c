// SPDX-License-Identifier: BSD-2-Clause
/*
 * Verdicts in a simulated cluster: on each node syncd's core and health's, as they are, with a
 * lossy network between them, nodes that crash, partitions, nodes that see neither backends nor the
 * others, backends that die and return, and one node whose probes get lost.
 *
 *	sim_health --seeds A-B --nodes N [--minutes VIRTUAL]
 *
 * What must hold: whatever the bad node thinks, no backend that lives is called dead, but while,
 * and just after, the cluster is in parts; all nodes follow the truth soon after it has changed;
 * and no two differ, in verdicts or in reported weights, for longer than a round of gossip. Nodes
 *that are cut off, and return, change nothing for the others.
 */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/identity.h"
#include "lbnode/health/core/health.h"
#include "tests/health_node.h"
#include "tests/sim/seeds.h"
#include "tests/sim/sim.h"

#define BACKENDS 12
#define TICK	 HF_MILLISECONDS(5)
#define INTERVAL 1000
#define TIMEOUT	 300
#define FALL	 3
#define RISE	 2
/* From a change of the truth until all must know, in calm; and while all may differ. */
#define KNOWN_AFTER HF_MILLISECONDS(INTERVAL *FALL + 500)
#define DIFFER_MOST HF_MILLISECONDS(500)
/* After a partition, crash or join: members must agree first. A node whose seeds are down waits
 * longer than this for them (join_timeout), and its checks begin again when it has joined. */
#define SETTLED_AFTER hf_time_after(HF_SECONDS(3), KNOWN_AFTER)

struct pending {
	int64_t at; /* ms; 0: none */
	bool good;
};

struct checker {
	struct sim_node *node;
	uint32_t life;
	struct hf_health *health;
	struct pending pending[BACKENDS];
	bool news;
	bool is_cut_off; /* no probe is answered */
	uint64_t nodes[SIM_NODES_MAX];
	uint32_t node_count;
};

static struct {
	struct sim *sim;
	struct checker checkers[SIM_NODES_MAX];
	bool alive[BACKENDS];
	struct hf_us changed[BACKENDS]; /* the truth */
	uint32_t bad;			/* whose probes get lost */
	double bad_loss;
	struct hf_us disturbed; /* when nodes were last at fault; HF_NEVER: they are in parts */
	struct hf_us joining;	/* when a node last waited for its seeds */
	bool spared; /* nodes are cut off, or were a moment ago: the others must not notice */
	struct hf_us differ[BACKENDS]; /* since when nodes differ; HF_NEVER: they don't */
	uint64_t flips;
} world;

static struct hf_config_pool pool = {
	.name = "pool",
	.panic_threshold = 100,
	.check = { .type = HF_CONFIG_CHECK_TCP,
		   .interval_ms = INTERVAL,
		   .timeout_ms = TIMEOUT,
		   .fall = FALL,
		   .rise = RISE,
		   .reads_weight = true },
};
static const struct hf_config config = { .pools = &pool, .pool_count = 1 };
static struct hf_pool_member backends[BACKENDS];
static struct hf_pool_members in_pool = { &pool, backends, .count = BACKENDS };
static const struct hf_all_members all_members = { &config, &in_pool };

static int64_t ms(void)
{
	return hf_us_to_ms(world.sim->now).ms;
}

static uint32_t backend_of(const struct checker *c, uint32_t target)
{
	return hf_health_target(c->health, target)->member - backends;
}

static uint32_t start_probe(void *context, uint32_t target)
{
	struct checker *c = context;
	uint32_t backend = backend_of(c, target);
	bool lost = c->node->index == world.bad && sim_chance(world.sim) < world.bad_loss;

	if (lost || c->is_cut_off || !world.alive[backend])
		return true; /* no answer will come */
	c->pending[target] =
		(struct pending){ ms() + 1 + hf_random_below(&world.sim->random, 20), true };
	return true;
}

static struct hf_probe_progress give_up(void *context, uint32_t target)
{
	((struct checker *)context)->pending[target].at = 0;
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void post(void *context, const struct hf_kv_entry *notice)
{
	struct checker *c = context;

	hf_sync_publish(c->node->sync, notice, 1, sim_local(c->node, world.sim->now));
	sim_schedule(c->node);
}

static void changed(void *context)
{
	(void)context;
}

static void note(struct sim_node *node, const struct hf_kv_entry *notice)
{
	(void)notice;
	world.checkers[node->index].news = true;
}

static void begin(struct checker *c)
{
	static const struct node_callbacks output = { start_probe, give_up, post, changed };

	health_node_delete(c->health);
	memset(c->pending, 0, sizeof(c->pending));
	c->health = health_node_new(&output, c, hf_random_next(&world.sim->random),
				    HF_STAMP(1000000), HF_MS(ms()));
	if (!c->health)
		abort();
	hf_health_configure(c->health, &all_members, HF_MS(ms()));
	hf_health_set_syncd_connected(c->health, true, HF_MS(ms()));
	c->life = c->node->life;
	c->node_count = 0;
	c->news = true;
}

/* As syncd tells lbnode: those that serve. */
static void follow_members(struct checker *c)
{
	const struct hf_members *members = hf_sync_members(c->node->sync);
	uint64_t nodes[SIM_NODES_MAX];
	uint32_t count = 0;

	for (uint32_t i = 0; i < members->count; i++)
		if (hf_member_is_live(members->all[i]) && members->all[i]->facts.ready)
			nodes[count++] = members->all[i]->identity.id;
	hf_shared_set_clock(shared_of(c->health),
			    hf_sync_clock(c->node->sync, sim_local(c->node, world.sim->now)),
			    HF_MS(ms()));
	if (count == c->node_count && memcmp(nodes, c->nodes, count * sizeof(nodes[0])) == 0)
		return;
	memcpy(c->nodes, nodes, count * sizeof(nodes[0]));
	c->node_count = count;
	health_node_set_nodes(c->health, hf_sync_self(c->node->sync)->identity.id, nodes, count,
			      HF_MS(ms()));
}

/* A copy: what health makes of a notice is posted while they are read. */
struct copy {
	struct hf_kv_entry notice;
	uint8_t key[HF_KV_KEY_MAX], body[HF_KV_BODY_MAX];
};

static void copy_notice(struct copy *to, const struct hf_kv_entry *from)
{
	to->notice = *from;
	memcpy(to->key, from->key, from->key_length);
	memcpy(to->body, from->body, from->body_length);
	to->notice.key = to->key;
	to->notice.body = to->body;
}

static void follow_board(struct checker *c)
{
	const struct hf_kv_store *board = hf_sync_board(c->node->sync);
	static struct copy copies[256];
	const struct hf_kv_entry *notice;
	uint64_t cursor = 0;
	uint32_t count = 0;

	if (!c->news)
		return;
	c->news = false;
	while (count < 256 && (notice = hf_kv_next(board, &cursor)))
		copy_notice(&copies[count++], notice);
	for (uint32_t i = 0; i < count; i++)
		hf_shared_merge(shared_of(c->health), &copies[i].notice, 1, HF_MS(ms()));
}

/* Each answer reports another. */
static struct hf_reported_weight any_weight(void)
{
	return (struct hf_reported_weight){ true, hf_random_below(&world.sim->random, 100) };
}

static void tick(struct checker *c)
{
	if (c->node->condition != SIM_UP)
		return;
	if (!c->health || c->life != c->node->life)
		begin(c);
	if (c->node->sync->joiner.readiness == HF_JOINING)
		world.joining = world.sim->now;
	follow_members(c);
	follow_board(c);
	for (uint32_t t = 0; t < BACKENDS; t++) {
		if (!c->pending[t].at || ms() < c->pending[t].at)
			continue;
		c->pending[t].at = 0;
		hf_health_on_reported_weight(c->health, t, any_weight(), HF_MS(ms()));
		hf_health_on_probe_result(c->health, t, true, NULL, HF_MS(ms()));
	}
	if (ms() >= hf_health_deadline(c->health).ms)
		hf_health_tick(c->health, HF_MS(ms()));
}

static bool is_up_at(const struct checker *c, uint32_t backend)
{
	uint64_t key = hf_health_key(pool.name, backends[backend].identity);
	struct hf_verdict v = hf_verdict_read(store_of(c->health), key);

	return hf_verdict_is_up(&v);
}

static bool weights_agree(uint32_t backend)
{
	const uint64_t key = hf_health_key(pool.name, backends[backend].identity);
	uint32_t least = UINT32_MAX, most = 0, weight;

	for (const struct checker *c = world.checkers; c < world.checkers + world.sim->count; c++) {
		if (c->node->condition != SIM_UP || !c->health)
			continue;
		weight = hf_reported_weight_read(store_of(c->health), key).value;
		least = weight < least ? weight : least;
		most = weight > most ? weight : most;
	}
	return least >= most;
}

/* Those that are not cut off go by what they have seen. */
static void check_spared(uint32_t b)
{
	struct sim *sim = world.sim;

	for (uint32_t i = 0; i < sim->count; i++) {
		const struct checker *c = &world.checkers[i];

		if (c->node->condition == SIM_UP && c->health && !c->is_cut_off &&
		    is_up_at(c, b) != world.alive[b])
			sim_break(sim, "backend %u %s, and node %u was told otherwise", b,
				  world.alive[b] ? "lives" : "is dead", i);
	}
}

static void check_backend(uint32_t b)
{
	struct sim *sim = world.sim;
	bool calm = world.disturbed.us != HF_NEVER &&
		    sim->now.us - world.disturbed.us > SETTLED_AFTER.us &&
		    sim->now.us - world.joining.us > KNOWN_AFTER.us;
	uint32_t up = 0, down = 0;

	for (uint32_t i = 0; i < sim->count; i++) {
		const struct checker *c = &world.checkers[i];

		if (c->node->condition != SIM_UP || !c->health)
			continue;
		if (is_up_at(c, b))
			up++;
		else
			down++;
	}
	if (((!up || !down) && weights_agree(b)) || !calm)
		world.differ[b].us = HF_NEVER;
	else if (world.differ[b].us == HF_NEVER)
		world.differ[b] = sim->now;
	if (world.differ[b].us != HF_NEVER && sim->now.us - world.differ[b].us > DIFFER_MOST.us)
		sim_break(sim, "nodes differ on backend %u for too long", b);
	if (!calm || sim->now.us - world.changed[b].us <= KNOWN_AFTER.us)
		return;
	if (world.alive[b] && down)
		sim_break(sim, "backend %u lives, and %u nodes think it is dead", b, down);
	if (!world.alive[b] && up)
		sim_break(sim, "backend %u is dead, and %u nodes think it lives", b, up);
}

static void run(struct hf_us until)
{
	struct sim *sim = world.sim;

	while (sim->now.us < until.us && !sim->broken[0]) {
		sim_run_for(sim, TICK);
		for (uint32_t i = 0; i < sim->count; i++)
			tick(&world.checkers[i]);
		for (uint32_t b = 0; b < BACKENDS; b++) {
			check_backend(b);
			if (world.spared)
				check_spared(b);
		}
	}
}

/* Some nodes, the bad one among them, but not all. */
static void cut_off_nodes(void)
{
	struct sim *sim = world.sim;
	uint32_t stays = hf_random_below(&sim->random, sim->count);

	if (stays == world.bad || sim->nodes[stays].condition != SIM_UP)
		return;
	world.bad_loss = sim->network.loss = 0;
	run(hf_time_after(sim->now, hf_time_after(SETTLED_AFTER, SETTLED_AFTER)));
	for (uint32_t i = 0; i < sim->count; i++) {
		world.checkers[i].is_cut_off =
			i != stays && (i == world.bad || hf_random_below(&sim->random, 2));
		sim->nodes[i].group = world.checkers[i].is_cut_off;
	}
	sim_note(sim, "nodes are cut off, node %u is not", stays);
	world.spared = true;
	world.disturbed.us = HF_NEVER;
	run(hf_time_after(sim->now, sim_between(sim, HF_SECONDS(1), HF_SECONDS(15))));
	sim_heal(sim);
	sim_note(sim, "they return");
	for (uint32_t i = 0; i < sim->count; i++)
		world.checkers[i].is_cut_off = false;
	world.disturbed = sim->now;
	run(hf_time_after(sim->now, SETTLED_AFTER));
	world.spared = false;
}

/* Two nodes that disagree make a tie, and then even a wrong verdict stays. */
static bool can_outvote_bad(void)
{
	return sim_count_up(world.sim) > 2;
}

static void one_fault(void)
{
	struct sim *sim = world.sim;
	uint32_t node = hf_random_below(&sim->random, sim->count);
	uint32_t b = hf_random_below(&sim->random, BACKENDS);

	switch (hf_random_below(&sim->random, 9)) {
	case 0:
		if (sim_count_up(sim) > 1)
			sim_crash(sim, node, true);
		if (!can_outvote_bad())
			world.bad_loss = 0;
		world.disturbed = sim->now;
		return;
	case 1:
		sim_start(sim, node);
		world.disturbed = sim->now;
		return;
	case 2:
		for (uint32_t i = 0; i < sim->count; i++)
			sim->nodes[i].group = hf_random_below(&sim->random, 2);
		world.disturbed.us = HF_NEVER;
		run(hf_time_after(sim->now, sim_between(sim, HF_SECONDS(1), HF_SECONDS(8))));
		sim_heal(sim);
		world.disturbed = sim->now;
		return;
	case 3:
		sim->network.loss = 0.2 * sim_chance(sim);
		return;
	case 4:
		cut_off_nodes();
		return;
	default:
		world.alive[b] = !world.alive[b];
		world.changed[b] = sim->now;
		world.flips++;
		sim_note(sim, "backend %u %s", b, world.alive[b] ? "lives" : "is dead");
	}
}

static void simulate(unsigned long seed, uint32_t nodes, double minutes)
{
	struct sim *sim = sim_new(seed, nodes);

	memset(&world, 0, sizeof(world));
	world.sim = sim;
	sim->on_notice = note;
	for (uint32_t i = 0; i < nodes; i++) {
		world.checkers[i].node = &sim->nodes[i];
		sim_start(sim, i);
	}
	for (uint32_t b = 0; b < BACKENDS; b++) {
		world.alive[b] = true;
		world.differ[b].us = HF_NEVER;
	}
	/* One node can't decide alone among three; of two it makes a tie. */
	world.bad = nodes > 2 ? hf_random_below(&sim->random, nodes) : nodes;
	while (sim->now.us < (int64_t)(minutes * 60e6) && !sim->broken[0]) {
		world.bad_loss = can_outvote_bad() ? sim_chance(sim) : 0;
		one_fault();
		run(hf_time_after(sim->now,
				  sim_between(sim, HF_MILLISECONDS(100), HF_SECONDS(10))));
	}
	printf("seed %lu: %u nodes, %.0f s, %lu deaths and returns of backends: %s%s\n", seed,
	       nodes, sim->now.us / 1e6, (unsigned long)world.flips,
	       sim->broken[0] ? "BROKEN: " : "good", sim->broken);
	for (uint32_t i = 0; i < nodes; i++)
		health_node_delete(world.checkers[i].health);
}

static void make_backends(void)
{
	for (uint32_t b = 0; b < BACKENDS; b++) {
		struct hf_pool_member *m = &backends[b];

		snprintf(m->name, sizeof(m->name), "be%u", b);
		m->weight = 100;
		m->address = (struct hf_address){ .word = { b + 1 }, .family = 4 };
		m->identity = hf_backend_identity(&m->address, HF_CONFIG_IPIP, 0);
	}
}

int main(int argc, char **argv)
{
	struct sim_seeds seeds = { 1, 10, 5, 5 };
	bool broken = false;

	argp_err_exit_status = 2;
	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &seeds);
	if (sodium_init() < 0)
		return 2;
	make_backends();
	for (unsigned long seed = seeds.first; seed <= seeds.last; seed++) {
		simulate(seed, seeds.nodes, seeds.minutes);
		broken |= world.sim->broken[0];
		sim_delete(world.sim);
	}
	return broken;
}
