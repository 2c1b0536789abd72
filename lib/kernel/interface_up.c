// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/interface_up.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "lib/base/cleanup.h"

int hf_interface_ioctl(const char *name, unsigned long call, struct ifreq *request)
{
	HF_AUTO_CLOSE int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	snprintf(request->ifr_name, sizeof(request->ifr_name), "%s", name);
	return fd < 0 || ioctl(fd, call, request) < 0 ? -errno : 0;
}

int hf_interface_is_up(const char *name)
{
	struct ifreq request = { .ifr_flags = 0 };
	int err = hf_interface_ioctl(name, SIOCGIFFLAGS, &request);

	return err ? err : (request.ifr_flags & IFF_UP) != 0;
}

int hf_interface_set_up(const char *name)
{
	struct ifreq request = { .ifr_flags = 0 };
	int err = hf_interface_ioctl(name, SIOCGIFFLAGS, &request);

	request.ifr_flags = (short)(request.ifr_flags | IFF_UP);
	return err ? err : hf_interface_ioctl(name, SIOCSIFFLAGS, &request);
}
