/* SPDX-License-Identifier: BSD-2-Clause */
/* How and when a program ended: lbctl shows its last error when it does not run. */
#ifndef HF_SOCKET_LAST_ERROR_H
#define HF_SOCKET_LAST_ERROR_H

#include <stdint.h>

#define HF_LAST_ERROR_SIZE 512

/* Saves the error with which a program has ended, or "" after a clean exit. `program` is its name,
 * such as "lbnode". Does nothing for a program without a control socket. */
void hf_last_error_save(const char *program, const char *instance, const char *text);

/* Copies the saved text, or "". Returns `text`. */
const char *hf_last_error_load(uint32_t program, const char *instance,
			       char text[HF_LAST_ERROR_SIZE]);

/* Returns when the program last ended or began to listen, in ms since 1970. Returns 0 if it has
 * never run, or its last run has failed. */
int64_t hf_last_restart_time(uint32_t program, const char *instance);

#endif
