// SPDX-License-Identifier: BSD-2-Clause
/* Checks that no host uses a new VIP yet, in two ways. ARP or neighbour discovery finds other hosts
 * even if they have a firewall. A TCP connection attempt also finds the local host, and needs no
 * privileges. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/config/check.h"
#include "lbctl/config/neighbours.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"
#include "lib/net/neighbour_frame.h"
#include "lib/net/sockaddr.h"

#define ANSWER_TIMEOUT_MS 700
#define DISCARD_PORT	  9

static bool is_served(const struct hf_cluster *all, const struct hf_address *vip)
{
	const char *text = HF_ADDRESS_STR(vip);

	for (uint32_t i = 0; all && i < all->count; i++) {
		const Holdfast__Services *list = all->nodes[i].services;

		for (size_t k = 0; list && k < list->n_services; k++)
			if (strcmp(list->services[k]->address, text) == 0)
				return true;
	}
	return false;
}

static bool is_new_on_segment(const struct hf_config *c, const struct hf_config_service *s,
			      const struct hf_cluster *all)
{
	char interface[IF_NAMESIZE];
	struct hf_address own;

	for (const struct hf_config_service *before = c->services; before < s; before++)
		if (hf_prefix_equal(&before->vips, &s->vips))
			return false;
	return hf_prefix_is_host(&s->vips) &&
	       hf_subnet_find(&s->vips, interface, &own) != -ENOENT &&
	       !is_served(all, &s->vips.address);
}

/* Whether the VIP is a regular address of this host. An address without a subnet does not count: it
 * is a VIP that was added for direct routing. */
static bool is_own_address(const struct hf_address *vip)
{
	struct ifaddrs *all = NULL;
	const struct ifaddrs *entry = getifaddrs(&all) == 0 ? hf_ifaddr_find(all, vip) : NULL;
	const bool is_own = entry && !hf_ifaddr_has_no_subnet(entry);

	freeifaddrs(all);
	return is_own;
}

/* Returns a socket that becomes ready if the VIP is in use, or -1 if no probe is needed. */
static int start_connect_probe(const struct hf_address *vip)
{
	struct sockaddr_storage to;
	const socklen_t length = hf_sockaddr_set(&to, vip, DISCARD_PORT);
	int fd;

	if (hf_next_hop_is_local(vip) && !is_own_address(vip))
		return -1;
	fd = socket(to.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	(void)connect(fd, (struct sockaddr *)&to, length); /* poll() reports an error, too */
	return fd;
}

static bool has_owner(const struct pollfd *probe)
{
	socklen_t size = sizeof(int);
	int err = 0;

	getsockopt(probe->fd, SOL_SOCKET, SO_ERROR, &err, &size);
	return probe->revents && err != EHOSTUNREACH;
}

/* Probes all of these VIPs in parallel. */
static bool are_unowned(const struct hf_address *const *vips, uint32_t count)
{
	struct pollfd probes[HF_CONFIG_ARP_VIPS_MAX];
	bool is_claimed[HF_CONFIG_ARP_VIPS_MAX] = { false };
	bool are_free = true;

	for (uint32_t i = 0; i < count; i++)
		probes[i] = (struct pollfd){ start_connect_probe(vips[i]), POLLOUT, 0 };
	poll(probes, count,
	     hf_neighbours_probe(vips, count, ANSWER_TIMEOUT_MS, is_claimed) ? 0
									     : ANSWER_TIMEOUT_MS);
	for (uint32_t i = 0; i < count; i++) {
		const bool is_in_use =
			probes[i].fd >= 0 && (is_claimed[i] || has_owner(&probes[i]));

		if (is_in_use)
			hf_error("%s is in use on this segment; choose a free address as the VIP, "
				 "or "
				 "stop what holds it, such as keepalived",
				 HF_ADDRESS_STR(vips[i]));
		are_free &= !is_in_use;
		close(probes[i].fd);
	}
	return are_free;
}

bool hf_vips_are_free(const struct hf_config *c, const struct hf_cluster *all)
{
	const struct hf_address *vips[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t count = 0;
	bool are_free = true;

	for (uint32_t i = 0; c->by_arp && i < c->service_count && count < HF_CONFIG_ARP_VIPS_MAX;
	     i++)
		if (is_new_on_segment(c, &c->services[i], all))
			vips[count++] = &c->services[i].vips.address;
	if (count > HF_PACED_VIPS_MAX)
		return are_unowned(vips, count);
	for (uint32_t i = 0; i < count; i++)
		are_free &= are_unowned(&vips[i], 1);
	return are_free;
}
