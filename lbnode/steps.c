// SPDX-License-Identifier: BSD-2-Clause
/* lbnode's life cycle: loads the configuration, runs the start steps of open_steps.c and
 * loop_steps.c, runs the event loop, and undoes the steps in reverse order. Each step sets up one
 * of the components in `struct hf_parts`. */
#include "lbnode/steps.h"

#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

#include "lbnode/config/changes.h"
#include "lbnode/network/hook_choice.h"
#include "lbnode/parts.h"
#include "lbnode/plan/planner.h"
#include "lib/base/log.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/preflight.h"

/* Runs the steps until one fails. Sets *count to the number of steps that stop_steps() must undo,
 * which includes the failed one. */
static int start_steps(const struct hf_start_step *steps, struct hf_parts *p, size_t *count)
{
	int err = 0;

	for (*count = 0; steps[*count].name && !err; (*count)++) {
		hf_debug("starting: %s", steps[*count].name);
		err = steps[*count].start ? steps[*count].start(p) : 0;
		if (err == -ENOMEM)
			hf_error("out of memory at the start of: %s", steps[*count].name);
	}
	/* To the caller, -EINVAL means an invalid configuration file, so a failed step must not
	 * return it. */
	return err == -EINVAL ? -EIO : err;
}

static void stop_steps(const struct hf_start_step *steps, struct hf_parts *p, size_t count)
{
	while (count-- > 0)
		if (steps[count].stop)
			steps[count].stop(p);
}

/* Completes a successful start, and runs the event loop until a signal stops it. */
static void run_loop(struct hf_parts *p)
{
	hf_hook_choice_save(&p->interfaces);
	hf_reconcile_set_local_routes(p->lbnode.instance, p->lbnode.config);
	hf_changes_start(p->changes);
	hf_own_backend_tick(&p->own_backend);
	hf_preflight_unblock_signals();
	hf_planner_log(p->planner, HF_LOG_NOTICE, "forwarding");
	hf_notify_ready();
	/* Return to the kernel the megabytes of heap that libbpf used to load the BPF programs. */
	malloc_trim(0);
	uv_run(&p->loop, UV_RUN_DEFAULT);
}

/* lbnode's arrays are sized for the maximum number of backends and pools, and are mostly unused.
 * Only the pages that are written should take memory. Two defaults would defeat that. First, glibc
 * raises its mmap threshold over time, and calloc() then clears large blocks by writing to them.
 * Second, one write populates a whole transparent huge page. */
static void tune_memory_for_sparse_arrays(void)
{
	mallopt(M_MMAP_THRESHOLD, 256 << 10);
	prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
}

static struct hf_parts *alloc_parts(const char *config_path, const char *instance)
{
	struct hf_parts *p;

	tune_memory_for_sparse_arrays();
	p = calloc(1, sizeof(*p));
	if (p)
		p->lbnode = (struct hf_lbnode){ instance, config_path, .keys = &p->keys,
						.loop = &p->loop };
	return p;
}

/* Loads the configuration from `load_path`, which is `config_path` or a saved copy. `xdp_obstacle`
 * is input and output: the reason why native XDP can't be used, or "". */
int hf_steps_run(const char *config_path, const char *load_path, const char *instance,
		 char xdp_obstacle[HF_NIC_TEXT_SIZE])
{
	struct hf_parts *p = alloc_parts(config_path, instance);
	size_t opened = 0, started = 0;
	int err;

	if (!p)
		return -ENOMEM;
	memcpy(p->interfaces.xdp_attempt.obstacle, xdp_obstacle, HF_NIC_TEXT_SIZE);
	err = hf_config_load_or_log(load_path, &p->lbnode.config);
	if (!err)
		err = hf_reload_load_files_at_start(&p->reload, &p->lbnode);
	if (!err && !hf_reload_has_client_lists(p->lbnode.config))
		err = -EINVAL;
	if (!err)
		err = start_steps(hf_open_steps, p, &opened);
	if (!err)
		err = start_steps(hf_loop_steps, p, &started);
	if (!err)
		run_loop(p);
	stop_steps(hf_loop_steps, p, started);
	stop_steps(hf_open_steps, p, opened);
	if (!err)
		hf_notice("stopped; the data plane keeps forwarding, `lbnode --detach` ends it");
	memcpy(xdp_obstacle, p->interfaces.xdp_attempt.obstacle, HF_NIC_TEXT_SIZE);
	hf_config_free(p->lbnode.config);
	free(p);
	return err;
}
