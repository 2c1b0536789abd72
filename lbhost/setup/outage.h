/* SPDX-License-Identifier: BSD-2-Clause */
/* The guard of `lbhost enable` and `lbhost disable` against breaking open TCP connections. */
#ifndef HF_LBHOST_OUTAGE_H
#define HF_LBHOST_OUTAGE_H

#include "lbhost/dataplane/dataplane.h"

/* Returns 0 if no client has a connection whose VIP is missing in `next`, or whose port `next` maps
 * elsewhere. Otherwise returns a negative errno, logged. */
int hf_host_check_outage(const struct hf_host_settings *old, const struct hf_host_settings *next);

#endif
