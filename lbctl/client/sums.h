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
	const Holdfast__ServiceState *first; /* the state on the first node */
	struct hf_traffic_sum first_sample, second_sample;
	uint64_t answered, silent;	 /* recent connections (proto/control.proto) */
	uint64_t silent_ms;		 /* the maximum over all nodes */
	bool has_answered;		 /* a backend has answered through some node */
	bool probe_passed, probe_failed; /* true if so on any node (ServiceState.backend_probe) */
};

struct hf_service_sum *hf_sum_services(const struct hf_cluster *cluster, uint32_t *count);

/* Writes the service's ports to `text`, of HF_PORTS_TEXT bytes. Returns `text`. */
const char *hf_service_ports(const Holdfast__ServiceState *service, char *text);
#define HF_PORTS(service) hf_service_ports(service, (char[HF_PORTS_TEXT]){ "" })

struct hf_backend_sum {
	const Holdfast__BackendState *first;
	uint64_t pins, flows, packets;		  /* `flows` counts new flows */
	uint64_t unanswered, begun, answered;	  /* recent connections (proto/control.proto) */
	uint64_t failed_checks;			  /* since the last success */
	uint32_t unanswered_nodes;		  /* nodes with unanswered connections */
	const struct hf_node *unanswered_example; /* one node with unanswered connections */
	uint32_t mute_nodes;		    /* nodes whose clients get no answer from the backend */
	const struct hf_node *mute_example; /* one of the `mute_nodes` */
	/* The state on the node that best explains why the backend fails, or else on the first
	 * node. */
	const Holdfast__BackendState *best_explanation;
	/* The state on a node where the backend has a penalty, or NULL. */
	const Holdfast__BackendState *penalised;
	/* The state on a node that has the backend's connection list, or NULL. */
	const Holdfast__BackendState *with_conn_list;
	/* Why its flows are pinned, from the first node that pins them; NULL: none does. */
	const char *pin_reason;
	char *dissents;	     /* nodes whose checks disagree with the verdict, as text; NULL: none */
	uint32_t position;   /* position in the order of discovery */
	uint32_t node_count; /* number of nodes that have the backend in its pool */
	char *node_names;    /* names of the first few nodes that have the backend */
	bool weights_differ; /* the nodes disagree about the weight */
	/* Set by hf_sum_backend_rates(). */
	double packets_per_second, flows_per_second;
	uint32_t nodes_with_rates; /* number of nodes that contribute to the rates */
};

struct hf_backend_sum *hf_sum_backends(const struct hf_cluster *cluster, uint32_t *count);
/* Like hf_sum_backends(), but with the backends of all nodes, including removed backends, grouped
 * by pool. */
struct hf_backend_sum *hf_sum_all_backends(const struct hf_cluster *cluster, uint32_t *count);
/* Adds the rates of the nodes that have answered twice (hf_gather_second_sample()), including
 * HF_PART_FACTS. */
void hf_sum_backend_rates(const struct hf_cluster *cluster, struct hf_backend_sum *sums,
			  uint32_t count);
void hf_free_backend_sums(struct hf_backend_sum *sums, uint32_t count);
/* Whether only some of the nodes that have answered have the backend in its pool. */
bool hf_backend_is_on_some_nodes(const struct hf_cluster *cluster,
				 const struct hf_backend_sum *sum);

/* Sums for one pool. A pool is included even if only one node has it. */
struct hf_pool_sum {
	const char *name, *state;
	/* Numbers of backends, from the first node, because verdicts hold for all nodes. `serving`
	 * includes backends that are down but get traffic because too few are up. */
	uint32_t usable, serving, total;
	uint32_t removed; /* removed backends that still have flows; not included in `total` */
	uint64_t weight;  /* sum of the backends' weights */
	bool checked;
	uint64_t pins, unanswered, begun, answered; /* sums over all nodes */
	double packets_per_second;		    /* negative: unknown */
};

struct hf_pool_sum *hf_sum_pools(const struct hf_cluster *cluster, uint32_t *count);
/* Returns NULL if there is no such pool. */
const struct hf_pool_sum *hf_find_pool_sum(const struct hf_pool_sum *pools, uint32_t count,
					   const char *name);

#endif
