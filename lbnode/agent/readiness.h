/* SPDX-License-Identifier: BSD-2-Clause */
/* Whether this node can serve (it is ready), and whether it should (it is not draining). */
#ifndef HF_LBNODE_READINESS_H
#define HF_LBNODE_READINESS_H

#include <stdbool.h>

#include "lbnode/health/override.h"
#include "lib/time.h"

struct hf_parts;
struct hf_readiness;

/* Who has drained the node, when and why. */
struct hf_node_drain {
	uint64_t at_ms; /* since 1970 */
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
};

int hf_readiness_open(struct hf_parts *parts);
void hf_readiness_close(struct hf_parts *parts);

/* Why this node is not ready; NULL: it is. Once a node knows the other nodes' records it stays
 * ready, since a restart of syncd does not change what the data plane knows. */
const char *hf_readiness_why_not(struct hf_readiness *readiness);

/* Lets the node drain, or serve again, and tells syncd and lbbgp. The log says who wanted it, and
 * why; either may be "". Draining a node that drains already changes nothing. */
void hf_readiness_set_draining(struct hf_readiness *readiness, bool draining, const char *author,
			       const char *reason);
bool hf_readiness_is_draining(const struct hf_readiness *readiness);
/* NULL: the node is not draining. */
const struct hf_node_drain *hf_readiness_drain(const struct hf_readiness *readiness);

/* How long no packet has been forwarded. This is only as exact as the calls are frequent. */
struct hf_ms hf_readiness_quiet(struct hf_readiness *readiness);

/* How long this agent has been running. */
struct hf_ms hf_readiness_up(const struct hf_readiness *readiness);

/* To be called once syncd has the other nodes' records, and this node the backends' lists. */
void hf_readiness_set_informed(struct hf_readiness *readiness);

#endif
