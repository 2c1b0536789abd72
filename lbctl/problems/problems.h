/* SPDX-License-Identifier: BSD-2-Clause */
/* The problems of a cluster, and their remedies. */
#ifndef HF_LBCTL_PROBLEMS_H
#define HF_LBCTL_PROBLEMS_H

#include "lbctl/client/cluster.h"
#include "lib/base/format.h"

/* From worst to mildest. HF_MAINTENANCE is a state that an operator has requested, and HF_DOUBT may
 * or may not be a fault. */
enum hf_severity { HF_OUTAGE, HF_FAULT, HF_MAINTENANCE, HF_DOUBT };

struct hf_problem {
	Holdfast__Problem code;
	enum hf_severity severity;
	const struct hf_node **nodes; /* nodes that have the problem; none: the whole cluster */
	uint32_t node_count;
	/* The remedy is either a sentence (lib/base/text.h) or one command, after "on NODE: " if it
	 * is for another node. */
	char *text, *remedy;
	/* Names of the affected pools, separated by commas; hf_problems_sort() prepends them to
	 * `text`. */
	char *pools;
	uint32_t pool_count;
	/* The objects that the problem is about. NULL: none. */
	const char *pool, *backend, *vip;
	/* The affected services; `text` names only the first. */
	const Holdfast__ServiceState **services;
	uint32_t service_count;
	uint64_t lasted_ms; /* duration so far; 0: unknown */
};

/* Returns the remedy for a node that has received packets with a cluster key that is not in its key
 * file. If the sender is neither a member nor a seed, the advice is to leave the keys alone. If the
 * node knows no other node, its own key may be the wrong one. */
const char *hf_remedy_for_unknown_key(const Holdfast__Status *status);

/* Must be zeroed before use. Problems point into the cluster, which must outlive them. */
struct hf_problems {
	struct hf_problem *list;
	uint32_t count;
	void *by_text; /* a tree of tsearch(3), until hf_problems_sort() */
};

/* Adds a problem. If there is already one with the same text, only adds the node to it. `node` is
 * NULL for a problem of the whole cluster. The returned pointer is valid until the next call. */
struct hf_problem *hf_problem_add(struct hf_problems *problems, Holdfast__Problem code,
				  enum hf_severity severity, const struct hf_node *node,
				  const char *remedy, const char *format, ...)
	__attribute__((format(printf, 6, 7)));
/* Adds a pool to those that have the problem. */
void hf_problem_add_pool(struct hf_problem *problem, const char *pool);
/* Adds a service to those that have the problem. */
void hf_problem_add_service(struct hf_problem *problem, const Holdfast__ServiceState *service);
/* Sets the backend that the problem is about, and its pool. */
void hf_problem_set_backend(struct hf_problem *problem, const Holdfast__BackendState *backend);

/* Whether both are the same problem, even if a number in the text has changed. The two may come
 * from different snapshots of the cluster. */
bool hf_problem_is_same(const struct hf_problem *a, const struct hf_problem *b);
/* Whether a problem shows that the node loses packets of its clients. */
bool hf_problems_show_packet_loss(const struct hf_problems *problems, const struct hf_node *node);

/* Moves the worst problems to the front, and otherwise keeps the order. */
void hf_problems_sort(struct hf_problems *problems);
void hf_problems_free(struct hf_problems *problems);

const char *hf_severity_name(enum hf_severity severity);
/* Writes the names of the problem's nodes to `out`, separated by commas. Returns `out`. */
const char *hf_problem_format_nodes(const struct hf_problem *problem, char *out, size_t size);
/* Writes "VIP" or "VIP and 2 others" for `count` VIPs. Returns `out`. */
#define HF_VIPS_TEXT (HF_ADDRESS_TEXT + 32)
const char *hf_problem_name_vips(const char *first, uint32_t count, char out[HF_VIPS_TEXT]);
#define HF_VIP_NAMES(first, count) hf_problem_name_vips(first, count, (char[HF_VIPS_TEXT]){ "" })
/* Writes the shell command that an operator should try if `program` did not answer because of
 * `failure`. Returns `out`. */
const char *hf_remedy_for_query_failure(const char *program, enum hf_query_failure failure,
					char out[64]);
/* Returns a text on the consequences if a VIP, or one of node.addresses, is not configured as a
 * local address on its node. Writes the shell command that adds it to `command`. */
const char *hf_describe_missing_address(const char *address, bool is_vip, char command[80]);
/* Returns another node that also has `address` in its node.addresses, or NULL. */
const struct hf_node *hf_find_node_sharing_address(const struct hf_cluster *cluster,
						   const struct hf_node *self, const char *address);
/* Daemons' texts may end with a command in backquotes. Copies it to `command`, which is unchanged
 * if there is none. Returns the length of the text before it. */
#define HF_COMMAND_SIZE 200
int hf_problem_split_command(const char *text, char command[HF_COMMAND_SIZE]);
/* Writes the command, after "on NODE: " if it is for another node. Returns `out`. */
const char *hf_remedy_on_node(const struct hf_node *node, const char *command, char out[160]);
#define HF_ON_NODE(node, ...) hf_remedy_on_node(node, HF_FORMAT(__VA_ARGS__), (char[160]){ "" })

#endif
