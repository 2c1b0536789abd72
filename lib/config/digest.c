// SPDX-License-Identifier: BSD-2-Clause
/*
 * Nodes compare digests to find out whether their configurations are equal, also while an upgrade
 * is under way. So a file must have the same digest in every version that accepts it:
 * tests/golden/configs has files with the digests that they keep.
 *
 * What is hashed now stays as it is. A new word, number or text of schema.c needs no code here:
 * hash_keys() adds it if it does not have its default. Add a file that uses it to
 * tests/golden/configs.
 */
#include "lib/config/digest.h"

#include <errno.h>
#include <string.h>

#include "lib/config/schema.h"
#include "lib/config/sections.h"
#include "lib/config/values.h"

static const unsigned char seed[crypto_generichash_BYTES_MIN] = "holdfast config";

static void hash_bytes(struct hf_config_hash *hash, const void *bytes, size_t size)
{
	crypto_generichash_update(&hash->state, bytes, size);
}

/* Includes the NUL, so that "ab", "c" differs from "a", "bc". */
static void hash_text(struct hf_config_hash *hash, const char *text)
{
	hash_bytes(hash, text, strlen(text) + 1);
}

static void hash_address(struct hf_config_hash *hash, const struct hf_address *address)
{
	hash_bytes(hash, &address->family, sizeof(address->family));
	hash_bytes(hash, address->word, sizeof(address->word));
}

static void hash_if_set(struct hf_config_hash *hash, const struct hf_config_key *key,
			const char *section)
{
	if (key->kind == HF_KEY_TEXT || key->kind == HF_KEY_NAME) {
		const char *text = *(const char *const *)(section + key->offset);

		if (!text || (key->default_text && strcmp(text, key->default_text) == 0))
			return;
		hash_text(hash, key->name);
		hash_text(hash, text);
	} else if (key->words || key->kind == HF_KEY_NUMBER || key->kind == HF_KEY_TIME ||
		   key->kind == HF_KEY_SECONDS) {
		const int64_t value = hf_config_get_number(key, section);

		if (value == key->default_value)
			return;
		hash_text(hash, key->name);
		/* A value that is the negation of the default, as with a boolean, is implied by the
		 * key's name, and is not hashed. */
		if (value != !key->default_value)
			hash_bytes(hash, &value, sizeof(value));
	}
}

/* Whether the section's struct was filled in. A missing section whose first key is required stays
 * all zeros. Its keys must not be hashed, since zero differs from their defaults. */
static bool is_filled(const struct hf_config_key *keys, const char *section)
{
	for (size_t i = 0; i < keys->size; i++)
		if (section[keys->offset + i])
			return true;
	return !keys->is_required;
}

/* Hashes each key of the class HF_DIGEST_IF_SET that differs from its default, also in inner
 * sections. */
static void hash_keys(struct hf_config_hash *hash, const struct hf_config_key *keys,
		      const void *section)
{
	for (const struct hf_config_key *key = keys; key->name; key++) {
		if (key->digest != HF_DIGEST_IF_SET)
			continue;
		if (key->kind != HF_KEY_SECTION)
			hash_if_set(hash, key, section);
		else if (is_filled(key->keys, (const char *)section + key->offset))
			hash_keys(hash, key->keys, (const char *)section + key->offset);
	}
}

/* Hashes the client prefixes that a service lists inline. The contents of a file of clients are
 * left out, because nodes see a change of that file at different times. */
static void hash_clients(struct hf_config_hash *hash, const char *key,
			 const struct hf_client_rule *rule)
{
	const uint64_t numbers[] = { rule->text_count, rule->list[0] ? rule->list[0]->hash : 0 };

	if (!rule->text_count)
		return;
	hash_text(hash, key);
	hash_bytes(hash, numbers, sizeof(numbers));
}

void hf_config_hash_service(struct hf_config_hash *hash, const struct hf_config_service *s,
			    const char *pool)
{
	const uint32_t numbers[] = { s->protocol, s->stateless | s->mptcp << 1 | s->vip_nodes << 2,
				     s->port, s->last_port, s->vips.length };

	hash_address(hash, &s->vips.address);
	hash_bytes(hash, numbers, sizeof(numbers));
	hash_text(hash, pool);
	hash_keys(hash, hf_config_service_keys, s);
	hash_clients(hash, "allow", &s->allow);
	hash_clients(hash, "deny", &s->deny);
}

void hf_config_hash_init(struct hf_config_hash *hash)
{
	crypto_generichash_init(&hash->state, seed, sizeof(seed), crypto_generichash_BYTES_MIN);
}

void hf_config_hash_begin(struct hf_config_hash *hash, const struct hf_config *config)
{
	hf_config_hash_init(hash);
	for (uint32_t i = 0; i < config->service_count; i++)
		hf_config_hash_service(hash, &config->services[i],
				       config->pools[config->services[i].pool].name);
}

static void hash_quic(struct hf_config_hash *hash, const struct hf_config_quic *q)
{
	const uint32_t numbers[] = { q->rotation, q->server_id_length, q->nonce_length,
				     q->key_file != NULL };

	hash_bytes(hash, numbers, sizeof(numbers));
	hash_keys(hash, hf_config_quic_keys, q);
}

