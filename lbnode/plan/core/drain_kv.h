/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Entries of the gossiped key-value (KV) store about backends and services that drain. Such a
 * backend or service may have left the configuration, so a node that joins the cluster can learn of
 * it only from the other nodes. No I/O.
 *
 * The key is HF_KV_DRAIN and a hash of what drains. The body is a DrainNotice of proto/drain.proto,
 * or empty if the drain has ended early. The entry expires when the drain ends.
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

/* The contents of one entry: a draining service, a draining backend, or a backend that still
 * serves. */
struct hf_drain {
	uint64_t pool_hash; /* hash that identifies the pool on all nodes */
	bool is_service;
	/* The backend still serves on the node that published the entry. Nodes whose pool lacks the
	 * backend treat it as draining, so that its connections continue there, too. */
	bool still_serves;
	/* With still_serves: the backend fails its health checks. Nodes whose pool lacks the
	 * backend don't check it themselves. */
	bool is_down;
	/* Valid if is_service; its id, pool and table size are not set. */
	struct hf_service service;
	/* Valid unless is_service. Only address, encapsulation, port and identity are set. */
	struct hf_backend backend;
	/* With still_serves: the services of the backend's pool, since other nodes may map them to
	 * another pool. */
	struct hf_pool_services services;
};

void hf_drain_key(const struct hf_drain *drain, uint8_t key[HF_DRAIN_KEY_SIZE]);
/* Encodes the body of the KV entry, and returns its length. */
size_t hf_drain_encode(const struct hf_drain *drain, uint8_t body[HF_KV_BODY_MAX]);
/* Decodes a KV entry. Returns false if it is of another kind, empty or invalid. */
bool hf_drain_decode(const struct hf_kv_entry *entry, struct hf_drain *drain);

#endif
