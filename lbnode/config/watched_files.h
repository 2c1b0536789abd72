/* SPDX-License-Identifier: BSD-2-Clause */
/* Merges the watched files into a configuration. A file that is missing or invalid is replaced by
 * its last good text. Safe in a worker thread. */
#ifndef HF_LBNODE_WATCHED_FILES_H
#define HF_LBNODE_WATCHED_FILES_H

#include "lib/config/config.h"

struct hf_watched_files {
	const char *instance;
	const struct hf_config *current; /* the running configuration; NULL at the start */
	/* By index of its services, removed ones included: none of its connections is left. */
	const bool *has_drained;
	bool is_reload; /* an operator has asked for it */
};

/* The first merges all watched files, and the second only the files of clients. Both return 0 or
 * -ENOMEM; other faults are in config->learned. */
int hf_watched_files_load(const struct hf_watched_files *files, const struct hf_config *config);
int hf_watched_files_load_clients(const struct hf_watched_files *files,
				  const struct hf_config *config);

/* Returns a digest that changes when the files must be merged again. Unlike inotify, polling works
 * for files that are replaced, are missing for a while, or lie on any file system. */
uint64_t hf_watched_files_digest(const struct hf_config *config);
/* Whether a file of clients has been finished since it was read. */
bool hf_watched_files_any_finished(const struct hf_config *config);

#endif
