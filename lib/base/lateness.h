/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Deadlines for answers, for a process that may itself be delayed. If no answer has arrived, the
 * other side is to blame only if this process was running and could read. On an overloaded machine
 * an answer may be waiting in a socket's buffer when the timer runs, because libuv runs timers
 * before it reads.
 *
 * So a deadline is extended by as long as this process was late, and never counts as missed before
 * the process had time to read. All programs use only these functions for this. They pass the time
 * when their timer was due: if it runs later, the process was not running in between.
 */
#ifndef HF_LATENESS_H
#define HF_LATENESS_H

#include <stdbool.h>

#include "lib/base/time.h"

/* A timer counts as late if it runs this long after it was due; on an idle machine the delay is a
 * millisecond or two. An extended deadline is also at least this far ahead, so that the event loop
 * can read waiting answers first. */
#define HF_TIMER_LATE_MS 20

/* The maximum by which one late timer extends a deadline. With this limit, even a process that is
 * starved of CPU eventually detects peers that are really gone. */
#define HF_DEADLINE_EXTENSION_MAX_MS 5000

/* Whether a timer that was due at `due` runs so late that this process can't have been running. */
bool hf_timer_is_late(struct hf_ms due, struct hf_ms now);

/* Returns `deadline`, postponed by as long as this process was stalled: from `due`, when its timer
 * should have run, until `now`. If the timer was on time, or the deadline is HF_NEVER, it is
 * returned unchanged. */
struct hf_ms hf_deadline_extend_if_late(struct hf_ms deadline, struct hf_ms due, struct hf_ms now);

#endif
