/* SPDX-License-Identifier: BSD-2-Clause */
/* Watches a DNS name, and reports its addresses as pool members (backends). This code parses
 * untrusted data, so it runs in an unprivileged process (resolver.h). */
#ifndef HF_LBNODE_DISCOVERY_DNS_H
#define HF_LBNODE_DISCOVERY_DNS_H

#include <stdbool.h>
#include <uv.h>

#include "lib/discovery/endpoint_list.h"

/* A name to watch, and the callbacks that get its addresses. The struct and all that it points to
 * must outlive the watcher. */
struct hf_dns_name {
	/* The pool's `discover` setting: the DNS name, whether to query SRV records, and the
	 * server. */
	struct hf_config_discover config;
	bool ipv4, ipv6; /* the address families to query */
	/* The members that were known before this watcher started. They are reported until answers
	 * replace them. */
	struct hf_endpoint_list last_known;
	/* Called with the name's members. `reason` is "" if all of them are fresh. Otherwise it
	 * says why the list is incomplete or partly stale. If `count` is 0, the whole lookup has
	 * failed, and `reason` says why. */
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
