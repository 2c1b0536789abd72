/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds a lockout: a service that had clients denies all who come. An idle service that denies a
 * scanner looks the same. So a lockout also needs a sign that the denied are its former clients:
 * its lists have changed since the last one was served, or denials began just then. No I/O.
 */
#ifndef HF_LBNODE_FLOWS_LOCKOUT_H
#define HF_LBNODE_FLOWS_LOCKOUT_H

#include "lbnode/flows/core/arrivals.h"

/* Zero-initialize it. */
struct hf_lockout {
	uint64_t denied, lists_hash; /* as of the last update */
	struct hf_ms lists_changed_at;
	/* The first and the last update that found denials, since the last pause in them. */
	struct hf_ms first_denial_at, last_denial_at;
};

/* Call it after each hf_arrivals_update(). `denied` counts all of the service's denials. */
void hf_lockout_update(struct hf_lockout *lockout, uint64_t denied, uint64_t lists_hash,
		       struct hf_ms now);

/* Returns for how long the lockout has lasted, or 0. */
struct hf_ms hf_lockout_duration(const struct hf_lockout *lockout,
				 const struct hf_arrival_history *arrivals, struct hf_ms now);
/* Whether the service had clients until the moment of its lockout. */
bool hf_lockout_was_sudden(const struct hf_lockout *lockout,
			   const struct hf_arrival_history *arrivals);

#endif
