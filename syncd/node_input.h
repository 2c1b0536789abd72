/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts messages of the node's other programs (proto/node.proto, ToSync) for the core; no I/O.
 * Each function returns -EBADMSG for an invalid message, which then has no effect.
 */
#ifndef HF_SYNCD_NODE_INPUT_H
#define HF_SYNCD_NODE_INPUT_H

#include "proto/node.pb-c.h"
#include "syncd/core/sync.h"

#define HF_NODE_PROGRAM_TEXT 64

/* Reads the name and version that lbnode reports, as a printable text. */
void hf_node_read_program(const Holdfast__NodeHello *message, char program[HF_NODE_PROGRAM_TEXT]);

/* Passes the records of lbnode's flows to the core. Returns their number. */
int hf_node_apply_export(struct hf_sync *sync, const Holdfast__Export *message, struct hf_us now);

/* Publishes KV entries to all nodes. Returns 0. */
int hf_node_apply_publish(struct hf_sync *sync, const Holdfast__Post *message, struct hf_us now);

/* Reads the hashes of the flows to look up. Returns their number, at least 1. */
int hf_node_read_lookup(const Holdfast__Ask *message, uint64_t hashes[HF_SYNC_LOOKUP_MAX]);

#endif
