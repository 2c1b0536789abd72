// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/conntrack.h"

#include <netinet/in.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <string.h>

#include "lbhost/bpf/conntrack_state.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/netlink.h"

#define TIMEOUTS "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_"

struct conntrack_dump {
	uint8_t protocol;
	hf_socket_visitor visit;
	void *context;
	uint32_t established_s, unacknowledged_s; /* conntrack's timeouts for these TCP states */
};

static const struct nlattr *find_attribute(const void *first, const void *end, uint16_t type)
{
	for (const struct nlattr *a = first; mnl_attr_ok(a, (int)(end - (const void *)a));
	     a = mnl_attr_next(a))
		if (mnl_attr_get_type(a) == type)
			return a;
	return NULL;
}

static const struct nlattr *find_top_level(const struct nlmsghdr *message, uint16_t type)
{
	return find_attribute(mnl_nlmsg_get_payload_offset(message, sizeof(struct nfgenmsg)),
			      mnl_nlmsg_get_payload_tail(message), type);
}

/* Returns the attribute of this type inside `nest`, or NULL. `nest` may be NULL. */
static const struct nlattr *find_nested(const struct nlattr *nest, uint16_t type)
{
	const void *first = nest ? mnl_attr_get_payload(nest) : NULL;

	return first ? find_attribute(first, first + mnl_attr_get_payload_len(nest), type) : NULL;
}

/* Reads a big-endian attribute of any size. Returns 0 if `attribute` is NULL. */
static uint32_t read_big_endian(const struct nlattr *attribute)
{
	uint32_t value = 0;

	for (int i = 0; attribute && i < mnl_attr_get_payload_len(attribute); i++)
		value = value << 8 | ((const uint8_t *)mnl_attr_get_payload(attribute))[i];
	return value;
}

static struct hf_address read_tuple_address(const struct nlattr *addresses, uint16_t ipv4,
					    uint16_t ipv6)
{
	const struct nlattr *found = find_nested(addresses, ipv4);
	struct hf_address address = { .family = found ? 4 : 6 };

	if (found || (found = find_nested(addresses, ipv6)))
		memcpy(address.word, mnl_attr_get_payload(found),
		       hf_address_length(address.family));
	return address;
}

/* Estimates how long a connection has been idle, from the time that remains until its conntrack
 * entry expires. Each packet restarts that timeout, with a shorter value while data are
 * unacknowledged. */
static uint32_t estimate_idle_ms(const struct conntrack_dump *dump, uint8_t state,
				 uint32_t remaining_s)
{
	const uint32_t timeout_s =
		remaining_s > dump->unacknowledged_s ? dump->established_s : dump->unacknowledged_s;

	if (state != TCP_CONNTRACK_ESTABLISHED)
		return state == TCP_CONNTRACK_SYN_RECV ? 0 : HF_CLOSED_IDLE_MS;
	if (timeout_s <= remaining_s)
		return 0;
	return timeout_s - remaining_s < INT32_MAX / 1000 ? (timeout_s - remaining_s - 1) * 1000
							  : INT32_MAX;
}

static enum hf_nat_state classify_entry(const struct hf_ct_state *ct)
{
	if (ct->state != TCP_CONNTRACK_ESTABLISHED)
		return HF_NAT_OTHER;
	return hf_ct_has_unacked_data(ct) ? HF_NAT_UNACKNOWLEDGED : HF_NAT_ESTABLISHED;
}

/* Returns the IP_CT_TCP_FLAG_* of one direction. They are the first of the attribute's two bytes
 * (struct nf_ct_tcp_flags). */
static uint8_t read_side_flags(const struct nlattr *tcp, uint16_t type)
{
	return read_big_endian(find_nested(tcp, type)) >> 8;
}

/* Reads a conntrack entry's TCP state, without sequence numbers. An entry that is offloaded to a
 * flowtable has no TCP attributes (`tcp` is NULL), and counts as established. */
