// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/seqpacket.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

/* Large enough to queue the records of tens of thousands of flows until the receiver reads them. */
#define SEND_BUFFER (1 << 20)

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
		setsockopt(pair[i], SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
	return 0;
}

static int send_bytes(int fd, const uint8_t *bytes, size_t length, int descriptor)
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

int hf_seqpacket_send_packed(int fd, const uint8_t *bytes, size_t length)
{
	return send_bytes(fd, bytes, length, -1);
}

int hf_seqpacket_send(int fd, const ProtobufCMessage *message, int descriptor)
{
	if (protobuf_c_message_get_packed_size(message) > sizeof(packet))
		return -EMSGSIZE;
	return send_bytes(fd, packet, protobuf_c_message_pack(message, packet), descriptor);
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

int hf_seqpacket_receive(int fd, const ProtobufCMessageDescriptor *kind, ProtobufCMessage **message,
			 int *descriptor)
{
	union control control;
	struct iovec part = { packet, sizeof(packet) };
	struct msghdr m = { .msg_iov = &part, .msg_iovlen = 1 };
	ssize_t length;

	if (descriptor) {
		m.msg_control = control.bytes;
		m.msg_controllen = sizeof(control.bytes);
	}
	length = recvmsg(fd, &m, MSG_CMSG_CLOEXEC);
	if (length < 0)
		return errno == EINTR ? -EAGAIN : -errno;
	if (descriptor)
		*descriptor = descriptor_of(&m);
	if (!length)
		return -ENODATA;
	*message = m.msg_flags & MSG_TRUNC ? NULL
					   : protobuf_c_message_unpack(kind, NULL, length, packet);
	if (*message)
		return 0;
	if (descriptor && *descriptor >= 0) {
		close(*descriptor);
		*descriptor = -1;
	}
	return -EBADMSG;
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
