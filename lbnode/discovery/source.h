/* SPDX-License-Identifier: BSD-2-Clause */
/* The source of a pool's discovered members (backends): a member file or a DNS name. A member file
 * may be written by holdfast-feed ("the feed"), which copies it from an upstream such as
 * Kubernetes. A new list from the source takes effect when it is committed, and until then can be
 * rolled back. Internal to this folder. */
#ifndef HF_LBNODE_DISCOVERY_SOURCE_H
#define HF_LBNODE_DISCOVERY_SOURCE_H

#include "lbnode/discovery/discovery.h"

/* What is known about a source and its list. A reload carries it over. */
struct hf_source_info {
	struct hf_source_state state;
	/* The pool's source was changed, and the new one has not answered yet. So the list holds
	 * the pool's old backends. */
	bool is_inherited;
	bool is_feed_empty;   /* the feed's upstream has no members, so the member file is stale */
	bool is_saved;	      /* the copy of the list on disk is up to date */
	char last_error[128]; /* why the source fails, as last logged; empty if it works */
	/* When the current failure began; 0: the source answers, even if with no members. */
	struct hf_ms failing_since;
};

/* Where one pool's members come from. */
struct hf_source {
	struct hf_discovery *discovery;
	const struct hf_config_pool *pool;
	const struct hf_config_node *node;
	struct hf_endpoint_list *list; /* the source's last good list */
	/* While `list` has a change that is not committed yet (`is_uncommitted`), this holds the
	 * list that is still in force. Otherwise it is empty. */
	struct hf_endpoint_list rollback_list;
	bool is_uncommitted;
	struct hf_source_info info;
	struct hf_file_source *file; /* watcher of the file, or NULL */
	struct hf_dns_source *dns;   /* watcher of the DNS name, or NULL */
};

/* discovery.c */
void hf_discovery_notify_change(struct hf_discovery *discovery);

/* source.c */
/* Replaces the source's list with the reported members, if they differ. `endpoints` is copied.
 * `reason` is "" if all members are fresh, and otherwise says why some are stale. */
void hf_source_set_members(struct hf_source *source, const struct hf_endpoint *endpoints,
			   uint32_t count, const char *reason);
/* Handles the answer that there are no members. That counts as a failure unless the pool allows an
 * empty list. */
void hf_source_set_empty(struct hf_source *source, const char *reason);
/* Records that the source has failed. Each new reason is logged once. */
void hf_source_fail(struct hf_source *source, const char *reason);
/* Sets the flags that say how far the list can be trusted. Triggers a rebuild of the pools' members
 * if `is_empty` or `is_unconfirmed` has changed. */
void hf_source_set_state(struct hf_source *source, struct hf_source_state state);
/* Restores the list that is in force, because the new one can't be applied. */
void hf_source_rollback(struct hf_source *source, const char *reason);

/* stored_list.c */
void hf_stored_list_save(const struct hf_source *source, const char *instance);
/* Loads the pool's list from disk if it came from this source. */
void hf_stored_list_load(struct hf_source *source, const char *instance);
void hf_stored_lists_prune(const struct hf_config *config, const char *directory,
			   const char *instance);

/* file_source.c */
/* Reads the member file now. Needs no event loop. */
void hf_file_source_read(struct hf_source *source);

/* The _new() functions start watching the source, and return NULL if out of memory. After a
 * _delete(), the event loop must run once more. */
struct hf_file_source *hf_file_source_new(struct hf_source *source, uv_loop_t *loop);
void hf_file_source_delete(struct hf_file_source *file);
struct hf_dns_source *hf_dns_source_new(struct hf_source *source, uv_loop_t *loop);
void hf_dns_source_delete(struct hf_dns_source *dns);

#endif
