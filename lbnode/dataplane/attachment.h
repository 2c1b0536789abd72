/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Pins the data plane's program and its maps in bpffs, for hooks.h to attach. This has two phases,
 * stage and commit, because the previous lbnode's program forwards until this one has replaced it
 * on every interface.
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

/* After hf_attachment_commit(), the program stays attached and keeps forwarding. Without a commit,
 * interfaces get the previous lbnode's program back. If there was none, they get none, and all
 * bpffs pins are removed. */
void hf_attachment_close(struct hf_attachment *attachment);

/* Pins the program and its maps in bpffs beside the previous lbnode's, before the program is
 * attached. So an attached program is always pinned, even if this lbnode dies at any moment.
 * Otherwise the kernel would empty the map of tail calls, as it does when nothing refers to that
 * map any more. */
int hf_attachment_stage(struct hf_attachment *attachment);

/* Call this once the program is on all interfaces. Replaces the previous lbnode's bpffs pins with
 * the staged ones, and detaches from interfaces that are not among `interfaces`. */
int hf_attachment_commit(struct hf_attachment *attachment, char *const *interfaces, uint32_t count);

/* Detaches an instance from all interfaces and removes its bpffs pins, including the flow table.
 * Returns -ENOENT, without logging, if there is no such instance. */
int hf_attachment_remove(const char *instance);

#endif
