/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads backends' answers to health checks (probes) in an unprivileged process
 * (lib/daemon/child.h), because the answers are untrusted and lbnode runs as root. lbnode passes
 * each probe's connected socket to the process (proto/probe.proto), which runs the exchange.
 *
 * The process starts with the first probe that needs it. If it dies, its probes end without
 * counting against the backends, and a later probe restarts it.
 *
 * Two types of check run in lbnode itself: commands, which come from the operator, and plain TCP
 * checks, which read nothing.
 */
#ifndef HF_LBNODE_HEALTH_PROBER_PROCESS_H
#define HF_LBNODE_HEALTH_PROBER_PROCESS_H

#include <stdbool.h>

/* The name (argv[0]) under which lbnode executes itself to become the prober process. */
#define HF_PROBER_NAME "lbnode-probes"

/* The main function of the prober process. Serves the requests that lbnode sends on descriptor 0.
 * Returns the exit status. */
int hf_prober_main(void);

/* Whether libcurl has HTTP/2. Warns once of its limits. */
bool hf_prober_supports_grpc(void);

#endif
