/* SPDX-License-Identifier: BSD-2-Clause */
/* What holdfast-feed reports to its node, in a file beside that of services or members
 * (docs/internals/formats.md). No I/O. */
#ifndef HF_FEED_STATUS_H
#define HF_FEED_STATUS_H

#include <stdint.h>

#include "lib/format.h"

#define HF_FEED_STATUS_SUFFIX  ".status"
#define HF_FEED_STATUS_STALE_S 60 /* a feed that runs touches the file every 5 s */

struct hf_feed_status {
	char trouble[256]; /* why it does not follow the cluster; "": it does */
	uint32_t unserved; /* how many Services are not served. The rest is about the first one */
	char name_space[64], name[64], why[256];
};

const char *hf_feed_status_write(const struct hf_feed_status *status, char text[HF_FORMAT_SIZE]);
/* Ignores lines that it does not know. Names have only characters that are safe in a command. */
void hf_feed_status_read(struct hf_feed_status *status, const char *text);

#endif
