/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Applies the rules for homes (settle/homes.h) to the tables in force.
 *
 * If a service gets another pool, table size or affinity, its flows get other slots, whose homes
 * say nothing about them. Then the former service table and its pools stay in force beside the new
 * one, until all their homes are cleared. Meanwhile all new flows get pins, so one former table is
 * enough for any number of changes.
 */
#ifndef HF_LBNODE_POOLS_HOMES_H
#define HF_LBNODE_POOLS_HOMES_H

#include "lbnode/forwarding/pools.h"
#include "lbnode/settle/homes.h"

/* Moves homes in some of the pools, and tells the data plane which pools settle. Call it often.
 * Returns a digest of the slots that wait. `common`: the one that all nodes report. */
uint64_t hf_pools_move_homes(struct hf_pools *pools, struct hf_hosts *hosts, uint64_t common);

/* Whether connections without a pin may exist in any pool. */
bool hf_pools_have_homes(const struct hf_pools *pools);

/* A VIP of a pool that wants the backend's lists, or has homes; NULL: there is none. */
const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *pools, uint16_t backend);

/* The home of the flow's slot; HF_NO_BACKEND: it has none. */
uint16_t hf_pools_home_of(const struct hf_pools *pools, const struct hf_packet *flow,
			  struct hf_key key);

struct hf_listed_flow {
	uint64_t digest;
	enum hf_listed means;
	bool is_own; /* the backend is or was in the service's pool */
};

/* What follows if the backend lists the connection `flow`. False: it belongs to no service that
 * keeps flows. */
bool hf_pools_judge_listed(const struct hf_pools *pools, const struct hf_hosts *hosts,
			   uint16_t backend, const struct hf_packet *flow, struct hf_key key,
			   struct hf_listed_flow *listed);

/* See hf_homes_why_pins(). */
const char *hf_pools_why_pins(const struct hf_pools *pools, const struct hf_hosts *hosts,
			      const struct hf_config_pool *pool, uint16_t backend);

/* Whether all of the backend's pools with TCP services have homes, and keep them. Then each of its
 * TCP pins is that of a connection which it lists, and it returns the packets of wrong ones. */
bool hf_pools_rely_on_lists(const struct hf_pools *pools, uint16_t backend);

/* What a TCP pin is good for. A pin does not tell its pool, so all of the backend's count. */
enum hf_pin_use {
	HF_PIN_IS_USUAL,     /* none has homes */
	HF_PIN_IS_EXCEPTION, /* the hot path must be told to look for it */
	HF_PIN_IS_SPARE,     /* its flow is at home */
};
enum hf_pin_use hf_pools_use_of_pin(const struct hf_pools *pools, uint64_t digest,
				    uint16_t backend);

#endif
