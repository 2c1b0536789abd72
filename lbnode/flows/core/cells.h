/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Helpers that the files behind sharing.h use on single cells of the flow table. A cell holds one
 * pin (flow table entry), and has an export state beside it.
 *
 * To export a pin is to give the daemon syncd a copy for other nodes, a record. A node exports its
 * local pins, and refreshes their records each minute. Other nodes make replica pins from them. The
 * export state says which kind the pin is, and whether an export is due. It is stored packed, and
 * struct hf_export_info is its unpacked form (export_state.h).
 */
#ifndef HF_LBNODE_FLOWS_CELLS_H
#define HF_LBNODE_FLOWS_CELLS_H

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/flows/core/export_state.h"
#include "lbnode/flows/core/pin_status.h"
#include "lbnode/flows/core/sharing.h"

/* A pin's idle count rises with time, and a packet resets it. A replica reaches this count 73 to 91
 * s after its last record. The refresh is then overdue. */
#define HF_IDLE_OVERDUE (HF_PIN_IDLE_SILENT + 5)

/* A cell of the flow table, and its pin as it was read. */
struct hf_cell {
	__u64 *address; /* NULL: the flow has no pin */
	__u64 pin;
};

static inline struct hf_flow_table hf_sharing_table(const struct hf_sharing *s)
{
	return (struct hf_flow_table){ s->buckets, s->bucket_count };
}

static inline struct hf_cell hf_cell_read(const struct hf_sharing *s, uint32_t bucket,
					  uint32_t position)
{
	__u64 *at = &s->buckets[bucket].pin[position];

	return (struct hf_cell){ at, hf_pin_read(at) };
}

static inline struct hf_cell hf_cell_find(const struct hf_sharing *s, uint64_t flow_hash)
{
	__u64 pin = 0, *address = hf_flow_find(hf_sharing_table(s), flow_hash, &pin);

	return (struct hf_cell){ address, address ? pin : 0 };
}

static inline struct hf_export_state *hf_cell_export_state(const struct hf_sharing *s,
							   struct hf_cell cell)
{
	const uint64_t index = cell.address - &s->buckets[0].pin[0];

	return &s->export_states[index / HF_BUCKET_PINS].cell[index % HF_BUCKET_PINS];
}

static inline struct hf_export_info hf_cell_get_info(const struct hf_sharing *s,
						     struct hf_cell cell)
{
	return hf_export_state_unpack(*hf_cell_export_state(s, cell), cell.pin, s->now);
}

static inline void hf_cell_set_info(struct hf_sharing *s, struct hf_cell cell,
				    enum hf_pin_origin origin, enum hf_export_due due)
{
	const struct hf_export_info info = { origin, .due = due };

	*hf_cell_export_state(s, cell) = hf_export_state_pack(info, cell.pin, s->now);
}

/* Call this when the pin is removed. Otherwise the next flow with the same ports, which may get the
 * same cell, would inherit the export state. */
static inline void hf_cell_clear_info(struct hf_sharing *s, struct hf_cell cell)
{
	*hf_cell_export_state(s, cell) = (struct hf_export_state){ 0 };
}

/* Raises the pin's idle count to that of a silent flow, so that the next packet resets it, and can
 * be detected. If the compare-and-swap fails, a packet has just arrived, and the pin is rightly
 * left alone. */
static inline void hf_cell_mark_silent(struct hf_cell cell)
{
	if (!hf_pin_is_silent(cell.pin))
		hf_pin_swap(cell.address, cell.pin, hf_pin_as_silent(cell.pin));
}

/* Returns the timeout of the sticky client whose pin this is, or 0 if it is a flow's. */
static inline struct hf_ms hf_sharing_client_timeout(const struct hf_sharing *s, uint64_t key,
						     uint64_t pin)
{
	const bool is_udp = hf_pin_state(pin) == HF_PIN_UDP || hf_pin_state(pin) == HF_PIN_UDP_NEW;

	return is_udp && s->callbacks->client_timeout
		       ? s->callbacks->client_timeout(s->context, key, hf_pin_backend(pin))
		       : HF_MS(0);
}

/* Gives syncd a record of the pin, dated `age` ago. Returns false if syncd can't accept it now. */
bool hf_cell_export(struct hf_sharing *sharing, struct hf_cell cell, struct hf_age age);
/* Likewise, but the caller says whether the record is urgent, which syncd sends at once. */
bool hf_cell_export_pin(struct hf_sharing *sharing, struct hf_cell cell, bool is_urgent,
			struct hf_age age);
/* Exports a local pin if that is due. Returns false if syncd has no capacity now. */
bool hf_cell_export_if_due(struct hf_sharing *sharing, struct hf_cell cell);
/* Likewise, but only if the pin's backend is not the Maglev table's, and not for a refresh. */
bool hf_cell_export_if_exception(struct hf_sharing *sharing, struct hf_cell cell);

/* The rules for sticky clients (client_records.c). */
bool hf_cell_export_client_if_due(struct hf_sharing *sharing, struct hf_cell cell,
				  struct hf_ms timeout);
bool hf_is_client_record_void(const struct hf_record *record, struct hf_age age,
			      struct hf_ms timeout);
enum hf_offer_kind hf_classify_client_record(const struct hf_record *record, struct hf_age age,
					     struct hf_ms timeout, bool has_same_backend);

#endif
