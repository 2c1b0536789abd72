/* SPDX-License-Identifier: BSD-2-Clause */
/* The busiest clients. clients_scope.c resolves names, clients.c asks the nodes, and clients_view.c
 * prints the result. */
#ifndef HF_LBCTL_CLIENTS_H
#define HF_LBCTL_CLIENTS_H

#include <jansson.h>

#include "lbctl/client/client_sums.h"
#include "lbctl/command.h"
#include "lbctl/views/subject.h"

/* Whose clients are counted. A packet must match all three. Points into the cluster. */
struct hf_clients_scope {
	const char *pool; /* NULL: any */
	struct hf_subject *services, *backends;
	uint32_t service_count, backend_count; /* 0: any */
};

/* Resolves --pool, --service and --backend. Returns an exit status, and logs an error. Free the
 * scope even if that fails. */
int hf_clients_scope_resolve(struct hf_clients_scope *scope, const struct hf_context *context,
			     const struct hf_cluster *cluster);
void hf_clients_scope_free(struct hf_clients_scope *scope);

/* Packs the first question of a session. Returns false, with an error logged, if the scope is too
 * large for it. */
struct hf_daemon_query;
bool hf_clients_scope_pack(const struct hf_clients_scope *scope, uint64_t session,
			   struct hf_daemon_query *query);

struct hf_clients_result {
	const struct hf_cluster *cluster;
	const struct hf_clients_scope *scope;
	char (*errors)[HF_QUERY_ERROR_SIZE]; /* for each node: why it has not counted, or "" */
	bool is_complete;		     /* all nodes have counted */
	enum hf_measure measure;	     /* by which the clients are sorted */
	struct hf_client_sums sums;
};

/* The word for --sort, and the name in JSON. */
const char *hf_measure_name(enum hf_measure measure);

void hf_clients_print(const struct hf_clients_result *result);
/* Returns a new object. */
json_t *hf_json_of_clients(const struct hf_clients_result *result);

#endif
