/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs one probe at a time against servers on the loopback device. */
#ifndef HF_TESTS_HEALTH_PROBER_H
#define HF_TESTS_HEALTH_PROBER_H

#include "lbnode/health/probes/probe.h"

extern struct hf_prober *prober;
extern struct hf_certificate certificate; /* the client's */
/* When the unprivileged process sends a probe's output; 0: not before the test fails. */
extern uint32_t exchange_timeout_ms;

/* The setup and teardown of a group of tests. */
int prober_start(void **state);
int prober_stop(void **state);

/* Enters a new folder, with a self-signed certificate and its key in `both.pem`. */
void folder_enter(void);
/* Stops all servers, and removes the folder. */
void folder_leave(void);
/* Runs a shell command, and returns the rest of its first line of output that contains `ready`. */
const char *server_start(const char *command, const char *ready);
/* The command for a server in this folder. Debian's modules are for Debian's Python. */
#define PYTHON_SERVER(file) "/usr/bin/python3 '" HF_HEALTH_TESTS "/" file "'"
/* Returns a bound socket with SO_REUSEADDR. A server with that option can listen on its port. */
int port_reserve(uint16_t *port);

/* The check is copied. */
void probe_start(struct hf_config_check check, uint16_t port);
/* Runs the event loop once. Fails the test if the probe started long ago. */
void probe_run_once(void);
/* Runs the event loop until the descriptor has one of these events of poll(2). */
void probe_run_until(int fd, short events);
/* Returns "passed", or the cause's text. */
const char *probe_result(void);
const char *probe_run(struct hf_config_check check, uint16_t port);
/* Waits until the probe's output contains the text. The probe must not end meanwhile. */
void probe_await_output(const char *text);
struct hf_probe_progress probe_time_out(void);

#define assert_contains(text, part)                                    \
	do {                                                           \
		const char *whole = (text);                            \
                                                                       \
		if (!strstr(whole, part))                              \
			fail_msg("\"%s\" is not in: %s", part, whole); \
	} while (0)

#endif
