// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/diff.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/asking/sums.h"
#include "lib/cluster/maglev.h"

#define SERVICE_TEXT 96

void hf_change_add(struct hf_changes *changes, const char *what, uint64_t flows, const char *format,
		   ...)
{
	va_list arguments;
	char *text;

	va_start(arguments, format);
	text = hf_write_text(format, arguments);
	va_end(arguments);
	changes->list = hf_grow(changes->list, changes->count + 1, sizeof(*changes->list));
	changes->list[changes->count++] = (struct hf_change){ what, flows, text };
}

void hf_changes_free(struct hf_changes *changes)
{
	for (uint32_t i = 0; i < changes->count; i++)
		free(changes->list[i].text);
	free(changes->list);
}

/* Counts the flows of a backend, or of the whole pool if `backend` is NULL. */
static uint64_t count_flows(const struct hf_cluster *c, const char *pool, const char *backend)
{
	uint64_t sum = 0;

	for (uint32_t i = 0; i < c->count; i++) {
		const Holdfast__Backends *list = c->nodes[i].backends;

		for (size_t k = 0; list && k < list->n_backends; k++)
			if (strcmp(list->backends[k]->pool, pool) == 0 &&
			    (!backend || strcmp(list->backends[k]->name, backend) == 0))
				sum += list->backends[k]->pins;
	}
	return sum;
}

/* Writes a service without its pool, such as "203.0.113.10 port 80 tcp". */
static char *write_service(const char *vips, const char *protocol, const char *ports,
			   char text[SERVICE_TEXT])
{
	snprintf(text, SERVICE_TEXT, "%s port %s %s", vips, ports, protocol);
	return text;
}

