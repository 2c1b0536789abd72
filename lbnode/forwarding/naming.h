/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes the data plane read connection IDs and cookies that name backends
 * (lbnode/plan/server_ids.h). */
#ifndef HF_LBNODE_FORWARDING_NAMING_H
#define HF_LBNODE_FORWARDING_NAMING_H

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/plan/server_ids.h"

struct hf_naming {
	struct hf_dataplane *dataplane;
	const struct hf_config *config;	 /* to which the keys belong; NULL: there are none yet */
	const struct hf_pool_keys *keys; /* one for each pool; they must outlive its plans */
	struct hf_server_ids in_force;
	struct hf_quic_formats formats[HF_MAX_POOLS];  /* in force; all 0: the pool has none */
	struct hf_cookie_format cookies[HF_MAX_POOLS]; /* the same */
};

/* Puts the plan's names in force, or none if the keys belong to another configuration. Returns 0 or
 * a negative errno, logged. */
int hf_naming_apply(struct hf_naming *naming, const struct hf_plan *plan, const uint16_t *pool_ids,
		    const struct hf_backends *backends);

/* Reads a connection ID as the data plane does. HF_NO_BACKEND: it names none of the pool's. */
uint16_t hf_naming_find(const struct hf_naming *naming, uint16_t pool, const uint8_t *id,
			size_t length);

#endif
