// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/active.h"

#include <string.h>

#define KEY_LENGTH 9

void hf_active_write(struct hf_health_notice *out, const char *pool, uint64_t identity)
{
	const uint64_t key = hf_health_key(pool, 0);

	*out = (struct hf_health_notice){ .key = { HF_NOTICE_PREFERRED } };
	memcpy(out->key + 1, &key, sizeof(key));
	memcpy(out->body, &identity, sizeof(identity));
	out->notice = (struct hf_notice){ .key = out->key,
					  .key_length = KEY_LENGTH,
					  .body = out->body,
					  .body_length = sizeof(identity) };
}

bool hf_is_active_notice(const struct hf_notice *n)
{
	return n->key_length == KEY_LENGTH && n->key[0] == HF_NOTICE_PREFERRED &&
	       n->body_length >= sizeof(uint64_t);
}

const struct hf_notice *hf_active_notice_of(const struct hf_board *board, const char *pool)
{
	struct hf_health_notice wanted;

	hf_active_write(&wanted, pool, 0);
	return hf_board_find(board, wanted.key, KEY_LENGTH);
}

uint64_t hf_active_read(const struct hf_board *board, const char *pool)
{
	const struct hf_notice *found = hf_active_notice_of(board, pool);
	uint64_t identity = 0;

	if (found && hf_is_active_notice(found))
		memcpy(&identity, found->body, sizeof(identity));
	return identity;
}

static bool keeps_active(const struct hf_config_pool *pool)
{
	return pool->has_one_active && !pool->preempts;
}

bool hf_active_yields_to_living(const struct hf_notice *notice, const struct hf_config *config)
{
	struct hf_health_notice wanted;

	for (uint32_t i = 0; hf_is_active_notice(notice) && i < config->pool_count; i++) {
		hf_active_write(&wanted, config->pools[i].name, 0);
		if (memcmp(wanted.key, notice->key, KEY_LENGTH) == 0)
			return keeps_active(&config->pools[i]);
	}
	return false;
}

bool hf_active_renew(struct hf_health_notice *out, const struct hf_board *board,
		     const struct hf_config_pool *pool)
{
	const struct hf_notice *posted;

	if (!keeps_active(pool))
		return false;
	hf_active_write(out, pool->name, hf_active_read(board, pool->name));
	posted = hf_board_find(board, out->key, KEY_LENGTH);
	out->notice.version = HF_STAMP_EPOCH_MS + (posted ? posted->version : 0);
	return !posted || posted->version < HF_STAMP_EPOCH_MS;
}

/* The board is read again, because it may be newer than the backends' states. */
const struct hf_usable *hf_active_find_successor(const struct hf_board *board,
						 const struct hf_config_pool *pool,
						 const struct hf_usable *usable, uint32_t count)
{
	const struct hf_usable *preferred = usable, *active = NULL;
	uint64_t identity;

	if (!keeps_active(pool))
		return NULL;
	identity = hf_active_read(board, pool->name);
	for (const struct hf_usable *u = usable; u < usable + count; u++) {
		if (u->member.identity == identity)
			preferred = u;
		if (u->weight && hf_usable_is_up(u))
			active = u;
	}
	if (!active || hf_usable_is_up(preferred) || preferred->is_doubted)
		return NULL;
	/* One that has just joined may be about to pass. But of primaries, only one passes. */
	return hf_usable_awaits_check(preferred) && pool->role != HF_CONFIG_ROLE_PRIMARY ? NULL
											 : active;
}
