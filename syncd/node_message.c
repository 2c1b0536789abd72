// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_message.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/cluster/keys.h"
#include "lib/system/groups.h"
#include "lib/version.h"
#include "syncd/core/channel.h"

#define MEMBERS_MAX  1024 /* in one message */
#define SHOWN_MAX    256  /* members whose full details fit in one status packet */
#define OWNERS_MAX   1023 /* members that a data plane can store */
#define NO_OWNER     0xffff
#define PROBLEM_TEXT 256
#define PROBLEMS_MAX 32
/* A refused node is reported as a problem for this long after its last attempt. Such nodes retry
 * each second. */
#define RECENT	  HF_SECONDS(10)
#define REFRESHED HF_SECONDS(60) /* all records are refreshed within this time */

/* Storage for a message's members; too large for a stack. */
struct page {
	Holdfast__NodeMember member[MEMBERS_MAX];
	Holdfast__NodeMember *list[MEMBERS_MAX];
	char rival[SHOWN_MAX][HF_ADDRESS_TEXT];
	uint32_t count;
	/* For each hf_member.index: its index in `member` plus 1; 0: not included. */
	uint16_t position[HF_MEMBERS_MAX];
	char problem[PROBLEMS_MAX][PROBLEM_TEXT];
	char *problems[PROBLEMS_MAX];
	Holdfast__Problem problem_codes[PROBLEMS_MAX];
	uint32_t problem_count, own_problems;
	Holdfast__Seed seed[HF_SYNC_SEEDS_MAX], *seed_list[HF_SYNC_SEEDS_MAX];
	Holdfast__Seeds seeds;
	uint16_t now[HF_SHARDS * HF_REPLICAS_MAX], previous[HF_SHARDS * HF_REPLICAS_MAX];
};

static struct page *new_page(void)
{
	static struct page page;

	return memset(&page, 0, sizeof(page));
}

/* Adds a member, with the fields that all messages have. */
static Holdfast__NodeMember *add_to_page(struct page *page, const struct hf_member *m,
					 struct hf_us now)
{
	Holdfast__NodeMember *n = &page->member[page->count];
	const struct hf_gossip_address *endpoint = &m->facts.endpoint;

	holdfast__node_member__init(n);
	n->id = m->identity.id;
	n->address.data = (uint8_t *)endpoint->address.word;
	n->address.len = hf_address_length(endpoint->address.family);
	n->port = endpoint->port;
	n->weight = m->facts.weight;
	n->config = m->facts.config;
	n->gone = !hf_member_is_live(m);
	n->lost = hf_member_is_lost(m, now);
	n->serves = hf_member_may_own(m);
	n->can_announce = n->serves && m->facts.can_announce;
	n->lacks = m->facts.lacking_vips;
	page->list[page->count++] = n;
	return n;
}

static bool has_rival(const struct hf_member *m, struct hf_us now)
{
	/* Ignores a conflict with the member's own current address: a node that restarts at a new
	 * address looks like a name conflict until its old run is declared dead. */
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
	n->boot = m->identity.boot_id;
	n->epoch = self ? sync->view.epoch : m->epoch;
	n->view = self ? sync->view.current.view : m->view;
	n->tables = f->tables;
	n->since_ms = hf_us_to_ms(hf_time_since(m->since, now)).ms;
	n->heard_ms = self ? 0
		      : m->last_received.us == HF_NEVER
			      ? -1
			      : hf_us_to_ms(hf_time_since(m->last_received, now)).ms;
	n->queue = hf_channel_pending(m->channel);
	n->lost_size = m->loses_large ? sync->settings.datagram_size : 0;
	n->loss_percent = (uint32_t)(100 * m->loss);
	if (has_rival(m, now))
		n->conflict = (char *)hf_endpoint_format(&m->rival.address, m->rival.port, rival);
}

/* Adds all members, also dead ones: their data planes may keep forwarding without syncd, and their
 * packets must be accepted. Live members come first, in case there is no room for all. Adds only
 * what a data plane needs to know, so that all owners fit in a packet. */
static void fill_owners(struct page *page, const struct hf_sync *sync, struct hf_us now)
{
	const struct hf_members *members = &sync->members;

	for (int gone = 0; gone <= 1; gone++)
		for (uint32_t i = 0; i < members->count && page->count < OWNERS_MAX; i++) {
			const struct hf_member *m = members->all[i];

			if (hf_member_is_live(m) == gone)
				continue;
			add_to_page(page, m, now)->ready = m->state == HF_MEMBER_ALIVE;
			page->position[i] = page->count;
		}
}

static uint16_t index_of(const struct page *page, const struct hf_sync *sync, uint64_t id)
{
	const struct hf_member *m = id ? hf_members_find(&sync->members, id) : NULL;

	return m && page->position[m->index] ? page->position[m->index] - 1 : NO_OWNER;
}

