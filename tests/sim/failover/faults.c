// SPDX-License-Identifier: BSD-2-Clause
/*
 * What must hold:
 *
 *  - No healthy server loses its connections, or its place as the active one. A server is healthy
 *    unless it alone has been away from the clients for `failover_delay`.
 *  - Servers that fall silent together for less than 15 s stay healthy.
 *  - An edit resets and replaces no server, while nodes load it one by one.
 *  - A node that hears nobody takes no VIP.
 *  - A server that stays away is replaced soon after that time, even if the router dies with it.
 *  - At rest one node holds the VIP: the active server, if that is a node.
 */
#include <sys/param.h>

#include "tests/sim/failover/world.h"

#define MARGIN_MS  600	 /* an absence that ends so shortly before the delay may count */
#define NOTICED_MS 2500	 /* from the end of the delay until all nodes have acted */
#define RACK_MS	   13000 /* with the spread of its ports, less than pool_silence.c waits */
#define AT_REST_MS 30000

/* Only the plan of the node that gets the clients' packets has effects. */
void judge_moment(void)
{
	const struct node *n = world.gets_clients;

	if (!n || !is_connected(n->host) || world.may_switch)
		return;
	if (!n->plan[0].weight && !n->plan[1].weight)
		sim_break(world.sim, "%s refuses all packets", n->gossip->name);
	for (uint32_t i = 0; i < SERVERS; i++) {
		if (world.pool.has_one_active && i != world.active) {
			if (n->plan[i].weight && !world.is_healing)
				sim_break(world.sim, "%s makes db%u active", n->gossip->name, i);
		} else if (n->plan[i].resets_connections &&
			   &world.server[i] != world.may_be_reset) {
			sim_break(world.sim, "%s resets the healthy db%u", n->gossip->name, i);
		}
	}
}

static void judge_rest(void)
{
	EACH_NODE (n) {
		if (!hf_backend_is_up(&n->plan[0]) || !hf_backend_is_up(&n->plan[1]) ||
		    !n->plan[world.active].weight)
			sim_break(world.sim, "%s has not recovered", n->gossip->name);
		if (n->steady.addrs[0].is_held != (n == world.gets_clients))
			sim_break(world.sim, "the router does not know the VIP's one holder");
	}
	if (world.pool.has_one_active && world.server == world.host &&
	    world.gets_clients != &world.node[world.active])
		sim_break(world.sim, "the active server does not hold the VIP");
}

static uint32_t count_hosts(void)
{
	return MAX(world.sim->count, (uint32_t)(world.server - world.host) + SERVERS);
}

enum absence { FROZEN, DEAF, UNPLUGGED, MUTE, PRESENT };

static void set_host(struct host *host, enum absence absence)
{
	static const char *const names[] = { "frozen", "deaf", "unplugged", "mute", "back" };

	sim_note(world.sim, "host %td is %s", host - world.host, names[absence]);
	host->is_frozen = absence == FROZEN;
	host->is_deaf = absence == DEAF || absence == UNPLUGGED;
	host->is_mute = absence == MUTE || absence == UNPLUGGED;
	rewire();
}

static void pause_any_host(void)
{
	struct host *host = &world.host[draw(count_hosts())];

	set_host(host, draw(PRESENT));
	run_for(draw(world.pool.failover_delay_ms - MARGIN_MS));
	set_host(host, PRESENT);
}

/* A switch's ports do not all change at the same moment. */
static void set_all_ports(enum absence absence)
{
	const uint32_t first = draw(count_hosts()), spread = draw(2) * 1000;

	for (uint32_t i = 0; i < count_hosts(); i++) {
		set_host(&world.host[(first + i) % count_hosts()], absence);
		run_for(draw(1 + spread / count_hosts()));
	}
}

static void stop_switch(void)
{
	set_all_ports(UNPLUGGED);
	run_for(draw(draw(2) ? 6000 : 40000));
	set_all_ports(PRESENT);
}

