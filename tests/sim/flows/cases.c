// SPDX-License-Identifier: BSD-2-Clause
/*
 * Schedules that are written out, in the world of sim_flows (main.c). No flow may break in them,
 * and there are no excuses. Each runs with every reliable kind of backend, and with all kinds in
 * one pool. A third of the flows are UDP.
 *
 * usage: sim_cases [NAME [ROUNDS]]     NAME may be empty; each round has other seeds and sizes
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/flows/world.h"

#define FIRST_BACKEND  (1U << 1)
#define SHARED_BACKEND (1U << 2) /* by both pools */
#define SPARE_BACKEND  (1U << (FEW_BACKENDS - 1))

/* Verbs. */

static void send_on_all(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++)
		if (w.client[i].state != CLOSED)
			send_data(i);
}

static void keep_busy(uint32_t seconds)
{
	for (uint32_t i = 0; i < seconds; i++) {
		run_calmly(1);
		send_on_all();
	}
}

/* UDP flows send just often enough to stay alive. */
static void stay_idle(uint32_t seconds)
{
	for (uint32_t second = 0; second < seconds; second++) {
		run_calmly(1);
		for (uint32_t i = 0; i < CLIENTS; i++)
			if (is_udp(i) && w.client[i].at &&
			    w.turn - w.backend[w.client[i].at].socket[i].active >= SECONDS(110))
				send_data(i);
	}
}

/* From the same ports as before. */
static void connect_all(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++)
		connect_client(i, true);
	send_on_all();
	keep_busy(5);
}

static void close_all(uint8_t tcp_flags)
{
	for (uint32_t i = 0; i < CLIENTS; i++)
		close_connection(i, tcp_flags);
}

static void rehash_and_send(void)
{
	rehash();
	keep_busy(2);
}

/* In a calm, a drained node is switched off after 5 s, and a new one boots 5 s later. */
static void replace_nodes(void (*remove_node)(struct node *), uint32_t seconds_apart)
{
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		remove_node(n);
		stay_idle(seconds_apart);
	}
}

/* Several nodes are left with pins that lead away from the first backend. */
static void leave_old_pins(uint8_t tcp_flags)
{
	w.serving &= ~FIRST_BACKEND;
	run_calmly(5);
	connect_all();
	rehash_and_send();
	rehash_and_send();
	close_all(tcp_flags);
	w.serving |= FIRST_BACKEND;
}

/* Cases. */

static void reused_ports_then_rehash(void)
{
	leave_old_pins(HF_TCP_RST);
	run_calmly(30);
	connect_all();
	rehash_and_send();
}

static void reused_ports_then_drain(void)
{
	leave_old_pins(HF_TCP_FIN);
	run_calmly(5);
	connect_all();
	drain_node(&w.nodes[0]);
	keep_busy(20);
}

/* The old connections' records are gone, so no owner notices that ports are reused. */
static void reused_ports_without_records(void)
{
	leave_old_pins(HF_TCP_FIN);
	run_calmly(70);
	restart_syncds();
	run_calmly(10);
	connect_all();
	for (int i = 0; i < 10; i++) {
		rehash_and_send();
		run_calmly(8);
	}
}

/* Their pins look like those of connections that have ended. */
static void half_closed_downloads(void)
{
	connect_all();
	w.serving |= SPARE_BACKEND;
	for (uint32_t i = 0; i < CLIENTS; i++)
		half_close(i);
	for (uint32_t seconds = 4; seconds < 300; seconds *= 4) {
		keep_busy(seconds);
		rehash_and_send();
	}
}

static void idle_while_nodes_restart(void)
{
	connect_all();
	replace_nodes(drain_node, 20);
	stay_idle(260);
	w.serving |= SPARE_BACKEND;
	stay_idle(5);
	rehash_and_send();
}

/* Each node inherits records that nobody has refreshed yet. */
static void idle_while_nodes_crash(void)
{
	connect_all();
	w.serving |= SPARE_BACKEND;
	stay_idle(130);
	power_off(&w.nodes[0]);
	stay_idle(60);
	replace_nodes(drain_node, 55);
	replace_nodes(power_off, 20);
	rehash_and_send();
}

static void rehash_long_after_change(void)
{
	connect_all();
	w.serving |= SPARE_BACKEND;
	keep_busy(35);
	rehash_and_send();
	keep_busy(200);
	rehash_and_send();
}

/* A slow UDP flow looks like a new one at each node that it moves to. */
static void change_long_after_rehash(void)
{
	connect_all();
	rehash();
	stay_idle(400);
	w.serving |= SPARE_BACKEND;
	stay_idle(5);
	rehash_and_send();
}

static void nodes_replaced_after_removal(void)
{
	connect_all();
	w.serving &= ~FIRST_BACKEND;
	keep_busy(5);
	replace_nodes(drain_node, 20);
	rehash_and_send();
}

