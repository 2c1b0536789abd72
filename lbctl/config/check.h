/* SPDX-License-Identifier: BSD-2-Clause */
/* Loads configurations for commands that need no daemon. */
#ifndef HF_LBCTL_CHECK_H
#define HF_LBCTL_CHECK_H

#include "lbctl/client/cluster.h"
#include "lbctl/command.h"
#include "lib/config/config.h"

/* Like hf_config_load(). But if `path` is the running lbnode's file, and this user may not read it,
 * warns, and loads the masked text in force instead. */
int hf_load_node_file(const char *instance, const char *path, const struct hf_config **config,
		      struct hf_config_error *error);

/* Loads the file that is the command's first argument, or else that of the running lbnode, and
 * writes its name to `path`. With `is_offline`, neither its key files nor the subnets of its next
 * hops are checked. The caller frees the result with hf_config_free(). Returns NULL on failure,
 * with the reason in error->text. */
const struct hf_config *hf_load_selected_config(const struct hf_context *context, bool is_offline,
						char *path, size_t size,
						struct hf_config_error *error);

/* Returns true if no other host has one of the VIPs that the nodes are to announce by ARP. Skips
 * VIPs that the nodes of `all` already serve (HF_PART_SERVICES); `all` may be NULL. Logs errors. */
bool hf_vips_are_free(const struct hf_config *config, const struct hf_cluster *all);

#endif
