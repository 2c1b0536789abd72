// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/reload.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/keep/history.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/ahead.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/tables.h"
#include "lbnode/plan/key_files.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/config/budget.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/signals.h"

#define LOOK_MS	 100
#define WATCH_MS 1000
#define APART_MS 250 /* between changes, which take much time with thousands of services */
#define PRIME	 0x100000001b3ULL /* of the hash FNV */

int hf_reload_learn_at_start(struct hf_reload *r, const struct hf_lbnode *lbnode)
{
	if (lbnode->config->service_file_count)
		hf_node_addresses_load(&r->nodes, lbnode->instance);
	return hf_node_addresses_reserve(&r->nodes, lbnode->config)
		       ?: hf_history_learn(lbnode->instance, lbnode->config, NULL);
}

void hf_reload_open(struct hf_reload *r, const struct hf_reload_needs *needs)
{
	const struct hf_config *config = needs->lbnode->config;

	r->needs = *needs;
	r->taken = hf_now();
	r->digest = hf_text_digest_make(config->text, config->text_length);
}

void hf_reload_close(struct hf_reload *r)
{
	hf_plan_delete(r->plan);
	hf_config_free(r->next);
	free(r->held);
}

static bool has_other_flow_table(const struct hf_config *now, const struct hf_config *next)
{
	return hf_flow_buckets(now->flows) != hf_flow_buckets(next->flows);
}

