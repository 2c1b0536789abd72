/* SPDX-License-Identifier: BSD-2-Clause */
/* Derives each host's role in each service from the plan. No I/O. */
#ifndef HF_LBNODE_HAIRPIN_HOST_ROLES_H
#define HF_LBNODE_HAIRPIN_HOST_ROLES_H

#include "lbnode/plan/core/plan.h"
#include "lib/backend/service_roles.h"

/* A member of a pool, and the host that it is. One host may be several backends, such as one for
 * each address family. */
struct hf_host_member {
	uint32_t host; /* any number that the backends of one host share */
	uint16_t backend, pool;
	uint8_t role; /* enum hf_service_role */
	bool is_unlisted;
};

/* The members that one host is. */
struct hf_host_members {
	const struct hf_host_member *first;
	uint32_t count;
};

enum hf_service_role hf_role_of_backend(const struct hf_backend_status *backend);

/* Sorts members by their host. */
void hf_host_members_sort(struct hf_host_member *members, uint32_t count);
/* Returns the host that begins at `first`, in sorted members that end at `end`. */
struct hf_host_members hf_host_members_at(const struct hf_host_member *first,
					  const struct hf_host_member *end);

/* Returns a hash that changes when the host's roles do. */
uint64_t hf_host_roles_digest(const struct hf_plan *plan, struct hf_host_members host);
/* Returns the host's roles, which the caller frees, or NULL. They last for `lifetime_s`; but for
 * ever if no pool lists the host any more, since nodes will soon stop talking to it. */
struct hf_service_roles *hf_host_roles_new(const struct hf_plan *plan, struct hf_host_members host,
					   uint32_t lifetime_s);

#endif
