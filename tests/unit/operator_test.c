// SPDX-License-Identifier: BSD-2-Clause
/* What lbctl makes of what programs say, without any that runs. */
#include "lbctl/client/vip_nodes.h"
#include "tests/unit/unit.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/large_pools.h"
#include "lbctl/client/slotless_backends.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lbctl/client/rates.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/status.h"
#include "lbctl/views/table.h"
#include "lib/base/text.h"
#include "tests/unit/fake_status.h"

static void messages_are_json_as_they_describe_themselves(void **state)
{
	Holdfast__FromNode message = HOLDFAST__FROM_NODE__INIT;
	Holdfast__Backends body = HOLDFAST__BACKENDS__INIT;
	Holdfast__BackendState first = HOLDFAST__BACKEND_STATE__INIT,
			       second = HOLDFAST__BACKEND_STATE__INIT;
	Holdfast__BackendState *list[] = { &first, &second };
	Holdfast__OverrideState override = HOLDFAST__OVERRIDE_STATE__INIT;
	json_t *json, *backends;

	(void)state;
	first.name = "a\"b";
	first.weight = 4000000000U;
	first.checked = true;
	second.override = &override;
	override.set_at = 1795700000000ULL;
	body.backends = list;
	body.n_backends = 2;
	message.body_case = HOLDFAST__FROM_NODE__BODY_BACKENDS;
	message.backends = &body;
	json = hf_json_of_message((const ProtobufCMessage *)&message);
	assert_int_equal(json_object_size(json), 1); /* of the oneof only what is set */
	backends = json_object_get(json_object_get(json, "backends"), "backends");
	assert_int_equal(json_array_size(backends), 2);
	assert_string_equal(json_string_value(json_object_get(json_array_get(backends, 0), "name")),
			    "a\"b");
	assert_true(json_integer_value(json_object_get(json_array_get(backends, 0), "weight")) ==
		    4000000000LL);
	assert_true(json_is_true(json_object_get(json_array_get(backends, 0), "checked")));
	assert_null(json_object_get(json_array_get(backends, 0), "override"));
	assert_true(json_integer_value(json_object_get(
			    json_object_get(json_array_get(backends, 1), "override"), "set_at")) ==
		    1795700000000LL);
	json_decref(json);
}

static void ids_and_addresses_are_texts(void **state)
{
	Holdfast__NodeMember m = HOLDFAST__NODE_MEMBER__INIT;
	uint8_t address[16] = { 0x20, 0x01, 0x0d, 0xb8, [15] = 1 };
	json_t *json;

	(void)state;
	m.id = 0xfedcba9876543210ULL;
	m.heard_ms = -1;
	m.address.data = address;
	m.address.len = 16;
	json = hf_json_of_message((const ProtobufCMessage *)&m);
	assert_string_equal(json_string_value(json_object_get(json, "id")), "0xfedcba9876543210");
	assert_string_equal(json_string_value(json_object_get(json, "address")), "2001:db8::1");
	assert_true(json_integer_value(json_object_get(json, "heard_ms")) == -1);
	json_decref(json);
}

static void a_good_cluster_has_no_problems(void **state)
{
	(void)state;
	reset();
	must_tell_nothing();
	reset_later();
	must_tell_nothing();
}

/* A server in two pools is one backend, as far as its faults go. */
static void a_fault_in_two_pools_is_told_once(void **state)
{
	(void)state;
	reset();
	for (int i = 0; i < FAKE_BACKENDS; i++) {
		a.backend[i].pool = b.backend[i].pool = i ? "api" : "web";
		a.backend[i].name = b.backend[i].name = "be1";
		a.backend[i].state = b.backend[i].state = "down";
		a.backend[i].cause = b.backend[i].cause = "refused";
	}
	must_tell("", "pools web, api: backend be1 is down: refused");
}

/* Two backends on both nodes, with so many connections without an answer. */
static void set_unanswered(uint32_t x_on_a, uint32_t x_on_b, uint32_t y_on_a, uint32_t y_on_b)
{
	a.backend[0].unanswered = x_on_a;
	b.backend[0].unanswered = x_on_b;
	a.backend[1].unanswered = y_on_a;
	b.backend[1].unanswered = y_on_b;
}

/* Of connections that began of late, on both nodes and to both backends. */
static void set_answered(uint32_t x_on_a, uint32_t x_on_b, uint32_t y_on_a, uint32_t y_on_b)
{
	a.backend[0].begun = b.backend[0].begun = 60;
	a.backend[1].begun = b.backend[1].begun = 60;
	a.backend[0].answered = x_on_a;
	b.backend[0].answered = x_on_b;
	a.backend[1].answered = y_on_a;
	b.backend[1].answered = y_on_b;
}

static void connections_that_nobody_answers_are_told(void **state)
{
	(void)state;
	reset();
	set_unanswered(30, 30, 30, 30);
	must_tell_nothing(); /* none that began of late: this may be old */
	set_unanswered(30, 30, 30, 30);
	set_answered(0, 0, 0, 0);
	must_tell("", "pool web: no backend answers new connections (if nobody uses");
	set_unanswered(30, 30, 30, 30);
	set_answered(60, 0, 60, 0);
	must_tell("b", "connections through this node: none of 120");
	set_unanswered(900, 900, 900, 900); /* a flood, and few clients */
	set_answered(1, 2, 1, 3);
	must_tell_nothing();
	set_unanswered(30, 30, 25, 25); /* a flood, and one backend that answers nobody */
	set_answered(0, 0, 50, 50);
	must_tell("", "backend be1 does not answer new connections, but others do");
	set_unanswered(30, 30, 0, 0); /* it was so a moment ago */
	set_answered(58, 59, 60, 60);
	must_tell_nothing();
	set_unanswered(30, 0, 0, 0); /* of connections by one node alone */
	set_answered(0, 60, 60, 60);
	must_tell("a", "backend be1 does not answer connections through this node, but");
}

