/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Saves lbnode's state for its next start, in files under /var/lib/holdfast. Each file is replaced
 * as a whole. A background thread writes the files in the order in which they were saved, since the
 * event loop must not wait for the disk. If several versions of a file are queued, only the last is
 * written. Errors are logged, and the write is retried.
 *
 * A file's name is INSTANCE.SUFFIX. This module treats the contents as bytes; its users know their
 * formats.
 */
#ifndef HF_LBNODE_PERSIST_STATE_FILE_H
#define HF_LBNODE_PERSIST_STATE_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/system/instance.h"

/* Starts the writer thread. Saves from before this call stay queued until then. Call this once per
 * process, after privileges are dropped, since the thread inherits its caller's privileges. */
void hf_state_start_writer(void);

/* Does the queued writes in the calling thread, in order, before the writer is started. Stops at
 * the first that fails, and returns its negative errno. What is not written stays queued. */
int hf_state_write_now(void);

/* Waits until all queued writes are done, but for a few seconds at most. Returns at once if writes
 * are failing. */
void hf_state_flush(void);

/* Copies the bytes, and queues them to be written to the file INSTANCE.SUFFIX. Returns 0 or
 * -ENOMEM. */
int hf_state_save(const char *instance, const char *suffix, const void *bytes, size_t length);

/* Queues the removal of the file, in order with the writes. A removal needs no free disk space. */
void hf_state_remove(const char *instance, const char *suffix);

/* Each save or removal gets the next sequence number. Returns that of the latest one. */
uint64_t hf_state_last_seq(void);
/* Returns 0 if all saves up to the sequence number `seq` are on disk, -EINPROGRESS if some have not
 * been tried yet, or else the negative errno of a failed write. */
int hf_state_write_status(uint64_t seq);
/* Like hf_state_write_status(), but blocks for up to `seconds`, and then returns -ETIMEDOUT. Must
 * not be called from the event loop. */
int hf_state_await(uint64_t seq, int seconds);

/* Returns the negative errno of a write that is failing, or 0 if everything is on disk or soon will
 * be. */
int hf_state_error(void);

/* Whether the file exists on disk, even if it is empty. */
bool hf_state_is_on_disk(const char *instance, const char *suffix);

/* Returns what was last saved to the file, even if it is not on disk yet, followed by a 0 byte. The
 * caller frees it. Returns NULL if the file is missing, empty or unreadable. */
void *hf_state_load(const char *instance, const char *suffix, size_t *length);
/* Returns the number that the file holds as text, or 0. */
uint64_t hf_state_load_number(const char *instance, const char *suffix, int base);

#endif
