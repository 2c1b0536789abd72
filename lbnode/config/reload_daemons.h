/* SPDX-License-Identifier: BSD-2-Clause */
/* Has syncd and lbbgp reload after a rollback, since they read the same file. */
#ifndef HF_LBNODE_RELOAD_DAEMONS_H
#define HF_LBNODE_RELOAD_DAEMONS_H

#include <stdint.h>
#include <uv.h>

/* All zero at first. */
struct hf_daemon_reloads {
	struct hf_daemon_reload {
		uint32_t program;
		struct hf_client *client; /* NULL: it is not being asked */
	} daemon[2];
};

void hf_daemon_reloads_start(struct hf_daemon_reloads *reloads, uv_loop_t *loop,
			     const char *instance);
void hf_daemon_reloads_stop(struct hf_daemon_reloads *reloads);

#endif
