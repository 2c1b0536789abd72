/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A daemon's start can fail after it has restarted a NIC for native XDP, and service managers retry
 * each second. So failed starts are counted in a file, and later starts leave the NICs alone for
 * longer and longer. Other interfaces, or another hook, can be tried at once.
 */
#ifndef HF_XDP_BACKOFF_H
#define HF_XDP_BACKOFF_H

#include "lib/bpf/xdp_attempt.h"

/* Returns 0, or -EAGAIN, logged, if it is too early to disturb the NICs again. */
int hf_xdp_backoff_check(const struct hf_xdp_request *request);

/* Call this before attaching. */
void hf_xdp_backoff_begin(const struct hf_xdp_request *request);
/* Call this when a driver has accepted a program. The start then counts as failed until
 * hf_xdp_backoff_clear(). */
void hf_xdp_backoff_record_attach(void);
void hf_xdp_backoff_clear(const char *instance);

#endif
