// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_message.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/groups.h"
#include "lib/keys.h"
#include "lib/version.h"
#include "syncd/core/channel.h"

#define MEMBERS_MOST  1024 /* in one message */
#define SHOWN_MOST    256  /* with all details: a packet has room for them */
#define OWNERS_MOST   1023 /* that a data plane has room for */
#define NO_OWNER      0xffff
#define PROBLEM_TEXT  256
#define PROBLEMS_MOST 32
/* A problem that has not been seen for this long is over: refused nodes try again each second. */
#define RECENT	  HF_SECONDS(10)
#define REFRESHED HF_SECONDS(60) /* all records are refreshed within this time */

/* Storage for a message's members; too large for a stack. */
struct page {
	Holdfast__NodeMember member[MEMBERS_MOST];
	Holdfast__NodeMember *list[MEMBERS_MOST];
	char rival[SHOWN_MOST][HF_ADDRESS_TEXT];
	uint32_t count;
	uint16_t place[HF_MEMBERS_MAX]; /* by hf_member.index: in `member`, plus 1 */
	char problem[PROBLEMS_MOST][PROBLEM_TEXT];
	char *problems[PROBLEMS_MOST];
	Holdfast__Problem problem_codes[PROBLEMS_MOST];
	uint32_t problem_count, own_problems;
};

/* Adds a member, with the fields that all messages have. */
static Holdfast__NodeMember *add_to_page(struct page *page, const struct hf_member *m,
					 struct hf_us now)
{
	Holdfast__NodeMember *n = &page->member[page->count];
	const struct hf_endpoint *endpoint = &m->facts.endpoint;

	holdfast__node_member__init(n);
	n->id = m->party.id;
	n->address.data = (uint8_t *)endpoint->address.word;
	n->address.len = hf_address_length(endpoint->address.family);
	n->port = endpoint->port;
	n->weight = m->facts.weight;
	n->config = m->facts.config;
	n->gone = !hf_member_lives(m);
	n->lost = hf_member_is_lost(m, now);
	n->serves = hf_member_may_own(m);
	n->can_announce = n->serves && m->facts.can_announce;
	n->lacks = m->facts.lacks;
	page->list[page->count++] = n;
	return n;
}

/* Adds what a data plane needs to know about a member, and no more, so that all owners fit in a
 * packet. */
static void fill_owner(struct page *page, const struct hf_member *m, struct hf_us now)
{
	add_to_page(page, m, now)->ready = m->state == HF_MEMBER_ALIVE;
	page->place[m->index] = page->count;
}

static bool has_rival(const struct hf_member *m, struct hf_us now)
{
	/* A node that has moved to another address was a rival until its former life was declared
	 * dead. So its current address does not count. */
	return m->rival.address.family && now.us - m->rival_seen.us < RECENT.us &&
	       !hf_endpoint_equal(&m->rival, &m->facts.endpoint);
}

static void fill_member(struct page *page, const struct hf_member *m, const struct hf_sync *sync,
			struct hf_us now)
{
	char *rival = page->rival[page->count];
	Holdfast__NodeMember *n = add_to_page(page, m, now);
	const struct hf_member_facts *f = &m->facts;
	bool self = m == sync->self;

	n->name = (char *)f->name;
	n->state = (char *)hf_member_state_name(m->state);
	n->ready = f->ready;
	n->version = (char *)f->version;
	n->incarnation = m->incarnation;
	n->boot = m->party.boot;
	n->epoch = self ? sync->view.epoch : m->epoch;
	n->view = self ? hf_sync_owners(sync)->view : m->view;
	n->tables = f->tables;
	n->since_ms = hf_ms_of_us(hf_since(m->since, now)).ms;
	n->heard_ms = self			? 0
		      : m->heard.us == HF_NEVER ? -1
						: hf_ms_of_us(hf_since(m->heard, now)).ms;
	n->queue = hf_channel_waiting(m->channel);
	if (has_rival(m, now))
		n->conflict = (char *)hf_endpoint_format(&m->rival.address, m->rival.port, rival);
}

/* Adds all members, also dead ones: their data planes may keep forwarding without syncd, and their
 * packets must be accepted. Live members come first, in case there is no room for all. */
static void fill_owners(struct page *page, const struct hf_sync *sync, struct hf_us now)
{
	const struct hf_members *members = &sync->members;

	for (int gone = 0; gone <= 1; gone++)
		for (uint32_t i = 0; i < members->count && page->count < OWNERS_MOST; i++)
			if (hf_member_lives(members->all[i]) == !gone)
				fill_owner(page, members->all[i], now);
}

static void fill_members(struct page *page, const struct hf_sync *sync, struct hf_us now)
{
	const struct hf_members *members = &sync->members;

	for (uint32_t i = 0; i < members->count && page->count < SHOWN_MOST; i++)
		fill_member(page, members->all[i], sync, now);
}

static uint16_t index_of(const struct page *page, const struct hf_sync *sync, uint64_t id)
{
	const struct hf_member *m = id ? hf_members_find(&sync->members, id) : NULL;

	return m && page->place[m->index] ? page->place[m->index] - 1 : NO_OWNER;
}

