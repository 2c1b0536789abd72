/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Replicates pins (flow table entries), so that a flow keeps its backend when it moves to another
 * node. To export a pin is to give a copy, a record, to the daemon syncd. syncd sends it to the
 * flow's owners: the nodes that own its shard, a range of flow hashes. There the record becomes a
 * replica pin. No I/O.
 *
 * The sweeper calls hf_sharing_visit() once a second, at least for each pin that needs it
 * (hf_sharing_visit_need()). A pin is exported
 *
 * - after a pass of the sweeper, and again every HF_REFRESH_MS;
 * - at once if it is an exception: its backend is not the Maglev table's;
 * - early, after HF_EARLY_EXPORT_MS, if its backend has no agent that could report the connection;
 * - at a UDP flow's second datagram, in a short-lived record that becomes a tentative pin;
 * - again when the client closes a connection that has a record.
 *
 * Replicas are not exported, or their holders would keep each other's copies alive for ever. A
 * replica becomes this node's own pin when a packet of its flow arrives.
 *
 * In the other direction, records and backends' reports are offered to the flow table with
 * hf_sharing_offer(), and arbiter.h decides whether they replace the existing pin.
 */
#ifndef HF_LBNODE_SHARING_H
#define HF_LBNODE_SHARING_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/flows/core/arbiter.h"
#include "lbnode/flows/core/export_state.h"
#include "lbnode/flows/core/start_times.h"
#include "lib/base/time.h"
#include "lib/cluster/record.h"

/* How long an early export waits; most short requests end sooner. */
#define HF_EARLY_EXPORT_MS 100
/* The capacities of `early` and `deferred` in struct hf_sharing. */
#define HF_EARLY_MAX	      4096
#define HF_DEFERRED_MAX	      8192
#define HF_REFRESH_MS	      60000
#define HF_REPLICA_TIMEOUT_MS 200000 /* a replica lives as long as a record */
/* Of two records, the newer one wins. So a record that proves less is backdated by an age. That is
 * 0 for a flow that has just begun, and HF_ACTIVE_AGE for one that has had packets here within that
 * time. */
#define HF_ACTIVE_AGE HF_AGE(20 * HF_STAMPS_PER_SECOND)
/* The age for a flow that is silent, or has moved to another node. Longer than HF_ACTIVE_AGE,
 * HF_REFRESH_MS and all delays together, so that such a record never beats that of an active flow.
 * See hf_record_is_silent(). */
#define HF_SILENT_AGE HF_AGE(100 * HF_STAMPS_PER_SECOND)

/* The callbacks that this module needs. */
struct hf_sharing_callbacks {
	/* Whether the Maglev table has another backend for the flow than this one. */
	bool (*is_exception)(void *context, uint64_t flow_hash, uint16_t backend);
	/* Convert between a backend's local id and its identity, the number that stands for it in
	 * records on all nodes. They return 0 and HF_NO_BACKEND if there is none. */
	uint32_t (*identity_of_backend)(void *context, uint16_t backend);
	uint16_t (*backend_by_identity)(void *context, uint32_t identity);
	/* Queues a record for syncd, which adds the timestamp, since only syncd knows the cluster's
	 * clock. Returns false if there is no capacity now. */
	bool (*export)(void *context, const struct hf_record *record, struct hf_age age);
	/* Whether the backends' own lists of their connections show that the connection is at the
	 * backend `pinned`, and not at `recorded`, the backend in a record of this age. May be
	 * NULL. */
	bool (*is_refuted)(void *context, uint64_t flow_hash, uint16_t pinned, uint16_t recorded,
			   struct hf_age age);
	/* For a pin in a state of UDP: returns the timeout of the sticky client that it is for, or
	 * 0 if it is for a flow. May be NULL. */
	struct hf_ms (*client_timeout)(void *context, uint64_t key, uint16_t backend);
	/* For such a client: whether the backend keeps it. */
	bool (*keeps_client)(void *context, uint64_t key, uint16_t backend);
};

/* A record that has arrived before this node knows its backend, because another node has got the
 * new pool first. */
struct hf_deferred_record {
	struct hf_record record; /* record.backend is 0 once the record has been retried */
	struct hf_ms created;
};

/* How many more records syncd accepts. Exceptions need no credit. */
enum hf_credit {
	HF_CREDIT_AMPLE,
	HF_CREDIT_LOW, /* the rest is left to new flows; refreshes and repeated exports wait */
	HF_CREDIT_NONE,
};

/* A scan of the flow table, which is done in steps. It wraps around at the table's end. */
struct hf_table_scan {
	uint32_t next_bucket;
	uint32_t buckets_left; /* 0: no scan is in progress */
};

