/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the programs that run at sockets: one to this network namespace
 * (lbhost/bpf/sk_lookup.h), and two to all UDP sockets of the host (lbhost/bpf/udp_reply.h). Pinned
 * links hold them, so they outlive the agent.
 */
#ifndef HF_LBHOST_DATAPLANE_SOCKET_PROGRAMS_H
#define HF_LBHOST_DATAPLANE_SOCKET_PROGRAMS_H

#include "lbhost/dataplane/programs.h"

/* Call it before the programs are loaded. `are_there`: whether there are services whose sockets the
 * kernel would not find. */
void hf_socket_programs_prepare(struct host_bpf *bpf, bool has_steered_services);

/* Attaches the programs, replacing those of a former agent. Returns 0 or a negative errno, logged.
 * Without such services a failure is only a warning. */
int hf_socket_programs_attach(const char *instance, const struct host_bpf *bpf);

/* Whether all of them are attached. */
bool hf_socket_programs_are_attached(const char *instance, const struct host_bpf *bpf);

/* Attaches a program to this network namespace. Returns the link, or a negative errno. */
int hf_socket_program_link_netns(const struct bpf_program *program);

#endif
