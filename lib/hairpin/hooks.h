/* SPDX-License-Identifier: BSD-2-Clause */
/* Attaches the hairpin's programs, and sets the loopback device up for them. */
#ifndef HF_HAIRPIN_HOOKS_H
#define HF_HAIRPIN_HOOKS_H

#include "lib/hairpin/hairpin.h"

#define HF_HAIRPIN_HOOKS_MAX 1024
#define HF_HAIRPIN_UNDO_MAP  "hairpin_undo"

enum hf_hairpin_hook_kind {
	HF_HOOK_LOOPBACK,
	HF_HOOK_REPLIES,
	HF_HOOK_FROM_CONTAINER,
	HF_HOOK_TO_CONTAINER,
	HF_HOOK_KINDS
};

struct hf_hairpin_hook {
	uint32_t ifindex;
	enum hf_hairpin_hook_kind kind;
	bool is_wanted;
};

/* The caller sets the first three fields, and zeroes the rest. */
struct hf_hairpin_hooks {
	const char *instance;
	struct bpf_object *object;
	enum hf_tc_handle handle;
	struct hf_hairpin_hook hook[HF_HAIRPIN_HOOKS_MAX];
	uint32_t count;
	bool has_warned;
};

/* Attaches to new interfaces, and detaches from those that no longer qualify. Returns false if it
 * has left some for the next call, because attaching blocks. */
bool hf_hairpin_hooks_update(struct hf_hairpin_hooks *hooks, struct hf_nic_names nics);
/* Restores the programs and settings that other programs have removed. */
void hf_hairpin_hooks_restore(struct hf_hairpin_hooks *hooks);

#endif