static void a_backend_that_does_not_answer_is_told(void **state)
{
	(void)state;
	reset();
	set_unanswered(20, 17, 1, 0);
	a.backend[0].begun = 5;
	must_tell("", "backend be1 does not answer new connections, but others do");
	set_unanswered(20, 17, 1, 0); /* none has begun of late */
	must_tell_nothing();
	set_unanswered(0, 0, 0, 12);
	b.backend[1].begun = 5;
	must_tell("b", "backend be2 does not answer");
	set_unanswered(1000, 900, 950, 1020); /* a flood */
	a.backend[0].begun = b.backend[1].begun = 500;
	a.backend[0].answered = b.backend[1].answered = 5;
	must_tell_nothing();
	set_unanswered(4, 4, 0, 0);
	a.backend[0].begun = 5;
	must_tell_nothing();
}

static void must_advise(const char *words)
{
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, 1);
	if (!strstr(problems.list[0].remedy, words))
		fail_msg("\"%s\" for \"%s\"", problems.list[0].remedy, problems.list[0].text);
	hf_problems_free(&problems);
}

/* Clients of both nodes get no answer from be1, or those of b alone. */
static void what_is_known_of_a_silent_backend_says_where_to_look(void **state)
{
	(void)state;
	reset();
	a.backend[0].mute = b.backend[0].mute = true;
	must_advise("on be1: lbhost --doctor");
	must_tell("", "backend be1 does not answer new connections, but others do");
	a.backend[0].mute = b.backend[0].mute = a.backend[0].tunnelled = true;
	must_advise("the path from the backend to clients");
	must_tell("", "but others do; its checks through the tunnel are good");
	b.backend[0].mute = true;
	a.backend[0].begun = a.backend[0].answered = 50;
	must_advise("on be1: lbhost --doctor");
	must_tell("b", "does not answer connections through this node, but those");
	a.backend[0].mute = b.backend[0].mute = true;
	a.backend[0].state = "down";
	a.backend[0].cause = "clients get no answer";
	must_tell("", "backend be1 is down: clients get no answer");
}

static void must_have(Holdfast__Problem code, enum hf_severity severity)
{
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, 1);
	assert_int_equal(problems.list[0].code, code);
	assert_int_equal(problems.list[0].severity, severity);
	hf_problems_free(&problems);
}

static void findings_are_told_with_their_remedy(void **state)
{
	(void)state;
	reset();
	b.backend[0].mute = true; /* the first node has not fetched the report yet */
	b.backend[0].finding = "nothing listens";
	b.backend[0].remedy = "systemctl start nginx.service";
	must_advise("on be1: systemctl start nginx.service");
	must_have(HOLDFAST__PROBLEM__BACKEND_NOT_ANSWERING, HF_OUTAGE);
	b.backend[1].finding = "nothing listens";
	must_tell("", "no backend answers new connections; for example be1: nothing listens");
}

static void syns_at_an_unused_vip_are_no_outage(void **state)
{
	(void)state;
	reset();
	set_unanswered(30, 30, 30, 30);
	set_answered(0, 0, 0, 0);
	must_have(HOLDFAST__PROBLEM__POOL_NOT_ANSWERING, HF_DOUBT);
	a.service.has_answered = true;
	must_have(HOLDFAST__PROBLEM__POOL_NOT_ANSWERING, HF_OUTAGE);
	a.backend[0].reports = a.backend[1].reports = true; /* and they show no fault */
	must_tell_nothing();
}

static void a_lockout_counts_unless_another_node_serves(void **state)
{
	(void)state;
	reset();
	a.service.packets = b.service.packets = 1;
	a.service.lockout_ms = a.service.quiet_ms = b.service.quiet_ms = 9000;
	must_have(HOLDFAST__PROBLEM__CLIENTS_DENIED, HF_DOUBT);
	a.service.sudden_lockout = true;
	must_have(HOLDFAST__PROBLEM__CLIENTS_DENIED, HF_OUTAGE);
	b.service.quiet_ms = 1000;
	must_tell_nothing();
}

static void a_failed_probe_turns_a_doubt_into_an_outage(void **state)
{
	(void)state;
	reset();
	b.service.silent = 30;
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_DOUBT);
	b.service.backend_probe = "not sent";
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_DOUBT);
	b.service.backend_probe = "silent";
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_OUTAGE);
	a.service.backend_probe = "answers";
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_DOUBT);

	a.service.backend_probe = "refuses";
	b.service.silent = 3; /* too few for a report to show a fault */
	a.backend[0].reports = a.backend[1].reports = true;
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_OUTAGE);
	b.backend[0].finding = b.backend[1].finding = "its firewall drops them";
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_OUTAGE);
	must_tell("", "port 80: no client gets an answer; for example be1: its firewall");
	b.service.silent = 1;
	b.service.backend_probe = "silent";
	must_tell_nothing();
}

/* Of two nodes by ARP, only the holder has seen answers. */
static void answers_through_any_node_count(void **state)
{
	(void)state;
	reset();
	b.service.silent = 30;
	b.service.has_answered = true;
	must_have(HOLDFAST__PROBLEM__SERVICE_NOT_ANSWERING, HF_OUTAGE);
}

/* b has counted the last 10 s, and a the 10 s that ended five seconds ago. */
static void the_node_that_notices_first_is_not_blamed(void **state)
{
	(void)state;
	reset();
	set_answered(30, 0, 60, 60);
	b.backend[0].mute = true;
	must_have(HOLDFAST__PROBLEM__BACKEND_NOT_ANSWERING, HF_OUTAGE);
}

