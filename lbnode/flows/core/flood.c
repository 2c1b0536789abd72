// SPDX-License-Identifier: BSD-2-Clause
/* Detects a flood from the flow table's statistics: many recent connections are unproven
 * (half-open, or silent since their handshake), and few have ended. Then finds the flood's source
 * networks in a sample of flows. */
#include "lbnode/flows/core/flood.h"

#define MIN_SAMPLE 16
#define PREFIX4	   24
#define PREFIX6	   64 /* one host can choose its addresses within a /64 */

/* Returns how many flows have begun since the start of the previous window, so in the last one to
 * two windows. `begun` is the total up to now. */
static uint64_t count_recent_flows(struct hf_flood *f, uint64_t begun, struct hf_ms now)
{
	if (!f->window_began.ms || now.ms - f->window_began.ms >= HF_FLOOD_WINDOW_MS) {
		f->begun[0] = f->begun[1];
		f->begun[1] = begun;
		f->window_began = now;
	}
	return begun - f->begun[0];
}

void hf_flood_update(struct hf_flood *f, const struct hf_sweep_counts *counts, uint64_t capacity,
		     uint64_t begun, struct hf_ms now)
{
	uint64_t recent = count_recent_flows(f, begun, now);
	uint64_t ended = counts->state[HF_PIN_CLOSING] + counts->state[HF_PIN_RESET];
	/* Unproven connections fill a third of the table, far outnumber the ended ones, and could
	 * mostly have begun lately. */
	bool is_flood = counts->unproven > capacity / 3 && counts->unproven > 4 * ended &&
			recent > counts->unproven / 2;

	f->connections = is_flood ? counts->unproven : 0;
	if (!is_flood)
		f->source_count = 0;
}

struct network_count {
	struct hf_prefix prefix;
	uint32_t count;
};

static struct hf_prefix network_of(const struct hf_cached_flow *f)
{
	const struct hf_address source = {
		.word = { f->source[0], f->source[0] >> 32, f->source[1], f->source[1] >> 32 },
		.family = f->family,
	};

	return hf_prefix_of(&source, source.family == 4 ? PREFIX4 : PREFIX6);
}

static struct network_count *find_largest(struct network_count *networks, uint32_t count)
{
	struct network_count *largest = &networks[0];

	for (uint32_t i = 1; i < count; i++)
		if (networks[i].count > largest->count)
			largest = &networks[i];
	return largest;
}

/* Reports the largest source networks, if at most HF_FLOOD_SOURCES of them cover nine tenths of the
 * sample. The last tenth allows for real clients. */
void hf_flood_find_sources(struct hf_flood *f, const struct hf_cached_flow *flows, uint32_t count)
{
	struct network_count networks[HF_FLOOD_SAMPLE];
	uint32_t network_total = 0, covered = 0;

	f->source_count = 0;
	if (count < MIN_SAMPLE)
		return;
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_prefix prefix = network_of(&flows[i]);
		uint32_t at = 0;

		while (at < network_total && !hf_prefix_equal(&networks[at].prefix, &prefix))
			at++;
		if (at == network_total)
			networks[network_total++] = (struct network_count){ prefix, 0 };
		networks[at].count++;
	}
	while (f->source_count < HF_FLOOD_SOURCES && covered < count * 9 / 10) {
		struct network_count *largest = find_largest(networks, network_total);

		f->source[f->source_count++] = largest->prefix;
		covered += largest->count;
		largest->count = 0;
	}
	if (covered < count * 9 / 10)
		f->source_count = 0;
}
