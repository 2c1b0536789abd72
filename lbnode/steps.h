/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Starts the parts of lbnode in the order of two tables, and stops them in reverse. Everything is
 * filled before anything is attached. In between the event loop runs (events.h).
 */
#ifndef HF_LBNODE_STEPS_H
#define HF_LBNODE_STEPS_H

#include "lib/nic/nic.h"

struct hf_parts;

/* start() gives a part what it needs, and returns 0 or a negative errno, logged. stop() is also
 * called for the step whose start() has failed. */
struct hf_start_step {
	const char *name;		      /* NULL: the table ends */
	int (*start)(struct hf_parts *parts); /* NULL: there is nothing to be done */
	void (*stop)(struct hf_parts *parts); /* NULL: there is nothing to be undone */
};

extern const struct hf_start_step hf_open_steps[], hf_loop_steps[];

/* Ends the grace of the start (start_grace.h), unless it is over. */
void hf_steps_end_grace(struct hf_parts *parts);

/* Returns 0 after a signal to stop, or a negative errno, logged. `obstacle`: why native XDP can't
 * be used, or "". It is written for -ERESTART. `load_path` is the file to start with. It differs
 * from `config_path` if that must not be loaded (lbnode/config/rollback_file.h). */
int hf_steps_run(const char *config_path, const char *load_path, const char *instance,
		 char xdp_obstacle[HF_NIC_TEXT_SIZE]);

#endif