static void set_all_servers(enum absence absence)
{
	const uint32_t first = draw(SERVERS);

	for (uint32_t i = 0; i < SERVERS; i++) {
		set_host(&world.server[(first + i) % SERVERS], absence);
		run_for(draw(2) * draw(700));
	}
}

/* The nodes still hear each other, and their clients. A pool that fails open has no time limit. */
static void stop_rack(void)
{
	if (world.server == world.host)
		return;
	set_all_servers(UNPLUGGED);
	run_for(draw(world.pool.fails_closed ? RACK_MS : 3 * RACK_MS));
	set_all_servers(PRESENT);
}

/* A node that has neither the VIP nor the active server's work. */
static void lose_standby(void)
{
	struct node *n = &world.node[draw(world.sim->count)];
	const enum absence absence = draw(PRESENT);

	if (n == world.gets_clients)
		return;
	world.may_be_reset = n->host;
	world.may_move_vip = absence == MUTE; /* it hears, and nobody hears its announcement */
	set_host(n->host, absence);
	run_for(draw(40000));
	set_host(n->host, PRESENT);
}

/* The active server keeps the clients. All other nodes still see each other, and a router. */
static void cut_off_standbys(void)
{
	uint32_t duration;

	if (!world.pool.has_one_active || world.server != world.host ||
	    world.sim->count > HF_CHECKERS_MAX + 1)
		return;
	sim_note(world.sim, "all standbys are cut off");
	EACH_NODE (n)
		n->host->is_on_island = n != &world.node[world.active];
	rewire();
	duration = draw(20000);
	run_for(duration / 2);
	/* A reload, or a change of discovered members, replaces all targets. */
	EACH_NODE (n)
		if (n->health)
			node_reload(n, n->file);
	run_for(duration - duration / 2);
	sim_note(world.sim, "the partition heals");
	EACH_NODE (n)
		n->host->is_on_island = false;
	rewire();
	world.is_healing = true;
	run_for(NOTICED_MS);
	world.is_healing = false;
}

static void lose_active_server(void)
{
	const struct hf_config_check *check = &world.pool.check;
	const uint32_t checks_ms =
		world.server == world.host ? 0 : check->fall * check->interval_ms;
	const uint32_t lost = world.active;

	world.may_switch = true;
	world.is_router_dead = !draw(3);
	set_host(&world.server[lost], draw(MUTE));
	run_for(checks_ms + world.pool.failover_delay_ms + NOTICED_MS);
	world.active = !lost;
	if (!is_connected(world.gets_clients->host) ||
	    !world.gets_clients->plan[lost].resets_connections ||
	    !world.gets_clients->plan[!lost].weight)
		sim_break(world.sim, "db%u has not been replaced in time", lost);
	run_for(draw(20000));
	world.is_router_dead = false;
	set_host(&world.server[lost], PRESENT);
}

static void edit_file(void)
{
	const struct file *file = draw_edit();

	EACH_NODE (n) {
		sim_note(world.sim, "%s reloads, with %s/%s first", n->gossip->name,
			 file->pool.name, file->backends[0].name);
		node_reload(n, file);
		run_for(draw(2) ? draw(50) : draw(5000));
	}
}

static void activate_standby(void)
{
	struct node *n = &world.node[draw(world.sim->count)];

	if (!world.pool.has_one_active)
		return;
	world.active = !world.active;
	world.may_switch = true;
	sim_note(world.sim, "%s: activate db%u", n->gossip->name, world.active);
	hf_health_set_preferred(n->health, n->file->pool.name, &n->plan[world.active].member,
				now_ms());
	run_for(1000);
	world.may_switch = false;
}

void draw_fault(void)
{
	static void (*const faults[])(void) = {
		pause_any_host,	  pause_any_host,     stop_switch, stop_rack,	    lose_standby,
		cut_off_standbys, lose_active_server, edit_file,   activate_standby
	};

	world.may_be_reset = NULL;
	world.may_switch = false;
	world.may_move_vip = true;
	faults[draw(sizeof(faults) / sizeof(faults[0]))]();
	run_for(AT_REST_MS + draw(5000));
	judge_rest();
}
