/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Access to a daemon's socket. Root and the daemon's own user may send all messages. syncd may send
 * only what it forwards for operators on other nodes. Members of the group `holdfast` may send
 * questions, which change nothing and reveal no secret. Nobody else can connect if that group
 * exists, so nobody else can use up the daemon's connections.
 */
#ifndef HF_CALLER_H
#define HF_CALLER_H

#include <protobuf-c/protobuf-c.h>

/* Access levels. Each level may send what the levels before it may. */
enum hf_caller {
	HF_CALLER_NONE,	  /* may send nothing */
	HF_CALLER_READER, /* may send only read-only requests */
	/* May also send the commands that syncd forwards from operators on other nodes. */
	HF_CALLER_SYNCD,
	HF_CALLER_OPERATOR /* may send all */
};

/* Sets the rights of a socket that this process has just bound, so that only permitted callers can
 * connect. Returns 0 or a negative errno. */
int hf_caller_set_socket_access(const char *path);

/* Returns the access level of the process at the other end of a connection. Logs callers who may
 * send nothing, once a minute at most. */
enum hf_caller hf_caller_identify(int fd);

/* Returns the lowest access level that may send this message (a ToSync, ToNode or ToBgp). */
enum hf_caller hf_caller_required_for(const ProtobufCMessage *message);

/* Unpacks the message inside a call, which is a request that syncd forwards to a program. The
 * caller frees it. Returns NULL if it is invalid, or is itself a call: nested calls are never
 * forwarded. */
ProtobufCMessage *hf_caller_unpack_call(uint32_t program, const uint8_t *bytes, size_t length);

#endif
