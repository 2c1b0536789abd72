/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds backends whose weight is too small for a slot in their pool's table. */
#ifndef HF_LBCTL_CLIENT_SLOTLESS_BACKENDS_H
#define HF_LBCTL_CLIENT_SLOTLESS_BACKENDS_H

#include <stdbool.h>

#include "lib/config/config.h"

/* Returns an array with a value for each of pool->backends. The caller frees it. */
bool *hf_find_slotless_backends(const struct hf_config_pool *pool);

#endif