/* The caller sets the fields up to `context`, and owns what they point to. The rest starts as 0. */
struct hf_sharing {
	struct hf_bucket *buckets;
	struct hf_bucket_export_state *export_states;
	uint64_t *counters;    /* an array of HF_SHARING_COUNTER_END counters */
	uint32_t bucket_count; /* number of elements in `buckets` and `export_states` */
	const struct hf_sharing_callbacks *callbacks;
	void *context;
	struct hf_ms now;      /* the time of the current call */
	bool can_export;       /* set by the caller: syncd is connected */
	enum hf_credit credit; /* set by the caller */
	/* Set by the caller: the flow table is fuller than planned (sweeper.h). Only flows that
	 * have had packets more than a second apart are exported then, so that a flood can't fill
	 * the owners' tables, too. */
	bool is_under_pressure;
	/* Set by the caller: at syncd's last report, no live node lacked its lbnode. False until
	 * the first report. */
	bool do_all_nodes_have_lbnode;
	/* Set by the caller: the shards that this node owns. */
	struct hf_shard_set owned;
	/* Set by the caller: the shards whose flows another node counts, because it is their first
	 * owner. */
	struct hf_shard_set counted_elsewhere;
	/* Until then, hf_sharing_take_over_refresh() has an effect. Set when nodes change. */
	struct hf_ms takeover_deadline;
	/* Scans of the table in progress: for pins that have become exceptions, and for the pins of
	 * `reexport_shards`. */
	struct hf_table_scan exception_scan, reexport_scan;
	struct hf_shard_set reexport_shards;
	struct {
		uint64_t flow_hash;
		struct hf_ms due;
	} early[HF_EARLY_MAX]; /* queue of new connections to export early */
	uint32_t early_tail, early_head;
	/* A ring; the oldest record is overwritten. */
	struct hf_deferred_record deferred[HF_DEFERRED_MAX];
	uint32_t deferred_count; /* total number of records ever put into `deferred` */
	/* When the latest exported and imported flows began. */
	struct hf_start_times start_times;
	/* Set by the caller, or NULL: called when an offer has become a pin. */
	void (*on_pinned)(void *context, uint64_t flow_hash, uint64_t pin);
};

/* What an export state (export_state.h) means for the next visit of its pin. */
enum hf_export_phase {
	HF_PHASE_UNSEEN,      /* the data plane has made or closed the pin since the last visit */
	HF_PHASE_FIRST_DUE,   /* the first export is due, or postponed */
	HF_PHASE_EXPORTED,    /* a local pin whose record is recent */
	HF_PHASE_MARK_DUE,    /* a local pin that is to be marked as silent before its refresh */
	HF_PHASE_REFRESH_DUE, /* a local pin whose refresh or repeated export is due */
	HF_PHASE_LISTED,      /* a pin from a connection list */
	/* The remaining phases are those of replicas. */
	HF_PHASE_REPLICA,
	HF_PHASE_REPLICA_DUE, /* a repeated export is due */
	HF_PHASE_EXPIRED,     /* the replica was a local pin, which has timed out */
	HF_EXPORT_PHASES,
};

/* A bit for each enum hf_credit with which a visit has work. */
enum hf_visit_need {
	HF_VISIT_NOT_NEEDED = 0,
	HF_VISIT_WITH_AMPLE_CREDIT = 1 << HF_CREDIT_AMPLE,
	HF_VISIT_WITH_ANY_CREDIT = HF_VISIT_WITH_AMPLE_CREDIT | 1 << HF_CREDIT_LOW,
	HF_VISIT_NEEDED = HF_VISIT_WITH_ANY_CREDIT | 1 << HF_CREDIT_NONE,
};

enum hf_export_phase hf_sharing_phase(struct hf_export_info info);
/* Returns whether hf_sharing_visit() or hf_sharing_take_over_refresh() may have work with a pin of
 * this phase and status (pin_status.h). */
enum hf_visit_need hf_sharing_visit_need(const struct hf_sharing *sharing,
					 enum hf_export_phase phase, uint8_t status);

/* Exports the pin in the cell if that is due. */
void hf_sharing_visit(struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
		      struct hf_ms now);

/* Call this before hf_sharing_visit() for a pin that is not needed, because the Maglev table leads
 * to its backend anyway. The backend's next connection list will confirm that, and remove the pin.
 * Returns true while the export can wait for that list. */
bool hf_sharing_postpone_export(struct hf_sharing *sharing, uint32_t bucket, uint32_t position);

/* Call this before hf_sharing_visit() if the pin's backend has stopped sending connection lists. A
 * pin that came from such a list is then exported, since other nodes can no longer learn of it from
 * the backend. */
void hf_sharing_schedule_listed_export(struct hf_sharing *sharing, uint32_t bucket,
				       uint32_t position);

/* Makes a replica this node's own pin, so that this node refreshes its record. Does so only if
 * nodes have changed lately, and the refresh is overdue. Call this before hf_sharing_visit(),
 * except for flows that a connection list covers. */
