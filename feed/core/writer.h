/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The controller's writes: the Lease, and while it leads, statuses and Events. No I/O.
 *
 * No address is given twice, however late a former leader's write arrives, and whatever clocks do:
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

/* It starts zeroed. */
struct hf_writer {
	struct hf_feed_source source;
	struct hf_view *view;
	bool is_leader;
	bool is_resigning; /* set by its user: it gives up the Lease */
	char version[40];  /* of the Lease: as last seen, or as last written while it leads */
	struct hf_ms expires, lease_at; /* when another's Lease ends; when to write it next */
	struct hf_ms retry_at;		/* the server wants no request before */
	json_t *inherited;		/* the Lease's promises, until the Services are listed */
	json_t *events;			/* to send */
	struct hf_ms event_at;		/* none is sent before */
	uint64_t reviewed;		/* the view's changes at the last allocation */
	char lease_error[200];		/* why the last write of the Lease failed; "": it did not */
	uint64_t lease_changes;		/* those of the Lease's table at that time */
	/* The request in progress. */
	enum { HF_WRITES_LEASE, HF_WRITES_RELEASE, HF_WRITES_STATUS, HF_WRITES_EVENT } writes;
	char path[HF_FORMAT_SIZE], *body;
	json_t *event; /* about the status; it lacks its type, reason and message */
	char addresses[HF_FORMAT_SIZE];
};

/* Its source must be asked again whenever the view has changed. */
void hf_writer_init(struct hf_writer *writer, struct hf_view *view);

/* Returns why the Lease can't be written, unless another controller has written it since; or NULL.
 * This shows within seconds that the API server hangs, whereas a watch just stays silent. */
const char *hf_writer_lease_error(const struct hf_writer *writer);

#endif
