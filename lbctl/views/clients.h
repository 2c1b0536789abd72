/* SPDX-License-Identifier: BSD-2-Clause */
/* lbctl clients, which shows the busiest clients. clients_scope.c resolves names, clients.c queries
 * the nodes, and clients_view.c prints the result. */
#ifndef HF_LBCTL_CLIENTS_H
#define HF_LBCTL_CLIENTS_H

#include <jansson.h>

#include "lbctl/client/client_sums.h"
#include "lbctl/command.h"
#include "lbctl/views/subject.h"

/* Selects the packets to count. A packet must match the pool, the services and the backends. Points
 * into the cluster. */
struct hf_clients_scope {
	const char *pool; /* NULL: any */
	struct hf_subject *services, *backends;
	uint32_t service_count, backend_count; /* 0: any service, or any backend */
};

/* Resolves --pool, --service and --backend. Returns an exit status, and logs any error. Free the
 * scope even on failure. */
int hf_clients_scope_resolve(struct hf_clients_scope *scope, const struct hf_context *context,
			     const struct hf_cluster *cluster);
void hf_clients_scope_free(struct hf_clients_scope *scope);

/* Builds the request that makes a node start counting the clients in `scope`. Returns false, and
 * logs an error, if the scope is too large for one request. */
struct hf_daemon_query;
bool hf_clients_scope_pack(const struct hf_clients_scope *scope, uint64_t session,
			   struct hf_daemon_query *query);

struct hf_clients_result {
	const struct hf_cluster *cluster;
	const struct hf_clients_scope *scope;
	char (*errors)[HF_QUERY_ERROR_SIZE]; /* for each node: why it has not counted, or "" */
	bool is_complete;		     /* all nodes have counted */
	enum hf_measure measure;	     /* the sort key */
	struct hf_client_sums sums;
};

/* Returns the measure's name, as used by --sort and in JSON. */
const char *hf_measure_name(enum hf_measure measure);

void hf_clients_print(const struct hf_clients_result *result);
/* Returns a new object. */
json_t *hf_json_of_clients(const struct hf_clients_result *result);

#endif
