/* SPDX-License-Identifier: BSD-2-Clause */
/* Attaches programs that run at sockets, by pinned links to a cgroup or a network namespace. */
#ifndef HF_BPF_CGROUP_H
#define HF_BPF_CGROUP_H

#include <stdbool.h>
#include <stdint.h>

struct bpf_program;

/* Returns the kernel's cookie (ID) of this network namespace. Returns 0 on kernels without
 * SO_NETNS_COOKIE; the BPF programs then match no socket. */
uint64_t hf_netns_cookie(void);

/* Opens the root of cgroup version 2, which all sockets belong to. Returns -1 and sets errno on
 * failure. */
int hf_cgroup_open_root(void);

/* Attaches or replaces a program by a pinned link. `target_fd` is a network namespace or a cgroup,
 * and is closed here; or it is -1, with errno set. Returns 0 or a negative errno. */
int hf_link_attach(const char *instance, const char *bpffs_pin, const struct bpf_program *program,
		   int target_fd);
bool hf_link_is_attached(const char *instance, const char *bpffs_pin);

#endif
