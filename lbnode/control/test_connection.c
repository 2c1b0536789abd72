// SPDX-License-Identifier: BSD-2-Clause
/* Opens a non-blocking test TCP connection to a VIP on one particular backend, and polls for the
 * result. Ordinary routing can't choose the backend, so the probe tunnel does: a pair of BPF
 * programs that health checks use too. The socket's mark (SO_MARK) tells them the VIP, and the
 * backend for which to encapsulate the packets. */
#include "lbnode/control/test_connection.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include "lbnode/bpf/probe_types.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/probes/probe.h"
#include "lbnode/health/runner.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/reach/vip_probes.h"
#include "lib/hairpin/types.h"
#include "lib/net/sockaddr.h"

/* Makes a TCP socket delay the last step of its handshake, and makes close() send a reset. */
static void stay_half_open(int fd)
{
	setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &(int){ 0 }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){ .l_onoff = 1 },
		   sizeof(struct linger));
}

/* Creates a marked socket, and connects it to a placeholder address, which the tunnel's BPF
 * program replaces by the VIP. Returns 0 or a positive errno, usually EINPROGRESS. */
static int connect_through_tunnel(const struct hf_check_runner *check_runner, uint32_t index,
				  const struct hf_pool_member *member,
				  const struct hf_probe_destination *target, bool is_knock,
				  struct hf_test_connection *conn)
{
	const uint16_t id =
		hf_forwarding_backend_id(check_runner->paths.forwarding, member->identity);
	/* The index in the tunnel's table of targets. Count down from the top, since health checks
	 * use the low indexes. */
	const uint32_t tunnel_target = HF_PROBE_TARGETS - 1 - index;
	const uint32_t mark =
		check_runner->paths.tunnel
			? hf_probe_tunnel_set_target(check_runner->paths.tunnel, tunnel_target, id,
						     &target->address)
			: 0;
	struct hf_address placeholder = member->address;
	struct sockaddr_storage to;
	const bool is_this_machine =
		hf_forwarding_is_own_backend(check_runner->paths.forwarding, id);
	const int type = is_knock && target->protocol == IPPROTO_UDP ? SOCK_DGRAM : SOCK_STREAM;
	socklen_t length;

	if (!mark)
		return EOPNOTSUPP;
	if (!hf_forwarding_reaches(check_runner->paths.forwarding, id))
		return EHOSTUNREACH;
	/* The placeholder is the backend's own address, unless the VIP has another family. Then a
	 * dummy address is used (RFC 7600, RFC 6666). */
	if (placeholder.family != target->address.family)
		hf_address_parse(target->address.family == 4 ? "192.0.0.8" : "100::1",
				 &placeholder);
	/* Connect to a backend on this machine directly at the VIP, since local packets can't be
	 * tunnelled to the same machine. */
	length = is_this_machine ? hf_sockaddr_set(&to, &target->address,
						   member->port ? member->port : target->port)
				 : hf_sockaddr_set(&to, &placeholder, target->port);
	conn->is_local = is_this_machine;
	conn->socket = socket(to.ss_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (conn->socket >= 0 && is_knock)
		stay_half_open(conn->socket);
	if (conn->socket < 0 ||
	    hf_probe_mark_socket(conn->socket, is_this_machine ? HF_OWN_PROBE_MARK : mark) < 0 ||
	    connect(conn->socket, (struct sockaddr *)&to, length) < 0 ||
	    (type == SOCK_DGRAM && send(conn->socket, "", 0, 0) < 0))
		return errno;
	return 0;
}

void hf_test_connection_close(struct hf_test_connection *conn)
{
	if (conn->socket >= 0)
		close(conn->socket);
	conn->socket = -1;
}

struct hf_test_connection hf_test_connection_open(const struct hf_check_runner *check_runner,
						  uint32_t index,
						  const struct hf_pool_member *member,
						  const struct hf_probe_destination *target,
						  bool is_knock)
{
	struct hf_test_connection conn = { .socket = -1 };

	conn.error = connect_through_tunnel(check_runner, index, member, target, is_knock, &conn);
	if (conn.error != EINPROGRESS)
		hf_test_connection_close(&conn);
	return conn;
}

enum hf_connect_result hf_test_connection_poll(struct hf_test_connection *conn)
{
	struct sockaddr_storage peer;
	socklen_t length = sizeof(conn->error), peer_length = sizeof(peer);
	int error = 0;

	/* The handshake has ended if the socket has an error or a peer. Until then, conn->error
	 * stays EINPROGRESS. */
	if (conn->socket >= 0 &&
	    getsockopt(conn->socket, SOL_SOCKET, SO_ERROR, &error, &length) == 0 &&
	    (error || getpeername(conn->socket, (struct sockaddr *)&peer, &peer_length) == 0)) {
		conn->error = error;
		hf_test_connection_close(conn);
	}
	/* A reset also counts as an answer: a server may reset a connection that it has
	 * accepted. */
	if (!conn->error || conn->error == ECONNRESET || conn->error == EPIPE)
		return HF_CONNECT_ANSWERED;
	if (conn->error == ECONNREFUSED)
		return HF_CONNECT_REFUSED;
	return conn->error == EINPROGRESS ? HF_CONNECT_NO_ANSWER : HF_CONNECT_NOT_SENT;
}

bool hf_test_connection_is_confirmed(const struct hf_test_connection *conn,
				     struct hf_passive *passive, const struct hf_plan_pool *pool,
				     const struct hf_backend_status *backend,
				     const struct hf_probe_destination *target)
{
	const struct hf_report_key key = { target->address, target->port, IPPROTO_TCP };
	const struct hf_evidence e = hf_passive_evidence(passive, backend);
	const bool passes_check = pool->config->check.type && hf_backend_is_up(backend);

	if (conn->error != ECONNREFUSED && conn->error != EINPROGRESS)
		return false;
	if (e.had_lbhost)
		hf_passive_request_service(passive, backend, &key);
	return hf_evidence_confirms_probe(&e, &key, conn->error == ECONNREFUSED || passes_check);
}
