// SPDX-License-Identifier: BSD-2-Clause
/*
 * Exports and imports the pins of sticky clients (bpf/maps/client_pin.h). They differ from those of
 * flows in two ways:
 *
 * - A client uses several nodes at once, so packets that arrive here prove nothing against another
 *   node's record. The newest record wins on all nodes.
 * - Its timeout may be shorter than a record's lifetime. So the nodes that it uses export it in
 *   each step of the timeout, and a record that is older than the timeout is void.
 */
#include <sys/param.h>

#include "lbnode/flows/core/cells.h"
#include "lbnode/flows/core/sweeper.h"

/* Records are backdated, so that the best evidence is the newest. From the youngest on: the client
 * has moved, it is new, it is active, and anything else. */
#define PLACED_AGE HF_AGE(2)

static struct hf_age part_of_timeout(struct hf_ms timeout, int64_t divisor, struct hf_age limit)
{
	return HF_AGE(MIN(timeout.ms / divisor / HF_STAMP_MS, limit.tenths));
}

static struct hf_age active_age(struct hf_ms timeout)
{
	return part_of_timeout(timeout, 2 * HF_CLIENT_STEPS, HF_ACTIVE_AGE);
}

/* A repeated export proves nothing: this node may have missed a move, and must be told of it. */
static struct hf_age age_of_client(uint64_t pin, enum hf_export_due due, struct hf_ms timeout)
{
	if (due == HF_DUE_FIRST)
		return (pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW ? PLACED_AGE : HF_AGE(0);
	if (due == HF_DUE_NOTHING && !hf_pin_is_silent(pin))
		return active_age(timeout);
	return part_of_timeout(timeout, 2, HF_SILENT_AGE);
}

bool hf_cell_export_client_if_due(struct hf_sharing *s, struct hf_cell cell, struct hf_ms timeout)
{
	const struct hf_export_info info = hf_cell_get_info(s, cell);
	const int64_t interval_ms = hf_pin_is_silent(cell.pin)
					    ? HF_REFRESH_MS
					    : MIN(timeout.ms / HF_CLIENT_STEPS, HF_REFRESH_MS);

	if (!info.due && info.seconds_since_export < interval_ms / 1000)
		return true;
	if (!info.due && s->credit != HF_CREDIT_AMPLE)
		return false;
	if (!hf_cell_export_pin(s, cell, info.due, age_of_client(cell.pin, info.due, timeout)))
		return false;
	hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_NOTHING);
	/* The record has not said that the client is active. The next pass does, unless the owners
	 * correct the pin meanwhile. */
	if (info.due == HF_DUE_AGAIN && !hf_pin_is_silent(cell.pin))
		*hf_cell_export_state(s, cell) = hf_export_state_pack(
			(struct hf_export_info){ .origin = HF_ORIGIN_LOCAL }, cell.pin,
			HF_MS(MAX(s->now.ms - interval_ms + HF_SWEEP_PASS_MS, 0)));
	else
		hf_cell_mark_silent(cell);
	s->counters[info.due ? HF_SHARING_RECORDS_EXPORTED : HF_SHARING_RECORDS_REFRESHED]++;
	return true;
}

/* The client may have been active for one more step than its record shows. */
bool hf_is_client_record_void(const struct hf_record *record, struct hf_age age,
			      struct hf_ms timeout)
{
	return (record->key & HF_RECORD_STATE_MASK) != HF_RECORD_YOUNG_STATE &&
	       age.tenths > (timeout.ms + timeout.ms / HF_CLIENT_STEPS) / HF_STAMP_MS +
				    active_age(timeout).tenths;
}

/* Only an active client's record restarts a timeout. Else nodes keep each other's pins alive. */
enum hf_offer_kind hf_classify_client_record(const struct hf_record *record, struct hf_age age,
					     struct hf_ms timeout, bool has_same_backend)
{
	const bool is_significant = has_same_backend ? age.tenths < 4 * active_age(timeout).tenths
						     : !hf_record_is_silent(record, age);

	return is_significant ? HF_OFFER_CLIENT_RECORD : HF_OFFER_SILENT_RECORD;
}

bool hf_sharing_confirm_client(struct hf_sharing *s, uint64_t key, bool is_fresh)
{
	const struct hf_cell cell = hf_cell_find(s, key);

	if (hf_pin_state(cell.pin) != HF_PIN_UDP_NEW ||
	    !hf_pin_swap(
		    cell.address, cell.pin,
		    hf_pin_with_idle(hf_pin_with_state(cell.pin, HF_PIN_UDP), HF_PIN_IDLE_NEW)))
		return false;
	/* The cell may still have the export state of the client's previous pin. An older pin may
	 * date from while lbnode was stopped, so records beat it. */
	hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, is_fresh ? HF_DUE_FIRST : HF_DUE_AGAIN);
	return true;
}

void hf_sharing_touch_client(struct hf_sharing *s, uint64_t key)
{
	const struct hf_cell cell = hf_cell_find(s, key);

	if (cell.address && hf_pin_after_packet(cell.pin, 0) != cell.pin)
		hf_pin_swap(cell.address, cell.pin, hf_pin_after_packet(cell.pin, 0));
}
