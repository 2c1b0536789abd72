/* SPDX-License-Identifier: BSD-2-Clause */
/* Follows a name in DNS. It reads untrusted data, so it runs in an unprivileged process
 * (resolver.h). */
#ifndef HF_LBNODE_DISCOVERY_DNS_H
#define HF_LBNODE_DISCOVERY_DNS_H

#include <stdbool.h>
#include <uv.h>

#include "lib/discovery/endpoint_list.h"

/* A name to follow, and where its addresses go. All must outlive the follower. */
struct hf_dns_name {
	struct hf_config_discover discover;
	bool ipv4, ipv6;		    /* which addresses are wanted */
	struct hf_endpoint_list last_known; /* what a former process has found */
	/* Called with the members that the name has now. `why`: why some are only the last known
	 * ones; or "". `count` 0: they can't be found out, for that reason. */
	void (*on_result)(void *context, const struct hf_endpoint *endpoints, uint32_t count,
			  const char *reason);
	/* Called instead if the server says that there are none. NULL: take() is called. */
	void (*on_empty)(void *context, const char *reason);
	void *context;
};

struct hf_dns_watcher;

/* Asks now, and whenever an answer expires. Returns NULL without memory. */
struct hf_dns_watcher *hf_dns_watch(const struct hf_dns_name *name, uv_loop_t *loop);
/* After this the loop must run once more. */
void hf_dns_unwatch(struct hf_dns_watcher *watcher);

#endif
