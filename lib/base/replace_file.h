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
	/* `mode` and `group` apply only if there is no file yet. Otherwise its owner, group and
	 * mode stay. */
	mode_t mode;
	gid_t group; /* 0: the group of this process */
	/* The program decides who may read the file. Then `mode` and `group` apply even to an
	 * existing file, and a symbolic link is replaced instead of followed. */
	bool is_generated;
	bool is_volatile; /* the file need not survive a power cut, so it is not synced */
};

/* If `path` is a symbolic link, its target is replaced. */
int hf_replace_file(const char *path, const struct hf_new_file *file);

/* The first half of hf_replace_file(): writes `temp_path`, which the caller renames to `path`. */
int hf_write_temp_file(const char *path, const char *temp_path, const struct hf_new_file *file);

/* Waits until a rename to `path`, or its removal, is on disk. */
void hf_sync_directory_of(const char *path);

/* Replaces the file with what print() writes. `file` gives only the attributes, not the
 * contents. */
int hf_replace_file_printed(const char *path, struct hf_new_file file,
			    void (*print)(FILE *out, const void *context), const void *context);

#endif
