/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out from lbnode's report (lib/discovery/node_report.h) why it can't serve some Kubernetes
 * Services. No I/O. */
#ifndef HF_FEED_CORE_OBSTACLES_H
#define HF_FEED_CORE_OBSTACLES_H

#include "feed/core/objects.h"

/* How long a problem that lbnode reports for a Service is ignored, because health checks and BGP
 * sessions take time to come up. This exceeds the age at which a report becomes stale. */
#define HF_OBSTACLE_GRACE_MS 12000

/* Sets each Service's `obstacle` (why lbnode can't serve it) from lbnode's report. Modifies the
 * text of `report`, which is NULL if there is no fresh one. */
void hf_obstacles_update(struct hf_view *view, char *report, struct hf_ms now);

#endif
