/* SPDX-License-Identifier: BSD-2-Clause */
/* A list of the changes that a comparison of configurations has found. */
#ifndef HF_LBCTL_CONFIG_CHANGE_LIST_H
#define HF_LBCTL_CONFIG_CHANGE_LIST_H

#include <stdbool.h>
#include <stdint.h>

#define HF_FLOWS_UNKNOWN UINT64_MAX /* for the `flows` argument of hf_change_add() */

struct hf_change {
	const char *category; /* "service", "pool", "backend", "key", "check", "vip", "decision" */
	uint64_t flows;	      /* affected flows, on all nodes; 0 if they are not known */
	bool are_flows_known;
	char *text;
};

struct hf_changes {
	struct hf_change *list;
	uint32_t count;
};

/* Appends to `changes`, which must be zeroed at first. */
__attribute__((format(printf, 4, 5))) void hf_change_add(struct hf_changes *changes,
							 const char *category, uint64_t flows,
							 const char *format, ...);
void hf_changes_free(struct hf_changes *changes);

#endif
