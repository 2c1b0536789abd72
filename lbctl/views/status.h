/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of the cluster on one screen, for `lbctl status` and `lbctl top`. */
#ifndef HF_LBCTL_STATUS_H
#define HF_LBCTL_STATUS_H

#include <stdio.h>

#include "lbctl/client/logs.h"
#include "lbctl/command.h"
#include "lbctl/problems/problems.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/subject.h"

/* The overall state. It determines the exit status, and appears in JSON by name. */
enum hf_state {
	HF_STATE_FINE,
	HF_STATE_DOUBTFUL,
	HF_STATE_MAINTENANCE,
	HF_STATE_DEGRADED,
	HF_STATE_UNKNOWN
};

const char *hf_state_name(enum hf_state state);

struct hf_status {
	enum hf_state state;
	struct hf_cluster *cluster;
	struct hf_problems problems;
	struct hf_pool_sum *pools;
	uint32_t pool_count;
};

/* Queries all nodes, and finds their problems. Lasts at least 200 ms, because counters are read
 * twice. */
void hf_status_collect(struct hf_status *status, const struct hf_context *context);
/* Like hf_status_collect(), and fetches these parts of the nodes' state, too. */
void hf_status_collect_with(struct hf_status *status, const struct hf_context *context,
			    unsigned int parts);
/* Like hf_status_collect(), but without the pools' rates, which in a large cluster are half of the
 * work. */
void hf_status_collect_problems(struct hf_status *status, const struct hf_context *context);
/* Like hf_status_collect_problems(), but for these subjects only. Other problems are not reliable,
 * and without `needs_problems` not even theirs. */
void hf_status_collect_about(struct hf_status *status, const struct hf_context *context,
			     enum hf_subject_kind kind, const char *name, bool needs_problems);
void hf_status_free(struct hf_status *status);
/* hf_status_is_outage() returns whether a problem makes clients fail. hf_status_outage_ms() returns
 * how long that has lasted (0: unknown). */
bool hf_status_is_outage(const struct hf_status *status);
uint64_t hf_status_outage_ms(const struct hf_status *status);
json_t *hf_json_of_status(const struct hf_status *status);
/* Prints tables (status_view.c). Long lists are summed up, unless `shows_all`. */
void hf_status_show(FILE *out, const struct hf_status *status, bool shows_all);

/* Waits out restarts of daemons: collects the status again as long as all its problems may come
 * from a daemon that exited within the last seconds. Returns at once if a daemon has been stopped
 * for longer, or hangs. */
void hf_status_await_restarts(struct hf_status *status, const struct hf_context *context);

/* Describes a backend, service or node as a JSON object, without the fields that are empty or
 * unknown (docs/reference/commands.md). Includes the last `changes` log messages about it. `now` is
 * in ms since 1970. */
json_t *hf_describe(const struct hf_subject *subject, const struct hf_status *status,
		    const struct hf_events *logs, uint32_t changes, int64_t now);

#endif
