/* SPDX-License-Identifier: BSD-2-Clause */
/* Follows a name in DNS. It reads untrusted data, so it runs in an unprivileged process
 * (resolver.h). */
#ifndef HF_LBNODE_DISCOVERY_DNS_H
#define HF_LBNODE_DISCOVERY_DNS_H

#include <stdbool.h>
#include <uv.h>

#include "lib/discovery/found.h"

/* A name to follow, and where its addresses go. All must outlive the follower. */
struct hf_dns_name {
	struct hf_config_discover discover;
	bool ipv4, ipv6;	   /* which addresses are wanted */
	struct hf_found_list last; /* what a former process has found */
	/* Called with the members that the name has now. `why`: why some are only the last known
	 * ones; or "". `count` 0: they can't be found out, for that reason. */
	void (*take)(void *context, const struct hf_found *found, uint32_t count, const char *why);
	/* Called instead if the server says that there are none. NULL: take() is called. */
	void (*handle_empty)(void *context, const char *why);
	void *context;
};

struct hf_dns_follower;

/* Asks now, and whenever an answer expires. Returns NULL without memory. */
struct hf_dns_follower *hf_dns_follow(const struct hf_dns_name *name, uv_loop_t *loop);
/* After this the loop must run once more. */
void hf_dns_leave(struct hf_dns_follower *follower);

#endif
