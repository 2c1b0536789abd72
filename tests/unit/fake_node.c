// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/fake_node.h"

#include <stdbool.h>

#define ID(number) (0xfedcba9876543210ULL + (number))

static char *const names[FAKE_MEMBERS] = { "a", "b", "c" };

static void init_member(struct fake_node *n, int i)
{
	Holdfast__NodeMember *m = &n->member[i];
	const uint8_t address[4] = { 192, 0, 2, (uint8_t)(11 + i) };

	holdfast__node_member__init(m);
	n->members[i] = m;
	for (int k = 0; k < 4; k++)
		n->address[i][k] = address[k];
	m->name = names[i];
	m->id = ID(i);
	m->address.data = n->address[i];
	m->address.len = 4;
	m->port = 6090;
	m->state = "alive";
	m->ready = m->serves = true;
	m->version = "1.0.0";
	m->boot = 0x1111 * (i + 1);
	m->epoch = 7;
	m->view = 0xabcdef;
	m->weight = 100;
	m->since_ms = 90000;
	m->heard_ms = 20;
}

static void init_syncd(struct fake_node *n, int number)
{
	Holdfast__Status *s = &n->syncd;

	holdfast__status__init(s);
	s->name = names[number];
	s->cluster = "fake";
	s->version = "1.0.0";
	s->ready = s->settled = s->lbnode = true;
	s->readiness = "ready: it has its snapshot";
	s->epoch = 7;
	s->view = 0xabcdef;
	s->records = 1000 + number;
	for (int i = 0; i < 2; i++)
		init_member(n, i);
	n->member[number].heard_ms = 0;
	s->members = n->members;
	s->n_members = 2;
	holdfast__named_count__init(&n->syncd_counter);
	n->syncd_counter.name = "probes";
	n->syncd_counter.count = 12345;
	n->syncd_counters[0] = &n->syncd_counter;
	s->counters = n->syncd_counters;
	s->n_counters = 1;
	n->key_ids[0] = 0x4f;
	n->key_ids[1] = 0xa0;
	s->key_ids.data = n->key_ids;
	s->key_ids.len = 2;
	s->self = ID(number);
	s->up_ms = 3600000;
}

static void init_counter(Holdfast__Counter *c, Holdfast__Counter **at, char *name, char *text,
			 uint64_t count)
{
	holdfast__counter__init(c);
	c->name = name;
	c->text = text;
	c->count = count;
	*at = c;
}

static void init_lbnode(struct fake_node *n, int number)
{
	Holdfast__NodeFacts *f = &n->lbnode;

	holdfast__node_facts__init(f);
	f->node = names[number];
	f->version = "1.0.0";
	f->kernel = "6.1.0";
	f->knows_holds = f->guards_overrides = true;
	f->up_ms = 1000;
	f->config_path = "/etc/holdfast/holdfast.yaml";
	f->config = 0x1234567890abcdefULL;
	f->tables = 0xfedcULL;
	f->ready = f->sharing = f->bgp = true;
	f->pins_room = 1000000;
	f->pins = 1500;
	f->services = 1;
	holdfast__interface_state__init(&n->interface);
	n->interface.name = "eth0";
	n->interface.mode = "native";
	n->interfaces[0] = &n->interface;
	f->interfaces = n->interfaces;
	f->n_interfaces = 1;
	init_counter(&n->counter[0], &n->counters[0], "forwarded", "packets sent to backends", 0);
	init_counter(&n->counter[1], &n->counters[1], "drop_tunnel", "tunnels to a VIP", 0);
	init_counter(&n->counter[2], &n->counters[2], "drop_redirect", "refused by a device", 0);
	f->counters = n->counters;
	f->n_counters = 3;
	init_counter(&n->sharing_counter, &n->sharing_counters[0], "records_kept", "for others", 5);
	f->sharing_counters = n->sharing_counters;
	f->n_sharing_counters = 1;
	init_counter(&n->pin_state[0], &n->pin_states[0], "established", "", 1400);
	init_counter(&n->pin_state[1], &n->pin_states[1], "closing", "", 100);
	f->pin_states = n->pin_states;
	f->n_pin_states = 2;
}

