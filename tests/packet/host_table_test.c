// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tests the table of docs/internals/hosts.md, "Which packets a host keeps", against the kernel. A
 * client opens connections from one port, to this host and to others. Its packets are dropped,
 * repeated and reordered, and the server reads, writes, stalls and closes. The claims:
 *
 * - lbhost keeps a packet that changes a socket, unless its client has given the connection up, or
 *   NAT has lost its entry.
 * - It keeps none that is answered by a reset, unless the connection was here and has ended.
 * - It keeps no data of a connection to another host, even if that host shares this one's kernel.
 * - It lists an established connection, and none that has neither a socket nor an entry.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/mix.h"
#include "lib/packet/returns.h"
#include "tests/packet/container.h"
#include "tests/seed.h"
#include "tests/unit/unit.h"

#define FLOWS	       400
#define STEPS	       150
#define IN_TRANSIT_MAX 32
#define DATA	       100 /* bytes in a segment */
#define WINDOW	       8000

/* A connection is known by the first sequence number of its server. */
struct segment {
	uint32_t connection; /* 0: the client has none */
	uint32_t sequence, acknowledgement, length;
	uint8_t flags;
	bool is_elsewhere; /* its connection is another host's */
};

static struct {
	struct flow flow;
	enum { CLOSED, SYN_SENT, OPEN } state;
	uint32_t connection;
	uint32_t unacknowledged, next, received;
	bool is_elsewhere, has_sent_fin;
} client;

static struct {
	int socket;	     /* negative: none is accepted */
	uint32_t connection; /* of its last SYN-ACK */
	bool is_untracked;   /* an entry of the flow was deleted */
} server;

static struct segment in_transit[IN_TRANSIT_MAX];
static uint32_t transit_count, resets_seen, states_seen;
static uint64_t draws;

static uint32_t below(uint32_t n)
{
	return hf_hash_mix64(++draws) % n;
}

/* Prints a line if the environment's HF_FLOW names the client's port. */
__attribute__((format(printf, 1, 2))) static void trace(const char *format, ...)
{
	const char *port = getenv("HF_FLOW");
	va_list arguments;

	if (!port || strtoul(port, NULL, 10) != client.flow.client_port)
		return;
	va_start(arguments, format);
	vfprintf(stderr, format, arguments);
	va_end(arguments);
	fputc('\n', stderr);
}

static void require(bool holds, const char *claim)
{
	if (!holds)
		fail_msg("violated: %s; HF_FLOW=%u shows the packets", claim,
			 client.flow.client_port);
}

/* The client. */

static void send_segment(uint8_t flags, uint32_t sequence, uint32_t length)
{
	if (transit_count < IN_TRANSIT_MAX)
		in_transit[transit_count++] = (struct segment){
			client.connection,
			sequence,
			flags & HF_TCP_ACK ? client.received : 0,
			length,
			flags,
			client.is_elsewhere,
		};
}

/* Linux begins just beyond the last connection's numbers if that was in TIME_WAIT. */
static void begin_connection(void)
{
	static const uint32_t steps[] = { 65537, 65537, 1000000007, -300000007 };

	client.connection = 0;
	client.unacknowledged = client.next + steps[below(4)];
	client.next = client.unacknowledged + 1;
	client.state = SYN_SENT;
	client.is_elsewhere = client.has_sent_fin = false;
	send_segment(HF_TCP_SYN, client.unacknowledged, 0);
}

static void establish(uint32_t server_sequence)
{
	client.state = OPEN;
	client.connection = server_sequence;
	client.unacknowledged = client.next;
	client.received = server_sequence + 1;
	send_segment(HF_TCP_ACK, client.next, 0);
}

static void retransmit(void)
{
	const uint32_t missing = client.next - client.unacknowledged;

	if (missing == 1)
		send_segment(HF_TCP_ACK | HF_TCP_FIN, client.unacknowledged, 0);
	else
		send_segment(HF_TCP_ACK, client.unacknowledged, missing ? DATA : 0);
}

static void act_while_open(void)
{
	const uint32_t action = below(20);

	if (action < 10 && !client.has_sent_fin && client.next - client.unacknowledged < WINDOW) {
		send_segment(HF_TCP_ACK, client.next, DATA);
		client.next += DATA;
	} else if (action < 12 && !client.has_sent_fin) {
		send_segment(HF_TCP_ACK | HF_TCP_FIN, client.next++, 0);
		client.has_sent_fin = true;
	} else if (action < 18) {
		retransmit();
	} else {
		if (action == 18)
			send_segment(HF_TCP_RST | HF_TCP_ACK, client.next, 0);
		client.state = CLOSED;
	}
}

