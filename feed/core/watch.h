/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists and watches objects of Kubernetes, as its API requires (Kubernetes' documentation, "API
 * Concepts"):
 *
 *	          list: page after page          from the list's resourceVersion on
 *	LISTING ---------------------------> WATCHING -----.  an answer that ended as it should:
 *	   ^                                     |  ^------'  from the last version on
 *	   '---- 410 Gone, or any other fault ---'
 *
 * A resourceVersion is opaque: it is never compared. The server forgets old ones (410, as the
 * answer's status or as an ERROR event), and does so with the tokens of a list's pages, too. No
 * I/O.
 */
#ifndef HF_FEED_CORE_WATCH_H
#define HF_FEED_CORE_WATCH_H

#include "feed/core/source.h"

struct hf_watch;

/* Describes the watched objects, and has the callbacks that store them. */
struct hf_watch_kind {
	const char *objects;	   /* name of the objects in messages */
	const char *selector_name; /* name of the query parameter that has the selector */
	const char *page_size;	   /* maximum number of objects in a response */
	uint32_t pages_max;
	/* Adds or replaces an object. While the watch has no version, the object comes from a list.
	 * Returns 0, -EINVAL, -E2BIG or -ENOMEM. */
	int (*put)(struct hf_watch *watch, const json_t *object);
	void (*remove)(struct hf_watch *watch, const json_t *object);
	/* Called when a LIST ends. If it is complete, its objects replace all stored ones. */
	void (*end_list)(struct hf_watch *watch, bool is_complete);
	/* Called when the objects have changed. Sets or clears the source's error. */
	void (*report)(struct hf_watch *watch);
	void (*free)(struct hf_watch *watch);
};

/* The first member of the struct that keeps the objects. It starts zeroed. */
struct hf_watch {
	struct hf_feed_source source;
	const struct hf_watch_kind *kind;
	char *path, *selector;
	char *version; /* the resourceVersion after which the next watch begins; NULL: LISTING */
	char *continue_token; /* the token of the list's next page; NULL: the first one */
	uint32_t pages;	      /* number of pages so far */
	/* After an oversized page, the list is fetched one object at a time for this many more
	 * pages. */
	uint32_t short_pages;
	bool is_oversized; /* this page is too large */
	bool has_event;	   /* this watch has brought an event */
	bool is_gone;	   /* the server has reported that the watch's version is too old */
	bool has_changed;  /* the objects have changed since the last report */
	/* Error of the last watch; reported until a watch succeeds; "": none. */
	char watch_error[200];
	struct hf_ms requested_at;
};

/* Initializes a watch. A NULL `selector` selects all objects. Returns 0 or -ENOMEM; the source must
 * be freed in both cases. */
int hf_watch_init(struct hf_watch *watch, const struct hf_watch_kind *kind, const char *path,
		  const char *selector);
/* Starts to list everything again. The last report stays valid. */
void hf_watch_relist(struct hf_watch *watch);

#endif
