/* SPDX-License-Identifier: BSD-2-Clause */
/* Saves overrides and verdicts under /var/lib/holdfast, so that they survive a restart of all
 * nodes. */
#ifndef HF_LBNODE_PERSIST_KV_FILE_H
#define HF_LBNODE_PERSIST_KV_FILE_H

#include "lib/cluster/kv_store.h"

void hf_kv_file_save(const char *instance, const struct hf_kv_store *store);

/* Calls `take` for each notice that was kept. There are none if the file is missing or invalid. */
void hf_kv_file_load(const char *instance,
		     void (*on_entry)(void *context, const struct hf_kv_entry *entry),
		     void *context);

#endif
