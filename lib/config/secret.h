/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The secrets of a configuration are the parts of a health check that can hold a password: `send`,
 * the arguments of `command`, and the query or user of a URL in `path` or `host`. Other keys only
 * name the files that have secrets.
 *
 * Root, syncd and lbbgp may read them (file_access.h). Other callers of lbnode get a masked text
 * (masked_text.h). Messages, the history and differences show them to nobody, because those end up
 * in logs and in the API.
 *
 * A `key` is a path such as "pools[web].check.send", or only "check.send".
 */
#ifndef HF_CONFIG_SECRET_H
#define HF_CONFIG_SECRET_H

#include "lib/base/format.h"
#include "lib/config/config.h"
#include "lib/config/summary.h"

/* What a reader sees in place of a secret. */
#define HF_SECRET_MASK "<secret>"
/* In a masked text, a mask begins with this, and continues with a fingerprint and ">". */
#define HF_SECRET_PREFIX "<secret:"

/* Returns where the secret begins in this key's value, or NULL if the value has none. A secret
 * extends to the value's end. */
const char *hf_secret_find(const char *key, const char *value);

/* Returns the value for printing: itself, or a copy in `out` with a mask for its secret. */
const char *hf_secret_hide(const char *key, const char *value, char out[HF_FORMAT_SIZE]);
#define HF_WITHOUT_SECRET(key, value) hf_secret_hide(key, value, (char[HF_FORMAT_SIZE]){ "" })

/* Whether the check has a mask in place of a secret. */
bool hf_check_is_masked(const struct hf_config_check *check);

/* Copies the first `size` bytes of a backend's answer, with "*" for those that repeat a part of the
 * check's `send`. Servers quote requests that they don't understand. Returns the copy's length. */
size_t hf_secret_hide_echo(const struct hf_config_check *check, const char *answer, size_t length,
			   char *out, size_t size);

/* Cuts a summary at its first secret. Those that are stored or gossiped may come from a
 * release that wrote secrets into them. */
void hf_secret_cut_summary(char summary[HF_SUMMARY_SIZE]);

#endif
