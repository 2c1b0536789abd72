// SPDX-License-Identifier: BSD-2-Clause
/* Clients of every kind. They keep to their schedule even if their connection has broken, so that
 * all ways see the same connections. */
#include <sys/param.h>

#include "lib/packet/flow_hash.h"
#include "tests/sim/flows/world.h"

#define REPEAT_TURNS  4 /* between retransmissions */
#define SHARING_TURNS SECONDS(3)
#define LATE_BYTES    500000 /* by which a late packet has been overtaken */

/* The longest pause between packets, and the longest life, in seconds. Pauses stay below the
 * timeouts tcp_established and udp. */
static const struct habit {
	uint32_t pause, life;
} tcp_habits[] = { { 2, 20 }, { 5, 120 }, { 10, 1800 }, { 600, 3600 }, { 7000, 20000 } },
  udp_habits[] = { { 1, 60 }, { 2, 900 }, { 5, 9000 }, { 29, 3600 }, { 115, 20000 } };

static uint64_t digests[TUPLES];
static uint32_t sources[TUPLES];
static uint16_t ports[TUPLES];
static bool has_sticky_tuples;
static struct hf_conn_list tuples; /* by digest: a tuple's number, in place of the idle time */

bool is_udp(uint32_t client_or_tuple)
{
	return client_or_tuple % SERVICES == TCP_SERVICES;
}

struct hf_packet flow_of(uint32_t tuple)
{
	return (struct hf_packet){ .source = { tuple < TUPLES ? sources[tuple] : ~tuple },
				   .destination = { VIP },
				   .source_port = htons(tuple < TUPLES ? ports[tuple] : 40000),
				   .destination_port = htons(1 + tuple % SERVICES),
				   .protocol = is_udp(tuple) ? IPPROTO_UDP : IPPROTO_TCP,
				   .family = 4 };
}

uint64_t digest_of(uint32_t tuple)
{
	return digests[tuple];
}

uint32_t tuple_of(uint64_t digest)
{
	const struct hf_listed_conn *tuple = hf_conn_list_find(&tuples, digest >> 8);

	must(tuple, "an endless list leaves no pin");
	return tuple->idle_ms;
}

uint32_t slot_hash_of(uint32_t tuple)
{
	return hf_slot_hash(has_sticky_tuples ? hf_client_affinity_hash(flow_of(tuple).source, 32,
									(struct hf_sip_key){ 0, 0 })
					      : digests[tuple]);
}

/* Flow tables are smaller than real ones, so only some pins tell their whole digest. Returns false
 * for any other. */
static bool add_digest(uint64_t digest, uint32_t number)
{
	return hf_pin_flow_hash(hf_pin(digest, 1, HF_PIN_ESTABLISHED),
				hf_primary_bucket(digest, BUCKETS),
				BUCKETS) == (digest & HF_FLOW_HASH_MASK) &&
	       hf_conn_list_add(&tuples, (struct hf_listed_conn){ digest >> 8, .idle_ms = number });
}

static bool add_tuple(uint32_t tuple)
{
	const struct hf_packet p = flow_of(tuple);

	digests[tuple] = hf_flow_hash(&p, (struct hf_sip_key){ 0, 0 });
	return add_digest(digests[tuple], tuple);
}

static bool add_visitor(uint32_t client)
{
	bool is_added = true;

	for (uint16_t pool = 0; pool < POOLS && is_added; pool++)
		is_added = add_digest(key_of_visitor(client, pool), TUPLES + client * POOLS + pool);
	return is_added;
}

/* Tuples differ by their addresses or, for one visitor, by their ports. */
void make_tuples(bool are_sticky)
{
	uint16_t last_port[CLIENTS] = { 0 };
	uint32_t source = 0x64400000;

	if (tuples.count && are_sticky == has_sticky_tuples)
		return;
	free_tuples();
	has_sticky_tuples = are_sticky;
	for (uint32_t i = 0; i < TUPLES; i++) {
		const uint32_t visitor = are_sticky ? visitor_of(i) : i;

		ports[i] = 40000;
		sources[i] = sources[visitor];
		if (visitor == i) {
			do
				sources[i] = htonl(source++);
			while (!(are_sticky ? add_visitor(i) : add_tuple(i)));
		}
		if (are_sticky) {
			do
				ports[i] = ++last_port[visitor];
			while (!add_tuple(i));
		}
	}
}

void free_tuples(void)
{
	hf_conn_list_free(&tuples);
}

static const struct habit *habit_of(uint32_t client)
{
	const uint32_t i = client / SERVICES % (sizeof(tcp_habits) / sizeof(*tcp_habits));

	return is_udp(client) ? &udp_habits[i] : &tcp_habits[i];
}

static struct packet next_packet(uint32_t client, uint8_t tcp_flags)
{
	const struct client *c = &w.client[client];

