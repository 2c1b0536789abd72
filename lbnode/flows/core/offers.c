// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes pins (flow table entries) from offers. An offer is evidence of a flow's backend.
 * hf_sharing_offer() has hf_arbitrate() decide whether it beats the existing pin, and applies the
 * result. The other public functions make offers from these sources:
 *
 * - A record: a copy of a pin that another node has exported through its daemon syncd, and
 *   refreshes each minute. The pin made from it is a replica.
 * - A backend's claim to have one particular connection. Offers from a backend's list of all its
 *   connections come from homes/.
 * - This node's own guess, which makes a tentative pin.
 *
 * A record's age is the time since its timestamp. Of two records, the newer one wins, so nodes
 * backdate a record that proves less: a new flow's not at all, an active flow's by HF_ACTIVE_AGE,
 * and a silent (idle) flow's by HF_SILENT_AGE. So the age also shows the kind of record.
 */
#include <sys/param.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/cells.h"
#include "lbnode/flows/core/sweeper.h"

/* Replicas take at most this many of the 16 cells in a flow's two buckets, so that a flood on other
 * nodes can't fill this node's table. In a table that is as full as planned, two buckets have seven
 * replicas on average. A record that finds no cell here is still stored in syncd. */
#define REPLICAS_MAX 10

/* A record younger than this announces a new flow. The margin is for differences between nodes'
 * clocks. */
#define NEW_FLOW_AGE HF_AGE(HF_ACTIVE_AGE.tenths / 2)
/* A record older than this has not come straight from the node that refreshes it, but was stored on
 * the way. */
#define LATE_AGE HF_AGE(HF_SILENT_AGE.tenths + 5 * HF_STAMPS_PER_SECOND)

#define EXPORTED_STATES \
	(1 << HF_PIN_ESTABLISHED | 1 << HF_PIN_UDP_NEW | 1 << HF_PIN_UDP | HF_RECORD_CLOSED_STATES)

static enum hf_existing_pin classify_pin(const struct hf_sharing *s, struct hf_cell cell)
{
	const enum hf_pin_state state = hf_pin_state(cell.pin);
	const enum hf_pin_origin origin = hf_cell_get_info(s, cell).origin;

	if (state == HF_PIN_TENTATIVE || state == HF_PIN_UDP_NEW)
		return HF_EXISTING_TENTATIVE;
	if (hf_pin_is_closed(cell.pin))
		return HF_EXISTING_CLOSED;
	if (state == HF_PIN_EMBRYONIC)
		return HF_EXISTING_OPENING;
	if ((cell.pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW)
		return HF_EXISTING_NEW;
	/* The pin comes from a record or a list, and no packet has arrived since. A packet would
	 * have reset its idle count, which rises with time, to 0. */
	if (origin >= HF_ORIGIN_RECORD && cell.pin & HF_PIN_IDLE_MASK)
		return origin == HF_ORIGIN_LIST ? HF_EXISTING_LISTED : HF_EXISTING_RECORD;
	return hf_pin_is_silent(cell.pin) ? HF_EXISTING_SILENT : HF_EXISTING_ACTIVE;
}

/* Whether the pin's connection began on this node, and has not been exported yet. */
static bool awaits_first_export(const struct hf_sharing *s, struct hf_cell cell)
{
	return cell.address && hf_pin_state(cell.pin) == HF_PIN_ESTABLISHED &&
	       hf_cell_get_info(s, cell).origin <= HF_ORIGIN_LOCAL &&
	       hf_cell_get_info(s, cell).due == HF_DUE_FIRST;
}

/* For each kind of offer: the new pin's idle count (0: as if a packet had just arrived), its
 * origin, and which export is due. A local pin is one that this node exports. */
static const struct {
	uint8_t idle;
	enum hf_pin_origin origin;
	enum hf_export_due due;
} initial_state[HF_OFFER_KINDS] = {
	[HF_OFFER_TENTATIVE] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_LOCAL, HF_DUE_AGAIN },
	[HF_OFFER_NEW_RECORD] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_RECORD, HF_DUE_NOTHING },
	[HF_OFFER_RECORD] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_RECORD, HF_DUE_NOTHING },
	[HF_OFFER_SILENT_RECORD] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_RECORD, HF_DUE_NOTHING },
	[HF_OFFER_CLOSED_RECORD] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_RECORD, HF_DUE_NOTHING },
	[HF_OFFER_REPLY] = { 0, HF_ORIGIN_LOCAL, HF_DUE_AGAIN },
	[HF_OFFER_CORRECTION] = { 0, HF_ORIGIN_LOCAL, HF_DUE_AGAIN },
	[HF_OFFER_CLAIM] = { 0, HF_ORIGIN_LOCAL, HF_DUE_FIRST },
	[HF_OFFER_CLIENT_RECORD] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_RECORD, HF_DUE_NOTHING },
	[HF_OFFER_NEW_CLIENT] = { HF_PIN_IDLE_NEW, HF_ORIGIN_LOCAL, HF_DUE_FIRST },
	[HF_OFFER_EXCEPTION] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_LIST, HF_DUE_NOTHING },
	[HF_OFFER_TO_EXPORT] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_LOCAL, HF_DUE_AGAIN },
	[HF_OFFER_AT_CHOICE] = { HF_PIN_IDLE_SILENT, HF_ORIGIN_LOCAL, HF_DUE_AGAIN },
};

