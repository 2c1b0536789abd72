// SPDX-License-Identifier: BSD-2-Clause
/* Creates syncd's core, runs the ticks of its modules, and sets what this node reports about
 * itself. */
#include "syncd/core/sync.h"

#include <stdlib.h>
#include <string.h>

#include "syncd/core/channel.h"
#include "syncd/core/cluster_clock.h"
#include "syncd/core/fetch.h"
#include "syncd/core/join.h"
#include "syncd/core/kv_gossip.h"
#include "syncd/core/large_ping.h"
#include "syncd/core/lookup.h"
#include "syncd/core/membership.h"
#include "syncd/core/probe.h"
#include "syncd/core/record_store.h"
#include "syncd/core/records.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "syncd/core/view.h"

#define DESCRIBE(name, help) { #name, help },
const struct hf_sync_counter hf_sync_counter_list[] = { HF_SYNC_COUNTERS(DESCRIBE) };

uint64_t hf_sync_cluster_id(const char *name)
{
	return hf_hash_mix64(hf_member_id(name));
}

static int make_self(struct hf_sync *s, const struct hf_sync_settings *settings)
{
	struct hf_member *self = hf_members_add(&s->members, hf_member_id(settings->name));
	struct hf_member_facts *f;

	if (!self)
		return -1;
	f = &self->facts;
	strncpy(f->name, settings->name, sizeof(f->name) - 1);
	strncpy(f->version, settings->version, sizeof(f->version) - 1);
	f->endpoint = settings->endpoint;
	f->protocol_min = f->protocol_max = HF_SYNC_PROTOCOL;
	f->weight = settings->weight;
	self->identity.boot_id = settings->boot_id;
	self->since = self->last_received = s->now;
	hf_members_update_digest(&s->members, self, true);
	s->self = self;
	return 0;
}

static void start_timers(struct hf_sync *s)
{
	s->rumours.urgent_at.us = s->view.update_at.us = s->joiner.first_contact.us = HF_NEVER;
	s->joiner.began = s->joiner.next_hello = s->joiner.next_revival = s->now;
	s->convergence.changed_at = s->convergence.equal_at = s->now;
	s->handshake.answers_since.us = s->now.us - HF_SECONDS(1).us;
	s->handshake.protocol_reported.us = HF_NEVER;
	s->expired_until = hf_stamp_now(s).tenths / HF_STAMPS_PER_SECOND;
	s->prober.next = s->now;
	s->next_forget = s->kv.next_expiry = s->now;
	s->view.since = s->view.changed_at = s->now;
	s->deadline = s->now;
	hf_large_ping_init(s);
}

struct hf_sync *hf_sync_new(const struct hf_sync_settings *settings,
			    const struct hf_seal_keys *keys, const struct hf_sync_output *output,
			    struct hf_us now)
{
	struct hf_sync *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->settings = *settings;
	s->keys = *keys;
	s->output = *output;
	s->now = now;
	s->clock.base = settings->stamp;
	s->clock.set_at = now;
	s->token_key = (struct hf_sip_key){ settings->token_key[0], settings->token_key[1] };
	hf_random_seed(&s->random, settings->seed);
	TAILQ_INIT(&s->rumours.urgent);
	TAILQ_INIT(&s->rumours.others);
	hf_local_health_init(&s->health);
	s->view.current.replicas = settings->replicas;
	s->view.settled = true;
	s->store = hf_record_store_new(settings->max_records);
	s->kv.store = hf_kv_store_new(hf_random_next(&s->random));
	if (!s->store || !s->kv.store || make_self(s, settings) < 0) {
		hf_kv_store_free(s->kv.store);
		free(s->store);
		free(s);
		return NULL;
	}
	start_timers(s);
	return s;
}

void hf_sync_delete(struct hf_sync *s)
{
	if (!s)
		return;
	for (uint32_t i = 0; i < s->members.count; i++) {
		hf_channel_delete(s->members.all[i]->channel);
		free(s->members.all[i]->exchange);
	}
	for (uint32_t i = 0; i < HF_LOOKUPS; i++)
		free(s->lookups[i]);
	hf_members_clear(&s->members);
	hf_fetch_delete(s);
	hf_record_store_delete(s->store);
	hf_kv_store_free(s->kv.store);
	free(s->view.previous);
	free(s);
}

void hf_sync_tick(struct hf_sync *s, struct hf_us now)
{
	struct hf_us due = s->deadline;

	s->now = now;
	s->deadline.us = HF_NEVER;
	if (s->joiner.readiness == HF_GONE)
		return;
	/* Extends all deadlines when a tick runs late: answers may have arrived, but not been read
	 * yet. */
	if (hf_timer_is_late(hf_us_to_ms(due), hf_us_to_ms(now))) {
		hf_clock_on_late_tick(s, due);
		hf_prober_extend_deadlines(s, due);
		hf_join_extend_deadlines(s, due);
		hf_lookups_extend_deadlines(s, due);
		hf_fetch_extend_deadlines(s, due);
	}
	hf_join_tick(s);
	hf_prober_tick(s);
	hf_large_ping_tick(s);
	hf_membership_tick(s);
	hf_fetch_tick(s);
	hf_view_tick(s);
	hf_timer_heap_tick(s);
	hf_records_tick(s);
	hf_lookups_tick(s);
	hf_kv_gossip_tick(s);
	hf_rumours_tick(s);
}

