/* SPDX-License-Identifier: BSD-2-Clause */
/* Watches a DNS name, and reports its addresses as pool members. This code parses untrusted data,
 * so it runs in an unprivileged process (resolver.h). */
#ifndef HF_LBNODE_DISCOVERY_DNS_H
#define HF_LBNODE_DISCOVERY_DNS_H

#include <stdbool.h>
#include <uv.h>

#include "lib/discovery/endpoint_list.h"

/* A name to watch, and the callbacks that get its addresses. The struct and all that it points to
 * must outlive the watcher. */
struct hf_dns_name {
	struct hf_config_discover config;
	bool ipv4, ipv6;		    /* the address families to query */
	struct hf_endpoint_list last_known; /* the members that a previous resolver process found */
	/* Called with the name's current members. `reason` says why some of them are only the last
	 * known ones, or is "". If `count` is 0, the lookup has failed for that reason. */
	void (*on_result)(void *context, const struct hf_endpoint *endpoints, uint32_t count,
			  const char *reason);
	/* Called instead of on_result() if the server says that the name has no members. If NULL,
	 * on_result() is called in that case too. */
	void (*on_empty)(void *context, const char *reason);
	void *context;
};

struct hf_dns_watcher;

/* Queries the name now, and again whenever an answer expires. Returns NULL if out of memory. */
struct hf_dns_watcher *hf_dns_watch(const struct hf_dns_name *name, uv_loop_t *loop);
/* Stops and frees the watcher. The event loop must run once more afterwards. */
void hf_dns_unwatch(struct hf_dns_watcher *watcher);

#endif
