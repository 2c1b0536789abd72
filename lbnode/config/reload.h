/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reloads the configuration and the cluster's keys from their files. If anything is wrong with
 * them, nothing changes. Only one reload runs at a time (changes.h queues them). It also waits
 * while the plan worker computes Maglev tables for another change of the plan (the pools' backends
 * and weights).
 *
 * This module also polls the watched files, which the configuration names. These are service files,
 * which add services and pools, and client lists, which hold address prefixes of clients. When one
 * changes, the steps of a reload run again, but with the active configuration text and keys.
 * Operators don't see that as a reload.
 */
#ifndef HF_LBNODE_RELOAD_H
#define HF_LBNODE_RELOAD_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "lbnode/config/node_addresses.h"
#include "lib/base/time.h"
#include "lib/config/summary.h"
#include "lib/config/text_digest.h"

struct hf_config;

struct hf_reload_deps {
	struct hf_lbnode *lbnode; /* a reload replaces its configuration and keys */
	struct hf_planner *planner;
	struct hf_plan_worker *plan_worker;
	struct hf_forwarding *forwarding;
	struct hf_shared_state *shared;
	struct hf_own_backend *own_backend;
	const struct hf_sync_status *sync;
	/* Called when a new configuration and its plan are active. */
	void (*on_configured)(void *context);
	void *context;
};

struct hf_reload {
	struct hf_reload_deps deps;
	bool is_reloading;
	/* Number of the last log line before the reload; later errors belong to it. */
	uint64_t log_mark;
	/* The reload in progress: its file, the new configuration, and the digests of its text. */
	const char *path;
	const struct hf_config *next;
	struct hf_text_digest next_digest;
	uint64_t next_settings;
	/* The last reload: */
	char error[512];	 /* why it was refused; "": it succeeded, or there was none */
	struct hf_ms applied_at; /* when the active configuration was applied */
	struct hf_text_digest active_digest; /* digests of the active configuration's text */
	/* Digest of its shared sections without `vip_ranges`, in which nodes may differ. */
	uint64_t active_settings;
	/* How the active configuration differs from the previous one. */
	char summary[HF_SUMMARY_SIZE];
	/* Called when the reload ends. */
	void (*on_done)(void *context, const char *error);
	void *context;
	/* Polling the watched files, and loading them in a worker thread (`work`): */
	uv_timer_t timer;
	uv_work_t work;
	int work_err;
	struct hf_node_addresses node_addresses; /* forbidden as VIPs; constant while `work` runs */
	/* Snapshot of the installed Maglev tables, which limit how many pools service files can
	 * add. */
	struct hf_held_tables *tables_in_use;
	/* Digest of the installed tables at the time of that snapshot. */
	uint64_t tables_digest;
	bool has_drained[HF_CONFIG_SERVICES_MAX]; /* as in struct hf_watched_files */
	bool is_loading_files; /* set from the start of `work` until its result is active */
	struct hf_ms addresses_checked_at; /* when `node_addresses` was last updated */
	bool is_reload_pending; /* a reload is requested, but waits for the plan worker */
	/* Digest of the watched files' inodes, sizes and times, from before they were last read.
	 * Set it to 0 to make the next poll read them again. */
	uint64_t file_stats_digest;
	struct hf_ms files_loaded_at; /* when loading them last ended */
};

/* Adds the contents of the watched files to the first configuration. Returns 0 or -ENOMEM. */
int hf_reload_load_files_at_start(struct hf_reload *reload, const struct hf_lbnode *lbnode);

void hf_reload_init(struct hf_reload *reload, const struct hf_reload_deps *deps);
void hf_reload_close(struct hf_reload *reload);
/* Starts and stops polling the watched files. */
int hf_reload_start(struct hf_reload *reload);
void hf_reload_stop(struct hf_reload *reload);

/* Starts a reload, now or soon. on_done() gets the reason why the reload was refused, or "" on
 * success. It is never called from within this function. `path` must stay valid until that call. */
void hf_reload_schedule(struct hf_reload *reload, const char *path,
			void (*on_done)(void *context, const char *error), void *context);

/* Returns whether a reload would accept this configuration and the keys that it names. If not, logs
 * why. */
bool hf_reload_validate(const struct hf_reload *reload, const struct hf_config *next);

/* Returns whether all client lists of the configuration are loaded. If not, logs why. */
bool hf_reload_has_client_lists(const struct hf_config *config);

#endif
