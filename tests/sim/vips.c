// SPDX-License-Identifier: BSD-2-Clause
/*
 * VIPs on some nodes (bgp.vip_nodes) in a simulated cluster: on each node syncd's core and lbbgp's,
 * as they are. Nodes die and return, the network loses datagrams or falls in two, operators drain
 * VIPs on single nodes, and roll out configurations node by node.
 *
 *	sim_vips --seeds A-B --nodes N [--wanted K] [--minutes VIRTUAL] [--deaths]
 *
 * What must hold in each part of the network: once all nodes know who lives, a VIP is announced by
 * K of them, or by as many as there are that can; and in calm by K, not more.
 */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "bgp/core/announce.h"
#include "bgp/core/cover.h"
#include "bgp/core/vip_sets.h"
#include "tests/sim/seeds.h"
#include "tests/sim/sim.h"

#define VIPS  24
#define TICK  HF_MILLISECONDS(20)
#define DRAIN 2000

/* A VIP may have too few announcers until all know which nodes live, and for a moment more. That a
 * node does not know the VIP shows only by its configuration. */
#define MOMENT	   HF_MILLISECONDS(100)
#define TOLD_APART hf_time_after(MOMENT, HF_MILLISECONDS(HF_VIP_SETS_GRACE.ms))
#define GROUPS	   2 /* parts of the network */
/* Members agree again, and nodes that are not needed any more have withdrawn. */
#define CALM_AFTER HF_MILLISECONDS(15000 + HF_MOVE_GRACE.ms + DRAIN)

/* A node's lbbgp. */
struct speaker {
	struct sim_node *node;
	uint32_t life;
	uint64_t config;
	bool drained[VIPS];
	struct hf_announcer announcer;
	struct hf_vip_sets sets;
	struct hf_speakers known;
};

static struct {
	struct sim *sim;
	struct speaker speakers[SIM_NODES_MAX];
	uint32_t wanted;
	struct hf_us short_since[VIPS][GROUPS]; /* HF_NEVER: enough nodes announce it */
	struct hf_us agreed_since[GROUPS]; /* all know which nodes live; HF_NEVER: some don't */
	struct hf_us longest;		   /* that a VIP had too few announcers */
	struct hf_us disturbed; /* when nodes were last at fault; HF_NEVER: they are in parts */
	uint64_t deaths, begun;
	uint64_t config;	  /* the latest */
	bool is_mixed;		  /* nodes have different configurations; */
	struct hf_us alike_since; /* else: for so long they have had the same */
} world;

static struct hf_lease_vip vips[VIPS];

static struct hf_ms now_ms(void)
{
	return hf_us_to_ms(world.sim->now);
}

static void make_vips(void)
{
	for (uint32_t i = 0; i < VIPS; i++) {
		vips[i] = (struct hf_lease_vip){
			.prefix = { .address = { .word = { i + 1 }, .family = 4 }, .length = 32 },
			.usable = 4,
			.reachable = 4,
			.needed = 1,
			.enabled = 4,
			.routable = 4,
			.nodes = world.wanted,
		};
	}
}

/* Each configuration lacks another VIP. */
static bool knows(const struct speaker *s, uint32_t vip)
{
	return s->config % VIPS != vip;
}

static uint32_t list_known(const struct speaker *s, struct hf_lease_vip known[VIPS])
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < VIPS; i++)
		if (knows(s, i))
			known[count++] = vips[i];
	return count;
}

static void end(struct speaker *s)
{
	hf_announcer_free(&s->announcer);
	hf_vip_sets_free(&s->sets);
	hf_speakers_free(&s->known);
}

static void begin(struct speaker *s)
{
	const struct hf_config_bgp rules = { .lease_time_ms = 10000,
					     .hold_down_ms = 500,
					     .drain_time_ms = DRAIN };

	end(s);
	hf_announcer_init(&s->announcer, &rules, now_ms());
	hf_vip_sets_init(&s->sets, now_ms());
	memset(s->drained, 0, sizeof(s->drained));
	s->life = s->node->life;
}

