// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/targets.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/names.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/discovery/endpoint_list.h"
#include "proto/hold.h"

/* Returns the node's i-th backend, removed or not; NULL after the last one. */
static const Holdfast__BackendState *backend_at(const struct hf_node *n, size_t i)
{
	const Holdfast__Backends *all = n->backends;

	if (!all || i >= all->n_backends + all->n_removed)
		return NULL;
	return i < all->n_backends ? all->backends[i] : all->removed[i - all->n_backends];
}

static bool has_address(const Holdfast__BackendState *b, const struct hf_address *address)
{
	struct hf_address own;

	return hf_address_parse(b->address, &own) == 0 && hf_address_equal(&own, address);
}

/* Whether the node has a backend that the target selects. Backends with the address `except` do not
 * count; it may be NULL. */
static bool has_target(const struct hf_node *n, const char *target, const struct hf_address *except)
{
	const Holdfast__BackendState *b;

	for (size_t i = 0; (b = backend_at(n, i)); i++)
		if (hf_override_names(target, b->pool, b->name) &&
		    !(except && has_address(b, except)))
			return true;
	return false;
}

void hf_targets_add(struct hf_targets *t, const char *target)
{
	for (uint32_t i = 0; i < t->count; i++)
		if (strcmp(t->text[i], target) == 0)
			return;
	t->text = hf_resize_array(t->text, t->count + 1, sizeof(*t->text));
	snprintf(t->text[t->count++], sizeof(t->text[0]), "%.159s", target);
}

static void add_target(struct hf_targets *t, const char *pool, const char *name)
{
	hf_targets_add(t, HF_FORMAT("%s/%s", pool, name));
}

/* Adds a target for each backend with this address in `pool`, which is "+" for all pools. A target
 * is limited to one pool if a backend with another address has the same name. */
static void add_by_address(struct hf_targets *t, const char *instance, const char *only,
			   const char *pool, const struct hf_address *address)
{
	HF_SCOPED_CLUSTER *c = hf_gather(instance, HF_PART_BACKENDS, only);
	const Holdfast__BackendState *b;

	HF_EACH_NODE (n, c)
		for (size_t i = 0; (b = backend_at(n, i)); i++) {
			if (!has_address(b, address) ||
			    (strcmp(pool, "+") != 0 && strcmp(pool, b->pool) != 0))
				continue;
			add_target(t,
				   has_target(n, HF_FORMAT("+/%s", b->name), address) ? b->pool
										      : pool,
				   b->name);
		}
}

/* If a backend is named `name`, which is an address, drops all other targets with a warning.
 * Backends from DNS are named after their addresses, and a script that names one does not mean the
 * same server under other names. */
static void prefer_name(struct hf_targets *t, const char *pool, const char *name)
{
	bool is_name = false;

	for (uint32_t i = 0; i < t->count; i++)
		is_name |= strcmp(strchr(t->text[i], '/') + 1, name) == 0;
	if (!is_name)
		return;
	for (uint32_t i = 0; i < t->count; i++)
		if (strcmp(strchr(t->text[i], '/') + 1, name) != 0)
			hf_warning("a backend is called %s, so %s is not meant, although it has "
				   "that address; name it in another command",
				   name, t->text[i] + (t->text[i][0] == '+' ? 2 : 0));
	t->count = 0;
	add_target(t, pool, name);
}

void hf_targets_free(struct hf_targets *t)
{
	free(t->text);
}

struct hf_targets hf_targets_resolve(const char *instance, const char *name)
{
	const struct hf_backend_name parsed = hf_backend_name_parse(name);
	const char *pool = parsed.pool[0] ? parsed.pool : "+", *backend = parsed.backend;
	struct hf_targets t = { .count = 0 };
	char own_name[HF_CONFIG_NAME_MAX + 1];
	struct hf_address address;

	if (hf_address_parse(backend, &address) < 0) {
		add_target(&t, pool, backend);
		return t;
	}
	add_by_address(&t, instance, HF_HERE, pool, &address);
	if (!t.count)
		add_by_address(&t, instance, NULL, pool, &address);
	prefer_name(&t, pool, backend);
	hf_endpoint_default_name(&address, own_name);
	/* No backend has the address, but an override may remain under its default name. */
	if (!t.count)
		add_target(&t, pool, own_name);
	return t;
}

bool hf_target_is_only_elsewhere(const char *instance, const char *node, const char *target)
{
	HF_SCOPED_CLUSTER *c = hf_gather(instance, HF_PART_BACKENDS, NULL);
	bool is_elsewhere = false;

	HF_EACH_NODE (n, c) {
		if (!has_target(n, target, NULL))
			continue;
		if (strcmp(n->name, node) == 0)
			return false;
		is_elsewhere = true;
	}
	return is_elsewhere;
}
