// SPDX-License-Identifier: BSD-2-Clause
/* Checks the daemons, and their connections to other nodes. */
#include "lbctl/doctor/cluster.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbctl/client/large_pools.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"
#include "lib/kernel/next_hop.h"
#include "lib/net/sockaddr.h"
#include "lib/socket/program.h"
#include "lib/socket/tcp.h"

#define CONNECT_TIMEOUT_MS 500
#define CHECK_THE_PATH	   "Look at the MTU and the error counters of the links between the nodes."

static void check_daemon(struct hf_findings *findings, const struct hf_node *n, enum hf_part part)
{
	const Holdfast__Program program_id = hf_part_program(part);
	const char *program = hf_program_find(program_id)->name, *reason = n->error[program_id];
	char remedy[64];

	if (hf_node_has_part(n, part))
		hf_finding_add(findings, HF_HEALTH_GOOD, program, "", "it answers");
	else
		hf_finding_add(findings, HF_HEALTH_BAD, program,
			       hf_remedy_for_query_failure(program, n->failure[program_id], remedy),
			       "%s", reason[0] ? reason : "it can't be asked");
}

/* Returns 0 if the member accepts TCP connections, or a negative errno. */
static int connect_to(const Holdfast__NodeMember *m)
{
	const struct hf_address address = hf_address_of_bytes(&m->address);
	struct sockaddr_storage to;
	const socklen_t length = hf_sockaddr_set(&to, &address, (uint16_t)m->port);
	int fd;

	if (!length)
		return -EINVAL;
	fd = hf_tcp_connect((struct sockaddr *)&to, length, CONNECT_TIMEOUT_MS);
	if (fd < 0)
		return fd;
	close(fd);
	return 0;
}

/* Diagnoses a cluster member that gossip has declared gone. A TCP connection attempt shows whether
 * its syncd has stopped, or runs but can't be reached by UDP. */
static void check_lost_member(struct hf_findings *findings, const struct hf_node *local,
			      const Holdfast__NodeMember *m)
{
	const int err = connect_to(m);

	if (!err && local->address.family && !hf_next_hop_is_local(&local->address))
		hf_finding_add(findings, HF_HEALTH_BAD, m->name, "systemctl restart syncd",
			       "it is not heard, because this node's syncd still uses %s, which "
			       "this host no longer has",
			       HF_ADDRESS_STR(&local->address));
	else if (!err)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name,
			       HF_FORMAT("Open UDP port %u between the nodes. If a node's address "
					 "has changed, restart its syncd. If another host has it "
					 "now, run `lbctl forget node %.63s`.",
					 m->port, m->name),
			       "takes connections by TCP, but is not heard by UDP");
	else if (err == -ECONNREFUSED)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name,
			       HF_FORMAT("on %.63s: systemctl enable --now syncd", m->name),
			       "its syncd does not run");
	else
		hf_finding_add(findings, HF_HEALTH_BAD, m->name,
			       HF_FORMAT("on %.63s: lbctl doctor", m->name),
			       "this node can't reach it by UDP or TCP");
}

/* Checks a member whose UDP gossip arrives, and whose path has no known problem, but which does not
 * answer by TCP. */
static void check_silent_member(struct hf_findings *findings, const Holdfast__NodeMember *m,
				const char *reason, const char *open_ports)
{
	if (connect_to(m) == 0)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name,
			       HF_FORMAT("on %.63s: lbctl doctor", m->name),
			       "heard by UDP, and accepts TCP connections, but does not answer: %s",
			       reason);
	else
		hf_finding_add(findings, HF_HEALTH_BAD, m->name, open_ports,
			       "heard by UDP, but does not answer by TCP: %s", reason);
}

/* Checks that another cluster member is reachable both by UDP (gossip) and by TCP (calls and
 * snapshots). If only one works, a firewall probably drops the other. */
static void check_member(struct hf_findings *findings, const struct hf_cluster *cluster,
			 const Holdfast__Status *status, const Holdfast__NodeMember *m)
{
	const struct hf_node *n = hf_cluster_node(cluster, m->name);
	bool is_alive = !m->gone;
	bool is_received = hf_member_has_direct_contact(status, m), answers = n && n->syncd;
	const char *path =
		n ? hf_describe_path_problem(cluster, n, (char[HF_QUERY_ERROR_SIZE]){ "" }) : NULL;
	const char *remedy = HF_FORMAT("Open UDP and TCP port %u between the nodes.", m->port);

	if (strcmp(m->state, hf_member_state_name(HF_MEMBER_LEFT)) == 0)
		return;
	if (is_alive && is_received && answers && path && !n->lbnode)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, m->name, CHECK_THE_PATH,
			       "only some of its answers arrive, because %s", path);
	else if (is_alive && is_received && answers)
		hf_finding_add(findings, HF_HEALTH_GOOD, m->name, "",
			       "heard by UDP, and answers by TCP");
	else if (is_alive && answers)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name, remedy,
			       "answers by TCP, but has not been heard by UDP for a while");
	else if (is_alive && !is_received)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name, remedy,
			       "alive according to other nodes, but this one neither hears it by "
			       "UDP nor gets an answer by TCP");
	else if (is_alive && path)
		hf_finding_add(findings, HF_HEALTH_BAD, m->name, CHECK_THE_PATH,
			       "does not answer by TCP, because %s", path);
	else if (is_alive)
		check_silent_member(findings, m,
				    n ? n->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD] : "", remedy);
	else
		check_lost_member(findings, hf_cluster_local(cluster), m);
}