/* As syncd tells lbnode, and that lbbgp. */
static void follow_members(struct speaker *s)
{
	const struct hf_members *members = hf_sync_members(s->node->sync);
	struct hf_speaker list[SIM_NODES_MAX];
	uint32_t count = 0;

	for (uint32_t i = 0; i < members->count; i++) {
		const struct hf_member *m = members->all[i];

		if (hf_member_is_live(m) && m->facts.ready && m->facts.can_announce)
			list[count++] =
				(struct hf_speaker){ .id = m->identity.id,
						     .weight = m->facts.weight,
						     .config = m->facts.config,
						     .missing_vips = m->facts.lacking_vips };
	}
	if (hf_speakers_set(&s->known, hf_sync_self(s->node->sync)->identity.id, list, count) < 0)
		abort();
}

static bool is_ready(const struct speaker *s)
{
	return s->node->condition == SIM_UP && s->life == s->node->life &&
	       hf_sync_self(s->node->sync)->facts.ready;
}

static uint32_t count_out(const struct speaker *s)
{
	uint32_t out = 0;

	for (uint32_t i = 0; i < s->announcer.count; i++)
		out += hf_vip_is_advertised(&s->announcer.vips[i]);
	return out;
}

static void tick(struct speaker *s)
{
	struct hf_lease_vip known[VIPS];
	uint32_t before, count = list_known(s, known);
	struct hf_us local;

	if (s->node->condition != SIM_UP)
		return;
	if (s->life != s->node->life)
		begin(s);
	before = count_out(s);
	follow_members(s);
	if (hf_vip_sets_choose(&s->sets, &s->known, known, count, now_ms()) < 0 ||
	    hf_announcer_renew_lease(&s->announcer, is_ready(s), false, known, count, now_ms()) < 0)
		abort();
	hf_cover_update(&s->announcer, &s->known);
	hf_announcer_tick(&s->announcer, now_ms());
	world.begun += count_out(s) > before ? count_out(s) - before : 0;
	local = sim_local(s->node, world.sim->now);
	hf_sync_set_can_announce(s->node->sync, is_ready(s), hf_cover_lacking_vips(&s->announcer),
				 local);
	sim_schedule(s->node);
}

static bool announces(const struct speaker *s, uint32_t vip)
{
	const struct hf_vip *v = hf_announcer_find(&s->announcer, &vips[vip].prefix);

	return is_ready(s) && v && hf_vip_is_advertised(v);
}

/* Returns whether enough nodes of a part of the network announce the VIP. */
static bool has_enough(uint32_t vip, uint32_t group)
{
	uint32_t can = 0, out = 0;

	for (uint32_t i = 0; i < world.sim->count; i++) {
		const struct speaker *s = &world.speakers[i];

		if (s->node->group != group || !is_ready(s))
			continue;
		can += !s->drained[vip] && knows(s, vip);
		out += announces(s, vip);
	}
	return out >= (can < world.wanted ? can : world.wanted);
}

static uint32_t count_announcers(uint32_t vip)
{
	uint32_t out = 0;

	for (uint32_t i = 0; i < world.sim->count; i++)
		out += announces(&world.speakers[i], vip);
	return out;
}

/* Returns how many nodes may announce the VIP in calm. Nodes report drained VIPs by bits that
 * several VIPs share. If fewer than K nodes certainly can announce it, all that can must do so. */
static uint32_t most_announcers(uint32_t vip)
{
	const uint64_t bit = hf_vip_hash_bit(hf_vip_hash(&vips[vip].prefix));
	uint32_t certain = 0;

	for (uint32_t i = 0; i < world.sim->count; i++) {
		const struct speaker *s = &world.speakers[i];

		certain += is_ready(s) && !(hf_cover_lacking_vips(&s->announcer) & bit);
	}
	return certain < world.wanted ? world.sim->count : world.wanted;
}

/* Sets or ends the time since when something has been so. */
static void note_since(struct hf_us *since, bool is_so)
{
	if (!is_so)
		since->us = HF_NEVER;
	else if (since->us == HF_NEVER)
		*since = world.sim->now;
}

static bool knows_id(const struct speaker *s, uint64_t id)
{
	for (uint32_t i = 0; i < s->known.count; i++)
		if (s->known.speaker[i].id == id)
			return true;
	return false;
}