/* The VIP's service on both nodes: since when no packet has come, and new flows of late. */
static void set_arrivals(uint64_t quiet_on_a, uint64_t quiet_on_b, uint64_t flows_on_a,
			 uint64_t before)
{
	a.service.quiet_ms = quiet_on_a;
	b.service.quiet_ms = quiet_on_b;
	a.service.flows_lately = flows_on_a;
	a.service.packets_before = b.service.packets_before = before;
}

/* How long packets had come all the time, on both. */
static void set_busy(uint64_t busy_ms)
{
	a.service.busy_ms = b.service.busy_ms = busy_ms;
}

static void a_node_that_routers_pass_over_is_told(void **state)
{
	(void)state;
	reset();
	set_arrivals(0, 70000, 5, 1000);
	set_busy(600000);
	must_tell("b", "no packet for 203.0.113.10 has reached this node for 70 s");
	set_arrivals(0, 9000, 50, 1000);
	set_busy(600000);
	must_tell("b", "no packet for 203.0.113.10 has reached this node for 9 s");
	set_arrivals(4500, 9000, 50, 1000); /* none may come to the other node any more, either */
	set_busy(600000);
	must_tell_nothing();
	set_arrivals(0, 70000, 2, 1000); /* too few clients to tell */
	set_busy(600000);
	must_tell_nothing();
	set_arrivals(0, 70000, 500, 1000); /* they have just come, and this node has not looked */
	set_busy(5000);
	must_tell_nothing();
	set_arrivals(0, 70000, 50, 1000);
	set_busy(600000);
	b.vip.since_ms = 5000; /* announced a moment ago */
	must_tell_nothing();
}

/* Another VIP, whose packets come to the same node, or to the other one. */
static void add_vip(bool is_turned_round)
{
	static Holdfast__ServiceState second[2], *services[2][2];
	static Holdfast__VipState vip, *vips[2][2];

	vip = a.vip;
	vip.address = "203.0.113.11";
	for (int i = 0; i < 2; i++) {
		struct fake_node *n = i ? &b : &a;

		second[i] = (i != is_turned_round ? &b : &a)->service;
		second[i].address = vip.address;
		services[i][0] = &n->service;
		services[i][1] = &second[i];
		vips[i][0] = &n->vip;
		vips[i][1] = &vip;
		n->services.services = services[i];
		n->services.n_services = 2;
		n->lbbgp.vips = vips[i];
		n->lbbgp.n_vips = 2;
	}
}

static void must_be_about_services(uint32_t count)
{
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, 1);
	assert_int_equal(problems.list[0].service_count, count);
	hf_problems_free(&problems);
}

static void an_outage_lists_all_of_its_services(void **state)
{
	(void)state;
	reset();
	b.service.silent = 30;
	b.service.backend_probe = "silent";
	add_vip(false);
	must_be_about_services(2);
	b.services.services[1]->backend_probe = "answers"; /* so it only has a flood */
	must_be_about_services(1);

	reset();
	a.service.probes = b.service.probes = "lost";
	a.service.quiet_ms = b.service.quiet_ms = a.service.lost_ms = b.service.lost_ms = 20000;
	add_vip(false);
	must_be_about_services(2);
}

static void a_node_without_any_vip_is_told_sooner(void **state)
{
	(void)state;
	reset();
	set_arrivals(0, 10000, 20, 1000); /* too few for one VIP */
	set_busy(600000);
	must_tell_nothing();
	set_arrivals(0, 10000, 20, 1000);
	set_busy(600000);
	add_vip(false);
	must_tell("b", "no packet for 203.0.113.10 and 1 other has reached this node for 10 s");
}

static void a_node_that_refuses_clients_is_told(void **state)
{
	(void)state;
	reset();
	add_vip(false);
	a.lbnode.reloaded_ms = b.lbnode.reloaded_ms = 20000;
	b.services.n_services = 1;
	must_tell("b", "announces 203.0.113.11, but its configuration has no service for tcp port");
	add_vip(false);
	a.lbnode.reloaded_ms = 5000; /* others may follow */
	b.lbnode.reloaded_ms = 20000;
	b.services.n_services = 1;
	must_tell_nothing();
}

static void routers_that_hash_addresses_alone_are_told(void **state)
{
	(void)state;
	reset();
	set_arrivals(0, 70000, 50, 1000);
	set_busy(600000);
	add_vip(true);
	must_tell("", "routers hash flows by addresses alone");
}

static void a_node_that_gets_more_than_its_share_is_told(void **state)
{
	(void)state;
	reset();
	a.service.flows_lately = 900;
	b.service.flows_lately = 100;
	must_tell("a", "this node gets 1.8 times its share of the new flows to 203.0.113.10");
	a.service.flows_lately = 90; /* too few to tell */
	b.service.flows_lately = 10;
	must_tell_nothing();
	a.service.flows_lately = 700;
	b.service.flows_lately = 300;
	must_tell_nothing();
}

/* Each limit is told, too, of the path. */
static void a_node_whose_link_loses_large_packets_is_told(void **state)
{
	struct hf_problems problems;
	uint32_t found = 0;

	(void)state;
	reset();
	for (int round = 0; round < 2; round++) {
		b.backend[0].learnt_mtu = 1400;
		b.backend[1].learnt_mtu = round ? 0 : 1400;
		hf_problems_find(&problems, &cluster);
		for (uint32_t i = 0; i < problems.count; i++)
			found += strstr(problems.list[i].text,
					"packets of more than 1400 bytes get lost on the path to "
					"this node") != NULL;
		hf_problems_free(&problems);
		assert_int_equal(found, 1);
	}
	reset();
}

