/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages about configuration changes and overrides, for the log and for `lbctl status`. */
#ifndef HF_LBNODE_CONFIG_MESSAGES_H
#define HF_LBNODE_CONFIG_MESSAGES_H

#include "lbnode/config/core/rollout.h"
#include "lbnode/config/restore.h"
#include "lbnode/health/core/health.h"

/* The last operator's decision (a configuration change or an override) that was superseded by one
 * made without knowledge of it, as during a partition. Zero-initialize before use. */
struct hf_lost_decision {
	char text[512], remedy[256];
	struct hf_ms report_until; /* `lbctl status` shows it until this time */
	uint64_t override_count;   /* number of lost overrides reported so far */
};

/* Logs an event of the rollout. Also fills in `lost` if the event is about a lost decision. */
void hf_messages_log_event(enum hf_rollout_event event, const struct hf_rollout *rollout,
			   struct hf_lost_decision *lost);
/* Logs why the configuration file was restored. The restored text is the goal of `rollout`, or the
 * previous configuration if `rollout` is NULL. */
void hf_messages_log_restore(const struct hf_rollout *rollout, const char *author,
			     const char *reason);

#define HF_WARNING_SIZE 1024
/* Logs, and writes to `warning`, what an operator must know about the configuration file after a
 * change. Writes "" if there is nothing. */
void hf_messages_warn_of_file(const char *config_path, const struct hf_restored *restored,
			      char warning[HF_WARNING_SIZE]);

/* Reports the last override that lost against a conflicting one, unless it was reported already. */
void hf_messages_check_overrides(const struct hf_override_conflict *last,
				 struct hf_lost_decision *lost);

#endif
