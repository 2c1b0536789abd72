/* SPDX-License-Identifier: BSD-2-Clause */
/* lbnode's two main actions: running the daemon, and removing its data plane. */
#ifndef HF_LBNODE_RUN_H
#define HF_LBNODE_RUN_H

/* Runs lbnode until SIGTERM or SIGINT. The data plane keeps forwarding afterwards. Returns 0, or a
 * logged negative errno if lbnode could not start. -EINVAL means an invalid configuration. */
int hf_lbnode_run(const char *config_path, const char *instance);

/* Removes an instance's data plane: its XDP program and its files in bpffs. Returns 0, or a logged
 * negative errno. */
int hf_lbnode_detach(const char *instance);

#endif
