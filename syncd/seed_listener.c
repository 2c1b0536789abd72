// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/seed_listener.h"

#include <string.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"
#include "syncd/udp.h"

static void on_seed_datagram(uv_poll_t *poll, int status, int events)
{
	struct hf_seed_listener *l = poll->data;
	uint8_t bytes[HF_SYNC_DATAGRAM_MAX];
	struct sockaddr_storage address;
	struct hf_gossip_address from;
	const ssize_t length = recvfrom(l->fd, bytes, sizeof(bytes), 0, (struct sockaddr *)&address,
					&(socklen_t){ sizeof(address) });

	(void)status;
	(void)events;
	if (length < 0 ||
	    !hf_sockaddr_get((struct sockaddr *)&address, &from.address, &from.port) ||
	    !hf_sync_is_from_other_node(l->syncd->sync, bytes, length))
		return;
	uv_close((uv_handle_t *)poll, NULL);
	l->on_hello(l->context, &from, l->fd);
	close(l->fd);
	l->fd = -1;
}

void hf_seed_listener_open(struct hf_seed_listener *l)
{
	int err;

	l->poll.data = l;
	l->fd = hf_udp_bind(&l->endpoint);
	err = l->fd < 0 ? l->fd : uv_poll_init(&l->syncd->loop, &l->poll, l->fd);
	if (!err)
		err = uv_poll_start(&l->poll, UV_READABLE, on_seed_datagram);
	if (err)
		hf_warning("can't listen on UDP %s, this node's address in cluster.seeds: %s; if "
			   "other nodes do not join, set node.gossip_address",
			   HF_ENDPOINT_STR(&l->endpoint.address, l->endpoint.port), strerror(-err));
}