static ProtobufCBinaryData fill_table(const struct page *page, const struct hf_sync *sync,
				      const struct hf_owners *owners, uint16_t *out)
{
	size_t count = 0;

	for (uint32_t shard = 0; owners && shard < HF_SHARDS; shard++)
		for (uint32_t rank = 0; rank < owners->replicas; rank++)
			out[count++] = index_of(page, sync, owners->owner[shard][rank]);
	return (ProtobufCBinaryData){ count * sizeof(*out), (uint8_t *)out };
}

int hf_node_send_owners(struct hf_connection *to, const struct hf_sync *sync, struct hf_us now)
{
	const struct hf_owners *owners = &sync->view.current;
	const struct hf_common_facts common = hf_members_common(&sync->members);
	Holdfast__Owners body = HOLDFAST__OWNERS__INIT;
	struct page *page = new_page();

	fill_owners(page, sync, now);
	body.epoch = sync->view.epoch;
	body.view = owners->view;
	body.members = page->list;
	body.n_members = page->count;
	body.replicas = owners->replicas;
	body.self = sync->self->identity.id;
	body.now = fill_table(page, sync, owners, page->now);
	body.previous = fill_table(page, sync, sync->view.previous, page->previous);
	body.gave_up = sync->view.gave_up;
	body.clock = hf_sync_clock(sync, now).tenths;
	body.ready = sync->joiner.readiness >= HF_READY_FIRST &&
		     sync->joiner.readiness <= HF_READY_TIMEOUT;
	body.has_seeds = sync->joiner.seed_count;
	body.tables = common.tables;
	body.homes = common.homes;
	body.settles = body.share_ends = body.compare_pools = common.have_lbnode;
	return hf_connection_send_body(to, &body.base);
}

