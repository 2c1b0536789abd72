/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which pins are exported to syncd as records, and when, and writes the pins that others
 * offer, as the arbiter rules (arbiter.h). No I/O.
 *
 *   a pin is older than a pass of the sweeper -----------------> exported
 *   its backend is not its slot's choice (an exception) -------> exported at once
 *   its backend has no lbhost, and it has lasted HF_YOUNG_MS --> exported at once
 *   every HF_REFRESH_MS ---------------------------------------> exported again
 *   the client closes a connection that has a record ----------> its end is exported
 *   a record of another node's flow comes ---------------------> a pin, kept for others
 *
 * While the flow table is crowded weak pins are not exported (bpf/maps/pin.h): a flood makes them,
 * and would fill the owners' tables, too.
 *
 * A pin that is kept for others is not exported, or its holders would refresh each other's copies
 * for ever. It is removed HF_REPLICA_TIMEOUT_MS after the last record. When a packet of its flow
 * comes it becomes this node's own. So it does if its refresh is overdue after nodes have changed.
 *
 * A record's age says how much it proves, and the newest record wins:
 *
 *   0              a flow has begun. Pins for another backend belong to an earlier one
 *   HF_ACTIVE_AGE  packets have come here within that time
 *   HF_SILENT_AGE  the flow is silent, or has moved to another node. This only keeps it alive
 *
 * Older releases give the first two the age 0, and export no ends. So does this one beside them.
 */
#ifndef HF_LBNODE_SHARING_H
#define HF_LBNODE_SHARING_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/flows/core/arbiter.h"
#include "lbnode/flows/core/start_times.h"
#include "lib/base/time.h"
#include "lib/cluster/record.h"

#define HF_YOUNG_MS	      100 /* most short requests end sooner, and need no record */
#define HF_YOUNG_MAX	      4096
#define HF_DEFERRED_MAX	      8192
#define HF_REFRESH_MS	      60000
#define HF_REPLICA_TIMEOUT_MS 200000 /* as long as a record's life */
#define HF_ACTIVE_AGE	      HF_AGE(20 * HF_STAMPS_PER_SECOND)
/* More than that, HF_REFRESH_MS and all delays. See hf_record_is_silent(). */
#define HF_SILENT_AGE HF_AGE(100 * HF_STAMPS_PER_SECOND)

struct hf_sharing_output {
	/* Whether the choice of the digest's slot is another backend than this one. */
	bool (*is_exception)(void *context, uint64_t flow_hash, uint16_t backend);
	/* A backend's name in records, the same on all nodes; 0: it has none. And the backend with
	 * a name; HF_NO_BACKEND: none. */
	uint32_t (*name_of_backend)(void *context, uint16_t backend);
	uint16_t (*backend_by_name)(void *context, uint32_t name);
	/* Takes a record for syncd, which stamps it: syncd alone knows the cluster's clock. False:
	 * not now. */
	bool (*export)(void *context, const struct hf_record *record, struct hf_age age);
	/* Whether lists show that the connection is at the backend `pinned`, and not at the one
	 * that a record of this age names. May be NULL. */
	bool (*is_refuted)(void *context, uint64_t flow_hash, uint16_t pinned, uint16_t recorded,
			   struct hf_age age);
};

/* A record that has arrived before this node has its backend, because another node has had the new
 * pool first. */
struct hf_deferred_record {
	struct hf_record record; /* its backend is 0 once it has been offered again */
	struct hf_ms created;
};

/* The caller sets the fields up to `context`, and owns what they point to. The rest starts as 0. */
struct hf_sharing {
	struct hf_bucket *buckets;
	struct hf_bucket_export_state *export_states;
	uint64_t *counters; /* HF_SHARING_COUNTER_END of them */
	uint32_t count;	    /* of buckets, and of marks */
	const struct hf_sharing_output *output;
	void *context;
	struct hf_ms now;	   /* of the call that is under way */
	bool can_export;	   /* set by the caller: there is somebody to export to */
	bool is_under_pressure;	   /* set by the caller: the flow table is (sweeper.h) */
	bool exports_ends;	   /* set by the caller: all nodes do, and use the ages above */
	struct hf_shard_set owned; /* set by the caller */
	/* Set by the caller: the shards whose first owner is another node. */
	struct hf_shard_set counted_elsewhere;
	struct hf_ms takeover_deadline;
	bool is_scan_pending;
	uint32_t scan_bucket; /* the next bucket in which exceptions are looked for */
	struct {
		uint64_t flow_hash;
		struct hf_ms due;
	} young[HF_YOUNG_MAX]; /* a queue */
	uint32_t young_tail, young_head;
	struct hf_deferred_record deferred[HF_DEFERRED_MAX]; /* a ring; the oldest is overwritten */
	uint32_t deferred_count;			     /* of all that have been put there */
	struct hf_start_times start_times;
	/* Set by the caller, or NULL: called when an offer has become a pin. */
	void (*on_pinned)(void *context, uint64_t flow_hash, uint64_t pin);
};

