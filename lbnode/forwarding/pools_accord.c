// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds out in which pools all nodes have the same tables and homes, so that a pool that changes
 * does not unsettle the others. syncd only tells whether nodes agree in everything.
 *
 * Each node posts a notice, if all nodes can read it. Its key is HF_NOTICE_DIGESTS and the node's
 * id. Its body is a byte of flags, and two reports (homes/core/comparison.h): of tables, and of
 * homes. A notice that is late only names tables that its node has had, as a late rumour does.
 */
#include <string.h>
#include <sys/param.h>

#include "lbnode/forwarding/pool_notices.h"

#define NOTICE_LIFE (120 * HF_STAMPS_SECOND) /* it is renewed after half of that */

/* The least time between two notices. Each is sent to all other nodes. */
#define APART_MS	200
#define APART_MS_A_NODE 5

#define HAS_FORMER_SERVICES 1 /* a flag: all its pools need pins (homes/core/all_homes.h) */

struct digests_key {
	uint8_t kind;
	uint64_t node;
} __attribute__((packed));

struct digests {
	uint8_t flags;
	struct hf_digest_report tables, homes;
};

_Static_assert(sizeof(struct digests) <= HF_NOTICE_BODY_MAX, "it fits a notice");

static const struct hf_notice *find_notice(const struct hf_board *board, uint64_t node)
{
	const struct digests_key key = { HF_NOTICE_DIGESTS, node };

	return hf_board_find(board, (const uint8_t *)&key, sizeof(key));
}

/* False: there is no valid notice. A later release may add to its end. */
static bool read_digests(const struct hf_notice *notice, struct digests *d)
{
	size_t first;

	if (!notice || !notice->body_length)
		return false;
	d->flags = notice->body[0];
	first = hf_digest_report_read(&d->tables, notice->body + 1, notice->body_length - 1);
	return first && hf_digest_report_read(&d->homes, notice->body + 1 + first,
					      notice->body_length - 1 - first);
}

static bool is_posted(const struct digests *own, const struct hf_board_access *a)
{
	const struct hf_notice *notice = find_notice(a->board, a->self);
	struct digests posted;

	return read_digests(notice, &posted) &&
	       notice->expires.tenths > a->stamp.tenths + NOTICE_LIFE / 2 &&
	       posted.flags == own->flags && posted.tables.sum == own->tables.sum &&
	       posted.homes.sum == own->homes.sum;
}

static void post_digests(struct hf_pools *p, uint32_t others, const struct hf_board_access *a)
{
	const struct digests_key key = { HF_NOTICE_DIGESTS, a->self };
	struct digests own = { .flags = p->settled.old_services ? HAS_FORMER_SERVICES : 0 };
	uint8_t body[sizeof(own)] = { own.flags };
	size_t first, second;

	hf_comparison_report(&p->compared_tables, &own.tables, a->now);
	hf_comparison_report(&p->compared_homes, &own.homes, a->now);
	if (is_posted(&own, a) ||
	    a->now.ms - p->digests_posted.ms < MAX(APART_MS, (int64_t)others * APART_MS_A_NODE))
		return;
	p->digests_posted = a->now;
	first = hf_digest_report_size(&own.tables);
	second = hf_digest_report_size(&own.homes);
	memcpy(body + 1, &own.tables, first);
	memcpy(body + 1 + first, &own.homes, second);
	a->post(a->context,
		(struct hf_notice){ (const uint8_t *)&key, body, sizeof(key), 1 + first + second,
				    .expires = HF_STAMP(a->stamp.tenths + NOTICE_LIFE) });
}

/* Only no digest becomes 0. */
static uint32_t shorten_digest(uint64_t digest)
{
	return (uint32_t)digest ?: digest != 0;
}

static void set_own_digest(struct hf_comparison *c, uint32_t *known, uint64_t label,
			   uint64_t digest, struct hf_ms now)
{
	if (*known == shorten_digest(digest))
		return;
	*known = shorten_digest(digest);
	hf_comparison_set(c, (struct hf_pool_digest){ label, *known }, now);
}

