/* SPDX-License-Identifier: BSD-2-Clause */
/* Names of holds, for lbctl and lbnode. A hold is a drain of backends or of a node that has a name,
 * so that several can be set and released independently (lbnode/health/core/override.h). */
#ifndef HF_PROTO_HOLD_H
#define HF_PROTO_HOLD_H

#include <string.h>

#include "lib/base/text.h"

#define HF_HOLD_NAME_MAX 63
/* A hold (a named drain) applies to a node if its target is this prefix, followed by the node's
 * name. */
#define HF_HOLD_NODE "node:"

static inline bool hf_hold_name_is_valid(const char *name)
{
	return strlen(name) <= HF_HOLD_NAME_MAX && hf_text_is_name(name, strlen(name));
}

/* Returns the node's name if a hold's target is "node:NAME", or NULL if the target names
 * backends. */
static inline const char *hf_hold_node_of(const char *target)
{
	return strncmp(target, HF_HOLD_NODE, strlen(HF_HOLD_NODE)) == 0
		       ? target + strlen(HF_HOLD_NODE)
		       : NULL;
}

#endif
