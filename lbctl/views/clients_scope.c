// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/clients.h"

#include <string.h>

#include "lbctl/client/query.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"

static bool is_pool_known(const struct hf_cluster *cluster, const char *pool)
{
	HF_EACH_NODE (n, cluster) {
		HF_EACH (s, n->services, services)
			if (strcmp(s->pool, pool) == 0)
				return true;
		HF_EACH (b, n->backends, backends)
			if (strcmp(b->pool, pool) == 0)
				return true;
	}
	return false;
}

static const char *pool_of(const struct hf_subject *s)
{
	return s->kind == HF_SUBJECT_SERVICE ? s->service->pool : s->backend->pool;
}

/* Returns the services or backends with this name, within the scope's pool if it has one. If all
 * are in one pool, narrows the scope to that pool. Logs an error if there are none. */
static struct hf_subject *find_subjects(struct hf_clients_scope *scope,
					const struct hf_cluster *cluster, enum hf_subject_kind kind,
					const char *name, uint32_t *count)
{
	uint32_t found;
	struct hf_subject *list = hf_subjects_find(cluster, kind, name, &found);
	bool has_one_pool = true;

	*count = 0;
	HF_EACH_IN (s, list, found) {
		if (scope->pool && strcmp(scope->pool, pool_of(s)) != 0)
			continue;
		list[(*count)++] = *s;
		has_one_pool &= strcmp(pool_of(s), pool_of(list)) == 0;
	}
	if (!*count)
		hf_error("there is no %s %.80s%s%s; `lbctl %ss` lists them",
			 hf_subject_kind_name(kind), name, found ? " in pool " : "",
			 found ? scope->pool : "", hf_subject_kind_name(kind));
	else if (has_one_pool)
		scope->pool = pool_of(list);
	return list;
}

int hf_clients_scope_resolve(struct hf_clients_scope *scope, const struct hf_context *c,
			     const struct hf_cluster *cluster)
{
	*scope = (struct hf_clients_scope){ .pool = c->pool };
	if (c->pool && !is_pool_known(cluster, c->pool)) {
		hf_error("there is no pool %.80s; `lbctl backends` lists them", c->pool);
		return HF_EXIT_USAGE;
	}
	if (c->service) {
		scope->services = find_subjects(scope, cluster, HF_SUBJECT_SERVICE, c->service,
						&scope->service_count);
		if (!scope->service_count)
			return HF_EXIT_USAGE;
		/* If --service names a pool, filter by the pool alone, instead of listing its
		 * services, which may be thousands. */
		if (scope->pool && strcmp(scope->pool, c->service) == 0)
			scope->service_count = 0;
	}
	if (c->backend)
		scope->backends = find_subjects(scope, cluster, HF_SUBJECT_BACKEND, c->backend,
						&scope->backend_count);
	return c->backend && !scope->backend_count ? HF_EXIT_USAGE : HF_EXIT_OK;
}

void hf_clients_scope_free(struct hf_clients_scope *scope)
{
	free(scope->services);
	free(scope->backends);
}

/* Adds the address unless it is already listed: a backend of several pools usually has the same
 * address in all. */
static void add_backend_address(Holdfast__ClientsAsk *request, char *address)
{
	HF_EACH (listed, request, backends)
		if (strcmp(listed, address) == 0)
			return;
	request->backends[request->n_backends++] = address;
}

bool hf_clients_scope_pack(const struct hf_clients_scope *scope, uint64_t session,
			   struct hf_daemon_query *query)
{
	HF_SCOPED Holdfast__ServiceKey *keys = hf_allocate(scope->service_count, sizeof(*keys));
	HF_SCOPED Holdfast__ServiceKey **services =
		hf_allocate(scope->service_count, sizeof(Holdfast__ServiceKey *));
	HF_SCOPED char **backends = hf_allocate(scope->backend_count, sizeof(char *));
	Holdfast__ClientsAsk request = HOLDFAST__CLIENTS_ASK__INIT;

	request.session = session;
	request.begin = true;
	request.pool = (char *)(scope->pool ?: "");
	request.services = services;
	request.backends = backends;
	HF_EACH_IN (s, scope->services, scope->service_count) {
		Holdfast__ServiceKey *key = &keys[request.n_services];

		holdfast__service_key__init(key);
		key->address = s->service->address;
		key->port = s->service->port;
		key->protocol = s->service->protocol;
		services[request.n_services++] = key;
	}
	HF_EACH_IN (b, scope->backends, scope->backend_count)
		add_backend_address(&request, b->backend->address);
	hf_query_set_lbnode_request(query, "clients", &request.base);
	if (query->length && request.n_backends <= HF_CLIENTS_BACKENDS_MAX)
		return true;
	hf_error("the name stands for too many services or backends; add a port, or --pool");
	return false;
}
