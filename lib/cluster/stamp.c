// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/stamp.h"

#include "lib/base/time.h"

struct hf_stamp hf_stamp_from_wall_clock(void)
{
	const int64_t ms = hf_wall_clock() - HF_STAMP_EPOCH * INT64_C(1000);

	return HF_STAMP(ms < 0 ? 1 : (uint32_t)(ms / (1000 / HF_STAMPS_PER_SECOND)));
}