void hf_sync_set_self(struct hf_sync *s, uint64_t config, uint64_t tables, uint32_t weight,
		      bool serving, struct hf_us now)
{
	struct hf_member_facts *f = &s->self->facts;

	s->now = now;
	s->serving = serving;
	if (f->config != config || f->tables != tables || f->weight != weight) {
		/* When the Maglev tables change, other nodes can no longer derive existing flows'
		 * backends from them, so send the queued records soon. */
		if (f->tables != tables)
			hf_channels_flush_soon(s);
		f->config = config;
		f->tables = tables;
		f->weight = weight;
		hf_self_changed(s);
		s->output.owners_changed(s->output.node);
	}
	hf_readiness_set(s, s->joiner.readiness);
}

void hf_sync_set_can_announce(struct hf_sync *s, bool can_announce, uint64_t lacking_vips,
			      struct hf_us now)
{
	struct hf_member_facts *facts = &s->self->facts;

	s->now = now;
	if (facts->can_announce == can_announce && facts->lacking_vips == lacking_vips)
		return;
	facts->can_announce = can_announce;
	facts->lacking_vips = lacking_vips;
	hf_self_changed(s);
	s->output.owners_changed(s->output.node);
}

void hf_sync_set_homes(struct hf_sync *s, uint64_t homes, struct hf_us now)
{
	s->now = now;
	if (s->self->facts.homes == homes && s->self->facts.protocol_max == HF_PROTOCOL_WITH_LBNODE)
		return;
	s->self->facts.homes = homes;
	s->self->facts.protocol_max = HF_PROTOCOL_WITH_LBNODE;
	hf_self_changed(s);
	s->output.owners_changed(s->output.node);
}

void hf_sync_set_seeds(struct hf_sync *s, const struct hf_gossip_address *seeds, uint32_t count)
{
	s->joiner.seed_count = 0;
	for (uint32_t i = 0; i < count && s->joiner.seed_count < HF_SYNC_SEEDS_MAX; i++)
		if (!hf_endpoint_equal(&seeds[i], &s->settings.endpoint))
			s->joiner.seeds[s->joiner.seed_count++] = seeds[i];
}

bool hf_sync_is_uncontacted(const struct hf_sync *s)
{
	return s->joiner.first_contact.us == HF_NEVER;
}

void hf_sync_set_endpoint(struct hf_sync *s, const struct hf_gossip_address *endpoint,
			  uint32_t datagram_size, struct hf_us now)
{
	s->now = now;
	s->settings.endpoint = s->self->facts.endpoint = *endpoint;
	s->settings.datagram_size = datagram_size;
	hf_self_changed(s);
	s->output.owners_changed(s->output.node);
}

uint32_t hf_sync_export_capacity(const struct hf_sync *s)
{
	uint32_t capacity = HF_CHANNEL_QUEUE;

	for (uint32_t i = 0; i < s->members.live_count; i++) {
		const struct hf_channel *channel = s->members.live[i]->channel;

		if (channel && hf_channel_free_space(channel) < capacity)
			capacity = hf_channel_free_space(channel);
	}
	return capacity;
}

const char *hf_readiness_name(enum hf_readiness readiness)
{
	static const char *const names[] = {
		[HF_JOINING] = "joining: no seed has answered yet",
		[HF_FETCHING] = "fetching the records that it will own",
		[HF_READY_FIRST] = "ready: no other node had records to fetch",
		[HF_READY_SNAPSHOT] = "ready: has fetched the records that it owns",
		[HF_READY_TIMEOUT] =
			"ready, but some records are missing: fetching them took too long",
		[HF_LEAVING] = "leaving: handing over its records",
		[HF_GONE] = "has left",
	};

	return names[readiness];
}

void hf_sync_renew_boot_id(struct hf_sync *s, struct hf_us now)
{
	s->now = now;
	hf_self_renew_boot_id(s);
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_NEW_BOOT_ID });
}

struct hf_stamp hf_sync_clock(const struct hf_sync *s, struct hf_us now)
{
	return s->clock.known ? hf_stamp_at(s, now) : HF_STAMP(0);
}

struct hf_us hf_sync_replication_lag(const struct hf_sync *s, struct hf_us now)
{
	struct hf_us oldest = now;

	for (uint32_t i = 0; i < s->members.live_count; i++) {
		const struct hf_channel *c = s->members.live[i]->channel;

		if (hf_channel_pending(c) && c->acked_until.us < oldest.us)
			oldest = c->acked_until;
	}
	return hf_time_since(oldest, now);
}
