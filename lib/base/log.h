/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what all programs need, whatever their subject: the log, time, text and files.
 * Start here, and with time.h.
 *
 * Messages to the operator, one line each on standard error: what happened, to which object, what
 * to do. Under systemd each carries its priority (sd-daemon(3)). Elsewhere each begins with the
 * time if the environment has HF_LOG_TIMES.
 */
#ifndef HF_LOG_H
#define HF_LOG_H

#include <stdbool.h>
#include <stdint.h>

enum hf_log_level {
	HF_LOG_ERROR = 3,
	HF_LOG_WARNING = 4,
	HF_LOG_NOTICE = 5,
	HF_LOG_INFO =
		6, /* routine: a step of a start or a change, which `lbctl events` leaves out */
	HF_LOG_DEBUG = 7
};

/* `program` is printed before every message and must outlive the log. Messages above `level` are
 * dropped. */
void hf_log_open(const char *program, enum hf_log_level level);

void hf_log(enum hf_log_level level, const char *format, ...) __attribute__((format(printf, 2, 3)));

#define hf_error(...)	hf_log(HF_LOG_ERROR, __VA_ARGS__)
#define hf_warning(...) hf_log(HF_LOG_WARNING, __VA_ARGS__)
#define hf_notice(...)	hf_log(HF_LOG_NOTICE, __VA_ARGS__)
#define hf_info(...)	hf_log(HF_LOG_INFO, __VA_ARGS__)
#define hf_debug(...)	hf_log(HF_LOG_DEBUG, __VA_ARGS__)

/* Logs what an operator has changed, as "TEXT, by AUTHOR: REASON". `reason` may be empty. */
void hf_log_change(enum hf_log_level level, const char *text, const char *author,
		   const char *reason);

/* The most recent messages are stored, so that other programs can request them. */
#define HF_LOG_TEXT 512
struct hf_log_line {
	uint64_t number; /* sequence number, from 1 */
	uint64_t at_ms;	 /* since 1970 */
	enum hf_log_level level;
	bool is_change;
	char text[HF_LOG_TEXT];
};

/* When the log was opened, in ms since 1970. */
uint64_t hf_log_start_time(void);
/* The number of the last line; 0: nothing was logged yet. */
uint64_t hf_log_last_number(void);
/* Returns the oldest stored line with a number above `after`, or NULL. The line is valid until the
 * log has wrapped around. */
const struct hf_log_line *hf_log_next_line(uint64_t after);
/* Returns the first error after line number `after`, or "". */
const char *hf_log_error_since(uint64_t after);
/* Returns the calling thread's last error, or "" if there was none. The caller may clear the
 * buffer. */
char *hf_log_thread_error(void);

#endif
