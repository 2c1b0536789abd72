/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports as lost what depends on keepalived's VIPs on this host, beyond its file. No I/O. */
#ifndef HF_LBCTL_DEPENDENTS_H
#define HF_LBCTL_DEPENDENTS_H

#include "lbctl/import/diagnostics.h"

/* Each of these reports a line that depends on a VIP. The line, without its newline, is from the
 * output of the commands named beside the function. */
void hf_dependents_route(struct hf_import *import, const char *line);  /* ip -o route, ip rule */
void hf_dependents_nat(struct hf_import *import, const char *line);    /* nft, iptables-save */
void hf_dependents_socket(struct hf_import *import, const char *line); /* ss -Htunap */

/* Reports VIPs that other hosts may use as their gateway. `has_forwarded` is true if the kernel has
 * counted forwarded packets of this address family. */
void hf_dependents_forwarding(struct hf_import *import, uint32_t family, bool has_forwarded);

#endif
