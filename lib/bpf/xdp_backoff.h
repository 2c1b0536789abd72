/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A start can fail after it has restarted a card for native XDP, and service managers repeat it
 * each second. So such starts are counted in a file, and the next ones leave the cards alone for
 * longer and longer. Other interfaces, or another hook, can be tried at once.
 */
#ifndef HF_XDP_BACKOFF_H
#define HF_XDP_BACKOFF_H

#include "lib/bpf/xdp_attempt.h"

/* Returns 0, or -EAGAIN, logged, if it is too early to disturb the cards again. */
int hf_xdp_backoff_check(const struct hf_xdp_request *request);

/* Call this before attaching. */
void hf_xdp_backoff_begin(const struct hf_xdp_request *request);
/* A driver has taken a program. The start counts as failed until hf_xdp_backoff_clear(). */
void hf_xdp_backoff_record_attach(void);
void hf_xdp_backoff_clear(const char *instance);

#endif
