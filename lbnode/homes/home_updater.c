// SPDX-License-Identifier: BSD-2-Clause
/*
 * Does the I/O that lets most TCP connections go without a pin (flow table entry). homes/core/
 * makes the decisions.
 *
 * A packet without a pin goes to the home of its Maglev slot. When the slot gets another backend,
 * the old home's connections must get pins before the home can follow. So hf_home_updater_tick()
 * polls lbhost, the agent on each backend:
 * - It sends probes through the backend's tunnel. lbhost returns them (sends them back) with its
 *   state, as it does with packets of connections that it does not have.
 * - It fetches lbhost's list of TCP connections, and turns it into pins.
 * - It moves the homes, and compares its progress with the other nodes' by digests (hashes). These
 *   travel through syncd, the local gossip daemon.
 */
#include "lbnode/homes/home_updater.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/readiness.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/homes/agent_client.h"
#include "lbnode/homes/core/list_import.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/return_probe.h"
#include "lbnode/network/uplink_probes.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/step.h"

#define PARALLEL_FETCHES  16
#define FETCH_TIMEOUT_MS  30000
#define BACKENDS_PER_TICK 4096
/* Minimum time between two updates of the gossiped digest of homes. */
#define GOSSIP_INTERVAL_MS 500

/* A node that has just started reports itself ready when it has the backends' connection lists, or
 * at the latest after this many ticks (3 s). */
#define STARTUP_WAIT_TICKS 60

struct list_fetch {
	struct hf_agent_client client;
	struct hf_home_updater *updater;
	uint16_t backend; /* HF_NO_BACKEND: this fetch is unused */
	uint8_t request[HF_CONN_LIST_REQUEST_SIZE];
	struct hf_conn_list_reader reader;
	struct hf_list_import import;
};

struct hf_home_updater {
	struct hf_home_updater_deps deps;
	const struct hf_sync_status *sync;
	struct hf_pools *pools;
	struct hf_backends *backends;
	struct hf_agents *agents;

	/* By backend id: a random value that authenticates returned probes; 0: the id is not in
	 * use. */
	uint32_t secret[HF_MAX_BACKENDS];
	/* By backend id: the last regular probe came back, so the next one needs no spare (see
	 * on_probe_returned()). */
	bool has_probe_returned[HF_MAX_BACKENDS];
	struct list_fetch fetch[PARALLEL_FETCHES];
	uint64_t gossiped_digest; /* the digest of homes that syncd last got */
	struct hf_ms gossiped_at;
	/* The cursors are the backend ids that were last visited, round robin. */
	uint32_t probe_cursor, fetch_cursor, startup_ticks;
	/* As of this tick, some backend's first probe may still come back. */
	bool awaits_first_probe;
	/* This node's position among the serving nodes, for its share of flow counts. */
	struct hf_node_rank rank;
};

/* Returns a source address of this node's tunnel to the backend. */
static struct hf_address tunnel_source_of(const struct hf_home_updater *u, uint16_t id)
{
	const struct hf_backend *entry = hf_forwarding_entry(u->deps.forwarding, id);
	struct hf_address source = { .family = hf_backends_get(u->backends, id)->address.family };

	memcpy(source.word, entry->source, sizeof(source.word));
	/* If the source is a prefix, use its host number 1. */
	source.word[source.family == 4 ? 0 : 3] |= entry->entropy_mask & htonl(1);
	return source;
}

void hf_home_updater_connect(const struct hf_home_updater *u, struct hf_agent_client *client,
			     uint16_t id, uint16_t port)
{
	const struct hf_address from = tunnel_source_of(u, id);

	hf_agent_client_start(client, u->deps.lbnode->loop, &from,
			      &hf_backends_get(u->backends, id)->address, port);
}

/* Translates syncd's status. `common_tables` and `common_homes` are the digests that all nodes
 * share, or 0. The XOR undoes that in move_homes(). */
