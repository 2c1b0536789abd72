/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds ports that firewalls close between nodes, and says how to open them. */
#ifndef HF_LBCTL_FIREWALL_H
#define HF_LBCTL_FIREWALL_H

#include "lib/config/config.h"

#define HF_CLOSED_TEXT 128

/* Connects to the host's gossip port and, if it is a backend, to its port for connection lists.
 * Without a `config`, these are the default ports. A refusal counts as open, so nothing needs to
 * listen yet. Writes the closed ports, as in "TCP port 6090 of 192.0.2.22", or "". Returns
 * `text`. */
const char *hf_firewall_find_closed(const struct hf_config *config, const struct hf_address *host,
				    char text[HF_CLOSED_TEXT]);

/* Prints the commands that open all ports of a node: Holdfast's for the subnet of `node`, and those
 * of the services. `config` may be NULL. */
void hf_firewall_advise(const struct hf_config *config, const struct hf_address *node);

/* Returns "ufw" or "firewalld" if that is active on this host, or else NULL. */
const char *hf_firewall_find_active(void);

#endif