void hf_config_hash_pool(struct hf_config_hash *hash, const struct hf_config_pool *pool,
			 uint32_t backend_count)
{
	const uint32_t numbers[] = { pool->encapsulation,    pool->gue_port,
				     pool->table_size,	     pool->last_chance,
				     pool->no_backend,	     pool->client_ipv4_bits,
				     pool->client_ipv6_bits, backend_count };
	struct hf_config_pool hashed = *pool;

	/* The key `preempt` counts if it is written as false, so that files keep their digests. */
	hashed.preempts = pool->has_preempt_false;
	hash_text(hash, pool->name);
	hash_bytes(hash, numbers, sizeof(numbers));
	if (pool->cookie_bits)
		hash_bytes(hash, &pool->cookie_bits, sizeof(pool->cookie_bits));
	for (uint32_t i = 0; i < pool->quic_count; i++)
		hash_quic(hash, &pool->quic[i]);
	hash_keys(hash, hf_config_pool_keys, &hashed);
}

void hf_config_hash_backend(struct hf_config_hash *hash, const char *name,
			    const struct hf_address *address, uint32_t weight)
{
	hash_text(hash, name);
	hash_address(hash, address);
	hash_bytes(hash, &weight, sizeof(weight));
}

uint64_t hf_config_hash_end(struct hf_config_hash *hash)
{
	unsigned char bytes[crypto_generichash_BYTES_MIN];
	uint64_t digest;

	crypto_generichash_final(&hash->state, bytes, sizeof(bytes));
	memcpy(&digest, bytes, sizeof(digest));
	return digest ? digest : 1;
}

static void hash_listed_backend(struct hf_config_hash *hash, const struct hf_config_pool *pool,
				const struct hf_config_backend *backend)
{
	hf_config_hash_backend(hash, backend->name, &backend->address, backend->weight);
	if (backend->is_backup) {
		hash_text(hash, "backup");
		hash_bytes(hash, &pool->min_backends, sizeof(pool->min_backends));
	}
	hash_keys(hash, hf_config_backend_keys, backend);
}

static void hash_announce(struct hf_config_hash *hash, const struct hf_config *config)
{
	const struct hf_config_steady *steady = &config->bgp.steady;
	const uint32_t numbers[] = { config->by_arp, steady->next_hops };

	hash_text(hash, "announce");
	hash_bytes(hash, numbers, sizeof(numbers));
	hash_address(hash, &steady->prefix_ipv4.address);
	hash_address(hash, &steady->prefix_ipv6.address);
}

/* Leaves out the services and pools that were merged from service files ("learned"), because nodes
 * see a change of those files at different times. They count only in the digest of a node's
 * plan. */
uint64_t hf_config_digest(const struct hf_config *config)
{
	struct hf_config own = *config;
	struct hf_config_hash hash;

	own.service_count -= config->learned.service_count;
	hf_config_hash_begin(&hash, &own);
	for (uint32_t i = 0; i < config->pool_count - config->learned.pool_count; i++) {
		const struct hf_config_pool *pool = &config->pools[i];

		hf_config_hash_pool(&hash, pool, pool->backend_count);
		for (uint32_t b = 0; b < pool->backend_count; b++)
			hash_listed_backend(&hash, pool, &pool->backends[b]);
	}
	if (config->announces)
		hash_announce(&hash, config);
	hash_keys(&hash, hf_config_keys, config);
	return hf_config_hash_end(&hash);
}

uint64_t hf_config_check_digest(const struct hf_config_check *c)
{
	const char *const texts[] = { c->path, c->host, c->body, c->query };
	const uint32_t numbers[] = { c->type,	      c->through,     c->port,
				     c->record,	      c->status_min,  c->status_max,
				     c->needs_lbhost, c->send_length, c->expect_length };
	struct hf_config_hash hash;

	hf_config_hash_init(&hash);
	hash_bytes(&hash, numbers, sizeof(numbers));
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		hash_text(&hash, texts[i] ?: "");
	hash_bytes(&hash, c->send ?: "", c->send_length);
	hash_bytes(&hash, c->expect ?: "", c->expect_length);
	for (uint32_t i = 0; i < c->command_count; i++)
		hash_text(&hash, c->command[i]);
	if (c->through == HF_CONFIG_THROUGH_TUNNEL)
		hash_address(&hash, &c->vip);
	if (c->tls)
		hash_text(&hash, "tls");
	if (c->service) {
		hash_text(&hash, "service");
		hash_text(&hash, c->service);
	}
	return hf_config_hash_end(&hash);
}

uint64_t hf_config_shared_digest(const char *text, size_t length, const char *ignored)
{
	struct hf_config_values values = { NULL, 0 };
	struct hf_config_hash hash;
	FILE *shared = fmemopen(NULL, length + 2, "w+");
	int err = -ENOMEM;

	if (shared) {
		hf_sections_write(shared, text, length, HF_SECTIONS_SHARED);
		rewind(shared);
		err = hf_config_values_read(shared, &values);
		fclose(shared);
	}
	hf_config_hash_init(&hash);
	for (uint32_t i = 0; !err && i < values.count; i++) {
		if (ignored && strncmp(values.list[i].path, ignored, strlen(ignored)) == 0)
			continue;
		hash_text(&hash, values.list[i].path);
		hash_text(&hash, values.list[i].text);
	}
	hf_config_values_free(&values);
	return err ? 0 : hf_config_hash_end(&hash);
}
