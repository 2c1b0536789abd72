/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out whether a new node does its work. The node keeps running in any case, so that opening a
 * port is all that is left to do. Both functions return false after an error. */
#ifndef HF_LBCTL_VERIFY_H
#define HF_LBCTL_VERIFY_H

#include "lib/net/address.h"

/* Waits until this new node has gossip and TCP contact with another, and tests the other nodes'
 * ports. `closed_here` names this host's ports that the inviting node has found blocked
 * (firewall.h). */
bool hf_verify_contact(const char *instance, const struct hf_address *inviter,
		       const char *closed_here);

/* Waits until the cluster works (progress.h), and warns of the faults that remain. */
bool hf_verify_service(const char *instance);

#endif
