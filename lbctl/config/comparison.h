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

struct hf_comparison {
	struct hf_changes *changes;
	const struct hf_cluster *cluster; /* flows are counted on all nodes of this cluster */
	const struct hf_node *node;
	/* The running and the next configuration, both with the local service files loaded. `old`
	 * is NULL, and `edit` is empty, if the node does not send its configuration, or this
	 * version can't load it. */
	const struct hf_config *old, *next;
	struct hf_config_edit edit;
};

/* The backends that the node has in one pool now, without removed ones. */
struct hf_running_pool {
	const char *name;
	/* The pool in the running configuration; NULL: that is unknown, or the pool is new. */
	const struct hf_config_pool *config;
	const Holdfast__BackendState **list;
	uint32_t count;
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

/* Look up a pool by its name, or by a service. Return NULL if there is none. `config` may be
 * NULL. */
const struct hf_config_pool *hf_pool_by_name(const struct hf_config *config, const char *name);
const struct hf_config_pool *hf_pool_of_service(const struct hf_config *config,
						const struct hf_config_service *service);
/* Returns what the running pool of this name becomes in the next configuration, where it may be
 * renamed. Returns NULL if the pool is removed. */
const struct hf_config_pool *hf_next_pool(const struct hf_comparison *c, const char *name);

/* Return a running pool, found by its current name or by its successor in the next configuration.
 * The caller frees `list`. Defined in running_pool.c. */
struct hf_running_pool hf_running_pool_by_name(const struct hf_comparison *c, const char *name);
struct hf_running_pool hf_running_pool_for_next(const struct hf_comparison *c,
						const struct hf_config_pool *next);

/* Returns the index in now->list of the running backend that corresponds to `backend` of the next
 * configuration, by address or else by name. Returns now->count if the backend is new. */
uint32_t hf_running_pool_find(const struct hf_running_pool *now, const struct hf_config_pool *next,
			      const struct hf_config_backend *backend);
/* Returns the backend in the next configuration's pool that corresponds to the running backend
 * `member`, or NULL if it lists none. */
const struct hf_config_backend *hf_running_pool_successor(const struct hf_running_pool *now,
							  const struct hf_config_pool *next,
							  const Holdfast__BackendState *member);
/* Whether the running backend `member` came from discovery (DNS or a file), and stays because the
 * pool `next` has the same discovery source. */
bool hf_running_pool_rediscovers(const struct hf_running_pool *now,
				 const struct hf_config_pool *next,
				 const Holdfast__BackendState *member);
/* Whether the pool `next` has a new or changed discovery source (DNS or a file), so that its
 * backends can't be predicted. */
bool hf_running_pool_gets_source(const struct hf_running_pool *now,
				 const struct hf_config_pool *next);
/* Predicts the state that a backend of the pool `next` would have after the reload: UP, DOWN,
 * DRAINED or DISABLED. A new backend is assumed to be up. */
enum hf_usable_state hf_running_pool_predict(const struct hf_running_pool *now,
					     const struct hf_config_pool *next,
					     const struct hf_config_backend *backend);

/* diff_services.c: writes a service without its pool, such as "203.0.113.10 port 80 tcp". */
#define HF_SERVICE_TEXT 96
char *hf_service_text(const struct hf_config_service *service, char text[HF_SERVICE_TEXT]);

/* Parses the node's configuration text into keys and values, without defaults. Returns false on
 * failure. The caller frees the values in any case. Defined in diff_values.c. */
bool hf_node_written(const struct hf_node *node, struct hf_config_values *values);

/* Each function reports the changes of one subject, and is in the file diff_SUBJECT.c. The last
 * four need the running configuration, c->old. */
void hf_diff_services(const struct hf_comparison *c);
void hf_diff_pools(const struct hf_comparison *c);
void hf_diff_values(const struct hf_comparison *c);
void hf_diff_checks(const struct hf_comparison *c);
void hf_diff_vips(const struct hf_comparison *c);
void hf_diff_overrides(const struct hf_comparison *c);
void hf_diff_active(const struct hf_comparison *c);

#endif
