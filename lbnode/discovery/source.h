/* SPDX-License-Identifier: BSD-2-Clause */
/* Shared by the files of this folder. No other file includes it. */
#ifndef HF_LBNODE_DISCOVERY_SOURCE_H
#define HF_LBNODE_DISCOVERY_SOURCE_H

#include "lbnode/discovery/discovery.h"

/* What a source has said, which outlives reloads. */
struct hf_source_history {
	struct hf_source_state state;
	bool is_inherited;    /* it has never answered; its list is the pool's former backends */
	bool is_feed_empty;   /* its file's feed has reported no members, and none since */
	bool is_saved;	      /* the stored list is up to date */
	char last_error[128]; /* why it fails, as logged; empty: it works */
	struct hf_ms failing_since; /* 0: it answers, if only that it has no members */
};

/* Where one pool's members come from. */
struct hf_source {
	struct hf_discovery *discovery;
	const struct hf_config_pool *pool;
	const struct hf_config_node *node;
	struct hf_endpoint_list *list;	 /* its last good report */
	struct hf_endpoint_list applied; /* the list in force, while `is_changed` */
	bool is_changed;
	struct hf_source_history history;
	struct hf_file_source *file; /* NULL: not followed, */
	struct hf_dns_source *dns;   /* likewise */
};

/* discovery.c */
void hf_discovery_notify_change(struct hf_discovery *discovery);

/* source.c */
/* Takes a report: it replaces the last one if it differs. `found` stays the caller's. `why`: why it
 * has some of the last members without knowing whether they are still there; or "". */
void hf_source_set_members(struct hf_source *source, const struct hf_endpoint *endpoints,
			   uint32_t count, const char *reason);
/* Takes the answer that there are no members. Unless the pool allows that, it is a failure. */
void hf_source_set_empty(struct hf_source *source, const char *reason);
/* Notes that the source failed. That is logged once for each reason. */
void hf_source_fail(struct hf_source *source, const char *reason);
/* Sets the state that members are made with. */
void hf_source_set_state(struct hf_source *source, struct hf_source_state state);
/* Returns to the list in force, because the new one can't be applied. */
void hf_source_rollback(struct hf_source *source, const char *reason);

/* stored_list.c */
void hf_stored_list_save(const struct hf_source *source, const char *instance);
/* Loads the pool's list if it is from this source. Older releases did not store the source: their
 * lists count with `trusts_unlabelled`. */
void hf_stored_list_load(struct hf_source *source, const char *instance, bool accept_unlabelled);

/* file_source.c */
/* Reads the file now; needs no loop. */
void hf_file_source_read(struct hf_source *source);

/* These begin to follow the source, and return NULL without memory. After the deletion the loop
 * must run once more. */
struct hf_file_source *hf_file_source_new(struct hf_source *source, uv_loop_t *loop);
void hf_file_source_delete(struct hf_file_source *file);
struct hf_dns_source *hf_dns_source_new(struct hf_source *source, uv_loop_t *loop);
void hf_dns_source_delete(struct hf_dns_source *dns);

#endif
