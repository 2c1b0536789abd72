// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reloads the configuration, or only the watched files when those change. The watched files are
 * named in the configuration: service files add services and pools, and client lists hold address
 * prefixes of clients. config->learned has what was loaded from them, and their errors (faults).
 *
 * Both kinds of change take the same steps, and `is_reloading` distinguishes them:
 * 1. start_due_change() reserves the plan worker, which allows one change at a time. For a reload,
 *    the worker parses the configuration file into `next`.
 * 2. read_watched_files() merges the watched files into `next`, in a worker thread.
 * 3. The plan worker computes the Maglev tables for the new plan (the pools' backends and weights).
 * 4. on_tables_ready() switches to the new configuration, in the event loop.
 */
#include "lbnode/config/reload.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/config/first_grants.h"
#include "lbnode/config/watched_files.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/plan/core/tables.h"
#include "lbnode/plan/key_files.h"
#include "lbnode/plan/planner.h"
#include "lbnode/plan/worker.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/config/budget.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/signals.h"
#include "lib/config/digest.h"

#define POLL_INTERVAL_MS 100
#define ADDRESS_CHECK_MS 1000
/* Minimum time between two loads of the watched files, which are slow with thousands of
 * services. */
#define MIN_CHANGE_GAP_MS 250

int hf_reload_load_files_at_start(struct hf_reload *r, const struct hf_lbnode *lbnode)
{
	if (lbnode->config->service_file_count)
		hf_node_addresses_load(&r->node_addresses, lbnode->instance);
	return hf_node_addresses_reserve(&r->node_addresses, lbnode->config)
		       ?: hf_watched_files_load(
				  &(struct hf_watched_files){ .instance = lbnode->instance },
				  lbnode->config);
}

static uint64_t digest_settings(const struct hf_config *config, const struct hf_text_digest *text)
{
	return config->vip_range_count
		       ? hf_config_shared_digest(config->text, config->text_length, "vip_ranges")
		       : text->shared.unordered;
}

void hf_reload_init(struct hf_reload *r, const struct hf_reload_deps *deps)
{
	const struct hf_config *config = deps->lbnode->config;

	r->deps = *deps;
	r->applied_at = hf_now();
	r->active_digest = hf_text_digest_make(config->text, config->text_length);
	r->active_settings = digest_settings(config, &r->active_digest);
}

void hf_reload_close(struct hf_reload *r)
{
	if (r->next)
		hf_planner_discard_preview(r->deps.planner);
	hf_config_free(r->next);
	free(r->tables_in_use);
}

static bool flow_table_differs(const struct hf_config *current, const struct hf_config *next)
{
	return hf_flow_buckets(current->flows) != hf_flow_buckets(next->flows);
}

static bool interfaces_differ(const struct hf_config *current, const struct hf_config *next)
{
	const struct hf_config_node *a = &current->node, *b = &next->node;

	for (uint32_t i = 0; i < a->interface_count && i < b->interface_count; i++)
		if (strcmp(a->interfaces[i], b->interfaces[i]) != 0)
			return true;
	return a->interface_count != b->interface_count;
}

static bool prefers_native_xdp(const struct hf_config *config)
{
	return config->node.xdp_mode == HF_CONFIG_XDP_AUTO ||
	       config->node.xdp_mode == HF_CONFIG_XDP_NATIVE;
}

/* Whether a reload would change the hook (XDP or tc) that the data plane is attached to. `auto` and
 * `native` count as the same: they differ only in what lbnode does at its next start if a driver
 * refuses native XDP. */
static bool hook_differs(const struct hf_config *current, const struct hf_config *next)
{
	return current->node.xdp_mode != next->node.xdp_mode &&
	       !(prefers_native_xdp(current) && prefers_native_xdp(next));
}

/* Settings that only a restart can change. A reload that changes one is refused. */
static const struct hf_fixed_key fixed_keys[] = {
	HF_FIXED_TEXT("cluster", cluster.key_file),
	HF_FIXED_VALUE("cluster", cluster.insecure),
	{ .name = "tables.flows", .has_changed = flow_table_differs },
	HF_FIXED_VALUE("kubernetes", is_for_kubernetes),
	HF_FIXED_VALUE("metrics", metrics),
	{ .name = "node.xdp_mode", .has_changed = hook_differs },
	{ .name = "node.interfaces", .has_changed = interfaces_differ },
	{ .name = NULL },
};

static bool can_read_pool_keys(const struct hf_config *config)
{
	struct hf_pool_keys *keys = hf_pool_keys_read(config);

	hf_pool_keys_free(keys, config);
	return keys;
}

/* Whether all client lists of the configuration are loaded. If not, logs why. */
bool hf_reload_has_client_lists(const struct hf_config *config)
{
	const char *reason = hf_config_client_file_error(config);

	if (reason)
		hf_error("%s", reason);
	return !reason;
}

static bool can_read_client_lists(const struct hf_lbnode *lbnode, const struct hf_config *next)
{
	const struct hf_watched_files files = { lbnode->instance, lbnode->config,
						.is_reload = true };

	return hf_watched_files_load_clients(&files, next) == 0 && hf_reload_has_client_lists(next);
}

/* Dry run: whether a reload would accept this configuration. If not, logs why. */
bool hf_reload_validate(const struct hf_reload *r, const struct hf_config *next)
{
	const struct hf_lbnode *lbnode = r->deps.lbnode;
	struct hf_key_ring keys;
	bool is_valid =
		hf_config_may_reload(lbnode->config_path, fixed_keys, lbnode->config, next) &&
		hf_key_file_reload(next, lbnode->keys, &keys) == 0 && can_read_pool_keys(next) &&
		can_read_client_lists(lbnode, next);

	sodium_memzero(&keys, sizeof(keys));
	return is_valid;
}

static int apply_config(struct hf_reload *r, const struct hf_config *next)
{
	struct hf_lbnode *lbnode = r->deps.lbnode;
	const struct hf_config *old_config = lbnode->config;
	int err;

	if (!hf_config_may_reload(lbnode->config_path, fixed_keys, lbnode->config, next))
		return -EINVAL;
	err = hf_planner_configure(r->deps.planner, next);
	if (err)
		return err;
	lbnode->config = next;
	hf_own_addresses_set(old_config, next);
	r->deps.on_configured(r->deps.context);
	hf_config_free(old_config);
	return 0;
}

static int apply_config_and_keys(struct hf_reload *r)
{
	struct hf_lbnode *lbnode = r->deps.lbnode;
	struct hf_key_ring keys;
	int err = hf_key_file_reload(lbnode->config, lbnode->keys, &keys);

	if (!err)
		err = apply_config(r, r->next);
	if (!err) {
		*lbnode->keys = keys;
		hf_forwarding_set_keys(r->deps.forwarding, lbnode->keys);
	}
	sodium_memzero(&keys, sizeof(keys));
	return err;
}

static void finish_reload(struct hf_reload *r, int err)
{
	/* The reason for a refusal is the error that was logged during this reload. */
	const char *reason = hf_log_error_since(r->log_mark);

	r->error[0] = '\0';
	if (err) {
		snprintf(r->error, sizeof(r->error), "%s", reason[0] ? reason : strerror(-err));
		hf_error("reload refused; the running configuration stays in force");
	} else {
		r->applied_at = hf_now();
		r->active_digest = r->next_digest;
		r->active_settings = r->next_settings;
		hf_planner_log(r->deps.planner, HF_LOG_INFO, "reloaded");
	}
	r->is_reloading = false;
	r->on_done(r->context, r->error);
	hf_notify_ready();
}

static void log_faults(const struct hf_config *config)
{
	for (uint32_t i = 0; i < config->learned.fault_count && i < HF_CONFIG_FAULTS_MAX; i++)
		hf_warning("not in force: %s", config->learned.faults[i].text);
}

/* Finishes a reload, or a change of the watched files. */
static void finish_change(struct hf_reload *r, int err)
{
	const struct hf_lbnode *lbnode = r->deps.lbnode;

	hf_planner_discard_preview(r->deps.planner);
	r->files_loaded_at = hf_now();
	if (!err) {
		log_faults(lbnode->config);
		hf_first_grants_write(lbnode->config);
	}
	if (r->is_reloading) {
		finish_reload(r, err);
	} else if (err) {
		hf_error("can't put the service files in force: %s", strerror(-err));
		r->file_stats_digest = 0; /* makes the next poll try again */
	} else {
		hf_saved_config_update_files(lbnode->instance, lbnode->config);
		hf_planner_log(r->deps.planner, HF_LOG_NOTICE,
			       lbnode->config->service_file_count ? "service files read"
								  : "lists of clients read");
	}
	if (err)
		hf_config_free(r->next);
	r->next = NULL;
	r->is_loading_files = false;
	hf_plan_worker_end(r->deps.plan_worker);
}

static void on_tables_ready(void *context)
{
	struct hf_reload *r = context;

	finish_change(r, r->is_reloading ? apply_config_and_keys(r) : apply_config(r, r->next));
}

/* Computes the digests of the new text, and a summary of how it differs from the active one. */
static void digest_next_config(struct hf_reload *r)
{
	const struct hf_config *current = r->deps.lbnode->config, *next = r->next;

	r->next_digest =
		r->active_digest.bytes == hf_text_digest_bytes(next->text, next->text_length)
			? r->active_digest
			: hf_text_digest_make(next->text, next->text_length);
	r->next_settings = digest_settings(next, &r->next_digest);
	r->summary[0] = '\0';
	if (hf_text_edit_digest(&r->active_digest, &r->next_digest))
		hf_config_summarize(current->text, current->text_length, next->text,
				    next->text_length, r->summary);
}

/* Runs in a worker thread. Merges the watched files into `next`, subject to two limits: no VIP can
 * be a node's address, and the number of Maglev tables is bounded. */
static void read_watched_files(uv_work_t *work)
{
	struct hf_reload *r = work->data;
	const struct hf_lbnode *lbnode = r->deps.lbnode;
	const struct hf_watched_files files = { lbnode->instance, lbnode->config, r->has_drained,
						r->is_reloading };

	r->work_err = r->next ? 0 : hf_config_reparse(lbnode->config, &r->next);
	if (!r->work_err)
		r->work_err = r->tables_in_use
				      ? hf_node_addresses_reserve(&r->node_addresses, r->next)
				      : -ENOMEM;
	if (r->work_err)
		return;
	if (r->is_reloading)
		digest_next_config(r);
	hf_table_budget_set_held(r->next, r->tables_in_use);
	r->work_err = hf_watched_files_load(&files, r->next);
}

static void on_watched_files_read(uv_work_t *work, int status)
{
	struct hf_reload *r = work->data;
	int err;

	(void)status;
	if (!r->deps.lbnode->is_running)
		return;
	if (!r->work_err && !hf_reload_has_client_lists(r->next))
		r->work_err = -EINVAL;
	err = r->work_err ?: hf_planner_prepare(r->deps.planner, r->next, on_tables_ready, r);
	if (err)
		finish_change(r, err);
}

/* Updates the list of all nodes' addresses, and returns whether it has changed. The list comes from
 * the gossiped key-value store. After a change that store is saved, so that the next lbnode has the
 * list at its start. */
static bool update_node_addresses(struct hf_reload *r)
{
	const struct hf_lbnode *lbnode = r->deps.lbnode;

	if (!hf_node_addresses_update(&r->node_addresses, r->deps.shared,
				      hf_forwarding_peers(r->deps.forwarding), r->deps.sync->ready))
		return false;
	hf_kv_file_save(lbnode->instance, hf_shared_store(r->deps.shared));
	return true;
}

static void find_drained_services(struct hf_reload *r)
{
	const struct hf_config *config = r->deps.lbnode->config;

	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++)
		r->has_drained[i] =
			i >= config->service_count &&
			!hf_pools_is_service_draining(hf_forwarding_pools(r->deps.forwarding),
						      &config->services[i]);
}

