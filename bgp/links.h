/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the network interfaces through which each BGP session's router is attached. Client traffic
 * from that router arrives on the same interfaces. */
#ifndef HF_BGP_LINKS_H
#define HF_BGP_LINKS_H

#include <net/if.h>

#include "bgp/core/sessions.h"

#define HF_LINK_INTERFACES 8

/* A session's link: the interface whose subnet contains the neighbour, followed by its lower
 * devices (the ones below a VLAN or a bridge). */
struct hf_session_link {
	char neighbour[HF_NEIGHBOUR_SIZE];
	char name[HF_LINK_INTERFACES][IF_NAMESIZE];
	uint32_t count; /* 0: the neighbour is not on a link, or its address can't be parsed */
};

struct hf_session_links {
	struct hf_session_link link[HF_SESSIONS_MAX]; /* in the order of the sessions */
	struct hf_ms valid_until;
};

/* Finds the links again if a session is new or a second has passed. */
void hf_links_update(struct hf_session_links *links, const struct hf_sessions *sessions,
		     struct hf_ms now);

/* Returns true if it is certain that the data plane is attached to none of the link's interfaces.
 * `interfaces` lists where it is attached. */
bool hf_link_is_unattached(const struct hf_session_link *link, char *const *interfaces,
			   size_t count);

#endif
