// SPDX-License-Identifier: BSD-2-Clause
/* Opens a non-blocking TCP connection to a VIP through one particular backend's tunnel, and polls
 * for the result. A mark on the socket makes the probe tunnel's BPF program send its packets to
 * that backend. */
#include "lbnode/control/tunnel_probe.h"

#include <errno.h>
#include <unistd.h>

#include "lbnode/bpf/probe_types.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/probes/probe.h"
#include "lbnode/health/setup.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/reach/vip_probes.h"
#include "lib/net/sockaddr.h"

/* Connects the socket to a placeholder address, which the tunnel's BPF program replaces by the VIP.
 * Returns 0 or a positive errno. */
static int connect_through_tunnel(const struct hf_health_setup *health_setup, uint32_t index,
				  const struct hf_pool_member *member,
				  const struct hf_probe_destination *target, int *fd)
{
	const uint16_t id = hf_backends_id(health_setup->forwarding->backends, member->identity);
	/* Count down from the top, since health checks use the low target numbers. */
	const uint32_t tunnel_target = HF_PROBE_TARGETS - 1 - index;
	const uint32_t mark = health_setup->tunnel
				      ? hf_probe_tunnel_mark(health_setup->tunnel, tunnel_target,
							     id, &target->address)
				      : 0;
	struct hf_address placeholder = member->address;
	struct sockaddr_storage to;
	const bool is_this_machine = hf_forwarding_is_own_backend(health_setup->forwarding, id);
	socklen_t length;

	if (!mark)
		return EOPNOTSUPP;
	if (!hf_forwarding_reaches(health_setup->forwarding, id))
		return EHOSTUNREACH;
	if (placeholder.family != target->address.family)
		hf_address_parse(target->address.family == 4 ? "192.0.0.8" : "100::1",
				 &placeholder);
	/* A backend on this machine is connected to directly, since local packets can't be
	 * tunnelled to the same machine. */
	length = is_this_machine ? hf_sockaddr_set(&to, &target->address,
						   member->port ? member->port : target->port)
				 : hf_sockaddr_set(&to, &placeholder, target->port);
	*fd = socket(to.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (*fd < 0 || (!is_this_machine && hf_probe_mark_socket(*fd, mark) < 0) ||
	    connect(*fd, (struct sockaddr *)&to, length) < 0)
		return errno;
	return 0;
}

void hf_tunnel_probe_close(struct hf_tunnel_probe *probe)
{
	if (probe->socket >= 0)
		close(probe->socket);
	probe->socket = -1;
}

struct hf_tunnel_probe hf_tunnel_probe_open(const struct hf_health_setup *health_setup,
					    uint32_t index, const struct hf_pool_member *member,
					    const struct hf_probe_destination *target)
{
	struct hf_tunnel_probe probe = { .socket = -1 };

	probe.error = connect_through_tunnel(health_setup, index, member, target, &probe.socket);
	if (probe.error != EINPROGRESS)
		hf_tunnel_probe_close(&probe);
	return probe;
}

enum hf_connect_result hf_tunnel_probe_poll(struct hf_tunnel_probe *probe)
{
	struct sockaddr_storage peer;
	socklen_t length = sizeof(probe->error), peer_length = sizeof(peer);
	int error = 0;

	if (probe->socket >= 0 &&
	    getsockopt(probe->socket, SOL_SOCKET, SO_ERROR, &error, &length) == 0 &&
	    (error || getpeername(probe->socket, (struct sockaddr *)&peer, &peer_length) == 0)) {
		probe->error = error;
		hf_tunnel_probe_close(probe);
	}
	/* A reset also counts as an answer: a server may reset a connection that it has
	 * accepted. */
	if (!probe->error || probe->error == ECONNRESET || probe->error == EPIPE)
		return HF_CONNECT_ANSWERED;
	if (probe->error == ECONNREFUSED)
		return HF_CONNECT_REFUSED;
	return probe->error == EINPROGRESS ? HF_CONNECT_NO_ANSWER : HF_CONNECT_NOT_SENT;
}