static size_t fill_table(const struct page *page, const struct hf_sync *sync,
			 const struct hf_owners *owners, uint8_t *out)
{
	size_t used = 0;

	for (uint32_t shard = 0; shard < HF_SHARDS; shard++) {
		for (uint32_t rank = 0; rank < owners->replicas; rank++, used += 2) {
			uint16_t index = index_of(page, sync, owners->owner[shard][rank]);

			memcpy(out + used, &index, sizeof(index));
		}
	}
	return used;
}

#define TABLE_BYTES (HF_SHARDS * HF_REPLICAS_MAX * 2)

static bool is_ready(const struct hf_sync *sync)
{
	enum hf_readiness readiness = hf_sync_readiness(sync);

	return readiness == HF_READY_FIRST || readiness == HF_READY_SNAPSHOT ||
	       readiness == HF_READY_TIMEOUT;
}

int hf_node_send_owners(struct hf_connection *to, const struct hf_sync *sync, struct hf_us now)
{
	const struct hf_owners *owners = hf_sync_owners(sync);
	const struct hf_owners *previous = hf_sync_previous_owners(sync);
	const struct hf_common common = hf_members_common(&sync->members);
	Holdfast__Owners body = HOLDFAST__OWNERS__INIT;
	struct page *page = calloc(1, sizeof(*page));
	uint8_t *tables = malloc(2 * TABLE_BYTES);
	int err = -ENOMEM;

	if (!page || !tables)
		goto out;
	fill_owners(page, sync, now);
	body.epoch = sync->view.epoch;
	body.view = owners->view;
	body.members = page->list;
	body.n_members = page->count;
	body.replicas = owners->replicas;
	body.self = sync->self->party.id;
	body.now.data = tables;
	body.now.len = fill_table(page, sync, owners, tables);
	body.gave_up = sync->view.gave_up;
	body.clock = hf_sync_clock(sync, now).tenths;
	body.ready = is_ready(sync);
	body.tables = common.tables;
	body.homes = common.homes;
	body.settles = common.settles;
	if (previous) {
		body.previous.data = tables + TABLE_BYTES;
		body.previous.len = fill_table(page, sync, previous, tables + TABLE_BYTES);
	}
	err = hf_connection_send_body(to, &body.base);
out:
	free(tables);
	free(page);
	return err;
}

__attribute__((format(printf, 3, 4))) static void problem(struct page *page, Holdfast__Problem code,
							  const char *format, ...)
{
	va_list arguments;

	if (page->problem_count == PROBLEMS_MOST)
		return;
	va_start(arguments, format);
	vsnprintf(page->problem[page->problem_count], PROBLEM_TEXT, format, arguments);
	va_end(arguments);
	page->problems[page->problem_count] = page->problem[page->problem_count];
	page->problem_codes[page->problem_count++] = code;
}

static void find_member_problems(struct page *page, const struct hf_sync *sync,
				 const struct hf_member *m, struct hf_us now)
{
	const struct hf_member *self = sync->self;
	char text[HF_ADDRESS_TEXT];

	if (has_rival(m, now))
		problem(page, HOLDFAST__PROBLEM__NODE_NAME_SHARED,
			"%s's name is also claimed from %s: give one of the two another node.name",
			m->facts.name, hf_endpoint_format(&m->rival.address, m->rival.port, text));
	if (m->state == HF_MEMBER_DEAD)
		problem(page, HOLDFAST__PROBLEM__NODE_DEAD,
			"%s is dead, as far as %s knows: check it, and the network in between",
			m->facts.name, self->facts.name);
	else if (m->state == HF_MEMBER_SUSPECT)
		problem(page, HOLDFAST__PROBLEM__NODE_SUSPECT, "%s has not answered for a moment",
			m->facts.name);
	else if (m->state == HF_MEMBER_ALIVE && m->facts.config && self->facts.config &&
		 m->facts.config != self->facts.config)
		problem(page, HOLDFAST__PROBLEM__CONFIGS_DIFFER,
			"%s has another configuration: compare the files, and reload",
			m->facts.name);
}

/* Returns the address of a node that uses a key which is not in this node's file; "": there is
 * none. */
static const char *find_other_key(const struct hf_sync *sync, struct hf_us now,
				  char text[HF_ADDRESS_TEXT])
{
	const struct hf_refusal *last = &sync->refused[HF_SEAL_KEY];

	if (!sync->counters.drop_key || now.us - last->at.us >= RECENT.us)
		return "";
	return hf_address_format(&last->from.address, text);
}

static void find_problems(struct page *page, const struct hf_host *host, bool has_lbnode,
			  struct hf_us now)
{
	const struct hf_sync *sync = host->sync;
	const struct hf_members *members = &sync->members;
	const struct hf_sync_counters *c = &sync->counters;
	enum hf_readiness readiness = hf_sync_readiness(sync);
	const struct hf_refusal *foreign = &sync->refused[HF_SEAL_CLUSTER];
	char text[HF_ADDRESS_TEXT];
	const char *other_key = find_other_key(sync, now, text);