static void a_vip_that_nobody_uses_is_a_doubt_for_an_hour(void **state)
{
	(void)state;
	reset();
	set_arrivals(80000, 90000, 0, 1000);
	must_tell("", "no packet for 203.0.113.10 has reached any node for 80 s, after 2000");
	set_arrivals(80000, 90000, 0, 3); /* few come anyway */
	must_tell_nothing();
	set_arrivals(80000, 90000, 0, 0);
	must_tell("", "no packet for 203.0.113.10 has ever arrived");
	set_arrivals(7200000, 7200000, 0, 0);
	must_tell_nothing();
}

static void a_nodes_fault_is_told_of_that_node(void **state)
{
	static char *ill = "BIRD is ill", *sources[] = { "192.0.2.0/24", "2001:db8::/64" };
	Holdfast__Flood flood = HOLDFAST__FLOOD__INIT;

	(void)state;
	reset();
	nodes[1].liveness = HF_NODE_DEAD;
	must_tell("b", "the node is dead, or can't be reached: no other node has heard it on UDP "
		       "port 6090");

	/* Without its syncd nothing of the node is heard: that is one fault, not three. */
	nodes[1].syncd = NULL;
	nodes[1].lbnode = NULL;
	nodes[1].lbbgp = NULL;
	for (int i = 1; i < HF_PROGRAM_COUNT; i++)
		snprintf(nodes[1].error[i], HF_QUERY_ERROR_SIZE, "silent");
	must_tell("b", "its syncd can't be asked");

	/* As others say it is alive; one that is new is given time. */
	b.member[0].heard_ms = 20000;
	must_tell("b", "it has not heard a by UDP");
	b.member[0].heard_ms = -1;
	b.member[0].since_ms = 500;
	must_tell_nothing();

	a.lbnode.clock_s = 1795700000;
	b.lbnode.clock_s = a.lbnode.clock_s + 4;
	must_tell_nothing();
	a.lbnode.clock_s = 1795700000;
	b.lbnode.clock_s = a.lbnode.clock_s + 3604;
	must_tell("", "the clock of b is 3604 s ahead of that of a");

	nodes[1].liveness = HF_NODE_LEFT;
	must_tell("b", "its syncd was stopped");
	nodes[1].liveness = HF_NODE_LEFT; /* as far as a can tell, which does not understand it */
	a.syncd.other_key = "192.0.2.12";
	hf_address_parse("192.0.2.12", &nodes[1].address);
	must_tell_nothing();

	a.lbbgp.problems = b.lbbgp.problems = &ill;
	a.lbbgp.n_problems = b.lbbgp.n_problems = 1;
	must_tell("a, b", "BIRD is ill");

	b.lbnode.ready = false;
	b.lbnode.why_not = "because";
	must_tell("b", "not ready to serve: because");

	a.lbnode.reload_error = "f:1: no";
	must_tell("a", "the last reload was refused: f:1: no");

	b.lbbgp.problems = &ill;
	b.lbbgp.n_problems = 1;
	must_tell("b", "BIRD is ill");

	b.syncd.shared_key = "/etc/cluster.key";
	must_tell("b", "members of the group holdfast can read the cluster key");

	a.interface.missed = 1200;
	must_tell("a", "lost 1200 packets");
	a.interface.send_errors = 12;
	must_tell("a", "the driver of eth0 could not send 12 packets");
	a.interface.cannot_send = true;
	must_tell("a", "eth0 is a veth whose other end takes no packets");

	a.lbnode.pins = 90;
	a.lbnode.pins_room = 100;
	must_tell("a", "90 % of the flow table");
	a.lbnode.pins = 90;
	a.lbnode.pins_room = 100;
	a.lbnode.flood = &flood;
	flood.connections = 80;
	flood.sources = sources;
	flood.n_sources = 2;
	must_tell("a", "a flood fills the flow table: 80 connections have opened and sent nothing "
		       "more; nearly all come from 192.0.2.0/24, 2001:db8::/64");

	b.backend[0].dissents = true;
	b.backend[0].check = "down";
	b.backend[0].check_cause = "refused";
	must_tell("b", "this node finds backend web/be1 down, but other nodes find it up: refused");
}

static void set_out(Holdfast__BackendState *backend, char *state, uint64_t pins)
{
	backend->state = state;
	backend->weight = 0;
	backend->pins = pins;
	backend->unreached = true;
}

static void a_backend_without_a_next_hop_is_told_if_it_has_clients(void **state)
{
	(void)state;
	reset();
	b.backend[0].unreached = true;
	must_tell("b", "no route to backend be1");
	a.backend[0].unreached = b.backend[0].unreached = true;
	must_tell("a, b", "pool web: no route to backend be1");
	set_out(&b.backend[0], "drained", 1);
	must_tell("b", "no route to backend be1");
	set_out(&b.backend[0], "drained", 0);
	must_tell_nothing();
	set_out(&a.backend[0], "disabled", 0);
	must_tell_nothing();
}

static void a_drained_node_is_told_with_its_author(void **state)
{
	Holdfast__NodeDrain drain = HOLDFAST__NODE_DRAIN__INIT;

	(void)state;
	reset();
	b.lbnode.draining = true; /* by an lbnode that does not say by whom */
	must_tell("b", "the node is drained by an operator");

	drain.author = "alice";
	drain.set_at = 1795700000000ULL;
	b.lbnode.clock_s = a.lbnode.clock_s = 1795700300;
	b.lbnode.draining = true;
	b.lbnode.drain = &drain;
	must_tell("b", "the node is drained by alice 5 min ago");

	drain.reason = "new kernel";
	b.lbnode.draining = true;
	b.lbnode.drain = &drain;
	must_tell("b", "drained by alice 0 s ago: new kernel"); /* by a clock that was put back */
}

