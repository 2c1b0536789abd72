// SPDX-License-Identifier: BSD-2-Clause
/* Connection IDs that name backends. The rules are those of draft-ietf-quic-load-balancers. */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/internal.h"
#include "lib/config/server_id.h"
#include "lib/config/sorting.h"

#define NONCE_MIN     4
#define BOTH_MAX      19 /* of the 20 bytes of an ID the first one is taken */
#define BOTH_IN_BLOCK 16

static int check_format(struct hf_config_checker *c, uint32_t pool, uint32_t i)
{
	const struct written_quic *written = &c->written->pools[pool].quic[i];
	struct hf_config_quic *all = c->config->pools[pool].quic, *q = &all[i];
	uint32_t rest;

	if (hf_config_number(c, written->rotation, 0, 0, HF_CONFIG_QUIC_MAX - 1,
			     hf_config_path("pools[%u].quic_lb[%u].rotation", pool, i),
			     &q->rotation) < 0 ||
	    hf_config_number(c, written->server_id_length, 8, 1, HF_CONFIG_SERVER_ID_MAX,
			     hf_config_path("pools[%u].quic_lb[%u].server_id_length", pool, i),
			     &q->server_id_length) < 0)
		return -EINVAL;
	rest = BOTH_IN_BLOCK - q->server_id_length;
	if (hf_config_number(c, written->nonce_length, rest < NONCE_MIN ? NONCE_MIN : rest,
			     NONCE_MIN, BOTH_MAX - q->server_id_length,
			     hf_config_path("pools[%u].quic_lb[%u].nonce_length", pool, i),
			     &q->nonce_length) < 0)
		return -EINVAL;
	q->key_file = written->key_file;
	for (uint32_t j = 0; j < i; j++)
		if (all[j].rotation == q->rotation)
			return hf_config_fault(
				c, hf_config_path("pools[%u].quic_lb[%u].rotation", pool, i),
				"%u is already used; each entry needs its own", q->rotation);
	return 0;
}

static int read_server_id(struct hf_config_checker *c, uint32_t pool, uint32_t i, uint32_t longest)
{
	const struct written_backend *written = &c->written->pools[pool].backends[i];
	struct hf_config_backend *backend = &c->config->pools[pool].backends[i];
	const char *path = hf_config_path("pools[%u].backends[%u].server_id", pool, i), *end;
	size_t length;

	hf_server_id_of_name(backend->name, backend->server_id);
	if (!written->server_id)
		return 0;
	if (!longest)
		return hf_config_fault(c, path, "needs quic_lb in the pool");
	memset(backend->server_id, 0, sizeof(backend->server_id));
	if (sodium_hex2bin(backend->server_id, sizeof(backend->server_id), written->server_id,
			   strlen(written->server_id), NULL, &length, &end) < 0 ||
	    *end)
		return hf_config_fault(c, path, "\"%.40s\" is not 1 to %d bytes as hex digits",
				       written->server_id, HF_CONFIG_SERVER_ID_MAX);
	if (length < longest)
		return hf_config_fault(c, path, "%zu bytes, but quic_lb reads %u", length, longest);
	return 0;
}

struct named {
	const uint8_t *server_id;
	uint32_t length; /* bytes that are compared */
};

static int order_server_ids(const void *left, const void *right)
{
	const struct named *a = left, *b = right;

	return memcmp(a->server_id, b->server_id, a->length);
}

/* Returns the index of a backend whose server ID begins like that of an earlier one, in the first
 * `shortest` bytes; -1: there is none. */
static long find_namesake(const struct hf_config_pool *pool, uint32_t shortest)
{
	struct named *named = calloc(pool->backend_count + 1, sizeof(*named));
	long twin = -1;

	for (uint32_t i = 0; named && i < pool->backend_count; i++)
		named[i] = (struct named){ pool->backends[i].server_id, shortest };
	if (named)
		twin = hf_config_find_twin(named, pool->backend_count, sizeof(*named),
					   order_server_ids);
	free(named);
	return twin;
}

int hf_config_check_quic(struct hf_config_checker *c, uint32_t i)
{
	struct hf_config_pool *pool = &c->config->pools[i];
	uint32_t longest = 0, shortest = HF_CONFIG_SERVER_ID_MAX;
	long twin;

	pool->quic_count = c->written->pools[i].quic_count;
	for (uint32_t q = 0; q < pool->quic_count; q++) {
		uint32_t *length = &pool->quic[q].server_id_length;

		if (check_format(c, i, q) < 0)
			return -EINVAL;
		longest = *length > longest ? *length : longest;
		shortest = *length < shortest ? *length : shortest;
	}
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (read_server_id(c, i, b, longest) < 0)
			return -EINVAL;
	twin = longest ? find_namesake(pool, shortest) : -1;
	if (twin >= 0)
		return hf_config_fault(c,
				       hf_config_path("pools[%u].backends[%ld].server_id", i, twin),
				       "another backend's begins with the same %u byte%s; use "
				       "another one, or a longer server_id_length",
				       shortest, shortest == 1 ? "" : "s");
	return 0;
}
