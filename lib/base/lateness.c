// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/lateness.h"

bool hf_timer_is_late(struct hf_ms due, struct hf_ms now)
{
	return due.ms < now.ms - HF_TIMER_LATE_MS;
}

struct hf_ms hf_deadline_extend_if_late(struct hf_ms deadline, struct hf_ms due, struct hf_ms now)
{
	int64_t late = now.ms - due.ms, earliest = now.ms + HF_TIMER_LATE_MS;

	if (!hf_timer_is_late(due, now) || deadline.ms == HF_NEVER)
		return deadline;
	deadline.ms += late < HF_DEADLINE_EXTENSION_MAX_MS ? late : HF_DEADLINE_EXTENSION_MAX_MS;
	return deadline.ms < earliest ? HF_MS(earliest) : deadline;
}
