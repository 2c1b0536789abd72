// SPDX-License-Identifier: BSD-2-Clause
/*
 * Cluster membership for configuration changes: which other nodes (peers) are reachable, which are
 * missing, and whether this node accepts a change that a node has made while it was isolated.
 *
 * Each node has an entry in the gossiped key-value (KV) store, with its state and name. The state
 * is MEMBER, FORGOTTEN if an operator has removed the node for good, or LAPSED if it has been
 * missing for a day. A node is missing if it is a MEMBER and is not reachable. It is in service if
 * it reaches a backend or has clients.
 *
 * A stamp is a time by the cluster's shared clock, in tenths of a second.
 */
#include "lbnode/config/core/node_membership.h"

#include <stdio.h>
#include <string.h>

#include "lib/base/text.h"

#define KEY_LENGTH 9

/* A peer that has been reachable for this long counts as synced: it has had the time to gossip its
 * changes. */
#define PEER_SYNCED_MS 10000
/* A node that meets its peers this soon after its start counts as not having served on its own. */
#define FRESH_START_MS 20000
/* A missing member lapses after a day, which is how long syncd, the gossip daemon, remembers a dead
 * node. */
#define MISSING_TIMEOUT_MS (86400 * INT64_C(1000))
#define LAPSED_TTL	   (30U * 86400 * HF_STAMPS_PER_SECOND)
#define EXPIRE_INTERVAL_MS 1000

enum member_state { UNKNOWN, MEMBER, FORGOTTEN, LAPSED };

static void write_member_key(uint8_t key[KEY_LENGTH], uint64_t id)
{
	key[0] = HF_KV_MEMBER;
	memcpy(key + 1, &id, sizeof(id));
}

/* Returns the state in a member's KV entry, and sets *id. Returns UNKNOWN if `entry` is NULL or of
 * another kind. */
static enum member_state read_member(const struct hf_kv_entry *entry, uint64_t *id)
{
	if (!entry || entry->key[0] != HF_KV_MEMBER || entry->key_length != KEY_LENGTH ||
	    !entry->body_length)
		return UNKNOWN;
	memcpy(id, entry->key + 1, sizeof(*id));
	return entry->body[0];
}

static const struct hf_kv_entry *find_member(const struct hf_node_membership *m, uint64_t id)
{
	uint8_t key[KEY_LENGTH];

	write_member_key(key, id);
	return hf_kv_find(m->publisher.store, key, sizeof(key));
}

static enum member_state state_of_member(const struct hf_node_membership *m, uint64_t id)
{
	return read_member(find_member(m, id), &id);
}

static void publish_member(const struct hf_node_membership *m, uint64_t id, enum member_state state,
			   const char *name, struct hf_stamp expires)
{
	uint8_t key[KEY_LENGTH], body[HF_PEER_NAME_SIZE] = { state };
	const size_t length = strnlen(name, sizeof(body) - 1);

	write_member_key(key, id);
	memcpy(body + 1, name, length);
	m->publisher.publish(
		m->publisher.context,
		(struct hf_kv_entry){ key, body, sizeof(key), 1 + length, .expires = expires });
}

static struct hf_known_peer *find_peer(const struct hf_node_membership *m, uint64_t id)
{
	for (uint32_t i = 0; i < m->count; i++)
		if (m->peer[i].id == id)
			return (struct hf_known_peer *)&m->peer[i];
	return NULL;
}

/* Returns the peer's record, and adds it if it is new. Returns NULL if the table is full. */
static struct hf_known_peer *track_peer(struct hf_node_membership *m, uint64_t id, struct hf_ms now)
{
	struct hf_known_peer *peer = find_peer(m, id);

	if (peer || m->count == HF_TRACKED_PEERS_MAX)
		return peer;
	m->peer[m->count] = (struct hf_known_peer){ id, .since = now };
	return &m->peer[m->count++];
}

void hf_node_membership_init(struct hf_node_membership *m, struct hf_publisher publisher,
			     struct hf_stamp stamp, struct hf_ms now)
{
	*m = (struct hf_node_membership){ .publisher = publisher,
					  .self = HF_KV_UNKNOWN_AUTHOR,
					  .started_at = now,
					  .cluster_time = stamp };
}

static bool contains_id(const uint64_t *ids, uint32_t count, uint64_t id)
{
	for (uint32_t i = 0; i < count; i++)
		if (ids[i] == id)
			return true;
	return false;
}

/* `others` are the ids of the peers that are reachable now. */
void hf_node_membership_update(struct hf_node_membership *m, uint64_t self, const uint64_t *others,
			       uint32_t count, struct hf_ms now)
{
	/* This node was alone until now. It joins "fresh" if it has not served on its own
	 * meanwhile. */
	if (count && !m->reachable_count)
		m->joined_fresh = now.ms - m->started_at.ms < FRESH_START_MS ||
				  (!m->has_met_peer && !m->is_in_service);
	m->self = self;
	m->reachable_count = count;
	m->has_met_peer |= count > 0;
	for (uint32_t i = 0; i < count; i++)
		track_peer(m, others[i], now);
	for (struct hf_known_peer *p = m->peer; p < m->peer + m->count; p++) {
		if (p->is_reachable == contains_id(others, count, p->id))
			continue;
		*p = (struct hf_known_peer){ p->id, !p->is_reachable, now };
		m->change_count++;
	}
}

