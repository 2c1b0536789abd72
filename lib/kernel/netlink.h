/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder reads and changes the host's routes, addresses and interfaces. Start here.
 *
 * One netlink request and its answers.
 */
#ifndef HF_KERNEL_NETLINK_H
#define HF_KERNEL_NETLINK_H

#include <libmnl/libmnl.h>

#include "lib/net/address.h"

/* How often to retry a dump that fails because the kernel's state changed during it. */
#define HF_NETLINK_DUMP_TRIES 20

/* Sends a request, and calls on_answer(), which may be NULL, for each answer. A request that the
 * kernel would not answer must set NLM_F_ACK. `bus` is a protocol such as NETLINK_ROUTE. Returns 0
 * or a negative errno. */
int hf_netlink_request(int bus, const struct nlmsghdr *request, mnl_cb_t on_answer, void *context);
/* Like hf_netlink_request(), on the caller's socket. Returns -EINTR if the kernel's state has
 * changed during a dump. After an error, the rest of a dump may still be queued on the socket. */
int hf_netlink_request_on(struct mnl_socket *kernel, const struct nlmsghdr *request,
			  mnl_cb_t on_answer, void *context);
/* As hf_netlink_request(), with an RTM_GETLINK request for one interface. */
int hf_netlink_get_link(const char *name, mnl_cb_t on_answer, void *context);

/* Both functions index attributes by type in `table`, and skip types above `max`. */
void hf_netlink_parse_attrs(const struct nlmsghdr *message, size_t header,
			    const struct nlattr **table, uint16_t max);
void hf_netlink_parse_nested(const struct nlattr *nest, const struct nlattr **table, uint16_t max);
/* Both functions return 0 or false if the attribute is NULL. */
uint32_t hf_netlink_attr_u32(const struct nlattr *attribute);
bool hf_netlink_attr_address(const struct nlattr *attribute, uint8_t af,
			     struct hf_address *address);

/* Like if_nametoindex(), for an interface that may well be missing. For a missing one,
 * if_nametoindex() would make the kernel run modprobe, and wait for it. */
uint32_t hf_netlink_get_ifindex(const char *name);

#endif
