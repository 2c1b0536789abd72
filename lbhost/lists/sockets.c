// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/sockets.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbhost/lists/conntrack.h"
#include "lib/backend/connection_list.h"
#include "lib/kernel/netlink.h"
#include "lib/net/sockaddr.h"

static const uint32_t states_of[] = {
	[HF_STATES_LISTENING] = 1 << TCP_LISTEN,
	[HF_STATES_OPEN] = 1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED,
	[HF_STATES_RECEIVING] = 1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED | 1 << TCP_FIN_WAIT1 |
				1 << TCP_FIN_WAIT2 | 1 << TCP_CLOSE_WAIT | 1 << TCP_LAST_ACK |
				1 << TCP_CLOSING,
};

/* Where the kernel's struct tcp_info has tcpi_data_segs_out, which the C library's may lack. */
#define DATA_SEGMENTS_OUT_OFFSET 156

struct socket_dump {
	const struct hf_host_settings *settings;
	FILE *out;
	/* Set while conntrack entries are listed; NULL while sockets are. */
	struct hf_nat_table *nat;
};

struct socket_visitor {
	hf_socket_visitor visit;
	void *context;
};

/* One prefix in a sock_diag bytecode filter: an instruction that tests the local address, its
 * operand (the layout of struct inet_diag_hostcond), and a jump that accepts the socket. */
struct filter_step {
	struct inet_diag_bc_op test;
	uint8_t family, prefix_length;
	uint16_t padding;
	int32_t port; /* -1: any */
	uint32_t address[4];
	struct inet_diag_bc_op accept;
};

static struct hf_address read_socket_address(uint8_t family, const uint32_t words[4])
{
	struct hf_address address = { .family = family == AF_INET ? 4 : 6 };

	memcpy(address.word, words, hf_address_length(address.family));
	hf_address_unmap(&address);
	return address;
}

static void read_tcp_info(const struct nlattr *a, struct hf_socket *socket)
{
	const struct tcp_info *info = mnl_attr_get_payload(a);
	uint32_t segments;

	if (mnl_attr_get_payload_len(a) < DATA_SEGMENTS_OUT_OFFSET + sizeof(segments))
		return;
	memcpy(&segments, (const char *)info + DATA_SEGMENTS_OUT_OFFSET, sizeof(segments));
	socket->idle_ms = MIN(info->tcpi_last_data_recv, info->tcpi_last_ack_recv);
	socket->received_ms = info->tcpi_last_data_recv;
	socket->sent_ms = segments ? info->tcpi_last_data_sent : UINT32_MAX;
}

static int read_socket(const struct nlmsghdr *message, void *context)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(message);
	const struct socket_visitor *visitor = context;
	struct hf_socket socket = {
		.local = read_socket_address(m->idiag_family, m->id.idiag_src),
		.peer = read_socket_address(m->idiag_family, m->id.idiag_dst),
		.port = ntohs(m->id.idiag_sport),
		.peer_port = ntohs(m->id.idiag_dport),
		.is_half_open = m->idiag_state == TCP_SYN_RECV,
		.inode = m->idiag_inode,
		.cookie = { m->id.idiag_cookie[0], m->id.idiag_cookie[1] },
		.queued = m->idiag_rqueue,
		.queue_max = m->idiag_wqueue,
		/* A default for sockets without TCP info, which are either half open or closed.
		 * read_tcp_info() overwrites it for all others. */
		.idle_ms = m->idiag_state == TCP_SYN_RECV ? 0 : HF_CLOSED_IDLE_MS,
		.sent_ms = UINT32_MAX,
	};
	const struct nlattr *a;

	mnl_attr_for_each (a, message, sizeof(*m)) {
		if (mnl_attr_get_type(a) == INET_DIAG_INFO)
			read_tcp_info(a, &socket);
		else if (mnl_attr_get_type(a) == INET_DIAG_SKV6ONLY)
			socket.is_ipv6_only = mnl_attr_get_u8(a);
		else if (mnl_attr_get_type(a) == INET_DIAG_CGROUP_ID)
			socket.cgroup = mnl_attr_get_u64(a);
	}
	return visitor->visit(visitor->context, &socket) ? MNL_CB_OK : MNL_CB_ERROR;
}

/* Adds a sock_diag bytecode filter that passes only sockets whose local address is in one of the
 * prefixes. In this bytecode, a jump to the exact end accepts a socket, and a jump past the end
 * rejects it. */
static void put_filter(struct nlmsghdr *request, const struct hf_prefix *prefixes, uint32_t count)
{
	struct filter_step steps[HF_HOST_PREFIXES_MAX];
	const uint32_t test_length = offsetof(struct filter_step, accept);

	for (uint32_t i = 0; i < count; i++) {
		const uint32_t rest = (count - i) * sizeof(*steps);
		const bool is_last = i == count - 1;

		steps[i] = (struct filter_step){
			.test = { INET_DIAG_BC_S_COND, test_length,
				  sizeof(*steps) + (is_last ? sizeof(steps->accept) : 0) },
			.family = prefixes[i].address.family == 4 ? AF_INET : AF_INET6,
			.prefix_length = prefixes[i].length,
			.port = -1,
			.accept = { INET_DIAG_BC_JMP, sizeof(steps->accept), rest - test_length },
		};
		memcpy(steps[i].address, prefixes[i].address.word, sizeof(steps->address));
	}
	mnl_attr_put(request, INET_DIAG_REQ_BYTECODE, count * sizeof(*steps), steps);
}

