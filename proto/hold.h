/* SPDX-License-Identifier: BSD-2-Clause */
/* The names of drains, and the targets of overrides (lbnode/health/core/override.h), for lbctl and
 * lbnode. */
#ifndef HF_PROTO_HOLD_H
#define HF_PROTO_HOLD_H

#include <string.h>

#include "lib/base/text.h"

#define HF_HOLD_NAME_MAX 63
/* The name under which a drain without --hold is stored. */
#define HF_HOLD_PLAIN "plain-drain"
/* The target of a node's drain is this prefix and the node's name. */
#define HF_HOLD_NODE "node:"

static inline bool hf_hold_name_is_valid(const char *name)
{
	return strlen(name) <= HF_HOLD_NAME_MAX && hf_text_is_name(name, strlen(name));
}

/* Returns the node's name if the target is "node:NAME", or NULL if the target names
 * backends. */
static inline const char *hf_hold_node_of(const char *target)
{
	return strncmp(target, HF_HOLD_NODE, strlen(HF_HOLD_NODE)) == 0
		       ? target + strlen(HF_HOLD_NODE)
		       : NULL;
}

/* Whether the target names this backend of this pool. */
static inline bool hf_override_names(const char *target, const char *pool, const char *backend)
{
	const size_t length = strcspn(target, "/");

	return target[length] && strcmp(target + length + 1, backend) == 0 &&
	       (target[0] == '+' || (strncmp(target, pool, length) == 0 && !pool[length]));
}

#endif
