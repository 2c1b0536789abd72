/* SPDX-License-Identifier: BSD-2-Clause */
/* Saves the key-value (KV) store that the nodes share by gossip, under /var/lib/holdfast. So its
 * contents, such as operators' drains and the health of backends, survive a restart of all
 * nodes. */
#ifndef HF_LBNODE_PERSIST_KV_FILE_H
#define HF_LBNODE_PERSIST_KV_FILE_H

#include "lib/cluster/kv_store.h"

void hf_kv_file_save(const char *instance, const struct hf_kv_store *store);

/* Calls `on_entry` for each saved KV entry. There are none if the file is missing or invalid. */
void hf_kv_file_load(const char *instance,
		     void (*on_entry)(void *context, const struct hf_kv_entry *entry),
		     void *context);

#endif
