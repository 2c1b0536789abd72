/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes the large messages of proto/node.proto from the core's state, and sends them. */
#ifndef HF_SYNCD_NODE_MESSAGE_H
#define HF_SYNCD_NODE_MESSAGE_H

#include "lib/socket/server.h"
#include "proto/node.pb-c.h"
#include "syncd/daemon_state.h"

/* Each function sends one message. Returns 0 or an error of hf_connection_send(). */
int hf_node_send_owners(struct hf_connection *to, const struct hf_sync *sync, struct hf_us now);
int hf_node_send_status(struct hf_connection *to, const struct hf_syncd *syncd, bool has_lbnode,
			struct hf_us now);

#endif
