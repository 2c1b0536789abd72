/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether applying a file would undo a change that was made after the file was copied from
 * a node. The file's comment (lib/config/base_comment.h) names its base: the configuration that it
 * was copied from. The base, the running configuration and the file are compared by key. No I/O.
 */
#ifndef HF_LBCTL_CONFIG_STALE_COPY_H
#define HF_LBCTL_CONFIG_STALE_COPY_H

#include "lib/config/base_comment.h"
#include "lib/config/values.h"

struct hf_copy_facts {
	/* The comments of the file and of the running text, and the one that the apply would write.
	 */
	struct hf_base_comment file, running, next;
	bool is_running_file; /* the file is that from which the running text was loaded */
	bool is_foreign;      /* the cluster has never run the file's base */
	/* Effective values (lib/config/effective.h). */
	const struct hf_config_values *file_values, *running_values;
	/* Those that the comments `file` and `running` name; NULL: no node has them any more. */
	const struct hf_config_values *base_values, *applied_values;
};

struct hf_copy_verdict {
	bool is_stale;
	/* A key whose change the file would undo or overwrite. NULL: its base is too old to tell.
	 */
	const char *key;
};

/* The file must have a comment. `key` points into the values. */
struct hf_copy_verdict hf_copy_evaluate(const struct hf_copy_facts *facts);

#endif