static struct hf_ct_state read_ct_state(const struct nlmsghdr *message, const struct nlattr *tcp)
{
	return (struct hf_ct_state){
		.client.flags = read_side_flags(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL),
		.server.flags = read_side_flags(tcp, CTA_PROTOINFO_TCP_FLAGS_REPLY),
		.status = read_big_endian(find_top_level(message, CTA_STATUS)),
		.state = tcp ? read_big_endian(find_nested(tcp, CTA_PROTOINFO_TCP_STATE))
			     : TCP_CONNTRACK_ESTABLISHED,
	};
}

static void read_addresses(const struct nlmsghdr *message, struct hf_socket *c)
{
	const struct nlattr *request = find_top_level(message, CTA_TUPLE_ORIG);
	const struct nlattr *reply = find_top_level(message, CTA_TUPLE_REPLY);
	const struct nlattr *addresses = find_nested(request, CTA_TUPLE_IP);
	const struct nlattr *ports = find_nested(request, CTA_TUPLE_PROTO);

	c->peer = read_tuple_address(addresses, CTA_IP_V4_SRC, CTA_IP_V6_SRC);
	c->local = read_tuple_address(addresses, CTA_IP_V4_DST, CTA_IP_V6_DST);
	c->peer_port = read_big_endian(find_nested(ports, CTA_PROTO_SRC_PORT));
	c->port = read_big_endian(find_nested(ports, CTA_PROTO_DST_PORT));
	c->nat.server =
		read_tuple_address(find_nested(reply, CTA_TUPLE_IP), CTA_IP_V4_SRC, CTA_IP_V6_SRC);
	c->nat.server_port = read_big_endian(
		find_nested(find_nested(reply, CTA_TUPLE_PROTO), CTA_PROTO_SRC_PORT));
}

static int parse_conntrack_entry(const struct nlmsghdr *message, void *context)
{
	const struct conntrack_dump *dump = context;
	const struct nlattr *ports =
		find_nested(find_top_level(message, CTA_TUPLE_ORIG), CTA_TUPLE_PROTO);
	const struct nlattr *tcp =
		find_nested(find_top_level(message, CTA_PROTOINFO), CTA_PROTOINFO_TCP);
	const uint32_t remaining_s =
		tcp ? read_big_endian(find_top_level(message, CTA_TIMEOUT)) : UINT32_MAX;
	const struct hf_ct_state ct = read_ct_state(message, tcp);
	struct hf_socket c = {
		.is_unlisted = !hf_is_listed_phase(hf_ct_tcp_phase(&ct)),
		.nat.state = classify_entry(&ct),
		.idle_ms = estimate_idle_ms(dump, ct.state, remaining_s),
	};

	if (read_big_endian(find_nested(ports, CTA_PROTO_NUM)) != dump->protocol || !dump->visit)
		return MNL_CB_OK;
	read_addresses(message, &c);
	/* Skips entries without NAT, by the same test as hf_is_translated() in bpf/conntrack.h. */
	if (!(ct.status & IPS_DST_NAT) && hf_address_equal(&c.nat.server, &c.local))
		return MNL_CB_OK;
	return dump->visit(dump->context, &c) ? MNL_CB_OK : MNL_CB_ERROR;
}

int hf_conntrack_list(uint8_t protocol, hf_socket_visitor visit, void *context)
{
	struct conntrack_dump dump = { protocol, visit, context,
				       hf_sysctl_read(TIMEOUTS "established", 0),
				       hf_sysctl_read(TIMEOUTS "unacknowledged", 0) };
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

	request->nlmsg_type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_nlmsg_put_extra_header(request, sizeof(struct nfgenmsg));
	if (!hf_sysctl_read("/proc/sys/net/ipv4/vs/conntrack", 0))
		mnl_attr_put_u32(request, CTA_STATUS, htonl(IPS_DST_NAT));
	return hf_netlink_request(NETLINK_NETFILTER, request, parse_conntrack_entry, &dump);
}

bool hf_conntrack_is_available(void)
{
	return hf_conntrack_list(IPPROTO_TCP, NULL, NULL) == 0;
}
