/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serializes changes of the configuration and of the plan (the pools' backends with their states
 * and weights), and does their slow parts in a worker thread while the event loop continues. The
 * slow parts are reading the configuration, and computing a pool's **choices**: the backend for
 * each slot of its Maglev table.
 */
#ifndef HF_LBNODE_PLAN_WORKER_H
#define HF_LBNODE_PLAN_WORKER_H

#include <stdbool.h>

struct hf_config;
struct hf_config_error;
struct hf_lbnode;
struct hf_plan;
struct hf_pools;
struct hf_plan_worker;

/* Returns NULL if out of memory. */
struct hf_plan_worker *hf_plan_worker_new(const struct hf_lbnode *lbnode, struct hf_pools *pools);
void hf_plan_worker_delete(struct hf_plan_worker *worker);
/* The worker can be used only between these two. */
void hf_plan_worker_start(struct hf_plan_worker *worker);
void hf_plan_worker_stop(struct hf_plan_worker *worker);

/* Returns false if no change is in progress. Otherwise returns true, and calls retry(context) once
 * when that change has ended. */
bool hf_plan_worker_defer_if_busy(struct hf_plan_worker *worker, void (*retry)(void *context),
				  void *context);

/* Mark the start and the end of a change. No other change must begin in between. */
void hf_plan_worker_begin(struct hf_plan_worker *worker);
void hf_plan_worker_end(struct hf_plan_worker *worker);

/* Reads the configuration file in the thread. `path` must stay valid until done() is called. done()
 * gets the configuration, which it must free; or NULL and the error. */
void hf_plan_worker_read_config(struct hf_plan_worker *worker, const char *path,
				void (*done)(void *context, const struct hf_config *config,
					     const struct hf_config_error *error),
				void *context);

/* Computes, in the thread, the choices of those pools of the plan whose installed tables are
 * outdated, and creates empty tables for them. Then calls done(). The plan is borrowed, and must
 * live until then. Apply the plan before hf_plan_worker_end(), which discards the results. */
void hf_plan_worker_build_choices(struct hf_plan_worker *worker, const struct hf_plan *plan,
				  void (*done)(void *context), void *context);

#endif
