/* SPDX-License-Identifier: BSD-2-Clause */
/* Health's core on four nodes, each with its own configuration. A notice takes 10 ms. */
#ifndef HF_TESTS_HEALTH_CLUSTER_H
#define HF_TESTS_HEALTH_CLUSTER_H

#include "lbnode/health/core/health.h"

#define NODES 4

/* Servers are at 10.0.0.NUMBER. */
enum server_condition {
	HEALTHY,
	REFUSING,
	SHUTTING_DOWN, /* status 503 */
	SILENT,
	FULL,	 /* answers as Redis does beyond `maxclients` */
	LOADING, /* answers "-LOADING", and keeps the connection open */
};
extern enum server_condition servers[16];
extern bool has_flows[16];
extern enum hf_port_state udp_ports[16]; /* as lbhost reports them; closed at the start */
extern uint32_t probes[16];		 /* of each server, so far */
extern bool is_away[NODES];		 /* it runs, but exchanges no notices */
extern bool is_blocked[NODES];		 /* its probes get no answer */
extern bool has_lbhost[16];
extern bool is_list_operators;
extern enum hf_server_state server_states[NODES][16]; /* as each node knows them */
extern uint32_t lost_server[NODES];		      /* the same for one server only; 0: none */

/* `pools` is YAML: the entries of that list. The first pool gets a service. */
void cluster_start(const char *pools);
int cluster_stop(void **state);
void cluster_run(uint32_t ms);

void node_reload(int node, const char *pools);
/* Reloads one node after the other, except for those that are away. */
void cluster_reload(const char *pools);
/* Sets what the first pool's source reports, as in a member file. "": it is empty. */
void node_list(int node, const char *members);
void cluster_list(const char *members);
/* Until its members change, the node takes the first pool to differ from the others'. */
void node_set_differing(int node);
/* Exchanges all notices with the other nodes. */
void node_return(int node);
/* Starts anew with its stored notices, and returns. */
void node_restart(int node);

struct hf_health *node_health(int node);
struct hf_ms cluster_now(void);
void node_override(int node, const char *target, struct hf_override override);
void node_end_override(int node, const char *target, struct hf_override override);

/* From now on, nodes compare their contacts. `are_ready`: they serve already. */
void cluster_compare_contacts(bool are_ready);
bool node_yields_vips(int node);

/* Returns the backend of the first pool as the node would plan it now. */
const struct hf_backend_status *node_backend(int node, const char *name);
/* On how many nodes the backend gets new flows. */
int count_serving_nodes(const char *name);

#endif
