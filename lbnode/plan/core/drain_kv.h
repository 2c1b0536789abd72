/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Notices about backends and services that drain. They may have left the configuration, so a node
 * that joins can learn of them only from its peers. No I/O.
 *
 * The key is HF_KV_DRAIN and a hash of what drains. The body is a DrainNotice of
 * proto/drain.proto, or empty if the drain has ended early. The notice expires with the drain.
 */
#ifndef HF_LBNODE_PLAN_DRAIN_KV_H
#define HF_LBNODE_PLAN_DRAIN_KV_H

#include "lbnode/bpf/maps/types.h"
#include "lib/cluster/kv_store.h"

#define HF_DRAIN_KEY_SIZE     9
#define HF_DRAIN_SERVICES_MAX 8

/* Some of a pool's services, with only their address, family, protocol and first port. */
struct hf_pool_services {
	uint32_t count;
	struct hf_service all[HF_DRAIN_SERVICES_MAX];
};

struct hf_drain {
	uint64_t pool_hash; /* its label */
	bool is_service;
	bool still_serves;		  /* a backend that drains only on nodes that lack it */
	bool is_down;			  /* such a backend; those nodes don't check it */
	struct hf_service service;	  /* without its id, pool and table size */
	struct hf_backend backend;	  /* only address, encapsulation, port and identity */
	struct hf_pool_services services; /* by a backend that still serves */
};

void hf_drain_key(const struct hf_drain *drain, uint8_t key[HF_DRAIN_KEY_SIZE]);
/* Returns the body's length. */
size_t hf_drain_encode(const struct hf_drain *drain, uint8_t body[HF_KV_BODY_MAX]);
/* False: the notice is of another kind, empty or invalid. */
bool hf_drain_decode(const struct hf_kv_entry *entry, struct hf_drain *drain);

#endif
