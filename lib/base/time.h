/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Types of time. Each has one member, named after its unit. So the unit is visible wherever a time
 * is used, and the compiler refuses one unit in place of another:
 *
 *	if (now.ms >= deadline.ms)
 *		next.ms = now.ms + RETRY.ms;
 *
 * Wire formats, files and BPF's structs keep plain integers.
 */
#ifndef HF_TIME_H
#define HF_TIME_H

#include <stdint.h>

/* A point of the monotonic clock, or a length of time. */
struct hf_ms {
	int64_t ms;
};
struct hf_us {
	int64_t us;
};

#define HF_MS(n) ((struct hf_ms){ (n) })
#define HF_US(n) ((struct hf_us){ (n) })

/* A deadline that never comes, in either unit. */
#define HF_NEVER INT64_MAX

static inline struct hf_us hf_ms_to_us(struct hf_ms time)
{
	return HF_US(time.ms == HF_NEVER ? HF_NEVER : time.ms * 1000);
}

/* Rounds down. */
static inline struct hf_ms hf_us_to_ms(struct hf_us time)
{
	return HF_MS(time.us == HF_NEVER ? HF_NEVER : time.us / 1000);
}

/*
 * The monotonic clock, as uv_hrtime() reads it. Each program uses only one of these two: syncd
 * hf_now_us(), all others hf_now(). Code that makes decisions does not read the clock, but is
 * given `now`.
 */
struct hf_ms hf_now(void);
struct hf_us hf_now_us(void);

/* Returns the time of day, in ms since 1970. */
int64_t hf_wall_clock(void);

/* Returns the difference between the time of day and the monotonic clock, in milliseconds. It has
 * only the lower 32 bits, as TCP's timestamps do (lib/packet/cookie.h). */
uint32_t hf_wall_clock_offset(void);

/* Returns the length of a jiffy in microseconds. BPF programs can read jiffies, but not their
 * length. */
uint32_t hf_jiffy_us(void);

#endif
