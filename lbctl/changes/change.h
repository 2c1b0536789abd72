/* SPDX-License-Identifier: BSD-2-Clause */
/* Helpers for commands that change state: they send a request to a daemon, and print the result. */
#ifndef HF_LBCTL_CHANGE_H
#define HF_LBCTL_CHANGE_H

#include <signal.h>

#include "lbctl/command.h"
#include "lbctl/client/gather.h"
#include "lib/cluster/change_id.h"

/* Sends a request to one daemon. Returns NULL if the daemon has carried it out, or else an error.
 * The text belongs to the query, which the caller frees with hf_query_free_answers(). */
const char *hf_change_request(const struct hf_context *context, struct hf_daemon_query *query);

/* Returns the error of a query that has already run, or NULL if it succeeded. */
const char *hf_change_error(struct hf_daemon_query *query);

/* Makes the query request the progress of a node's drain. The answer is a NodeState. */
void hf_query_set_drain_state_request(struct hf_daemon_query *query);

#define HF_NO_SUCH_NODE "there is no such node; `lbctl nodes` lists them"

/* Prints the result of a change: a line, or with --json an object on a line. If the change failed,
 * also logs an error. */
__attribute__((format(printf, 4, 5))) void hf_change_report(const struct hf_context *context,
							    bool done, const char *subject,
							    const char *format, ...);
/* Reports a node that is skipped on purpose, as a warning and not as an error. */
void hf_change_report_skipped(const struct hf_context *c, const char *node, const char *reason);

/* Sends a request to one program of the node, if the node can be queried. `name` is the request's
 * protobuf field that holds `body`. On success, prints the program's remark, or else
 * `success_text`, and returns true. On failure, prints the error. */
bool hf_change_on_node(const struct hf_context *context, const struct hf_node *node,
		       Holdfast__Program program, const char *name, const ProtobufCMessage *body,
		       const char *success_text);

/* Returns whether the node can be queried. If not, prints an error. */
bool hf_change_require_node(const struct hf_context *context, const struct hf_node *node);

/* For changes that absent nodes take when they return. The first returns whether the node's lbnode
 * has not answered while another has, and then prints its line for --json. The second warns of all
 * such nodes, and returns whether there are any. `all` must have HF_PART_FACTS. */
bool hf_change_skip_absent(const struct hf_context *context, const struct hf_cluster *all,
			   const struct hf_node *node);
bool hf_change_warn_of_absent(const struct hf_cluster *all, const char *consequence);

/* Returns false, and prints an error, if the command is meant for all nodes but the local syncd has
 * not supplied the list of members. */
bool hf_change_require_members(const struct hf_context *context, const struct hf_cluster *cluster);

/* Returns false, and prints an error for each, if nodes run a release before the one that the
 * command needs on all of them. `cluster` must have HF_PART_FACTS. */
bool hf_change_require_release(const struct hf_context *context, const struct hf_cluster *cluster,
			       const char *release);

/* Gathers HF_PART_FACTS and `parts` from all nodes, or from the node selected by --node or --here,
 * and calls change(). Returns the exit status. */
int hf_change_run(const struct hf_context *context, unsigned int parts,
		  bool (*change)(const struct hf_context *context, const struct hf_cluster *all));

/* Returns the greatest ID of a configuration revision that any of these nodes knows
 * (lib/cluster/change_id.h). */
uint64_t hf_change_find_latest(const struct hf_cluster *all);
/* Both return the ID for a new configuration revision. hf_change_make_id() returns 0 with --node or
 * --here, where the node chooses the ID. */
uint64_t hf_change_id_after(uint64_t latest);
uint64_t hf_change_make_id(const struct hf_context *context, const struct hf_cluster *all);

/* Keeps signals from ending lbctl before it can undo a change. Returns the previous mask. */
sigset_t hf_change_block_signals(void);

/* Prints the warnings in the answer of one of the node's daemons. `answer` may be NULL. */
void hf_change_print_warnings(const struct hf_node *node, const Holdfast__Done *answer);

/* The part of a configuration file that `lbctl apply` sends to the nodes: the sections that all
 * nodes share. */
struct hf_applied {
	char *text;
	size_t length;
	uint8_t hash[32];
	bool is_fetched;    /* lbnode has requested these sections, to catch up with the cluster */
	bool is_summarized; /* the caller prints a summary, so only errors are printed before it */
};

/* Uploads the configuration sections in context->applied to the node's lbnode, which holds them for
 * a later dry run and reload. Prints only errors. Returns true on success. */
bool hf_apply_send(const struct hf_context *context, const struct hf_node *node);
/* Whether the sections to apply differ from the shared sections that the node was running when it
 * was queried (HF_PART_CONFIG_TEXT). */
bool hf_apply_differs(const struct hf_applied *applied, const struct hf_node *node);

/* Drains the node, or puts it back in service if `drain` is false. Prints the result, and returns
 * the exit status. */
int hf_drain_node(const struct hf_context *context, const char *name, bool drain);
/* Warns if another BIRD protocol still announces a VIP of the drained node. Such a route may be a
 * harmless last resort, so it does not fail the drain. If routers use it, the node keeps getting
 * packets, and that does fail the drain. */
void hf_warn_of_other_route(const struct hf_context *context, const char *node);

/* Like hf_drain_node(). `name` is "POOL/BACKEND", or "BACKEND" for all pools that have it. */
int hf_drain_backend(const struct hf_context *context, const char *name, bool drain);

/* Drains the local node until it can be stopped for good. Returns false, and prints why, if clients
 * would lose a service or their connections. */
bool hf_drain_before_reset(const struct hf_context *context);

#endif