static uint32_t count_replicas(const struct hf_sharing *s, uint32_t bucket)
{
	uint32_t replicas = 0;

	for (uint32_t i = 0; i < HF_BUCKET_PINS; i++)
		replicas += hf_sharing_is_replica(s, bucket, i,
						  hf_pin_read(&s->buckets[bucket].pin[i]));
	return replicas;
}

static bool has_space_for_replica(const struct hf_sharing *s, uint64_t flow_hash)
{
	uint32_t primary = hf_primary_bucket(flow_hash, s->bucket_count);
	uint64_t tag = hf_pin_tag(hf_pin(flow_hash, 0, HF_PIN_NONE));

	return count_replicas(s, primary) + count_replicas(s, hf_alternate_bucket(primary, tag)) <
	       REPLICAS_MAX;
}

/* Writes the offer into the cell or, if there is none, inserts it. Returns false if there is no
 * space, or if a packet has changed the pin at this moment. */
static bool write_offer(struct hf_sharing *s, const struct hf_offer *o, struct hf_cell cell)
{
	const enum hf_pin_origin origin = initial_state[o->kind].origin;
	const uint64_t next = hf_pin_with_idle(hf_pin(o->flow_hash, o->backend, o->state),
					       initial_state[o->kind].idle);

	if (cell.address &&
	    !hf_pin_swap(cell.address, cell.pin, next | (cell.pin & HF_PIN_IN_ALTERNATE)))
		return false;
	/* The flow has no pin yet, so insert one. Replicas have a quota. */
	if (!cell.address &&
	    (origin != HF_ORIGIN_RECORD || has_space_for_replica(s, o->flow_hash)) &&
	    hf_flow_put(hf_sharing_table(s), o->flow_hash, next) != HF_INSERT_FAILED)
		cell = hf_cell_find(s, o->flow_hash);
	cell.pin = next;
	if (cell.address)
		hf_cell_set_info(s, cell, origin,
				 hf_pin_is_closed(next) ? HF_DUE_NOTHING
							: initial_state[o->kind].due);
	else
		s->counters[HF_SHARING_RECORDS_NO_ROOM] += o->kind != HF_OFFER_TENTATIVE;
	return cell.address;
}

static void remove_pin(struct hf_sharing *s, struct hf_cell cell)
{
	if (hf_pin_swap(cell.address, cell.pin, 0))
		hf_cell_clear_info(s, cell);
}

static bool write_and_notify(struct hf_sharing *s, const struct hf_offer *o, struct hf_cell cell)
{
	if (!write_offer(s, o, cell))
		return false;
	if (s->on_pinned)
		s->on_pinned(s->context, o->flow_hash, hf_pin(o->flow_hash, o->backend, o->state));
	return true;
}

