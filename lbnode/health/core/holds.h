/* SPDX-License-Identifier: BSD-2-Clause */
/* The holds that are in force (override.h), sorted by target. The board can find a hold only by its
 * name. No I/O. */
#ifndef HF_LBNODE_HEALTH_HOLDS_H
#define HF_LBNODE_HEALTH_HOLDS_H

#include "lbnode/health/core/override.h"

/* All zero at first. The owner frees `all`. */
struct hf_holds {
	struct hf_override *all;
	uint32_t count;
};

/* Follows the board's notice of this hold. Returns 0 or -ENOMEM. */
int hf_holds_update(struct hf_holds *holds, const struct hf_board *board, const char *target,
		    const char *name);

/* Returns the target's oldest hold, or one that is forced; NULL: it has none. */
const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target);

/* Returns what counts for a pool's backend: an operator's drain or disable, or else a hold, or else
 * what hf_override_find() returns. */
struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_board *board, const char *pool,
					  const char *backend);

#endif
