/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has the files that lbnode keeps for its next start. Start here; each of the others
 * knows the contents of some files.
 *
 * Saves lbnode's state for its next start in files under /var/lib/holdfast, each replaced as a
 * whole. A thread writes them in the order in which they were saved, since the event loop can't
 * wait for the disk. If several contents of a file wait, only the last is written. Errors are
 * logged, and writing is tried again.
 */
#ifndef HF_LBNODE_PERSIST_STATE_FILE_H
#define HF_LBNODE_PERSIST_STATE_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define HF_STATE_DIRECTORY "/var/lib/holdfast"

/* Begins to write, including what was saved before. To be called once per process, after it has
 * dropped its rights, since the thread has the rights of its caller. */
void hf_state_start_writer(void);

/* Writes what still waits, but takes no longer than some seconds. */
void hf_state_flush(void);

/* Copies the bytes, which are written to the file INSTANCE.WHAT later. Returns 0 or -ENOMEM. */
int hf_state_save(const char *instance, const char *suffix, const void *bytes, size_t length);

/* Has the file removed, in its turn. That needs no room on the disk. */
void hf_state_remove(const char *instance, const char *suffix);

/* Returns a mark that stands for all that has been saved so far. */
uint64_t hf_state_mark(void);
/* Returns 0 if all up to the mark is on disk, -EINPROGRESS if some of it has not been tried yet, or
 * else why it has failed. */
int hf_state_write_status(uint64_t mark);
/* The same, but it waits for up to `seconds`, and then returns -ETIMEDOUT. Not for the event loop.
 */
int hf_state_await(uint64_t mark, int seconds);

/* Why something that was saved is not on disk, as a negative errno; 0: all is, or will soon be. */
int hf_state_error(void);

/* Whether the file exists, also if it is empty. */
bool hf_state_is_on_disk(const char *instance, const char *suffix);

/* Returns what was last saved under that name, also if it is not on disk yet, followed by a 0 byte.
 * The caller frees it. NULL: there is nothing usable. */
void *hf_state_load(const char *instance, const char *suffix, size_t *length);
/* Returns the number that the file has as text, or 0. */
uint64_t hf_state_load_number(const char *instance, const char *name, int base);

#endif
