// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/own_clients.h"

#include <netinet/in.h>
#include <string.h>

#include "lbhost/lists/sockets.h"
#include "lib/base/log.h"

struct reset_scan {
	const struct hf_host *host;
	const struct hf_service_roles *roles;
	int err;
};

static bool reset_if_terminated(void *scan, const struct hf_socket *socket)
{
	struct reset_scan *s = scan;
	const uint16_t port = hf_host_vip_port(s->host->settings, &socket->local, socket->port);
	const struct hf_role_entry *service =
		hf_service_roles_find(s->roles, &socket->local, port, IPPROTO_TCP);

	if (service && service->role == HF_ROLE_TERMINATED &&
	    hf_hairpin_is_own_client(s->host->hairpin, &socket->peer))
		s->err = hf_socket_reset(socket) ?: s->err;
	return true;
}

void hf_own_clients_reset(const struct hf_host *host, const struct hf_service_roles *roles)
{
	struct reset_scan scan = { host, roles, 0 };
	bool is_terminated = false;

	for (uint32_t i = 0; i < roles->count; i++)
		is_terminated |= roles->entry[i].role == HF_ROLE_TERMINATED;
	if (is_terminated)
		hf_sockets_each_at_vips(host->settings, HF_STATES_OPEN, reset_if_terminated, &scan);
	if (scan.err)
		hf_warning("can't reset this host's own connections to a server that no longer "
			   "serves: %s; `ss -K` needs the same support from the kernel",
			   strerror(-scan.err));
}
