/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the status that holdfast-feed keeps beside a file of services or members. */
#ifndef HF_LBNODE_PERSIST_FEED_FILE_H
#define HF_LBNODE_PERSIST_FEED_FILE_H

#include "lib/discovery/feed_status.h"

/* Returns whether there is one. If not, the status is empty: other programs write such files, too.
 */
bool hf_feed_file_read(const char *service_file, struct hf_feed_status *status);

/* Whether a feed has written this member file. */
bool hf_feed_file_is_generated(const char *member_file);

#endif