/* The pool changes only because new nodes have another configuration. */
static void nodes_replaced_with_new_pool(void)
{
	connect_all();
	for (uint32_t i = 0; i < w.node_count; i++)
		w.nodes[i].keeps_config = true;
	w.serving |= SPARE_BACKEND;
	for (uint32_t i = 0; i < w.node_count; i++) {
		drain_node(&w.nodes[i]);
		keep_busy(20);
		rehash_and_send();
	}
}

/* One node has had a change for minutes, and the others lack it. */
static void long_canary(void)
{
	for (uint32_t i = 1; i < w.node_count; i++)
		w.nodes[i].keeps_config = true;
	w.serving &= ~FIRST_BACKEND;
	run_calmly(160);
	connect_all();
	rehash_and_send();
	rehash_and_send();
}

/* Only UDP flows, since no TCP connection is shared that soon. */
static void node_dies_after_second_datagram(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++)
		if (is_udp(i))
			connect_client(i, true);
	send_on_all();
	for (int i = 0; i < 150 / TURN_MS; i++)
		run_turn();
	power_off(&w.nodes[0]);
	w.serving &= ~FIRST_BACKEND;
	run_calmly(3);
	rehash_and_send();
}

static void start_canary_with_new_backend(void)
{
	w.canary = &w.nodes[0];
	w.canary_change = SPARE_BACKEND;
	run_calmly(20);
	connect_all();
}

static void rehash_during_canary(void)
{
	start_canary_with_new_backend();
	rehash_and_send();
	rehash_and_send();
}

static void canary_rolled_back(void)
{
	start_canary_with_new_backend();
	w.canary_change = 0;
	keep_busy(150);
	rehash_and_send();
	replace_nodes(drain_node, 20);
	rehash_and_send();
}

static void canary_dies(void)
{
	start_canary_with_new_backend();
	power_off(&w.nodes[0]);
	w.canary_change = 0;
	keep_busy(20);
}

/* Only the canary checks it. Its UDP flows must leave it on the other nodes, too. */
static void backend_of_canary_fails(void)
{
	start_canary_with_new_backend();
	rehash_and_send();
	w.down = SPARE_BACKEND;
	keep_busy(10);
	for (uint32_t i = 0; i < CLIENTS; i++)
		must(!is_udp(i) || 1U << w.client[i].at != SPARE_BACKEND,
		     "no UDP flow stays at a backend that is down");
	w.down = 0;
	run_calmly(10);
	close_all(HF_TCP_FIN);
	connect_all();
	rehash_and_send();
}

/* No node ever drains it, because the old ones keep their configuration. */
static void new_nodes_lack_a_backend(void)
{
	connect_all();
	for (uint32_t i = 0; i < w.node_count; i++)
		w.nodes[i].keeps_config = true;
	w.serving &= ~FIRST_BACKEND;
	replace_nodes(drain_node, 20);
	rehash_and_send();
}

static void conntrack_lost(void)
{
	connect_all();
	w.serving |= SPARE_BACKEND;
	keep_busy(15);
	for (uint32_t seconds = 0; seconds <= 20; seconds += 20) {
		for (uint16_t b = 1; b < w.backend_end; b++)
			flush_conntrack(b);
		run_calmly(seconds);
		send_on_all();
	}
}

static void late_packets_during_drain(void)
{
	connect_all();
	keep_busy(15);
	w.serving &= ~FIRST_BACKEND;
	for (int turn = 0; turn < SECONDS(8); turn++) {
		run_turn();
		for (uint32_t i = turn % 4; i < CLIENTS; i += 4)
			send_late_packet(i);
	}
}

static void repeat_syns_during_drain(bool are_dropped)
{
	connect_all();
	close_all(HF_TCP_FIN);
	run_calmly(15);
	for (uint32_t i = 0; i < CLIENTS; i++) {
		if (is_udp(i))
			continue;
		connect_client(i, false); /* half of them by Fast Open */
		if (are_dropped)
			drop_syn(w.client[i].at, i);
	}
	w.serving &= ~FIRST_BACKEND;
	run_calmly(1);
	for (uint32_t i = 0; i < CLIENTS; i++)
		if (!is_udp(i))
			send_first_packet(i);
	send_on_all();
	run_turn();
	run_turn();
	run_turn();
	for (int i = 0; i < 10; i++) {
		rehash();
		send_on_all();
		run_calmly(1);
	}
}

/* The repeated SYN reaches another backend, so two of them have a socket. */
static void lost_syn_ack_during_drain(void)
{
	repeat_syns_during_drain(false);
}

/* The first backend has only an entry of connection tracking. */
static void stalled_server_during_drain(void)
{
	repeat_syns_during_drain(true);
}

/* A node that has just booted gets packets, but reaches neither other nodes nor all backends. */
static void routes_lost_after_reboot(void)
{
	connect_all();
	w.serving |= SPARE_BACKEND;
	keep_busy(5);
	power_off(&w.nodes[0]);
	run_calmly(9);
	lose_routes(&w.nodes[0], ROUTES_TO_NODES | FIRST_BACKEND, SECONDS(3));
	keep_busy(5);
}