/* Checks the path MTUs that lbnode has measured or learnt from routers. */
static void check_path_mtus(struct hf_findings *findings, const Holdfast__Backends *list)
{
	uint32_t limited = 0;

	HF_EACH (b, list, backends) {
		if (!b->learnt_mtu)
			continue;
		limited++;
		hf_finding_add(findings, HF_HEALTH_BAD, HF_FORMAT("%.60s/%.60s", b->pool, b->name),
			       HF_FORMAT("Raise the path's MTU; or, on %.60s, add `--mtu %u` to "
					 "/etc/default/lbhost and restart lbhost.",
					 b->name, b->learnt_mtu),
			       "its path loses packets of more than %u bytes", b->learnt_mtu);
	}
	if (!limited && list->n_backends)
		hf_finding_add(findings, HF_HEALTH_GOOD, "paths", "",
			       "packets of full size reach all backends that answer pings");
}

/* Warns of problems that do no harm yet: with the MTU between nodes, and with the cluster's
 * seeds. */
static void check_risks(struct hf_findings *findings, const struct hf_cluster *cluster,
			const struct hf_node *local)
{
	struct hf_problems problems = { .count = 0 };
	char names[200];

	hf_find_member_mtu_problems(&problems, local);
	hf_find_seed_problems(&problems, cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL,
			       hf_problem_format_nodes(p, names, sizeof(names)), p->remedy, "%s",
			       p->text);
	hf_problems_free(&problems);
}

static void check_keys(struct hf_findings *findings, const struct hf_cluster *cluster,
		       const Holdfast__Status *ours)
{
	if (ours->other_key[0])
		hf_finding_add(findings, HF_HEALTH_BAD, "keys", hf_remedy_for_unknown_key(ours),
			       "%s uses a key that is not in this node's file", ours->other_key);
	HF_EACH_NODE (n, cluster) {
		const Holdfast__Status *s = n->syncd;

		if (s && (s->key_ids.len != ours->key_ids.len ||
			  (s->key_ids.len &&
			   memcmp(s->key_ids.data, ours->key_ids.data, s->key_ids.len) != 0)))
			hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "keys",
				       "Copy this node's key file to it, then run `lbctl reload`.",
				       "%s has other keys than this node; expected during a change "
				       "of keys",
				       n->name);
	}
}

/* Checks that each VIP and next hop that is announced by ARP has exactly one node that holds it.
 * Also reports host settings that lbnode could not restore. */
static void check_held_addresses(struct hf_findings *findings, const struct hf_cluster *cluster,
				 const Holdfast__NodeFacts *f)
{
	struct hf_problems problems = { .count = 0 };

	HF_EACH (setup, f, setup_problems)
		if (setup->code == HOLDFAST__PROBLEM__SETUP_NOT_RESTORED)
			hf_finding_add(findings, HF_HEALTH_BAD, "lbnode", setup->remedy, "%s",
				       setup->text);
	hf_find_next_hop_problems(&problems, cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		hf_finding_add(findings, HF_HEALTH_BAD, "ARP", p->remedy, "%s", p->text);
	if (!problems.count && f->n_arp_vips + f->n_next_hops)
		hf_finding_add(findings, HF_HEALTH_GOOD, "ARP", "",
			       "no VIP or next hop lacks a holder, or has two");
	hf_problems_free(&problems);
}

static void check_pool_sizes(struct hf_findings *findings, const struct hf_cluster *c)
{
	uint32_t count;
	HF_SCOPED struct hf_pool_sum *pools = hf_sum_pools(c, &count);

	HF_EACH_IN (pool, pools, count)
		if (hf_pool_is_too_large(hf_pool_size(pool)))
			hf_finding_add(findings, HF_HEALTH_DOUBTFUL, pool->name,
				       HF_LARGE_POOL_REMEDY, "%s",
				       HF_LARGE_POOL_TEXT(hf_pool_size(pool)));
}

void hf_doctor_cluster(struct hf_findings *findings, const struct hf_config *config,
		       const struct hf_cluster *cluster)
{
	const struct hf_node *local = hf_cluster_local(cluster);

	if (!local)
		return;
	check_daemon(findings, local, HF_PART_FACTS);
	check_daemon(findings, local, HF_PART_SYNCD);
	if (local->lbbgp || (local->lbnode && local->lbnode->bgp) ||
	    (config && config->bgp.local_as))
		check_daemon(findings, local, HF_PART_BGP);
	HF_EACH (m, local->syncd, members)
		if (m->id != local->id)
			check_member(findings, cluster, local->syncd, m);
	if (config && hf_node_reaches_no_seed(local) && hf_node_has_name_conflict(local))
		hf_finding_add(findings, HF_HEALTH_BAD, "name",
			       "Give one of the two another node.name.",
			       "the cluster refuses this node, because another one has its name");
	else if (config && hf_node_reaches_no_seed(local))
		hf_finding_add(findings, HF_HEALTH_BAD, "seeds",
			       HF_FORMAT("Open UDP and TCP port %u between the nodes, and see "
					 "cluster.seeds.",
					 config->cluster.port),
			       "none has answered");
	if (local->syncd) {
		check_risks(findings, cluster, local);
		check_keys(findings, cluster, local->syncd);
	}
	if (local->lbnode)
		check_held_addresses(findings, cluster, local->lbnode);
	if (local->backends)
		check_path_mtus(findings, local->backends);
	check_pool_sizes(findings, cluster);
}
