/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Puts the listening sockets of the services that --port names into the programs' map, on kernels
 * that don't let tc do so (bpf/sk_lookup.h). That takes a descriptor, which is copied from the
 * service's process and closed at once. It needs CAP_SYS_PTRACE.
 */
#ifndef HF_LBHOST_SERVICE_SOCKETS_H
#define HF_LBHOST_SERVICE_SOCKETS_H

#include "lbhost/dataplane/programs.h"

/* Whether the agent must do this. */
bool hf_service_sockets_are_needed(const struct host_bpf *bpf);

/* Adds those that are missing. Call it about once a second. */
void hf_service_sockets_update(const struct host_bpf *bpf);

#endif
