// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/verify.h"

#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/problems/find.h"
#include "lbctl/setup/firewall.h"
#include "lbctl/setup/progress.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define CONTACT_TIMEOUT_MS 20000
/* Wait for the cluster to work, on top of the slowest health check. */
#define TIMEOUT_MS 30000
/* Once the cluster works, wait this long for lesser faults to clear. */
#define SETTLE_MS 10000
#define POLL_MS	  200

static const struct hf_config *load_config(void)
{
	const struct hf_config *config;
	struct hf_config_error error;

	if (hf_config_load(HF_DEFAULT_CONFIG, &config, &error) == 0)
		return config;
	hf_error("%s", error.text);
	return NULL;
}

/* Gossip uses UDP, and queries use TCP. */
enum contact { NO_CONTACT, UDP_ONLY, UDP_AND_TCP };

static enum contact poll_contact(const char *instance)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather_for_change(instance, HF_PART_SYNCD, NULL);
	enum contact contact = NO_CONTACT;

	HF_EACH_NODE (n, cluster)
		if (!n->local && hf_node_can_query(n))
			contact = MAX(contact, n->syncd ? UDP_AND_TCP : UDP_ONLY);
	return contact;
}

static enum contact await_contact(const char *instance, enum contact wanted)
{
	const int64_t deadline = hf_now().ms + CONTACT_TIMEOUT_MS;
	enum contact contact;

	while ((contact = poll_contact(instance)) < wanted && hf_now().ms < deadline)
		usleep(POLL_MS * 1000);
	return contact;
}

static void add_closed(char **all, const char *ports)
{
	if (ports[0])
		hf_append_text(all, "%s%s", *all ? "; " : "", ports);
}

static void try_other_nodes(char **closed, const char *instance, const struct hf_config *config,
			    const struct hf_address *inviter)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(instance, 0, NULL);
	char text[HF_CLOSED_TEXT];

	HF_EACH_NODE (n, cluster)
		if (!n->local && n->liveness == HF_NODE_ALIVE &&
		    !hf_address_equal(&n->address, inviter))
			add_closed(closed, hf_firewall_find_closed(config, &n->address, text));
}

bool hf_verify_contact(const char *instance, const struct hf_address *inviter,
		       const char *closed_here)
{
	const struct hf_config *config = load_config();
	HF_SCOPED char *closed = NULL;
	char text[HF_CLOSED_TEXT];
	enum contact contact;

	if (!config)
		return false;
	fflush(stdout);
	add_closed(&closed, closed_here);
	add_closed(&closed, hf_firewall_find_closed(config, inviter, text));
	contact = await_contact(instance, closed ? UDP_ONLY : UDP_AND_TCP);
	try_other_nodes(&closed, instance, config, inviter);
	if (contact == NO_CONTACT)
		hf_error("this node hears no other node on UDP port %u", config->cluster.port);
	else if (contact == UDP_ONLY && !closed)
		hf_error("no other node answers on TCP port %u", config->cluster.port);
	if (closed)
		hf_error("closed between the nodes: %s", closed);
	if (closed || contact != UDP_AND_TCP)
		hf_firewall_advise(config, inviter);
	hf_config_free(config);
	return !closed && contact == UDP_AND_TCP;
}

/* Returns whether living nodes or their own backends have faults, and prints these if `warns`. */
static bool find_faults(const struct hf_cluster *cluster, bool warns)
{
	struct hf_problems problems;
	bool has_faults = false;
	char nodes[200];

	hf_problems_find(&problems, cluster);
	HF_EACH_IN (p, problems.list, problems.count) {
		if (!hf_progress_concerns_nodes(cluster, p))
			continue;
		has_faults = true;
		hf_problem_format_nodes(p, nodes, sizeof(nodes));
		if (warns && p->code == HOLDFAST__PROBLEM__BACKEND_NOT_REACHED)
			hf_warning("%s: %s. %s", nodes, p->text, p->remedy);
		else if (warns)
			hf_warning("%s%s%s; see `lbctl status`", nodes, nodes[0] ? ": " : "",
				   p->text);
	}
	hf_problems_free(&problems);
	return has_faults;
}

static int64_t find_timeout_ms(const struct hf_config *config)
{
	uint32_t longest = 0;

	HF_EACH_IN (pool, config->pools, config->pool_count)
		longest = MAX(longest, pool->check.interval_ms + pool->check.timeout_ms);
	return TIMEOUT_MS + (int64_t)longest;
}

/* Polls the cluster until it works or time runs out. Returns its last state, which the caller
 * frees. */
static struct hf_cluster *await_service(const char *instance, const struct hf_config *config)
{
	const int64_t deadline = hf_now().ms + find_timeout_ms(config);

	for (int64_t clear_since = hf_now().ms;; usleep(POLL_MS * 1000)) {
		struct hf_cluster *cluster =
			hf_gather_for_change(instance, HF_PROBLEMS_PARTS, NULL);
		bool is_blocked;
		HF_SCOPED char *obstacle = hf_progress_find_obstacle(cluster, &is_blocked);

		if (obstacle)
			clear_since = hf_now().ms;
		if (hf_now().ms >= (obstacle ? deadline : clear_since + SETTLE_MS) ||
		    (!obstacle && hf_progress_has_verdicts(cluster) &&
		     !find_faults(cluster, false)))
			return cluster;
		hf_cluster_free(cluster);
	}
}

/* Warns if a firewall is active on a cluster's only node, where no other node can test whether the
 * ports are open. */
static void warn_of_firewall(const struct hf_cluster *cluster, const struct hf_config *config)
{
	const char *active = cluster->count == 1 ? hf_firewall_find_active() : NULL;

	if (!active)
		return;
	hf_warning("%s is active on this host, and may keep out clients and other nodes", active);
	hf_firewall_advise(config, &cluster->nodes[0].address);
}

bool hf_verify_service(const char *instance)
{
	const struct hf_config *config = load_config();
	HF_SCOPED_CLUSTER *cluster = NULL;
	HF_SCOPED char *obstacle = NULL;
	bool is_blocked;

	if (!config)
		return false;
	fflush(stdout);
	cluster = await_service(instance, config);
	obstacle = hf_progress_find_obstacle(cluster, &is_blocked);
	find_faults(cluster, true);
	if (obstacle) {
		hf_error("this node is set up, but %s; see `lbctl status`", obstacle);
		if (is_blocked)
			hf_firewall_advise(config, &hf_cluster_local(cluster)->address);
	} else {
		warn_of_firewall(cluster, config);
	}
	hf_config_free(config);
	return !obstacle;
}
