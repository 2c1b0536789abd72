/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The few facts about the running lbnode process that every component may use.
 *
 * The files of this folder start lbnode's components and connect them. Each component lives in the
 * folder of its subject, and gets its dependencies in a `*_deps` struct. Start with steps.h, and
 * then read events.c.
 */
#ifndef HF_LBNODE_LBNODE_H
#define HF_LBNODE_LBNODE_H

#include <stdbool.h>
#include <uv.h>

struct hf_config;
struct hf_key_ring;

struct hf_lbnode {
	const char *instance, *config_path;
	const struct hf_config *config; /* the active configuration; only a reload replaces it */
	struct hf_key_ring *keys; /* the cluster's active secret keys; a reload overwrites them */
	uv_loop_t *loop;
	bool is_running; /* the event loop is open */
};

#endif
