// SPDX-License-Identifier: BSD-2-Clause
/* Encodes, validates and decodes the entry of the cluster's KV store that describes a removed pool
 * member to other nodes. Such a backend has left its pool's list, but still has flows, or can serve
 * as a fallback if the list has no usable member left. */
#include "lbnode/health/core/removed_kv.h"

#include <stdio.h>
#include <string.h>

#include "lbnode/health/core/verdict.h"
#include "lib/base/text.h"

void hf_removed_kv_encode(struct hf_removed_kv_body *body, const char *pool,
			  const struct hf_pool_member *m, struct hf_stamp fallback_until)
{
	*body = (struct hf_removed_kv_body){ .identity = m->identity,
					     .check_digest = m->removal.check_digest,
					     .fallback_until_stamp = fallback_until,
					     .weight = m->weight,
					     .port = m->port,
					     .family = m->address.family,
					     .is_unchecked = m->is_unchecked,
					     .is_dropped_by_source =
						     m->removal.is_dropped_by_source };
	memcpy(body->address, m->address.word, sizeof(body->address));
	snprintf(body->pool, sizeof(body->pool), "%s", pool);
	snprintf(body->name, sizeof(body->name), "%s", m->name);
}

static struct hf_address read_address(const struct hf_removed_kv_body *body)
{
	struct hf_address address = { .family = body->family };

	memcpy(address.word, body->address, hf_address_length(body->family));
	return address;
}

static bool is_name(const char name[HF_CONFIG_NAME_MAX + 1])
{
	return !name[HF_CONFIG_NAME_MAX] && hf_text_is_name(name, strlen(name));
}

/* Returns false if the entry is of another kind or invalid, or if its key does not match its
 * body. */
bool hf_removed_kv_decode(const struct hf_kv_entry *entry, struct hf_removed_kv_body *body)
{
	struct hf_member_kv_key key;
	struct hf_address address;

	if (!hf_member_kv_key_parse(entry, HF_KV_REMOVED_BACKEND, &key) ||
	    entry->body_length < sizeof(*body))
		return false;
	memcpy(body, entry->body, sizeof(*body));
	if (body->family != 4 && body->family != 6)
		return false;
	address = read_address(body);
	return hf_address_is_routable(&address) && body->weight && is_name(body->pool) &&
	       is_name(body->name) && key.member == hf_health_key(body->pool, body->identity);
}

struct hf_pool_member hf_removed_kv_to_member(const struct hf_removed_kv_body *body,
					      const struct hf_config_pool *pool)
{
	struct hf_endpoint endpoint = { .address = read_address(body), .weight = body->weight };
	struct hf_pool_member m;

	memcpy(endpoint.name, body->name, sizeof(endpoint.name));
	m = hf_member_from_endpoint(pool, &endpoint);
	m.identity = body->identity;
	m.port = body->port;
	m.is_unchecked = body->is_unchecked;
	m.is_removed = true;
	m.removal.check_digest = body->check_digest;
	m.removal.was_fallback_elsewhere = body->is_fallback;
	m.removal.is_dropped_by_source = body->is_dropped_by_source;
	m.removal.is_fallback_allowed =
		body->fallback_until_stamp.tenths && hf_config_has_discovery(&pool->discover);
	return m;
}
