/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of the pools, private to pools*.c. */
#ifndef HF_LBNODE_POOLS_STATE_H
#define HF_LBNODE_POOLS_STATE_H

#include "lbnode/forwarding/naming.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/tables.h"
#include "lbnode/settle/settled.h"
#include "lib/time.h"

struct pool_slot {
	char name[HF_CONFIG_NAME_MAX + 1]; /* "": free */
	uint32_t size;
	uint64_t key;	       /* hash of what the choices in force depend on (choices.h) */
	bool is_ours;	       /* the slots are in this agent's data plane, not a former one's */
	bool is_named;	       /* connection IDs may name its backends */
	struct hf_slot *slots; /* mapped; NULL: none is in force yet */
	struct hf_ms changed;  /* 0: not, or long ago */
	struct hf_address vip; /* of one of its TCP services, if it has any */
};

struct hf_pools {
	struct hf_ms began; /* when the first tables were made */
	bool has_history;
	struct hf_dataplane *dataplane;
	const struct hf_backends *backends;
	const struct hf_choices *ahead; /* made in advance for the next configuration; NULL: none */
	struct pool_slot pool[HF_MAX_POOLS];
	uint32_t end; /* all pools from here on are free */
	struct hf_memberships *memberships;
	bool forgotten[HF_MAX_BACKENDS]; /* to be removed from the slots */
	uint32_t to_forget;		 /* of how many pools they still must be removed */
	uint16_t heirs[HF_MAX_POOLS]; /* by a former agent's pool: its number here, plus 1; 0: none
				       */
	struct hf_service_ids service_ids;
	struct hf_service_table *services; /* in force */
	struct hf_leaving leaving;	   /* these are in `services`, too */
	struct hf_naming naming;
	struct hf_service_table *adopted; /* a former agent's, until the first plan */
	struct hf_settled settled;
};

/* Returns the pool's place, or a free one: there are twice as many places as pools. */
uint16_t hf_pools_find(const struct hf_pools *pools, const struct hf_config_pool *pool);
void hf_pools_name(struct hf_pools *pools, uint16_t id, const struct hf_config_pool *pool);

/* Before `next` is put in force: keeps the service table until now, if flows need it. */
int hf_pools_keep_former(struct hf_pools *pools, const struct hf_service_table *next);
/* After that: notes which pools want homes. ids[i] is that of the configuration's i-th pool. */
void hf_pools_configure_homes(struct hf_pools *pools, const struct hf_config *config,
			      const uint16_t *ids);

#endif
