/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the problems of a cluster. */
#ifndef HF_LBCTL_PROBLEMS_FIND_H
#define HF_LBCTL_PROBLEMS_FIND_H

#include "lbctl/problems/problems.h"

/* The answers that this needs of each node. */
#define HF_PROBLEMS_PARTS \
	(HF_PART_SYNCD | HF_PART_FACTS | HF_PART_SERVICES | HF_PART_BACKENDS | HF_PART_BGP)

/* Lists all problems, the worst first. The caller frees the list with hf_problems_free(). */
void hf_problems_find(struct hf_problems *problems, const struct hf_cluster *cluster);

/* hf_problems_find() calls the following ones. node.c: problems that the node's daemons report. */
void hf_problems_of_node(struct hf_problems *problems, const struct hf_node *node);
/* bgp.c: problems that the node's lbbgp, which must have answered, reports; and VIPs that too few
 * nodes announce. */
void hf_problems_of_bgp(struct hf_problems *problems, const struct hf_node *node);
void hf_problems_of_vips(struct hf_problems *problems, const struct hf_cluster *cluster);
/* pools.c: pools and their backends. */
void hf_problems_of_pools(struct hf_problems *problems, const struct hf_cluster *cluster);
/* Writes what a node has found to mend a backend, or else how to find out. Returns it. */
#define HF_BACKEND_REMEDY 320
const char *hf_problem_on_backend(const Holdfast__BackendState *backend,
				  char out[HF_BACKEND_REMEDY]);
#define HF_ON_BACKEND(backend) hf_problem_on_backend(backend, (char[HF_BACKEND_REMEDY]){ "" })
/* lists.c: backends whose lists of connections fail. */
void hf_problems_of_lists(struct hf_problems *problems, const struct hf_cluster *cluster);
/* direct.c: a backend with `encapsulation: none`. */
#define HF_OFF_LINK \
	"gets no packets: encapsulation none needs another host on one of this node's links"
#define HF_OFF_LINK_REMEDY \
	"Put the node on its segment; or run lbhost there, with encapsulation: ipip."
void hf_problems_of_direct(struct hf_problems *problems, const struct hf_node *node,
			   const Holdfast__BackendState *backend);
/* hearing.c: members from which the node's syncd, which must have answered, gets no packets. */
void hf_problems_of_hearing(struct hf_problems *problems, const struct hf_cluster *cluster,
			    const struct hf_node *node);
/* member_paths.c: members to which the node's syncd, which must have answered, loses large
 * packets. */
void hf_problems_of_large_packets(struct hf_problems *problems, const struct hf_node *node);
/* Returns what is known to be wrong with the path between this node and that one, or NULL. It may
 * use `text`. */
const char *hf_problem_of_path(const struct hf_cluster *cluster, const struct hf_node *node,
			       char text[HF_QUERY_ERROR_SIZE]);
/* seeds.c: nodes that would not find the others after a restart. */
void hf_problems_of_seeds(struct hf_problems *problems, const struct hf_cluster *cluster);
/* answers.c: connections that get no answer, even if checks pass. */
struct hf_backend_sum;
struct hf_pool_sum;
void hf_problems_of_answers(struct hf_problems *problems, const struct hf_cluster *cluster,
			    const struct hf_backend_sum *backends, uint32_t backend_count,
			    const struct hf_pool_sum *pools, uint32_t pool_count);
/* arrivals.c: nodes that get none of a VIP's packets, or too many. */
void hf_problems_of_arrivals(struct hf_problems *problems, const struct hf_cluster *cluster);
/* silence.c: VIPs and ports for which no node gets packets. */
void hf_problems_of_silent_vips(struct hf_problems *problems, const struct hf_cluster *cluster);
/* services.c: services that a node lacks although it announces their VIP. */
void hf_problems_of_services(struct hf_problems *problems, const struct hf_cluster *cluster);
/* paths.c: nodes whose own link loses large packets. */
void hf_problems_of_paths(struct hf_problems *problems, const struct hf_cluster *cluster);
/* next_hops.c: virtual next hops that no node holds, or several hosts. */
void hf_problems_of_next_hops(struct hf_problems *problems, const struct hf_cluster *cluster);
/* addresses.c: addresses that a node lacks, and node.addresses that several nodes share. */
void hf_problems_of_addresses(struct hf_problems *problems, const struct hf_cluster *cluster);
/* agreement.c: differences in what should be the same on all nodes. */
void hf_problems_of_agreement(struct hf_problems *problems, const struct hf_cluster *cluster);

#endif
