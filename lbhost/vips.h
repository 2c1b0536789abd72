/* SPDX-License-Identifier: BSD-2-Clause */
/* The VIPs of this host: addresses of the loopback device that others can reach. */
#ifndef HF_LBHOST_VIPS_H
#define HF_LBHOST_VIPS_H

#include <ifaddrs.h>
#include <stdbool.h>
#include <stdio.h>

#include "lbhost/bpf/types.h"
#include "lib/net/address.h"

/* Converts an address from the form that the BPF maps use. */
static inline struct hf_address hf_address_of_key(const struct hf_host_address *key)
{
	return (struct hf_address){ { key->word[0], key->word[1], key->word[2], key->word[3] },
				    key->family == 4 ? 4 : 6 };
}

static inline struct hf_host_address hf_key_of_address(const struct hf_address *a)
{
	return (struct hf_host_address){ .word = { a->word[0], a->word[1], a->word[2], a->word[3] },
					 .family = a->family };
}

/* With --translated, the value of each entry in the BPF map `allowed`; else it is 1. */
#define HF_HOST_TRANSLATES 2

/* Returns the key for a prefix of nodes, VIPs or backends (`role`) in the BPF trie `allowed`. */
static inline struct hf_host_prefix hf_key_of_prefix(const struct hf_prefix *prefix,
						     enum hf_host_role role)
{
	struct hf_host_prefix key = { HF_HOST_FAMILY_BITS + prefix->length,
				      hf_key_of_address(&prefix->address) };

	key.address.family = hf_host_role_family(prefix->address.family, role);
	return key;
}

/* Whether an entry of getifaddrs() is a VIP. Writes its address to *vip. */
bool hf_vip_read(const struct ifaddrs *entry, struct hf_address *vip);

/* Classifies an address of `list`, from getifaddrs(). One may be a VIP if it is on a dummy device,
 * has no subnet, or shares its subnet with another address of an interface that tunnels come by.
 * The only address of a subnet is the host's own, and so is that of a point-to-point link. */
enum hf_host_address_kind hf_address_kind(const struct ifaddrs *list,
					  const struct hf_address *address,
					  const char *const *interfaces, uint32_t interface_count);

/* Returns an address that stands for any client, to look up the route to clients. It is a reserved
 * address, so only a default route matches it. */
const struct hf_address *hf_vips_default_client(uint32_t family);

/* Whether an interface of this host has the address. True if that can't be found out. */
bool hf_address_is_on_interface(const struct hf_address *address);

/* Returns the first usable address of a prefix. */
struct hf_address hf_vips_sample(const struct hf_prefix *vips);

/* A line of /proc/net/tcp, tcp6, udp or udp6. */
struct hf_proc_socket {
	struct hf_address local, peer;
	uint16_t port;
	unsigned int state; /* TCP_LISTEN and so on; a UDP socket without a peer has TCP_CLOSE */
	/* `queued` is the length of the receive queue, `retransmits` the number of
	 * retransmissions. */
	unsigned int queued, retransmits;
};

/* Reads the next socket from /proc/net/tcp or a similar file, which may be NULL. Returns false at
 * its end. */
bool hf_proc_socket_next(FILE *file, struct hf_proc_socket *socket);
/* Whether this is the wildcard address, 0.0.0.0 or ::. */
bool hf_address_is_wildcard(const struct hf_address *address);

/* Looks for an open TCP connection from another host to `vips`, in this network namespace. If there
 * is one, writes its client's address and returns true. With `vips` NULL, any VIP counts, and the
 * result is also true if the host's addresses can't be listed. */
bool hf_vips_find_client(const struct hf_prefix *vips, struct hf_address *client);

#endif
