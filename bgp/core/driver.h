/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Controls BIRD through its control socket: makes it load the text of an include file, and checks
 * that it still uses that text. Bytes and times come in, commands and requests go out; no I/O.
 *
 *     apply.h        a state machine that puts a text in force
 *     bird_poll.h    a state machine that polls BIRD each second
 *     bird_cli.h     sends their commands, one at a time
 *
 * Only one of the two state machines runs at a time. A text that is due takes precedence: a poll is
 * aborted for it when the current reply has ended. If BIRD does not answer in time or the
 * connection ends, both machines return to IDLE, and start again with the next connection.
 */
#ifndef HF_BGP_DRIVER_H
#define HF_BGP_DRIVER_H

#include "bgp/core/apply.h"
#include "bgp/core/bird_cli.h"
#include "bgp/core/bird_poll.h"

struct hf_driver {
	struct hf_bird_cli cli;
	struct hf_apply apply;
	struct hf_bird_poll poll;
};

/* `include` is the path of the include, as BIRD names it. All arguments must outlive the driver,
 * which must not be copied or moved afterwards. */
void hf_driver_init(struct hf_driver *driver, const char *include,
		    const struct hf_driver_output *output, void *context);
void hf_driver_free(struct hf_driver *driver);

void hf_driver_connected(struct hf_driver *driver, struct hf_ms now);
/* Reports that the connection has ended or could not be made (HF_BIRD_ERROR_UNREACHABLE), or that
 * BIRD accepts no connections (HF_BIRD_ERROR_TIMEOUT). */
void hf_driver_disconnect(struct hf_driver *driver, enum hf_bird_error error, const char *reason,
			  struct hf_ms now);
void hf_driver_receive(struct hf_driver *driver, const char *bytes, size_t count, struct hf_ms now);

/* Call this before a tick at `now` that was due at `due`. If the tick is late, BIRD's reply may
 * have arrived without being read yet, so deadlines are extended (lib/base/lateness.h). */
void hf_driver_extend_deadlines(struct hf_driver *driver, struct hf_ms due, struct hf_ms now);
/* Does what is due. Returns when to call it again. */
struct hf_ms hf_driver_tick(struct hf_driver *driver, struct hf_ms now);

/* Returns whether BIRD has loaded the wanted text of the include file, as far as is known. */
bool hf_driver_is_settled(const struct hf_driver *driver);

#endif
