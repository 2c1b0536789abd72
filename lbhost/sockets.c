// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/sockets.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbhost/conntrack.h"
#include "lib/ask_kernel.h"
#include "lib/connection_list.h"
#include "lib/sockaddr.h"

/* Those in which the host waits for packets from a client. */
#define STATES                                                                                \
	(1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED | 1 << TCP_FIN_WAIT1 | 1 << TCP_FIN_WAIT2 | \
	 1 << TCP_CLOSE_WAIT | 1 << TCP_LAST_ACK | 1 << TCP_CLOSING)

struct socket_dump {
	const struct hf_host_settings *settings;
	FILE *out;
};

static struct hf_address read_socket_address(uint8_t family, const uint32_t words[4])
{
	struct hf_address address = { .family = family == AF_INET ? 4 : 6 };

	memcpy(address.word, words, hf_address_length(address.family));
	hf_address_unmap(&address);
	return address;
}

static uint16_t find_vip_port(const struct hf_host_settings *s, const struct hf_address *vip,
			      uint16_t port)
{
	for (uint32_t i = 0; i < s->mapping_count; i++)
		if (s->mapping[i].service == port && hf_mapping_has(&s->mapping[i], IPPROTO_TCP) &&
		    hf_address_equal(&s->mapping[i].vip, vip))
			return s->mapping[i].port;
	return port;
}

/* The time since the client's last packet, in ms. A connection that is being opened has none. */
static uint32_t read_idle(const struct nlmsghdr *message)
{
	const void *end = mnl_nlmsg_get_payload_tail(message);
	const struct nlattr *a =
		mnl_nlmsg_get_payload_offset(message, sizeof(struct inet_diag_msg));

	for (; mnl_attr_ok(a, (int)(end - (const void *)a)); a = mnl_attr_next(a)) {
		const struct tcp_info *info = mnl_attr_get_payload(a);

		if (mnl_attr_get_type(a) == INET_DIAG_INFO &&
		    mnl_attr_get_payload_len(a) >= offsetof(struct tcp_info, tcpi_pmtu))
			return MIN(info->tcpi_last_data_recv, info->tcpi_last_ack_recv);
	}
	/* The other sockets without these times are the remains of closed ones. */
	return ((const struct inet_diag_msg *)mnl_nlmsg_get_payload(message))->idiag_state ==
			       TCP_SYN_RECV
		       ? 0
		       : HF_CLOSED_IDLE_MS;
}

static bool write_connection(void *context, const struct hf_served_connection *c)
{
	const struct socket_dump *dump = context;
	const struct hf_host_settings *s = dump->settings;
	struct hf_list_entry entry = { HF_ENTRY_CONNECTION,
				       { .family = c->vip.family,
					 .source_port = htons(c->client_port) },
				       c->idle_ms };
	uint8_t bytes[HF_LIST_ENTRY_MAX];

	if (s->allowed_count[HF_HOST_VIP] ? !hf_host_allows(s, HF_HOST_VIP, &c->vip)
					  : !hf_address_is_routable(&c->vip))
		return true;
	entry.flow.destination_port = htons(find_vip_port(s, &c->vip, c->port));
	memcpy(entry.flow.source, c->client.word, sizeof(c->client.word));
	memcpy(entry.flow.destination, c->vip.word, sizeof(c->vip.word));
	return fwrite(bytes, hf_list_write_entry(bytes, &entry), 1, dump->out);
}

static int write_socket(const struct nlmsghdr *message, void *dump)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(message);
	const struct hf_served_connection c = {
		read_socket_address(m->idiag_family, m->id.idiag_dst),
		read_socket_address(m->idiag_family, m->id.idiag_src), ntohs(m->id.idiag_dport),
		ntohs(m->id.idiag_sport), read_idle(message)
	};

	return write_connection(dump, &c) ? MNL_CB_OK : MNL_CB_ERROR;
}

static int dump_family(uint8_t family, struct socket_dump *dump)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);
	struct inet_diag_req_v2 *wanted = mnl_nlmsg_put_extra_header(request, sizeof(*wanted));

	request->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	wanted->sdiag_family = family;
	wanted->sdiag_protocol = IPPROTO_TCP;
	wanted->idiag_states = STATES;
	wanted->idiag_ext = 1 << (INET_DIAG_INFO - 1);
	return hf_ask_kernel(NETLINK_SOCK_DIAG, request, write_socket, dump);
}

int hf_sockets_list(const struct hf_host_settings *settings, bool has_nat, char **list,
		    size_t *length)
{
	struct socket_dump dump = { settings, open_memstream(list, length) };
	int err;

	if (!dump.out)
		return -ENOMEM;
	err = dump_family(AF_INET, &dump);
	if (!err)
		err = dump_family(AF_INET6, &dump);
	if (!err && has_nat)
		err = hf_conntrack_list(write_connection, &dump);
	return fclose(dump.out) ? -ENOMEM : err;
}
