// SPDX-License-Identifier: BSD-2-Clause
/* Decrypts each received gossip datagram, and passes it to the module that handles it. */

#include "proto/gossip.pb-c.h"
#include "syncd/core/channel.h"
#include "syncd/core/cluster_clock.h"
#include "syncd/core/exchange.h"
#include "syncd/core/handshake.h"
#include "syncd/core/kv_gossip.h"
#include "syncd/core/large_ping.h"
#include "syncd/core/lookup.h"
#include "syncd/core/membership.h"
#include "syncd/core/message.h"
#include "syncd/core/probe.h"
#include "syncd/core/records.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

/* A larger jump of the epoch (the count of owner changes) is implausible, and ignored. */
#define EPOCH_JUMP_MAX	 (1U << 20)
#define PULL_AFTER_QUIET HF_MILLISECONDS(250)
#define PULL_AFTER_MAX	 HF_SECONDS(3)

static void update_epoch(struct hf_sync *s, const Holdfast__About *about)
{
	struct hf_view *v = &s->view;

	if (about->epoch > v->highest_epoch && about->epoch - v->highest_epoch < EPOCH_JUMP_MAX)
		v->highest_epoch = about->epoch;
	/* Nodes with the same view (set of owners) end up with the same epoch for it, the
	 * highest. */
	if (about->view == v->current.view && about->epoch > v->epoch &&
	    v->highest_epoch == about->epoch)
		v->epoch = about->epoch;
}

/* Most changes of members arrive as rumours. If the digests still differ when the rumours should
 * have ended, this node pulls the states that differ. */
static void check_member_digest(struct hf_sync *s, struct hf_member *from, uint64_t digest)
{
	struct hf_convergence *k = &s->convergence;

	if (digest == s->members.digest) {
		k->was_equal = true;
		k->equal_at = s->now;
		return;
	}
	if (s->now.us - k->changed_at.us >= PULL_AFTER_QUIET.us ||
	    s->now.us - k->equal_at.us >= PULL_AFTER_MAX.us)
		hf_state_pull_send(s, from);
}

/* Applies the state summary that each datagram carries: the sender's clock, its view of the shards'
 * owners, and its digest of the member table. Pulls member states if that digest keeps
 * differing. */
static void apply_state_summary(struct hf_sync *s, struct hf_member *from,
				const Holdfast__About *about)
{
	bool differs = from->view != about->view || from->settled != about->settled;

	hf_clock_update(s, from, HF_STAMP(about->clock));
	update_epoch(s, about);
	from->epoch = about->epoch;
	from->view = about->view;
	from->settled = about->settled;
	if (differs)
		hf_wake_at(s, s->now);
	check_member_digest(s, from, about->members);
}

static void dispatch_datagram(struct hf_sync *s, struct hf_member *m, const Holdfast__Datagram *d)
{
	switch (d->body_case) {
	case HOLDFAST__DATAGRAM__BODY_PING:
		hf_probe_handle_ping(s, m, d->ping);
		return;
	case HOLDFAST__DATAGRAM__BODY_ACK:
		hf_probe_handle_ack(s, m, d->ack);
		hf_large_ping_handle_ack(s, m, d->ack);
		return;
	case HOLDFAST__DATAGRAM__BODY_RELAY:
		hf_probe_handle_relay(s, m, d->relay);
		return;
	case HOLDFAST__DATAGRAM__BODY_NACK:
		hf_probe_handle_nack(s, d->nack);
		return;
	case HOLDFAST__DATAGRAM__BODY_STATE_PULL:
		hf_state_pull_answer(s, m, d->state_pull);
		return;
	case HOLDFAST__DATAGRAM__BODY_RECORDS:
		hf_records_handle_batch(s, m, d->records);
		return;
	case HOLDFAST__DATAGRAM__BODY_RECORDS_ACK:
		hf_channel_handle_acks(s, m, d->records_ack);
		return;
	case HOLDFAST__DATAGRAM__BODY_LOOKUP:
		hf_lookup_handle_request(s, m, d->lookup);
		return;
	case HOLDFAST__DATAGRAM__BODY_ANSWER:
		hf_lookup_handle_answer(s, d->answer);
		return;
	case HOLDFAST__DATAGRAM__BODY_COMPARE:
		hf_exchange_handle_compare(s, m, d->compare);
		return;
	case HOLDFAST__DATAGRAM__BODY_DIFFER:
		hf_exchange_handle_differ(s, m, d->differ);
		return;
	case HOLDFAST__DATAGRAM__BODY_NOTICES:
		hf_kv_gossip_handle_entries(s, d->notices);
		return;
	case HOLDFAST__DATAGRAM__BODY_NOTICES_PULL:
		hf_kv_gossip_handle_pull(s, m, d->notices_pull);
		return;
	case HOLDFAST__DATAGRAM__BODY_HELLO: /* handled by handle_hello() */
	case HOLDFAST__DATAGRAM__BODY_FETCH: /* only valid in streams */
	default:			     /* a message of a later version */
		return;
	}
}

