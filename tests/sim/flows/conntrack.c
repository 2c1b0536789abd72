// SPDX-License-Identifier: BSD-2-Clause
/* The entries of connection tracking in front of a backend's sockets. lbhost's own table
 * (lbhost/bpf/conntrack_state.h) says what they mean. */
#include "tests/sim/flows/world.h"

/* Linux's timeouts. */
#define SYN_SENT_TURNS	SECONDS(120)
#define TIME_WAIT_TURNS SECONDS(120)
#define CLOSE_TURNS	SECONDS(10)

void flush_conntrack(uint16_t b)
{
	struct backend *h = &w.backend[b];

	for (struct socket *s = h->socket; h->kind == BEHIND_NAT && s < h->socket + CLIENTS; s++)
		s->is_untracked |= s->connection && s->end.phase == HF_TCP_OPEN;
}

static uint8_t state_of_entry(const struct socket *s)
{
	if (!s->connection || s->is_untracked)
		return TCP_CONNTRACK_NONE;
	if (s->end.phase == HF_TCP_ABSENT)
		return w.turn - s->opened < SYN_SENT_TURNS ? TCP_CONNTRACK_SYN_SENT
							   : TCP_CONNTRACK_NONE;
	if (!s->closed)
		return s->end.phase == HF_TCP_OPEN ? TCP_CONNTRACK_ESTABLISHED
						   : TCP_CONNTRACK_SYN_RECV;
	if (s->end.phase == HF_TCP_CLOSED && w.turn - s->closed < TIME_WAIT_TURNS)
		return TCP_CONNTRACK_TIME_WAIT;
	return w.turn - s->closed < CLOSE_TURNS ? TCP_CONNTRACK_CLOSE : TCP_CONNTRACK_NONE;
}

static struct hf_ct_state entry_of(const struct socket *s)
{
	const uint8_t flags = s->was_picked_up ? IP_CT_TCP_FLAG_BE_LIBERAL : 0;
	const struct hf_ct_side answered = { s->end.send_next, s->end.receive_window, flags };

	return (struct hf_ct_state){
		.client = { s->end.receive_next, HF_WINDOW_UNSCALED_MAX, flags },
		.server = s->end.phase == HF_TCP_ABSENT ? (struct hf_ct_side){ 0 } : answered,
		.state = state_of_entry(s),
	};
}

struct hf_tcp_state visible_end(const struct backend *h, const struct socket *s)
{
	const struct hf_ct_state entry = entry_of(s);

	if (h->kind == BEHIND_NAT)
		return hf_ct_to_tcp_state(&entry);
	return !s->connection || s->closed || s->is_hidden || s->is_cookie
		       ? (struct hf_tcp_state){ .phase = HF_TCP_ABSENT }
		       : s->end;
}

void report_end(struct backend *h, const struct socket *s)
{
	const struct hf_packet flow = flow_of(s->tuple);

	if (s->connection)
		hf_nat_table_mark_closed(&h->nat, &flow);
}

static bool give_untracked(void *listing, const struct hf_conn_list_entry *entry)
{
	hf_list_import_add(listing, entry);
	return true;
}

void give_translations(struct hf_list_import *listing, struct backend *h)
{
	hf_nat_table_start_dump(&h->nat, NOW);
	for (struct socket *s = h->socket; s < h->socket + CLIENTS; s++) {
		const struct hf_conn_list_entry entry = { HF_CONN_ENTRY_CONNECTION,
							  flow_of(s->tuple),
							  (w.turn - s->active) * TURN_MS };
		const bool is_open = state_of_entry(s) == TCP_CONNTRACK_ESTABLISHED;
		const struct hf_nat_info translated = {
			.state = is_open ? HF_NAT_ESTABLISHED : HF_NAT_OTHER,
			.server_port = 1 + s->tuple % SERVICES,
		};

		if (state_of_entry(s) != TCP_CONNTRACK_NONE)
			hf_nat_table_add(&h->nat, &entry, &translated);
		s->was_listed |= is_open;
	}
	hf_nat_table_finish_dump(&h->nat, give_untracked, listing);
}
