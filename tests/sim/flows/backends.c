// SPDX-License-Identifier: BSD-2-Clause
/* Backends as unfriendly as the world's, and their probes and lists. */
#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"
#include "tests/sim/flows/world.h"

#define ENDLESS 40000 /* in place of HF_CONN_LIST_MAX_ENTRIES */

void start_lbhost(uint16_t b, bool has_lbhost)
{
	struct backend *h = &w.backend[b];

	h->has_lbhost = has_lbhost;
	h->started = w.turn;
	h->is_stopped = false;
	h->ticket = 1 + below(1000000);
	h->changes = 0;
	memset(&h->syns, 0, sizeof(h->syns));
	memset(h->sockets_of, 0, sizeof(h->sockets_of));
}

static void misbehave(uint16_t b)
{
	struct backend *h = &w.backend[b];
	const bool is_well = h->has_lbhost && !h->is_stopped;

	if (is_well ? happens(300) : !below(SECONDS(30)))
		start_lbhost(b, !is_well || below(6));
	if (happens(400))
		h->is_stopped = true;
	if (h->lists ? !below(SECONDS(20)) : happens(250))
		h->lists = h->lists ? LISTS_TRUE : 1 + below(LISTS_ENDLESS);
	if (h->lists == LISTS_OTHERS_TOO)
		w.last_lie = w.turn;
	if (happens(h->hides[1] ? 150 : 1000))
		h->hides[1] = !h->hides[1];
	if (!h->has_lbhost)
		h->last_without_returns = w.turn;
	if (!is_well || h->lists || h->started == w.turn || h->hides[1] ||
	    h->sockets_of[1] & HF_SOCKETS_HIDDEN)
		h->last_trouble = w.turn;
}

/* A penalty is followed by a trial, and is remembered for a while after its end. */
static void change_penalty(struct backend *h)
{
	if (h->share == NO_PENALTY)
		h->share = happens(1000) ? 0 : NO_PENALTY;
	else if (!below(SECONDS(15)))
		h->share = h->share == 0 ? 1 : MAX(h->share + 1, HF_PENALTY_PARTS);
}

/* A backend that is also a node dies with it. Checks notice that after 2 s, and probes after 5. An
 * agent that starts before that counts its own probes. */
static void follow_node(uint16_t b)
{
	struct backend *h = &w.backend[b];
	const int64_t turns = w.turn - h->node->since;
	int64_t noticed = h->node->since + SECONDS(5);

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->state != NODE_OFF && n->agent_started <= h->node->since + SECONDS(5))
			noticed = MAX(noticed, n->agent_started + SECONDS(5));
	if (h->node->state == NODE_OFF && w.turn <= noticed)
		w.last_outage = w.turn;
	if (h->node->state == NODE_OFF && turns == SECONDS(2))
		w.down |= 1U << b;
	if (h->node->state == NODE_UP && turns == SECONDS(2))
		w.down &= ~(1U << b);
}

void reboot_backend(uint16_t b)
{
	struct backend *h = &w.backend[b];

	for (struct client *c = w.client; c < w.client + CLIENTS; c++)
		if (c->at == b)
			c->at = 0;
	memset(h->socket, 0, sizeof(h->socket));
	hf_nat_table_clear(&h->nat);
	start_lbhost(b, h->has_lbhost);
}

static bool is_down_anywhere(uint16_t b)
{
	uint32_t down = w.down;

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		down |= has_agent(n) ? n->down : 0;
	return down >> b & 1;
}

static void close_socket(struct backend *h, struct socket *s)
{
	s->closed = w.turn;
	report_end(h, s);
}

void run_backend(uint16_t b)
{
	struct backend *h = &w.backend[b];

	change_penalty(h);
	if (h->node)
		follow_node(b);
	if (is_down_anywhere(b))
		h->last_down = w.turn;
	if (h->kind == UNRELIABLE)
		misbehave(b);
	if (h->sends_cookies ? !below(SECONDS(20)) : happens(100))
		h->sends_cookies = !h->sends_cookies;
	if (happens(300))
		flush_conntrack(b);
	if (happens(100)) /* dead sockets time out */
		for (uint32_t i = 0; i < CLIENTS; i++)
			if (w.client[i].at != b && !h->socket[i].closed)
				close_socket(h, &h->socket[i]);
}

