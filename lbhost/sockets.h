/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists this host's TCP connections to its VIPs, as the kernel has them (sock_diag(7)). */
#ifndef HF_LBHOST_SOCKETS_H
#define HF_LBHOST_SOCKETS_H

#include <stddef.h>

#include "lbhost/dataplane.h"

/* Makes a list's entries for connections (lib/connection_list.h), which the caller frees. Takes
 * seconds for a million of them, and may run in any thread. Returns 0 or a negative errno. */
int hf_sockets_list(const struct hf_host_settings *settings, bool has_nat, char **list,
		    size_t *length);

#endif
