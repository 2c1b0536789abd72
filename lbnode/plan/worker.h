/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Changes of configuration and plan, one at a time. A thread does the slow parts in advance, while
 * the event loop continues: reading the configuration, and choosing backends for the slots of pools
 * whose members have changed.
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

/* NULL: out of memory. */
struct hf_plan_worker *hf_plan_worker_new(const struct hf_lbnode *lbnode, struct hf_pools *pools);
void hf_plan_worker_delete(struct hf_plan_worker *worker);

/* Whether a change is being made. If so, retry(context) is called once, when it is over. */
bool hf_plan_worker_must_wait(struct hf_plan_worker *worker, void (*retry)(void *context),
			      void *context);

/* Between hf_plan_worker_begin() and hf_plan_worker_end(), no other change begins. */
void hf_plan_worker_begin(struct hf_plan_worker *worker);
void hf_plan_worker_end(struct hf_plan_worker *worker);

/* Reads the file at `path`, which must stay valid until done() is called. done() gets the
 * configuration, which it must free; or NULL and the error. */
void hf_plan_worker_read_config(struct hf_plan_worker *worker, const char *path,
				void (*done)(void *context, const struct hf_config *config,
					     const struct hf_config_error *error),
				void *context);

/* Makes the choices that the plan needs and no table has. Then calls done(), at once if there are
 * none to make. The plan stays the caller's, and must live until then. Until hf_plan_worker_end(),
 * a plan that is put in force uses these choices. */
void hf_plan_worker_build_choices(struct hf_plan_worker *worker, const struct hf_plan *plan,
				  void (*done)(void *context), void *context);

#endif