static bool has_other_interfaces(const struct hf_config *now, const struct hf_config *next)
{
	const struct hf_config_node *a = &now->node, *b = &next->node;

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

/* `auto` and `native` differ only in what the next start does if a driver refuses. */
static bool has_other_hook(const struct hf_config *now, const struct hf_config *next)
{
	return now->node.xdp_mode != next->node.xdp_mode &&
	       !(prefers_native_xdp(now) && prefers_native_xdp(next));
}

static const struct hf_fixed_key fixed_keys[] = {
	HF_FIXED_TEXT("cluster", cluster.key_file),
	HF_FIXED_VALUE("cluster", cluster.insecure),
	{ .name = "tables.flows", .has_changed = has_other_flow_table },
	HF_FIXED_VALUE("kubernetes", is_for_kubernetes),
	HF_FIXED_VALUE("metrics", metrics),
	{ .name = "node.xdp_mode", .has_changed = has_other_hook },
	{ .name = "node.interfaces", .has_changed = has_other_interfaces },
	{ .name = NULL },
};

static bool has_pool_keys(const struct hf_config *config)
{
	struct hf_pool_keys *keys = hf_pool_keys_read(config);

	hf_pool_keys_free(keys, config);
	return keys;
}

bool hf_reload_has_clients(const struct hf_config *config)
{
	const char *why = hf_config_lacks_clients(config);

	if (why)
		hf_error("%s", why);
	return !why;
}

static bool can_read_clients(const struct hf_lbnode *lbnode, const struct hf_config *next)
{
	for (uint32_t i = next->service_file_count; hf_config_followed(next, i); i++)
		hf_history_learn_file(lbnode->instance, next, i, lbnode->config);
	return hf_reload_has_clients(next);
}

bool hf_reload_could_take(const struct hf_reload *r, const struct hf_config *next)
{
	const struct hf_lbnode *lbnode = r->needs.lbnode;
	struct hf_key_ring keys;
	bool could = hf_may_reload(lbnode->config_path, fixed_keys, lbnode->config, next) &&
		     hf_key_file_read_again(next, lbnode->keys, &keys) == 0 &&
		     has_pool_keys(next) && can_read_clients(lbnode, next);

	sodium_memzero(&keys, sizeof(keys));
	return could;
}

static int take_config(struct hf_reload *r, const struct hf_config *next)
{
	struct hf_lbnode *lbnode = r->needs.lbnode;
	const struct hf_config *former = lbnode->config;
	int err;

	if (!hf_may_reload(lbnode->config_path, fixed_keys, lbnode->config, next))
		return -EINVAL;
	err = hf_planner_configure(r->needs.planner, next);
	if (err)
		return err;
	lbnode->config = next;
	hf_own_addresses_set(former, next);
	r->needs.configured(r->needs.context);
	hf_config_free(former);
	return 0;
}

static int take_files(struct hf_reload *r)
{
	struct hf_lbnode *lbnode = r->needs.lbnode;
	struct hf_key_ring keys;
	int err = hf_key_file_read_again(lbnode->config, lbnode->keys, &keys);

	if (!err)
		err = take_config(r, r->next);
	if (!err) {
		*lbnode->keys = keys;
		hf_forwarding_set_keys(r->needs.forwarding, lbnode->keys);
	}
	sodium_memzero(&keys, sizeof(keys));
	return err;
}

static void end_reload(struct hf_reload *r, int err)
{
	const char *why = hf_log_error_since(r->log);

	r->error[0] = '\0';
	if (err) {
		snprintf(r->error, sizeof(r->error), "%s", why[0] ? why : strerror(-err));
		hf_error("reload refused; the running configuration stays in force");
	} else {
		r->taken = hf_now();
		r->digest = r->next_digest;
		hf_planner_log(r->needs.planner, "reloaded");
	}
	r->is_on = false;
	r->ended(r->context, r->error);
	hf_notify_ready();
}

static void log_faults(const struct hf_config *config)
{
	for (uint32_t i = 0; i < config->learned.fault_count && i < HF_CONFIG_FAULTS_MAX; i++)
		hf_warning("not in force: %s", config->learned.faults[i].text);
}

static void end_change(struct hf_reload *r, int err)
{
	const struct hf_lbnode *lbnode = r->needs.lbnode;

	r->learned = hf_now();
	if (!err)
		log_faults(lbnode->config);
	if (r->is_on) {
		end_reload(r, err);
	} else if (err) {
		hf_error("can't put the service files in force: %s", strerror(-err));
		r->seen = 0; /* to try again */
	} else {
		hf_history_save_learned(lbnode->instance, lbnode->config);
		hf_planner_log(r->needs.planner, lbnode->config->service_file_count
							 ? "service files read"
							 : "lists of clients read");
	}
	if (err)
		hf_config_free(r->next);
	r->next = NULL;
	r->is_learning = false;
	hf_ahead_end(r->needs.ahead);
}

static void on_reload_chosen(void *context)
{
	struct hf_reload *r = context;
	int err = r->is_on ? take_files(r) : take_config(r, r->next);

	hf_plan_delete(r->plan);
	r->plan = NULL;
	end_change(r, err);
}

static void digest_next(struct hf_reload *r)
{
	const struct hf_config *now = r->needs.lbnode->config, *next = r->next;

	r->next_digest = r->digest.bytes == hf_text_digest_bytes(next->text, next->text_length)
				 ? r->digest
				 : hf_text_digest_make(next->text, next->text_length);
	r->summary[0] = '\0';
	if (hf_text_edit(&r->digest, &r->next_digest))
		hf_config_summarize(now->text, now->text_length, next->text, next->text_length,
				    r->summary);
}

static void read_service_files(uv_work_t *work)
{
	struct hf_reload *r = work->data;
	const struct hf_lbnode *lbnode = r->needs.lbnode;

	r->work_err = r->next ? 0 : hf_config_load_again(lbnode->config, &r->next);
	if (!r->work_err)
		r->work_err = r->held ? hf_node_addresses_reserve(&r->nodes, r->next) : -ENOMEM;
	if (r->work_err)
		return;
	if (r->is_on)
		digest_next(r);
	hf_budget_set_held(r->next, r->held);
	r->work_err = hf_history_learn(lbnode->instance, r->next, lbnode->config);
}

static void on_service_files_read(uv_work_t *work, int status)
{
	struct hf_reload *r = work->data;

	(void)status;
	if (!r->needs.lbnode->is_running)
		return;
	if (!r->work_err && !hf_reload_has_clients(r->next))
		r->work_err = -EINVAL;
	r->plan = r->work_err ? NULL : hf_plan_of_config(r->next, r->needs.health, hf_now());
	if (r->plan)
		hf_ahead_choose(r->needs.ahead, r->plan, on_reload_chosen, r);
	else
		end_change(r, r->work_err ? r->work_err : -ENOMEM);
}

/* Files are polled, so they may be replaced, be missing for a while, or lie on any file system. */
static uint64_t look_at_files(const struct hf_config *config)
{
	uint64_t seen = 1;

	for (uint32_t i = 0; hf_config_followed(config, i); i++) {
		struct stat s = { .st_ino = 0 };

		stat(hf_config_followed(config, i), &s);
		seen = (((seen * PRIME + s.st_ino) * PRIME + s.st_size) * PRIME +
			s.st_ctim.tv_sec) *
			       PRIME +
		       s.st_ctim.tv_nsec;
	}
	return seen;
}

/* Returns whether they have changed. The next lbnode reads them from the saved notices. */
static bool update_node_addresses(struct hf_reload *r)
{
	const struct hf_lbnode *lbnode = r->needs.lbnode;

	if (!hf_node_addresses_update(&r->nodes, r->needs.health, &r->needs.forwarding->cluster,
				      r->needs.sync->ready))
		return false;
	hf_notices_save(lbnode->instance, hf_health_board(r->needs.health));
	return true;
}

/* `next` NULL: for the configuration in force. */
static void learn_files(struct hf_reload *r, const struct hf_config *next)
{
	r->next = next;
	r->is_learning = true;
	free(r->held);
	r->held = hf_pools_list_tables(r->needs.forwarding->pools);
	r->held_digest = hf_pools_tables_digest(r->needs.forwarding->pools);
	/* Without service files, watch_bounds() has not collected the nodes' addresses. */
	if (next && next->service_file_count && !r->needs.lbnode->config->service_file_count)
		update_node_addresses(r);
	r->seen = look_at_files(next ? next : r->needs.lbnode->config);
	uv_queue_work(r->needs.lbnode->loop, &r->work, read_service_files, on_service_files_read);
}

static void on_file_read(void *context, const struct hf_config *config,
			 const struct hf_config_error *error)
{
	if (config) {
		learn_files(context, config);
		return;
	}
	hf_error("%s", error->text);
	end_change(context, -EINVAL);
}

/* Begins the change that is due, if there is one. */
static void begin_change(void *context)
{
	struct hf_reload *r = context;
	const struct hf_lbnode *lbnode = r->needs.lbnode;
	const bool is_due = r->is_wanted || (hf_config_followed(lbnode->config, 0) &&
					     look_at_files(lbnode->config) != r->seen &&
					     hf_now().ms - r->learned.ms >= APART_MS);

	if (!is_due || hf_ahead_must_wait(r->needs.ahead, begin_change, r))
		return;
	hf_ahead_begin(r->needs.ahead);
	if (!r->is_wanted) {
		learn_files(r, NULL);
		return;
	}
	r->is_wanted = false;
	r->is_on = true;
	r->log = hf_log_last();
	hf_notify_reloading();
	hf_ahead_read(r->needs.ahead, r->path, on_file_read, r);
}

void hf_reload_begin(struct hf_reload *r, const char *path,
		     void (*ended)(void *context, const char *error), void *context)
{
	r->path = path;
	r->ended = ended;
	r->context = context;
	r->is_wanted = true;
	begin_change(r);
}

/* Marks the files as changed if they would give another result now. A node may have come with the
 * address of a VIP, or the reason for leaving out an entry may be gone. */
static void watch_bounds(struct hf_reload *r)
{
	const struct hf_config *config = r->needs.lbnode->config;

	if (!config->service_file_count || r->is_learning || hf_now().ms - r->watched.ms < WATCH_MS)
		return;
	r->watched = hf_now();
	if (update_node_addresses(r) &&
	    (config->learned.fault_count || hf_node_addresses_are_taken(&r->nodes, config)))
		r->seen = 0;
	hf_node_addresses_end_drains(&r->nodes, r->needs.forwarding->pools, r->needs.own_backend);
	if (config->learned.waits_for_drains &&
	    hf_pools_tables_digest(r->needs.forwarding->pools) != r->held_digest)
		r->seen = 0;
}

static void on_look(uv_timer_t *timer)
{
	watch_bounds(timer->data);
	begin_change(timer->data);
}

int hf_reload_start(struct hf_reload *r)
{
	uv_timer_init(r->needs.lbnode->loop, &r->timer);
	r->timer.data = r->work.data = r;
	return uv_timer_start(&r->timer, on_look, LOOK_MS, LOOK_MS);
}

void hf_reload_stop(struct hf_reload *r)
{
	uv_close((uv_handle_t *)&r->timer, NULL);
}
