/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes syncd and lbbgp reload after a rollback, since they read the same configuration file as
 * lbnode. */
#ifndef HF_LBNODE_RELOAD_DAEMONS_H
#define HF_LBNODE_RELOAD_DAEMONS_H

#include <stdint.h>
#include <uv.h>

/* Zero-initialize before use. */
struct hf_daemon_reloads {
	struct hf_daemon_reload {
		uint32_t program;
		struct hf_client *client; /* NULL: no request is in progress */
	} daemon[2];
};

void hf_daemon_reloads_start(struct hf_daemon_reloads *reloads, uv_loop_t *loop,
			     const char *instance);
void hf_daemon_reloads_stop(struct hf_daemon_reloads *reloads);

#endif
