/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Puts the listening sockets of the services that --port names into the programs' map, on kernels
 * that don't let tc do so (bpf/sk_lookup.h). A descriptor of the socket is copied from the
 * service's process for this, and closed at once. Copying needs CAP_SYS_PTRACE.
 */
#ifndef HF_LBHOST_SERVICE_SOCKETS_H
#define HF_LBHOST_SERVICE_SOCKETS_H

#include "lbhost/dataplane/programs.h"

/* Whether the agent must store the sockets, because the tc program can't. */
bool hf_service_sockets_are_needed(const struct host_bpf *bpf);

/* Adds the sockets that the map lacks. Call it about once a second. */
void hf_service_sockets_update(const struct host_bpf *bpf);

#endif
