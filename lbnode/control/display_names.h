/* SPDX-License-Identifier: BSD-2-Clause */
/* Looks up pools, backends and services for replies to lbctl, and formats their names. */
#ifndef HF_LBNODE_CONTROL_DISPLAY_NAMES_H
#define HF_LBNODE_CONTROL_DISPLAY_NAMES_H

#include <stdint.h>

#include "lib/net/address.h"

#define HF_BACKEND_NAME_SIZE 160

struct hf_backends;
struct hf_plan;
struct hf_pools;
struct hf_service;

/* Writes "POOL/NAME" to `text`, or the backend's address if it is no longer in any pool, or "" if
 * there is no such backend. Returns `text`. */
const char *hf_backend_display_name(const struct hf_plan *plan, const struct hf_backends *backends,
				    uint16_t id, char text[HF_BACKEND_NAME_SIZE]);
/* Writes "POOL/NAME" of the backend at `address` to `text`, or "" if there is none. If several
 * pools have that address, the one named `pool` is preferred. Returns `text`. */
const char *hf_backend_display_name_at(const struct hf_plan *plan, const struct hf_address *address,
				       const char *pool, char text[HF_BACKEND_NAME_SIZE]);

/* Returns the service that receives packets to this address and port, or NULL. The port is in host
 * order. */
const struct hf_service *hf_find_service(const struct hf_pools *pools, const struct hf_address *vip,
					 uint16_t port, uint8_t protocol);
/* Returns the name of the service's pool, or "" if `service` is NULL. */
const char *hf_service_pool_name(const struct hf_pools *pools, const struct hf_service *service);

/* If the frame goes to a backend by direct routing (without a tunnel), stores that backend's
 * address in *to. Otherwise leaves *to unchanged. */
struct hf_forwarding;

#endif
