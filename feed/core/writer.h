/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The controller's writes: the Lease, and while it leads, statuses and Events. No I/O.
 *
 * No address is given twice, however late a previous leader's write arrives, and whatever clocks
 * do:
 *
 *  1. Each write names the resourceVersion that it is based on, and fails if there is a newer one.
 *  2. Before a leader writes a status, it records a promise in the Lease: this version of a Service
 *     gets these addresses. Only the latest leader can do that.
 *  3. A new leader lists all Services after it has taken the Lease. A promise whose version is gone
 *     can't be kept any more, or shows in a status. It keeps the others itself.
 */
#ifndef HF_FEED_CORE_WRITER_H
#define HF_FEED_CORE_WRITER_H

#include "feed/core/objects.h"
#include "lib/base/format.h"

/* The state of the controller's writes. Starts zeroed. */
struct hf_writer {
	struct hf_feed_source source;
	struct hf_view *view;
	bool is_leader;
	bool is_resigning; /* set by the caller to give up the Lease */
	/* The Lease's resourceVersion: as last seen, or as last written by this leader. */
	char version[40];
	/* When the other holder's Lease expires, and when this controller writes the Lease next. */
	struct hf_ms expires, lease_at;
	struct hf_ms retry_at; /* the server wants no request before this time */
	/* Allocations that the previous leader left in the Lease, until Services are relisted. */
	json_t *inherited;
	json_t *events;	       /* queue of Events to send */
	struct hf_ms event_at; /* no Event is sent before this time */
	/* hf_view_changes() when addresses were last allocated; 0: allocate again. */
	uint64_t reviewed;
	char lease_error[200];	/* why the last write of the Lease failed; "": it succeeded */
	uint64_t lease_changes; /* the Lease table's `changes` at the time of that write */
	/* The request in progress. */
	enum { HF_WRITES_LEASE, HF_WRITES_RELEASE, HF_WRITES_STATUS, HF_WRITES_EVENT } writes;
	char path[HF_FORMAT_SIZE], *body;
	/* A prepared Kubernetes Event for the Service whose status is being written. The outcome
	 * supplies its type, reason and message. */
	json_t *event;
	char addresses[HF_FORMAT_SIZE];
};

/* Initializes the writer. The caller must call its source's next_request() whenever the view has
 * changed. */
void hf_writer_init(struct hf_writer *writer, struct hf_view *view);

/* Returns the error of the last write of the Lease, or NULL if it succeeded or the Lease has
 * changed since. This reveals a hung API server within seconds, while a watch would just stay
 * silent. */
const char *hf_writer_lease_error(const struct hf_writer *writer);

#endif
