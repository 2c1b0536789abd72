/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The EndpointSlices of one Kubernetes service (discovery.k8s.io/v1). A service may have several,
 * each of one address family. Its members are the endpoints of all slices. No I/O.
 *
 *	ready                       serves
 *	serving and terminating     drained: it keeps its flows, and ends soon
 *	all others                  no member
 *
 * If no endpoint is ready, terminating ones serve, as with kube-proxy: they are better than none.
 */
#ifndef HF_FEED_CORE_SLICES_H
#define HF_FEED_CORE_SLICES_H

#include "feed/core/source.h"

/* The limit on one service's slices. Kubernetes fills each slice with up to 100 endpoints, and may
 * leave gaps. */
#define HF_SLICES_MAX 4096

/* An endpoint's condition, the worst first. A terminating endpoint still serves. */
enum hf_condition { HF_NOT_READY = 1, HF_TERMINATING, HF_READY };

enum hf_condition hf_condition_of(const json_t *endpoint);

struct hf_feed_slice;

/* The EndpointSlices of one service. Initialize as { .port = port }: only slices with a port of
 * that name count, or all if it is NULL. */
struct hf_feed_slices {
	const char *port;
	struct hf_feed_slice *first;
	uint32_t count, members; /* slices, and members in all of them */
};

/* Adds an EndpointSlice, or replaces the one with the same name. Returns 0, -EINVAL if it is
 * invalid, -E2BIG if there are too many slices or members, or -ENOMEM. After an error nothing has
 * changed. */
int hf_slices_put(struct hf_feed_slices *slices, const json_t *object);
/* Removes the slice with this object's name, if there is one. */
void hf_slices_remove(struct hf_feed_slices *slices, const json_t *object);
void hf_slices_clear(struct hf_feed_slices *slices);

/* Adds the members of all slices to the list. Returns 0 or -ENOMEM. */
int hf_slices_members(const struct hf_feed_slices *slices, struct hf_feed_list *list);

/* Returns a source that watches a service's slices, or NULL if there is no memory. `port` must
 * outlive it; NULL: any. */
struct hf_feed_source *hf_slices_watch(const char *name_space, const char *service,
				       const char *port);

#endif
