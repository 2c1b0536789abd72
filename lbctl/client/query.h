/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends queries to daemons: to local daemons through their sockets, and to those of other nodes
 * through the local syncd. Queries run in parallel, with one timeout for all.
 */
#ifndef HF_LBCTL_CLIENT_QUERY_H
#define HF_LBCTL_CLIENT_QUERY_H

#include "lbctl/client/cluster.h"

#define HF_QUERY_MAX_SIZE 4096

/* One request to one daemon, with its answer or error. */
struct hf_daemon_query {
	bool local;
	uint64_t node_id;	    /* ID of the node, if not local */
	const struct hf_node *node; /* the node, if known, for error messages */
	Holdfast__Program program;
	uint8_t message[HF_QUERY_MAX_SIZE]; /* the packed request */
	size_t length;			    /* length of `message`; 0: the request did not fit */
	/* A FromSync, FromNode or FromBgp, freed by hf_query_free_answers(). If NULL, see
	 * `error`. */
	ProtobufCMessage *answer;
	char error[HF_QUERY_ERROR_SIZE];
	enum hf_query_failure failure;
	/* Private to hf_query_run(): */
	struct hf_query_batch *batch;
	struct hf_client *client; /* connection to a local daemon */
	bool done;
};

/* Sends the queries and waits up to `timeout_ms` for the answers. More than 200 queries are sent in
 * several batches, each of which can last that long. */
void hf_query_run(const char *instance, struct hf_daemon_query *queries, uint32_t count,
		  uint32_t timeout_ms);
void hf_query_free_answers(struct hf_daemon_query *queries, uint32_t count);

/* Set the target program and the request of a query. `name` is the field of ToSync, ToNode or ToBgp
 * that holds the body. */
void hf_query_set_request(struct hf_daemon_query *query, Holdfast__Program program,
			  const char *name, const ProtobufCMessage *body);
void hf_query_set_lbnode_request(struct hf_daemon_query *query, const char *name,
				 const ProtobufCMessage *body);
/* Returns the answer's body if it is in the field called `name`, or else NULL. */
void *hf_answer_body(const struct hf_daemon_query *query, const char *name);

#endif
