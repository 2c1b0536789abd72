/* SPDX-License-Identifier: BSD-2-Clause */
/* Explains why Services are not served, for Events and for `lbctl status`. No I/O. */
#ifndef HF_FEED_CORE_UNSERVED_H
#define HF_FEED_CORE_UNSERVED_H

#include "feed/core/objects.h"
#include "lib/discovery/feed_status.h"

/* Returns why the Service is not served at the addresses that it has, or NULL. */
const char *hf_unserved_explain(const struct hf_view *view, const struct hf_k8s_service *service,
				char text[HF_FORMAT_SIZE]);

/* Lists in `status` the Services that the last file lacks, in whole or in part. */
void hf_unserved_list(struct hf_view *view, struct hf_feed_status *status);

#endif