static char *write_configured(const struct hf_config_service *s, char text[SERVICE_TEXT])
{
	char vips[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	return write_service(hf_vips_format(&s->vips, vips),
			     hf_protocol_format(s->protocol, protocol),
			     hf_ports_format(s->port, s->last_port, ports), text);
}

static char *write_present(const Holdfast__ServiceState *s, char text[SERVICE_TEXT])
{
	char ports[HF_PORTS_TEXT];

	return write_service(s->address, s->protocol, hf_service_ports(s, ports), text);
}

/* Adds the removal of a service. Flows are only counted by backend, so the number is that of the
 * whole pool. */
static void diff_left_service(struct hf_changes *changes, const struct hf_cluster *c,
			      const Holdfast__ServiceState *s, const struct hf_config *config)
{
	char text[SERVICE_TEXT];
	struct hf_prefix vips;
	bool has_others = false;

	hf_prefix_parse(s->address, &vips);
	for (uint32_t i = 0; i < config->service_count; i++)
		has_others |= hf_prefix_equal(&config->services[i].vips, &vips);
	hf_change_add(
		changes, "service", count_flows(c, s->pool, NULL),
		"- %s: new connections are refused, and open ones in pool %s end after %u s%s",
		write_present(s, text), s->pool, config->timeouts.drain_ms / 1000,
		has_others ? "" : "; then the address is withdrawn");
}

/* Compares a configured service with the present ones, and marks the one that stays in `stays`. */
static void diff_service(struct hf_changes *changes, const Holdfast__Services *list, bool *stays,
			 const struct hf_config_service *next, const char *pool)
{
	const Holdfast__ServiceState *now = NULL;
	char text[SERVICE_TEXT], present[SERVICE_TEXT];

	write_configured(next, text);
	for (size_t i = 0; i < list->n_services && !now; i++) {
		if (strcmp(write_present(list->services[i], present), text) != 0)
			continue;
		now = list->services[i];
		stays[i] = true;
	}
	if (!now)
		hf_change_add(changes, "service", 0, "+ %s, pool %s", text, pool);
	else if (strcmp(now->pool, pool) != 0)
		hf_change_add(changes, "service", 0,
			      "~ %s: pool %s instead of %s; flows stay where they are", text, pool,
			      now->pool);
}

static void diff_services(struct hf_changes *changes, const struct hf_cluster *c,
			  const Holdfast__Services *list, const struct hf_config *config)
{
	bool *stays = hf_allocate(list->n_services, sizeof(*stays));

	for (uint32_t i = 0; i < config->service_count; i++)
		diff_service(changes, list, stays, &config->services[i],
			     config->pools[config->services[i].pool].name);
	for (size_t i = 0; i < list->n_services; i++)
		if (!stays[i])
			diff_left_service(changes, c, list->services[i], config);
	free(stays);
}

/* The backends that a pool has now. */
struct members {
	const Holdfast__BackendState **list;
	uint32_t count;
};

static struct members list_members(const Holdfast__Backends *all, const char *pool)
{
	struct members m = { hf_allocate(all->n_backends, sizeof(Holdfast__BackendState *)), 0 };

	for (size_t i = 0; i < all->n_backends; i++)
		if (strcmp(all->backends[i]->pool, pool) == 0)
			m.list[m.count++] = all->backends[i];
	return m;
}

/* Returns the member's index, or m->count if there is none. */
static uint32_t find_member(const struct members *m, const char *name)
{
	uint32_t i = 0;

	while (i < m->count && strcmp(m->list[i]->name, name) != 0)
		i++;
	return i;
}

static bool has_backend(const struct hf_config_pool *pool, const char *name)
{
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (strcmp(pool->backends[b].name, name) == 0)
			return true;
	return false;
}

static bool is_spare_backup(const Holdfast__BackendState *b)
{
	return b->backup && !b->weight && hf_backend_is(b, HF_USABLE_UP);
}

/* Writes the listed backups that could serve to `next`, or the other listed backends. Returns their
 * number. */
static uint32_t list_listed(const struct members *m, const struct hf_config_pool *pool,
			    bool are_backups, struct hf_maglev_member *next)
{
	uint32_t count = 0;

	for (uint32_t b = 0; b < pool->backend_count; b++) {
		const struct hf_config_backend *backend = &pool->backends[b];
		uint32_t i, weight = backend->weight;

		if (backend->is_backup != are_backups || backend->is_drained)
			continue;
		i = find_member(m, backend->name);
		/* Backends that are down, or whose weight was overridden or reported, keep their
		 * present weight. */
		if (i < m->count && m->list[i]->configured_weight == weight &&
		    !is_spare_backup(m->list[i]))
			weight = m->list[i]->weight;
		if (weight)
			next[count++] = (struct hf_maglev_member){
				backend->name, weight,
				(uint16_t)(i < m->count ? i + 1 : m->count + b + 1)
			};
	}
	return count;
}

/* Writes the members that the pool's table would have to `next`. Returns their number. */
static uint32_t list_next(const struct members *m, const struct hf_config_pool *pool,
			  struct hf_maglev_member *next)
{
	uint32_t count = list_listed(m, pool, false, next);

	/* Members from a file or DNS stay. */
	for (uint32_t i = 0; i < m->count && hf_config_has_source(&pool->discover); i++)
		if (!has_backend(pool, m->list[i]->name) && m->list[i]->weight)
			next[count++] =
				(struct hf_maglev_member){ m->list[i]->name, m->list[i]->weight,
							   (uint16_t)(i + 1) };
	if (count < pool->min_backends)
		count += list_listed(m, pool, true, next + count);
	return count;
}

/* Returns the percentage of slots that would get another backend. 0: none, or it is unknown. */
static double count_moved_slots(const struct members *m, const struct hf_config_pool *pool)
{
	struct hf_maglev_member *now = hf_allocate(m->count, sizeof(*now));
	struct hf_maglev_member *next = hf_allocate(pool->backend_count + m->count, sizeof(*next));
	uint16_t *slots = hf_allocate(2UL * pool->table_size, sizeof(*slots));
	uint32_t now_count = 0, next_count = list_next(m, pool, next), moved = 0;

	for (uint32_t i = 0; i < m->count; i++)
		if (m->list[i]->weight)
			now[now_count++] =
				(struct hf_maglev_member){ m->list[i]->name, m->list[i]->weight,
							   (uint16_t)(i + 1) };
	if (now_count && next_count && !hf_maglev_fill(now, now_count, slots, pool->table_size) &&
	    !hf_maglev_fill(next, next_count, slots + pool->table_size, pool->table_size))
		for (uint32_t k = 0; k < pool->table_size; k++)
			moved += slots[k] != slots[pool->table_size + k];
	free(slots);
	free(next);
	free(now);
	return 100.0 * moved / pool->table_size;
}

static void diff_backend(struct hf_changes *changes, const struct hf_cluster *c,
			 const struct hf_config_pool *pool, const struct hf_config_backend *next,
			 const Holdfast__BackendState *now)
{
	const char *tunnel = hf_config_encapsulation_name(hf_config_kind(pool, next));
	char address[HF_ADDRESS_TEXT];

	hf_address_format(&next->address, address);
	if (hf_config_kind(pool, next) == HF_CONFIG_DIRECT && hf_cluster_node_at(c, address))
		tunnel = hf_config_encapsulation_name(hf_config_tunnel(pool));
	if (!now)
		hf_change_add(changes, "backend", 0, "+ %s/%s at %s, weight %u", pool->name,
			      next->name, address, next->weight);
	else if (strcmp(now->address, address) != 0)
		hf_change_add(changes, "backend", count_flows(c, pool->name, next->name),
			      "~ %s/%s at %s instead of %s, whose flows drain", pool->name,
			      next->name, address, now->address);
	else if ((strcmp(now->encapsulation, "none") == 0) != (strcmp(tunnel, "none") == 0))
		hf_change_add(changes, "backend", 0, "~ %s/%s encapsulation %s instead of %s",
			      pool->name, next->name, tunnel, now->encapsulation);
	else if (strcmp(now->encapsulation, tunnel) != 0)
		hf_change_add(changes, "backend", count_flows(c, pool->name, next->name),
			      "~ %s/%s by %s instead of %s: the flows of the former tunnel drain",
			      pool->name, next->name, tunnel, now->encapsulation);
	else if (now->configured_weight != next->weight)
		hf_change_add(changes, "backend", 0, "~ %s/%s weight %u instead of %u", pool->name,
			      next->name, next->weight, now->configured_weight);
}

static void diff_pool(struct hf_changes *changes, const struct hf_cluster *c,
		      const Holdfast__Backends *all, const struct hf_config_pool *pool)
{
	struct members m = list_members(all, pool->name);
	double moved = count_moved_slots(&m, pool);

	for (uint32_t b = 0; b < pool->backend_count; b++) {
		uint32_t i = find_member(&m, pool->backends[b].name);

		diff_backend(changes, c, pool, &pool->backends[b], i < m.count ? m.list[i] : NULL);
	}
	if (moved > 0 && !pool->has_one_active)
		hf_change_add(changes, "pool", 0,
			      "~ %s: %.1f %% of its slots change, so that share of new flows gets "
			      "another backend; its %lu flows stay",
			      pool->name, moved, (unsigned long)count_flows(c, pool->name, NULL));
	free(m.list);
}

static const struct hf_config_pool *find_config_pool(const struct hf_config *config,
						     const char *name)
{
	for (uint32_t p = 0; p < config->pool_count; p++)
		if (strcmp(config->pools[p].name, name) == 0)
			return &config->pools[p];
	return NULL;
}

static void diff_left_backend(struct hf_changes *changes, const struct hf_cluster *c,
			      const Holdfast__BackendState *b, const struct hf_config *config)
{
	const struct hf_config_pool *pool = find_config_pool(config, b->pool);

	if (!pool || (!has_backend(pool, b->name) && !hf_config_has_source(&pool->discover)))
		hf_change_add(changes, "backend", count_flows(c, b->pool, b->name),
			      "- %s/%s: its flows drain, for %u s at most", b->pool, b->name,
			      config->timeouts.drain_ms / 1000);
}

void hf_changes_find(struct hf_changes *changes, const struct hf_cluster *c,
		     const struct hf_node *n, const struct hf_config *config)
{
	diff_services(changes, c, n->services, config);
	for (uint32_t p = 0; p < config->pool_count; p++)
		diff_pool(changes, c, n->backends, &config->pools[p]);
	for (size_t i = 0; i < n->backends->n_backends; i++)
		diff_left_backend(changes, c, n->backends->backends[i], config);
}
