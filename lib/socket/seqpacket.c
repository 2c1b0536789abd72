// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/seqpacket.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/base/cleanup.h"

/* Large enough to queue the records of tens of thousands of flows until the receiver reads them. */
#define SEND_BUFFER (1 << 20)

/* A packet of this one byte, with which no message begins, has its message in a file. */
#define IN_FILE 0

static _Thread_local uint8_t packet[HF_PACKET_MAX];

/* Space for the one descriptor that a message can have with it. */
union control {
	struct cmsghdr header;
	char bytes[CMSG_SPACE(sizeof(int))];
};

int hf_seqpacket_connect(const char *path, int timeout_s)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const struct timeval timeout = { .tv_sec = timeout_s };
	const int size = SEND_BUFFER;
	int type = SOCK_SEQPACKET | SOCK_CLOEXEC | (timeout_s ? 0 : SOCK_NONBLOCK);
	int fd = socket(AF_UNIX, type, 0), err;

	if (fd < 0)
		return -errno;
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
	if (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0)
		return fd;
	err = -errno;
	close(fd);
	return err;
}

int hf_seqpacket_pair(int pair[2])
{
	const int size = SEND_BUFFER;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair) < 0)
		return -errno;
	for (int i = 0; i < 2; i++)
		setsockopt(pair[i], SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
	return 0;
}

int hf_seqpacket_send_packed(int fd, const uint8_t *bytes, size_t length, int descriptor)
{
	union control control = { .bytes = { 0 } };
	struct iovec part = { (void *)bytes, length };
	struct msghdr m = { .msg_iov = &part, .msg_iovlen = 1 };

	if (descriptor >= 0) {
		m.msg_control = control.bytes;
		m.msg_controllen = sizeof(control.bytes);
		control.header = (struct cmsghdr){ .cmsg_len = CMSG_LEN(sizeof(descriptor)),
						   .cmsg_level = SOL_SOCKET,
						   .cmsg_type = SCM_RIGHTS };
		memcpy(CMSG_DATA(&control.header), &descriptor, sizeof(descriptor));
	}
	return sendmsg(fd, &m, MSG_NOSIGNAL) < 0 ? -errno : 0;
}

int hf_seqpacket_send(int fd, const ProtobufCMessage *message, int descriptor)
{
	if (protobuf_c_message_get_packed_size(message) > sizeof(packet))
		return -EMSGSIZE;
	return hf_seqpacket_send_packed(fd, packet, protobuf_c_message_pack(message, packet),
					descriptor);
}

static bool pack_into_file(const ProtobufCMessage *message, size_t length, int file)
{
	uint8_t *bytes = malloc(length);
	const bool is_written =
		bytes &&
		write(file, bytes, protobuf_c_message_pack(message, bytes)) == (ssize_t)length;

	free(bytes);
	return is_written;
}

int hf_seqpacket_send_answer(int fd, const ProtobufCMessage *message)
{
	const size_t length = protobuf_c_message_get_packed_size(message);
	HF_AUTO_CLOSE int file = -1;

	if (length <= sizeof(packet))
		return hf_seqpacket_send_packed(fd, packet,
						protobuf_c_message_pack(message, packet), -1);
	if (length > HF_ANSWER_MAX)
		return -EMSGSIZE;
	file = memfd_create("answer", MFD_CLOEXEC);
	if (file < 0 || !pack_into_file(message, length, file))
		return -ENOMEM;
	return hf_seqpacket_send_packed(fd, &(uint8_t){ IN_FILE }, 1, file);
}

static int descriptor_of(struct msghdr *m)
{
	const struct cmsghdr *header = CMSG_FIRSTHDR(m);
	int descriptor = -1;

	if (header && header->cmsg_type == SCM_RIGHTS &&
	    header->cmsg_len >= CMSG_LEN(sizeof(descriptor)))
		memcpy(&descriptor, CMSG_DATA(header), sizeof(descriptor));
	return descriptor;
}

/* Reads into `packet`. Returns the length, which exceeds the buffer's if it was cut, or a negative
 * errno. */
static ssize_t receive_packet(int fd, int *descriptor)
{
	union control control;
	struct iovec part = { packet, sizeof(packet) };
	struct msghdr m = { .msg_iov = &part, .msg_iovlen = 1 };
	ssize_t length;

	if (descriptor) {
		m.msg_control = control.bytes;
		m.msg_controllen = CMSG_LEN(sizeof(*descriptor));
	}
	length = recvmsg(fd, &m, MSG_CMSG_CLOEXEC | MSG_TRUNC);
	if (length < 0)
		return errno == EINTR ? -EAGAIN : -errno;
	if (descriptor)
		*descriptor = descriptor_of(&m);
	return length ?: -ENODATA;
}

static ProtobufCMessage *unpack_packet(const ProtobufCMessageDescriptor *kind, size_t length)
{
	return length > sizeof(packet) ? NULL
				       : protobuf_c_message_unpack(kind, NULL, length, packet);
}

int hf_seqpacket_receive(int fd, const ProtobufCMessageDescriptor *kind, ProtobufCMessage **message,
			 int *descriptor)
{
	const ssize_t length = receive_packet(fd, descriptor);

	if (length < 0)
		return (int)length;
	*message = unpack_packet(kind, length);
	if (*message)
		return 0;
	if (descriptor && *descriptor >= 0) {
		close(*descriptor);
		*descriptor = -1;
	}
	return -EBADMSG;
}

static ProtobufCMessage *unpack_file(const ProtobufCMessageDescriptor *kind, int file)
{
	ProtobufCMessage *message = NULL;
	struct stat status;
	uint8_t *bytes;

	/* Only a file in memory has seals. Reading any other could block. */
	if (fcntl(file, F_GET_SEALS) < 0 || fstat(file, &status) < 0 ||
	    status.st_size > HF_ANSWER_MAX)
		return NULL;
	bytes = malloc(status.st_size + 1);
	if (bytes && pread(file, bytes, status.st_size, 0) == status.st_size)
		message = protobuf_c_message_unpack(kind, NULL, status.st_size, bytes);
	free(bytes);
	return message;
}

int hf_seqpacket_receive_answer(int fd, const ProtobufCMessageDescriptor *kind,
				ProtobufCMessage **message)
{
	HF_AUTO_CLOSE int file = -1;
	const ssize_t length = receive_packet(fd, &file);

	if (length < 0)
		return (int)length;
	*message = length == 1 && packet[0] == IN_FILE ? unpack_file(kind, file)
						       : unpack_packet(kind, length);
	return *message ? 0 : -EBADMSG;
}

const char *hf_seqpacket_strerror(int err)
{
	switch (err) {
	case -ENODATA:
		return "it closed the connection";
	case -EBADMSG:
		return "it sent an invalid message";
	default:
		return strerror(-err);
	}
}
