/* SPDX-License-Identifier: BSD-2-Clause */
/* The status that holdfast-feed reports to its node. It is a file next to the service file or
 * member file that the feed writes (docs/internals/formats.md). No I/O. */
#ifndef HF_FEED_STATUS_H
#define HF_FEED_STATUS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/format.h"

#define HF_FEED_STATUS_SUFFIX ".status"
/* An older status file is stale: a running feed touches it every 5 s. */
#define HF_FEED_STATUS_STALE_S	  60
#define HF_FEED_STATUS_LISTED_MAX 8
#define HF_FEED_STATUS_TEXT	  ((HF_FEED_STATUS_LISTED_MAX + 1) * HF_FORMAT_SIZE)

/* Nodes recognise the next two texts, also from feeds of other releases, so they must not
 * change. */
/* The end of the error text if the service has no backends. */
#define HF_FEED_NO_MEMBERS "it reports no members"
/* The first line of a member file that a feed has written. */
#define HF_FEED_FILE_HEAD "# Written by holdfast-feed, which overwrites changes.\n"

struct hf_unserved_service {
	char name_space[64], name[64], reason[400];
};

struct hf_feed_status {
	char error[256];   /* why the feed is not in sync with the cluster; "": it is */
	uint32_t unserved; /* how many Kubernetes Services can't be served */
	/* The newest of the unserved Services. */
	struct hf_unserved_service listed[HF_FEED_STATUS_LISTED_MAX];
	uint32_t listed_count;
};

const char *hf_feed_status_write(const struct hf_feed_status *status,
				 char text[HF_FEED_STATUS_TEXT]);
/* Parses a status file, and ignores unknown lines. It accepts only names of Services and namespaces
 * that are safe to print in a shell command. */
void hf_feed_status_read(struct hf_feed_status *status, const char *text);
/* Whether the error is that the feed's service has no members. */
bool hf_feed_status_is_empty(const struct hf_feed_status *status);

#endif
