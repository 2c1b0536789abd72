/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what nodes and lbhost must both understand: lists of connections, reports, and
 * the file with lbhost's options. Start here, and with service_report.h.
 *
 * The list of a backend's TCP connections, which a node fetches from lbhost over TCP. All numbers
 * are in network order, and times in milliseconds. No I/O.
 *
 *	request		| 2 | flags | the list's maximum age (2) | ticket (4) |
 *	first entry	| 2 | the list's age (4) |
 *	its cost	| 3 | the processor time that it took (4) |, only if a flag asks for it
 *	a service	| 0x20 + family | 0 (2) | port (2) | zeros | VIP | enum hf_socket_visibility (4) |
 *	a connection	| 0x10 + family | client's port (2) | port (2) | client | VIP | idle (4) |
 *	end		| 0 |
 *
 * The family is 4 or 6. A connection is idle since its client's last packet. A list without its end
 * is incomplete.
 */
#ifndef HF_CONNECTION_LIST_H
#define HF_CONNECTION_LIST_H

#include <stdint.h>

#include "lib/base/time.h"
#include "lib/packet/parse.h"

#define HF_CONN_LIST_PORT	  6091
#define HF_CONN_LIST_REQUEST_SIZE 8
#define HF_CONN_LIST_ENTRY_SIZE	  41
#define HF_CONN_LIST_END	  0
#define HF_CONN_LIST_MAX_ENTRIES  (1 << 24)

struct hf_conn_list_request {
	bool only_services;
	bool wants_cost;
	/* Asks for a report on the backend's services (service_report.h) instead of a list. */
	bool wants_report;
	/* With wants_report: asks for the backend's load instead (load_report.h). */
	bool wants_load;
	/* Asks for nothing, and gives the backend its roles (service_roles.h). */
	bool has_roles;
	/* With wants_report or has_roles: the number of services that follow the request. It is
	 * sent in the place of max_age. */
	uint16_t service_count;
	struct hf_ms max_age;
	/* Grants access to the list: a random number that lbhost chooses at its start, and gives to
	 * nodes in its replies to their probes (lib/packet/returns.h). */
	uint32_t ticket;
};

void hf_conn_list_write_request(uint8_t out[HF_CONN_LIST_REQUEST_SIZE],
				const struct hf_conn_list_request *r);
/* Returns false if the request is of another version. */
bool hf_conn_list_read_request(const uint8_t in[HF_CONN_LIST_REQUEST_SIZE],
			       struct hf_conn_list_request *r);

enum hf_conn_entry_kind {
	HF_CONN_ENTRY_AGE = 2,
	HF_CONN_ENTRY_COST = 3,
	HF_CONN_ENTRY_CONNECTION = 0x10,
	HF_CONN_ENTRY_SERVICE = 0x20,
};

struct hf_conn_list_entry {
	enum hf_conn_entry_kind kind;
	struct hf_packet flow; /* addresses and ports, as in a packet from the client */
	uint32_t value;
};

/* Returns the entry's length. */
size_t hf_conn_list_write_entry(uint8_t out[HF_CONN_LIST_ENTRY_SIZE],
				const struct hf_conn_list_entry *entry);

/* State of the incremental parser. Must be zeroed before use. */
struct hf_conn_list_reader {
	uint8_t entry[HF_CONN_LIST_ENTRY_SIZE];
	uint8_t used;
	uint32_t count; /* number of entries read so far */
};

enum hf_conn_list_state {
	HF_CONN_LIST_INCOMPLETE,
	HF_CONN_LIST_COMPLETE,
	HF_CONN_LIST_INVALID,
	HF_CONN_LIST_TOO_LONG
};

/* Parses the next bytes of a list, and calls on_entry() for each entry. on_entry() returns false if
 * it can't store more entries. */
enum hf_conn_list_state
hf_conn_list_read(struct hf_conn_list_reader *reader, const uint8_t *bytes, size_t length,
		  bool (*on_entry)(void *context, const struct hf_conn_list_entry *entry),
		  void *context);

#endif
