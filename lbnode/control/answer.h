/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the replies to lbctl's commands (proto/control.proto). All command handlers follow one
 * convention: a handler sends one reply, now or later. It returns false if no reply can be sent,
 * and its caller must then close the connection. */
#ifndef HF_LBNODE_ANSWER_H
#define HF_LBNODE_ANSWER_H

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* Builds a FromNode message (lbnode's reply to lbctl) whose oneof member `field` is `body`. `NAME`
 * is `field` in capitals. The message is valid until the end of the enclosing block. */
#define HF_ANSWER(NAME, field, body)                                       \
	((const ProtobufCMessage *)&(Holdfast__FromNode){                  \
		PROTOBUF_C_MESSAGE_INIT(&holdfast__from_node__descriptor), \
		.body_case = HOLDFAST__FROM_NODE__BODY_##NAME, .field = (body) })

#endif
