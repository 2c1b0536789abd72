/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A client of BIRD's command line interface (CLI) on its control socket: one command at a time, and
 * its reply. Bytes and times come in, and commands go out; no I/O.
 *
 *	          connected             welcome            a command
 *	    CLOSED ---------> WELCOME ----------> IDLE --------------------> BUSY
 *	      ^                  |                 |  <--------------------    |
 *	      |                  |                 |    the reply's last line  |
 *	      |                  v                 v                           v
 *	      `---- the connection ends, or BIRD is late, or sends an invalid reply
 */
#ifndef HF_BGP_BIRD_CLI_H
#define HF_BGP_BIRD_CLI_H

#include "bgp/core/reply.h"
#include "lib/base/time.h"

enum hf_bird_cli_state { HF_CLI_CLOSED, HF_CLI_WELCOME, HF_CLI_IDLE, HF_CLI_BUSY };

/* Why the text of the include file is not in force. Some errors have details in `reason`. */
enum hf_bird_error {
	HF_BIRD_ERROR_NONE,
	HF_BIRD_ERROR_UNREACHABLE,  /* there is no connection; `reason` is the error */
	HF_BIRD_ERROR_TIMEOUT,	    /* BIRD does not answer */
	HF_BIRD_ERROR_UNSUPPORTED,  /* this is not BIRD 2.0 or newer; `reason` has details */
	HF_BIRD_ERROR_FILE,	    /* the include file can't be written; `reason` is the error */
	HF_BIRD_ERROR_BAD_CONFIG,   /* BIRD's configuration has an error, which `reason` names */
	HF_BIRD_ERROR_NOT_INCLUDED, /* BIRD's configuration does not include our file */
	HF_BIRD_ERROR_DENIED,	    /* BIRD refused a command; `reason` is its reply */
};

/* The callbacks that the driver needs from the daemon. */
struct hf_driver_output {
	/* The daemon answers with hf_driver_connected() or hf_driver_disconnect(), at once or
	 * later. */
	void (*connect)(void *context);
	void (*disconnect)(void *context);
	void (*send)(void *context, const char *command); /* the command includes its newline */
	/* Replaces the include. Returns 0 or a negative errno. */
	int (*write)(void *context, const char *text);
	/* `was_read` returns whether anybody has read the include since the last `watch`. */
	void (*watch)(void *context);
	bool (*was_read)(void *context);
	/* Returns whether the include file contains exactly this text. */
	bool (*has_text)(void *context, const char *text);
	/* Called when the driver's state may have changed, so that the daemon can log problems. */
	void (*report)(void *context);
};

struct hf_driver_counters {
	uint64_t configured;   /* times that BIRD loaded a new text of the include file */
	uint64_t refused;      /* times that BIRD refused to load its configuration */
	uint64_t undone;       /* times that we sent `configure undo` */
	uint64_t restored;     /* times that we rewrote the include file after someone changed it */
	uint64_t reconfigured; /* times that others configured BIRD */
	uint64_t timeouts;     /* commands without an answer */
	uint64_t connections;
};

struct hf_bird_cli {
	const struct hf_driver_output *output;
	void *context;
	enum hf_bird_cli_state state;
	struct hf_ms deadline;	 /* deadline of the current state; IDLE has none */
	struct hf_ms busy_until; /* BUSY: until when BIRD may work on the command */
	struct hf_reply_reader reader;
	char version[32];    /* BIRD's version; empty: not known */
	int code;	     /* code of the last line of the last reply */
	char detail[256];    /* text of the last line of the last reply */
	bool is_unconfirmed; /* BIRD will undo its configuration unless somebody confirms it */
	enum hf_bird_error error;
	char reason[256];
	struct hf_driver_counters counters;
};

/* Sends a command, which must end with a newline. If BIRD has not replied after two seconds, an
 * error is reported, but the client keeps waiting until `max_wait` has passed. */
void hf_bird_cli_send(struct hf_bird_cli *cli, const char *command, struct hf_ms max_wait,
		      struct hf_ms now);

void hf_bird_cli_connected(struct hf_bird_cli *cli, struct hf_ms now);

/* Parses a line from BIRD. The last line of a reply makes the state IDLE. Returns false if this is
 * not BIRD 2.0 or newer, or if the line does not answer a command. */
bool hf_bird_cli_parse_line(struct hf_bird_cli *cli, const struct hf_reply_line *line);

/* Call this when `deadline` has passed. Reconnects if the connection is closed, or keeps waiting
 * for a slow command. Returns false if BIRD has timed out. */
bool hf_bird_cli_on_deadline(struct hf_bird_cli *cli, struct hf_ms now);

/* Ends the connection, if there is one. */
void hf_bird_cli_close(struct hf_bird_cli *cli, struct hf_ms now);

/* Sets the error, and reports it. */
void hf_bird_cli_set_error(struct hf_bird_cli *cli, enum hf_bird_error error, const char *reason);

#endif