__attribute__((format(printf, 3, 4))) static void
add_problem(struct page *page, Holdfast__Problem code, const char *format, ...)
{
	va_list arguments;

	if (page->problem_count == PROBLEMS_MAX)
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

	if (has_rival(m, now))
		add_problem(
			page, HOLDFAST__PROBLEM__NODE_NAME_SHARED,
			"%s's name is also claimed from %s: give one of the two another node.name",
			m->facts.name, HF_ENDPOINT_STR(&m->rival.address, m->rival.port));
	if (m->state == HF_MEMBER_DEAD)
		add_problem(page, HOLDFAST__PROBLEM__NODE_DEAD,
			    "%s is dead, as far as %s knows: check it, and the network in between",
			    m->facts.name, self->facts.name);
	else if (m->state == HF_MEMBER_SUSPECT)
		add_problem(page, HOLDFAST__PROBLEM__NODE_SUSPECT,
			    "%s has not answered for a moment", m->facts.name);
	else if (m->state == HF_MEMBER_ALIVE && m->facts.config && self->facts.config &&
		 m->facts.config != self->facts.config)
		add_problem(page, HOLDFAST__PROBLEM__CONFIGS_DIFFER,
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

/* Adds the problems that keep this node, or another one, from joining the cluster. */
static void find_join_problems(struct page *page, const struct hf_syncd *syncd, struct hf_us now)
{
	const struct hf_sync *sync = syncd->sync;
	const bool is_alone = sync->joiner.readiness == HF_JOINING ||
			      (sync->joiner.seed_count && sync->members.count < 2);
	char text[HF_ADDRESS_TEXT];
	const char *other_key = find_other_key(sync, now, text);

	if (other_key[0])
		add_problem(page, HOLDFAST__PROBLEM__KEY_UNKNOWN,
			    "%s uses a key that is not in this node's file", other_key);
	else if (is_alone && has_rival(sync->self, now))
		add_problem(page, HOLDFAST__PROBLEM__SEEDS_SILENT,
			    "no seed admits this node, because another node has its name");
	else if (is_alone)
		add_problem(page, HOLDFAST__PROBLEM__SEEDS_SILENT,
			    "no seed has answered yet: check cluster.seeds, the keys, and that "
			    "UDP and TCP port %u are open",
			    syncd->config->cluster.port);
}

static void find_other_cluster(struct page *page, const struct hf_syncd *syncd, struct hf_us now)
{
	const struct hf_refusal *last = &syncd->sync->refused[HF_SEAL_CLUSTER];

	if (!syncd->sync->counters.drop_cluster || now.us - last->at.us >= RECENT.us)
		return;
	add_problem(
		page, HOLDFAST__PROBLEM__CLUSTER_NAME_DIFFERS,
		"%s, or a node behind it, belongs to a cluster with another name than %s: %s",
		HF_ENDPOINT_STR(&last->from.address, last->from.port), syncd->config->cluster.name,
		hf_sync_is_stranger(syncd->sync, last)
			? "unless it is to join this one, it must forget this address, as a seed "
			  "or a dead node"
			: "give both the same cluster.name, or remove it from the seeds");
}

static void find_problems(struct page *page, const struct hf_syncd *syncd, bool has_lbnode,
			  struct hf_us now)
{
	const struct hf_sync *sync = syncd->sync;
	const struct hf_members *members = &sync->members;
	enum hf_readiness readiness = sync->joiner.readiness;

	if (syncd->config->cluster.insecure)
		add_problem(page, HOLDFAST__PROBLEM__CLUSTER_INSECURE,
			    "INSECURE: anyone can read and forge gossip; set cluster.key_file");
	if (!has_lbnode)
		add_problem(page, HOLDFAST__PROBLEM__LBNODE_NOT_CONNECTED,
			    "lbnode is not connected: this node can't become an owner; is it "
			    "running?");
	find_join_problems(page, syncd, now);
	if (readiness == HF_READY_TIMEOUT &&
	    now.us - sync->joiner.readiness_since.us < REFRESHED.us)
		add_problem(page, HOLDFAST__PROBLEM__SNAPSHOT_LATE,
			    "the snapshot took too long: records may be missing until they are "
			    "refreshed, within a minute");
	find_other_cluster(page, syncd, now);
	if (syncd->reload_error[0])
		add_problem(page, HOLDFAST__PROBLEM__RELOAD_REFUSED,
			    "the last reload was refused: %s", syncd->reload_error);
	page->own_problems = page->problem_count;
	for (uint32_t i = 0; i < members->count; i++)
		find_member_problems(page, sync, members->all[i], now);
}

static void fill_sync_counters(const struct hf_sync *sync, Holdfast__NamedCount *counts,
			       Holdfast__NamedCount **list)
{
	const uint64_t *values = (const uint64_t *)&sync->counters;

	for (size_t i = 0; i < HF_SYNC_COUNT; i++) {
		holdfast__named_count__init(&counts[i]);
		counts[i].name = (char *)hf_sync_counter_list[i].name;
		counts[i].count = values[i];
		list[i] = &counts[i];
	}
}

static Holdfast__Seeds *fill_seeds(struct page *page, const struct hf_sync *sync)
{
	holdfast__seeds__init(&page->seeds);
	page->seeds.list = page->seed_list;
	for (uint32_t i = 0; i < sync->joiner.seed_count; i++) {
		const struct hf_gossip_address *at = &sync->joiner.seeds[i];
		const struct hf_member *m = hf_sync_member_at(sync, at);
		Holdfast__Seed *seed = &page->seed[i];

		if (!at->address.family)
			continue;
		holdfast__seed__init(seed);
		seed->address.data = (uint8_t *)at->address.word;
		seed->address.len = hf_address_length(at->address.family);
		seed->port = at->port;
		seed->member = m ? m->identity.id : 0;
		page->seed_list[page->seeds.n_list++] = seed;
	}
	return &page->seeds;
}

int hf_node_send_status(struct hf_connection *to, const struct hf_syncd *syncd, bool has_lbnode,
			struct hf_us now)
{
	const struct hf_sync *sync = syncd->sync;
	const char *key = syncd->config->cluster.key_file;
	Holdfast__Status body = HOLDFAST__STATUS__INIT;
	Holdfast__NamedCount counts[HF_SYNC_COUNT], *list[HF_SYNC_COUNT];
	uint8_t key_ids[HF_KEYS_MAX];
	char other_key[HF_ADDRESS_TEXT];
	struct page *page = new_page();

	for (uint32_t i = 0; i < sync->members.count && i < SHOWN_MAX; i++)
		fill_member(page, sync->members.all[i], sync, now);
	find_problems(page, syncd, has_lbnode, now);
	fill_sync_counters(sync, counts, list);
	body.name = (char *)sync->self->facts.name;
	body.cluster = (char *)syncd->config->cluster.name;
	body.version = (char *)HF_VERSION;
	body.insecure = syncd->config->cluster.insecure;
	body.ready = sync->self->facts.ready;
	body.readiness = (char *)hf_readiness_name(sync->joiner.readiness);
	body.epoch = sync->view.epoch;
	body.view = sync->view.current.view;
	body.settled = !sync->view.previous;
	body.records = sync->store->count;
	/* Rounded up, because 0 means that no record waits. */
	body.behind_ms = (uint32_t)((hf_sync_replication_lag(sync, now).us + 999) / 1000);
	body.members = page->list;
	body.n_members = page->count;
	body.counters = list;
	body.n_counters = HF_SYNC_COUNT;
	body.problems = page->problems;
	body.problem_codes = page->problem_codes;
	body.n_problems = body.n_problem_codes = page->problem_count;
	body.own_problems = page->own_problems;
	body.shared_key =
		(char *)(key && hf_key_file_is_readable_by(key, HF_GROUP_READERS) ? key : "");
	body.other_key = (char *)find_other_key(sync, now, other_key);
	body.is_stranger =
		body.other_key[0] && hf_sync_is_stranger(sync, &sync->refused[HF_SEAL_KEY]);
	body.seeds = fill_seeds(page, sync);
	body.lbnode = has_lbnode;
	body.self = sync->self->identity.id;
	body.up_ms = hf_us_to_ms(hf_time_since(syncd->started, now)).ms;
	body.key_ids.data = key_ids;
	for (uint32_t i = 0; i < sync->keys.count; i++)
		key_ids[body.key_ids.len++] = sync->keys.key[i].id;
	return hf_connection_send_body(to, &body.base);
}
