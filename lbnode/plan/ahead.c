// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/ahead.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/forwarding/pools.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/plan.h"
#include "lib/config/config.h"

#define WAITERS_MAX 2 /* reloads and plans */

struct waiter {
	void (*retry)(void *context);
	void *context;
};

struct hf_ahead {
	const struct hf_lbnode *lbnode;
	struct hf_pools *pools;
	uv_work_t work;
	bool is_busy;
	struct waiter waiters[WAITERS_MAX];
	uint32_t waiter_count;
	void *context; /* for the callback when the thread is done */
	/* Reading: */
	const char *path;
	const struct hf_config *config; /* NULL: it can't be read */
	struct hf_config_error error;
	void (*read)(void *context, const struct hf_config *config,
		     const struct hf_config_error *error);
	/* Choosing: */
	const struct hf_plan *plan;
	bool missing[HF_CONFIG_POOLS_MAX]; /* by pool of the plan */
	struct hf_choices *choices;
	void (*chosen)(void *context);
};

struct hf_ahead *hf_ahead_new(const struct hf_lbnode *lbnode, struct hf_pools *pools)
{
	struct hf_ahead *a = calloc(1, sizeof(*a));

	if (!a)
		return NULL;
	a->lbnode = lbnode;
	a->pools = pools;
	a->work.data = a;
	return a;
}

void hf_ahead_delete(struct hf_ahead *a)
{
	if (a)
		hf_choices_delete(a->choices);
	free(a);
}

bool hf_ahead_must_wait(struct hf_ahead *a, void (*retry)(void *context), void *context)
{
	uint32_t i = 0;

	if (!a->is_busy)
		return false;
	while (i < a->waiter_count && a->waiters[i].retry != retry)
		i++;
	if (i == a->waiter_count && i < WAITERS_MAX)
		a->waiters[a->waiter_count++] = (struct waiter){ retry, context };
	return true;
}

void hf_ahead_begin(struct hf_ahead *a)
{
	a->is_busy = true;
}

void hf_ahead_end(struct hf_ahead *a)
{
	struct waiter waiters[WAITERS_MAX];
	uint32_t count = a->waiter_count;

	hf_pools_set_choices(a->pools, NULL);
	hf_choices_delete(a->choices);
	a->choices = NULL;
	a->is_busy = false;
	/* The first of them may begin a change, for which the others wait again. */
	memcpy(waiters, a->waiters, sizeof(waiters));
	a->waiter_count = 0;
	for (uint32_t i = 0; i < count; i++)
		waiters[i].retry(waiters[i].context);
}

static void read_config(uv_work_t *work)
{
	struct hf_ahead *a = work->data;

	if (hf_config_load(a->path, &a->config, &a->error))
		a->config = NULL;
}

static void on_config_read(uv_work_t *work, int status)
{
	struct hf_ahead *a = work->data;

	(void)status;
	if (a->lbnode->is_running)
		a->read(a->context, a->config, &a->error);
	else
		hf_config_free(a->config);
}

void hf_ahead_read(struct hf_ahead *a, const char *path,
		   void (*done)(void *context, const struct hf_config *config,
				const struct hf_config_error *error),
		   void *context)
{
	a->path = path;
	a->config = NULL;
	a->read = done;
	a->context = context;
	uv_queue_work(a->lbnode->loop, &a->work, read_config, on_config_read);
}

static void choose_missing(uv_work_t *work)
{
	struct hf_ahead *a = work->data;

	for (uint32_t i = 0; i < a->plan->config->pool_count; i++)
		if (a->missing[i])
			hf_choices_add_pool(a->choices, &a->plan->pools[i]);
}

static void on_choices_made(uv_work_t *work, int status)
{
	struct hf_ahead *a = work->data;

	(void)status;
	if (!a->lbnode->is_running)
		return;
	hf_pools_set_choices(a->pools, a->choices);
	a->chosen(a->context);
}

void hf_ahead_choose(struct hf_ahead *a, const struct hf_plan *plan, void (*done)(void *context),
		     void *context)
{
	const uint32_t count = hf_pools_find_outdated(a->pools, plan, a->missing);

	a->plan = plan;
	a->chosen = done;
	a->context = context;
	a->choices = count ? hf_choices_new(count) : NULL;
	if (a->choices)
		uv_queue_work(a->lbnode->loop, &a->work, choose_missing, on_choices_made);
	else
		done(context);
}
