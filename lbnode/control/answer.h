/* SPDX-License-Identifier: BSD-2-Clause */
/* Shared by all handlers of lbctl's commands (proto/control.proto). A handler sends one reply. If
 * it returns false, the reply could not be sent, and the connection must be closed. */
#ifndef HF_LBNODE_ANSWER_H
#define HF_LBNODE_ANSWER_H

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* Builds a FromNode message with this body, valid until the end of the enclosing block. `NAME` is
 * `field` in capitals. */
#define HF_ANSWER(NAME, field, body)                                       \
	((const ProtobufCMessage *)&(Holdfast__FromNode){                  \
		PROTOBUF_C_MESSAGE_INIT(&holdfast__from_node__descriptor), \
		.body_case = HOLDFAST__FROM_NODE__BODY_##NAME, .field = (body) })

#endif
