/* SPDX-License-Identifier: BSD-2-Clause */
/* Frees syncd's core and its parts. syncd itself keeps them until it exits. */
#ifndef HF_TESTS_SYNC_FREE_H
#define HF_TESTS_SYNC_FREE_H

#include <stdlib.h>

#include "syncd/core/channel.h"
#include "syncd/core/fetch.h"
#include "syncd/core/sync.h"

static inline void hf_members_clear(struct hf_members *members)
{
	while (members->count)
		hf_members_remove(members, members->all[0]);
	*members = (struct hf_members){ .count = 0 };
}

static inline void hf_store_delete(struct hf_store *store)
{
	if (!store)
		return;
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		free(store->shards[i].slots);
	free(store);
}

static inline void hf_sync_delete(struct hf_sync *s)
{
	if (!s)
		return;
	for (uint32_t i = 0; i < s->members.count; i++) {
		hf_channel_delete(s->members.all[i]->channel);
		free(s->members.all[i]->exchange);
	}
	for (uint32_t i = 0; i < HF_LOOKUPS; i++)
		free(s->lookups[i]);
	hf_members_clear(&s->members);
	hf_fetch_delete(s);
	hf_store_delete(s->store);
	hf_board_delete(s->notices.board);
	free(s->view.previous);
	free(s);
}

#endif