/* Applies the arbiter's decision. Returns whether the offer has become the flow's pin. */
bool hf_sharing_offer(struct hf_sharing *s, const struct hf_offer *o)
{
	const struct hf_cell cell = hf_cell_find(s, o->flow_hash);
	const enum hf_existing_pin existing =
		cell.address ? classify_pin(s, cell) : HF_EXISTING_NONE;
	const enum hf_pin_action action = hf_arbitrate(
		existing, o->kind, hf_pin_backend(cell.pin) == o->backend, o->pinned_list);

	/* A connection that has just begun here is unknown to other nodes. So their record, however
	 * fresh, is about an earlier connection with the same ports. */
	if ((o->kind == HF_OFFER_RECORD || o->kind == HF_OFFER_CLOSED_RECORD) &&
	    awaits_first_export(s, cell))
		return false;
	/* Don't mark a pin as silent before its first export. It would be exported with the age of
	 * a silent flow, and lose against the record of an earlier connection. */
	if (action == HF_PIN_MARK_SILENT && s->can_export && awaits_first_export(s, cell))
		return false;
	if (action == HF_PIN_REPLACE)
		return write_and_notify(s, o, cell);
	if (!cell.address)
		return false;
	if (action == HF_PIN_REMOVE)
		remove_pin(s, cell);
	else if (action == HF_PIN_RENEW)
		hf_pin_swap(cell.address, cell.pin,
			    hf_pin_with_idle(cell.pin, initial_state[o->kind].idle));
	else if (action == HF_PIN_MARK_SILENT)
		hf_cell_mark_silent(cell);
	return false;
}

/* Offers the record, if its backend is known and its state is one that nodes export. Returns
 * whether it has become the flow's pin. */
static bool offer_record(struct hf_sharing *s, enum hf_offer_kind kind, const struct hf_record *r)
{
	const enum hf_pin_state state = r->key & HF_RECORD_STATE_MASK;
	const struct hf_offer o = { .kind = state == HF_PIN_UDP_NEW ? HF_OFFER_TENTATIVE : kind,
				    .flow_hash = hf_record_flow_hash(r),
				    .backend = s->callbacks->backend_by_identity(s->context,
										 r->backend),
				    .state = state };

	/* This counts the records whose backend is unknown here. */
	s->counters[HF_SHARING_RECORDS_STRANGE] += o.backend == HF_NO_BACKEND;
	return o.backend && EXPORTED_STATES >> state & 1 && hf_sharing_offer(s, &o);
}

static enum hf_offer_kind classify_record(const struct hf_sharing *s,
					  const struct hf_record *record, struct hf_age age)
{
	if (hf_record_is_closed(record))
		return HF_OFFER_CLOSED_RECORD;
	/* While a node lacks its lbnode, those of 0.5.0 give active flows the age 0, too. */
	if (age.tenths < NEW_FLOW_AGE.tenths)
		return s->do_all_nodes_have_lbnode ? HF_OFFER_NEW_RECORD : HF_OFFER_RECORD;
	return hf_record_is_silent(record, age) ? HF_OFFER_SILENT_RECORD : HF_OFFER_RECORD;
}

/* A record that has arrived late expires soon in syncd. So advance its replica's idle count by the
 * delay. The replica then shows in time that the refresh is overdue, and this node can refresh the
 * record if no other node does. */
static void backdate_replica(const struct hf_sharing *s, uint64_t flow_hash, struct hf_age age)
{
	const int64_t late_ms =
		(age.tenths - (int64_t)LATE_AGE.tenths) * 1000 / HF_STAMPS_PER_SECOND;
	const int64_t idle =
		HF_PIN_IDLE_SILENT + 1 + late_ms * HF_SWEEP_REPLICA_STEPS / HF_REPLICA_TIMEOUT_MS;
	struct hf_cell cell;

	if (late_ms < 0)
		return;
	cell = hf_cell_find(s, flow_hash);
	if (hf_pin_is_silent(cell.pin) && hf_pin_state(cell.pin) != HF_PIN_UDP_NEW)
		hf_pin_swap(cell.address, cell.pin,
			    hf_pin_with_idle(cell.pin, MIN(idle, HF_IDLE_OVERDUE)));
}

static struct hf_ms client_timeout_of(const struct hf_sharing *s, const struct hf_record *record,
				      uint16_t backend)
{
	return hf_sharing_client_timeout(s, hf_record_flow_hash(record),
					 hf_pin(0, backend, record->key & HF_RECORD_STATE_MASK));
}

/* Imports the record of a sticky client. A client that this node has just placed or moved stays,
 * since its own record will be newer. */
static void import_client(struct hf_sharing *s, const struct hf_record *record, struct hf_age age,
			  struct hf_ms timeout, bool has_same_backend)
{
	const struct hf_cell cell = hf_cell_find(s, hf_record_flow_hash(record));