/* Whether any peer other than `id` is synced. An `id` of 0 excludes none. */
static bool has_synced_peer_except(const struct hf_node_membership *m, uint64_t id,
				   struct hf_ms now)
{
	for (const struct hf_known_peer *p = m->peer; p < m->peer + m->count; p++)
		if (p->is_reachable && p->id != id && now.ms - p->since.ms >= PEER_SYNCED_MS)
			return true;
	return false;
}

/* Marks members as LAPSED after MISSING_TIMEOUT_MS. They then no longer count as missing, although
 * no operator has forgotten them. */
static void expire_missing_members(struct hf_node_membership *m, struct hf_stamp stamp,
				   struct hf_ms now)
{
	struct hf_missing_peer missing;

	for (uint64_t cursor = 0; hf_node_membership_next_missing(m, &cursor, &missing);)
		track_peer(m, missing.id, now);
	for (uint32_t i = m->count; i-- > 0;) {
		if (m->peer[i].is_reachable || now.ms - m->peer[i].since.ms < MISSING_TIMEOUT_MS)
			continue;
		if (state_of_member(m, m->peer[i].id) == MEMBER)
			publish_member(m, m->peer[i].id, LAPSED, "",
				       HF_STAMP(stamp.tenths + LAPSED_TTL));
		m->peer[i] = m->peer[--m->count];
	}
}

void hf_node_membership_tick(struct hf_node_membership *m, const char *name, bool is_in_service,
			     struct hf_stamp stamp, struct hf_ms now)
{
	const enum member_state own_state = state_of_member(m, m->self);

	m->is_in_service = is_in_service;
	m->cluster_time = stamp;
	/* Publish that this node is a member. If an operator has forgotten it, wait until a peer is
	 * synced. That peer must still see the state FORGOTTEN when it reviews the changes that
	 * this node made while it was away. */
	if (m->reachable_count && own_state != MEMBER &&
	    (own_state != FORGOTTEN || has_synced_peer_except(m, 0, now)))
		publish_member(m, m->self, MEMBER, name, HF_STAMP(0));
	if (now.ms - m->last_expiry_at.ms < EXPIRE_INTERVAL_MS)
		return;
	m->last_expiry_at = now;
	expire_missing_members(m, stamp, now);
}

enum hf_isolation hf_node_membership_isolation(const struct hf_node_membership *m)
{
	if (m->reachable_count)
		return HF_ISOLATION_NONE;
	if (!m->has_met_peer)
		return HF_ISOLATION_SINCE_START;
	return m->is_in_service ? HF_ISOLATION_IN_SERVICE : HF_ISOLATION_CUT_OFF;
}

/* Whether this node accepts a change that `author` has made in that state of isolation. */
bool hf_node_membership_accepts(const struct hf_node_membership *m, uint64_t author,
				enum hf_isolation isolation, struct hf_ms now)
{
	if (isolation == HF_ISOLATION_NONE || author == m->self)
		return true;
	/* With a synced peer besides the author, this node is part of a cluster that kept running,
	 * and the cluster's configuration wins. */
	if (state_of_member(m, author) == FORGOTTEN || has_synced_peer_except(m, author, now))
		return false;
	/* This node was alone, too. It accepts if it has not served clients with its own
	 * configuration, or if the author was in service. */
	return m->joined_fresh || isolation == HF_ISOLATION_IN_SERVICE;
}

const struct hf_kv_entry *hf_node_membership_forget(struct hf_node_membership *m, uint64_t id)
{
	publish_member(m, id, FORGOTTEN, "", HF_STAMP(0));
	return find_member(m, id);
}

bool hf_node_membership_has_forgotten_any(const struct hf_node_membership *m)
{
	const struct hf_kv_entry *entry;
	uint64_t id;

	for (uint64_t cursor = 0; (entry = hf_kv_next(m->publisher.store, &cursor));)
		if (read_member(entry, &id) == FORGOTTEN && id != m->self)
			return true;
	return false;
}

/* Iterates over the missing members, starting with *cursor = 0. Returns false at the end. */
bool hf_node_membership_next_missing(const struct hf_node_membership *m, uint64_t *cursor,
				     struct hf_missing_peer *missing)
{
	const struct hf_kv_entry *entry;

	while (m->self != HF_KV_UNKNOWN_AUTHOR &&
	       (entry = hf_kv_next(m->publisher.store, cursor))) {
		const struct hf_known_peer *peer;

		if (read_member(entry, &missing->id) != MEMBER || missing->id == m->self)
			continue;
		peer = find_peer(m, missing->id);
		if (peer && peer->is_reachable)
			continue;
		snprintf(missing->name, sizeof(missing->name), "%.*s", entry->body_length - 1,
			 entry->body + 1);
		hf_text_sanitize(missing->name);
		return true;
	}
	return false;
}

/* Whether a member is missing, or that can't be known yet because this node's id is unknown. */
bool hf_node_membership_is_incomplete(const struct hf_node_membership *m)
{
	struct hf_missing_peer missing;
	uint64_t cursor = 0;

	return m->self == HF_KV_UNKNOWN_AUTHOR ||
	       hf_node_membership_next_missing(m, &cursor, &missing);
}
