/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A configuration's text for a reader who may not know its secrets (secret.h). It has no comments,
 * since they may have former passwords. Each secret is replaced by a mask with a keyed fingerprint.
 * So equal secrets look equal on all nodes, different ones differ, and a mask confirms no guess.
 *
 * hf_config_reparse() accepts such a text, but hf_config_load() refuses it.
 */
#ifndef HF_CONFIG_MASKED_TEXT_H
#define HF_CONFIG_MASKED_TEXT_H

#include <stddef.h>

#include "lib/cluster/keys.h"

/* Returns the masked text, which the caller frees; or NULL if `text` is not YAML, or there is no
 * memory. */
char *hf_config_mask_text(const char *text, size_t length, const struct hf_key_ring *keys);

#endif
