// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/device.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/kernel/interface_up.h"
#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"
#include "proto/bgp.pb-c.h"

#define FD_STORE_NAME "holdfast-device"
#define TIMEOUT_S     2

int hf_device_open(const char *name)
{
	struct ifreq request = { .ifr_flags = IFF_TUN | IFF_NO_PI };
	int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC), err = 0;

	snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
	if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0)
		err = -errno;
	if (!err) {
		hf_device_set_carrier(fd, false);
		err = hf_interface_set_up(name);
	}
	if (!err)
		return fd;
	hf_error("can't make the device %s: %s; this needs /dev/net/tun and CAP_NET_ADMIN, and "
		 "there must be no other device of this name",
		 name, strerror(-err));
	if (fd >= 0)
		close(fd);
	return err;
}

bool hf_device_has_name(int fd, const char *name)
{
	struct ifreq request = { 0 };

	return ioctl(fd, TUNGETIFF, &request) == 0 &&
	       strncmp(request.ifr_name, name, sizeof(request.ifr_name)) == 0;
}

bool hf_device_is_up(int fd, const char *name)
{
	return hf_device_has_name(fd, name) && hf_interface_is_up(name) == 1;
}

void hf_device_set_carrier(int fd, bool carrier)
{
	int value = carrier;

	if (ioctl(fd, TUNSETCARRIER, &value) < 0)
		hf_error("can't switch the carrier of the device: %s", strerror(errno));
}

int hf_device_from_fd_store(const char *name)
{
	char **names = NULL;
	int count = sd_listen_fds_with_names(1, &names), found = -1;

	for (int i = 0; i < count; i++) {
		int fd = SD_LISTEN_FDS_START + i;

		fcntl(fd, F_SETFD, FD_CLOEXEC);
		if (found < 0 && strcmp(names[i], FD_STORE_NAME) == 0 &&
		    hf_device_has_name(fd, name))
			found = fd;
		else
			close(fd);
		free(names[i]);
	}
	free(names);
	/* systemd stores only one descriptor for us, so remove a stale one before the new one is
	 * stored. */
	if (found < 0)
		sd_notify(0, "FDSTOREREMOVE=1\nFDNAME=" FD_STORE_NAME);
	return found;
}

void hf_device_to_fd_store(int fd)
{
	sd_pid_notify_with_fds(0, 0, "FDSTORE=1\nFDNAME=" FD_STORE_NAME, &fd, 1);
}

/* Asks the running lbbgp, on the socket `fd`, for its TUN device. Returns the device's descriptor,
 * or a negative errno. */
static int request_device(int fd)
{
	Holdfast__ToBgp request = HOLDFAST__TO_BGP__INIT;
	Holdfast__HandOver body = HOLDFAST__HAND_OVER__INIT;
	ProtobufCMessage *answer = NULL;
	int device = -1, err;

	request.body_case = HOLDFAST__TO_BGP__BODY_HAND_OVER;
	request.hand_over = &body;
	err = hf_seqpacket_send(fd, &request.base, -1);
	if (!err)
		err = hf_seqpacket_receive(fd, &holdfast__from_bgp__descriptor, &answer, &device);
	if (err)
		return err;
	protobuf_c_message_free_unpacked(answer, NULL);
	return device < 0 ? -EPROTO : device;
}

int hf_device_request_hand_over(const char *instance, int *device)
{
	const struct hf_program *lbbgp = hf_program_find(HOLDFAST__PROGRAM__PROGRAM_LBBGP);
	ProtobufCMessage *more;
	char path[HF_SOCKET_PATH_SIZE];
	int fd = hf_seqpacket_connect(hf_program_socket_path(lbbgp, instance, path), TIMEOUT_S);
	int err = fd < 0 ? fd : 0;

	*device = -1;
	if (err == -ENOENT || err == -ECONNREFUSED)
		return 0;
	if (!err) {
		err = *device = request_device(fd);
		/* Waits for the previous lbbgp to close the connection, which it does after
		 * releasing its lock file. */
		if (err >= 0 && hf_seqpacket_receive(fd, lbbgp->reply_type, &more, NULL) == -EAGAIN)
			hf_warning("the former lbbgp has not ended yet");
		close(fd);
	}
	if (err >= 0)
		return 0;
	hf_error("the running lbbgp at %s does not hand its device over: %s; stop it, which "
		 "withdraws the VIPs for a moment",
		 path, hf_seqpacket_strerror(err));
	return -EPROTO;
}
