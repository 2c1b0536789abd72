/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the problems of a cluster. */
#ifndef HF_LBCTL_PROBLEMS_FIND_H
#define HF_LBCTL_PROBLEMS_FIND_H

#include "lbctl/problems/problems.h"

/* The parts of each node's state that hf_problems_find() needs. */
#define HF_PROBLEMS_PARTS \
	(HF_PART_SYNCD | HF_PART_FACTS | HF_PART_SERVICES | HF_PART_BACKENDS | HF_PART_BGP)

/* Lists all problems, the worst first. The caller frees the list with hf_problems_free(). */
void hf_problems_find(struct hf_problems *problems, const struct hf_cluster *cluster);

/*
 * hf_problems_find() calls the detectors below, which append to `problems`.
 *
 * node.c: problems that the node's daemons report.
 */
void hf_find_node_problems(struct hf_problems *problems, const struct hf_node *node);
/* bgp.c: problems that the node's lbbgp, which must have answered, reports; and VIPs that too few
 * nodes announce. */
void hf_find_bgp_problems(struct hf_problems *problems, const struct hf_node *node);
void hf_find_unannounced_vips(struct hf_problems *problems, const struct hf_cluster *cluster);
/* pools.c: pools and their backends. */
void hf_find_pool_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* Writes and returns the remedy that a node has found for a backend, or else how to diagnose it. */
#define HF_BACKEND_REMEDY_SIZE 320
const char *hf_backend_remedy_text(const Holdfast__BackendState *backend,
				   char out[HF_BACKEND_REMEDY_SIZE]);
#define HF_BACKEND_REMEDY_TEXT(backend) \
	hf_backend_remedy_text(backend, (char[HF_BACKEND_REMEDY_SIZE]){ "" })
/* conn_lists.c: backends whose lists of connections fail. */
void hf_find_conn_list_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* direct.c: a backend with `encapsulation: none` that is not set up for direct routing. */
#define HF_OFF_LINK \
	"gets no packets: encapsulation none needs another host on one of this node's links"
#define HF_OFF_LINK_REMEDY \
	"Put the node on its segment; or run lbhost there, with encapsulation: ipip."
void hf_find_direct_routing_problems(struct hf_problems *problems, const struct hf_node *node,
				     const Holdfast__BackendState *backend);
/* gossip_loss.c: members from which the node's syncd, which must have answered, gets no packets. */
void hf_find_gossip_loss(struct hf_problems *problems, const struct hf_cluster *cluster,
			 const struct hf_node *node);
/* member_paths.c: members to which the node's syncd, which must have answered, loses large
 * packets. */
void hf_find_member_mtu_problems(struct hf_problems *problems, const struct hf_node *node);
/* Returns what is known to be wrong with the path between the local node and `node`, or NULL. The
 * result may point to `text`. */
const char *hf_describe_path_problem(const struct hf_cluster *cluster, const struct hf_node *node,
				     char text[HF_QUERY_ERROR_SIZE]);
/* seeds.c: nodes that would not find the others after a restart. */
void hf_find_seed_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* unanswered.c: clients' connections that get no answer, even though health checks may pass. */
struct hf_backend_sum;
struct hf_pool_sum;
void hf_find_unanswered_connections(struct hf_problems *problems, const struct hf_cluster *cluster,
				    const struct hf_backend_sum *backends, uint32_t backend_count,
				    const struct hf_pool_sum *pools, uint32_t pool_count);
/* ecmp_share.c: nodes that get none of a VIP's packets, or too many. */
void hf_find_ecmp_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* lockouts.c: services that deny all who come. */
void hf_find_lockouts(struct hf_problems *problems, const struct hf_cluster *cluster);
/* silent_vips.c: VIPs and ports for which no node gets packets. */
void hf_find_silent_vips(struct hf_problems *problems, const struct hf_cluster *cluster);
/* services.c: services that a node lacks although it announces their VIP. */
void hf_find_missing_services(struct hf_problems *problems, const struct hf_cluster *cluster);
/* link_mtu.c: nodes whose own link loses large packets. */
void hf_find_link_mtu_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* next_hops.c: virtual next hops that no node holds, or several hosts. */
void hf_find_next_hop_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* addresses.c: addresses that a node lacks, and node.addresses that several nodes share. */
void hf_find_address_problems(struct hf_problems *problems, const struct hf_cluster *cluster);
/* consistency.c: differences in what should be the same on all nodes. */
void hf_find_inconsistencies(struct hf_problems *problems, const struct hf_cluster *cluster);

#endif