static void act_as_client(void)
{
	if (client.state == OPEN) {
		act_while_open();
	} else if (client.state == CLOSED) {
		begin_connection();
	} else if (below(3)) {
		send_segment(HF_TCP_SYN, client.unacknowledged, 0);
	} else {
		client.is_elsewhere = true;
		establish(below(UINT32_MAX));
	}
}

/* RFC 9293 section 3.10.7, without a buffer for segments that come too early. */
static void receive(const struct tcphdr *tcp, uint32_t length)
{
	const uint32_t sequence = ntohl(tcp->seq), acknowledgement = ntohl(tcp->ack_seq);

	if (tcp->rst) {
		if (client.state == OPEN && sequence == client.received)
			client.state = CLOSED;
	} else if (client.state == SYN_SENT && tcp->syn && acknowledgement == client.next) {
		establish(sequence);
	} else if (client.state != OPEN) {
		send_segment(HF_TCP_RST, acknowledgement, 0);
	} else if (!client.is_elsewhere && !tcp->syn) {
		if (client.next - acknowledgement < client.next - client.unacknowledged)
			client.unacknowledged = acknowledgement;
		if (sequence == client.received)
			client.received += length + tcp->fin;
		if (length || tcp->fin)
			send_segment(HF_TCP_ACK, client.next, 0);
	}
}

/* The network. */

/* Returns the flags of all that the host has sent. `are_lost`: the client gets none of it. */
static uint8_t carry_answers(bool are_lost)
{
	uint8_t flags = 0;
	struct tcphdr tcp;
	struct frame f;

	while (container_answer(&f)) {
		memcpy(&tcp, f.bytes + f.l4, sizeof(tcp));
		if (tcp.dest != htons(client.flow.client_port))
			continue;
		flags |= tcp.th_flags;
		if (tcp.syn)
			server.connection = ntohl(tcp.seq);
		trace("    answer %#x, numbers %u and %u", tcp.th_flags, ntohl(tcp.seq),
		      ntohl(tcp.ack_seq));
		/* What NAT has not translated comes from another port. */
		if (!are_lost && tcp.source == htons(client.flow.port) && below(5))
			receive(&tcp, f.length - f.l4 - tcp.doff * 4);
	}
	return flags;
}

static void make_frame(struct frame *f, const struct segment *s)
{
	const uint32_t numbers[] = { htonl(s->sequence), htonl(s->acknowledgement) };
	const bool is_ipv4 = client.flow.family == 4;

	frame_flow(f, IPPROTO_TCP, is_ipv4 ? CLIENT4 : CLIENT6, client.flow.client_port,
		   is_ipv4 ? VIP4 : VIP6, client.flow.port, s->flags, s->length);
	memcpy(f->bytes + f->l4 + offsetof(struct tcphdr, seq), numbers, sizeof(numbers));
	frame_finish(f);
}

/* Each comes from another address, since lbhost judges only the first of a train
 * (bpf/fast_path.h). */
static bool is_kept(const struct frame *inner)
{
	static uint16_t count;
	struct frame f;
	uint32_t verdict;

	host_ipip(&f, inner, HF_FORMAT("2001:db8:1b:1::%x", count++), BACKEND6);
	f.bytes[f.l3 + offsetof(struct ipv6hdr, hop_limit)] = HF_RETURN_TTL;
	verdict = host_inward(&f);
	assert_true(verdict == XDP_PASS || verdict == XDP_TX);
	return verdict == XDP_PASS;
}

static bool has_connection_here(void)
{
	return client.state == OPEN && client.connection == server.connection;
}

static void check_verdict(const struct segment *s, bool kept, bool is_accepted, bool is_reset,
			  bool has_socket)
{
	const bool is_live = has_connection_here() && s->connection == client.connection;
	/* An earlier connection's reset may end the present one in the stack, and need not. */
	const bool is_present = !s->connection || s->connection == server.connection;
	const bool opens_or_resets = is_present && s->flags & (HF_TCP_SYN | HF_TCP_RST);

	if (is_accepted && !is_reset && (is_live || opens_or_resets))
		require(kept, "a packet that the stack accepts is kept");
	if (is_reset && (s->is_elsewhere || (is_live && has_socket)))
		require(!kept, "a packet that the stack resets is returned");
	if (s->is_elsewhere && !(s->flags & (HF_TCP_SYN | HF_TCP_RST)))
		require(!kept, "a packet of another host's connection is returned");
}

