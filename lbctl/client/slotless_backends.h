/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds backends whose weight is too small to get a slot (bucket) in their pool's Maglev table. */
#ifndef HF_LBCTL_CLIENT_SLOTLESS_BACKENDS_H
#define HF_LBCTL_CLIENT_SLOTLESS_BACKENDS_H

#include <stdbool.h>

#include "lib/config/config.h"

/* Returns an array that says for each of pool->backends whether it gets no slot. The caller frees
 * it. */
bool *hf_find_slotless_backends(const struct hf_config_pool *pool);

#endif