uint32_t accept_syn(uint16_t b, const struct packet *syn)
{
	struct client *c = &w.client[syn->client];
	const struct hf_packet flow = flow_of(c->tuple);
	const uint64_t hash = hf_syn_hash(&flow, syn->numbers.sequence);
	const uint32_t service = syn->client % SERVICES,
		       first = hf_hash_mix64(c->connection << 8 | b);
	const uint32_t early = c->has_fast_open ? 1000 : 0;
	struct backend *h = &w.backend[b];
	const uint32_t before = h->sockets_of[service];

	h->socket[syn->client] = (struct socket){
		.connection = c->connection,
		.tuple = c->tuple,
		.opened = w.turn,
		.active = w.turn,
		.end = { HF_TCP_HALF_OPEN, syn->numbers.sequence, 65535, first + early,
			 .max_unacked = early },
		.is_hidden = h->hides[service],
		/* Two answers with the same cookie would both lead to a connection. */
		.is_cookie = h->sends_cookies && h->kind != BEHIND_NAT && !h->hides[service] &&
			     c->state != SYN_LOST,
	};
	hf_syn_filter_add(&h->syns, hash, NOW.ms * 1000000);
	c->cookie_syn = h->socket[syn->client].is_cookie ? hash : 0;
	if (c->cookie_syn)
		return first;
	h->sockets_of[service] |= h->hides[service] ? HF_SOCKETS_HIDDEN : HF_SOCKETS_VISIBLE;
	h->has_hidden |= h->hides[service];
	h->changes += h->sockets_of[service] != before;
	return first;
}

void drop_syn(uint16_t b, uint32_t client)
{
	if (w.backend[b].kind == BEHIND_NAT)
		w.backend[b].socket[client].end.phase = HF_TCP_ABSENT;
}

void take_packet(uint16_t b, const struct packet *packet)
{
	struct socket *s = &w.backend[b].socket[packet->client];

	w.client[packet->client].cookie_syn = 0;
	s->active = w.turn;
	s->was_picked_up |= s->is_untracked;
	s->is_untracked = s->is_cookie = false;
	s->end.phase = HF_TCP_OPEN;
	s->end.receive_next = w.client[packet->client].sequence;
	if (packet->tcp_flags & (HF_TCP_FIN | HF_TCP_RST) &&
	    !w.client[packet->client].is_half_closed) {
		close_socket(&w.backend[b], s);
		s->end.phase = packet->tcp_flags & HF_TCP_RST ? HF_TCP_UNCERTAIN : HF_TCP_CLOSED;
	}
}

static bool keeps_cookie_ack(uint16_t b, const struct client *c)
{
	return c->cookie_syn &&
	       hf_syn_filter_has(&w.backend[b].syns, c->cookie_syn, NOW.ms * 1000000);
}

/* Whether it keeps a packet that it is asked to return. */
bool keeps_packet(uint16_t b, const struct packet *packet)
{
	const struct socket *s = &w.backend[b].socket[packet->client];
	const struct hf_tcp_state end = visible_end(&w.backend[b], s);

	if (!w.backend[b].has_lbhost || packet->tcp_flags & HF_TCP_SYN)
		return true;
	if (end.phase == HF_TCP_ABSENT || s->tuple != w.client[packet->client].tuple)
		return keeps_cookie_ack(b, &w.client[packet->client]);
	return hf_segment_matches(&end, packet->numbers);
}

/* A packet that it has kept may fit an earlier connection's socket by chance. The kernel drops that
 * for its acknowledgement, and sends no reset (RFC 5961 section 5). */
bool ignores_packet(uint16_t b, const struct packet *packet)
{
	return w.backend[b].has_lbhost && !(packet->tcp_flags & HF_TCP_SYN) &&
	       w.backend[b].socket[packet->client].connection !=
		       w.client[packet->client].connection;
}

