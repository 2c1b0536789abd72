// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/naming.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/quic_lb.h"

static int put_name(void *dataplane, const struct hf_server_id *id, __u32 backend)
{
	return hf_dataplane_set_server_id(dataplane, id, backend);
}

static void remove_name(void *dataplane, const struct hf_server_id *id)
{
	hf_dataplane_remove_server_id(dataplane, id);
}

static int put_format(struct hf_naming *n, uint16_t pool, const struct hf_quic_formats *formats)
{
	if (!n->formats[pool])
		n->formats[pool] = calloc(1, sizeof(*formats));
	if (!n->formats[pool])
		return -ENOMEM;
	if (memcmp(n->formats[pool], formats, sizeof(*formats)) == 0)
		return 0;
	*n->formats[pool] = *formats;
	return hf_dataplane_set_quic_formats(n->dataplane, pool, formats);
}

static int put_formats(struct hf_naming *n, const struct hf_config *config,
		       const uint16_t *pool_ids)
{
	bool has[HF_MAX_POOLS] = { false };
	int err = 0;

	for (uint32_t i = 0; i < config->pool_count && !err; i++) {
		const struct hf_config_pool *pool = &config->pools[i];
		struct hf_quic_formats formats;

		if (!pool->quic_count)
			continue;
		formats = hf_quic_formats(pool, &n->keys[i]);
		err = put_format(n, pool_ids[i], &formats);
		has[pool_ids[i]] = true;
	}
	for (uint32_t i = 0; i < HF_MAX_POOLS && !err; i++) {
		if (!n->formats[i] || has[i])
			continue;
		hf_dataplane_set_quic_formats(n->dataplane, i, NULL);
		free(n->formats[i]);
		n->formats[i] = NULL;
	}
	return err;
}

static int put_cookie(struct hf_naming *n, uint16_t pool, const struct hf_cookie_format *format)
{
	if (memcmp(&n->cookies[pool], format, sizeof(*format)) == 0)
		return 0;
	n->cookies[pool] = *format;
	return hf_dataplane_set_cookie_format(n->dataplane, pool, format);
}

static int put_cookies(struct hf_naming *n, const struct hf_config *config,
		       const uint16_t *pool_ids)
{
	static const struct hf_cookie_format none;
	bool is_there[HF_MAX_POOLS] = { false };
	int err = 0;

	for (uint32_t i = 0; i < config->pool_count && !err; i++) {
		struct hf_cookie_format format = hf_cookie_format(&config->pools[i], &n->keys[i]);

		err = put_cookie(n, pool_ids[i], &format);
		is_there[pool_ids[i]] = true;
	}
	for (uint32_t i = 0; i < HF_MAX_POOLS && !err; i++)
		if (!is_there[i])
			err = put_cookie(n, i, &none);
	return err;
}

int hf_naming_apply(struct hf_naming *n, const struct hf_plan *plan, const uint16_t *pool_ids,
		    const struct hf_backends *backends)
{
	static const struct hf_server_ids_calls calls = { put_name, remove_name };
	struct hf_server_ids next;
	int err = 0;

	if (!n->keys || n->config != plan->config)
		return 0;
	err = hf_server_ids_list(&next, plan, pool_ids, backends, &n->in_force);
	if (!err)
		err = hf_server_ids_change(&n->in_force, &next, &calls, n->dataplane);
	if (!err)
		err = put_formats(n, plan->config, pool_ids);
	if (!err)
		err = put_cookies(n, plan->config, pool_ids);
	if (err) {
		free(next.entry);
		return err;
	}
	free(n->in_force.entry);
	n->in_force = next;
	return 0;
}

uint16_t hf_naming_find(const struct hf_naming *n, uint16_t pool, const uint8_t *bytes,
			size_t length)
{
	const struct hf_quic_formats *formats = n->formats[pool];
	const struct hf_quic_format *format;
	const struct hf_named_backend *found;
	struct hf_server_id key = { .pool = pool };
	struct hf_quic_id id = { 0 };

	if (!formats || !length || length > sizeof(id.byte))
		return HF_NO_BACKEND;
	memcpy(id.byte, bytes, length);
	format = &formats->format[hf_quic_rotation(&id)];
	if (!format->length || format->length >= length)
		return HF_NO_BACKEND;
	hf_quic_lb_read(format, &id);
	key.length = format->length;
	memcpy(key.id, id.server_id, sizeof(key.id));
	found = hf_server_ids_find(&n->in_force, &key);
	return found ? found->backend : HF_NO_BACKEND;
}

void hf_naming_clear(struct hf_naming *n)
{
	for (uint32_t i = 0; i < HF_MAX_POOLS; i++)
		free(n->formats[i]);
	free(n->in_force.entry);
}