/* Calls the visitor for each socket in these states whose local address is in one of the prefixes.
 * With a `count` of 0, any address matches. */
static int dump_sockets(uint8_t protocol, enum hf_socket_states states,
			const struct hf_prefix *prefixes, uint32_t count,
			struct socket_visitor visitor)
{
	char buffer[256 + HF_HOST_PREFIXES_MAX * sizeof(struct filter_step)]
		__attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct inet_diag_req_v2 *wanted = mnl_nlmsg_put_extra_header(request, sizeof(*wanted));
	int err = 0;

	request->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	wanted->sdiag_protocol = protocol;
	wanted->idiag_states = protocol == IPPROTO_UDP ? 1 << TCP_CLOSE : states_of[states];
	wanted->idiag_ext = 1 << (INET_DIAG_INFO - 1);
	if (count)
		put_filter(request, prefixes, count);
	for (int i = 0; i < 2 && !err; i++) {
		wanted->sdiag_family = i ? AF_INET6 : AF_INET;
		err = hf_netlink_request(NETLINK_SOCK_DIAG, request, read_socket, &visitor);
	}
	return err;
}

int hf_sockets_each_listener(uint8_t protocol, hf_socket_visitor visit, void *context)
{
	return dump_sockets(protocol, HF_STATES_LISTENING, NULL, 0,
			    (struct socket_visitor){ visit, context });
}

int hf_sockets_each_at_vips(const struct hf_host_settings *s, enum hf_socket_states states,
			    hf_socket_visitor visit, void *context)
{
	return dump_sockets(IPPROTO_TCP, states, s->allowed[HF_HOST_VIP],
			    s->allowed_count[HF_HOST_VIP],
			    (struct socket_visitor){ visit, context });
}

int hf_socket_reset(const struct hf_socket *socket)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct inet_diag_req_v2 *target = mnl_nlmsg_put_extra_header(request, sizeof(*target));
	int err;

	request->nlmsg_type = SOCK_DESTROY;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	target->sdiag_family = socket->local.family == 4 ? AF_INET : AF_INET6;
	target->sdiag_protocol = IPPROTO_TCP;
	target->id.idiag_sport = htons(socket->port);
	target->id.idiag_dport = htons(socket->peer_port);
	memcpy(target->id.idiag_src, socket->local.word, sizeof(target->id.idiag_src));
	memcpy(target->id.idiag_dst, socket->peer.word, sizeof(target->id.idiag_dst));
	/* Without the cookie, the kernel would take the listener for a connection that has ended.
	 */
	memcpy(target->id.idiag_cookie, socket->cookie, sizeof(socket->cookie));
	err = hf_netlink_request(NETLINK_SOCK_DIAG, request, NULL, NULL);
	return err == -ENOENT || err == -ESTALE ? 0 : err;
}

static bool write_list_entry(void *out, const struct hf_conn_list_entry *entry)
{
	uint8_t bytes[HF_CONN_LIST_ENTRY_SIZE];

	return fwrite(bytes, hf_conn_list_write_entry(bytes, entry), 1, out);
}

static bool write_connection(void *context, const struct hf_socket *c)
{
	const struct socket_dump *dump = context;
	const struct hf_host_settings *s = dump->settings;
	struct hf_conn_list_entry entry = { HF_CONN_ENTRY_CONNECTION,
					    { .family = c->local.family,
					      .source_port = htons(c->peer_port) },
					    c->idle_ms };

	if (s->allowed_count[HF_HOST_VIP] ? !hf_host_allows(s, HF_HOST_VIP, &c->local)
					  : !hf_address_is_routable(&c->local))
		return true;
	entry.flow.destination_port = htons(hf_host_vip_port(s, &c->local, c->port));
	memcpy(entry.flow.source, c->peer.word, sizeof(c->peer.word));
	memcpy(entry.flow.destination, c->local.word, sizeof(c->local.word));
	if (dump->nat && !hf_nat_table_add(dump->nat, &entry, &c->nat))
		return false;
	return c->is_unlisted || write_list_entry(dump->out, &entry);
}

static int write_nat_connections(struct socket_dump *dump)
{
	int err;

	hf_nat_table_start_dump(dump->nat, hf_now());
	err = hf_conntrack_list(IPPROTO_TCP, write_connection, dump);
	if (err)
		return err;
	return hf_nat_table_finish_dump(dump->nat, write_list_entry, dump->out) ? 0 : -ENOMEM;
}

int hf_sockets_list(const struct hf_host_settings *settings, struct hf_nat_table *nat, char **list,
		    size_t *length)
{
	struct socket_dump dump = { settings, open_memstream(list, length), NULL };
	int err;

	if (!dump.out)
		return -ENOMEM;
	err = hf_sockets_each_at_vips(settings, HF_STATES_RECEIVING, write_connection, &dump);
	dump.nat = nat;
	if (!err && nat)
		err = write_nat_connections(&dump);
	return fclose(dump.out) ? -ENOMEM : err;
}
