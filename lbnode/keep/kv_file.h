/* SPDX-License-Identifier: BSD-2-Clause */
/* Saves overrides and verdicts under /var/lib/holdfast, so that they survive a restart of all
 * nodes. */
#ifndef HF_LBNODE_KEEP_KV_FILE_H
#define HF_LBNODE_KEEP_KV_FILE_H

#include "lib/cluster/kv_store.h"

void hf_notices_save(const char *instance, const struct hf_board *board);

/* Calls `take` for each notice that was kept. There are none if the file is missing or invalid. */
void hf_notices_load(const char *instance,
		     void (*on_entry)(void *context, const struct hf_notice *notice),
		     void *context);

#endif
