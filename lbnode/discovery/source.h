/* SPDX-License-Identifier: BSD-2-Clause */
/* Shared by discovery.c and resolver.c. No other file includes it. */
#ifndef HF_LBNODE_DISCOVERY_SOURCE_H
#define HF_LBNODE_DISCOVERY_SOURCE_H

#include "lbnode/discovery/discovery.h"

/* Where one pool's members come from. */
struct hf_source {
	struct hf_discovery *discovery;
	const struct hf_config_pool *pool;
	const struct hf_config_node *node;
	struct hf_found_list *list; /* its last good report */
	char complaint[128];	    /* why it fails, as logged; empty: it works */
	uv_fs_poll_t *file;	    /* NULL: not followed, */
	struct hf_dns_source *dns;  /* likewise */
};

/* Takes a report: it replaces the last one if it differs. `found` stays the caller's. `why`: why it
 * has some of the last members without knowing whether they are still there; or "". */
void hf_source_take(struct hf_source *source, const struct hf_found *found, uint32_t count,
		    const char *why);
/* Notes that the source failed. That is logged once for each reason. */
void hf_source_fail(struct hf_source *source, const char *why);

/* Begins to follow the source. Returns NULL without memory. After hf_dns_source_delete() the loop
 * must run once more. */
struct hf_dns_source *hf_dns_source_new(struct hf_source *source, uv_loop_t *loop);
void hf_dns_source_delete(struct hf_dns_source *dns);

#endif
