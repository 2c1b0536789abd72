/* SPDX-License-Identifier: BSD-2-Clause */
/* Replaces a file in one step, so that a reader finds either the old contents or the new ones.
 * Functions return 0 or a negative errno, not logged. After an error the old file is unchanged. */
#ifndef HF_REPLACE_FILE_H
#define HF_REPLACE_FILE_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

struct hf_new_file {
	const void *bytes;
	size_t length;
	/* These apply only if there is no file yet. Otherwise its owner, group and mode stay. */
	mode_t mode;
	gid_t group;	   /* 0: that of this process */
	bool is_generated; /* no user edits it: they always apply, and a link is not followed */
	bool is_volatile;  /* it need not survive a power cut, so the disk is not waited for */
};

/* If `path` is a symbolic link, its target is replaced. */
int hf_replace_file(const char *path, const struct hf_new_file *file);

/* The first half of that: writes `draft`, which the caller moves to `path`. */
int hf_write_temp_file(const char *path, const char *temp_path, const struct hf_new_file *file);

/* Waits until a rename to `path`, or its removal, is on disk. */
void hf_sync_directory_of(const char *path);

/* Replaces the file with what print() writes. `file` has no contents of its own. */
int hf_replace_file_printed(const char *path, struct hf_new_file file,
			    void (*print)(FILE *out, const void *context), const void *context);

#endif
