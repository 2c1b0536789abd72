/* SPDX-License-Identifier: BSD-2-Clause */
/* The part of flows.h that looks after the pins of sticky clients (bpf/hot/client.h). Only this
 * folder includes this header. */
#ifndef HF_LBNODE_FLOWS_CLIENTS_H
#define HF_LBNODE_FLOWS_CLIENTS_H

#include "lbnode/flows/flows.h"

void hf_clients_init(struct hf_flows *flows, const struct hf_config *config);

/* Callbacks for the sweeper and for sharing. `flows` is a struct hf_flows. */
struct hf_client_ageing hf_clients_ageing(void *flows, uint32_t bucket, uint64_t pin);
bool hf_clients_have_step(void *flows);
struct hf_ms hf_clients_timeout(void *flows, uint64_t key, uint16_t backend);
bool hf_clients_is_kept(void *flows, uint64_t key, uint16_t backend);

/* Both are for any pin that the sweeper visits. They return false if it is not a client's. */
bool hf_clients_visit(struct hf_flows *flows, uint32_t bucket, uint32_t position);
bool hf_clients_count(struct hf_flows *flows, uint32_t bucket, uint32_t position, uint64_t pin);
/* Call this after a flow's pin has been visited. */
void hf_clients_watch_flow(struct hf_flows *flows, uint32_t bucket, uint32_t position);

/* Call this before a pin is exported at the data plane's request. */
void hf_clients_confirm(struct hf_flows *flows, uint64_t key);
/* Places a client that no node knows, unless a later query may find it. */
void hf_clients_on_unknown(struct hf_flows *flows, const struct hf_flow_query *query,
			   bool have_all_replied);

void hf_clients_on_pins_counted(struct hf_flows *flows);
void hf_clients_tick(struct hf_flows *flows);

#endif