	return (struct packet){ client,
				is_udp(client) ? 0 : tcp_flags,
				{ c->sequence, c->acknowledgement, tcp_flags & HF_TCP_ACK,
				  tcp_flags & HF_TCP_RST },
				0 };
}

static bool ends_connection_anyway(const struct packet *packet)
{
	const struct socket *s = &w.backend[w.client[packet->client].at].socket[packet->client];

	/* Linux picks an untracked connection up again by an ACK, but not by a FIN. */
	return packet->tcp_flags & HF_TCP_RST ||
	       (packet->tcp_flags & HF_TCP_FIN && s->is_untracked);
}

/* A UDP flow leaves a backend that is down. A notice that says so lasts until the next sweep. */
static bool is_meant_to_move(uint32_t client)
{
	return is_udp(client) && w.turn - w.backend[w.client[client].at].last_down <= SECONDS(2);
}

static void send_packet(struct packet packet)
{
	struct client *c = &w.client[packet.client];
	uint16_t to;

	c->has_closed_guess |= packet.tcp_flags & HF_TCP_FIN && meets_guess(c);
	to = c->at ? carry_packet(route_tuple(c->tuple), &packet) : 0;
	if (to)
		c->stalled_since = 0;
	else if (c->at && !packet.lost_after)
		note_lost_packet(packet.client);
	c->may_be_guessed |= !to && !packet.lost_after && is_young(c) &&
			     (c->has_moved || route_tuple(c->tuple) != c->via);
	if (to && to == c->at) {
		take_packet(to, &packet);
		note_activity(packet.client);
		c->was_shared = c->was_shared || has_record(c);
	} else if (to && !ends_connection_anyway(&packet)) {
		if (!is_meant_to_move(packet.client))
			note_broken(packet.client, to);
		c->at = 0;
	}
}

/* Returns a bit for each backend for which some node has a pin of an open flow of this tuple. */
static uint32_t find_open_pins(uint32_t tuple)
{
	uint32_t backends = 0;

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		const uint64_t pin = n->state == NODE_OFF ? 0 : pin_of(n, tuple);

		if (pin && !hf_pin_is_closed(pin) && hf_pin_state(pin) != HF_PIN_EMBRYONIC)
			backends |= 1U << backend_of_id(n, hf_pin_backend(pin));
	}
	return backends;
}

/* lbnode holds a packet while it asks for the visitor. That is like a repetition soon after. */
static void wait_for_query(struct client *c, uint16_t before)
{
	c->held_since = c->held_since ?: w.turn;
	must(w.turn - MAX(c->held_since, w.last_outage) < SECONDS(3) || w.down,
	     "a sticky client waits only briefly");
	c->at = before;
	c->state = c->state == SYN_LOST ? SYN_LOST : HELD;
	c->next = w.turn + 2;
}

void send_first_packet(uint32_t client)
{
	const struct packet packet = next_packet(client, HF_TCP_SYN);
	struct client *c = &w.client[client];
	const uint16_t before = c->at;
	const uint32_t open_pins = find_open_pins(c->tuple);

	c->began = w.turn;
	c->via = route_tuple(c->tuple);
	c->at = carry_packet(route_tuple(c->tuple), &packet);
	if (!c->at && w.way == BY_AFFINITY) {
		wait_for_query(c, before);
		return;
	}
	c->held_since = 0;
	if (w.way == BY_AFFINITY)
		note_new_flow(client, open_pins >> c->at & 1);
	c->has_stray_syn |= c->state == SYN_LOST && c->at != before;
	c->is_reused |= c->has_stray_syn;
	must(c->at || is_udp(client) || w.last_outage == w.turn || w.down,
	     "each SYN reaches a backend");
	if (c->at && !is_udp(client))
		c->acknowledgement = accept_syn(c->at, &packet);
	c->state = !is_udp(client) && !below(10) ? SYN_LOST : SYN_SENT;
	c->next = w.turn + (c->state == SYN_LOST ? SECONDS(1) : 1);
}

/* In a run of hours, a client comes round to its first ports again. */
static bool is_still_pinned(uint32_t tuple)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->state != NODE_OFF && pin_of(n, tuple))
			return true;
	return false;
}

void connect_client(uint32_t client, bool reuses_port)
{
	struct client *c = &w.client[client];
	const bool is_reused = c->connection && reuses_port;
	const uint32_t next = c->connection ? (c->tuple + CLIENTS) % TUPLES : client;

	*c = (struct client){ .connection = ++w.connections,
			      .tuple = is_reused ? c->tuple : next,
			      .is_reused = is_reused || is_still_pinned(next),
			      .follows_unshared = is_reused &&
						  (c->leaves_unshared_pin || c->follows_unshared) };
	c->has_fast_open = below(2);
	c->sequence = below(UINT32_MAX);
	c->ends = w.turn +
		  below(SECONDS(w.way == BY_AFFINITY && below(8) ? 5 : habit_of(client)->life));
	send_first_packet(client);
}

