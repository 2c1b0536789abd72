// SPDX-License-Identifier: BSD-2-Clause
/* Runs the slow parts of a reload or of a change of backends in libuv's thread pool: reading the
 * configuration, and computing Maglev tables ("choices": the backend for each slot). Only one
 * change is in progress at a time, between hf_plan_worker_begin() and hf_plan_worker_end(). Callers
 * that find the worker busy become waiters, and are called back when the change ends. */
#include "lbnode/plan/worker.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/forwarding/pools.h"
#include "lbnode/forwarding/spare_tables.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/plan.h"
#include "lib/config/config.h"

#define WAITERS_MAX 2 /* one for reloads, one for the planner */

struct waiter {
	void (*retry)(void *context);
	void *context;
};

struct hf_plan_worker {
	const struct hf_lbnode *lbnode;
	struct hf_pools *pools;
	uv_work_t work;
	uv_timer_t timer;
	bool is_busy;
	struct waiter waiters[WAITERS_MAX];
	uint32_t waiter_count;
	void *context; /* argument of the callback when the thread is done */
	/* For reading the configuration: */
	const char *path;
	const struct hf_config *config; /* NULL: reading has failed */
	struct hf_config_error error;
	void (*on_read)(void *context, const struct hf_config *config,
			const struct hf_config_error *error);
	/* For computing choices: */
	const struct hf_plan *plan;
	bool is_outdated[HF_CONFIG_POOLS_MAX]; /* by pool index in the plan: needs new choices */
	struct hf_choice_cache *choices;
	struct hf_spare_tables *spare_tables;
	void (*on_built)(void *context);
};

struct hf_plan_worker *hf_plan_worker_new(const struct hf_lbnode *lbnode, struct hf_pools *pools)
{
	struct hf_plan_worker *w = calloc(1, sizeof(*w));

	if (!w)
		return NULL;
	w->lbnode = lbnode;
	w->pools = pools;
	w->work.data = w;
	return w;
}

static void discard_results(struct hf_plan_worker *w)
{
	hf_choice_cache_delete(w->choices);
	hf_spare_tables_delete(w->spare_tables);
	w->choices = NULL;
	w->spare_tables = NULL;
}

void hf_plan_worker_delete(struct hf_plan_worker *w)
{
	if (w)
		discard_results(w);
	free(w);
}

void hf_plan_worker_start(struct hf_plan_worker *w)
{
	uv_timer_init(w->lbnode->loop, &w->timer);
	w->timer.data = w;
}

void hf_plan_worker_stop(struct hf_plan_worker *w)
{
	uv_close((uv_handle_t *)&w->timer, NULL);
}

/* Returns whether a change is in progress. If so, registers the caller as a waiter, unless it is
 * one already. */
bool hf_plan_worker_defer_if_busy(struct hf_plan_worker *w, void (*retry)(void *context),
				  void *context)
{
	uint32_t i = 0;

	if (!w->is_busy)
		return false;
	while (i < w->waiter_count && w->waiters[i].retry != retry)
		i++;
	if (i == w->waiter_count && i < WAITERS_MAX)
		w->waiters[w->waiter_count++] = (struct waiter){ retry, context };
	return true;
}

void hf_plan_worker_begin(struct hf_plan_worker *w)
{
	w->is_busy = true;
}

void hf_plan_worker_end(struct hf_plan_worker *w)
{
	struct waiter waiters[WAITERS_MAX];
	uint32_t count = w->waiter_count;

	hf_pools_set_choices(w->pools, NULL, NULL);
	discard_results(w);
	w->is_busy = false;
	/* Iterate over a copy: the first waiter may begin a new change, and the others then
	 * register again. */
	memcpy(waiters, w->waiters, sizeof(waiters));
	w->waiter_count = 0;
	for (uint32_t i = 0; i < count; i++)
		waiters[i].retry(waiters[i].context);
}

static void read_config(uv_work_t *work)
{
	struct hf_plan_worker *w = work->data;

	if (hf_config_load(w->path, &w->config, &w->error))
		w->config = NULL;
}

static void on_config_read(uv_work_t *work, int status)
{
	struct hf_plan_worker *w = work->data;

	(void)status;
	if (w->lbnode->is_running)
		w->on_read(w->context, w->config, &w->error);
	else
		hf_config_free(w->config);
}

void hf_plan_worker_read_config(struct hf_plan_worker *w, const char *path,
				void (*done)(void *context, const struct hf_config *config,
					     const struct hf_config_error *error),
				void *context)
{
	w->path = path;
	w->config = NULL;
	w->on_read = done;
	w->context = context;
	uv_queue_work(w->lbnode->loop, &w->work, read_config, on_config_read);
}

static void build_outdated_choices(uv_work_t *work)
{
	struct hf_plan_worker *w = work->data;

	for (uint32_t i = 0; i < w->plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &w->plan->pools[i];

		if (!w->is_outdated[i])
			continue;
		hf_choice_cache_add_pool(w->choices, pool);
		hf_spare_tables_add(w->spare_tables, pool->config->table_size);
	}
}

static void on_timer(uv_timer_t *timer)
{
	struct hf_plan_worker *w = timer->data;

	hf_pools_set_choices(w->pools, w->choices, w->spare_tables);
	w->on_built(w->context);
}

/* Building a large plan and applying it both take long. The timer lets the event loop answer the
 * requests that have arrived in between, even if the thread had nothing to do. */
static void on_choices_built(uv_work_t *work, int status)
{
	struct hf_plan_worker *w = work->data;

	(void)status;
	if (w->lbnode->is_running)
		uv_timer_start(&w->timer, on_timer, 0, 0);
}

void hf_plan_worker_build_choices(struct hf_plan_worker *w, const struct hf_plan *plan,
				  void (*done)(void *context), void *context)
{
	const uint32_t count = hf_pools_find_outdated(w->pools, plan, w->is_outdated);

	w->plan = plan;
	w->on_built = done;
	w->context = context;
	w->choices = hf_choice_cache_new(count);
	w->spare_tables = hf_spare_tables_new(count);
	/* If memory is short, skip the thread. Missing choices are computed when the plan is
	 * applied. */
	if (w->choices && w->spare_tables)
		uv_queue_work(w->lbnode->loop, &w->work, build_outdated_choices, on_choices_built);
	else
		done(context);
}
