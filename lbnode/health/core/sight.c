// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/sight.h"

#define NEIGHBOUR_PATIENCE 1000 /* ms; it is asked several times meanwhile */

struct hf_sight hf_sight_begin(struct hf_ms now)
{
	return (struct hf_sight){ .nodes = 1, .nodes_before = 2, .answered = now };
}

static bool end_cut(struct hf_sight *s)
{
	bool was_cut_off = s->nodes_before;

	s->nodes_before = 0;
	return was_cut_off;
}

static bool end_deafness(struct hf_sight *s, struct hf_ms now)
{
	if (!s->is_deaf)
		return false;
	s->is_deaf = s->has_neighbour = false;
	s->hears_since = now;
	return true;
}

bool hf_sight_hear(struct hf_sight *s, bool is_neighbour, struct hf_ms now)
{
	const bool was_deaf = end_deafness(s, now);

	s->heard = now;
	s->has_neighbour |= is_neighbour;
	return was_deaf;
}

bool hf_sight_is_alone(const struct hf_sight *s)
{
	return s->nodes == 1 || s->suspects_all_nodes;
}

/* A node that has no neighbour hears only a client or a backend now and then. So unless a neighbour
 * has answered, a quiet second counts as deafness only once. */
void hf_sight_take_silence(struct hf_sight *s, struct hf_ms since, bool are_asked, struct hf_ms now)
{
	const bool misses_neighbour = are_asked && (s->has_neighbour || !s->may_lack_neighbour) &&
				      now.ms - s->heard.ms > NEIGHBOUR_PATIENCE;

	if (!hf_sight_is_alone(s))
		return;
	s->is_deaf |= s->heard.ms < since.ms || misses_neighbour;
	s->may_lack_neighbour |= misses_neighbour;
}

static void hear_nodes(struct hf_sight *s, struct hf_ms now)
{
	if (hf_sight_is_alone(s))
		return;
	end_deafness(s, now);
	s->may_lack_neighbour = false;
}

void hf_sight_set_suspicion(struct hf_sight *s, bool suspects_all_nodes, struct hf_ms now)
{
	s->suspects_all_nodes = suspects_all_nodes;
	hear_nodes(s, now);
}

bool hf_sight_set_nodes(struct hf_sight *s, uint32_t nodes, struct hf_ms now)
{
	uint32_t before = s->nodes;

	s->nodes = nodes;
	hear_nodes(s, now);
	if (nodes == 1 && before > 1)
		s->is_deaf = true;
	if (nodes < before && s->nodes_before < before)
		s->nodes_before = before;
	return nodes >= s->nodes_before && end_cut(s);
}

bool hf_sight_answered(struct hf_sight *s, struct hf_ms now)
{
	s->answered = now;
	return end_cut(s);
}

bool hf_sight_is_in_doubt(const struct hf_sight *s, struct hf_ms failing)
{
	return s->nodes_before || (s->nodes == 1 && s->answered.ms <= failing.ms);
}

bool hf_sight_must_wait(const struct hf_sight *s, struct hf_ms failing, struct hf_ms now)
{
	return hf_sight_is_in_doubt(s, failing) ||
	       (s->answered.ms <= failing.ms && now.ms - failing.ms < HF_SIGHT_NODES_LOST_AFTER);
}