static struct hf_other_nodes describe_other_nodes(const struct hf_sync_status *sync,
						  uint64_t tables_digest)
{
	struct hf_other_nodes others = { .ids = sync->live_peers,
					 .count = sync->live_peer_count,
					 .can_compare_pools = sync->can_compare_pools,
					 .agreement = HF_TABLES_DIFFER,
					 .homes_digest = tables_digest ^ sync->common_homes };

	if (sync->common_tables == tables_digest)
		others.agreement = HF_TABLES_AGREE;
	return others;
}

/* Moves homes, and gossips a digest of the slots whose home still waits to move. The digest of the
 * tables is XORed into it, so that gossip about older tables can't be mistaken for agreement. */
static void move_homes(struct hf_home_updater *u, struct hf_ms now)
{
	const uint64_t tables_digest = hf_planner_plan(u->deps.planner)->digest;
	const struct hf_other_nodes others = describe_other_nodes(u->sync, tables_digest);
	const struct hf_kv_access kv = hf_shared_access(u->deps.shared, hf_now());
	const uint64_t homes_digest = tables_digest ^ hf_pools_update_homes(u->pools, &others, &kv);

	if (homes_digest == u->gossiped_digest || now.ms - u->gossiped_at.ms < GOSSIP_INTERVAL_MS)
		return;
	u->gossiped_digest = homes_digest;
	u->gossiped_at = now;
	hf_sync_client_set_homes(u->deps.sync, homes_digest);
}

/* Copies what is known of the backend's lbhost into the backend's map entry. */
static void write_agent_state(struct hf_home_updater *u, uint16_t id)
{
	struct hf_forwarding *forwarding = u->deps.forwarding;
	const struct hf_agent_state *agent = &u->agents->by_backend[id];
	const struct hf_lbhost_flags flags = {
		.visible_services = agent->visible_services,
		.return_support = agent->return_support,
		.has_conn_list = agent->sends_lists,
		.has_hidden_sockets = agent->has_hidden_sockets,
		.reports_health = agent->report_port,
		.has_stopped = agent->has_stopped,
		.is_unresponsive = agent->is_unreachable && !agent->is_given_up,
	};
	/* The data plane learns for which services lbhost has seen sockets. A backend with direct
	 * routing (no tunnel) returns no packets, and so may seem unreachable; it gets no such
	 * services. */
	const bool is_direct = hf_is_direct(hf_forwarding_entry(forwarding, id)->encapsulation);

	hf_dataplane_set_ever_visible(u->deps.dataplane, id,
				      is_direct ? 0 : hf_agent_ever_visible_services(agent));
	hf_backends_set_lbhost_flags(u->backends, id, flags);
	hf_forwarding_update_backend(forwarding, id);
}

/* Probes. */

/* Sends a probe that the backend's lbhost should return. With direct routing there is no tunnel, so
 * nothing is sent. Returns false if the backend has no next hop. */
static bool send_return_probe(struct hf_home_updater *u, uint16_t id, const struct hf_address *vip)
{
	const struct hf_resender *sender = &u->deps.dataplane->resender;
	const struct hf_backend *entry = hf_forwarding_entry(u->deps.forwarding, id);
	const struct hf_return_probe_params probe = {
		.backend = entry,
		.nexthop = &sender->nexthops[entry->nexthop],
		.vip = *vip,
		.id = id,
		.secret = u->secret[id],
		.entropy = randombytes_random(),
	};

	if (probe.nexthop->ifindex && !hf_is_direct(entry->encapsulation))
		hf_return_probe_send(sender, &probe, &u->has_probe_returned[id]);
	return probe.nexthop->ifindex;
}

/* Handles a probe that has come back. A spare probe is a second copy from an unprivileged UDP port,
 * sent while the regular ones get lost. It has HF_SPARE_PROBE set in its secret. */
static void on_probe_returned(void *context, const struct hf_return_probe *probe)
{
	struct hf_home_updater *u = context;
	const uint16_t id = probe->backend;

	hf_uplink_probes_on_return(u->deps.uplink_probes, probe);
	if (!u->secret[id] || (probe->secret & ~HF_SPARE_PROBE) != u->secret[id])
		return;
	u->has_probe_returned[id] |= !(probe->secret & HF_SPARE_PROBE);
	hf_agents_on_probe_returned(u->agents, probe, hf_now());
	write_agent_state(u, id);
}

