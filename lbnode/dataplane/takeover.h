/* SPDX-License-Identifier: BSD-2-Clause */
/* Takes over the state of the previous agent, which may have died at any moment, from its pinned
 * maps. */
#ifndef HF_LBNODE_TAKEOVER_H
#define HF_LBNODE_TAKEOVER_H

#include "lbnode/bpf/types.h"
#include "lib/config/config.h"

/* Describes what the pins of this agent's flow table mean. */
struct hf_layout hf_takeover_layout(const uint64_t flow_key[2], uint32_t buckets);

/* A former agent's flow table and its marks. */
struct hf_former {
	int flows, marks; /* descriptors; -1: there are none */
	uint32_t buckets, version;
};

/* Opens the former flow table and its marks, if their pins mean the same, whatever the size. The
 * caller closes the descriptors. False: they can't be taken over, which is logged, or there are
 * none. */
bool hf_takeover_open(const char *instance, const struct hf_layout *wanted,
		      struct hf_former *former);

/* Calls adopt() for each of the former agent's backends, since pins name them by ids that only its
 * map explains. Returns how many they were; -ENOENT without that map. */
int hf_takeover_backends(const char *instance,
			 void (*adopt)(void *context, uint16_t id, const struct hf_backend *entry),
			 void *context);

/* Copies what the former agent's data plane knows of the cluster. 0 or a negative errno. */
int hf_takeover_cluster(const char *instance, struct hf_cluster *cluster);

/* The functions that hf_takeover_pools() calls. `slots` are mapped, and the callee's to unmap;
 * `table` is a descriptor that is valid during the call. */
struct hf_pool_takers {
	/* A pool of the configuration, whose table the former agent had in the same size, by the
	 * number `former`. */
	void (*slots)(void *context, const struct hf_config_pool *pool, uint16_t former,
		      struct hf_slot *slots);
	/* The pool of any service, which may be one of these. */
	void (*pool)(void *context, uint16_t former, int table, struct hf_slot *slots,
		     uint32_t size);
	/* A service that the configuration does not have. */
	void (*service)(void *context, const struct hf_service *service);
	/* The service table by which flows without a pin have begun. The callee frees it. */
	void (*services)(void *context, struct hf_service_table *table);
	/* A backend's state in a pool, if it was not the same in all of its pools. */
	void (*standing)(void *context, const struct hf_config_pool *pool, uint16_t backend,
			 enum hf_standing standing);
};
void hf_takeover_pools(const char *instance, const struct hf_config *config,
		       const struct hf_pool_takers *takers, void *context);

/* Completes or undoes a takeover that was broken off. 0 or a negative errno, logged. */
int hf_takeover_recover(const char *instance);

#endif
