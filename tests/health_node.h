/* SPDX-License-Identifier: BSD-2-Clause */
/* A node's health checker together with its shared state, connected as lbnode connects them. */
#ifndef TESTS_HEALTH_NODE_H
#define TESTS_HEALTH_NODE_H

#include "lbnode/health/core/health.h"

/* The outputs of both. `on_change` serves both, too. */
struct node_callbacks {
	uint32_t (*start_probe)(void *context, uint32_t target);
	struct hf_probe_progress (*cancel_probe)(void *context, uint32_t target);
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	void (*on_change)(void *context);
};

/* What all nodes know of servers. By default that is nothing. */
extern struct hf_server_view (*observe_server)(void *context,
					       const struct hf_health_target *target);

/* Aborts if out of memory. */
struct hf_health *health_node_new(const struct node_callbacks *callbacks, void *context,
				  uint64_t seed, struct hf_stamp stamp, struct hf_ms now);
/* `health` may be NULL. */
void health_node_delete(struct hf_health *health);

struct hf_shared_state *shared_of(const struct hf_health *health);
const struct hf_kv_store *store_of(const struct hf_health *health);

/* Returns the override that applies to a backend of this name. */
struct hf_override override_of(const struct hf_health *health, const char *pool, const char *name);

/* Returns the cause with this text, as if another node had sent it; NULL for NULL. It is valid
 * until the next call. */
const struct hf_cause *cause_of(const char *text);

/* Passes on syncd's list of nodes, of which this one is `self`. */
void health_node_set_nodes(struct hf_health *health, uint64_t self, const uint64_t *nodes,
			   uint32_t count, struct hf_ms now);

/* Whether nodes keep their running probes waiting. */
extern bool are_probes_delayed;

#endif
