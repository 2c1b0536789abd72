/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Watches a service of Consul by blocking queries (Consul's documentation, "Blocking Queries"). An
 * answer has an index, and the next query waits until there is something newer, or for 20 seconds.
 * An index that goes backwards is reset, and 0 counts as 1. A server that keeps answering at once
 * is asked once a second. An answer from which Consul's ACLs have removed something is refused,
 * because the missing members may be serving. No I/O.
 *
 *	all checks pass, or warn                   serves, with the weight that Consul has for that
 *	the service or node is in maintenance      drained
 *	another check is critical                  no member
 */
#ifndef HF_FEED_CORE_CONSUL_H
#define HF_FEED_CORE_CONSUL_H

#include "feed/core/source.h"

#define HF_CONSUL_TAGS_MAX 8 /* arbitrary; one or two are usual */

/* The tags that an instance must all have to be a member. The texts are not URL-encoded. */
struct hf_consul_tags {
	const char *tag[HF_CONSUL_TAGS_MAX];
	uint32_t count;
};

/* The texts of `tags` must outlive the source; NULL: no tags. Returns NULL if there is no memory.
 * ops->free() frees the source. */
struct hf_feed_source *hf_consul_new(const char *service, const struct hf_consul_tags *tags);

#endif