/* Resets what is known of the backend's lbhost if its id was assigned or freed since the last call.
 * Returns whether the backend exists. Each reuse of an id is noticed, since an id stays free for a
 * whole scan of the flow table. */
static bool reset_if_id_reassigned(struct hf_home_updater *u, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_info *info = hf_backends_get(u->backends, id);
	const bool exists = hf_backend_exists(info);

	if (exists != (u->secret[id] != 0)) {
		u->secret[id] = exists ? randombytes_uniform(HF_SPARE_PROBE) | 1 : 0;
		hf_agents_reset(u->agents, id, exists && info->lbhost.return_support, now);
		if (exists && info->lbhost.is_unresponsive)
			hf_agents_set_unreachable(u->agents, id);
	}
	return exists;
}

static void probe_if_due(struct hf_home_updater *u, uint16_t id, struct hf_ms now)
{
	struct hf_agent_state *agent = &u->agents->by_backend[id];
	const struct hf_backend_info *info = hf_backends_get(u->backends, id);
	const struct hf_address *vip = hf_pools_vip_to_probe(u->pools, id);

	agent->is_local = hf_forwarding_is_own_backend(u->deps.forwarding, id);
	hf_agents_set_member_state(u->agents, id, hf_backend_member_state(info));
	/* A probe needs a VIP, but lbhost accepts any address. */
	if (hf_agents_start_probe(u->agents, id, now) &&
	    !send_return_probe(u, id, vip ?: &info->address))
		hf_agents_on_probe_unsent(u->agents, id);
	u->awaits_first_probe |= vip && hf_agents_awaits_first_probe(u->agents, id);
	/* If the backend has stopped sending lists, pin the connections of its last one. This only
	 * borrows the pointers that all imports share. */
	hf_list_import_replicate_last_list(&u->fetch[0].import, id, now);
	write_agent_state(u, id);
}

/* Connection lists. */

static bool on_list_entry(void *context, const struct hf_conn_list_entry *entry)
{
	return hf_list_import_add(&((struct list_fetch *)context)->import, entry);
}

static int on_list_data(void *context, const uint8_t *bytes, size_t length)
{
	static const int results[] = { [HF_CONN_LIST_INCOMPLETE] = -EAGAIN,
				       [HF_CONN_LIST_COMPLETE] = 0,
				       [HF_CONN_LIST_INVALID] = -EPROTO,
				       [HF_CONN_LIST_TOO_LONG] = -EDQUOT };
	struct list_fetch *fetch = context;

	return results[hf_conn_list_read(&fetch->reader, bytes, length, on_list_entry, fetch)];
}

static const char *list_error_text(const struct hf_agent_state *agent)
{
	if (agent->list_error == -EDQUOT)
		return "it exceeds the backend's quota in the flow table";
	if (agent->list_error == -EPROTO)
		return "the answer is not a list";
	return agent->list_error == -ESTALE ? "its lbhost has just stopped"
					    : strerror(-agent->list_error);
}

static void on_list_done(void *context, int err)
{
	struct list_fetch *fetch = context;
	struct hf_home_updater *u = fetch->updater;
	const uint16_t id = fetch->backend;
	const struct hf_agent_state *agent = &u->agents->by_backend[id];
	const int old_error = agent->list_error;
	char text[HF_ADDRESS_TEXT];

	fetch->backend = HF_NO_BACKEND;
	hf_list_import_finish(&fetch->import, err, hf_now());
	if (err == -ECANCELED)
		return;
	if (agent->list_error && !old_error && agent->list_port &&
	    (!fetch->import.request.only_services || fetch->import.is_port_check))
		hf_notice("no list of connections from backend %s, so its flows get pins: %s",
			  hf_endpoint_format(&hf_backends_get(u->backends, id)->address,
					     agent->list_port, text),
			  list_error_text(agent));
	write_agent_state(u, id);
}

static struct list_fetch *find_free_fetch(struct hf_home_updater *u)
{
	for (int i = 0; i < PARALLEL_FETCHES; i++)
		if (!u->fetch[i].backend)
			return &u->fetch[i];
	return NULL;
}

