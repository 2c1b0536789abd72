/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Remembers the connections behind this host's NAT from one connection list to the next. No I/O.
 *
 * A conntrack entry can expire, or be flushed, while its connection lives. Linux then picks the
 * connection up again with its next packet, if that still comes here. So a connection stays in the
 * list until it is seen to close, or for HF_UNTRACKED_MS after its entry has vanished. An entry
 * shows that its connection has closed for as little as 10 s, and not at all if it is deleted. So
 * the FINs and resets themselves count, too (close_events.h).
 */
#ifndef HF_LBHOST_LISTS_NAT_CONNECTIONS_H
#define HF_LBHOST_LISTS_NAT_CONNECTIONS_H

#include "lib/backend/connection_list.h"
#include "lib/base/time.h"
#include "lib/net/address.h"

/* How long a connection stays listed without a conntrack entry: the nodes' default TCP timeout. */
#define HF_UNTRACKED_MS 7200000

enum hf_nat_state {
	HF_NAT_OTHER, /* the connection is being opened or closed */
	HF_NAT_ESTABLISHED,
	/* Established, with unacknowledged data. Conntrack keeps this state even after a reset, so
	 * the connection may in fact be closed. If it is alive, its next packet is due soon. */
	HF_NAT_UNACKNOWLEDGED,
};

/* The state of a conntrack entry, and the server to which NAT forwards the connection. */
struct hf_nat_info {
	enum hf_nat_state state;
	struct hf_address server;
	uint16_t server_port;
};

struct hf_nat_array {
	struct hf_nat_connection *all;
	uint32_t count;
};

/* The connections behind NAT. Initialise this with zeros, except for `seed`. */
struct hf_nat_table {
	uint64_t seed; /* random hash seed, because clients choose their addresses */
	struct hf_nat_array known, next;
	/* Hash table with open addressing: maps a flow, before or after NAT, to its index in
	 * `known` plus 1. */
	uint32_t *index;
	uint32_t index_size;
	/* The most entries that one conntrack dump has had. It limits how many connections are
	 * remembered after their entry has vanished. */
	uint32_t max_tracked;
	struct hf_ms now;
};

/* For each dump of the conntrack table, call hf_nat_table_start_dump(), then hf_nat_table_add() for
 * each entry, and then hf_nat_table_finish_dump(), which a failed dump may omit. The last two
 * return false if there is no memory, or if visit() has returned false. */
void hf_nat_table_start_dump(struct hf_nat_table *table, struct hf_ms now);
bool hf_nat_table_add(struct hf_nat_table *table, const struct hf_conn_list_entry *entry,
		      const struct hf_nat_info *info);
/* Ends a dump of the conntrack table. Calls visit() for each remembered connection whose entry has
 * vanished, but which may still be alive. */
bool hf_nat_table_finish_dump(struct hf_nat_table *table,
			      bool (*visit)(void *context, const struct hf_conn_list_entry *entry),
			      void *context);

/* Marks a remembered connection as closed. Call this between dumps of the conntrack table. The
 * source of `flow` is the client. Its destination is the VIP or, if conntrack has lost the entry,
 * the server behind NAT. */
void hf_nat_table_mark_closed(struct hf_nat_table *table, const struct hf_packet *flow);

void hf_nat_table_clear(struct hf_nat_table *table);

#endif