void hf_pools_set_digest(struct hf_pools *p, uint16_t id, uint64_t tables, struct hf_ms now)
{
	struct pool_slot *pool = &p->pool[id];

	pool->digest = tables;
	set_own_digest(&p->compared_tables, &pool->told_tables, pool->label, tables, now);
	if (!tables)
		set_own_digest(&p->compared_homes, &pool->told_homes, pool->label, 0, now);
}

/* A pool whose name is not known has no label, so nothing can be said about it alone. */
static bool does_pool_agree(const struct hf_comparison *c, const struct hf_other_nodes *others,
			    const struct pool_slot *pool)
{
	return others->compare_pools && (pool->label || !pool->slots) &&
	       hf_comparison_agrees(c, pool->label);
}

static void compare_tables(struct hf_pools *p, const struct hf_other_nodes *others,
			   const struct hf_board_access *a)
{
	struct digests d;

	hf_comparison_begin(&p->compared_tables);
	for (const uint64_t *node = others->ids; node < others->ids + others->count; node++)
		hf_comparison_take(&p->compared_tables, *node,
				   read_digests(find_notice(a->board, *node), &d) ? &d.tables
										  : NULL);
	for (uint32_t id = 0; id < p->settled.pool_end; id++) {
		enum hf_table_agreement accord = others->accord;

		if (accord == HF_TABLES_DIFFER &&
		    does_pool_agree(&p->compared_tables, others, &p->pool[id]))
			accord = HF_TABLES_AGREE;
		if (accord != p->settled.pool[id].agreement)
			hf_all_homes_on_pool_change(&p->settled, id, accord, a->now);
	}
}

static void compare_homes(struct hf_pools *p, const struct hf_other_nodes *others,
			  bool do_all_agree, const struct hf_board_access *a)
{
	struct digests d;

	for (uint32_t id = 0; id < p->settled.pool_end; id++)
		if (p->pool[id].digest)
			set_own_digest(&p->compared_homes, &p->pool[id].told_homes,
				       p->pool[id].label, hf_homes_digest(&p->settled.pool[id]),
				       a->now);
	hf_comparison_begin(&p->compared_homes);
	for (const uint64_t *node = others->ids; node < others->ids + others->count; node++) {
		const bool counts = read_digests(find_notice(a->board, *node), &d) &&
				    !(d.flags & HAS_FORMER_SERVICES);

		hf_comparison_take(&p->compared_homes, *node, counts ? &d.homes : NULL);
	}
	for (uint32_t id = 0; id < p->settled.pool_end; id++)
		p->settled.pool[id].do_homes_agree =
			do_all_agree || does_pool_agree(&p->compared_homes, others, &p->pool[id]);
}

static void note_disagreements(struct hf_pools *p, struct hf_ms now)
{
	for (uint32_t id = 0; id < p->settled.pool_end; id++) {
		const bool differ = hf_pools_differ(p, id);
		const bool does_it_count =
			hf_disagreement_update(&p->pool[id].disagreement, differ, now) &&
			p->has_peers;

		if (p->dataplane->do_tables_differ[id] != does_it_count)
			p->dataplane->do_tables_differ[id] = does_it_count;
		p->has_any_pool_agreed |= !differ;
	}
}

uint64_t hf_pools_settle(struct hf_pools *p, const struct hf_other_nodes *others,
			 const struct hf_board_access *a)
{
	uint64_t waiting;

	compare_tables(p, others, a);
	note_disagreements(p, a->now);
	waiting = hf_pools_move_homes(p, a->now);
	compare_homes(p, others, waiting == others->homes, a);
	hf_all_homes_write_modes(&p->settled);
	if (others->compare_pools && others->count)
		post_digests(p, others->count, a);
	return waiting;
}
