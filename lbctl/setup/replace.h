/* SPDX-License-Identifier: BSD-2-Clause */
/* The second server's part in deciding whether keepalived can be replaced. */
#ifndef HF_LBCTL_REPLACE_H
#define HF_LBCTL_REPLACE_H

#include "lib/net/address.h"

/* Runs on the second server of a keepalived pair. Inspects this host, compares its keepalived.conf
 * with the first server's summary in `offer` (handshake.h), and prints the settings that would be
 * lost. Returns NULL if keepalived may be replaced, or else that report, which the caller frees. */
char *hf_replace_find_objections(const struct hf_address *first, const char *offer);

#endif
