/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the programs that run at sockets: one to this network namespace
 * (lbhost/bpf/sk_lookup.h), and two to all UDP sockets of the host (lbhost/bpf/udp_reply.h). Links
 * that are pinned in bpffs hold them, so they outlive the agent.
 */
#ifndef HF_LBHOST_DATAPLANE_SOCKET_PROGRAMS_H
#define HF_LBHOST_DATAPLANE_SOCKET_PROGRAMS_H

#include "lbhost/dataplane/programs.h"

/* Configures the socket programs, and must be called before they are loaded. `has_steered_services`
 * is true if there are services whose sockets the kernel would not find. */
void hf_socket_programs_prepare(struct host_bpf *bpf, bool has_steered_services);

/* Attaches the programs, replacing those of a previous agent. Returns 0 or a negative errno,
 * logged. Without steered services, a failure is only a warning. */
int hf_socket_programs_attach(const char *instance, const struct host_bpf *bpf);

/* Whether all socket programs that are needed are attached. */
bool hf_socket_programs_are_attached(const char *instance, const struct host_bpf *bpf);

/* Attaches a program to this network namespace. Returns the link, or a negative errno. */
int hf_socket_program_link_netns(const struct bpf_program *program);

#endif
