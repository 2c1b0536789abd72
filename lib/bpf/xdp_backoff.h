/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Backoff for starts that restart a NIC. Attaching native XDP can take a link down, and a daemon
 * may fail after that. Its service manager then retries each second, so the link would never stay
 * up. Therefore failed starts are counted in a file, and the pause before the next attach grows
 * with their number. The pause does not apply to another set of interfaces, or to tc.
 */
#ifndef HF_XDP_BACKOFF_H
#define HF_XDP_BACKOFF_H

#include "lib/bpf/xdp_attempt.h"

/* Returns 0, or -EAGAIN, logged, if it is too early to disturb the NICs again. */
int hf_xdp_backoff_check(const struct hf_xdp_request *request);

/* Call this before attaching XDP programs. It checks whether that would disturb a NIC; only then
 * can this start count as failed. */
void hf_xdp_backoff_begin(const struct hf_xdp_request *request);
/* Call this when a driver has accepted a program. The start then counts as failed until
 * hf_xdp_backoff_clear(). */
void hf_xdp_backoff_record_attach(void);
void hf_xdp_backoff_clear(const char *instance);

#endif