/* A returned packet of this host's connection is delivered, too, as it is when a search ends. */
static void arrive(const struct segment *s, bool is_stalled)
{
	const struct socket_view before = container_view(&client.flow);
	struct socket_view after;
	bool kept, is_accepted;
	struct frame f;
	uint8_t answers;

	make_frame(&f, s);
	kept = is_kept(&f);
	trace("connection %u%s sends %#x, numbers %u and %u, %u bytes, to state %u: %s",
	      s->connection, s->is_elsewhere ? " elsewhere" : "", s->flags, s->sequence,
	      s->acknowledgement, s->length, (unsigned)before.state, kept ? "kept" : "returned");
	if (!kept && s->is_elsewhere)
		return;
	if (is_stalled)
		container_stall(client.flow.port, true);
	container_deliver(&f);
	if (is_stalled)
		container_stall(client.flow.port, false);
	after = container_view(&client.flow);
	answers = carry_answers(!kept);
	is_accepted = memcmp(&before, &after, sizeof(after)) != 0;
	states_seen |= is_accepted << before.state;
	resets_seen += !kept && answers & HF_TCP_RST;
	if (!server.is_untracked)
		check_verdict(s, kept, is_accepted, answers & HF_TCP_RST, after.state);
}

/*
 * Whether another connection's numbers may fit this host's by chance, which the table allows for.
 * The kernel draws the server's, so the seed could not prevent that. They also follow a clock, and
 * this test is so fast that those of two connections lie within one window.
 */
static bool is_too_similar(const struct segment *s)
{
	const uint32_t behind = server.connection - s->connection;

	if (s->is_elsewhere)
		return behind + (1U << 18) < 3U << 29;
	return s->connection && behind - 1 < 2 * UINT16_MAX;
}

/* Mostly one of the oldest. */
static void carry_segment(void)
{
	const uint32_t at = below(below(4) ? 2 : transit_count) % transit_count, fate = below(8);
	const struct segment s = in_transit[at];

	if (fate != 0) /* or it is repeated */
		memmove(&in_transit[at], &in_transit[at + 1], (--transit_count - at) * sizeof(s));
	if (fate != 1 && !is_too_similar(&s)) /* or it is lost */
		arrive(&s, s.flags == HF_TCP_SYN && !below(3));
}

/* The server. */