/* Not of a node that was asked for alone, and not as long as somebody has it. */
static void vips_that_are_announced_are_no_outage(void **state)
{
	(void)state;
	reset();
	a.vip.state = b.vip.state = "withdrawn";
	snprintf(cluster.only_node, sizeof(cluster.only_node), "a");
	must_tell_nothing();

	a.vip.state = "withdrawn";
	must_tell_nothing();
}

/* For a moment that is how a VIP moves. */
static void vips_on_too_few_nodes_are_told(void **state)
{
	(void)state;
	reset();
	a.vip.wanted = b.vip.wanted = 2;
	a.vip.chosen_ms = b.vip.chosen_ms = 60000;
	must_tell_nothing();
	a.vip.wanted = b.vip.wanted = 2;
	a.vip.chosen_ms = b.vip.chosen_ms = 60000;
	a.vip.state = "withdrawn";
	must_tell("", "203.0.113.10 is announced by only 1 of 2 nodes");
	a.vip.wanted = b.vip.wanted = 2;
	a.vip.chosen_ms = 60000;
	b.vip.chosen_ms = 1000;
	a.vip.state = "withdrawn";
	must_tell_nothing();
}

static void what_is_no_nodes_own_is_told_once(void **state)
{
	(void)state;
	reset();
	snprintf(cluster.members_error, sizeof(cluster.members_error), "it does not run");
	must_tell("", "nothing is known about other nodes");

	a.vip.state = b.vip.state = "withdrawn";
	must_tell("", "203.0.113.10 is announced by no node");

	/* Wanted, by lbbgp's word, but no BIRD tells anybody. */
	a.lbbgp.bird = b.lbbgp.bird = "";
	must_tell("", "203.0.113.10 is announced by no node");

	for (int i = 0; i < FAKE_BACKENDS; i++)
		a.backend[i].weight = b.backend[i].weight = 0;
	must_tell("", "no backend takes new flows");

	a.backends.n_backends = b.backends.n_backends = 0;
	must_tell("", "pool web has no backends");

	b.lbnode.config++;
	b.lbnode.tables++;
	must_tell("", "different configurations (of services, pools or backends): a against b");

	a.lbnode.shared = 0; /* its vip_ranges may differ, but nothing else */
	a.lbnode.settings = b.lbnode.settings = b.lbnode.shared = 1;
	must_tell_nothing();
	a.lbnode.settings = b.lbnode.shared = 1;
	b.lbnode.settings = 2;
	must_tell("", "different settings");

	b.lbnode.tables++;
	must_tell("", "though their configurations are equal");
	b.lbnode.tables++; /* it has not followed the last verdict yet */
	a.backend[0].verdict_passed = true;
	a.backend[0].verdict_s = 1;
	must_tell_nothing();

	b.syncd.view++;
	must_tell("", "the owners of flows");

	b.syncd.key_ids.len--;
	must_tell("", "different keys");

	/* Verdicts are all nodes': told once. */
	a.backend[0].state = b.backend[0].state = "down";
	a.backend[0].cause = b.backend[0].cause = "refused";
	must_tell("", "backend be1 is down: refused");

	/* One cause is one problem, whatever follows from it. */
	for (int i = 0; i < FAKE_BACKENDS; i++) {
		a.backend[i].state = b.backend[i].state = "down";
		a.backend[i].cause = b.backend[i].cause = "refused";
		a.backend[i].pool_state = b.backend[i].pool_state = "fail-open";
	}
	must_tell("", "2 of 2 backends are down, and traffic still goes to all of them: refused");
	for (int i = 0; i < FAKE_BACKENDS; i++) {
		a.backend[i].state = "down";
		a.backend[i].cause = "refused";
		a.backend[i].pool_state = "fail-open";
	}
	a.backend[1].weight = 0;
	must_tell("", "2 of 2 backends are down, and traffic still goes to 1 of them: refused");
}

static void spoil_all(void)
{
	static char *ill = "BIRD is ill";

	a.lbnode.ready = a.lbnode.sharing = false;
	a.lbnode.why_not = "because";
	a.lbnode.reload_error = a.lbnode.keep_error = "f:1: no";
	a.lbnode.confirm_ms = 5000;
	a.lbnode.unwatched = true;
	a.lbnode.unresolved = 1;
	a.lbnode.pins = a.lbnode.pins_room = 100;
	a.interface.missed = a.interface.send_errors = 100;
	a.interface.mode = "";
	a.syncd.shared_key = "/etc/cluster.key";
	a.member[1].conflict = "192.0.2.99";
	a.member[1].heard_ms = 20000;
	a.lbbgp.problems = &ill;
	a.lbbgp.n_problems = 1;
	a.vip.state = "held";
	b.vip.drained = b.lbnode.draining = true;
	b.lbnode.config++;
	b.lbnode.clock_s = a.lbnode.clock_s + 100;
	b.syncd.key_ids.len--;
	b.syncd.view++;
	b.backend[0].state = a.backend[0].state = "down";
	b.backend[0].dissents = b.backend[1].unreached = true;
	b.backend[1].learnt_mtu = 1400;
}

/* On whichever node: it can be typed as it stands, or it reads as what it is. */
static void remedies_are_commands_or_sentences(void **state)
{
	struct hf_problems problems;

	(void)state;
	reset();
	spoil_all();
	hf_problems_find(&problems, &cluster);
	assert_in_range(problems.count, 20, 40);
	for (uint32_t i = 0; i < problems.count; i++) {
		const char *remedy = problems.list[i].remedy;
		const bool is_sentence = hf_text_is_sentence(remedy);

		if (!remedy[0] || is_sentence != (remedy[strlen(remedy) - 1] == '.') ||
		    (!is_sentence && strpbrk(remedy, ";?,")))
			fail_msg("\"%s\"", remedy);
	}
	hf_problems_free(&problems);
	reset();
}

