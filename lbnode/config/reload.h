/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reloads the configuration and the keys from their files. If anything is wrong with them, nothing
 * changes.
 *
 * changes.h asks for one reload at a time. If a new plan is being made, it begins when that is
 * over.
 *
 * A change of a service file, or of a file of clients, takes the same steps, but with the text and
 * the keys in force. It is no reload for operators.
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
	struct hf_lbnode *lbnode; /* whose configuration and keys it replaces */
	struct hf_planner *planner;
	struct hf_plan_worker *plan_worker;
	struct hf_forwarding *forwarding;
	struct hf_health *health;
	struct hf_own_backend *own_backend;
	const struct hf_sync_status *sync;
	/* Another configuration is in force, and so is its plan. */
	void (*on_configured)(void *context);
	void *context;
};

struct hf_reload {
	struct hf_reload_deps deps;
	bool is_reloading;
	uint64_t log_mark; /* the last line before it */
	/* While it is on: */
	const char *path;
	const struct hf_config *next;
	struct hf_text_digest next_digest;
	struct hf_plan *plan; /* whose choices are being made in advance */
	/* Of the last one: */
	char error[512];	       /* why it was refused; "": it was not, or there was none */
	struct hf_ms applied_at;       /* when a configuration was put in force */
	struct hf_text_digest digest;  /* of that one */
	char summary[HF_SUMMARY_SIZE]; /* how it differs from the one before it */
	/* Called at its end. */
	void (*on_done)(void *context, const char *error);
	void *context;
	/* Service files: */
	uv_timer_t timer;
	uv_work_t work;
	int work_err;
	struct hf_node_addresses node_addresses; /* not changed during that work */
	struct hf_held_tables *tables_in_use;	 /* for that work */
	uint64_t tables_digest;
	bool is_loading_files;		   /* from that work until its result is in force */
	struct hf_ms addresses_checked_at; /* when `nodes` was last updated */
	bool is_pending;		   /* a reload waits for another change */
	uint64_t files_digest; /* a digest of their times and sizes, before they were last read */
	struct hf_ms files_loaded_at; /* when they were last put in force */
};

/* Adds the followed files to the first configuration. Returns 0 or -ENOMEM. */
int hf_reload_load_files_at_start(struct hf_reload *reload, const struct hf_lbnode *lbnode);

void hf_reload_init(struct hf_reload *reload, const struct hf_reload_deps *deps);
void hf_reload_close(struct hf_reload *reload);
/* Between these two, it follows the service files. */
int hf_reload_start(struct hf_reload *reload);
void hf_reload_stop(struct hf_reload *reload);

/* Begins a reload, now or soon. ended() gets why it was refused, or ""; but never within this call.
 * `path` must stay valid until then. */
void hf_reload_schedule(struct hf_reload *reload, const char *path,
			void (*on_done)(void *context, const char *error), void *context);

/* Returns whether this configuration, and the keys that it names, could be taken. If not, it logs
 * why. */
bool hf_reload_validate(const struct hf_reload *reload, const struct hf_config *next);

/* Returns whether the configuration has learned all its files of clients. If not, it logs why. */
bool hf_reload_has_client_lists(const struct hf_config *config);

#endif
