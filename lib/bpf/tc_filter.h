/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches BPF programs to tc's hooks, where they outlive their daemon. Other software's programs
 * are not touched. Ours are put in front of them: a foreign program may end the chain and so hide
 * packets from ours, while ours pass on the packets that they don't consume.
 */
#ifndef HF_TC_FILTER_H
#define HF_TC_FILTER_H

#include <stdbool.h>
#include <stdint.h>

/* The handles of Holdfast's tc filters. Without tcx (before Linux 6.6), a daemon recognises its
 * filters only by their handles. lbnode and lbhost may share an interface, so each filter has its
 * own handle. */
enum hf_tc_handle {
	HF_TC_HANDLE_BASE = 0x4840, /* Holdfast uses this handle and the next 15 */
	HF_TC_HANDLE_LBHOST = 0x4846,
	HF_TC_HANDLE_SENDER = 0x4847,
	HF_TC_HANDLE_CHECKS = 0x4848,
	/* lbnode's data plane, which runs before our other filters (tc_node.h). */
	HF_TC_HANDLE_NODE = 0x4849,
	HF_TC_HANDLE_SPLITTER = 0x484a,
	HF_TC_HANDLE_NODE_HAIRPIN = 0x484b,
	HF_TC_HANDLE_HOST_HAIRPIN = 0x484c,
};

struct hf_tc_filter {
	const char *program; /* the program's name, of at most 15 characters */
	const char *purpose; /* what log messages call the filter, such as "the MSS clamp" */
	enum hf_tc_handle handle;
	bool is_egress;
};

/* A filter on one interface. */
struct hf_tc_hook {
	const struct hf_tc_filter *filter;
	const char *instance;
	uint32_t ifindex;
};

enum hf_tc_position { HF_TC_MISSING, HF_TC_NOT_FIRST /* behind a foreign program */, HF_TC_FIRST };

/* Whether the kernel has tcx. Then no qdisc is needed, and changes are not reported by netlink. */
bool hf_tc_has_tcx(void);

/* Attaches the program, and replaces our previous one. Returns 0 or a negative errno, logged with
 * its remedy. */
int hf_tc_filter_attach(const struct hf_tc_filter *filter, const char *instance,
			const char *interface, int program);

enum hf_tc_position hf_tc_filter_position(const struct hf_tc_filter *filter, const char *instance,
					  const char *interface);

/* Attaches the program again if another program has removed it or got in front of it, which is
 * logged and recorded (lib/kernel/repairs.h). Call this when tc's filters or qdiscs have changed,
 * and with tcx once a second. */
void hf_tc_filter_restore(const struct hf_tc_filter *filter, const char *instance,
			  const char *interface, int program);

void hf_tc_filter_detach(const struct hf_tc_filter *filter, const char *instance,
			 const char *interface);

/* Cleans up the bpffs pin and the marker file of a filter whose interface was deleted, or has moved
 * to another network namespace. */
void hf_tc_filter_forget(const struct hf_tc_filter *filter, const char *instance, uint32_t ifindex);

/* Returns the id of the data plane program that a node, of any instance, runs in tc on the
 * interface, or 0 if there is none. */
uint32_t hf_tc_node_program_id(const char *interface);

#endif
