/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns this host into a node, and back: its two files, and its units. All errors are logged. */
#ifndef HF_LBCTL_HOST_H
#define HF_LBCTL_HOST_H

#include "lbctl/command.h"
#include "lib/config/config.h"

#define HF_INVITATION_S 3600 /* how long a token is valid by default */

/* Writes the first lines of a new node's file, with the section `cluster`. */
void hf_host_write_head(FILE *out, const struct hf_config_cluster *cluster);

/* Whether this host may be set up as a node: the user is root, and there is either no configuration
 * file or one that equals `config`. Logs the reason if not. */
bool hf_host_can_become_node(const char *config);

/* In the reply to `lbctl join`, this word tells the new node that it is to replace its keepalived,
 * too. */
#define HF_JOIN_REPLACE "replace"

/* Makes this host a node: writes the key file and the configuration unless they exist, and starts
 * the systemd units. If `keys` is NULL, it generates new ones. Returns false on failure, after
 * removing the files that it wrote. */
bool hf_host_set_up(const struct hf_context *context, const char *config, const char *keys);

/* Undoes hf_host_set_up(), and keeps the configuration as FILE.old. */
bool hf_host_undo(void);

/* Runs a command, and logs if it fails. */
bool hf_host_run(const char *command);

/* Writes the configuration of a cluster's first node: `config`, with the section `cluster`
 * generated anew. `node` is the text of the section `node`, used if `config` has none. */
void hf_host_write_first(FILE *out, const struct hf_config *config,
			 const struct hf_config_cluster *cluster, const char *node);

/* Kills the background process of `lbctl invite`, if there is one. Returns the locked file in which
 * the next such process records its PID, or -1. */
int hf_invitation_cancel(void);

#endif
