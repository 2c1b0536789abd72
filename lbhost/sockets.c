// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/sockets.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/ask_kernel.h"
#include "lib/connection_list.h"
#include "lib/sockaddr.h"

/* Those in which the host waits for packets from a client. */
#define STATES                                                                                \
	(1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED | 1 << TCP_FIN_WAIT1 | 1 << TCP_FIN_WAIT2 | \
	 1 << TCP_CLOSE_WAIT | 1 << TCP_LAST_ACK | 1 << TCP_CLOSING)

#define CLOSED_IDLE_MS 60000 /* the longest that a closed socket waits for a FIN */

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
		if (s->mapping[i].service == port && hf_address_equal(&s->mapping[i].vip, vip))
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
		       : CLOSED_IDLE_MS;
}

static int write_socket(const struct nlmsghdr *message, void *context)
{
	const struct socket_dump *dump = context;
	const struct hf_host_settings *s = dump->settings;
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(message);
	const struct hf_address vip = read_socket_address(m->idiag_family, m->id.idiag_src);
	const struct hf_address client = read_socket_address(m->idiag_family, m->id.idiag_dst);
	struct hf_list_entry entry = { HF_ENTRY_CONNECTION,
				       { .family = vip.family, .source_port = m->id.idiag_dport },
				       read_idle(message) };
	uint8_t bytes[HF_LIST_ENTRY_MAX];

	if (s->allowed_count[HF_HOST_VIP] ? !hf_host_allows(s, HF_HOST_VIP, &vip)
					  : !hf_address_is_routable(&vip))
		return MNL_CB_OK;
	entry.flow.destination_port = htons(find_vip_port(s, &vip, ntohs(m->id.idiag_sport)));
	memcpy(entry.flow.source, client.word, sizeof(client.word));
	memcpy(entry.flow.destination, vip.word, sizeof(vip.word));
	return fwrite(bytes, hf_list_write_entry(bytes, &entry), 1, dump->out) ? MNL_CB_OK
									       : MNL_CB_ERROR;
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

int hf_sockets_list(const struct hf_host_settings *settings, char **list, size_t *length)
{
	struct socket_dump dump = { settings, open_memstream(list, length) };
	int err;

	if (!dump.out)
		return -ENOMEM;
	err = dump_family(AF_INET, &dump);
	if (!err)
		err = dump_family(AF_INET6, &dump);
	return fclose(dump.out) ? -ENOMEM : err;
}
