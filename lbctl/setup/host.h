/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns this host into a node, and back: its two files, and its units. All errors are logged. */
#ifndef HF_LBCTL_HOST_H
#define HF_LBCTL_HOST_H

#include "lbctl/command.h"
#include "lib/config/config.h"

#define HF_INVITATION_S 3600 /* how long a token is valid by default */

/* The section `node` of a new node. More keys may follow. */
#define HF_NODE_SECTION "node:\n    set_up: true\n"

/* Writes the first lines of a new node's file, with the section `cluster`. */
void hf_host_write_head(FILE *out, const struct hf_config_cluster *cluster);

/* Whether this is root, and the host has no configuration, or else just this one. */
bool hf_host_can_become_node(const char *config);

/* This word follows the configuration in the reply to `lbctl join`, if the configuration's file is
 * private. */
#define HF_JOIN_PRIVATE "private"

/* This word comes next in that reply, if the new node is to replace keepalived, too. */
#define HF_JOIN_REPLACE "replace"
/* Follows HF_NODE_SECTION while keepalived still runs. Native XDP may take the link down, and VRRP
 * would fail over. */
#define HF_NODE_BESIDE_KEEPALIVED "    xdp_mode: tc\n"

/* Whether other users can't read the file. A configuration may have secrets, so its copies get the
 * same protection. */
bool hf_file_is_private(const char *path);

/* Writes the files that are missing, and starts the units. Without `keys` it makes new ones. If
 * that fails, nothing remains. */
bool hf_host_set_up(const struct hf_context *context, const char *config, bool is_private,
		    const char *keys);

/* Undoes hf_host_set_up(), and keeps the configuration as FILE.old. */
bool hf_host_undo(void);

/* Runs a command, and logs if it fails. */
bool hf_host_run(const char *command);

/* Writes a first node's file from a configuration, whose key is replaced (init.c). `node` is its
 * section of that name, unless it has one. */
void hf_host_write_first(FILE *out, const struct hf_config *config,
			 const struct hf_config_cluster *cluster, const char *node);

/* Ends the process that waits for a node to join, if there is one. Returns the locked file in which
 * the next such process stores its process ID, or -1. */
int hf_invitation_cancel(void);

#endif
