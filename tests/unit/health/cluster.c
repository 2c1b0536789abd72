// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/health/cluster.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/discovery/core/removed.h"
#include "lbnode/health/core/contact.h"
#include "lib/base/format.h"
#include "tests/health_node.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define STEP_MS	     10
#define BACKENDS_MAX 16

enum server_condition servers[16];
bool is_away[NODES], is_blocked[NODES];
uint32_t lost_server[NODES];
bool has_flows[16], has_lbhost[16];
enum hf_port_state udp_ports[16];
bool is_list_operators;
enum hf_server_state server_states[NODES][16];
uint32_t probes[16];

static const uint64_t ids[NODES] = { 11, 12, 13, 14 };
static struct node {
	struct hf_health *health;
	const struct hf_config *config;
	struct hf_all_members *members;
	struct hf_backend_status usable[BACKENDS_MAX];
	struct hf_kv_store *outbox;
	struct hf_endpoint_list list; /* of the first pool's source */
	bool is_source_empty;
} nodes[NODES];
static struct hf_ms now;
static bool compares_contacts, are_nodes_ready;

static uint32_t server_of(const struct hf_pool_member *member)
{
	return ntohl(member->address.word[0]) & 15;
}

static uint32_t start_probe(void *node, uint32_t target)
{
	probes[server_of(hf_health_target(((struct node *)node)->health, target)->member)]++;
	return target + 1;
}

static struct hf_probe_progress cancel_probe(void *node, uint32_t target)
{
	const struct hf_health_target *t = hf_health_target(((struct node *)node)->health, target);

