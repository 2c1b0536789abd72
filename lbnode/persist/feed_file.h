/* SPDX-License-Identifier: BSD-2-Clause */
/* holdfast-feed is the program that generates files of services, or of pool members, from
 * Kubernetes. Next to each file it writes a status file, which this module reads. */
#ifndef HF_LBNODE_PERSIST_FEED_FILE_H
#define HF_LBNODE_PERSIST_FEED_FILE_H

#include "lib/discovery/feed_status.h"

/* Reads the status file of `service_file`, and returns whether there is one. If not, *status is
 * empty. That is no error, since the file may come from another program. */
bool hf_feed_file_read(const char *service_file, struct hf_feed_status *status);

/* Whether holdfast-feed has written this file of pool members. */
bool hf_feed_file_is_generated(const char *member_file);

#endif
