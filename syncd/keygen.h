/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes and changes key files (lib/cluster/keys.h). */
#ifndef HF_SYNCD_KEYGEN_H
#define HF_SYNCD_KEYGEN_H

enum hf_keygen_step {
	HF_KEYGEN_NEW,	   /* creates a file with a cluster key and the key for flow hashes */
	HF_KEYGEN_ADD,	   /* adds a key that is accepted, but not yet used to encrypt */
	HF_KEYGEN_PROMOTE, /* makes the added key the one that encrypts */
	HF_KEYGEN_RETIRE,  /* removes all cluster keys but the one that encrypts */
};

/* Returns 0, or a negative errno, which is reported on standard error with a remedy. Files are
 * replaced atomically. */
int hf_keygen(const char *path, enum hf_keygen_step step);

#endif