	if (servers[server_of(t->member)] == LOADING)
		return (struct hf_probe_progress){ .is_accepted = true, .output = "\"-LOADING\"" };
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void post_notice(void *node, const struct hf_kv_entry *notice)
{
	hf_kv_put(((struct node *)node)->outbox, notice);
}

static void ignore_change(void *node)
{
	(void)node;
}

static void deliver(const struct hf_kv_store *from, int to)
{
	const struct hf_kv_entry *notice;

	for (uint64_t cursor = 0; (notice = hf_kv_next(from, &cursor));)
		hf_shared_merge(shared_of(nodes[to].health), notice, 1, now);
}

static void send_notices(int from)
{
	struct hf_kv_store *sent = nodes[from].outbox;

	nodes[from].outbox = hf_kv_store_new(1);
	for (int to = 0; to < NODES; to++)
		if (to != from && !is_away[from] && !is_away[to])
			deliver(sent, to);
	hf_kv_store_free(sent);
}

static void answer_probes(struct hf_health *h, uint32_t lost)
{
	static const char *const texts[] = {
		[REFUSING] = "Connection refused",
		[SHUTTING_DOWN] = "status 503",
		[FULL] =
			"the answer does not contain the expected text: -ERR max number of clients",
	};

	for (uint32_t t = 0; t < hf_health_target_count(h); t++) {
		const uint32_t server = server_of(hf_health_target(h, t)->member);
		const enum server_condition condition = server == lost ? SILENT : servers[server];

		if (condition != SILENT && condition != LOADING)
			hf_health_on_probe_result(h, t, condition == HEALTHY,
						  cause_of(texts[condition]), now);
	}
}

static void plan(struct node *n)
{
	hf_health_compute_weights(n->health, n->members, 0, n->usable, now);
}

static bool has_different_files(void)
{
	for (int i = 1; i < NODES; i++)
		if (strcmp(nodes[i].config->text, nodes[0].config->text) != 0)
			return true;
	return false;
}

static void make_members(struct node *n, bool keeps_removed)
{
	const struct hf_endpoint_list lists[4] = { n->list };
	struct hf_all_members *former = n->members;

	assert_in_range(n->config->pool_count, 1, 4);
	n->members = hf_all_members_new(n->config, lists, NULL);
	n->members->pools[0].source.is_empty = n->is_source_empty;
	n->members->pools[0].source.is_operators = is_list_operators;
	if (former && keeps_removed)
		assert_int_equal(hf_removed_inherit(n->members, former, now), 0);
	assert_int_equal(hf_health_add_removed(n->health, n->members, now), 0);
	assert_int_equal(hf_health_configure(n->health, n->members, now), 0);
	hf_all_members_delete(former);
}

static bool find_flows(void *context, const struct hf_config_pool *pool,
		       const struct hf_pool_member *member)
{
	(void)context;
	(void)pool;
	return has_flows[server_of(member)];
}

static uint32_t count_in_pool(const struct node *n)
{
	return hf_pool_count_in_use(n->usable, hf_members_total(n->members->pools));
}

static bool returns_probes(void *node, const struct hf_pool_member *member, bool is_expected)
{
	const ptrdiff_t i = (struct node *)node - nodes;
	const uint32_t server = server_of(member);

	(void)is_expected;
	return has_lbhost[server] && servers[server] != SILENT && !is_blocked[i] &&
	       lost_server[i] != server;
}

static void update_contacts(int i)
{
	uint64_t peers[NODES];
	struct hf_contact_inputs inputs = { peers,	    0,	      true, are_nodes_ready,
					    returns_probes, &nodes[i] };

	for (int other = 0; other < NODES; other++)
		if (other != i && !is_away[i] && !is_away[other])
			peers[inputs.peer_count++] = ids[other];
	hf_health_update_contacts(nodes[i].health, &inputs, now);
}

void cluster_compare_contacts(bool are_ready)
{
	compares_contacts = true;
	are_nodes_ready = are_ready;
}

bool node_yields_vips(int node)
{
	return hf_health_pool_contact(nodes[node].health, nodes[node].config->pools).yields_vips;
}

static void run_node(int i)
{
	struct node *n = &nodes[i];

	if (!is_blocked[i])
		answer_probes(n->health, lost_server[i]);
	if (compares_contacts && now.ms % 200 == 0)
		update_contacts(i);
	hf_health_tick(n->health, now);
	if (now.ms % 1000 == 0)
		hf_health_update_removed(n->health, n->members, find_flows, NULL, now);
	if (now.ms % 100 == 0 && hf_health_has_unknown_removed(n->health, n->members, now))
		make_members(n, true);
	plan(n);
	hf_health_update_preferred(n->health, n->config->pools, n->usable, count_in_pool(n), true,
				   now);
	if (!has_different_files())
		hf_health_record_active(n->health, n->config->pools, n->usable, count_in_pool(n),
					now);
	if (hf_kv_count(n->outbox))
		send_notices(i);
}

void cluster_run(uint32_t ms)
{
	for (const int64_t until = now.ms + ms; now.ms < until; now.ms += STEP_MS)
		for (int i = 0; i < NODES; i++)
			run_node(i);
}

void node_reload(int node, const char *pools)
{
	struct node *n = &nodes[node];
	const struct hf_config *former = n->config;
	const char *first = pools + strlen("{name: ");
	const char *text = HF_FORMAT(
		HEAD "services: [{address: 192.0.2.1, port: 80, protocol: tcp, pool: %.*s}]\n"
		     "pools: [%s]\n",
		(int)strcspn(first, ","), first, pools);

	assert_in_range(strlen(text), 1, HF_FORMAT_SIZE - 2);
	if (config_read(text, strlen(text)))
		fail_msg("%s", config_error.text);
	n->config = config;
	make_members(n, true);
	hf_config_free(former);
}

void node_list(int node, const char *members)
{
	struct node *n = &nodes[node];
	char why[128];

	n->is_source_empty = hf_endpoint_list_parse(members, &n->list, why, sizeof(why)) < 0;
	make_members(n, true);
}

void cluster_list(const char *members)
{
	for (int i = 0; i < NODES; i++)
		node_list(i, members);
}

void node_set_differing(int node)
{
	nodes[node].members->pools[0].may_differ = true;
}

void cluster_reload(const char *pools)
{
	for (int i = 0; i < NODES; i++)
		if (!is_away[i])
			node_reload(i, pools);
}

void node_return(int node)
{
	is_away[node] = false;
	for (int other = 0; other < NODES; other++)
		if (other != node) {
			deliver(store_of(nodes[other].health), node);
			deliver(store_of(nodes[node].health), other);
		}
}

static struct hf_server_view observe(void *node, const struct hf_health_target *t)
{
	const uint32_t server = server_of(t->member);

