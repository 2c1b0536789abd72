/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares the two servers' files of keepalived, since only the first one is translated. No I/O.
 *
 * The first server's summary goes to the second one (handshake.h). It has a member for each VIP of
 * VRRP, or for each virtual server. The `settings` in these must be equal on both servers.
 */
#ifndef HF_LBCTL_PAIR_H
#define HF_LBCTL_PAIR_H

#include <jansson.h>

#include "lbctl/import/diagnostics.h"

/* Returns a new JSON object with the settings of this server's keepalived.conf that are compared
 * with the other server's. */
json_t *hf_pair_summarise(const struct hf_import *import);

/* Compares this server's keepalived.conf (`file`, parsed into `import`) with the other server's
 * summary, `first`. Adds a diagnostic for each difference that matters. */
void hf_pair_compare(struct hf_import *import, const char *file, json_t *first);

#endif
