/* SPDX-License-Identifier: BSD-2-Clause */
/* The outputs of syncd's core: events, callbacks to its caller, and counters. */
#ifndef HF_SYNC_OUTPUT_H
#define HF_SYNC_OUTPUT_H

#include "lib/cluster/kv_store.h"
#include "lib/cluster/record.h"
#include "syncd/core/member.h"

/* Whether the node is ready to own records (replicated flow table entries), and why. */
enum hf_readiness {
	HF_JOINING,	   /* no seed has answered yet */
	HF_FETCHING,	   /* the node is fetching the records that it will own */
	HF_READY_FIRST,	   /* there was nobody to fetch records from */
	HF_READY_SNAPSHOT, /* all records were fetched */
	HF_READY_TIMEOUT,  /* the snapshot took too long: some records may be missing */
	HF_LEAVING,
	HF_GONE, /* the node has left; nothing is sent any more */
};

enum hf_event_kind {
	HF_EVENT_JOINED,    /* the member is new */
	HF_EVENT_MEMBER,    /* the member's state has changed from `old_state` */
	HF_EVENT_RESTART,   /* the member has restarted */
	HF_EVENT_CONFLICT,  /* another node, at the member's `rival` address, uses the same name */
	HF_EVENT_REFUTED,   /* this node has refuted that it is `old_state`, as `accuser` claimed */
	HF_EVENT_READINESS, /* this node's readiness has changed */
	HF_EVENT_VIEW,	    /* the set of owners has changed */
	/* The hand-over of records to their new owners has ended. `reason` is set if it timed
	 * out. */
	HF_EVENT_SETTLED,
	HF_EVENT_FETCH,	      /* a snapshot's stream failed; see `reason` */
	HF_EVENT_CLOCK,	      /* the member's clock is wrong, and is ignored */
	HF_EVENT_NEW_BOOT_ID, /* this node's machine was stopped, or started from a snapshot */
	HF_EVENT_CLOCK_SET,   /* this node's clock has jumped; `reason`: forward or back */
	HF_EVENT_PROTOCOL,    /* a node with an incompatible protocol was refused */
	HF_EVENT_PATH, /* the path to the member has begun or ceased to lose large datagrams */
};

struct hf_event {
	enum hf_event_kind kind;
	const struct hf_member *member; /* NULL: this node */
	enum hf_member_state old_state;
	uint64_t accuser;
	const char *reason; /* a constant string, or NULL */
};

/* Sender and time of the last datagram that was rejected for one kind of fault, such as an unknown
 * key. */
struct hf_refusal {
	struct hf_gossip_address from;
	uint64_t sender; /* the sender's id, as the datagram claims it */
	struct hf_us at; /* 0: there was none */
};

/*
 * Callbacks that the core's user implements. The first argument of each is the pointer declared
 * above it. Any function that takes `now` may call them, and they must not call the core.
 */
struct hf_sync_output {
	void *udp;
	void (*datagram)(void *udp, const struct hf_gossip_address *to, const uint8_t *bytes,
			 size_t length);
	/* Like `datagram`, but with "don't fragment", as TCP sends. If NULL, `datagram` is used. */
	void (*unfragmented_datagram)(void *udp, const struct hf_gossip_address *to,
				      const uint8_t *bytes, size_t length);

	void *streams;
	/* Open a stream to `from`, and send it these bytes; what comes back goes to
	 * hf_sync_receive_snapshot(). Close the previous stream if it is still open. */
	void (*fetch)(void *streams, const struct hf_gossip_address *from, const uint8_t *request,
		      size_t length);

	void *node; /* context of the callbacks for this node's data plane and log */
	void (*event)(void *node, const struct hf_event *event);
	/* Delivers the records that a look-up has found. `is_complete` means that the remaining
	 * flows are certainly unknown in the cluster. That requires that all owners have answered,
	 * that the owners have been stable for a while, and that the nodes' Maglev tables are equal
	 * or are compared per pool. */
	void (*lookup_done)(void *node, uint32_t ticket, const struct hf_record *records,
			    uint32_t count, bool is_complete);
	/* This node has stored a new or newer record, which its data plane must know. May be
	 * NULL. */
	void (*record)(void *node, const struct hf_record *record);
	/* A new KV entry has arrived from another node. May be NULL. */
	void (*kv_entry)(void *node, const struct hf_kv_entry *entry);
	/* Called when lbnode needs a new list of owners and members: the owners of shards have
	 * changed, or something that a member reports. */
	void (*owners_changed)(void *node);
	/* Asks lbnode to export its flows of these shards again, because their records may have
	 * been lost with an owner. */
	void (*export_again)(void *node, const struct hf_shard_set *shards);
};

