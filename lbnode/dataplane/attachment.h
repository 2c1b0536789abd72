/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Pins the program in bpffs together with its maps, for hooks.h to attach. A former lbnode's
 * program forwards until this one has replaced it on every interface.
 *
 * Functions return 0 or a negative errno, logged.
 */
#ifndef HF_LBNODE_ATTACHMENT_H
#define HF_LBNODE_ATTACHMENT_H

#include <stdint.h>

#include "lib/config/config.h"

struct lb_bpf;

struct hf_attachment {
	char instance[64];
	int previous_fd;	  /* program of the lbnode before this one; -ENOENT: none */
	const struct lb_bpf *bpf; /* set by the caller once it is loaded */
	bool is_committed;	  /* all interfaces run the program */
};

/* Finds the program of the lbnode before this one, if there is one. Copies `instance`. */
int hf_attachment_open(struct hf_attachment *attachment, const char *instance);

/* If hf_attachment_commit() has put the pinned program in force, it stays and keeps forwarding. If
 * not, interfaces get the previous lbnode's program back. If there was none, they get none, and all
 * pins are removed. */
void hf_attachment_close(struct hf_attachment *attachment);

/* Pins program and maps beside a former lbnode's, before the program is attached. So an attached
 * program is always pinned, even if this lbnode dies at any moment. Otherwise the kernel would
 * empty the map of the tail calls, as it does when nothing pins or holds it any more. */
int hf_attachment_stage(struct hf_attachment *attachment);

/* To be called once the program is on all interfaces. Replaces the former lbnode's pins with the
 * staged ones, and detaches from interfaces that are not among `interfaces`. */
int hf_attachment_commit(struct hf_attachment *attachment, char *const *interfaces, uint32_t count);

/* Detaches an instance from all interfaces and removes its pins, including the flow table. -ENOENT,
 * not logged: there is no such instance. */
int hf_attachment_remove(const char *instance);

#endif