static void tunnels_from_the_same_addresses_are_told(void **state)
{
	char *one = "198.51.100.16/28", *within = "198.51.100.17", *other = "198.51.100.32/28";

	(void)state;
	a.lbnode.n_tunnel_sources = b.lbnode.n_tunnel_sources = 1;
	a.lbnode.tunnel_sources = &one;
	b.lbnode.tunnel_sources = &within;
	must_tell("", "a and b both send tunnels from 198.51.100.16/28");
	a.lbnode.n_tunnel_sources = b.lbnode.n_tunnel_sources = 1;
	a.lbnode.tunnel_sources = &one;
	b.lbnode.tunnel_sources = &other;
	must_tell_nothing();
}

static void services_without_answers_are_told_together(void **state)
{
	Holdfast__ServiceState second, *services[] = { &a.service, &second };

	(void)state;
	reset();
	a.service.silent = 20;
	second = a.service;
	second.port = 443;
	a.services.services = services;
	a.services.n_services = 2;
	must_tell("", "port 80 and 1 other service: no client gets an answer");
}

static void must_try(const char *remedy)
{
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, 1);
	assert_string_equal(problems.list[0].remedy, remedy);
	hf_problems_free(&problems);
}

static void a_command_that_lbbgp_names_is_the_remedy(void **state)
{
	static char *down = "session spine1 is not up; `birdc show protocols all spine1`";

	(void)state;
	b.lbbgp.problems = &down;
	b.lbbgp.n_problems = 1;
	must_try("on b: birdc show protocols all spine1");
	must_tell("b", "session spine1 is not up");
}

static void an_address_that_a_node_lacks_comes_with_its_command(void **state)
{
	Holdfast__Lack lack = HOLDFAST__LACK__INIT, *lacks = &lack;

	(void)state;
	for (int i = 0; i < 2; i++) {
		lack.is_vip = i == 1;
		lack.address = i ? "203.0.113.10/32" : "198.51.100.16/28";
		b.lbnode.lacks = &lacks;
		b.lbnode.n_lacks = 1;
		must_try(i ? "on b: ip address add 203.0.113.10/32 dev lo"
			   : "on b: ip route add local 198.51.100.16/28 dev lo");
		must_tell("b", i ? "203.0.113.10/32 is served, but is not local on this machine"
				 : "198.51.100.16/28 is in node.addresses, but is not local");
	}
}

static void what_others_remove_is_told(void **state)
{
	Holdfast__SetupProblem setup = HOLDFAST__SETUP_PROBLEM__INIT, *list = &setup;

	(void)state;
	setup.text = "spine1 has a strict rp_filter";
	setup.remedy = "sysctl -w net/ipv4/conf/spine1/rp_filter=2";
	setup.code = HOLDFAST__PROBLEM__SETUP_MISSING;
	b.lbnode.setup_problems = &list;
	b.lbnode.n_setup_problems = 1;
	must_try("on b: sysctl -w net/ipv4/conf/spine1/rp_filter=2");
	must_tell("b", "spine1 has a strict rp_filter");
}

static void drops_are_told_by_their_rate(void **state)
{
	struct hf_node_rates rates;

	(void)state;
	reset();
	reset_later();
	a_later.counter[0].count = 1000;
	a_later.counter[1].count = 50;
	assert_true(hf_node_compute_rates(&nodes[0], &rates));
	assert_true(rates.forwarded == 2000 && rates.dropped == 100);
	assert_string_equal(rates.top_loss_counter->name, "drop_tunnel");
	must_tell("a", "100 packets a second are dropped, most of them as drop_tunnel");
	/* Of a node that was restarted in between nothing is known. */
	reset_later();
	a_later.lbnode.up_ms = 10;
	assert_false(hf_node_compute_rates(&nodes[0], &rates));
}

/* By pool and address, in the first node's order, whatever the others have. */
static void backends_are_summed_over_nodes(void **state)
{
	struct hf_backend_sum *sums;
	struct hf_pool_sum *pools;
	uint32_t count;

	(void)state;
	reset();
	b.backend_list[0] = &b.backend[1];
	b.backend_list[1] = &b.backend[0];
	b.backend[1].address = "192.0.2.199"; /* moved there, and not yet on a */
	b.backend[0].dissents = true;
	sums = hf_sum_backends(&cluster, &count);
	assert_int_equal(count, 2);
	assert_int_equal(sums[0].pins, 1400);
	assert_int_equal(sums[1].pins, 701);
	assert_string_equal(sums[0].dissents, "b disagrees");
	hf_free_backend_sums(sums, count);
	pools = hf_sum_pools(&cluster, &count);
	assert_int_equal(count, 1);
	assert_int_equal(pools[0].total, 2);
	assert_int_equal(pools[0].pins, 2802);
	assert_true(pools[0].packets_per_second < 0);
	free(pools);
}

static bool status_names_large_pool(uint32_t total, uint32_t removed)
{
	struct hf_pool_sum pool = {
		.name = "web", .state = "normal", .total = total, .removed = removed
	};
	const struct hf_status status = { .cluster = &cluster, .pools = &pool, .pool_count = 1 };
	char text[4096] = "";
	FILE *out = fmemopen(text, sizeof(text), "w");

	hf_status_show(out, &status, false);
	fclose(out);
	return strstr(text, "pool web: it has 257 backends, but the promise holds for up to 256");
}

