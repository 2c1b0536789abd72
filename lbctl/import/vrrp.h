/* SPDX-License-Identifier: BSD-2-Clause */
/* keepalived's VRRP without virtual servers: each instance or sync group becomes a pool with one
 * active server, and its track scripts a check that each server runs for itself. */
#ifndef HF_LBCTL_IMPORT_VRRP_H
#define HF_LBCTL_IMPORT_VRRP_H

#include "lbctl/import/lexer.h"
#include "lbctl/import/model.h"
#include "lbctl/import/vrrp_group.h"

/* A list of keywords, separated by blanks. */
#define HF_VRRP_NOTIFY                                                                \
	"notify notify_master notify_backup notify_fault notify_stop notify_deleted " \
	"notify_master_rx_lower_pri"

/* Reads the instances of a file without virtual servers into import->groups. */
void hf_import_vrrp(struct hf_import *import, const struct hf_statement *root);

/* Reads the instances of a file with virtual servers into import->directors, if their two servers
 * are known. The VIPs' other ports have led to the programs of these servers. */
void hf_import_directors(struct hf_import *import);
/* Returns the group that gets the VIP's other ports, or NULL. */
const struct hf_vrrp_group *hf_import_directors_of(const struct hf_import *import,
						   const struct hf_address *vip);

#endif
