// SPDX-License-Identifier: BSD-2-Clause
/* Validates the formats of QUIC connection IDs that carry a server ID. The rules are those of
 * draft-ietf-quic-load-balancers. */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/internal.h"
#include "lib/config/server_id.h"
#include "lib/config/sorting.h"

#define NONCE_MIN	   4
#define ID_AND_NONCE_MAX   19 /* a connection ID has up to 20 bytes, and the first is reserved */
#define ID_AND_NONCE_BLOCK 16

static int validate_format(const struct hf_yaml_node *w, struct hf_config_quic *all)
{
	struct hf_config_quic *q = &all[w->index];
	const uint32_t rest = ID_AND_NONCE_BLOCK - q->server_id_length;

	q->nonce_length = rest < NONCE_MIN ? NONCE_MIN : rest;
	if (hf_config_read_number(hf_yaml_get(w, "nonce_length"), HF_KEY_NUMBER, NONCE_MIN,
				  ID_AND_NONCE_MAX - q->server_id_length, &q->nonce_length) < 0)
		return -EINVAL;
	for (uint32_t i = 0; i < w->index; i++)
		if (all[i].rotation == q->rotation)
			return hf_config_fault(w, "rotation",
					       "%u is already used; each entry needs its own",
					       q->rotation);
	return 0;
}

static int read_server_id(const struct hf_yaml_node *w, struct hf_config_backend *backend,
			  uint32_t longest)
{
	const char *text = hf_yaml_get_text(w, "server_id"), *end;
	size_t length;

	hf_server_id_of_name(backend->name, backend->server_id);
	if (!text)
		return 0;
	if (!longest)
		return hf_config_fault(w, "server_id", "needs quic_lb in the pool");
	memset(backend->server_id, 0, sizeof(backend->server_id));
	if (sodium_hex2bin(backend->server_id, sizeof(backend->server_id), text, strlen(text), NULL,
			   &length, &end) < 0 ||
	    *end)
		return hf_config_fault(w, "server_id",
				       "\"%.40s\" is not 1 to %d bytes as hex digits", text,
				       HF_CONFIG_SERVER_ID_MAX);
	if (length < longest)
		return hf_config_fault(w, "server_id", "%zu bytes, but quic_lb reads %u", length,
				       longest);
	return 0;
}

static int compare_server_ids(const void *left, const void *right)
{
	return memcmp(left, right, HF_CONFIG_SERVER_ID_MAX);
}

/* Returns the index of a backend whose server ID begins like that of an earlier one, in the first
 * `shortest` bytes; -1: there is none. */
static long find_duplicate_server_id(const struct hf_config_pool *pool, uint32_t shortest)
{
	uint8_t(*ids)[HF_CONFIG_SERVER_ID_MAX] = calloc(pool->backend_count + 1, sizeof(*ids));
	long duplicate;

	if (!ids)
		return -1;
	for (uint32_t i = 0; i < pool->backend_count; i++)
		memcpy(ids[i], pool->backends[i].server_id, shortest);
	duplicate = hf_config_find_duplicate(ids, pool->backend_count, sizeof(*ids),
					     compare_server_ids);
	free(ids);
	return duplicate;
}

int hf_config_validate_quic(const struct hf_yaml_node *w, struct hf_config_pool *pool)
{
	uint32_t longest = 0, shortest = HF_CONFIG_SERVER_ID_MAX;
	long duplicate;

	for (uint32_t q = 0; q < pool->quic_count; q++) {
		uint32_t *length = &pool->quic[q].server_id_length;

		if (validate_format(hf_yaml_get_entry(w, "quic_lb", q), pool->quic) < 0)
			return -EINVAL;
		longest = *length > longest ? *length : longest;
		shortest = *length < shortest ? *length : shortest;
	}
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (read_server_id(hf_yaml_get_entry(w, "backends", b), &pool->backends[b],
				   longest) < 0)
			return -EINVAL;
	duplicate = longest ? find_duplicate_server_id(pool, shortest) : -1;
	if (duplicate >= 0)
		return hf_config_fault(hf_yaml_get_entry(w, "backends", duplicate), "server_id",
				       "another backend's begins with the same %u byte%s; use "
				       "another one, or a longer server_id_length",
				       shortest, shortest == 1 ? "" : "s");
	return 0;
}
