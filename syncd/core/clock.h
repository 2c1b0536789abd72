/* SPDX-License-Identifier: BSD-2-Clause */
/* Times and durations in syncd's core. The core's caller reads the monotonic clock once for each
 * call. */
#ifndef HF_SYNC_CLOCK_H
#define HF_SYNC_CLOCK_H

#include "lib/base/time.h"
#include "lib/cluster/stamp.h"

#define HF_MILLISECONDS(n) HF_US((n)*INT64_C(1000))
#define HF_SECONDS(n)	   HF_US((n)*INT64_C(1000000))

static inline struct hf_us hf_time_after(struct hf_us time, struct hf_us length)
{
	return HF_US(time.us + length.us);
}

static inline struct hf_us hf_time_since(struct hf_us then, struct hf_us now)
{
	return HF_US(now.us - then.us);
}

#define HF_STAMP_US (1000000 / HF_STAMPS_PER_SECOND)

/* A reading of some machine's wall clock, and the monotonic time at which it was made. */
struct hf_wall_reading {
	struct hf_stamp reading; /* 0: there is no reading */
	struct hf_us at;
};

/* Returns what the wall clock shows at `now`, extrapolated from the reading, or 0 without one. */
static inline struct hf_stamp hf_wall_time_at(const struct hf_wall_reading *wall, struct hf_us now)
{
	if (!wall->reading.tenths)
		return wall->reading;
	return HF_STAMP(wall->reading.tenths + (now.us - wall->at.us) / HF_STAMP_US);
}

#endif
