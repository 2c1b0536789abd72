/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads what the node reports about the file's services (lib/discovery/node_report.h). No I/O. */
#ifndef HF_FEED_CORE_OBSTACLES_H
#define HF_FEED_CORE_OBSTACLES_H

#include "feed/core/objects.h"

/* How long a reported obstacle is ignored, because checks, sessions and a node's start take time.
 * This is longer than a report stays fresh. */
#define HF_OBSTACLE_GRACE_MS 12000

/* Sets each Service's `obstacle` from the report, whose text is overwritten. `report` is NULL if
 * there is no fresh one. */
void hf_obstacles_update(struct hf_view *view, char *report, struct hf_ms now);

#endif