	if (host->config->cluster.insecure)
		problem(page, HOLDFAST__PROBLEM__CLUSTER_INSECURE,
			"INSECURE: anyone can read and forge gossip; set cluster.key_file");
	if (!has_lbnode)
		problem(page, HOLDFAST__PROBLEM__LBNODE_NOT_CONNECTED,
			"lbnode is not connected: this node can't become an owner; is it "
			"running?");
	if (other_key[0])
		problem(page, HOLDFAST__PROBLEM__KEY_UNKNOWN,
			"%s uses a key that is not in this node's file", other_key);
	else if (readiness == HF_JOINING || (sync->joiner.seed_count && members->count < 2))
		problem(page, HOLDFAST__PROBLEM__SEEDS_SILENT,
			"no seed has answered yet: check cluster.seeds, the keys, and that "
			"UDP and TCP cluster.port are open");
	if (readiness == HF_READY_TIMEOUT &&
	    now.us - sync->joiner.readiness_since.us < REFRESHED.us)
		problem(page, HOLDFAST__PROBLEM__SNAPSHOT_LATE,
			"the snapshot took too long: records may be missing until they are "
			"refreshed, within a minute");
	if (c->drop_cluster && now.us - foreign->at.us < RECENT.us)
		problem(page, HOLDFAST__PROBLEM__CLUSTER_NAME_DIFFERS,
			"%s, or a node behind it, belongs to a cluster with another name than %s: "
			"give both the same cluster.name, or remove it from the seeds",
			hf_endpoint_format(&foreign->from.address, foreign->from.port, text),
			host->config->cluster.name);
	if (host->refused[0])
		problem(page, HOLDFAST__PROBLEM__RELOAD_REFUSED, "the last reload was refused: %s",
			host->refused);
	page->own_problems = page->problem_count;
	for (uint32_t i = 0; i < members->count; i++)
		find_member_problems(page, sync, members->all[i], now);
}

#define COUNTERS (sizeof(struct hf_sync_counters) / sizeof(uint64_t))

static void fill_sync_counters(const struct hf_sync *sync, Holdfast__NamedCount *counts,
			       Holdfast__NamedCount **list)
{
	static const char *const names[] = {
#define HF_SYNC_COUNTER(name, help) #name,
		HF_SYNC_COUNTERS(HF_SYNC_COUNTER)
#undef HF_SYNC_COUNTER
	};
	const uint64_t *values = (const uint64_t *)&sync->counters;

	for (size_t i = 0; i < COUNTERS; i++) {
		holdfast__named_count__init(&counts[i]);
		counts[i].name = (char *)names[i];
		counts[i].count = values[i];
		list[i] = &counts[i];
	}
}

int hf_node_send_status(struct hf_connection *to, const struct hf_host *host, bool has_lbnode,
			struct hf_us now)
{
	const struct hf_sync *sync = host->sync;
	const char *key = host->config->cluster.key_file;
	Holdfast__Status body = HOLDFAST__STATUS__INIT;
	Holdfast__NamedCount counts[COUNTERS], *list[COUNTERS];
	uint8_t key_ids[HF_KEYS_MAX];
	char other_key[HF_ADDRESS_TEXT];
	struct page *page = calloc(1, sizeof(*page));
	int err;

	if (!page)
		return -ENOMEM;
	fill_members(page, sync, now);
	find_problems(page, host, has_lbnode, now);
	fill_sync_counters(sync, counts, list);
	body.name = (char *)sync->self->facts.name;
	body.cluster = (char *)host->config->cluster.name;
	body.version = (char *)HF_VERSION;
	body.insecure = host->config->cluster.insecure;
	body.ready = sync->self->facts.ready;
	body.readiness = (char *)hf_readiness_name(hf_sync_readiness(sync));
	body.epoch = sync->view.epoch;
	body.view = hf_sync_owners(sync)->view;
	body.settled = !hf_sync_previous_owners(sync);
	body.records = hf_sync_record_count(sync);
	/* Rounded up, because 0 means that no record waits. */
	body.behind_ms = (uint32_t)((hf_sync_behind(sync, now).us + 999) / 1000);
	body.members = page->list;
	body.n_members = page->count;
	body.counters = list;
	body.n_counters = COUNTERS;
	body.problems = page->problems;
	body.problem_codes = page->problem_codes;
	body.n_problems = body.n_problem_codes = page->problem_count;
	body.own_problems = page->own_problems;
	body.shared_key = (char *)(key && hf_key_is_for(key, HF_GROUP_READERS) ? key : "");
	body.other_key = (char *)find_other_key(sync, now, other_key);
	body.lbnode = has_lbnode;
	body.self = sync->self->party.id;
	body.up_ms = hf_ms_of_us(hf_since(host->started, now)).ms;
	body.key_ids.data = key_ids;
	for (uint32_t i = 0; i < sync->keys.count; i++)
		key_ids[body.key_ids.len++] = sync->keys.key[i].id;
	err = hf_connection_send_body(to, &body.base);
	free(page);
	return err;
}
