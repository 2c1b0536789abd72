/* SPDX-License-Identifier: BSD-2-Clause */
/* How and when a program ended: lbctl shows its last error when it does not run. */
#ifndef HF_SOCKET_LAST_ERROR_H
#define HF_SOCKET_LAST_ERROR_H

#include <stdint.h>

#define HF_LAST_ERROR_SIZE 512

/* Saves the text, which is "" if the program has not failed. `program` is a name; does nothing for
 * one that has no socket. */
void hf_last_error_save(const char *program, const char *instance, const char *text);

/* Copies the saved text, or "". Returns `text`. */
const char *hf_last_error_load(uint32_t program, const char *instance,
			       char text[HF_LAST_ERROR_SIZE]);

/* Returns when the program last ended or began to listen, in ms since 1970. Returns 0 if it has
 * never run, or its last run has failed. */
int64_t hf_last_restart_time(uint32_t program, const char *instance);

#endif
