/* SPDX-License-Identifier: BSD-2-Clause */
/* One netlink request and its answers, on a socket of their own. */
#ifndef HF_ASK_KERNEL_H
#define HF_ASK_KERNEL_H

#include <libmnl/libmnl.h>

/* Sends a request, and calls take(), which may be NULL, for each answer. A request without an
 * answer must have NLM_F_ACK. `bus`: such as NETLINK_ROUTE. Returns 0 or a negative errno. */
int hf_ask_kernel(int bus, const struct nlmsghdr *request, mnl_cb_t take, void *context);

#endif