static void a_pool_outside_the_promise_is_named(void **state)
{
	(void)state;
	reset();
	assert_true(status_names_large_pool(257, 0));
	assert_true(status_names_large_pool(250, 7));
	assert_false(hf_pool_is_too_large(256));
}

/* Each of 100 pools has `each` backends that are down. Without names, their problems are equal. */
static uint32_t count_status_lines(uint32_t each, bool has_names, bool shows_all)
{
	static char names[100][8];
	struct hf_pool_sum pools[100];
	struct hf_status status = { HF_STATE_DEGRADED, &cluster, .pools = pools,
				    .pool_count = 100 };
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);
	uint32_t lines = 0;

	for (uint32_t i = 0; i < 100 * each; i++) {
		snprintf(names[i % 100], sizeof(names[0]), "p%u", i % 100);
		pools[i % 100] = (struct hf_pool_sum){ names[i % 100], "normal", .total = each };
		hf_problem_add_pool(hf_problem_add(&status.problems,
						   HOLDFAST__PROBLEM__BACKEND_DOWN, HF_FAULT, NULL,
						   "lbctl backends", "backend b%u is down",
						   has_names ? i : 0),
				    names[i % 100]);
	}
	hf_problems_sort(&status.problems);
	hf_status_show(out, &status, shows_all);
	fclose(out);
	assert_non_null(
		strstr(text, has_names ? "pool p0: backend b0" : "p7 and 92 more: backend"));
	for (size_t i = 0; i < length; i++)
		lines += text[i] == '\n';
	free(text);
	hf_problems_free(&status.problems);
	return lines;
}

static void many_problems_fit_one_screen(void **state)
{
	(void)state;
	reset();
	assert_in_range(count_status_lines(50, true, false), 10, 24);
	assert_in_range(count_status_lines(1, false, false), 10, 24);
	assert_true(count_status_lines(50, true, true) > 10000);
}

static bool status_says(const char *words)
{
	const struct hf_status status = { .cluster = &cluster };
	char text[4096] = "";
	FILE *out = fmemopen(text, sizeof(text), "w");

	hf_status_show(out, &status, false);
	fclose(out);
	return strstr(text, words);
}

static void an_older_lbhost_is_only_noted(void **state)
{
	(void)state;
	reset();
	assert_false(status_says("lbhost is older"));
	a.backend[1].lbhost_older = b.backend[1].lbhost_older = true;
	assert_true(status_says("during an upgrade: on be2\n"));
	b.backend[0].lbhost_older = true;
	assert_true(status_says("on be2 and other backends"));
	must_tell_nothing();
}

static void an_unsupported_lbhost_is_a_problem(void **state)
{
	struct hf_problems problems;

	(void)state;
	reset();
	a.backend[1].lbhost_older = a.backend[1].lbhost_unsupported = true;
	assert_false(status_says("expected during an upgrade"));
	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, 1);
	assert_int_equal(problems.list[0].code, HOLDFAST__PROBLEM__LBHOST_UNSUPPORTED);
	assert_string_equal(problems.list[0].remedy, "Upgrade lbhost on be2.");
	hf_problems_free(&problems);
	reset();
}

static void backends_without_a_slot_are_found(void **state)
{
	struct hf_config_backend backends[] = { { .name = "light", .weight = 1 },
						{ .name = "heavy", .weight = 65535 } };
	struct hf_config_pool pool = { .backends = backends,
				       .backend_count = 2,
				       .table_size = 251 };
	bool *is_light = hf_find_slotless_backends(&pool);

	(void)state;
	assert_true(is_light[0] && !is_light[1]);
	free(is_light);
	backends[0].weight = 65535 / 100;
	is_light = hf_find_slotless_backends(&pool);
	assert_false(is_light[0] || is_light[1]);
	free(is_light);
}

static void must_read(double number, const char *text)
{
	char out[HF_NUMBER_TEXT];

	assert_string_equal(hf_number_text(number, out), text);
}

static void texts_are_fit_for_terminals(void **state)
{
	json_t *json = hf_json_sanitized("a\033[2J\xff\xc3\xa4\n");

	(void)state;
	assert_string_equal(json_string_value(json), "a?[2J?\xc3\xa4?");
	json_decref(json);
	/* C1's "control sequence", "right to left", and the bidi isolates. */
	json = hf_json_sanitized("\xc2\x9b"
				 "2J\xe2\x80\xae"
				 "b\xe2\x81\xa6\xf0\x9f\x98\x80\xc0\x80");
	assert_string_equal(json_string_value(json), "??2J???b???\xf0\x9f\x98\x80??");
	json_decref(json);
}

static void messages_are_fit_for_terminals(void **state)
{
	char name[] = "x\033[2J", cause[] = "\xff";
	Holdfast__Backends list = HOLDFAST__BACKENDS__INIT;
	Holdfast__BackendState backend = HOLDFAST__BACKEND_STATE__INIT, *backends[] = { &backend };

	(void)state;
	backend.name = name;
	backend.cause = cause;
	list.backends = backends;
	list.n_backends = 1;
	hf_message_sanitize(&list.base);
	assert_string_equal(name, "x?[2J");
	assert_string_equal(cause, "?");
}

static void numbers_are_short(void **state)
{
	(void)state;
	must_read(0, "0");
	must_read(9999, "9999");
	must_read(12345, "12.3k");
	must_read(1234567, "1235k");
	must_read(12345678, "12.3M");
	must_read(99999999999.0, "100G");
}

static void add_row(struct hf_table *t, const char *name, int count, const char *why)
{
	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", name));
	hf_table_add(t, count ? hf_cell_text(HF_COLOUR_PLAIN, "%d", count) : HF_CELL_UNKNOWN);
	hf_table_add(t, hf_cell_text(HF_COLOUR_PLAIN, "%s", why));
}

