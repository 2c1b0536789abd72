/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Starts lbnode's components in the order of two tables of steps, runs the event loop (events.h),
 * and then stops the components in reverse order. `struct hf_parts` holds all components.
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

/* hf_open_steps runs first, without an event loop: it creates the components, populates the data
 * plane's tables, and then attaches it. hf_loop_steps starts the components on the event loop. */
extern const struct hf_start_step hf_open_steps[], hf_loop_steps[];

/* While lbnode starts, the previous lbnode's VIPs and virtual next hops stay on their interfaces
 * (start_grace.h). Ends that grace period, if it still runs. */
void hf_steps_end_grace(struct hf_parts *parts);

/*
 * Starts lbnode, and runs it. Returns 0 after a signal to stop, or a logged negative errno.
 *
 * `load_path` is the configuration file to start with. It is `config_path`, or a saved copy if that
 * file has a change that was never confirmed (lbnode/config/rollback_file.h).
 *
 * `xdp_obstacle` is "" in the first call. If a driver refuses native XDP, the reason is written
 * there, and -ERESTART is returned. A second call with that reason uses the tc hook.
 */
int hf_steps_run(const char *config_path, const char *load_path, const char *instance,
		 char xdp_obstacle[HF_NIC_TEXT_SIZE]);

#endif
