/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports as lost what depends on keepalived's VIPs on this host, beyond its file. No I/O. */
#ifndef HF_LBCTL_DEPENDENTS_H
#define HF_LBCTL_DEPENDENTS_H

#include "lbctl/import/diagnostics.h"

/* Each of these checks one line of a command's output, without its newline. */
void hf_dependents_route(struct hf_import *import, const char *line);  /* ip -o route, ip rule */
void hf_dependents_nat(struct hf_import *import, const char *line);    /* nft, iptables-save */
void hf_dependents_socket(struct hf_import *import, const char *line); /* ss -Htunap */

/* `has_forwarded`: the kernel has counted forwarded packets of this address family. */
void hf_dependents_forwarding(struct hf_import *import, uint32_t family, bool has_forwarded);

#endif