	if (hf_is_client_record_void(record, age, timeout) ||
	    (hf_pin_state(cell.pin) == HF_PIN_UDP && hf_cell_get_info(s, cell).due == HF_DUE_FIRST))
		return;
	if (!offer_record(s, hf_classify_client_record(record, age, timeout, has_same_backend),
			  record))
		return;
	s->counters[HF_SHARING_RECORDS_KEPT] += !cell.address;
	backdate_replica(s, hf_record_flow_hash(record), age);
}

/* Makes a replica from another node's record, if the arbiter agrees. */
void hf_sharing_import(struct hf_sharing *s, const struct hf_record *record, struct hf_age age)
{
	const struct hf_cell cell = hf_cell_find(s, hf_record_flow_hash(record));
	const uint16_t recorded_backend =
		s->callbacks->backend_by_identity(s->context, record->backend);
	const struct hf_ms client_timeout = client_timeout_of(s, record, recorded_backend);
	const enum hf_offer_kind kind = classify_record(s, record, age);
	const struct hf_ms created = HF_MS(s->now.ms - age.tenths * 1000LL / HF_STAMPS_PER_SECOND);

	if (client_timeout.ms) {
		import_client(s, record, age, client_timeout,
			      recorded_backend == hf_pin_backend(cell.pin));
		return;
	}
	/* Ignore the record if the backends' lists show that the existing pin is right. */
	if (cell.address && recorded_backend && recorded_backend != hf_pin_backend(cell.pin) &&
	    s->callbacks->is_refuted &&
	    s->callbacks->is_refuted(s->context, hf_record_flow_hash(record),
				     hf_pin_backend(cell.pin), recorded_backend, age))
		return;
	/* A new flow would replace the pin, but its backend is not known here yet. Remove the stale
	 * pin, so that the flow's packets cause a query to other nodes. */
	if (cell.address && !recorded_backend && kind == HF_OFFER_NEW_RECORD &&
	    hf_arbitrate(classify_pin(s, cell), kind, false, HF_PINNED_LIST_UNKNOWN) ==
		    HF_PIN_REPLACE)
		remove_pin(s, cell);
	/* Defer the record until this node gets its backend. */
	if (!recorded_backend)
		s->deferred[s->deferred_count++ % HF_DEFERRED_MAX] =
			(struct hf_deferred_record){ *record, created };
	if (kind == HF_OFFER_NEW_RECORD)
		hf_start_times_set(&s->start_times, record->key, created);
	if (!offer_record(s, kind, record))
		return;
	s->counters[HF_SHARING_RECORDS_KEPT] += !cell.address;
	backdate_replica(s, hf_record_flow_hash(record), age);
}

/* Imports a deferred record if its backend is known by now. A pin for another backend is newer than
 * the record, so it stays. */
static void import_if_backend_known(struct hf_sharing *s, struct hf_deferred_record *deferred)
{
	const int64_t age_ms = s->now.ms - deferred->created.ms;
	const uint16_t recorded_backend =
		s->callbacks->backend_by_identity(s->context, deferred->record.backend);
	uint64_t pin;

	if (!recorded_backend)
		return;
	pin = hf_sharing_lookup_pin(s, hf_record_flow_hash(&deferred->record));
	if (age_ms < HF_REPLICA_TIMEOUT_MS && (!pin || hf_pin_backend(pin) == recorded_backend))
		hf_sharing_import(s, &deferred->record,
				  HF_AGE(age_ms * HF_STAMPS_PER_SECOND / 1000));
	/* Marks the entry as done. */
	deferred->record.backend = 0;
}

void hf_sharing_import_deferred(struct hf_sharing *s, struct hf_ms now)
{
	const uint32_t oldest =
		s->deferred_count > HF_DEFERRED_MAX ? s->deferred_count - HF_DEFERRED_MAX : 0;

	s->now = now;
	for (uint32_t i = oldest; i < s->deferred_count; i++)
		if (s->deferred[i % HF_DEFERRED_MAX].record.backend)
			import_if_backend_known(s, &s->deferred[i % HF_DEFERRED_MAX]);
}

/* Pins and exports a flow that another load balancer has sent to a backend. Returns false if syncd
 * had no capacity for the record. */
