/* SPDX-License-Identifier: BSD-2-Clause */
/* The filter of `lbctl clients`, which lists the busiest clients from samples of the forwarded
 * packets. The filter selects the packets of the requested services and backends. */
#ifndef HF_LBNODE_CLIENT_FILTER_H
#define HF_LBNODE_CLIENT_FILTER_H

#include "lbnode/control/core/sampled_packet.h"
#include "proto/control.pb-c.h"
#include "proto/measure.h"

struct hf_forwarding;

struct hf_client_filter {
	bool is_for_any_service;
	bool has_service[HF_MAX_SERVICES]; /* indexed by service id */
	uint32_t backend_count;		   /* 0: any backend */
	struct hf_filtered_backend {
		struct hf_address address;
		bool is_direct;
		/* If is_direct (direct routing, without a tunnel): the destination and source MAC
		 * addresses of the frames that this node sends to the backend. */
		uint8_t macs[12];
	} backends[HF_CLIENTS_BACKENDS_MAX];
};

/* Builds the filter from a request. `filter` must be zeroed. Services that this node does not have
 * match nothing. */
void hf_client_filter_init(struct hf_client_filter *filter, const struct hf_forwarding *forwarding,
			   const Holdfast__ClientsAsk *request);

/* Whether the packet belongs to one of the filter's services and goes to one of its backends.
 * `packet` is the parsed form of `sample`. */
bool hf_client_filter_matches(const struct hf_client_filter *filter, const struct hf_sample *sample,
			      const struct hf_sampled_packet *packet);

#endif
