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
	X(datagrams_sent, "datagrams sent") \
	X(datagrams_received, "datagrams received") \
	X(bytes_sent, "bytes sent in datagrams, without IP and UDP headers") \
	X(bytes_received, "bytes received in datagrams, without IP and UDP headers") \
	X(drop_malformed, "datagrams that are not gossip of this version") \
	X(drop_cluster, "datagrams of another cluster") \
	X(drop_key, "datagrams under an unknown key") \
	X(drop_forged, "datagrams that are not authentic, or were sent to another node or life") \
	X(drop_replayed, "datagrams received before") \
	X(drop_protocol, "authentic datagrams of an unknown protocol version") \
	X(drop_unknown_boot, "datagrams from an unknown life of a node, which is asked to say hello") \
	X(drop_undecodable, "authentic datagrams with invalid contents") \
	X(drop_limited, "requests not answered: too many unknown senders, or too many comparisons") \
	X(probes, "pings sent") \
	X(probes_failed, "pings without an answer") \
	X(suspicions, "members that this node suspected") \
	X(deaths, "members that this node declared dead") \
	X(refutations, "suspicions of this node that it refuted") \
	X(conflicts, "other nodes with the name of a member") \
	X(records_exported, "records received from lbnode") \
	X(records_sent, "records sent to their owners") \
	X(records_resent, "records sent again, because they were not acknowledged") \
	X(records_received, "records received from other nodes") \
	X(records_applied, "records from other nodes that were stored") \
	X(records_expired, "records forgotten, because nobody refreshed them") \
	X(records_refused, "records without room here, too old or from the future") \
	X(records_overflowed, "records dropped from a full queue") \
	X(lookups, "flows that this node asked other nodes for") \
	X(lookups_found, "of those, flows that an owner knew") \
	X(lookups_timed_out, "owners that did not answer a look-up in time") \
	X(lookups_answered, "flows that other nodes asked this one for") \
	X(exchanges, "comparisons of records with another owner") \
	X(exchanges_differing, "of those, comparisons that found differences") \
	X(records_handed_on, "records sent because of such differences") \
	X(snapshots_served, "snapshots sent to joining nodes") \
	X(snapshot_records, "records that this node has fetched as a snapshot") \
	X(snapshots_refused, "snapshots refused, because too many were being sent") \
	X(requests_refused, "streams that did not begin with a valid request") \
	X(notices_sent, "notices sent") \
	X(notices_received, "notices received") \
	X(notices_refused, "notices without room here, or expired") \
	X(notices_pulls, "requests for missing notices")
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