/* New flows avoid a backend without a route. Those that it has must not. */
static void route_to_backend_lost(void)
{
	connect_all();
	lose_routes(&w.nodes[0], FIRST_BACKEND, SECONDS(5));
	rehash();
	keep_busy(10);
}

static void must_cost_first_pool_nothing(void)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		const struct hf_pool_homes *pool = &n->homes->pool[0];

		must(!n->maps.have_peers_other_tables[0], "new UDP flows take no second chance");
		must(!pool->has_any_home ||
			     (n->maps.modes[0] == HF_POOL_SKIPS_PINS && !pool->pending_digest),
		     "new connections need no pins");
	}
}

static void keep_second_pool_changing(uint32_t seconds, void (*check)(void))
{
	for (uint32_t i = 0; i < seconds; i++) {
		change_second_pool();
		for (int turn = 0; turn < SECONDS(1); turn++) {
			run_turn();
			if (check)
				check();
		}
		send_on_all();
	}
}

/* The first pool must also settle again after a change of its own, on the same backends. */
static void second_pool_keeps_changing(void)
{
	connect_all();
	keep_second_pool_changing(20, must_cost_first_pool_nothing);
	w.serving &= ~SHARED_BACKEND;
	keep_second_pool_changing(20, NULL);
	rehash();
	keep_second_pool_changing(20, must_cost_first_pool_nothing);
}

static void canary_of_first_pool_beside_changes(void)
{
	start_canary_with_new_backend();
	keep_second_pool_changing(10, NULL);
	w.has_node_without_lbnode = true;
	rehash();
	keep_second_pool_changing(10, NULL);
	w.has_node_without_lbnode = false;
	w.canary_change = 0;
	rehash();
	keep_second_pool_changing(20, NULL);
	keep_second_pool_changing(10, must_cost_first_pool_nothing);
}

#define CASE(text) .name = #text, .run = text
static const struct schedule {
	const char *name;
	void (*run)(void);
	bool has_second_pool;
} cases[] = {
	{ CASE(reused_ports_then_rehash) },
	{ CASE(reused_ports_then_drain) },
	{ CASE(reused_ports_without_records) },
	{ CASE(half_closed_downloads) },
	{ CASE(idle_while_nodes_restart) },
	{ CASE(idle_while_nodes_crash) },
	{ CASE(rehash_long_after_change) },
	{ CASE(change_long_after_rehash) },
	{ CASE(nodes_replaced_after_removal) },
	{ CASE(nodes_replaced_with_new_pool) },
	{ CASE(node_dies_after_second_datagram) },
	{ CASE(long_canary) },
	{ CASE(rehash_during_canary) },
	{ CASE(canary_rolled_back) },
	{ CASE(canary_dies) },
	{ CASE(backend_of_canary_fails) },
	{ CASE(new_nodes_lack_a_backend) },
	{ CASE(conntrack_lost) },
	{ CASE(late_packets_during_drain) },
	{ CASE(lost_syn_ack_during_drain) },
	{ CASE(stalled_server_during_drain) },
	{ CASE(routes_lost_after_reboot) },
	{ CASE(route_to_backend_lost) },
	{ CASE(second_pool_keeps_changing), .has_second_pool = true },
	{ CASE(canary_of_first_pool_beside_changes), .has_second_pool = true },
};

static bool keeps_all_flows(const struct schedule *schedule, unsigned long rounds)
{
	static const uint32_t sizes[] = { 4, 3, 2, 5, 8 };
	uint32_t flows = 0;

	start_verdict();
	for (unsigned long seed = 0; seed < rounds * (BACKEND_KINDS + 1); seed++) {
		const struct layout layout = {
			.nodes = sizes[seed % (sizeof(sizes) / sizeof(*sizes))],
			.kind = seed % (BACKEND_KINDS + 1),
			.has_second_pool = schedule->has_second_pool,
		};

		if (layout.kind == UNRELIABLE)
			continue;
		start_world(seed, layout, BY_DEFAULT);
		schedule->run();
		flows += w.connections;
		stop_world();
	}
	printf("%s: %u of %u flows broke\n", schedule->name, count_broken(BY_DEFAULT), flows);
	return flows && !count_broken(BY_DEFAULT);
}

int main(int argc, char **argv)
{
	const char *name = argc > 1 ? argv[1] : "";
	const unsigned long rounds = argc > 2 ? strtoul(argv[2], NULL, 10) : 1;
	uint32_t chosen = 0, passed = 0;

	make_tuples(false);
	start_trace();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		if (name[0] && strcmp(name, cases[i].name) != 0)
			continue;
		chosen++;
		passed += keeps_all_flows(&cases[i], rounds);
	}
	free_tuples();
	if (!chosen)
		printf("there is no case %s; `%s` runs and names them all\n", name, argv[0]);
	return !chosen || passed < chosen;
}