static void init_session(struct fake_node *n)
{
	Holdfast__SessionState *s = &n->session;

	holdfast__session_state__init(s);
	n->sessions[0] = s;
	s->name = "spine1";
	s->neighbour = "192.0.2.1 AS 65000";
	s->state = "Established";
	s->expected = n->told = true;
	n->family = "ipv4";
	n->missing = "";
	n->exported = n->announced = 1;
	s->families = &n->family;
	s->missing = &n->missing;
	s->exported = &n->exported;
	s->announced = &n->announced;
	s->told = &n->told;
	s->n_families = s->n_missing = s->n_exported = s->n_announced = s->n_told = 1;
}

static void init_lbbgp(struct fake_node *n, int number)
{
	Holdfast__BgpState *b = &n->lbbgp;

	holdfast__bgp_state__init(b);
	b->node = names[number];
	b->local_as = 65001;
	b->version = "1.0.0";
	b->lbnode = "lbnode 1.0.0";
	b->lease_ms = 2900;
	b->ready = b->settled = true;
	b->bird = "2.0.12";
	b->include = "/var/lib/holdfast/bgp/vips.conf";
	b->device = "holdfast0";
	b->vip_count = b->out_count = 1;
	init_session(n);
	b->sessions = n->sessions;
	b->n_sessions = 1;
	holdfast__vip_state__init(&n->vip);
	n->vip.address = "203.0.113.10";
	n->vip.state = "announced";
	n->vip.since_ms = 600000;
	n->vip.usable = n->vip.reachable = 2;
	n->vip.needed = 1;
	n->vip.service = "203.0.113.10:80 tcp";
	n->vips[0] = &n->vip;
	b->vips = n->vips;
	b->n_vips = 1;
	holdfast__bgp_count__init(&n->bgp_counter);
	n->bgp_counter.name = "reconfigurations";
	n->bgp_counter.count = 3;
	n->bgp_counters[0] = &n->bgp_counter;
	b->counters = n->bgp_counters;
	b->n_counters = 1;
}

static void init_service(struct fake_node *n)
{
	Holdfast__ServiceState *s = &n->service;

	holdfast__services__init(&n->services);
	holdfast__service_state__init(s);
	s->address = "203.0.113.10";
	s->port = 80;
	s->protocol = "tcp";
	s->pool = "web";
	s->usable = s->total = 2;
	s->pool_state = "normal";
	n->service_list[0] = s;
	n->services.services = n->service_list;
	n->services.n_services = 1;
}

static void init_backends(struct fake_node *n)
{
	static char *const addresses[FAKE_BACKENDS] = { "192.0.2.101", "192.0.2.102" };
	static char *const backends[FAKE_BACKENDS] = { "be1", "be2" };

	holdfast__backends__init(&n->backends);
	for (int i = 0; i < FAKE_BACKENDS; i++) {
		Holdfast__BackendState *b = &n->backend[i];

		holdfast__backend_state__init(b);
		b->pool = "web";
		b->name = backends[i];
		b->address = addresses[i];
		b->state = "up";
		b->weight = b->configured_weight = 100;
		b->checked = b->verdict_up = true;
		b->check = "up";
		b->pool_state = "normal";
		b->encapsulation = "ipip";
		b->pins = 700 + i;
		n->backend_list[i] = b;
	}
	n->backends.backends = n->backend_list;
	n->backends.n_backends = FAKE_BACKENDS;
}

void fake_node_init(struct fake_node *n, int number)
{
	init_syncd(n, number);
	init_lbnode(n, number);
	init_lbbgp(n, number);
	init_service(n);
	init_backends(n);
	holdfast__overrides__init(&n->overrides);
	holdfast__history__init(&n->history);
}

void fake_node_add_dead(struct fake_node *n)
{
	init_member(n, 2);
	n->member[2].state = "dead";
	n->member[2].gone = true;
	n->member[2].ready = n->member[2].serves = false;
	n->member[2].heard_ms = 30000;
	n->member[2].since_ms = 25000;
	n->syncd.n_members = 3;
}