/* Counters since the start: X(name, "explanation"). */
/* clang-format off */
#define HF_SYNC_COUNTERS(X) \
	X(datagrams_sent, "gossip packets sent") \
	X(datagrams_received, "gossip packets received") \
	X(bytes_sent, "gossip bytes sent, without IP and UDP headers") \
	X(bytes_received, "gossip bytes received, without IP and UDP headers") \
	X(drop_malformed, "packets dropped because they are not gossip of this version") \
	X(drop_cluster, "gossip packets dropped for another cluster.name; bad if from your nodes") \
	X(drop_key, "gossip packets dropped for an unknown key; bad if from your nodes") \
	X(drop_forged, \
	  "gossip packets that failed authentication; a few are normal after a restart") \
	X(drop_replayed, "gossip packets dropped as duplicates") \
	X(drop_protocol, "gossip packets dropped for an unknown version; bad: finish the upgrade") \
	X(drop_unknown_boot, \
	  "gossip packets dropped because their sender is new or restarted, and must authenticate") \
	X(drop_undecodable, "authentic gossip packets dropped for invalid contents; bad") \
	X(drop_limited, "requests of other nodes ignored because of a rate limit") \
	X(probes, "liveness probes sent to other nodes") \
	X(probes_failed, "liveness probes without an answer; bad while all nodes run") \
	X(suspicions, "times that this node suspected another to be dead") \
	X(deaths, "times that this node declared another dead") \
	X(refutations, "times that this node was wrongly suspected; bad: packet loss or overload") \
	X(conflicts, "times that two nodes had the same name; bad") \
	X(records_exported, "flow entries received from this node's lbnode") \
	X(records_sent, "flow entries sent to the nodes that keep their copies") \
	X(records_resent, "flow entries sent again for lack of an acknowledgement") \
	X(records_received, "flow entries received from other nodes") \
	X(records_applied, "flow entries received and stored") \
	X(records_expired, "copies of flow entries deleted after their timeout") \
	X(records_refused, \
	  "flow entries refused for lack of room, or for their age; bad if frequent") \
	X(records_overflowed, \
	  "flow entries dropped from a full queue, and shared later; bad if frequent") \
	X(lookups, "flows that this node asked other nodes about") \
	X(lookups_found, "flows asked about that another node knew") \
	X(lookups_timed_out, "questions about flows that got no answer; bad while all nodes run") \
	X(lookups_answered, "flows that other nodes asked this one about") \
	X(exchanges, "comparisons of stored flow entries with another node") \
	X(exchanges_differing, "comparisons of flow entries that found differences") \
	X(records_handed_on, "flow entries sent to repair differences between nodes") \
	X(snapshots_served, "bulk transfers of flow entries to joining nodes") \
	X(snapshot_records, "flow entries received in bulk transfers") \
	X(snapshots_refused, \
	  "bulk transfers refused because too many were running; the node retries") \
	X(requests_refused, "TCP connections without a valid request, such as port scans") \
	X(notices_sent, "updates of shared state, such as health and drains, sent") \
	X(notices_received, "updates of shared state received") \
	X(notices_refused, \
	  "updates of shared state refused as expired or for lack of room; bad if frequent") \
	X(notices_pulls, "requests for missed updates of shared state")
/* clang-format on */

struct hf_sync_counters {
#define HF_SYNC_COUNTER(name, help) uint64_t name;
	HF_SYNC_COUNTERS(HF_SYNC_COUNTER)
#undef HF_SYNC_COUNTER
};

/* The number of counters. The list below has them in the order of the struct's members. */
#define HF_SYNC_COUNT (sizeof(struct hf_sync_counters) / sizeof(uint64_t))
extern const struct hf_sync_counter {
	const char *name, *help;
} hf_sync_counter_list[HF_SYNC_COUNT];

#endif
