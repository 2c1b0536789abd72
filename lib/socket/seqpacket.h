/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Messages over Unix seqpacket sockets, one per packet. Programs with an event loop use client.h
 * and server.h, which are built on this.
 *
 * Functions return 0 or a negative errno. -EAGAIN: not now. -ENODATA: the other end has closed the
 * connection. -EBADMSG: what came is not a valid message. -EMSGSIZE: the message is too
 * long. Each thread has a buffer of its own.
 */
#ifndef HF_SEQPACKET_H
#define HF_SEQPACKET_H

#include <protobuf-c/protobuf-c.h>

/* The largest packet, in bytes. A larger answer travels in a file (memfd_create(2)). Its limit only
 * protects the receiver's memory, and is far above what any program sends. */
#define HF_PACKET_MAX 131072
#define HF_ANSWER_MAX (16 << 20)

/* Connects to `path`, without waiting. Returns a descriptor, the caller's to close. Sending and
 * receiving then wait for `timeout_s` seconds at most, or, if that is 0, not at all. */
int hf_seqpacket_connect(const char *path, int timeout_s);

/* Creates a pair of connected sockets, both the caller's to close. Neither blocks. Their buffers
 * are large only with CAP_NET_ADMIN. */
int hf_seqpacket_pair(int pair[2]);

/* Sends a message, and a copy of a descriptor with it, unless that is -1. */
int hf_seqpacket_send(int fd, const ProtobufCMessage *message, int descriptor);
/* Sends a message that is packed already. */
int hf_seqpacket_send_packed(int fd, const uint8_t *bytes, size_t length, int descriptor);

/* Receives a message of this type, which the caller frees with protobuf_c_message_free_unpacked().
 * *descriptor becomes the one that came with it, the caller's to close, or -1. If `descriptor` is
 * NULL, none is accepted. */
int hf_seqpacket_receive(int fd, const ProtobufCMessageDescriptor *kind, ProtobufCMessage **message,
			 int *descriptor);

/* Send and receive what a server tells its client, up to HF_ANSWER_MAX. */
int hf_seqpacket_send_answer(int fd, const ProtobufCMessage *message);
int hf_seqpacket_receive_answer(int fd, const ProtobufCMessageDescriptor *kind,
				ProtobufCMessage **message);

/* Returns a text for an error of these functions, to follow the name of the other end, as in "syncd
 * has gone: it closed the connection". */
const char *hf_seqpacket_strerror(int err);

#endif
