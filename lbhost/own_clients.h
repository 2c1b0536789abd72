/* SPDX-License-Identifier: BSD-2-Clause */
/* Resets the connections of this host's own clients where nodes reset those of all others, as at a
 * former primary. Nodes can't reach these, since they have stayed on the host. */
#ifndef HF_LBHOST_OWN_CLIENTS_H
#define HF_LBHOST_OWN_CLIENTS_H

#include "lbhost/dataplane/dataplane.h"

/* Call it when the host's roles have changed. */
void hf_own_clients_reset(const struct hf_host *host, const struct hf_service_roles *roles);

#endif
