/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds the command-line options for lbhost, the backend agent, on a load balancer node that is
 * also a backend. The options follow from the plan (the current pools and their members). They are
 * a text with a line for each VIP, such as "--vip=192.0.2.100 --port=192.0.2.100:80=8080/tcp". No
 * I/O.
 */
#ifndef HF_LBNODE_HOST_OPTIONS_H
#define HF_LBNODE_HOST_OPTIONS_H

#include "lbnode/plan/core/plan.h"

/* Returns this machine's member of the pool, or NULL. */
typedef const struct hf_backend_status *(*hf_own_member_fn)(const void *context,
							    const struct hf_plan_pool *pool);

typedef bool (*hf_vip_predicate)(void *context, const struct hf_prefix *vips);

/* Returns the options for the plan. Both functions return a text that the caller frees, or NULL if
 * out of memory. */
char *hf_host_options_build(const struct hf_plan *plan, hf_own_member_fn find_own_member,
			    const void *context);
/* Returns `wanted`, plus the lines of `old_options` for the VIPs that `wanted` lacks and for which
 * should_retain() returns true. That keeps removed VIPs configured while their connections
 * drain. */
char *hf_host_options_merge(const char *wanted, const char *old_options,
			    hf_vip_predicate should_retain, void *context);

#endif
