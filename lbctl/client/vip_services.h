/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the services that share a VIP. No I/O. */
#ifndef HF_LBCTL_CLIENT_VIP_SERVICES_H
#define HF_LBCTL_CLIENT_VIP_SERVICES_H

#include "lbctl/client/cluster.h"
#include "lbctl/client/names.h"

/* Lists the VIP's services other than those that the name stands for, as "port 443 tcp, port 53
 * udp", or returns NULL. Of services that match, it stands for the narrowest. The caller frees the
 * text. */
char *hf_name_other_services(const struct hf_cluster *cluster, const char *vip,
			     const struct hf_service_name *name);

#endif
