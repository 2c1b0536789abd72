/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes the file of services that lbnode reads. The file depends only on the cluster's present
 * objects, so all nodes have the same. Whatever would make it invalid is left out. No I/O. */
#ifndef HF_FEED_CORE_SERVICES_FILE_H
#define HF_FEED_CORE_SERVICES_FILE_H

#include "feed/core/objects.h"

/* Returns the file's text, which the caller frees, or NULL if there is no memory. Also sets the
 * view's counts, and each Service's `unserved`. */
char *hf_services_file_text(struct hf_view *view);

#endif