/* Returns whether a node knows which ones of its part of the network live. */
static bool knows_all(const struct speaker *s)
{
	uint32_t ready = 0;

	for (uint32_t i = 0; i < world.sim->count; i++) {
		const struct speaker *other = &world.speakers[i];

		if (other->node->group != s->node->group || !is_ready(other))
			continue;
		if (!knows_id(s, hf_sync_self(other->node->sync)->identity.id))
			return false;
		ready++;
	}
	return s->known.count == ready;
}

static bool is_agreed(uint32_t group)
{
	for (uint32_t i = 0; i < world.sim->count; i++) {
		const struct speaker *s = &world.speakers[i];

		if (s->node->group == group && is_ready(s) && !knows_all(s))
			return false;
	}
	return true;
}

static void check_vip(uint32_t vip, uint32_t group)
{
	struct sim *sim = world.sim;
	struct hf_us *since = &world.short_since[vip][group];
	struct hf_us agreed = world.agreed_since[group], from;
	bool is_mixed = world.is_mixed || since->us < world.alike_since.us;

	note_since(since, !has_enough(vip, group));
	if (since->us == HF_NEVER)
		return;
	if (sim->now.us - since->us > world.longest.us)
		world.longest.us = sim->now.us - since->us;
	from = since->us > agreed.us ? *since : agreed;
	if (from.us != HF_NEVER && sim->now.us - from.us > (is_mixed ? TOLD_APART : MOMENT).us)
		sim_break(sim, "VIP %u has too few announcers, and all know who lives", vip);
}

static void check(void)
{
	struct sim *sim = world.sim;
	bool calm = world.disturbed.us != HF_NEVER && !world.is_mixed &&
		    sim->now.us - world.disturbed.us > CALM_AFTER.us;

	for (uint32_t group = 0; group < GROUPS; group++) {
		note_since(&world.agreed_since[group], is_agreed(group));
		for (uint32_t i = 0; i < VIPS; i++)
			check_vip(i, group);
	}
	for (uint32_t i = 0; calm && i < VIPS; i++)
		if (count_announcers(i) > most_announcers(i))
			sim_break(sim, "VIP %u is announced by %u nodes in calm", i,
				  count_announcers(i));
}

static void run(struct hf_us until)
{
	struct sim *sim = world.sim;

	while (sim->now.us < until.us && !sim->broken[0]) {
		sim_run_for(sim, TICK);
		for (uint32_t i = 0; i < sim->count; i++)
			tick(&world.speakers[i]);
		check();
	}
}

static void part(void)
{
	struct sim *sim = world.sim;

	for (uint32_t i = 0; i < sim->count; i++)
		sim->nodes[i].group = hf_random_below(&sim->random, GROUPS);
	world.disturbed.us = HF_NEVER;
	run(hf_time_after(sim->now, sim_between(sim, HF_SECONDS(1), HF_SECONDS(30))));
	sim_heal(sim);
}

/* Each node in its turn gets a new configuration: one VIP comes, another one goes. */
static void roll_out(void)
{
	struct sim *sim = world.sim;
	struct hf_us pause = sim_between(sim, HF_MILLISECONDS(100), HF_SECONDS(10));

	world.config++;
	world.is_mixed = true;
	for (uint32_t i = 0; i < sim->count; i++) {
		world.speakers[i].config = world.config;
		if (sim->nodes[i].condition != SIM_UP)
			continue;
		hf_sync_set_self(sim->nodes[i].sync, world.config, 1, 100, true,
				 sim_local(&sim->nodes[i], sim->now));
		sim_schedule(&sim->nodes[i]);
		run(hf_time_after(sim->now, pause));
	}
	world.is_mixed = false;
	world.alike_since = sim->now;
}

static void start(uint32_t node)
{
	struct sim_node *n = &world.sim->nodes[node];

	if (n->condition == SIM_UP)
		return;
	sim_start(world.sim, node);
	hf_sync_set_self(n->sync, world.speakers[node].config, 1, 100, true,
			 sim_local(n, world.sim->now));
	sim_schedule(n);
}

static void toggle_drain(struct speaker *s, uint32_t vip)
{
	if (!is_ready(s))
		return;
	s->drained[vip] = !s->drained[vip];
	if (hf_announcer_drain(&s->announcer, &vips[vip].prefix, s->drained[vip], now_ms()) < 0)
		abort();
}

/* Kinds of faults. The first ones are deaths and returns. */
#define DEATHS	   6
#define ALL_FAULTS 10

