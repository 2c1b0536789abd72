// SPDX-License-Identifier: BSD-2-Clause
/* Reports health checks whose target or test a new configuration changes, because backends may fail
 * the new check. */
#include "lbctl/config/diff_checks.h"

#include <string.h>

#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/config/digest.h"

/* Whether health checks may go to each backend's own port instead of the check's port
 * (lbnode/health/probe_path.c). */
static bool uses_backend_ports(const struct hf_config_pool *pool)
{
	if (pool->check.has_own_port || pool->check.through == HF_CONFIG_THROUGH_TUNNEL)
		return false;
	HF_EACH_IN (backend, pool->backends, pool->backend_count)
		if (backend->port)
			return true;
	return pool->discover.file || pool->discover.type == HF_CONFIG_DNS_SRV;
}

/* Returns a text such as "tcp port 80 of 203.0.113.10", which the caller frees. */
static char *describe_target(const struct hf_config_pool *pool)
{
	const struct hf_config_check *check = &pool->check;
	char *text = NULL;

	hf_append_text(&text, "%s", hf_config_check_type_name(check->type));
	if (check->port)
		hf_append_text(&text, " port %u", check->port);
	if (uses_backend_ports(pool))
		hf_append_text(&text, " (or the backend's own port)");
	if (check->through == HF_CONFIG_THROUGH_TUNNEL)
		hf_append_text(&text, " of %s", HF_ADDRESS_STR(&check->vip));
	else if (check->through == HF_CONFIG_THROUGH_LOCAL)
		hf_append_text(&text, " on each backend itself");
	else if (check->type)
		hf_append_text(&text, " of each backend's address");
	return text;
}

static bool is_same_test(struct hf_config_check a, struct hf_config_check b)
{
	a.path = a.path ?: "/";
	b.path = b.path ?: "/";
	return hf_config_check_digest(&a) == hf_config_check_digest(&b) &&
	       strcmp(a.cert_file ?: "", b.cert_file ?: "") == 0;
}

/* Reports a changed health check, with the number of flows of the running pool `old` that a failure
 * would reset. */
static void add_check_change(const struct hf_comparison *c, const struct hf_config_pool *old,
			     const struct hf_config_pool *next, const char *change)
{
	if (next->on_down == HF_CONFIG_ON_DOWN_RESET)
		hf_change_add(c->changes, "check", hf_count_flows(c, old->name, NULL),
			      "~ %s: %s; backends that fail it go down, and their connections are "
			      "reset",
			      next->name, change);
	else
		hf_change_add(c->changes, "check", HF_FLOWS_UNKNOWN,
			      "~ %s: %s; backends that fail it go down, and get no new flows",
			      next->name, change);
}

/* Reports the first backend that is checked on another port, because its own port changes. */
static void diff_backend_ports(const struct hf_comparison *c, const struct hf_config_pool *old,
			       const struct hf_config_pool *next)
{
	HF_EACH_IN (b, next->backends, next->backend_count) {
		const struct hf_config_backend *old_backend =
			hf_config_matching_backend(next, b, old);
		const uint32_t from = old_backend ? old_backend->port ?: old->check.port : 0;
		const uint32_t to = b->port ?: next->check.port;

		if (!old_backend || from == to)
			continue;
		add_check_change(c, old, next,
				 HF_FORMAT("its check of %s moves from port %u to port %u", b->name,
					   from, to));
		return;
	}
}

static void diff_check(const struct hf_comparison *c, const struct hf_config_pool *old,
		       const struct hf_config_pool *next)
{
	HF_SCOPED char *from = describe_target(old);
	HF_SCOPED char *to = describe_target(next);

	if (!old->check.type && !next->check.type)
		return;
	if (!next->check.type)
		hf_change_add(c->changes, "check", 0,
			      "- %s: it has no check any more, so all its backends count as up",
			      next->name);
	else if (!old->check.type)
		add_check_change(c, old, next, HF_FORMAT("it gets a check, by %s", to));
	else if (strcmp(from, to) != 0)
		add_check_change(c, old, next,
				 HF_FORMAT("its check moves from %s to %s", from, to));
	else if (!is_same_test(old->check, next->check))
		add_check_change(c, old, next, "its check sends or expects something else");
	else if (uses_backend_ports(next))
		diff_backend_ports(c, old, next);
}

/* Returns the running pool that has so far served a service of the new pool with this index, or
 * NULL. If there are several, returns the first. */
static const struct hf_config_pool *find_split_origin(const struct hf_comparison *c, uint32_t pool)
{
	const struct hf_config_pool *origin = NULL;

	HF_EACH_IN (service, c->next->services, c->next->service_count)
		if (!origin && service->pool == pool)
			origin = hf_pool_of_service(c->old, service);
	return origin;
}

void hf_diff_checks(const struct hf_comparison *c)
{
	for (uint32_t p = 0; p < c->next->pool_count; p++) {
		const struct hf_config_pool *old = c->edit.old_pool[p] ?: find_split_origin(c, p);

		if (old)
			diff_check(c, old, &c->next->pools[p]);
	}
}
