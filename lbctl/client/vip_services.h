/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the services that share a VIP. No I/O. */
#ifndef HF_LBCTL_CLIENT_VIP_SERVICES_H
#define HF_LBCTL_CLIENT_VIP_SERVICES_H

#include "lbctl/client/cluster.h"

/* Lists the VIP's services other than those that `port` names, as "port 443 tcp, port 53 udp", or
 * returns NULL. `port` is "80", "1000-2000" or "all", and may end with a protocol, as in "53/udp".
 * It names the narrowest service that has it. The caller frees the text. */
char *hf_name_other_services(const struct hf_cluster *cluster, const char *vip, const char *port);

#endif
