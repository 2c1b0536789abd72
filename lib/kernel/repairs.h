/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks kernel state that a daemon has set up, and that another program removes or changes. The
 * daemon restores it each time, and records that here, so that operators learn if it keeps
 * happening.
 */
#ifndef HF_REPAIRS_H
#define HF_REPAIRS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

#define HF_REPAIR_NAME_SIZE 96

/* The message and the advice for a setting that keeps being removed. The first %s is the setting's
 * name, the second the daemon's. */
#define HF_REPAIR_RECURS "another program keeps removing or changing %s; %s puts it back each time"
#define HF_REPAIR_REMEDY "Find that program, and have it leave this alone."

enum hf_repair_state { HF_REPAIR_INTACT, HF_REPAIR_MISSING, HF_REPAIR_RESTORED };

struct hf_repair {
	/* What was repaired, such as "the MSS clamp on interface eth0". */
	char name[HF_REPAIR_NAME_SIZE];
	bool is_missing;	/* the object could not be restored */
	uint32_t count;		/* how often the object was restored */
	struct hf_ms last, gap; /* time of the last restore, and how long after the previous one */
	struct hf_ms logged;
};

/* Records the state of a kernel object that the daemon maintains, such as a tc filter. Returns
 * whether the caller should log it: when the object has just gone missing, and when it was
 * restored, but the latter once a minute at most. */
bool hf_repair_record(const char *name, enum hf_repair_state state, struct hf_ms now);

/* Returns the i-th object that was ever missing, or NULL if there are no more. Valid until the next
 * hf_repair_record(). */
const struct hf_repair *hf_repair_get(uint32_t i);

/* Whether the object is likely to be removed again. That is so if its last two repairs were at most
 * two hours apart, and the last one is recent: within twice that gap, or within a minute. */
bool hf_repair_recurs(const struct hf_repair *repair, struct hf_ms now);

/* From now on all repairs are written to this file, too, for other processes. Borrows `path`. */
void hf_repairs_persist_to(const char *path);
/* Reads the repairs from a file that hf_repairs_persist_to() has written. If there is no file,
 * there are no repairs. */
void hf_repairs_load(const char *path);

#endif
