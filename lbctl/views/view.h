/* SPDX-License-Identifier: BSD-2-Clause */
/* Helpers for commands that print tables: common cells, JSON output, and gathering the cluster's
 * state. */
#ifndef HF_LBCTL_VIEW_H
#define HF_LBCTL_VIEW_H

#include <jansson.h>

#include "lbctl/client/cluster.h"
#include "lbctl/client/merged_events.h"
#include "lbctl/command.h"
#include "lbctl/views/table.h"

/* Constructors of table cells. */
struct hf_cell hf_cell_plain(const char *text);
struct hf_cell hf_cell_number(double number); /* "12.3k" */
struct hf_cell hf_cell_count(uint64_t count); /* "12345" */
/* A sum over nodes. It is prefixed with ">=" if `is_complete` is false, which means that a live
 * node has not answered. */
struct hf_cell hf_cell_sum(double sum, bool is_complete);
/* Like hf_cell_sum(), but with all digits. */
struct hf_cell hf_cell_exact_sum(uint64_t sum, bool is_complete);
struct hf_cell hf_cell_duration(int64_t ms); /* negative: never */
struct hf_cell hf_cell_state(const char *state);
/* The first 8 hex digits, which are enough to compare digests. */
struct hf_cell hf_cell_digest(uint64_t digest);
/* "3/4", in red if `part` is less than `all`. */
struct hf_cell hf_cell_fraction(uint64_t part, uint64_t all);
/* The node's name, with "*" if it is the local node. */
struct hf_cell hf_cell_node(const struct hf_node *node);
/* Returns why the node's program did not answer. */
const char *hf_node_error_text(const struct hf_node *node, Holdfast__Program program);

#define HF_CLOCK_TEXT 32
/* Writes a time in ms since 1970 as the local date and time, and returns `text`. */
const char *hf_clock_text(int64_t ms, char text[HF_CLOCK_TEXT]);
#define HF_CLOCK(ms) hf_clock_text(ms, (char[HF_CLOCK_TEXT]){ "" })

/* Prints problems that one of the node's programs has reported. */
void hf_show_daemon_problems(const struct hf_node *node, char *const *problems, size_t count);

/* Prints the value to context->out, and frees it. */
void hf_print_json(const struct hf_context *context, json_t *json);
/* Like hf_print_json(), but on one line, for streams. */
void hf_print_json_line(const struct hf_context *context, json_t *json);

/* Log a warning and return false if the other nodes are unknown, or if `node` can't be queried. */
bool hf_view_check_members(const struct hf_cluster *cluster);
bool hf_view_check_node(const struct hf_node *node);

/* Like hf_gather(), but also logs who did not answer. Sets *status to HF_EXIT_OK if all have
 * answered and report no problems, to HF_EXIT_UNKNOWN if none has answered, and otherwise to
 * HF_EXIT_DEGRADED. The caller frees the result. */
struct hf_cluster *hf_view_gather(const struct hf_context *context, unsigned int parts,
				  int *status);
/* Like hf_view_gather(), but keeps only what --pool, --backend and --state select. With --json,
 * prints the result and returns NULL. */
struct hf_cluster *hf_view_gather_or_print(const struct hf_context *context, unsigned int parts,
					   int *status);

/* For the status page (totals.c): prints sums over all nodes as JSON. Returns an exit status. */
int hf_totals_print(const struct hf_context *context);
/* For the status page: prints each node's rates of the last ten minutes as JSON. Returns an exit
 * status. */
int hf_rate_history_print(const struct hf_context *context);

/* Remembers how far each daemon's log has been read. Must be zeroed before use. */
struct hf_event_feed {
	struct hf_log_sources sources;
	struct hf_merged_events changes; /* the last ones that were printed */
	uint32_t polls;
	int64_t since_ms; /* earlier messages are omitted; in ms since 1970 */
};

/* Prints the messages since the last call, sorted by time, but only the last `max_count`. */
void hf_event_feed_print(struct hf_event_feed *feed, const struct hf_context *context,
			 uint32_t max_count);
void hf_event_feed_free(struct hf_event_feed *feed);

#endif