/* Has a worker thread load the watched files into `next`. If `next` is NULL, it loads them into a
 * fresh copy of the active configuration. */
static void start_loading_files(struct hf_reload *r, const struct hf_config *next)
{
	r->next = next;
	r->is_loading_files = true;
	find_drained_services(r);
	free(r->tables_in_use);
	r->tables_in_use = hf_pools_list_tables(hf_forwarding_pools(r->deps.forwarding));
	r->tables_digest = hf_pools_tables_digest(hf_forwarding_pools(r->deps.forwarding));
	/* This reload adds the first service file. Until now recheck_service_files() had no reason
	 * to collect the nodes' addresses, so do it here. */
	if (next && next->service_file_count && !r->deps.lbnode->config->service_file_count)
		update_node_addresses(r);
	r->file_stats_digest = hf_watched_files_digest(next ? next : r->deps.lbnode->config);
	uv_queue_work(r->deps.lbnode->loop, &r->work, read_watched_files, on_watched_files_read);
}

static void on_config_read(void *context, const struct hf_config *config,
			   const struct hf_config_error *error)
{
	if (config) {
		start_loading_files(context, config);
		return;
	}
	hf_error("%s", error->text);
	finish_change(context, -EINVAL);
}

static bool have_files_changed(const struct hf_reload *r)
{
	const struct hf_config *config = r->deps.lbnode->config;

	return hf_config_watched_file(config, 0) &&
	       hf_now().ms - r->files_loaded_at.ms >= MIN_CHANGE_GAP_MS &&
	       (hf_watched_files_digest(config) != r->file_stats_digest ||
		hf_watched_files_any_finished(config));
}

