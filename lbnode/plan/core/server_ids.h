/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the data plane's map from server IDs to backends, for the plan (the pools' current
 * backends). A server ID is a number by which a packet names its own backend. It comes in a QUIC
 * connection ID (bpf/search/quic_server_id.h) or in a TCP cookie (bpf/search/cookie.h). No I/O. */
#ifndef HF_LBNODE_SERVER_IDS_H
#define HF_LBNODE_SERVER_IDS_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lib/config/certificate.h"

/* A pool's secrets: the keys that protect its server IDs, and the client certificate of its health
 * checks. */
struct hf_pool_keys {
	uint8_t quic[HF_CONFIG_QUIC_MAX][16]; /* in the order of the pool's quic_lb settings */
	uint8_t cookie[16];
	struct hf_certificate certificate;
};

/* Returns how the data plane extracts the pool's server IDs from QUIC connection IDs. */
struct hf_quic_formats hf_quic_formats(const struct hf_config_pool *pool,
				       const struct hf_pool_keys *keys);

/* Returns how the data plane extracts the pool's server IDs from TCP cookies. */
struct hf_cookie_format hf_cookie_format(const struct hf_config_pool *pool,
					 const struct hf_pool_keys *keys);

/* The entries of the map from server ID to backend id, sorted by key, without duplicates. */
struct hf_server_ids {
	struct hf_server_id_entry {
		struct hf_server_id id;
		__u32 backend;
	} * entry;
	uint32_t count;
};

/* Lists the server IDs of all backends of the plan. pool_ids[i] is the id of the i-th pool. If
 * service discovery gives two backends the same server ID, only one of them gets it. `current` is
 * the previous result; backends that have left the plan and still drain keep their cookie IDs from
 * it. Returns 0 or -ENOMEM; the caller frees ids->entry. */
int hf_server_ids_build(struct hf_server_ids *ids, const struct hf_plan *plan,
			const uint16_t *pool_ids, const struct hf_backends *backends,
			const struct hf_server_ids *current);

/* Returns the entry for a server ID, or NULL. */
const struct hf_server_id_entry *hf_server_ids_find(const struct hf_server_ids *ids,
						    const struct hf_server_id *id);

/* Calls set() for each change that turns the map's entries from `current` into `next`. `backend` is
 * NULL for an entry that is to be removed. Returns 0, or the first error from adding or changing an
 * entry. */
int hf_server_ids_apply_diff(const struct hf_server_ids *current, const struct hf_server_ids *next,
			     int (*set)(void *context, const struct hf_server_id *id,
					const __u32 *backend),
			     void *context);

#endif
