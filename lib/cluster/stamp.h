/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's clock, on which all nodes agree to within seconds (docs/internals/syncd.md). A
 * stamp is a point in time by this clock, an age is a duration. The clock counts tenths of a second
 * since the beginning of 2026, and lasts until 2039.
 */
#ifndef HF_STAMP_H
#define HF_STAMP_H

#include <stdint.h>

#define HF_STAMP_EPOCH	     1767225600 /* 2026-01-01 00:00 UTC, in seconds since 1970 */
#define HF_STAMPS_PER_SECOND 10
#define HF_STAMP_MS	     (1000 / HF_STAMPS_PER_SECOND) /* the length of a stamp's unit */
#define HF_STAMP_EPOCH_MS    (HF_STAMP_EPOCH * UINT64_C(1000))

struct hf_stamp {
	uint32_t tenths;
};

struct hf_age {
	uint32_t tenths;
};

#define HF_STAMP(n) ((struct hf_stamp){ (n) })
#define HF_AGE(n)   ((struct hf_age){ (n) })

/* Returns the time from `stamp` until `now`, or 0 if `stamp` is in the future. */
static inline struct hf_age hf_stamp_age(struct hf_stamp stamp, struct hf_stamp now)
{
	return HF_AGE(now.tenths > stamp.tenths ? now.tenths - stamp.tenths : 0);
}

/* Returns the stamp of something that has this age at `now`, or 0 if that is before the clock
 * began. */
static inline struct hf_stamp hf_stamp_before(struct hf_stamp now, struct hf_age age)
{
	return HF_STAMP(now.tenths > age.tenths ? now.tenths - age.tenths : 0);
}

/* Returns the stamp in ms since 1970. */
static inline uint64_t hf_stamp_to_ms(struct hf_stamp stamp)
{
	return HF_STAMP_EPOCH_MS + (uint64_t)stamp.tenths * HF_STAMP_MS;
}

/* Returns the time of day as a stamp, at least 1. A node uses it as the cluster's clock until it
 * has received the time of other nodes. */
struct hf_stamp hf_stamp_from_wall_clock(void);

#endif
