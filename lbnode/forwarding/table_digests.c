// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds out, pool by pool, whether all nodes have the same Maglev table, and have made the same
 * progress in moving its homes. A slot's home is the backend that gets its TCP packets without a
 * pin (flow table entry). While nodes disagree about a pool, they must pin all its new connections.
 * syncd, the gossip daemon, only reports whether nodes agree in everything. Comparing digests
 * (hashes) of single pools keeps a change of one from affecting the others. The entry point is
 * hf_pools_update_homes().
 *
 * Each node publishes an entry in the gossiped key-value (KV) store, if all nodes are new enough to
 * read it. Its key is HF_KV_POOL_DIGESTS and the node's id. Its body is a byte of flags, and two
 * reports of digests (homes/core/comparison.h): one of tables, and one of homes. An outdated entry
 * is no worse than a delay in gossip, since it describes tables that its node once had.
 */
#include <string.h>
#include <sys/param.h>

#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"

/* An entry is renewed after half of this time. */
#define ENTRY_LIFETIME_STAMPS (120 * HF_STAMPS_PER_SECOND)

/* The minimum time between two updates of the entry is the larger of these, since each update is
 * sent to all other nodes. */
#define MIN_INTERVAL_MS	     200
#define INTERVAL_MS_PER_NODE 5

/* flag: the node is moving a service to other slots, so all its pools need pins. */
#define HAS_OLD_SERVICES 1

struct digests_key {
	uint8_t kind;
	uint64_t node;
} __attribute__((packed));

struct digests {
	uint8_t flags;
	struct hf_digest_report tables, homes;
};

_Static_assert(sizeof(struct digests) <= HF_KV_BODY_MAX, "it fits a KV entry");

static const struct hf_kv_entry *find_digests_entry(const struct hf_kv_store *store, uint64_t node)
{
	const struct digests_key key = { HF_KV_POOL_DIGESTS, node };

	return hf_kv_find(store, (const uint8_t *)&key, sizeof(key));
}

/* Decodes a KV entry. Returns false if it is NULL or invalid. Trailing bytes are ignored, since a
 * later release may add some. */
static bool read_digests(const struct hf_kv_entry *entry, struct digests *digests)
{
	size_t tables_size;

	if (!entry || !entry->body_length)
		return false;
	digests->flags = entry->body[0];
	tables_size =
		hf_digest_report_read(&digests->tables, entry->body + 1, entry->body_length - 1);
	return tables_size && hf_digest_report_read(&digests->homes, entry->body + 1 + tables_size,
						    entry->body_length - 1 - tables_size);
}

/* Returns whether the KV store has this node's current digests, in an entry that need not be
 * renewed yet. */
static bool is_published(const struct digests *own, const struct hf_kv_access *kv)
{
	const struct hf_kv_entry *entry = find_digests_entry(kv->store, kv->self_id);
	struct digests published;

	return read_digests(entry, &published) &&
	       entry->expires.tenths > kv->stamp.tenths + ENTRY_LIFETIME_STAMPS / 2 &&
	       published.flags == own->flags && published.tables.sum == own->tables.sum &&
	       published.homes.sum == own->homes.sum;
}

static void publish_digests(struct hf_pools *p, uint32_t other_count, const struct hf_kv_access *kv)
{
	const struct digests_key key = { HF_KV_POOL_DIGESTS, kv->self_id };
	struct digests own = { .flags = p->homes->old_services ? HAS_OLD_SERVICES : 0 };
	uint8_t body[sizeof(own)] = { own.flags };
	size_t tables_size, homes_size;

	hf_comparison_report(&p->table_comparison, &own.tables, kv->now);
	hf_comparison_report(&p->home_comparison, &own.homes, kv->now);
	if (is_published(&own, kv) ||
	    kv->now.ms - p->digests_published_at.ms <
		    MAX(MIN_INTERVAL_MS, (int64_t)other_count * INTERVAL_MS_PER_NODE))
		return;
	p->digests_published_at = kv->now;
	tables_size = hf_digest_report_size(&own.tables);
	homes_size = hf_digest_report_size(&own.homes);
	memcpy(body + 1, &own.tables, tables_size);
	memcpy(body + 1 + tables_size, &own.homes, homes_size);
	kv->publish(kv->context,
		    (struct hf_kv_entry){
			    (const uint8_t *)&key, body, sizeof(key), 1 + tables_size + homes_size,
			    .expires = HF_STAMP(kv->stamp.tenths + ENTRY_LIFETIME_STAMPS) },
		    kv->now);
}

/* Truncates a digest to 32 bits. The result is 0, which means "no digest", only if the input is
 * 0. */
static uint32_t shorten_digest(uint64_t digest)
{
	return (uint32_t)digest ?: digest != 0;
}

/* Passes one of this node's digests to the comparison, if it differs from *reported, the value that
 * was passed last. */
