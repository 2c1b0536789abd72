/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The protocol on BIRD's control socket: one command at a time, and its reply. Bytes and times come
 * in, and commands go out; no I/O.
 *
 *	          connected             greeting            a command
 *	    APART ----------> WELCOME ----------> IDLE --------------------> ASKED
 *	      ^                  |                 |  <--------------------    |
 *	      |                  |                 |    the reply's last line  |
 *	      |                  v                 v                           v
 *	      `---- the connection ends, or BIRD is late, or sends an invalid reply
 */
#ifndef HF_BGP_TALK_H
#define HF_BGP_TALK_H

#include "bgp/core/reply.h"
#include "lib/base/time.h"

enum hf_talk_state { HF_TALK_APART, HF_TALK_WELCOME, HF_TALK_IDLE, HF_TALK_ASKED };

/* Why the text is not in force. Some have a text in `why`. */
enum hf_trouble {
	HF_TROUBLE_NONE,
	HF_TROUBLE_APART,	 /* there is no connection; `why` is the error */
	HF_TROUBLE_SILENT,	 /* BIRD does not answer */
	HF_TROUBLE_STRANGE,	 /* this is not BIRD 2.0 or newer; `why` has details */
	HF_TROUBLE_FILE,	 /* the include can't be written; `why` is the error */
	HF_TROUBLE_REFUSED,	 /* BIRD's configuration has a fault, which `why` names */
	HF_TROUBLE_NOT_INCLUDED, /* BIRD's configuration does not include our file */
	HF_TROUBLE_DENIED,	 /* BIRD refused a command; `why` is its answer */
};

/* The callbacks that the driver needs from the daemon. */
struct hf_driver_output {
	/* The daemon answers with hf_driver_connected() or hf_driver_disconnect(), at once or
	 * later. */
	void (*connect)(void *context);
	void (*disconnect)(void *context);
	void (*send)(void *context, const char *command); /* with its newline */
	/* Replaces the include. Returns 0 or a negative errno. */
	int (*write)(void *context, const char *text);
	/* `was_read` returns whether anybody has read the include since the last `watch`. */
	void (*watch)(void *context);
	bool (*was_read)(void *context);
	/* Returns whether the include holds this text. */
	bool (*holds)(void *context, const char *text);
	/* The state of the driver has changed, or may have. */
	void (*report)(void *context);
};

struct hf_driver_counters {
	uint64_t configured;   /* texts put in force */
	uint64_t refused;      /* tries that BIRD refused */
	uint64_t undone;       /* tries that were taken back */
	uint64_t restored;     /* times that others had changed the include */
	uint64_t reconfigured; /* times that others configured BIRD */
	uint64_t timeouts;     /* commands without an answer */
	uint64_t connections;
};

struct hf_talk {
	const struct hf_driver_output *output;
	void *context;
	enum hf_talk_state state;
	struct hf_ms deadline; /* of each state but IDLE */
	struct hf_ms patience; /* ASKED: how long BIRD may be busy with the command */
	struct hf_reply_reader reader;
	char version[32]; /* BIRD's; empty: not known */
	int code;	  /* of the last line of the last reply */
	char detail[256]; /* the text of that line */
	bool trial;	  /* BIRD will undo its configuration unless somebody confirms it */
	enum hf_trouble trouble;
	char why[256];
	struct hf_driver_counters counters;
};

/* Sends a command, which ends with a newline. BIRD may take as long as `busy` to answer, and at
 * least two seconds. After two seconds its silence is reported as trouble. */
void hf_talk_ask(struct hf_talk *talk, const char *command, struct hf_ms busy, struct hf_ms now);

void hf_talk_connected(struct hf_talk *talk, struct hf_ms now);

/* Takes a line from BIRD. The last line of a reply makes the talk IDLE. Returns false if this is
 * not BIRD 2.0 or newer, or if the line does not answer a command. */
bool hf_talk_take(struct hf_talk *talk, const struct hf_reply_line *line);

/* To be called after the deadline. Connects again, or keeps waiting. Returns false if BIRD has not
 * answered in time. */
bool hf_talk_wait_on(struct hf_talk *talk, struct hf_ms now);

/* Ends the connection, if there is one. */
void hf_talk_part(struct hf_talk *talk, struct hf_ms now);

/* Sets the trouble, and reports it. */
void hf_talk_set_trouble(struct hf_talk *talk, enum hf_trouble trouble, const char *why);

#endif
