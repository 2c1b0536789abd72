/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Starts lbnode's components in the order of two tables of steps, runs the event loop (events.h),
 * and then stops the components in reverse order. All of the data plane's tables are populated
 * before it is attached.
 */
#ifndef HF_LBNODE_STEPS_H
#define HF_LBNODE_STEPS_H

#include "lib/nic/nic.h"

struct hf_parts;

/* One step of the start. start() sets up a component, and returns 0 or a logged negative errno.
 * stop() undoes it, and is also called for the step whose start() has failed. */
struct hf_start_step {
	const char *name;		      /* NULL ends the table */
	int (*start)(struct hf_parts *parts); /* NULL: nothing to start */
	void (*stop)(struct hf_parts *parts); /* NULL: nothing to undo */
};

extern const struct hf_start_step hf_open_steps[], hf_loop_steps[];

/* Ends the grace period in which the previous lbnode's addresses are kept (start_grace.h), if it
 * still runs. */
void hf_steps_end_grace(struct hf_parts *parts);

/*
 * Starts lbnode, and runs it. Returns 0 after a signal to stop, or a logged negative errno.
 *
 * `xdp_obstacle` says why native XDP can't be used, or is "". It is filled in when -ERESTART is
 * returned. `load_path` is the configuration file to start with. It differs from `config_path` if
 * that file must not be loaded (lbnode/config/rollback_file.h).
 */
int hf_steps_run(const char *config_path, const char *load_path, const char *instance,
		 char xdp_obstacle[HF_NIC_TEXT_SIZE]);

#endif