/* Exports the pin in the cell if that is due. The sweeper calls this for each pin. */
void hf_sharing_visit(struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
		      struct hf_ms now);

/* Call it before that for a pin that its backend's next list should remove. True: it need not be
 * exported yet. */
bool hf_sharing_postpone_export(struct hf_sharing *sharing, uint32_t bucket, uint32_t position);

/* Call it before that if the pin's backend has stopped listing. A pin from its list is then
 * exported. */
void hf_sharing_export_listed(struct hf_sharing *sharing, uint32_t bucket, uint32_t position);

/* Call it before that unless a list would name the flow. If a node has left, and nobody refreshes
 * the record of a kept pin any more, this node does from now on. */
void hf_sharing_take_over(struct hf_sharing *sharing, uint32_t bucket, uint32_t position);
/* Call it when a node has come, gone or restarted. */
void hf_sharing_nodes_changed(struct hf_sharing *sharing, struct hf_ms now);

/* Takes a pin that has timed out, and returns what is left of it, or 0. Its flow may have moved to
 * another node, so an owner keeps the pin until that node's next refresh is due. */
uint64_t hf_sharing_expire(struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
			   uint64_t pin);

/* Whether the cell's pin is kept for others. */
bool hf_sharing_is_replica(const struct hf_sharing *sharing, uint32_t bucket, uint32_t position,
			   uint64_t pin);

/* Whether this node counts the flow of the cell's pin. Several nodes may have a pin for one flow,
 * so the first owner of its shard counts it. A flow that owners don't know yet counts where its
 * packets arrive, and a connection that has ended counts nowhere. */
bool hf_sharing_is_counted_here(const struct hf_sharing *sharing, uint32_t bucket,
				uint32_t position, uint64_t pin);

/* Call hf_sharing_tables_changed() when tables have changed. hf_sharing_export_exceptions() then
 * looks for pins that have become exceptions, and exports them. False: there was no room for all of
 * them; call it again. */
void hf_sharing_tables_changed(struct hf_sharing *sharing);
bool hf_sharing_export_exceptions(struct hf_sharing *sharing, struct hf_ms now);

/* Makes the pins of these shards be exported again, including those that are kept for others. */
void hf_sharing_reexport(struct hf_sharing *sharing, const struct hf_shard_set *shards);

/* Takes a record of another node's flow. Its stamp does not matter. */
void hf_sharing_import(struct hf_sharing *sharing, const struct hf_record *record,
		       struct hf_age age);

/* Call it when this node may have got new backends. Records that have named them too early become
 * pins now, and not only at their next refresh. */
void hf_sharing_import_deferred(struct hf_sharing *sharing, struct hf_ms now);

/* Exports the digest's pin at once, whatever its age and backend. */
void hf_sharing_export_now(struct hf_sharing *sharing, uint64_t flow_hash, struct hf_ms now);

/* Notes a connection that has just been established. hf_sharing_export_young() exports those that
 * are due and still open. If there are too many, the others wait for the sweeper. */
void hf_sharing_queue_young(struct hf_sharing *sharing, uint64_t flow_hash, struct hf_ms now);
void hf_sharing_export_young(struct hf_sharing *sharing, struct hf_ms now);

/* The flow's pin; 0: it has none here. */
uint64_t hf_sharing_pin_of(const struct hf_sharing *sharing, uint64_t flow_hash);

/* Adds a flow that another load balancer has sent to a backend. Its owners get a record with the
 * age of a silent flow, since a node that sees its packets knows better. False: there was no room
 * for the record. */
bool hf_sharing_add_foreign_flow(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
				 enum hf_pin_state state);

/* Takes an owner's answer about a flow whose packets come here. `guessed`: the flow's pin is only a
 * guess, even if packets have come since. */
void hf_sharing_on_reply(struct hf_sharing *sharing, const struct hf_record *record,
			 bool was_guessed);

/* Pins a flow that nobody knows to a backend, as a guess. */
void hf_sharing_pin_tentative(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
			      enum hf_pin_state state);

/* Takes a backend's claim that it has the flow's connection. HF_NO_BACKEND: the claim came from an
 * unknown backend, and is refused. */
void hf_sharing_on_claim(struct hf_sharing *sharing, uint64_t flow_hash, uint16_t backend,
			 struct hf_ms now);

struct hf_offer {
	enum hf_offer_kind kind;
	uint64_t flow_hash;
	uint16_t backend;
	enum hf_pin_state state;
	enum hf_pinned_list pinned_list;
};

/* Carries out the arbiter's ruling. Returns whether the offer has become the flow's pin. */
bool hf_sharing_offer(struct hf_sharing *sharing, const struct hf_offer *offer);

#endif