static void apply_rumours(struct hf_sync *s, const struct hf_member *m, const Holdfast__Datagram *d)
{
	struct hf_member_claim claim;

	for (size_t i = 0; i < d->n_rumours; i++) {
		if (hf_claim_read(d->rumours[i], &claim))
			hf_claim_apply(s, &claim, m->identity.id);
		else
			s->counters.drop_undecodable++;
	}
}

/* Handles a datagram with a known boot id, unless it is a replay. */
static void handle_datagram(struct hf_sync *s, struct hf_member *m,
			    const struct hf_seal_header *sealed, const Holdfast__Datagram *d)
{
	uint64_t boot_id = m->identity.boot_id;

	if (!hf_member_accept_counter(m, sealed->counter)) {
		s->counters.drop_replayed++;
		return;
	}
	m->last_received = s->now;
	apply_rumours(s, m, d);
	/* Stop if the rumours have reported a restart of the sender: the datagram is then from its
	 * previous run. */
	if (m->identity.boot_id != boot_id)
		return;
	if (d->about && hf_carries_wall(d))
		m->wall = (struct hf_wall_reading){ HF_STAMP(d->about->wall), s->now };
	if (d->about)
		apply_state_summary(s, m, d->about);
	dispatch_datagram(s, m, d);
	/* Compare the KV digests last, because the sender's digest includes this datagram's
	 * entries. */
	if (d->about)
		hf_kv_gossip_check_digest(s, m, d->about->board);
}

static void count_fault(struct hf_sync *s, const struct hf_gossip_address *from, uint64_t sender,
			enum hf_seal_fault fault)
{
	uint64_t *const counters[] = {
		[HF_SEAL_MALFORMED] = &s->counters.drop_malformed,
		[HF_SEAL_CLUSTER] = &s->counters.drop_cluster,
		[HF_SEAL_KEY] = &s->counters.drop_key,
		[HF_SEAL_FORGED] = &s->counters.drop_forged,
	};

	++*counters[fault];
	s->refused[fault] = (struct hf_refusal){ *from, sender, s->now };
}

/* Handles a hello (a handshake message). If the sender's boot ID is known, replays are rejected as
 * for any datagram. Otherwise the handshake may admit the sender as a member. */
static void handle_hello(struct hf_sync *s, const struct hf_gossip_address *from,
			 const struct hf_seal_header *sealed, const Holdfast__Datagram *d)
{
	struct hf_member *m = hf_members_find(&s->members, sealed->sender.id);
	bool known = m && m != s->self && m->identity.boot_id == sealed->sender.boot_id;

	if (known && !hf_member_accept_counter(m, sealed->counter)) {
		s->counters.drop_replayed++;
		return;
	}
	if (!hf_handshake_handle_hello(s, from, sealed, d->hello))
		return;
	m = hf_members_find(&s->members, sealed->sender.id);
	if ((known || hf_member_accept_counter(m, sealed->counter)) && d->about) {
		apply_state_summary(s, m, d->about);
		hf_kv_gossip_check_digest(s, m, d->about->board);
	}
}

static void handle_decrypted(struct hf_sync *s, const struct hf_gossip_address *from,
			     const struct hf_seal_header *sealed, size_t length)
{
	struct hf_member *m = hf_members_find(&s->members, sealed->sender.id);
	const Holdfast__Datagram *d = hf_datagram_decode(s, s->plain, length);

	if (d && sealed->sender.boot_id == s->self->identity.boot_id) {
		s->counters.drop_replayed++; /* this node's own datagram, sent back */
	} else if (d && d->body_case == HOLDFAST__DATAGRAM__BODY_HELLO) {
		handle_hello(s, from, sealed, d);
	} else if (!d || sealed->is_unaddressed) {
		s->counters.drop_undecodable++;
	} else if (!m || m == s->self || m->identity.boot_id != sealed->sender.boot_id) {
		s->counters.drop_unknown_boot++;
		hf_handshake_challenge(s, from, &sealed->sender);
	} else {
		handle_datagram(s, m, sealed, d);
	}
}

bool hf_sync_is_from_other_node(struct hf_sync *s, const uint8_t *bytes, size_t length)
{
	struct hf_seal_header sealed;
	size_t plain;

	return length <= sizeof(s->plain) &&
	       hf_seal_open(&s->keys, s->settings.cluster, &s->self->identity, bytes, length,
			    &sealed, s->plain, &plain) == HF_SEAL_GOOD &&
	       sealed.sender.id != s->self->identity.id;
}

void hf_sync_receive(struct hf_sync *s, const struct hf_gossip_address *from, const uint8_t *bytes,
		     size_t length, struct hf_us now)
{
	struct hf_seal_header sealed = { .is_unaddressed = false };
	enum hf_seal_fault fault = HF_SEAL_MALFORMED;
	size_t plain = 0;

	s->now = now;
	s->counters.datagrams_received++;
	s->counters.bytes_received += length;
	if (s->joiner.readiness == HF_GONE)
		return;
	if (length <= sizeof(s->plain))
		fault = hf_seal_open(&s->keys, s->settings.cluster, &s->self->identity, bytes,
				     length, &sealed, s->plain, &plain);
	if (fault == HF_SEAL_GOOD)
		handle_decrypted(s, from, &sealed, plain);
	else
		count_fault(s, from, sealed.sender.id, fault);
}
