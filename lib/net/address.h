/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has addresses, protocols and frames as values. Start here.
 *
 * IPv4 and IPv6 addresses and prefixes as values.
 */
#ifndef HF_ADDRESS_H
#define HF_ADDRESS_H

#include <stdbool.h>
#include <stdint.h>

/* Bytes for the longest text, "[IPv6]:65535" or an IPv6 prefix, with its NUL. */
#define HF_ADDRESS_TEXT 50

/* An IPv4 or IPv6 address, in network order. An IPv4 address is in word 0, and the other words are
 * 0, so addresses can be compared by memcmp(). */
struct hf_address {
	uint32_t word[4];
	uint32_t family; /* 4 or 6; 0: none */
};

struct hf_prefix {
	struct hf_address address; /* the bits beyond the length are 0 */
	uint32_t length;
};

/* An address that an interface of this host has. */
struct hf_interface_address {
	struct hf_address address;
	struct hf_prefix subnet;
	bool is_on_dummy; /* the interface is the loopback device or a dummy, and leads nowhere */
};

/* Both functions return 0, or -EINVAL for what is neither an IPv4 nor an IPv6 address (or prefix).
 * A bare address is a prefix of its full length; bits beyond the length are cleared. */
int hf_address_parse(const char *text, struct hf_address *address);
int hf_prefix_parse(const char *text, struct hf_prefix *prefix);

/* Reads ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT. *port is in host order; 0: there is none. Returns
 * 0 or -EINVAL. */
int hf_endpoint_parse(const char *text, struct hf_address *address, uint16_t *port);

bool hf_address_equal(const struct hf_address *a, const struct hf_address *b);

/* False for addresses that no single host owns: unspecified, loopback, multicast, broadcast, and
 * link-local ones, which mean nothing without an interface. */
bool hf_address_is_routable(const struct hf_address *address);

/* Whether the address is in 127.0.0.0/8, or ::1. */
bool hf_address_is_loopback(const struct hf_address *address);

bool hf_prefix_contains(const struct hf_prefix *prefix, const struct hf_address *address);
bool hf_prefix_equal(const struct hf_prefix *a, const struct hf_prefix *b);

/* Whether `text`, from which `prefix` was read, has only zeros beyond the length. 192.0.2.1/24 does
 * not. */
bool hf_prefix_is_exact(const char *text, const struct hf_prefix *prefix);

/* Whether the prefix is a single address. */
bool hf_prefix_is_host(const struct hf_prefix *prefix);

/* Returns the prefix of this length that contains the address. */
struct hf_prefix hf_prefix_of(const struct hf_address *address, uint32_t length);

/* Returns the prefix's n-th address, from 0. The prefix must have that many. */
struct hf_address hf_prefix_address(const struct hf_prefix *prefix, uint32_t n);

/* Returns the length of an address of this family, in bytes. */
uint32_t hf_address_length(uint32_t family);

/* These functions write to and return `text`, of HF_ADDRESS_TEXT bytes. hf_endpoint_format() takes
 * its port in host order, and prints port 0 as "*". */
const char *hf_address_format(const struct hf_address *address, char *text);
const char *hf_prefix_format(const struct hf_prefix *prefix, char *text);
/* Formats a prefix of VIPs, but a single address without its length. */
const char *hf_vips_format(const struct hf_prefix *vips, char *text);
const char *hf_endpoint_format(const struct hf_address *address, uint16_t port, char *text);

static inline struct hf_prefix hf_prefix_of_host(const struct hf_address *address)
{
	return (struct hf_prefix){ *address, 8 * hf_address_length(address->family) };
}

#endif
