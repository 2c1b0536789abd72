/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads BIRD's replies on its control socket, line by line (BIRD's doc/reply_codes, nest/cli.c):
 *
 *	NNNN-text	more of this reply follows
 *	 text		the same, with the code of the line before
 *	NNNN text	the last line of the reply
 *	+text		an echoed message, which belongs to no reply
 *
 * The input may be split at any byte. No I/O.
 */
#ifndef HF_BGP_REPLY_H
#define HF_BGP_REPLY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define HF_REPLY_LINE_MAX 2048 /* longer lines are cut: only paths and attributes are that long */

/* The codes that the driver handles, out of about a hundred. */
enum hf_reply_code {
	HF_REPLY_WELCOME = 1,
	HF_REPLY_READING = 2, /* names the configuration file */
	HF_REPLY_RECONFIGURED = 3,
	HF_REPLY_IN_PROGRESS = 4, /* sessions have to restart first */
	HF_REPLY_QUEUED = 5,	  /* another reconfiguration is in progress */
	/* `configure confirm` succeeded; code 19 means there was nothing to confirm. */
	HF_REPLY_CONFIRMED = 18,
	HF_REPLY_CHECKED = 20,	       /* the configuration is valid */
	HF_REPLY_UNCONFIRMED = 22,     /* BIRD will undo a configuration unless it is confirmed */
	HF_REPLY_PROTOCOL = 1002,      /* a row of `show protocols` */
	HF_REPLY_PROTOCOL_MORE = 1006, /* the details that `show protocols all` adds to a row */
	HF_REPLY_ROUTE = 1007,
	HF_REPLY_BFD = 1020,
	HF_REPLY_REFUSED = 8002, /* the configuration has a fault, which the text names */
	HF_REPLY_ERROR = 8000,	 /* this code and all higher ones: the command failed */
};

struct hf_reply_line {
	int code;
	bool last; /* this is the last line of its reply */
	const char *text;
};

struct hf_reply_reader {
	char line[HF_REPLY_LINE_MAX];
	size_t length;
	int code; /* code of the previous line; -1: the current line is the first of its reply */
};

/* Callback for one line. Returns false to stop reading; the reader may have been freed then. */
typedef bool (*hf_reply_handler)(void *context, const struct hf_reply_line *line);

void hf_reply_reader_init(struct hf_reply_reader *reader);

/* Calls `on_line` for each line that the bytes complete. Returns 0, or -EPROTO if this is not
 * BIRD. */
int hf_reply_read(struct hf_reply_reader *reader, const char *bytes, size_t count,
		  hf_reply_handler on_line, void *context);

/*
 * When BIRD was started and configured, as `show status` reports it. BIRD computes these times for
 * each reply, from a clock that may have been set in the meantime. So only differences between
 * times in the same reply are meaningful, and they may be off by a millisecond or two.
 */
struct hf_bird_times {
	int64_t started; /* ms of BIRD's clock; -1: not known */
	/* When BIRD last loaded a configuration, in ms after its start; -1: not known. */
	int64_t configured;
};

#define HF_BIRD_TIMES_UNKNOWN ((struct hf_bird_times){ -1, -1 })

/* Parses a line of `show status`. Lines without a time are ignored. */
void hf_bird_times_parse(struct hf_bird_times *times, const char *line);

#endif
