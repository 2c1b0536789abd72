/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serializes changes of the configuration and of the plan, and does their slow parts in a worker
 * thread while the event loop continues. The slow parts are reading the configuration, and
 * computing the choices (the backend for each Maglev slot) of pools whose members have changed.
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

/* Returns whether a change is in progress. If so, retry(context) is called once, when it has
 * ended. */
bool hf_plan_worker_must_wait(struct hf_plan_worker *worker, void (*retry)(void *context),
			      void *context);

/* Between hf_plan_worker_begin() and hf_plan_worker_end(), no other change may begin. */
void hf_plan_worker_begin(struct hf_plan_worker *worker);
void hf_plan_worker_end(struct hf_plan_worker *worker);

/* Reads the configuration file in the thread. `path` must stay valid until done() is called. done()
 * gets the configuration, which it must free; or NULL and the error. */
void hf_plan_worker_read_config(struct hf_plan_worker *worker, const char *path,
				void (*done)(void *context, const struct hf_config *config,
					     const struct hf_config_error *error),
				void *context);

/* Computes, in the thread, the choices that the plan needs and no installed table has. Then calls
 * done(), at once if none are needed. The plan is borrowed, and must live until then. A plan that
 * is applied before hf_plan_worker_end() uses these choices. */
void hf_plan_worker_build_choices(struct hf_plan_worker *worker, const struct hf_plan *plan,
				  void (*done)(void *context), void *context);

#endif
