/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes and changes key files (lib/cluster/keys.h). */
#ifndef HF_SYNCD_KEYGEN_H
#define HF_SYNCD_KEYGEN_H

enum hf_keygen_step {
	HF_KEYGEN_NEW,	   /* creates a file with a cluster key and the key for flow hashes */
	HF_KEYGEN_ADD,	   /* adds a key, but does not put it in force */
	HF_KEYGEN_PROMOTE, /* puts the last key in force */
	HF_KEYGEN_RETIRE,  /* removes all keys but the one in force */
};

/* Returns 0, or a negative errno, which is reported on standard error with a remedy. Files are
 * replaced atomically. */
int hf_keygen(const char *path, enum hf_keygen_step step);

#endif
