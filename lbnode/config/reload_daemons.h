/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes syncd (the gossip daemon) and lbbgp (the BGP agent) reload after lbnode has rolled the
 * configuration file back. They read the same file as lbnode. */
#ifndef HF_LBNODE_RELOAD_DAEMONS_H
#define HF_LBNODE_RELOAD_DAEMONS_H

#include <stdint.h>
#include <uv.h>

/* Zero-initialize before use. */
struct hf_daemon_reloads {
	struct hf_daemon_reload {
		/* A Holdfast__Program: syncd or lbbgp. */
		uint32_t program;
		struct hf_client *client; /* NULL: no request is in progress */
	} daemon[2];
};

/* Sends the requests in the background. A daemon that is not running is skipped. */
void hf_daemon_reloads_start(struct hf_daemon_reloads *reloads, uv_loop_t *loop,
			     const char *instance);
void hf_daemon_reloads_stop(struct hf_daemon_reloads *reloads);

#endif
