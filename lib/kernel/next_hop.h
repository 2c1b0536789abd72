/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks the kernel where it sends packets for an address. */
#ifndef HF_NEXT_HOP_H
#define HF_NEXT_HOP_H

#include <net/if.h>
#include <stdbool.h>

#include "lib/net/address.h"

struct mnl_socket;
struct nlmsghdr;

/* The kernel's route to an address. ifindex 0: there is none. It has no padding, so routes can be
 * compared as bytes. */
struct hf_route {
	uint32_t ifindex;
	struct hf_address via;	  /* the router, or the address itself when it is on the link */
	struct hf_address source; /* the address that the kernel would send from */
	uint32_t mtu; /* the MTU that is set on the route; 0: none, so the link's applies */
	/* The address is this machine's own, and `ifindex` is the interface that has it. */
	uint32_t is_local;
};

/* Returns an unassigned address, which only a default route matches; `number` selects one of
 * several. It is for route lookups: send nothing to it. */
struct hf_address hf_default_route_test_address(uint32_t family, uint32_t number);

/* Looks up the route to `to`, on a socket of NETLINK_ROUTE. Returns 0, even if there is no route,
 * or a negative errno. */
int hf_route_find(struct mnl_socket *kernel, const struct hf_address *to, struct hf_route *route);

#define HF_ROUTE_PATHS_MAX 8

/* The route that an address matches, as the kernel's table has it. */
struct hf_fib_match {
	uint32_t length, metric;
	uint8_t protocol;			  /* RTPROT_* */
	struct hf_route path[HF_ROUTE_PATHS_MAX]; /* several if it is a multipath route */
	uint32_t path_count;			  /* 0: there is no route */
};

/* Looks up the table entry that `to` matches. `kernel` may be NULL. Returns 0, even if there is no
 * route, or a negative errno. */
int hf_route_match(struct mnl_socket *kernel, const struct hf_address *to,
		   struct hf_fib_match *match);

/* Calls `visit` for each interface of a unicast route that the kernel has sent. */
void hf_route_for_each_interface(const struct nlmsghdr *route,
				 void (*visit)(void *context, uint32_t ifindex), void *context);

struct hf_next_hop {
	bool is_local; /* the address is this machine's own */
	char interface[IF_NAMESIZE];
	struct hf_address gateway; /* family 0: the address is on the interface's segment */
	uint32_t mtu; /* the MTU that is set on the route, or else that of the interface */
};

/* Looks up the next hop to `to`. `from` is NULL, or a local source address, on which routing rules
 * may depend. Returns 0, -ENETUNREACH if there is no route, or another negative errno. */
int hf_next_hop_find(const struct hf_address *to, const struct hf_address *from,
		     struct hf_next_hop *hop);

/* Whether the address is this machine's own, either on an interface or by a local route. */
bool hf_next_hop_is_local(const struct hf_address *address);
/* Whether the address is another host's, on one of this machine's links. */
bool hf_next_hop_is_neighbour(const struct hf_address *address);

/* Calls `visit` for each interface of the route to an address: several for a multipath route, none
 * if there is no route. */
void hf_next_hop_for_each_interface(const struct hf_address *to,
				    void (*visit)(void *context, const char *interface),
				    void *context);

#endif