/* Starts the pending reload, or loads the watched files if they have changed. */
static void start_due_change(void *context)
{
	struct hf_reload *r = context;
	const bool is_due = r->is_reload_pending || have_files_changed(r);

	/* If the plan worker is busy, it calls this function again when it is free. */
	if (!is_due || hf_plan_worker_defer_if_busy(r->deps.plan_worker, start_due_change, r))
		return;
	hf_plan_worker_begin(r->deps.plan_worker);
	if (!r->is_reload_pending) {
		start_loading_files(r, NULL);
		return;
	}
	r->is_reload_pending = false;
	r->is_reloading = true;
	r->log_mark = hf_log_last_number();
	hf_notify_reloading();
	hf_plan_worker_read_config(r->deps.plan_worker, r->path, on_config_read, r);
}

void hf_reload_schedule(struct hf_reload *r, const char *path,
			void (*on_done)(void *context, const char *error), void *context)
{
	r->path = path;
	r->on_done = on_done;
	r->context = context;
	r->is_reload_pending = true;
	start_due_change(r);
}

/* Unchanged service files can give another result when the cluster changes. This detects such
 * cases, and forces a new load by clearing `file_stats_digest`. */
static void recheck_service_files(struct hf_reload *r)
{
	const struct hf_config *config = r->deps.lbnode->config;

	if (!config->service_file_count || r->is_loading_files ||
	    hf_now().ms - r->addresses_checked_at.ms < ADDRESS_CHECK_MS)
		return;
	r->addresses_checked_at = hf_now();
	/* No VIP may be a node's address. When those change, a skipped service may become valid, or
	 * a loaded one invalid. */
	if (update_node_addresses(r) &&
	    (config->learned.fault_count || hf_node_addresses_conflict(&r->node_addresses, config)))
		r->file_stats_digest = 0;
	hf_node_addresses_end_drains(&r->node_addresses, hf_forwarding_pools(r->deps.forwarding),
				     r->deps.own_backend);
	/* A pool was skipped because draining pools used up the Maglev tables. One may be free
	 * now. */
	if (config->learned.waits_for_drains &&
	    hf_pools_tables_digest(hf_forwarding_pools(r->deps.forwarding)) != r->tables_digest)
		r->file_stats_digest = 0;
}

static void on_poll_timer(uv_timer_t *timer)
{
	recheck_service_files(timer->data);
	start_due_change(timer->data);
}

int hf_reload_start(struct hf_reload *r)
{
	hf_first_grants_write(r->deps.lbnode->config);
	uv_timer_init(r->deps.lbnode->loop, &r->timer);
	r->timer.data = r->work.data = r;
	return uv_timer_start(&r->timer, on_poll_timer, POLL_INTERVAL_MS, POLL_INTERVAL_MS);
}

void hf_reload_stop(struct hf_reload *r)
{
	uv_close((uv_handle_t *)&r->timer, NULL);
}
