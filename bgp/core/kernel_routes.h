/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Other programs, such as systemd-networkd, remove BIRD's routes from the kernel. BIRD detects that
 * only at its next scan, up to a minute later. This module decides when its kernel protocols must
 * export their routes again (`reload out`), which needs no change of bird.conf and touches no
 * session.
 *
 * The kernel reports by which netlink port a route was changed. A port that adds BIRD's routes is
 * BIRD's own, and may also remove them. No I/O.
 */
#ifndef HF_BGP_KERNEL_ROUTES_H
#define HF_BGP_KERNEL_ROUTES_H

#include "bgp/core/protocols.h"
#include "bgp/core/sessions.h"
#include "lib/base/time.h"

#define HF_KERNEL_PROTOCOLS_MAX 32
#define HF_BIRD_PORTS		4 /* a host may run several BIRDs, and they restart */

struct hf_route_loss {
	bool is_due; /* BIRD must export its routes to the kernel again */
	/* The netlink port ID that removed the routes; 0: the kernel, or several ports. */
	uint32_t port;
	uint32_t reloaded_for; /* `port` at the last reload */
	/* A route added before this time counts as restored by the last reload. */
	struct hf_ms restore_until;
};

struct hf_kernel_protocol {
	char name[HF_PROTOCOL_NAME_SIZE];
	enum hf_family_index family;
};

/* Tracks which of BIRD's routes other programs have removed from the kernel. Initialize it to
 * zero. */
struct hf_kernel_routes {
	uint32_t bird_port[HF_BIRD_PORTS], ports_seen;
	struct hf_route_loss loss[HF_FAMILIES];
	bool has_lost_address;		    /* an IPv4 address has been removed at some time */
	char listed[HF_PROTOCOL_NAME_SIZE]; /* the kernel protocol whose lines are read, or "" */
	struct hf_kernel_protocol due[HF_KERNEL_PROTOCOLS_MAX];
	uint32_t due_count;
};

/* Handles the kernel's report that one of BIRD's routes was removed. */
void hf_kernel_routes_removed(struct hf_kernel_routes *routes, enum hf_family_index family,
			      uint32_t port);

/* Handles the kernel's report that one of BIRD's routes was added. Returns true, once, if a reload
 * has put lost routes back. */
bool hf_kernel_routes_added(struct hf_kernel_routes *routes, enum hf_family_index family,
			    uint32_t port, struct hf_ms now);

/* Handles the addition or removal of an IPv4 address. The kernel silently drops routes whose source
 * address is removed, so BIRD must export them again when an address is added afterwards. */
void hf_kernel_routes_address_changed(struct hf_kernel_routes *routes, bool is_added);

/* Parses a line of `show protocols all`. */
void hf_kernel_routes_parse_line(struct hf_kernel_routes *routes, const struct hf_reply_line *line);

/* Returns the next protocol to reload, or NULL. */
const char *hf_kernel_routes_next_reload(struct hf_kernel_routes *routes, struct hf_ms now);

#endif