static void answer_probe(struct node *n, uint16_t id)
{
	const struct backend *h = &w.backend[backend_of_id(n, id)];
	const uint32_t sockets = h->sockets_of[0] | h->sockets_of[1];
	struct hf_return_probe probe = {
		.backend = id,
		.list_port = !h->is_stopped,
		.sockets = sockets & HF_SOCKETS_HIDDEN ? HF_SOCKETS_HIDDEN : sockets,
		.changes = h->changes,
		.host_version = HF_LBHOST_VERSION,
		.ticket = h->ticket,
	};

	if (h->has_lbhost && h->kind != RETURNS_FILTERED)
		hf_agents_on_probe_returned(&n->homes->agents, &probe, NOW);
}

static bool give_entry(struct fetch *f, enum hf_conn_entry_kind kind, uint32_t tuple,
		       uint32_t value)
{
	const struct hf_conn_list_entry entry = { kind, flow_of(tuple), value };

	return hf_list_import_add(&f->listing, &entry);
}

static bool fails_by_chance(const struct backend *h, uint32_t once_in)
{
	return h->kind == UNRELIABLE && !w.is_calm && !hf_random_below(&w.chance, once_in);
}

static void give_sockets(struct fetch *f, struct backend *h)
{
	for (uint32_t i = 0; i < CLIENTS; i++) {
		struct socket then = h->socket[i], *s = &then;

		if (s->closed > f->taken) {
			s->closed = 0;
			s->end.phase = s->end.phase == HF_TCP_ABSENT ? HF_TCP_ABSENT : HF_TCP_OPEN;
		}
		if (s->opened <= f->taken && hf_is_listed_phase(visible_end(h, s).phase)) {
			give_entry(f, HF_CONN_ENTRY_CONNECTION, s->tuple,
				   MAX(f->taken - s->active, 0) * TURN_MS);
		} else if (h->lists && i % SERVICES == 0) {
			give_entry(f, HF_CONN_ENTRY_CONNECTION, w.client[i].tuple, UINT32_MAX);
		}
	}
}

/* Returns 0 or a negative errno. Connections that a list invents have long been idle. */
static int give_list(struct fetch *f, struct backend *h)
{
	if (h->is_stopped || !h->has_lbhost)
		return -ECONNREFUSED;
	if (h->lists == LISTS_BLOCKED || f->listing.request.ticket != h->ticket)
		return -ECONNRESET;
	give_entry(f, HF_CONN_ENTRY_AGE, 0, f->listing.request.max_age.ms / TURN_MS * TURN_MS);
	for (uint32_t i = 0; i < TCP_SERVICES; i++)
		give_entry(f, HF_CONN_ENTRY_SERVICE, i, h->sockets_of[i]);
	give_sockets(f, h);
	if (h->kind == BEHIND_NAT)
		give_translations(&f->listing, h);
	for (uint32_t tuple = TUPLES; h->lists == LISTS_ENDLESS; tuple += SERVICES)
		if (!give_entry(f, HF_CONN_ENTRY_CONNECTION, tuple, UINT32_MAX) ||
		    tuple > TUPLES + ENDLESS)
			return -EDQUOT;
	return fails_by_chance(h, 20) ? -ETIMEDOUT : 0;
}

void ask_backend(struct node *n, uint16_t id)
{
	struct backend *h = &w.backend[backend_of_id(n, id)];
	const bool is_reached = reaches_backend(n, backend_of_id(n, id));
	struct fetch *f = &n->fetch[id];

	hf_agents_set_member_state(&n->homes->agents, id,
				   hf_backend_member_state(hf_backends_get(n->backends, id)));
	if (hf_agents_start_probe(&n->homes->agents, id, NOW)) {
		if (is_reached)
			answer_probe(n, id);
		else if (!has_route(n, backend_of_id(n, id)))
			hf_agents_on_probe_unsent(&n->homes->agents, id);
	}
	if (f->ends == w.turn) {
		hf_list_import_finish(&f->listing, is_reached ? give_list(f, h) : -ENETUNREACH,
				      NOW);
		f->ends = 0;
	}
	hf_list_import_replicate_last_list(&f->listing, id, NOW);
	if (f->ends || !hf_list_import_start(&f->listing, id, NOW))
		return;
	f->ends = w.turn + 1 + (fails_by_chance(h, 5) ? hf_random_below(&w.chance, 40) : 0);
	f->listing.request.max_age.ms = MIN(f->listing.request.max_age.ms, 3000);
	f->taken = w.turn - f->listing.request.max_age.ms / TURN_MS;
}