static void one_fault(uint32_t kinds)
{
	struct sim *sim = world.sim;
	uint32_t node = hf_random_below(&sim->random, sim->count);

	switch (hf_random_below(&sim->random, kinds)) {
	case 0:
	case 1:
	case 2:
		if (sim_count_up(sim) > 1 && sim->nodes[node].condition == SIM_UP) {
			sim_crash(sim, node, true);
			world.deaths++;
		}
		break;
	case 3:
	case 4:
	case 5:
		start(node);
		break;
	case 6:
		part();
		break;
	case 7:
		sim->network.loss = 0.1 * sim_chance(sim);
		break;
	case 8:
		roll_out();
		break;
	default:
		toggle_drain(&world.speakers[node], hf_random_below(&sim->random, VIPS));
		break;
	}
	world.disturbed = sim->now;
}

struct options {
	struct sim_seeds seeds;
	uint32_t wanted, kinds;
};

static void simulate(unsigned long seed, const struct options *o)
{
	const uint32_t nodes = o->seeds.nodes;
	struct sim *sim = sim_new(seed, nodes);

	memset(&world, 0, sizeof(world));
	world.sim = sim;
	world.wanted = o->wanted;
	world.config = 1;
	make_vips();
	for (uint32_t i = 0; i < VIPS * GROUPS; i++)
		world.short_since[i / GROUPS][i % GROUPS].us = HF_NEVER;
	for (uint32_t i = 0; i < nodes; i++) {
		world.speakers[i].node = &sim->nodes[i];
		world.speakers[i].config = world.config;
		start(i);
	}
	while (sim->now.us < (int64_t)(o->seeds.minutes * 60e6) && !sim->broken[0]) {
		one_fault(o->kinds);
		run(hf_time_after(sim->now,
				  hf_random_below(&sim->random, 4)
					  ? sim_between(sim, HF_MILLISECONDS(100), HF_SECONDS(10))
					  : hf_time_after(CALM_AFTER, HF_SECONDS(5))));
	}
	printf("seed %lu: %u nodes, %.0f s, %lu deaths, %lu announcements begun, too few for %.1f "
	       "s at most: %s%s\n",
	       seed, nodes, sim->now.us / 1e6, (unsigned long)world.deaths,
	       (unsigned long)world.begun, world.longest.us / 1e6,
	       sim->broken[0] ? "BROKEN: " : "good", sim->broken);
	fflush(stdout);
	for (uint32_t i = 0; i < nodes; i++)
		end(&world.speakers[i]);
}

static error_t take_option(int key, char *argument, struct argp_state *state)
{
	struct options *o = state->input;

	switch (key) {
	case ARGP_KEY_INIT:
		state->child_inputs[0] = &o->seeds;
		return 0;
	case 'w':
		o->wanted = strtoul(argument, NULL, 10);
		if (o->wanted < 1 || o->wanted > HF_CONFIG_VIP_NODES_MAX)
			argp_error(state, "--wanted takes 1 to %d", HF_CONFIG_VIP_NODES_MAX);
		return 0;
	case 'd':
		o->kinds = DEATHS;
		return 0;
	default:
		return ARGP_ERR_UNKNOWN;
	}
}

int main(int argc, char **argv)
{
	static const struct argp_option options[] = {
		{ "wanted", 'w', "K", 0, "Nodes that are to announce each VIP", 0 },
		{ "deaths", 'd', NULL, 0, "No faults but deaths and returns of nodes", 0 },
		{ 0 },
	};
	static const struct argp_child children[] = { { .argp = &sim_seeds_parser }, { 0 } };
	static const struct argp parser = { .options = options,
					    .parser = take_option,
					    .children = children };
	struct options o = { .seeds = { 1, 10, 8, 10 }, .wanted = 3, .kinds = ALL_FAULTS };
	bool broken = false;

	argp_err_exit_status = 2;
	argp_parse(&parser, argc, argv, 0, NULL, &o);
	if (sodium_init() < 0)
		return 2;
	for (unsigned long seed = o.seeds.first; seed <= o.seeds.last; seed++) {
		simulate(seed, &o);
		broken |= world.sim->broken[0];
		sim_delete(world.sim);
	}
	return broken;
}
