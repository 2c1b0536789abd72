/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks whether the port of each service is open on each member of its pool. No I/O. The rule:
 *
 *     A port is closed if its socket has gone from lbhost's sight, or if probes fail there
 *     after one has succeeded. Where lbhost has never seen a socket, the backend's kernel must
 *     refuse packets, and a TCP port must have been open on some backend.
 *
 * A closed port gets a penalty (penalty.h). If all are closed, or the host is silent, the backend
 * fails its check (health/core/server.h). Only services with one VIP and one port are watched.
 *
 * lbhost signals when a socket that it was asked about closes, so reports are rarely needed. Where
 * it sees no socket, or is absent, nodes probe TCP ports. A doubtful or closed UDP port gets empty
 * datagrams, by which lbhost learns whether the kernel refuses them, or NAT leads them elsewhere.
 */
#ifndef HF_LBNODE_PASSIVE_PORTS_H
#define HF_LBNODE_PASSIVE_PORTS_H

#include "lbnode/health/core/server.h"
#include "lbnode/passive/core/evidence.h"
#include "lib/base/hash_table.h"
#include "lib/base/time.h"

#define HF_PORTS_MAX HF_REPORT_REQUESTED_MAX /* of one pool */
/* How many members that show no fault are asked in a round. */
#define HF_PORTS_ROUND_MAX 256

enum hf_port_answer { HF_PORT_UNTRIED, HF_PORT_ACCEPTS, HF_PORT_REFUSES, HF_PORT_IS_SILENT };

struct hf_port {
	struct hf_report_key key;
	enum hf_port_state state;
	bool needs_probes, awaits_answer;
	bool has_accepted; /* until then, failures don't count */
	/* The last probe's result, and how many have failed in a row. */
	enum hf_port_answer answer;
	uint32_t failures;
	/* Reports in a row that show it closed, or show neither that nor a socket. */
	uint32_t closed_reports, unclear_reports;
};

struct hf_member_ports {
	uint64_t member_key;
	uint64_t epoch; /* changes with the configuration, and with the backend's lbhost */
	struct hf_ms due_at, queried_at;
	struct hf_ms known_as_of;   /* 0: nothing is known yet */
	bool lacked_lbhost;	    /* at that time, as during a reboot */
	bool omits_some, omits_udp; /* the pool has services that are not watched */
	uint32_t count;
	struct hf_port port[];
};

/* Zero-initialize before use. */
struct hf_ports {
	struct hf_hash_table members;
	uint32_t budget;	       /* left in this round */
	bool was_open[UINT16_MAX + 1]; /* on any backend, by a hash of the port's key */
};

/* Returns NULL if the member was never asked. */
struct hf_member_ports *hf_ports_find(const struct hf_ports *ports, uint64_t member_key);
bool hf_ports_are_due(const struct hf_ports *ports, uint64_t member_key, uint64_t epoch,
		      struct hf_ms now);
/* Returns the ports about which the caller must now request a report, and which it must probe if
 * they need that; NULL if out of memory. */
const struct hf_member_ports *hf_ports_query(struct hf_ports *ports, uint64_t member_key,
					     uint64_t epoch, const struct hf_evidence *evidence,
					     struct hf_ms now);
void hf_ports_on_probe(struct hf_ports *ports, uint64_t member_key, const struct hf_report_key *key,
		       enum hf_port_answer answer);
/* Evaluates what has arrived since hf_ports_query(). */
void hf_ports_update(struct hf_ports *ports, uint64_t member_key,
		     const struct hf_evidence *evidence, const struct hf_config_check *check);
/* Forgets the members that nobody has asked for long. HF_NEVER frees all. */
void hf_ports_expire(struct hf_ports *ports, struct hf_ms now);

/* Combines the ports with the state of the backend's lbhost. Evidence from before `since` is
 * outdated. `member` may be NULL. */
struct hf_server_view hf_ports_view(const struct hf_member_ports *member,
				    enum hf_server_state lbhost,
				    const struct hf_config_check *check, struct hf_ms since);

#endif
