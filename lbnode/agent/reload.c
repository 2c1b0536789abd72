// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/reload.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/agent/ahead.h"
#include "lbnode/agent/steps.h"
#include "lbnode/agent/flows.h"
#include "lbnode/agent/key_files.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/agent/steadying.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/keep/history.h"
#include "lbnode/plan/plan.h"
#include "lbnode/plan/tables.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/signals.h"
#include "lib/log.h"

int hf_reload_open(struct hf_parts *p)
{
	p->reload->parts = p;
	p->reload->taken = hf_now();
	return 0;
}

void hf_reload_close(struct hf_parts *p)
{
	hf_plan_delete(p->reload->plan);
	hf_config_free(p->reload->next);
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

static const struct hf_fixed_key fixed_keys[] = {
	HF_FIXED_TEXT("cluster", cluster.key_file),
	HF_FIXED_VALUE("cluster", cluster.insecure),
	{ .name = "tables.flows", .has_changed = has_other_flow_table },
	HF_FIXED_VALUE("metrics", metrics),
	HF_FIXED_VALUE("node.xdp_mode", node.xdp_mode),
	{ .name = "node.interfaces", .has_changed = has_other_interfaces },
	{ .name = NULL },
};

static bool has_pool_keys(const struct hf_config *config)
{
	struct hf_pool_keys *keys = hf_pool_keys_read(config);

	hf_pool_keys_free(keys, config);
	return keys;
}

bool hf_reload_could_take(const struct hf_reload *r, const struct hf_config *next)
{
	const struct hf_parts *p = r->parts;
	struct hf_key_ring keys;
	bool could = hf_may_reload(p->config_path, fixed_keys, p->config, next) &&
		     hf_key_file_read_again(next, p->keys, &keys) == 0 && has_pool_keys(next);

	sodium_memzero(&keys, sizeof(keys));
	return could;
}

static int take_config(struct hf_parts *p, const struct hf_config *next)
{
	const struct hf_config *former = p->config;
	int err;

	if (!hf_may_reload(p->config_path, fixed_keys, p->config, next))
		return -EINVAL;
	err = hf_planner_configure(p->planner, next);
	if (err)
		return err;
	p->config = next;
	hf_own_addresses_set(former, next);
	hf_flows_set_timeouts(p->flows, next);
	hf_checks_set_tunnel(p);
	hf_steadying_configure(p->steadying);
	hf_announcing_configure(p);
	hf_config_free(former);
	return 0;
}

static int take_files(struct hf_reload *r)
{
	struct hf_parts *p = r->parts;
	struct hf_key_ring keys;
	int err = hf_key_file_read_again(p->config, p->keys, &keys);

	if (!err)
		err = take_config(p, r->next);
	if (!err) {
		r->next = NULL;
		*p->keys = keys;
		hf_forwarding_set_keys(p->forwarding, p->keys);
	}
	sodium_memzero(&keys, sizeof(keys));
	return err;
}

static void end_reload(struct hf_reload *r, int err)
{
	struct hf_parts *p = r->parts;
	const char *why = hf_log_error_since(r->log);

	hf_config_free(r->next);
	r->next = NULL;
	r->error[0] = '\0';
	if (err) {
		snprintf(r->error, sizeof(r->error), "%s", why[0] ? why : strerror(-err));
		hf_error("reload refused; the running configuration stays in force");
	} else {
		r->taken = hf_now();
		hf_history_save(p->instance, p->config);
		hf_planner_log(p->planner, "reloaded");
	}
	r->is_on = false;
	if (r->ended)
		r->ended(r->context, r->number, r->error);
	hf_notify_ready();
	hf_ahead_end(p->ahead);
}

static void on_reload_chosen(void *context)
{
	struct hf_reload *r = context;
	int err = take_files(r);

	hf_plan_delete(r->plan);
	r->plan = NULL;
	end_reload(r, err);
}

static void on_file_read(void *context, const struct hf_config *config,
			 const struct hf_config_error *error)
{
	struct hf_reload *r = context;

	if (!config) {
		hf_error("%s", error->text);
		end_reload(r, -EINVAL);
		return;
	}
	r->next = config;
	r->plan = hf_plan_of_config(config, r->parts->health, hf_now());
	if (r->plan)
		hf_ahead_choose(r->parts->ahead, r->plan, on_reload_chosen, r);
	else
		end_reload(r, -ENOMEM);
}

static void retry_reload(void *context)
{
	hf_reload_begin(context);
}

uint64_t hf_reload_begin(struct hf_reload *r)
{
	struct hf_ahead *ahead = r->parts->ahead;

	if (hf_ahead_must_wait(ahead, retry_reload, r))
		return r->number + 1;
	hf_ahead_begin(ahead);
	r->is_on = true;
	r->number++;
	r->log = hf_log_last();
	hf_notify_reloading();
	hf_ahead_read(ahead, r->parts->config_path, on_file_read, r);
	return r->number;
}

bool hf_reload_is_over(const struct hf_reload *r, uint64_t number)
{
	return number < r->number || (number == r->number && !r->is_on);
}
