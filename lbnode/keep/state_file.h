/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Saves lbnode's state for its next start in files under /var/lib/holdfast, each replaced as a
 * whole. A thread writes them in the order in which they were saved, since the event loop can't
 * wait for the disk. If several contents of a file wait, only the last is written. Errors are
 * logged, and writing is tried again.
 */
#ifndef HF_LBNODE_STATE_FILE_H
#define HF_LBNODE_STATE_FILE_H

#include <stddef.h>

#define HF_STATE_DIRECTORY "/var/lib/holdfast"

/* Begins to write, including what was saved before. To be called once per process, after it has
 * dropped its rights, since the thread has the rights of its caller. */
void hf_state_start(void);

/* Writes what still waits, but takes no longer than some seconds. */
void hf_state_finish(void);

/* Copies the bytes, which are written to the file INSTANCE.WHAT later. Returns 0 or -ENOMEM. */
int hf_state_save(const char *instance, const char *what, const void *bytes, size_t length);

/* Why something that was saved is not on disk, as a negative errno; 0: all is, or will soon be. */
int hf_state_trouble(void);

/* Returns what was saved under that name, followed by a 0 byte. The caller frees it. NULL: there is
 * nothing usable. */
void *hf_state_load(const char *instance, const char *what, size_t *length);

#endif
