/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses a point in time as journalctl's --since does (systemd.time(7)). No I/O. */
#ifndef HF_LBCTL_CLIENT_SINCE_H
#define HF_LBCTL_CLIENT_SINCE_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Accepts these forms. Times are local, unless "Z", " UTC" or an offset such as "+02:00" follows
 * a date and a time.
 *
 *	10m, -1h30m, "2 days ago"		before now
 *	14:05, 14:05:30, 14:05:30.250		today
 *	2026-03-01, "2026-03-01 14:05"		also with "T" in place of the blank
 *	now, today, yesterday, @1772373900
 *
 * `now_ms` and *since_ms are in ms since 1970. Returns false for any other text.
 */
bool hf_since_parse(const char *text, int64_t now_ms, int64_t *since_ms);

#endif
