/* SPDX-License-Identifier: BSD-2-Clause */
/* Messages for the log and for `lbctl status`, about configuration changes and about overrides
 * (drains and weights that an operator has set with lbctl). The rollout is the state machine of
 * configuration changes (core/rollout.h). */
#ifndef HF_LBNODE_CONFIG_MESSAGES_H
#define HF_LBNODE_CONFIG_MESSAGES_H

#include "lbnode/config/core/rollout.h"
#include "lbnode/config/restore.h"
#include "lbnode/health/core/health.h"

/* A lost decision is an operator's configuration change or override that was dropped in favour of a
 * conflicting one. That happens if the two were made on nodes that could not reach each other. This
 * struct describes the last one. Zero-initialize before use. */
struct hf_lost_decision {
	/* What has happened, and the lbctl command that shows more. */
	char text[512], remedy[256];
	struct hf_ms report_until; /* `lbctl status` shows it until this time */
	uint64_t override_count;   /* number of lost overrides reported so far */
};

/* Logs an event of the rollout. Also fills in `lost` if the event is about a lost decision. */
void hf_messages_log_event(enum hf_rollout_event event, const struct hf_rollout *rollout,
			   struct hf_lost_decision *lost);
/* Logs who has loaded a configuration, and `summary` of what has changed. */
void hf_messages_log_reload(const struct hf_reload_request *request, const char *summary);
/* Logs why lbnode has rewritten the configuration file with a stored text. That text is the one
 * that `rollout` says this node should run. If `rollout` is NULL, it is simply the previous
 * text. */
void hf_messages_log_restore(const struct hf_rollout *rollout, const char *author,
			     const char *reason);

#define HF_WARNING_SIZE 1024
/* Warns if a change has replaced a file with edits that were never loaded, or could not replace a
 * read-only file. Logs the warning, and writes it to `warning`; "" if there is none. */
void hf_messages_warn_of_file_effects(const char *config_path,
				      const struct hf_restore_effects *effects,
				      char warning[HF_WARNING_SIZE]);

/* Logs `last`, the latest conflict between two overrides, and stores it in `lost`. Does nothing if
 * that conflict was reported already. */
void hf_messages_report_lost_override(const struct hf_override_conflict *last,
				      struct hf_lost_decision *lost);

#endif