/* A UDP flow is established once its datagrams have reached one node for two seconds. If it moves
 * before it is shared, it begins again on the next node. */
static bool is_udp_flow_starting(uint32_t client)
{
	struct client *c = &w.client[client];

	if (!is_udp(client))
		return false;
	if (c->was_never_shared) {
		c->was_never_shared = false;
		c->shared_by = 0;
		c->began = w.turn;
		c->via = route_tuple(c->tuple);
	}
	return w.turn - c->began < SECONDS(2);
}

void send_late_packet(uint32_t client)
{
	struct packet packet = next_packet(client, HF_TCP_ACK);

	packet.numbers.sequence -= LATE_BYTES;
	send_packet(packet);
}

void send_data(uint32_t client)
{
	struct client *c = &w.client[client];
	struct packet packet = next_packet(client, HF_TCP_ACK);
	const bool is_starting = is_udp_flow_starting(client);

	/* One in 20 is lost somewhere on its way, and is sent again. */
	if (!below(20)) {
		packet.lost_after = 1 + below(4);
		send_packet(packet);
		packet.lost_after = 0;
	}
	send_packet(packet);
	if (c->state == OPEN && !below(50))
		send_late_packet(client);
	if (!c->shared_by && !is_starting)
		c->shared_by = w.turn + SHARING_TURNS;
	c->sequence += c->state == OPEN ? 1000 : 0; /* the handshake's ACK has no data */
	c->state = OPEN;
	c->next = w.turn + 1 + below(SECONDS(is_starting ? 1 : habit_of(client)->pause));
}

void repeat_lost_packets(void)
{
	for (uint32_t i = 0; w.turn % REPEAT_TURNS == 0 && i < CLIENTS; i++)
		if (w.client[i].at && w.client[i].stalled_since && !is_udp(i))
			send_packet(next_packet(i, HF_TCP_ACK));
}

void half_close(uint32_t client)
{
	w.client[client].is_half_closed = true;
	send_packet(next_packet(client, HF_TCP_ACK | HF_TCP_FIN));
}

/* A FIN, a reset, or no packet that arrives. */
static uint8_t draw_last_packet(void)
{
	const uint32_t how = below(20);

	if (!how)
		return 0;
	return how < 5 ? HF_TCP_RST : HF_TCP_FIN;
}

void close_connection(uint32_t client, uint8_t tcp_flags)
{
	struct client *c = &w.client[client];

	if (tcp_flags)
		send_packet(next_packet(client, HF_TCP_ACK | tcp_flags));
	c->leaves_unshared_pin |= is_udp(client) && is_young(c);
	c->at = 0;
	c->state = CLOSED;
	c->next = w.turn + 1 + below(SECONDS(below(2) ? 2 : 90));
}

bool is_young(const struct client *c)
{
	return !c->shared_by || w.turn < c->shared_by;
}

/* Such a node misses the record that would replace that pin. */
static bool has_old_pin_without_agent(const struct client *c)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->is_agent_stopped && n != c->via && pin_of(n, c->tuple))
			return true;
	return false;
}

/* Notes what keeps the flow's first node from sharing it. */
static void watch_young_flow(uint32_t client)
{
	struct client *c = &w.client[client];
	const bool has_moved = route_tuple(c->tuple) != c->via;

	c->has_moved |= has_moved;
	c->was_never_shared |= c->via->state == NODE_OFF || (!c->shared_by && has_moved);
	if (!c->shared_by && is_udp(client) && (is_cut_off(c->via) || c->via->is_agent_stopped))
		c->was_never_shared = true;
	if (c->shared_by && (find_lost_routes() & ROUTES_TO_NODES || c->via->is_agent_stopped))
		c->shared_by = w.turn + SHARING_TURNS;
	c->leaves_unshared_pin |= c->was_never_shared;
	c->follows_unshared |= c->is_reused && has_old_pin_without_agent(c);
}

void run_clients(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++) {
		struct client *c = &w.client[i];

		if (c->state != CLOSED && c->state != HELD && is_young(c))
			watch_young_flow(i);
		if (w.turn < c->next)
			continue;
		if (c->state == CLOSED)
			connect_client(i, !below(3));
		else if (c->state == SYN_LOST || c->state == HELD)
			send_first_packet(i);
		else if (c->state == SYN_SENT || w.turn < c->ends)
			send_data(i);
		else
			close_connection(i, draw_last_packet());
		if (c->state == SYN_LOST && c->connection % 2) /* or its SYN-ACK is lost */
			drop_syn(c->at, i);
	}
}
