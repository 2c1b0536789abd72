// SPDX-License-Identifier: BSD-2-Clause
/* Saves and loads the key-value (KV) store that the nodes share by gossip, so that it survives a
 * restart of all nodes. In the file format, the store is a Board (proto/node.proto) and an entry is
 * a Notice. The state file is INSTANCE.notices. */
#include "lbnode/persist/kv_file.h"

#include <stdlib.h>

#include "lbnode/persist/state_file.h"
#include "lib/base/log.h"
#include "proto/kv_message.h"
#include "proto/node.pb-c.h"

#define KV_FILE "notices"

static void save_message(const char *instance, const Holdfast__Board *body)
{
	size_t length = holdfast__board__get_packed_size(body);
	uint8_t *bytes = malloc(length ? length : 1);

	if (!bytes)
		return;
	holdfast__board__pack(body, bytes);
	hf_state_save(instance, KV_FILE, bytes, length);
	free(bytes);
}

void hf_kv_file_save(const char *instance, const struct hf_kv_store *store)
{
	uint32_t capacity = hf_kv_count(store), count = 0;
	Holdfast__Board body = HOLDFAST__BOARD__INIT;
	Holdfast__Notice *entries = calloc(capacity + 1, sizeof(*entries));
	Holdfast__Notice **list = calloc(capacity + 1, sizeof(Holdfast__Notice *));
	const struct hf_kv_entry *entry;
	uint64_t cursor = 0;

	while (entries && list && count < capacity && (entry = hf_kv_next(store, &cursor))) {
		hf_kv_entry_to_message(&entries[count], entry);
		list[count] = &entries[count];
		count++;
	}
	body.notices = list;
	body.n_notices = count;
	if (entries && list)
		save_message(instance, &body);
	free(entries);
	free(list);
}

void hf_kv_file_load(const char *instance,
		     void (*on_entry)(void *context, const struct hf_kv_entry *entry),
		     void *context)
{
	Holdfast__Board *body = NULL;
	struct hf_kv_entry entry;
	uint8_t *bytes;
	size_t length;

	bytes = hf_state_load(instance, KV_FILE, &length);
	if (bytes)
		body = holdfast__board__unpack(NULL, length, bytes);
	for (size_t i = 0; body && i < body->n_notices; i++)
		if (hf_kv_entry_from_message(body->notices[i], &entry))
			on_entry(context, &entry);
	if (bytes && !body)
		hf_warning(HF_STATE_DIRECTORY "/%s." KV_FILE
					      " can't be understood, and is left out",
			   instance);
	holdfast__board__free_unpacked(body, NULL);
	free(bytes);
}
