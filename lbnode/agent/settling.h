/* SPDX-License-Identifier: BSD-2-Clause */
/* Settled slots (docs/internals/connections.md): connects settle/, which makes the decisions, to
 * the other parts. It probes backends, fetches their lists, and turns these into pins. */
#ifndef HF_LBNODE_SETTLING_H
#define HF_LBNODE_SETTLING_H

#include "lbnode/settle/hosts.h"

struct hf_host_client;
struct hf_parts;
struct hf_settling;

int hf_settling_open(struct hf_parts *parts);
void hf_settling_close(struct hf_parts *parts);
void hf_settling_stop(struct hf_parts *parts);

/* Does what is due. To be called 20 times a second. */
void hf_settling_turn(struct hf_settling *settling);

/* Takes the ids of the nodes that serve. */
void hf_settling_set_nodes(struct hf_settling *settling, uint64_t self, const uint64_t *nodes,
			   uint32_t count);

/* The backend's pins, and this node's share of its connections that have none. So the sum over all
 * nodes includes each connection. */
uint64_t hf_settling_flows_of(const struct hf_settling *settling, uint16_t backend);

const struct hf_backend_host *hf_settling_host(const struct hf_settling *settling,
					       uint16_t backend);

/* Starts a client for this port of the backend's lbhost, from an address that it allows. */
void hf_settling_connect(const struct hf_settling *settling, struct hf_host_client *client,
			 uint16_t backend, uint16_t port);

/* Why the backend's lists keep failing; "": they don't. */
const char *hf_settling_list_error(const struct hf_settling *settling, uint16_t backend);

#endif
