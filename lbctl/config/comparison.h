/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Internals of hf_changes_of_config(), which reports what a new configuration would change on a
 * node. Each diff_*.c compares one subject, such as services or pools, and appends to `changes`.
 */
#ifndef HF_LBCTL_CONFIG_COMPARISON_H
#define HF_LBCTL_CONFIG_COMPARISON_H

#include "lbctl/client/cluster.h"
#include "lbctl/config/change_list.h"
#include "lib/config/edit.h"
#include "lib/config/values.h"

/* Adjacent backends of one pool. */
struct hf_backend_run {
	Holdfast__BackendState *const *first;
	uint32_t count;
};

struct hf_comparison {
	struct hf_changes *changes;
	const struct hf_cluster *cluster; /* flows are counted on all nodes of this cluster */
	const struct hf_node *node;
	/* The running and the next configuration, both with the local service files loaded. `old`
	 * is NULL, and `edit` is empty, if the node does not send its configuration, or this
	 * version can't load it. */
	const struct hf_config *old, *next;
	struct hf_config_edit edit;
	const struct hf_config *copy; /* of `next`, if that needs its service files loaded */
	struct hf_backend_run *runs;  /* of the node's backends */
	uint32_t run_count;
};

/* Returns false after logging an error. Call hf_comparison_destroy() in either case. */
bool hf_comparison_init(struct hf_comparison *c, struct hf_changes *changes,
			const struct hf_cluster *cluster, const struct hf_node *node,
			const struct hf_config *next);
void hf_comparison_destroy(struct hf_comparison *c);

/* Returns the configuration in force, without service files, or NULL. The caller frees it. */
const struct hf_config *hf_node_config(const struct hf_node *node);

/* Counts the flows of a backend on all nodes, or of the whole pool if `backend` is NULL. If the
 * count is 0 but some node was not queried or has not answered, returns HF_FLOWS_UNKNOWN. */
uint64_t hf_count_flows(const struct hf_comparison *c, const char *pool, const char *backend);
/* The same for sticky clients, on the nodes that have answered. */
uint64_t hf_count_clients(const struct hf_comparison *c, const char *pool, const char *backend);

/* Look up a pool by its name, or by a service. Return NULL if there is none. `config` may be
 * NULL. */
const struct hf_config_pool *hf_pool_by_name(const struct hf_config *config, const char *name);
const struct hf_config_pool *hf_pool_of_service(const struct hf_config *config,
						const struct hf_config_service *service);
/* Returns what the running pool of this name becomes in the next configuration, where it may be
 * renamed. Returns NULL if the pool is removed. */
const struct hf_config_pool *hf_next_pool(const struct hf_comparison *c, const char *name);

#endif
