/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the logs of daemons, and remembers how far each has been read. */
#ifndef HF_LBCTL_CLIENT_LOGS_H
#define HF_LBCTL_CLIENT_LOGS_H

#include <jansson.h>

#include "lbctl/client/cluster.h"

struct hf_log_source {
	struct hf_node node; /* only its name, ID and `local` are set */
	Holdfast__Program program;
	uint64_t last_read;   /* number of the last entry that was read */
	uint64_t started_ms;  /* the daemon's start time; a restart resets the entry numbers */
	bool has_more;	      /* the daemon has unread entries */
	bool is_error_logged; /* the daemon did not answer, and that has been logged */
};

/* Must be zeroed before use. The caller frees `list`. */
struct hf_log_sources {
	struct hf_log_source *list;
	uint32_t count;
};

struct hf_event {
	Holdfast__LogEntry *entry; /* owned by this struct */
	char node[HF_NAME_SIZE];
	Holdfast__Program program;
};

struct hf_events {
	struct hf_event *list; /* sorted by time */
	uint32_t count;
	bool is_partial; /* a queried daemon has not answered */
};

/* Adds the node's daemons as sources, unless the node can't be queried or was already added. */
void hf_logs_add_node(struct hf_log_sources *sources, const struct hf_node *node);
/* Returns the entries since the last call. The caller frees them with hf_events_free(). */
struct hf_events hf_logs_read(const char *instance, struct hf_log_sources *sources);
/* Reads the logs once, of all daemons in the cluster that have not already failed to answer. The
 * caller frees the result with hf_events_free(). */
struct hf_events hf_logs_of_cluster(const char *instance, const struct hf_cluster *cluster);
void hf_events_free(struct hf_events *events);

json_t *hf_json_of_event(const struct hf_event *event);

#endif