void hf_sharing_take_over_refresh(struct hf_sharing *sharing, uint32_t bucket, uint32_t position);
/* Call this when a node has joined, left or restarted. */
void hf_sharing_nodes_changed(struct hf_sharing *sharing, struct hf_ms now);

/* Handles a pin that has timed out, and returns its replacement, or 0 to remove it. The flow may
 * have moved to another node. So if this node is an owner, the pin stays as a replica, long enough
 * for that node's refresh to arrive. */
uint64_t hf_sharing_expire(struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
			   uint64_t pin);

/* Whether the cell's pin is a replica of another node's pin. */
bool hf_sharing_is_replica(const struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
			   uint64_t pin);

/* Whether this node includes the pin's flow in its flow counts. Several nodes may have a pin for
 * one flow, so only the first owner of its shard counts it. A flow that has not been exported
 * counts where its packets arrive, and a closed connection counts nowhere. */
bool hf_sharing_is_counted_here(const struct hf_sharing *sharing, uint32_t bucket,
				uint32_t position, uint64_t pin);

/* Call hf_sharing_tables_changed() when Maglev tables have changed. hf_sharing_export_exceptions()
 * then scans for pins that have become exceptions, and exports them. It returns false if it has not
 * finished, because the table is large or syncd had no capacity; then call it again. */
void hf_sharing_tables_changed(struct hf_sharing *sharing);
bool hf_sharing_export_exceptions(struct hf_sharing *sharing, struct hf_ms now);

/* Schedules another export of the pins in these shards, including replicas. In a large table,
 * hf_sharing_export_exceptions() finishes that. */
void hf_sharing_reexport(struct hf_sharing *sharing, const struct hf_shard_set *shards);

/* Imports a record of another node's flow. The record's stamp is ignored. */
void hf_sharing_import(struct hf_sharing *sharing, const struct hf_record *record,
		       struct hf_age age);

/* Call this when this node may have got new backends. Deferred records for those backends become
 * pins now, and not only at their next refresh. */
void hf_sharing_import_deferred(struct hf_sharing *sharing, struct hf_ms now);

/* Exports the flow's pin at once, whatever its age and backend. */
void hf_sharing_export_now(struct hf_sharing *sharing, uint64_t flow_hash, struct hf_ms now);

/* Queues a connection that has just been established. hf_sharing_export_early() exports those that
 * are due and still open. If the queue is full, the connection waits for the sweeper. */
void hf_sharing_queue_early_export(struct hf_sharing *sharing, uint64_t flow_hash,
				   struct hf_ms now);
void hf_sharing_export_early(struct hf_sharing *sharing, struct hf_ms now);

/* Returns the flow's pin, or 0 if it has none on this node. */
uint64_t hf_sharing_lookup_pin(const struct hf_sharing *sharing, uint64_t flow_hash);

/* Pins and exports a flow that another load balancer has sent to a backend. The record has
 * HF_SILENT_AGE, so that it loses against that of any node that sees the flow's packets. Returns
 * false if syncd had no capacity for the record. */
bool hf_sharing_add_foreign_flow(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
				 enum hf_pin_state state);

/* Handles an owner's reply about a flow whose packets arrive here. `was_guessed` means that the
 * flow's pin is only a guess, even if packets have arrived since. */
void hf_sharing_on_reply(struct hf_sharing *sharing, const struct hf_record *record,
			 bool was_guessed);

/* The same for a sticky client. Returns false if the record is of no use: it is too old, or its
 * backend is not known here or has released the client. */
bool hf_sharing_on_client_reply(struct hf_sharing *sharing, const struct hf_record *record,
				struct hf_age age);

/* Gives a new client's pin the state HF_PIN_UDP, and returns whether it had to. `is_fresh`: the
 * client has been placed just now. */
bool hf_sharing_confirm_client(struct hf_sharing *sharing, uint64_t key, bool is_fresh);
/* Marks the client's pin, if there is one, as a packet would. */
void hf_sharing_touch_client(struct hf_sharing *sharing, uint64_t key);

/* Creates a tentative pin for a flow that no node knows. */
void hf_sharing_pin_tentative(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
			      enum hf_pin_state state);

/* Handles a backend's claim that it has the flow's connection. HF_NO_BACKEND means that the claim
 * came from an unknown backend; it is then refused. */
void hf_sharing_on_claim(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
			 struct hf_ms now);

/* Evidence that a flow is at a backend (arbiter.h). */
struct hf_offer {
	enum hf_offer_kind kind;
	uint64_t flow_hash;
	uint16_t backend;
	enum hf_pin_state state;
	enum hf_pinned_list pinned_list;
};

/* Applies the arbiter's decision about an offer. Returns whether the offer has become the flow's
 * pin. */
bool hf_sharing_offer(struct hf_sharing *sharing, const struct hf_offer *offer);

#endif
