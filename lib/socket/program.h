/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has both ends of the Unix sockets by which a node's programs communicate. Start here,
 * and then read server.h and client.h.
 *
 * The programs of a node that listen on a Unix socket, by number (enum Holdfast__Program): the path
 * of the socket, and the types of the messages. Each packet is one message.
 */
#ifndef HF_PROGRAM_H
#define HF_PROGRAM_H

#include <stddef.h>
#include <stdint.h>

#include "lib/daemon/preflight.h"
#include "proto/node.pb-c.h"

#define HF_SYNCD_DIRECTORY HF_RUN_DIRECTORY "/syncd"
#define HF_BGP_DIRECTORY   HF_RUN_DIRECTORY "/bgp"
/* The maximum size of a socket's path, that of sun_path (unix(7)). */
#define HF_SOCKET_PATH_SIZE 108

/* The version of the protocol between syncd and lbnode, which they exchange in their hello
 * messages. */
#define HF_NODE_PROTOCOL 1

/* syncd's error text when it forwards a request to a program on another node, and gets no answer.
 * A program also gives none to a request that it does not know. lbctl matches this text, so it must
 * not change. */
#define HF_PROGRAM_SILENT "the program does not run there, hangs, or has another version"

struct hf_program {
	const char *name;
	const char *directory, *suffix; /* parts of the path: DIRECTORY/INSTANCE.SUFFIX */
	/* Type of the messages to the program: ToSync, ToNode or ToBgp. */
	const ProtobufCMessageDescriptor *request_type;
	const ProtobufCMessageDescriptor *reply_type; /* type of all messages from the program */
};

/* Returns NULL if this version knows no such program. */
const struct hf_program *hf_program_find(uint32_t program);

/* Writes the path of an instance's socket, and returns `path`. */
const char *hf_program_socket_path(const struct hf_program *program, const char *instance,
				   char path[HF_SOCKET_PATH_SIZE]);

#endif
