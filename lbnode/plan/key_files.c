// SPDX-License-Identifier: BSD-2-Clause
/* Reads the secrets that the configuration names: the cluster's key ring, and each pool's QUIC-LB
 * keys, cookie key and client certificate. */
#include "lbnode/plan/key_files.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

#include "lbnode/health/probes/probe_tls.h"
#include "lib/base/log.h"
#include "lib/system/groups.h"

static int read_key_ring(const char *path, struct hf_key_ring *keys)
{
	char error[512];
	int err = hf_key_ring_read(path, keys, error, sizeof(error));

	if (err)
		hf_error("%s", error);
	return err;
}

int hf_key_file_read(const struct hf_config *config, struct hf_key_ring *keys)
{
	if (config->cluster.insecure) {
		hf_warning("cluster.insecure: the flow key is public, so anyone can create flows "
			   "that collide in the flow table; for trials only");
		hf_key_ring_insecure(keys);
		return 0;
	}
	return read_key_ring(config->cluster.key_file, keys);
}

int hf_key_file_reload(const struct hf_config *config, const struct hf_key_ring *current,
		       struct hf_key_ring *next)
{
	int err;

	*next = *current;
	if (config->cluster.insecure)
		return 0;
	err = read_key_ring(config->cluster.key_file, next);
	/* The flow table's entries were hashed with the flow key, so that key can't be rotated
	 * while lbnode runs. */
	if (err || sodium_memcmp(&next->flow, &current->flow, sizeof(next->flow)) == 0)
		return err;
	hf_error("the flow key in %s has changed, which needs a restart", config->cluster.key_file);
	return -EINVAL;
}

/* Reads a key of 16 bytes. `setting` is the name of the setting that gave the path, for messages.
 * Returns false after logging an error. */
static bool read_pool_key(const struct hf_config_pool *pool, const char *setting, const char *path,
			  uint8_t bytes[16])
{
	char error[512];

	if (hf_key_read(path, bytes, 16, error, sizeof(error)) < 0) {
		hf_error("pool %s, %s: %s", pool->name, setting, error);
		return false;
	}
	if (hf_key_file_is_readable_by(path, HF_GROUP_READERS))
		hf_warning("pool %s, %s: members of the group " HF_GROUP_READERS
			   " can read the key; `chown root:root %s`",
			   pool->name, setting, path);
	return true;
}

static bool read_certificate(const struct hf_config_pool *pool, struct hf_certificate *certificate)
{
	char error[512];

	if (hf_certificate_read(&pool->check, certificate, error, sizeof(error)) < 0)
		hf_error("pool %s: %s", pool->name, error);
	else if (certificate->chain && !hf_probe_tls_can_load(certificate))
		hf_error("pool %s: the certificate %s or its key is damaged, or they do not belong "
			 "together; compare `openssl x509 -pubkey` with `openssl pkey -pubout`",
			 pool->name, pool->check.cert_file);
	else
		return true;
	return false;
}

static bool read_pool_secrets(const struct hf_config_pool *pool, struct hf_pool_keys *keys)
{
	if (!read_certificate(pool, &keys->certificate))
		return false;
	for (uint32_t i = 0; i < pool->quic_count; i++)
		if (pool->quic[i].key_file &&
		    !read_pool_key(pool, "quic_lb", pool->quic[i].key_file, keys->quic[i]))
			return false;
	return !pool->cookie_bits ||
	       read_pool_key(pool, "cookie_key_file", pool->cookie_key_file, keys->cookie);
}

struct hf_pool_keys *hf_pool_keys_read(const struct hf_config *config)
{
	struct hf_pool_keys *keys = calloc(config->pool_count + 1, sizeof(*keys));

	for (uint32_t i = 0; keys && i < config->pool_count; i++) {
		if (read_pool_secrets(&config->pools[i], &keys[i]))
			continue;
		hf_pool_keys_free(keys, config);
		return NULL;
	}
	return keys;
}

void hf_pool_keys_free(struct hf_pool_keys *keys, const struct hf_config *config)
{
	for (uint32_t i = 0; keys && i < config->pool_count; i++)
		hf_certificate_clear(&keys[i].certificate);
	if (keys)
		sodium_memzero(keys, config->pool_count * sizeof(*keys));
	free(keys);
}
