/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Network namespaces in which this host's services live: the data plane looks for their sockets by
 * the ids that namespaces have in this one (rtnetlink's RTM_NEWNSID).
 */
#ifndef HF_LBHOST_NAMESPACES_H
#define HF_LBHOST_NAMESPACES_H

#include <stdbool.h>
#include <stdint.h>

#include "lbhost/bpf/types.h"

/* One --netns option. `name` is a name of `ip netns`, or a path, and stays owned by the caller. */
struct hf_namespace {
	const char *name;
	struct hf_host_namespace stored; /* the value in the BPF map */
	bool is_initialized;
};

/* Looks up the network namespace that is named ns->name now. If it has changed or gone since the
 * last call, updates element `i` of the BPF map, and logs the change. */
void hf_namespace_refresh(struct hf_namespace *ns, uint32_t i, int map);

#endif