static void tables_are_aligned(void **state)
{
	static const struct hf_column columns[] = {
		{ "name", 0 },
		{ "count", HF_COL_RIGHT },
		{ "why", 0 },
	};
	struct hf_table *t = HF_TABLE(columns);
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	(void)state;
	add_row(t, "a", 7, "");
	add_row(t, "longer", 1234567, "for that");
	add_row(t, "b", 0, "none");
	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "c"));
	hf_table_end_row_with_error(t, "it hangs");
	hf_table_print(t, out);
	fclose(out);
	assert_string_equal(text, "name      count  why\n"
				  "a             7\n"
				  "longer  1234567  for that\n"
				  "b             ?  none\n"
				  "c             ?  it hangs\n");
	free(text);
}

static void vips_count_only_if_routers_are_sent_them(void **state)
{
	(void)state;
	reset();
	a.vip.unsent = b.vip.unsent = true;
	must_tell("", "203.0.113.10 is announced by no node");
	a.session.families[0] = b.session.families[0] = "ipv6";
	must_tell("", "203.0.113.10 is announced by no node");
	a.session.resets = 1;
	must_tell_nothing();
	a.session.resets = 2;
	must_tell("a", "has gone down 2 times in the last minute");
}

static void the_last_node_that_routers_hear_is_found(void **state)
{
	(void)state;
	reset();
	assert_null(hf_find_vip_without_backup(&cluster, &nodes[0], NULL, NULL));
	assert_non_null(
		hf_find_vip_without_backup(&cluster, &nodes[0], NULL, (bool[]){ false, true }));
	b.vip.state = "held";
	assert_null(hf_find_vip_without_backup(&cluster, &nodes[0], NULL, NULL));
	b.session.state = "Active";
	assert_ptr_equal(hf_find_vip_without_backup(&cluster, &nodes[0], NULL, NULL), &a.vip);
	assert_null(hf_find_vip_without_backup(&cluster, &nodes[1], NULL, NULL));
	reset();
	b.vip.unsent = true;
	assert_ptr_equal(hf_find_vip_without_backup(&cluster, &nodes[0], NULL, NULL), &a.vip);
	reset();
	b.lbbgp.draining = true;
	assert_ptr_equal(hf_find_vip_without_backup(&cluster, &nodes[0], NULL, NULL), &a.vip);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(messages_are_json_as_they_describe_themselves),
		cmocka_unit_test(ids_and_addresses_are_texts),
		cmocka_unit_test(a_good_cluster_has_no_problems),
		cmocka_unit_test(a_backend_that_does_not_answer_is_told),
		cmocka_unit_test(what_is_known_of_a_silent_backend_says_where_to_look),
		cmocka_unit_test(connections_that_nobody_answers_are_told),
		cmocka_unit_test(a_node_that_routers_pass_over_is_told),
		cmocka_unit_test(a_node_that_gets_more_than_its_share_is_told),
		cmocka_unit_test(a_node_whose_link_loses_large_packets_is_told),
		cmocka_unit_test(a_vip_that_nobody_uses_is_a_doubt_for_an_hour),
		cmocka_unit_test(a_nodes_fault_is_told_of_that_node),
		cmocka_unit_test(a_backend_without_a_next_hop_is_told_if_it_has_clients),
		cmocka_unit_test(a_drained_node_is_told_with_its_author),
		cmocka_unit_test(vips_on_too_few_nodes_are_told),
		cmocka_unit_test(what_is_no_nodes_own_is_told_once),
		cmocka_unit_test(vips_that_are_announced_are_no_outage),
		cmocka_unit_test(remedies_are_commands_or_sentences),
		cmocka_unit_test(a_pool_outside_the_promise_is_named),
		cmocka_unit_test(many_problems_fit_one_screen),
		cmocka_unit_test(an_older_lbhost_is_only_noted),
		cmocka_unit_test(an_unsupported_lbhost_is_a_problem),
		cmocka_unit_test(backends_without_a_slot_are_found),
		cmocka_unit_test(tunnels_from_the_same_addresses_are_told),
		cmocka_unit_test(an_address_that_a_node_lacks_comes_with_its_command),
		cmocka_unit_test(a_command_that_lbbgp_names_is_the_remedy),
		cmocka_unit_test(a_fault_in_two_pools_is_told_once),
		cmocka_unit_test(services_without_answers_are_told_together),
		cmocka_unit_test(findings_are_told_with_their_remedy),
		cmocka_unit_test(syns_at_an_unused_vip_are_no_outage),
		cmocka_unit_test(a_lockout_counts_unless_another_node_serves),
		cmocka_unit_test(a_failed_probe_turns_a_doubt_into_an_outage),
		cmocka_unit_test(answers_through_any_node_count),
		cmocka_unit_test(an_outage_lists_all_of_its_services),
		cmocka_unit_test(the_node_that_notices_first_is_not_blamed),
		cmocka_unit_test(a_node_without_any_vip_is_told_sooner),
		cmocka_unit_test(a_node_that_refuses_clients_is_told),
		cmocka_unit_test(routers_that_hash_addresses_alone_are_told),
		cmocka_unit_test(what_others_remove_is_told),
		cmocka_unit_test(drops_are_told_by_their_rate),
		cmocka_unit_test(backends_are_summed_over_nodes),
		cmocka_unit_test(messages_are_fit_for_terminals),
		cmocka_unit_test(texts_are_fit_for_terminals),
		cmocka_unit_test(numbers_are_short),
		cmocka_unit_test(tables_are_aligned),
		cmocka_unit_test(vips_count_only_if_routers_are_sent_them),
		cmocka_unit_test(the_last_node_that_routers_hear_is_found),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
