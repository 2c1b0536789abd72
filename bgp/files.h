/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads and writes lbbgp's files: the include file for BIRD, and two state files for the next
 * lbbgp, with the drained VIPs and the end of the lease. Each file is replaced as a whole. */
#ifndef HF_BGP_FILES_H
#define HF_BGP_FILES_H

#include <stdbool.h>

#include "bgp/core/announce.h"

#define HF_BGP_STATE_PARENT    "/var/lib/holdfast"
#define HF_BGP_STATE_DIRECTORY HF_BGP_STATE_PARENT "/bgp"

/* Returns the content of a file, which the caller must free, or NULL. */
char *hf_file_read(const char *path);
/* Returns whether the file has this content. */
bool hf_file_has_content(const char *path, const char *text);
/* Replaces the file, unless it has this content. `path` must be absolute. `durable`: it is synced
 * to the disk. Returns 0 or a negative errno. */
int hf_file_write(const char *path, const char *text, bool durable);

/* Drains the VIPs that the previous lbbgp had saved as drained. */
void hf_drains_load(const char *instance, struct hf_announcer *announcer, struct hf_ms now);
/* Saves which VIPs are drained, and the last cluster-wide drain decision applied to each VIP. Older
 * releases skip lines that they don't know. Returns 0 or a negative errno, logged. */
int hf_drains_save(const char *instance, const struct hf_announcer *announcer);

/* Returns when lbnode's last lease expires, as saved by the previous lbbgp, or HF_NEVER if nothing
 * was saved. This keeps a restart of lbbgp from extending the lease. */
struct hf_ms hf_lease_end_load(const char *instance);
/* Saves the end of the lease. */
void hf_lease_end_save(const char *instance, struct hf_ms until);

#endif