	return (struct hf_server_view){ server_states[(struct node *)node - nodes][server],
					udp_ports[server] };
}

static void create_health(int i)
{
	static const struct node_callbacks output = { start_probe, cancel_probe, post_notice,
						      ignore_change };

	nodes[i].health = health_node_new(&output, &nodes[i], i,
					  HF_STAMP(1000000 + (now.ms - 1000) / 100), now);
}

static void join_cluster(int i)
{
	hf_health_set_syncd_connected(nodes[i].health, true, now);
	health_node_set_nodes(nodes[i].health, ids[i], ids, NODES, now);
}

void node_restart(int node)
{
	struct node *n = &nodes[node];
	struct hf_health *former = n->health;
	const struct hf_kv_entry *notice;

	create_health(node);
	for (uint64_t cursor = 0; (notice = hf_kv_next(store_of(former), &cursor));)
		hf_shared_restore(shared_of(n->health), notice, n->config, now);
	health_node_delete(former);
	make_members(n, false);
	join_cluster(node);
	node_return(node);
}

void cluster_start(const char *pools)
{
	now = HF_MS(1000);
	observe_server = observe;
	memset(server_states, 0, sizeof(server_states));
	for (int i = 0; i < 16; i++)
		udp_ports[i] = HF_PORT_CLOSED;
	for (int i = 0; i < NODES; i++) {
		nodes[i].outbox = hf_kv_store_new(1);
		create_health(i);
		node_reload(i, pools);
		join_cluster(i);
	}
	cluster_run(5000);
}

int cluster_stop(void **state)
{
	(void)state;
	for (struct node *n = nodes; n < nodes + NODES; n++) {
		health_node_delete(n->health);
		hf_kv_store_free(n->outbox);
		hf_all_members_delete(n->members);
		hf_config_free(n->config);
		hf_endpoint_list_clear(&n->list);
	}
	memset(nodes, 0, sizeof(nodes));
	memset(servers, 0, sizeof(servers));
	memset(lost_server, 0, sizeof(lost_server));
	memset(has_flows, 0, sizeof(has_flows));
	memset(has_lbhost, 0, sizeof(has_lbhost));
	compares_contacts = false;
	memset(is_away, 0, sizeof(is_away));
	memset(is_blocked, 0, sizeof(is_blocked));
	return 0;
}

struct hf_health *node_health(int node)
{
	return nodes[node].health;
}

struct hf_ms cluster_now(void)
{
	return now;
}

void node_override(int node, const char *target, struct hf_override override)
{
	snprintf(override.target, sizeof(override.target), "%s", target);
	assert_int_equal(hf_health_set_override(nodes[node].health, &override, now), 0);
	send_notices(node);
}

void node_end_override(int node, const char *target, struct hf_override override)
{
	snprintf(override.target, sizeof(override.target), "%s", target);
	assert_int_equal(hf_health_end_override(nodes[node].health, &override, now), 0);
	send_notices(node);
}

const struct hf_backend_status *node_backend(int node, const char *name)
{
	struct node *n = &nodes[node];

	plan(n);
	for (uint32_t i = 0; i < hf_members_total(n->members->pools); i++)
		if (strcmp(n->usable[i].member.name, name) == 0)
			return &n->usable[i];
	return NULL;
}

int count_serving_nodes(const char *name)
{
	int count = 0;

	for (int i = 0; i < NODES; i++)
		count += node_backend(i, name) && node_backend(i, name)->weight;
	return count;
}