static void set_own_digest(struct hf_comparison *comparison, uint32_t *reported, uint64_t name_hash,
			   uint64_t digest, struct hf_ms now)
{
	if (*reported == shorten_digest(digest))
		return;
	*reported = shorten_digest(digest);
	hf_comparison_set(comparison, (struct hf_pool_digest){ name_hash, *reported }, now);
}

/* Sets the digest of the pool's table and services. 0 means that the pool was removed, and also
 * withdraws its digest of homes. */
void hf_pools_set_digest(struct hf_pools *p, uint16_t id, uint64_t digest, struct hf_ms now)
{
	struct installed_pool *pool = &p->pool[id];

	pool->digest = digest;
	set_own_digest(&p->table_comparison, &pool->reported_table_digest, pool->name_hash, digest,
		       now);
	if (!digest)
		set_own_digest(&p->home_comparison, &pool->reported_home_digest, pool->name_hash, 0,
			       now);
}

/* Returns whether all nodes are known to have the same digest for the pool. A pool whose name is
 * not known has no name hash, so it can't be compared on its own. */
static bool does_pool_agree(const struct hf_comparison *comparison,
			    const struct hf_other_nodes *others, const struct installed_pool *pool)
{
	return others->can_compare_pools && (pool->name_hash || !pool->slots) &&
	       hf_comparison_agrees(comparison, pool->name_hash);
}

/* Updates each pool's agreement. If the nodes' tables differ as a whole, a pool still agrees if its
 * own digests do. */
static void compare_tables(struct hf_pools *p, const struct hf_other_nodes *others,
			   const struct hf_kv_access *kv)
{
	struct digests digests;

	hf_comparison_begin(&p->table_comparison);
	for (const uint64_t *node = others->ids; node < others->ids + others->count; node++)
		hf_comparison_add_node(&p->table_comparison, *node,
				       read_digests(find_digests_entry(kv->store, *node), &digests)
					       ? &digests.tables
					       : NULL);
	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		enum hf_table_agreement agreement = others->agreement;

		if (agreement == HF_TABLES_DIFFER &&
		    does_pool_agree(&p->table_comparison, others, &p->pool[id]))
			agreement = HF_TABLES_AGREE;
		if (agreement != p->homes->pool[id].agreement)
			hf_all_homes_on_pool_change(p->homes, id, agreement, kv->now);
	}
}

/* Sets each pool's `do_pending_moves_agree`: the same slots wait to move their home on all nodes.
 * `do_all_agree`: syncd has reported that for all pools together. */
static void compare_pending_moves(struct hf_pools *p, const struct hf_other_nodes *others,
				  bool do_all_agree, const struct hf_kv_access *kv)
{
	struct digests digests;

	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		if (p->pool[id].digest)
			set_own_digest(&p->home_comparison, &p->pool[id].reported_home_digest,
				       p->pool[id].name_hash,
				       hf_homes_pending_digest(&p->homes->pool[id]), kv->now);
	hf_comparison_begin(&p->home_comparison);
	for (const uint64_t *node = others->ids; node < others->ids + others->count; node++) {
		const bool is_usable =
			read_digests(find_digests_entry(kv->store, *node), &digests) &&
			!(digests.flags & HAS_OLD_SERVICES);

		hf_comparison_add_node(&p->home_comparison, *node,
				       is_usable ? &digests.homes : NULL);
	}
	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		p->homes->pool[id].do_pending_moves_agree =
			do_all_agree || does_pool_agree(&p->home_comparison, others, &p->pool[id]);
}

/* Tells the data plane in which pools nodes have disagreed for longer than a change needs to
 * spread. There, any UDP flow may be on another backend than this node would choose. */
static void update_disagreements(struct hf_pools *p, struct hf_ms now)
{
	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		const bool differ = hf_pools_differ(p, id);
		const bool is_lasting =
			hf_disagreement_update(&p->pool[id].disagreement, differ, now) &&
			p->has_peers;

		if (p->dataplane->do_tables_differ[id] != is_lasting)
			p->dataplane->do_tables_differ[id] = is_lasting;
		p->has_any_pool_agreed |= !differ;
	}
}

/* Compares the tables, moves the homes that can move, compares the homes, and publishes this node's
 * digests. Returns a digest of all slots whose home still waits to move. */
uint64_t hf_pools_update_homes(struct hf_pools *p, const struct hf_other_nodes *others,
			       const struct hf_kv_access *kv)
{
	uint64_t pending_digest;

	compare_tables(p, others, kv);
	update_disagreements(p, kv->now);
	pending_digest = hf_pools_move_homes(p, kv->now);
	compare_pending_moves(p, others, pending_digest == others->homes_digest, kv);
	hf_all_homes_write_modes(p->homes);
	if (others->can_compare_pools && others->count)
		publish_digests(p, others->count, kv);
	return pending_digest;
}