/* Periodic work. Each tick continues where the last one stopped, so that all backends get their
 * share. `end` is the upper bound of the backend ids. */

static void send_due_probes(struct hf_home_updater *u, uint32_t end, struct hf_ms now)
{
	for (uint32_t i = 0;
	     i < end && i < BACKENDS_PER_TICK && hf_agents_may_probe(u->agents, now); i++) {
		u->probe_cursor = (u->probe_cursor + 1) % end;
		if (reset_if_id_reassigned(u, u->probe_cursor, now))
			probe_if_due(u, u->probe_cursor, now);
	}
}

static void start_fetch(struct hf_home_updater *u, struct list_fetch *fetch, uint16_t id)
{
	fetch->backend = id;
	fetch->reader = (struct hf_conn_list_reader){ .count = 0 };
	hf_conn_list_write_request(fetch->request, &fetch->import.request);
	fetch->client.request = fetch->request;
	fetch->client.request_size = HF_CONN_LIST_REQUEST_SIZE;
	hf_home_updater_connect(u, &fetch->client, id, u->agents->by_backend[id].list_port);
}

static void start_due_fetches(struct hf_home_updater *u, uint32_t end, struct hf_ms now)
{
	struct list_fetch *fetch = find_free_fetch(u);
	uint32_t id = u->fetch_cursor, visited = 0;

	for (uint32_t i = 0; fetch && i < end && visited < BACKENDS_PER_TICK; i++) {
		id = id + 1 < end ? id + 1 : 0;
		if (!u->secret[id])
			continue;
		visited++;
		if (!u->agents->by_backend[id].list_port ||
		    !hf_list_import_start(&fetch->import, id, now))
			continue;
		start_fetch(u, fetch, id);
		u->fetch_cursor = id;
		fetch = find_free_fetch(u);
	}
	if (visited == BACKENDS_PER_TICK)
		u->fetch_cursor = id;
}

/* Reports the node as ready to announce VIPs once the first probes and lists are in, or the wait
 * for them has timed out. */
static void check_startup_readiness(struct hf_home_updater *u, uint32_t end)
{
	bool is_waiting = u->awaits_first_probe;

	for (uint32_t id = 1; id < end && !is_waiting; id++)
		is_waiting = hf_agents_is_list_pending(u->agents, id);
	if (is_waiting && ++u->startup_ticks < STARTUP_WAIT_TICKS)
		return;
	u->startup_ticks = STARTUP_WAIT_TICKS;
	hf_readiness_set_synced(u->deps.readiness);
}

void hf_home_updater_tick(struct hf_home_updater *u)
{
	HF_TIMED_STEP("updating the homes of slots");
	const uint32_t end = u->backends->id_end;

	u->agents->idle_timeout =
		HF_MS(hf_planner_plan(u->deps.planner)->config->timeouts.tcp_established_ms);
	for (int i = 0; i < PARALLEL_FETCHES; i++)
		if (u->fetch[i].backend)
			hf_agent_client_check_timeout(&u->fetch[i].client, HF_MS(FETCH_TIMEOUT_MS));
	move_homes(u, hf_now());
	/* If the rate limit blocks probes now, assume that some are outstanding. */
	u->awaits_first_probe = !hf_agents_may_probe(u->agents, hf_now());
	send_due_probes(u, end, hf_now());
	start_due_fetches(u, end, hf_now());
	if (u->sync->ready && u->startup_ticks < STARTUP_WAIT_TICKS)
		check_startup_readiness(u, end);
}

/* Status for operators. */

/* Computes this node's rank among the serving `nodes`. The rank's node count is 0 if only other
 * nodes serve, and 1 if none does. */
void hf_home_updater_set_nodes(struct hf_home_updater *u, uint64_t self, const uint64_t *nodes,
			       uint32_t count)
{
	u->rank = (struct hf_node_rank){ .nodes = !count };
	for (uint32_t i = 0; i < count; i++) {
		u->rank.index += nodes[i] < self;
		/* This sets the count only if this node is among `nodes`. */
		u->rank.nodes += nodes[i] == self ? count : 0;
	}
}

struct hf_node_rank hf_home_updater_rank(const struct hf_home_updater *u)
{
	return u->rank;
}

