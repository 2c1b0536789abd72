// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/time.h"

#include <time.h>

struct hf_us hf_now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return HF_US((int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000);
}

int64_t hf_wall_clock(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

uint32_t hf_wall_clock_offset(void)
{
	return hf_wall_clock() - hf_now().ms;
}

struct hf_ms hf_now(void)
{
	return hf_us_to_ms(hf_now_us());
}

uint32_t hf_jiffy_us(void)
{
	/* The fallback: 4 ms, as on most kernels. */
	struct timespec resolution = { .tv_nsec = 4000000 };

	/* This clock's resolution is one jiffy. */
	clock_getres(CLOCK_MONOTONIC_COARSE, &resolution);
	return resolution.tv_nsec / 1000;
}
