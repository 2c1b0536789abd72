// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/leaving.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/plan/core/tables.h"

bool hf_leaving_is_served(const struct hf_service_table *table, const struct hf_service *s)
{
	const struct hf_service *next =
		hf_service_lookup_slow(table, s->address, s->family, s->port, s->protocol);

	return next && !next->is_draining && next->vip_bits <= s->vip_bits &&
	       hf_service_has_port(next, s->port) && hf_service_has_port(next, s->last_port);
}

int hf_leaving_add(struct hf_leaving *l, const struct hf_service *service, struct hf_ms until)
{
	struct hf_left_service *left = reallocarray(l->all, l->count + 1, sizeof(*left));

	if (!left)
		return -ENOMEM;
	l->all = left;
	left += l->count++;
	*left = (struct hf_left_service){ *service, until };
	left->service.is_draining = 1;
	/* Another service may have its id, so its traffic is not counted. */
	left->service.id = HF_MAX_SERVICES;
	return 0;
}

int hf_leaving_update(struct hf_leaving *l, const struct hf_service_table *former,
		      struct hf_service_table *next, struct hf_ms now, struct hf_ms drain)
{
	const struct hf_ms end = HF_MS(now.ms + drain.ms);
	struct hf_leaving still = { .count = 0 };
	int err = 0;

	for (uint32_t i = 0; i < l->count && !err; i++) {
		const struct hf_ms until = l->all[i].until.ms < end.ms ? l->all[i].until : end;

		if (now.ms < until.ms && !hf_leaving_is_served(next, &l->all[i].service))
			err = hf_leaving_add(&still, &l->all[i].service, until);
	}
	for (uint32_t i = 0; former && i < HF_SERVICE_CELLS && !err; i++) {
		const struct hf_service *s = &former->cell[i];

		if (s->protocol && !s->is_draining && !hf_leaving_is_served(next, s) && drain.ms)
			err = hf_leaving_add(&still, s, end);
	}
	if (err) {
		hf_leaving_clear(&still);
		return err;
	}
	for (uint32_t i = 0; i < still.count; i++)
		hf_service_table_add(next, &still.all[i].service);
	hf_leaving_clear(l);
	*l = still;
	return 0;
}

void hf_leaving_end(struct hf_leaving *l, const struct hf_prefix *vips, struct hf_ms now)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const struct hf_prefix its = hf_service_vips(&l->all[i].service);

		if (hf_prefix_equal(&its, vips))
			l->all[i].until = now;
	}
}

void hf_leaving_clear(struct hf_leaving *l)
{
	free(l->all);
	*l = (struct hf_leaving){ .count = 0 };
}

bool hf_leaving_has(const struct hf_leaving *l, const struct hf_service *s)
{
	for (uint32_t i = 0; i < l->count; i++) {
		const struct hf_service *left = &l->all[i].service;

		if (left->ports == s->ports && left->protocol == s->protocol &&
		    left->vip_bits == s->vip_bits &&
		    !memcmp(left->address, s->address, sizeof(s->address)))
			return true;
	}
	return false;
}

bool hf_leaving_has_pool(const struct hf_leaving *l, uint16_t pool)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (l->all[i].service.pool == pool)
			return true;
	return false;
}

bool hf_leaving_is_over(const struct hf_leaving *l, struct hf_ms now)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (now.ms >= l->all[i].until.ms)
			return true;
	return false;
}

struct hf_ms hf_leaving_time_left(const struct hf_leaving *l, struct hf_ms now)
{
	struct hf_ms most = { 0 };

	for (uint32_t i = 0; i < l->count; i++)
		if (l->all[i].until.ms - now.ms > most.ms)
			most.ms = l->all[i].until.ms - now.ms;
	return most;
}
