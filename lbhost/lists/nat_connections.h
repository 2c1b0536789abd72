/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Remembers the connections behind this host's NAT from one list to the next. No I/O.
 *
 * An entry of connection tracking can expire, or be flushed, while its connection lives. Linux then
 * picks the connection up again with its next packet, if that still comes here. So a connection
 * stays in the list until it is seen to end, or for HF_UNTRACKED_MS after its entry has vanished.
 * An entry shows an end for as little as 10 s, and not at all if it is deleted. So the FINs and
 * resets themselves count, too (close_events.h).
 */
#ifndef HF_LBHOST_LISTS_NAT_CONNECTIONS_H
#define HF_LBHOST_LISTS_NAT_CONNECTIONS_H

#include "lib/backend/connection_list.h"
#include "lib/base/time.h"
#include "lib/net/address.h"

#define HF_UNTRACKED_MS 7200000 /* the nodes' default for timeouts.tcp_established */

enum hf_nat_state {
	HF_NAT_OTHER, /* it is being opened or closed */
	HF_NAT_ESTABLISHED,
	/* The same, with data on their way. A reset behind such data leaves the entry established,
	 * so it may have ended before any dump has named it. If not, its next packet is due. */
	HF_NAT_UNACKNOWLEDGED,
};

/* What an entry of connection tracking says besides its client's view. */
struct hf_nat_info {
	enum hf_nat_state state;
	struct hf_address server;
	uint16_t server_port;
};

struct hf_nat_array {
	struct hf_nat_connection *all;
	uint32_t count, capacity;
};

/* All zero at first, but for `seed`. */
struct hf_nat_table {
	uint64_t seed; /* random, because clients choose their addresses */
	struct hf_nat_array known, next;
	uint32_t *index; /* into `known`, plus 1, by both forms of a flow; open addressing */
	uint32_t index_size;
	uint32_t max_tracked; /* at once; it bounds the untracked ones */
	struct hf_ms now;
};

/* Call these three in turn for each dump of the kernel's table. A dump that fails needs no end.
 * False: there is no memory, or take() has returned false. */
void hf_nat_table_start_dump(struct hf_nat_table *table, struct hf_ms now);
bool hf_nat_table_add(struct hf_nat_table *table, const struct hf_conn_list_entry *entry,
		      const struct hf_nat_info *info);
/* Calls take() for each connection that the dump lacked, and that may still live. */
bool hf_nat_table_finish_dump(struct hf_nat_table *table,
			      bool (*visit)(void *context, const struct hf_conn_list_entry *entry),
			      void *context);

/* Call this between dumps. `flow` leads from the client to the VIP or, if NAT has lost its entry,
 * to the server. */
void hf_nat_table_mark_closed(struct hf_nat_table *table, const struct hf_packet *flow);

void hf_nat_table_clear(struct hf_nat_table *table);

#endif
