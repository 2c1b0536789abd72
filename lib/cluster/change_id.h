/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The id of a revision of the configuration: a serial number, followed by 16 random bits. The
 * serial number is the time by the cluster's clock (stamp.h), raised if necessary above those of
 * all revisions that the author knew. So a revision always sorts after those that its author knew,
 * even if clocks are wrong. Clocks only order concurrent revisions. No revision has the id 0.
 */
#ifndef HF_CHANGE_ID_H
#define HF_CHANGE_ID_H

#include <stdint.h>

#include "lib/cluster/stamp.h"

#define HF_CHANGE_ID_BYTES 6
#define HF_CHANGE_ID_MAX   ((UINT64_C(1) << 8 * HF_CHANGE_ID_BYTES) - 1)

static inline uint32_t hf_change_id_serial(uint64_t change)
{
	return change >> 16;
}

/* Returns a new id that is later than `latest`. If `now` is 0, its serial number directly follows
 * that of `latest`. */
static inline uint64_t hf_change_id_next(uint64_t latest, struct hf_stamp now, uint16_t random)
{
	const uint32_t next = hf_change_id_serial(latest) + 1 ?: 1;

	return (uint64_t)(next > now.tenths ? next : now.tenths) << 16 | random;
}

#endif
