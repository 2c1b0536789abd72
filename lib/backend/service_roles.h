/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A host's role in each service, which nodes send to lbhost for its hairpin
 * (lib/hairpin/hairpin.h). It follows a request (connection_list.h) that has the number of
 * services, and lbhost confirms it with one byte. Numbers are in network order. No I/O.
 *
 *	head		| for how many seconds the roles outlast the nodes (4) |
 *	a service	| family | prefix length | protocol | role | port (2) | last port (2) | VIP (16) |
 */
#ifndef HF_SERVICE_ROLES_H
#define HF_SERVICE_ROLES_H

#include <stddef.h>

#include "lib/hairpin/types.h"
#include "lib/net/address.h"

#define HF_ROLES_MAX	     4096
#define HF_ROLES_SIZE(count) (4 + 24 * (size_t)(count))

struct hf_role_entry {
	struct hf_prefix vips;
	uint16_t port, last_port;
	uint8_t protocol;  /* IANA's number, or HF_PROTOCOL_ALL */
	uint8_t role;	   /* enum hf_service_role */
	bool may_be_local; /* as in struct hf_hairpin_service; it is not sent */
	uint8_t reserved;
};

struct hf_service_roles {
	uint32_t lifetime_s; /* or HF_HAIRPIN_FOREVER */
	uint32_t count;
	struct hf_role_entry entry[];
};

/* Returns zeroed roles, which the caller frees, or NULL. */
struct hf_service_roles *hf_service_roles_new(uint32_t count);

/* Returns the most specific of the sorted services for this address, port and protocol, or NULL. */
const struct hf_role_entry *hf_service_roles_find(const struct hf_service_roles *roles,
						  const struct hf_address *vip, uint16_t port,
						  uint8_t protocol);
/* Sorts the services so that the more specific ones come last. */
void hf_service_roles_sort(struct hf_service_roles *roles);

/* Writes HF_ROLES_SIZE() bytes. */
void hf_service_roles_write(uint8_t *out, const struct hf_service_roles *roles);
/* Reads HF_ROLES_SIZE(count) bytes. Returns NULL if they are invalid, or memory is short. */
struct hf_service_roles *hf_service_roles_read(const uint8_t *in, uint32_t count);

#endif
