/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Puts the listening sockets of the services that --port names into the programs' map, on kernels
 * that don't let tc do so (bpf/sk_lookup.h). A descriptor of the socket is copied from the
 * service's process for this, and closed at once. Copying needs CAP_SYS_PTRACE.
 */
#ifndef HF_LBHOST_SERVICE_SOCKETS_H
#define HF_LBHOST_SERVICE_SOCKETS_H

#include "lbhost/dataplane/programs.h"

/* Whether lbhost's daemon must put the services' listening sockets into the BPF map `sockets`,
 * because this kernel does not let the tc program do so. */
bool hf_service_sockets_are_needed(const struct host_bpf *bpf);

/* Adds the services' listening sockets that the BPF map `sockets` lacks. Call it about once a
 * second. */
void hf_service_sockets_update(const struct host_bpf *bpf);

#endif