uint64_t hf_home_updater_count_flows(const struct hf_home_updater *u, uint16_t id)
{
	const struct hf_sweeper *sweeper = &u->deps.flows->sweeper;
	const struct hf_memberships *memberships = u->deps.flows->homes->memberships;
	int64_t flow_pins = sweeper->last.backend[id];

	for (const struct hf_membership *member = hf_memberships_first(memberships, id); member;
	     member = hf_memberships_next(memberships, member))
		flow_pins -= member->clients.pins;
	return hf_agent_count_flows(&u->agents->by_backend[id], u->rank, MAX(flow_pins, 0),
				    hf_sweeper_counted_pins(sweeper, id));
}

bool hf_home_updater_has_flows(const struct hf_home_updater *u, uint16_t id)
{
	return u->deps.flows->sweeper.last.backend[id] ||
	       hf_node_share(u->rank, u->agents->by_backend[id].unpinned);
}

void hf_home_updater_expect_returns(struct hf_home_updater *u, uint16_t id)
{
	hf_agents_hurry_probe(u->agents, id, hf_now());
}

bool hf_home_updater_is_undetermined(const struct hf_home_updater *u, uint16_t id)
{
	return hf_agents_is_undetermined(u->agents, id, hf_now());
}

const struct hf_agent_state *hf_home_updater_agent(const struct hf_home_updater *u, uint16_t id)
{
	return &u->agents->by_backend[id];
}

/* Returns whether the backend is alive, and may have connections that only this node's homes lead
 * to. */
bool hf_home_updater_is_at_risk(const struct hf_home_updater *u, uint16_t id, bool answers_pings)
{
	return hf_all_homes_is_at_risk(u->deps.homes, id) &&
	       (u->agents->by_backend[id].return_support || answers_pings);
}

/* Returns why the backend's lists fail, or "". Only a lasting failure counts: one after which its
 * pins are replicated to other nodes instead. */
const char *hf_home_updater_list_error(const struct hf_home_updater *u, uint16_t id)
{
	const struct hf_agent_state *agent = &u->agents->by_backend[id];

	if (agent->has_stopped && agent->return_support && agent->needs_replication &&
	    !agent->list_port)
		return "its lbhost has stopped";
	return agent->list_error && agent->list_port && agent->needs_replication
		       ? list_error_text(agent)
		       : "";
}

struct hf_home_updater *hf_home_updater_new(const struct hf_home_updater_deps *deps)
{
	struct hf_home_updater *u = calloc(1, sizeof(*u));
	struct hf_rings *rings = &deps->dataplane->rings;

	if (!u)
		return NULL;
	u->deps = *deps;
	u->sync = &deps->sync->status;
	u->pools = hf_forwarding_pools(deps->forwarding);
	u->backends = deps->backends;
	u->rank.nodes = 1;
	rings->on_return_probe = on_probe_returned;
	rings->probe_context = u;
	u->agents = &u->deps.homes->agents;
	hf_key_derive(&deps->lbnode->keys->flow, HF_KEY_FLOW, &u->deps.homes->flow_key,
		      sizeof(u->deps.homes->flow_key));
	for (struct list_fetch *f = u->fetch; f < u->fetch + PARALLEL_FETCHES; f++)
		*f = (struct list_fetch){
			.client = { .on_data = on_list_data,
				    .on_done = on_list_done,
				    .context = f },
			.updater = u,
			.import = { u->deps.homes, &deps->flows->sharing,
				    .sweeper = &deps->flows->sweeper },
		};
	for (uint32_t id = 1; id < u->backends->id_end; id++)
		reset_if_id_reassigned(u, id, hf_now());
	return u;
}

void hf_home_updater_stop(struct hf_home_updater *u)
{
	for (int i = 0; i < PARALLEL_FETCHES; i++)
		if (u->fetch[i].backend)
			hf_agent_client_close(&u->fetch[i].client, -ECANCELED);
}

void hf_home_updater_delete(struct hf_home_updater *u)
{
	if (u)
		sodium_memzero(&u->deps.homes->flow_key, sizeof(struct hf_sip_key));
	free(u);
}