bool hf_sharing_add_foreign_flow(struct hf_sharing *s, uint64_t flow_hash, uint16_t backend,
				 enum hf_pin_state state)
{
	const struct hf_record record = {
		.key = (flow_hash & HF_FLOW_HASH_MASK) | state | HF_RECORD_EXCEPTION,
		.backend = s->callbacks->identity_of_backend(s->context, backend),
	};

	/* Make it a local pin, whose record is refreshed although the flow is silent. */
	hf_sharing_offer(s, &(struct hf_offer){ HF_OFFER_TO_EXPORT, flow_hash, backend, state,
						HF_PINNED_LIST_UNKNOWN });
	return !s->can_export || s->callbacks->export(s->context, &record, HF_SILENT_AGE);
}

/* Handles the record that another node has sent in reply to this node's query. */
void hf_sharing_on_reply(struct hf_sharing *s, const struct hf_record *record, bool was_guessed)
{
	s->counters[HF_SHARING_FLOWS_TOLD]++;
	/* A connection that is half-closed here may never have been exported. A record of a closed
	 * connection is then about an earlier one with the same ports. */
	if (hf_record_is_closed(record) &&
	    hf_pin_is_closed(hf_sharing_lookup_pin(s, hf_record_flow_hash(record))))
		return;
	offer_record(s, was_guessed ? HF_OFFER_CORRECTION : HF_OFFER_REPLY, record);
}

bool hf_sharing_on_client_reply(struct hf_sharing *s, const struct hf_record *record,
				struct hf_age age)
{
	const uint16_t backend = s->callbacks->backend_by_identity(s->context, record->backend);
	const struct hf_ms timeout = client_timeout_of(s, record, backend);

	if (!timeout.ms || hf_is_client_record_void(record, age, timeout) ||
	    !s->callbacks->keeps_client(s->context, hf_record_flow_hash(record), backend))
		return false;
	s->counters[HF_SHARING_FLOWS_TOLD]++;
	/* With offer_record(), a provisional record would not replace the reservation. */
	hf_sharing_offer(s, &(struct hf_offer){ HF_OFFER_REPLY, hf_record_flow_hash(record),
						backend, HF_PIN_UDP, HF_PINNED_LIST_UNKNOWN });
	/* The record may be about to expire. */
	hf_sharing_export_now(s, hf_record_flow_hash(record), s->now);
	return true;
}

void hf_sharing_pin_tentative(struct hf_sharing *s, uint64_t flow_hash, uint16_t backend,
			      enum hf_pin_state state)
{
	const struct hf_offer o = { HF_OFFER_TENTATIVE, flow_hash, backend, state,
				    HF_PINNED_LIST_UNKNOWN };

	s->counters[HF_SHARING_FLOWS_GUESSED] += hf_sharing_offer(s, &o);
}

/* Handles a backend's claim to have a connection. If the flow has no pin here, its packets arrive
 * at another node, and this node has only passed one on. The claim is then stored as a replica, and
 * exported once. */
void hf_sharing_on_claim(struct hf_sharing *s, uint64_t flow_hash, uint16_t backend,
			 struct hf_ms now)
{
	const bool has_pin = hf_sharing_lookup_pin(s, flow_hash);
	const struct hf_offer o = { has_pin ? HF_OFFER_CLAIM : HF_OFFER_RECORD, flow_hash, backend,
				    HF_PIN_ESTABLISHED, HF_PINNED_LIST_UNKNOWN };
	const bool is_accepted = backend && hf_sharing_offer(s, &o);
	const struct hf_cell cell = hf_cell_find(s, flow_hash);

	s->now = now;
	s->counters[HF_SHARING_FLOWS_CLAIMED] += is_accepted;
	s->counters[HF_SHARING_CLAIMS_REFUSED] +=
		hf_pin_backend(cell.pin) != backend || hf_pin_state(cell.pin) != o.state;
	if (!is_accepted || !cell.address)
		return;
	/* Export the pin. If syncd has no capacity for a replica's record, leave the export due. */
	if (has_pin)
		hf_cell_export_if_due(s, cell);
	else if (!hf_cell_export(s, cell, HF_AGE(0)))
		hf_cell_set_info(s, cell, HF_ORIGIN_RECORD, HF_DUE_AGAIN);
}
