/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the status file that holdfast-feed writes next to each file of services or pool members
 * that it generates from Kubernetes. */
#ifndef HF_LBNODE_PERSIST_FEED_FILE_H
#define HF_LBNODE_PERSIST_FEED_FILE_H

#include "lib/discovery/feed_status.h"

/* Reads the status of `service_file`, and returns whether there is a status file. If not, *status
 * is empty. That is no error, since other programs write service files, too. */
bool hf_feed_file_read(const char *service_file, struct hf_feed_status *status);

/* Whether holdfast-feed has written this file of pool members. */
bool hf_feed_file_is_generated(const char *member_file);

#endif
