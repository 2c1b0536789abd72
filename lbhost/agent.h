/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder is lbhost, the program on a backend. bpf/ handles packets, dataplane/ loads it, and
 * setup/ prepares the host. lists/, claims/ and report/ answer the nodes, and doctor/ the operator.
 * Start here.
 *
 * The backend's agent: attaches the BPF programs, and tracks changes of the host's addresses. The
 * programs stay attached when it stops.
 */
#ifndef HF_LBHOST_AGENT_H
#define HF_LBHOST_AGENT_H

#include "lbhost/dataplane/dataplane.h"

/* Runs until SIGTERM or SIGINT. Returns 0 or a negative errno, logged. */
int hf_host_run(const struct hf_host_settings *settings);

/* Detaches the instance's programs, and undoes what --set-up has changed. Returns 0 or a negative
 * errno, logged. */
int hf_host_clean(const char *instance);

/* Returns the path of the file in which lbhost records the settings and programs that it had to
 * restore after other software removed them (lib/kernel/repairs.h). The result is a static
 * buffer. */
const char *hf_host_repairs_path(const char *instance);

#endif
