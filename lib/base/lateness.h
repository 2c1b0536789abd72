/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Deadlines for answers, for a process that may itself be delayed. If no answer has arrived, that
 * says something about the other side only if this process was running and could read. On an
 * overloaded machine an answer may be waiting in a socket's buffer when the timer runs, because
 * libuv runs timers before it reads.
 *
 * So a deadline is extended by as long as this process was late, and is never judged before the
 * process had time to read. All programs use only these functions for this. They pass the time when
 * their timer was due: if it runs later, the process was not running in between.
 */
#ifndef HF_LATENESS_H
#define HF_LATENESS_H

#include <stdbool.h>

#include "lib/base/time.h"

/* Timers are late by a millisecond or two on an idle machine. This is also the time that a process
 * gets to read answers: longer than one iteration of any event loop. */
#define HF_TIMER_LATE_MS 20

/* The most by which a deadline is extended at a time. So even a process that hardly runs finds out
 * in the end who is really gone. */
#define HF_DEADLINE_EXTENSION_MAX_MS 5000

/* Whether a timer that was due at `due` runs so late that this process can't have been running. */
bool hf_timer_is_late(struct hf_ms due, struct hf_ms now);

/* Returns the deadline `until`, extended if a timer that was due at `due` is late. HF_NEVER
 * stays. */
struct hf_ms hf_deadline_extend_if_late(struct hf_ms deadline, struct hf_ms due, struct hf_ms now);

#endif
