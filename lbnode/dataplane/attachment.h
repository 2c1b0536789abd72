/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Pins the data plane's BPF program and its maps in bpffs, so that they outlive lbnode; hooks.h
 * attaches the program. The previous lbnode's program forwards until the new one has replaced it on
 * every interface. So there are two phases: staging pins the new objects beside the old ones, and
 * the commit makes them the current ones. `instance` is the name of this lbnode's directory in
 * bpffs.
 *
 * Functions return 0 or a negative errno, and log errors.
 */
#ifndef HF_LBNODE_ATTACHMENT_H
#define HF_LBNODE_ATTACHMENT_H

#include <stdint.h>

#include "lib/config/config.h"

struct lb_bpf;

struct hf_attachment {
	char instance[64];
	int previous_fd;	  /* the previous lbnode's program; -ENOENT: none */
	const struct lb_bpf *bpf; /* set by the caller once the program is loaded */
	bool is_committed;	  /* all interfaces run the program */
};

/* Finds the previous lbnode's program, if there is one. Copies `instance`. */
int hf_attachment_open(struct hf_attachment *attachment, const char *instance);

/* Rolls back, unless hf_attachment_commit() has succeeded: interfaces get the previous lbnode's
 * program back. If there was none, the program is detached, and all bpffs pins are removed. A
 * committed program stays attached and keeps forwarding. */
void hf_attachment_close(struct hf_attachment *attachment);

/* Pins the program and its maps in bpffs, beside the previous lbnode's. Call this before the
 * program is attached, so that an attached program is pinned even if this lbnode dies. Without a
 * bpffs pin, the kernel would then empty the program's map of tail calls. */
int hf_attachment_stage(struct hf_attachment *attachment);

/* Call this once the program is on all interfaces. Replaces the previous lbnode's bpffs pins with
 * the staged ones, and detaches from interfaces that are not among `interfaces`. */
int hf_attachment_commit(struct hf_attachment *attachment, char *const *interfaces, uint32_t count);

/* Detaches an instance from all interfaces and removes its bpffs pins, including the flow table.
 * Returns -ENOENT, without logging, if there is no such instance. */
int hf_attachment_remove(const char *instance);

#endif
