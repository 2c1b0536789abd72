/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns this host into a node, and back: its two files, and its units. All errors are logged. */
#ifndef HF_LBCTL_HOST_H
#define HF_LBCTL_HOST_H

#include "lbctl/command.h"
#include "lib/config/config.h"

/* The section `node` of a new node. More keys may follow. */
#define HF_NODE_SECTION "node:\n    set_up: true\n"

/* Writes the first lines of a new node's file, with the section `cluster`. */
void hf_host_write_head(FILE *out, const struct hf_config_cluster *cluster);

/* Whether this is root, and the host has no configuration, or else just this one. */
bool hf_host_is_free(const char *config);

/* Writes the files that are missing, and starts the units. Without `keys` it makes new ones. If
 * that fails, nothing remains. */
bool hf_host_set_up(const struct hf_context *context, const char *config, const char *keys);

/* Ends the process that waits for a node to join, if there is one. Returns the locked file in which
 * the next one notes its process ID, or -1. */
int hf_invitation_cancel(void);

#endif
