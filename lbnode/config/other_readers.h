/* SPDX-License-Identifier: BSD-2-Clause */
/* Has syncd and lbbgp reload after a rollback, since they read the same file. */
#ifndef HF_LBNODE_OTHER_READERS_H
#define HF_LBNODE_OTHER_READERS_H

#include <stdint.h>
#include <uv.h>

/* All zero at first. */
struct hf_other_readers {
	struct hf_other_reader {
		uint32_t program;
		struct hf_client *client; /* NULL: it is not being asked */
	} reader[2];
};

void hf_other_readers_reload(struct hf_other_readers *readers, uv_loop_t *loop,
			     const char *instance);
void hf_other_readers_stop(struct hf_other_readers *readers);

#endif
