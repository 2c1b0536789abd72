/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the replies to lbctl's commands (proto/control.proto). All command handlers follow one
 * convention: a handler sends one reply, now or later. It returns false if no reply can be sent,
 * and its caller must then close the connection. */
#ifndef HF_LBNODE_ANSWER_H
#define HF_LBNODE_ANSWER_H

#include <string.h>

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* Builds a FromNode message (lbnode's reply to lbctl) whose oneof member `field` is `body`. `NAME`
 * is `field` in capitals. The message is valid until the end of the enclosing block. */
#define HF_ANSWER(NAME, field, body)                                       \
	((const ProtobufCMessage *)&(Holdfast__FromNode){                  \
		PROTOBUF_C_MESSAGE_INIT(&holdfast__from_node__descriptor), \
		.body_case = HOLDFAST__FROM_NODE__BODY_##NAME, .field = (body) })

/* Whether a request's list of pools selects this one. An empty list selects all. */
static inline bool hf_answer_includes_pool(char *const *pools, size_t count, const char *name)
{
	for (size_t i = 0; i < count; i++)
		if (strcmp(pools[i], name) == 0)
			return true;
	return !count;
}

#endif
