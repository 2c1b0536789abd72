/* SPDX-License-Identifier: BSD-2-Clause */
/* Puts into words what has become of decisions, for the log and for `lbctl status`. */
#ifndef HF_LBNODE_CONFIG_MESSAGES_H
#define HF_LBNODE_CONFIG_MESSAGES_H

#include "lbnode/config/core/rollout.h"
#include "lbnode/config/restore.h"
#include "lbnode/health/core/health.h"

/* The last decision that has given way to one whose author did not know it. All zero at first. */
struct hf_lost_decision {
	char text[512], remedy[256];
	struct hf_ms report_until; /* it is reported */
	uint64_t override_count;   /* how many of those have been reported */
};

void hf_messages_log_event(enum hf_rollout_event event, const struct hf_rollout *rollout,
			   struct hf_lost_decision *lost);
/* Logs why the file was restored. `rollout` has that text as its goal; NULL: it is the previous
 * one. */
void hf_messages_log_restore(const struct hf_rollout *rollout, const char *author,
			     const char *reason);

#define HF_WARNING_SIZE 1024
/* Writes and logs what an operator must know about the file after a change; "" if nothing. */
void hf_messages_warn_of_file(const char *config_path, const struct hf_restored *restored,
			      char warning[HF_WARNING_SIZE]);

/* Reports an override that has lost, if there is a new one. */
void hf_messages_check_overrides(const struct hf_override_conflict *last,
				 struct hf_lost_decision *lost);

#endif
