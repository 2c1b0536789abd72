/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sums over all nodes for each service, backend and pool. Services and backends are those of the
 * first node that has answered, in its order, unless a function says otherwise. The caller frees
 * the lists.
 */
#ifndef HF_LBCTL_CLIENT_SUMS_H
#define HF_LBCTL_CLIENT_SUMS_H

#include "lbctl/client/cluster.h"
#include "lib/net/protocol.h"

struct hf_traffic_sum {
	uint64_t flows, packets, bytes; /* `flows` counts new flows */
};

struct hf_service_sum {
	/* The service's state on the first node that has answered. */
	const Holdfast__ServiceState *first;
	struct hf_traffic_sum first_sample, second_sample;
	/* Recent connections that backends have answered, and have not (proto/control.proto). */
	uint64_t answered, silent;
	/* Time since the first of the `silent` connections; the maximum over all nodes. */
	uint64_t silent_ms;
	bool has_answered; /* a backend has answered through some node */
	/* A probe of the backends has passed, or failed, on at least one node. */
	bool probe_passed, probe_failed;
	/* The longest time for which a node has denied all clients, and the shortest time since a
	 * node has served one. */
	uint64_t lockout_ms, unserved_ms;
	bool is_lockout_sudden;
};

struct hf_service_sum *hf_sum_services(const struct hf_cluster *cluster, uint32_t *count);

/* Writes the service's ports to `text`, of HF_PORTS_TEXT bytes. Returns `text`. */
const char *hf_service_ports(const Holdfast__ServiceState *service, char *text);
#define HF_PORTS(service) hf_service_ports(service, (char[HF_PORTS_TEXT]){ "" })

struct hf_backend_sum {
	const Holdfast__BackendState *first;
	uint64_t pins, flows, packets; /* `flows` counts new flows */
	/* Recent connections, as counted in BackendState (proto/control.proto). */
	uint64_t unanswered, begun, answered;
	uint64_t failed_checks;	   /* health checks that have failed since the last success */
	uint32_t unanswered_nodes; /* nodes with unanswered connections */
	const struct hf_node *unanswered_example; /* one node with unanswered connections */
	uint32_t mute_nodes;		    /* nodes whose clients get no answer from the backend */
	const struct hf_node *mute_example; /* one of the `mute_nodes` */
	/* The backend's state on the node that best explains why it fails, or else on the first
	 * node. */
	const Holdfast__BackendState *best_explanation;
	/* The backend's state on a node where it has a penalty (for failing real clients), or
	 * NULL. */
	const Holdfast__BackendState *penalised;
	/* The backend's state on a node that has the list of its open connections, or NULL. */
	const Holdfast__BackendState *with_conn_list;
	/* Why the backend's flows get entries in the flow table (pins), according to the first node
	 * that gives a reason; NULL: none does. */
	const char *pin_reason;
	/* Text that names the nodes whose own health checks disagree with the cluster's verdict;
	 * NULL: none. */
	char *dissents;
	/* Sort key: order in which the backends first appear in the nodes' answers. */
	uint32_t position;
	uint32_t node_count; /* number of nodes that have the backend in its pool */
	char *node_names;    /* names of the first few nodes that have the backend */
	bool weights_differ; /* the nodes disagree about the weight */
	/* Rates summed over the nodes; 0 until hf_sum_backend_rates() is called. */
	double packets_per_second, flows_per_second;
	uint32_t nodes_with_rates; /* number of nodes that contribute to the rates */
};

/* Returns the backend's weight, scaled by its factor if its pool has `balance`. Only the ratios
 * within a pool matter. */
static inline uint64_t hf_scaled_weight(const Holdfast__BackendState *b)
{
	return (uint64_t)b->weight * (b->balance ? b->balance->factor_percent : 100);
}

struct hf_backend_sum *hf_sum_backends(const struct hf_cluster *cluster, uint32_t *count);
/* Like hf_sum_backends(), but with the backends of all nodes, including removed backends, grouped
 * by pool. */
struct hf_backend_sum *hf_sum_all_backends(const struct hf_cluster *cluster, uint32_t *count);
/* Adds each backend's packet and flow rates to its sum. Only nodes count that have answered
 * HF_PART_FACTS and HF_PART_BACKENDS twice (hf_gather_second_sample()). */
void hf_sum_backend_rates(const struct hf_cluster *cluster, struct hf_backend_sum *sums,
			  uint32_t count);
void hf_free_backend_sums(struct hf_backend_sum *sums, uint32_t count);
/* Whether only some of the nodes that have answered have the backend in its pool. */
bool hf_backend_is_on_some_nodes(const struct hf_cluster *cluster,
				 const struct hf_backend_sum *sum);

/* Sums for one pool. A pool is included even if only one node has it. */
struct hf_pool_sum {
	const char *name, *state;
	/* Numbers of backends. They are taken from the first node, because all nodes share the
	 * verdicts on health. `serving` includes backends that are down but get traffic because too
	 * few are up. */
	uint32_t usable, serving, total;
	uint32_t removed; /* removed backends that still have flows; not included in `total` */
	uint64_t weight;  /* sum of hf_scaled_weight() */
	bool checked;
	uint64_t pins, unanswered, begun, answered; /* sums over all nodes */
	double packets_per_second;		    /* negative: unknown */
};

struct hf_pool_sum *hf_sum_pools(const struct hf_cluster *cluster, uint32_t *count);
/* Returns NULL if there is no such pool. */
const struct hf_pool_sum *hf_find_pool_sum(const struct hf_pool_sum *pools, uint32_t count,
					   const char *name);

#endif