static void close_socket(bool is_abort)
{
	const struct linger linger = { is_abort, 0 };

	setsockopt(server.socket, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
	close(server.socket);
	server.socket = -1;
}

static void accept_all(void)
{
	for (int fd; (fd = accept(container_listener(client.flow.port), NULL, NULL)) >= 0;) {
		if (server.socket >= 0)
			close_socket(true);
		server.socket = fd;
	}
}

static void act_as_server(void)
{
	static char data[WINDOW];
	const uint32_t action = below(12);

	accept_all();
	if (server.socket < 0)
		return;
	if (action < 5)
		send(server.socket, data, DATA, MSG_DONTWAIT | MSG_NOSIGNAL);
	else if (action < 9)
		recv(server.socket, data, sizeof(data), MSG_DONTWAIT);
	else if (action == 9)
		shutdown(server.socket, SHUT_WR);
	else
		close_socket(action == 10);
}

/* Lists. */

static void check_list(void)
{
	if (container_lists(&client.flow) || server.is_untracked)
		return;
	require(!has_connection_here() || container_view(&client.flow).state != TCP_ESTABLISHED,
		"an established connection is listed");
}

static void lose_entry(void)
{
	trace("conntrack is flushed");
	container_flush_conntrack();
	server.is_untracked = client.flow.port == NAT_PORT;
	require(!container_lists(&client.flow) || container_view(&client.flow).state,
		"a connection that has ended is not listed");
}

/* Tests. */

static void begin_flow(int family, uint16_t port)
{
	static uint16_t client_port = 10000;

	memset(&client, 0, sizeof(client));
	memset(&server, 0, sizeof(server));
	client.flow = (struct flow){ family, client_port++, port };
	server.socket = -1;
	transit_count = 0;
}

static void end_flow(void)
{
	accept_all();
	if (server.socket >= 0)
		close_socket(true);
	carry_answers(true);
}

static void take_step(void)
{
	const uint32_t who = below(1000);

	if (who < 250 || !transit_count)
		act_as_client();
	else if (who < 880)
		carry_segment();
	else if (who < 997)
		act_as_server();
	else if (who < 999) /* rarely, since the kernel walks a large table */
		check_list();
	else
		lose_entry();
	carry_answers(false);
}

static void the_table_holds_on_a_bad_network(void **state)
{
	const uint32_t states = 1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED | 1 << TCP_FIN_WAIT1 |
				1 << TCP_FIN_WAIT2 | 1 << TCP_CLOSE_WAIT | 1 << TCP_LAST_ACK;

	(void)state;
	draws = (uint64_t)test_seed() << 32;
	for (int i = 0; i < FLOWS; i++) {
		begin_flow(i % 2 ? 4 : 6, i % 3 ? NAT_PORT : PLAIN_PORT);
		for (int step = 0; step < STEPS; step++)
			take_step();
		end_flow();
	}
	assert_int_equal(states_seen & states, states);
	assert_true(resets_seen > 0);
}

static void open_behind_nat(int family)
{
	begin_flow(family, NAT_PORT);
	begin_connection();
	for (int i = 0; i < 1000 && server.socket < 0; i++) {
		const struct segment last = in_transit[transit_count - 1];

		arrive(&last, false);
		accept_all();
	}
	assert_true(server.socket >= 0);
	assert_true(container_lists(&client.flow));
}

static void a_connection_stays_listed_without_its_entry(void **state)
{
	(void)state;
	open_behind_nat(4);
	container_flush_conntrack();
	assert_true(container_lists(&client.flow));
	end_flow();
}

static void a_closed_connection_leaves_the_list_whenever_its_entry_goes(void **state)
{
	(void)state;
	for (int i = 0; i < 8; i++) {
		open_behind_nat(i & 1 ? 4 : 6);
		if (i & 2)
			container_flush_conntrack();
		close_socket(i & 4);
		carry_answers(true);
		container_flush_conntrack();
		assert_false(container_lists(&client.flow));
	}
}

/* The entry stays established, since the reset's number is ahead of the client's ACK. */
static void a_reset_ends_it_although_its_entry_stays(void **state)
{
	(void)state;
	open_behind_nat(4);
	send(server.socket, "x", 1, 0);
	carry_answers(true);
	send_segment(HF_TCP_ACK, client.next, 0);
	arrive(&in_transit[transit_count - 1], false);
	close_socket(true);
	carry_answers(true);
	assert_true(container_lists(&client.flow));
	container_flush_conntrack();
	assert_false(container_lists(&client.flow));
	end_flow();
}

static void set_syn_cookies(int mode)
{
	FILE *file = fopen("/proc/sys/net/ipv4/tcp_syncookies", "w");

	assert_non_null(file);
	fprintf(file, "%d\n", mode);
	assert_int_equal(fclose(file), 0);
}

/* Has the kernel answer the client's SYN, and returns the handshake's last packet. */
static struct frame answer_syn(bool passes_lbhost)
{
	struct frame f;

	make_frame(&f, &in_transit[0]);
	assert_true(!passes_lbhost || is_kept(&f));
	container_deliver(&f);
	assert_true(carry_answers(true) & HF_TCP_SYN);
	establish(server.connection);
	make_frame(&f, &in_transit[transit_count - 1]);
	return f;
}

/* A SYN that does not pass lbhost stands for one that has reached another container. */
static void a_syn_cookie_counts_only_if_its_syn_came_here(void **state)
{
	(void)state;
	set_syn_cookies(2);
	for (int i = 0; i < 8; i++) {
		const bool came_here = i & 2;
		struct frame ack;

		begin_flow(i & 1 ? 4 : 6, PLAIN_PORT);
		begin_connection();
		ack = answer_syn(came_here);
		assert_int_equal(is_kept(&ack), came_here);
	}
	set_syn_cookies(1);
}

/* The kernel accepts only the ACK for its second answer, and resets the other. */
static void a_syn_cookie_does_not_count_beside_a_socket(void **state)
{
	struct frame first, second;

	(void)state;
	begin_flow(4, PLAIN_PORT);
	begin_connection();
	set_syn_cookies(2);
	first = answer_syn(true);
	set_syn_cookies(1);
	second = answer_syn(true);
	assert_false(is_kept(&first));
	assert_true(is_kept(&second));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_connection_stays_listed_without_its_entry),
		cmocka_unit_test(a_closed_connection_leaves_the_list_whenever_its_entry_goes),
		cmocka_unit_test(a_reset_ends_it_although_its_entry_stays),
		cmocka_unit_test(a_syn_cookie_counts_only_if_its_syn_came_here),
		cmocka_unit_test(a_syn_cookie_does_not_count_beside_a_socket),
		cmocka_unit_test(the_table_holds_on_a_bad_network),
	};

	return cmocka_run_group_tests_name("host_table", tests, container_begin, host_end);
}
