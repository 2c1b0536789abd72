/* SPDX-License-Identifier: BSD-2-Clause */
/* lbctl explain: the paths that a packet would take. explain.c queries the nodes, and
 * explain_view.c prints the paths. */
#ifndef HF_LBCTL_EXPLAIN_H
#define HF_LBCTL_EXPLAIN_H

#include <jansson.h>

#include "lbctl/client/cluster.h"

#define HF_STEPS_MAX 3 /* most nodes on a packet's path; more than any packet needs */

/* What one node would do with the packet. */
struct hf_step {
	const struct hf_node *node;
	Holdfast__FromNode *answer;		  /* owned */
	const Holdfast__Explanation *explanation; /* part of the answer; NULL: see `error` */
	const struct hf_node *next_node;	  /* the node that would get it next; NULL: none */
	char error[HF_QUERY_ERROR_SIZE];
};

/* A path: the first step is at the node to which a router sends the packet. */
struct hf_packet_path {
	struct hf_step steps[HF_STEPS_MAX];
	uint32_t count;
};

struct hf_packet_paths {
	const struct hf_cluster *cluster;
	struct hf_packet_path *list;
	uint32_t count;
	bool has_id; /* the packet has a QUIC connection ID */
};

/* Returns the node with this address (4 or 16 bytes), or NULL. */
const struct hf_node *hf_node_by_address_bytes(const struct hf_cluster *cluster,
					       const ProtobufCBinaryData *address);

void hf_packet_paths_show(const struct hf_packet_paths *paths);
/* Returns a new array with an array of steps for each path. */
json_t *hf_json_of_packet_paths(const struct hf_packet_paths *paths);

#endif
