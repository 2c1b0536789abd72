/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether a file's writer has finished. It has not while any process has the file open
 * for writing. A script may also reopen the file for each line, so a file must then stay unchanged
 * for a while, unless it was renamed into place.
 */
#ifndef HF_LBNODE_FILE_PROGRESS_H
#define HF_LBNODE_FILE_PROGRESS_H

#include "lib/config/client_list.h"

/* Returns the file's progress now; `last` is its result for the previous reading. With `is_wanted`,
 * an operator has asked for a reload, which is as good as a pause. */
struct hf_file_progress hf_file_progress_update(const char *path, struct hf_file_progress last,
						bool is_wanted, struct hf_ms now);

#endif
