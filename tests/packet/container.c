// SPDX-License-Identifier: BSD-2-Clause
#include "tests/packet/container.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/if_tun.h>
#include <linux/inet_diag.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/sock_diag.h>
#include <net/if.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lbhost/lists/close_events.h"
#include "lbhost/lists/sockets.h"
#include "lib/base/format.h"
#include "lib/kernel/netlink.h"
#include "tests/unit/unit.h"

#define SERVER4	    "198.18.200.5"
#define SERVER6	    "2001:db8:d0c::5"
#define SERVER_PORT 8000

/* Where the kernel's struct tcp_info has them. */
#define BYTES_ACKED    120
#define BYTES_RECEIVED 128
#define OUT_OF_ORDER   224

static int wire;
static struct server {
	int listener;
	struct mnl_socket *diagnosis;
} contained, plain;
static struct hf_nat_table nat;
static struct hf_close_events ends;

static void run(const char *commands)
{
	assert_int_equal(system(HF_FORMAT("set -e; %s", commands)), 0);
}

static struct server open_server(uint16_t port)
{
	const struct sockaddr_in6 at = { .sin6_family = AF_INET6, .sin6_port = htons(port) };
	const struct server s = { socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK, 0),
				  mnl_socket_open(NETLINK_SOCK_DIAG) };

	assert_non_null(s.diagnosis);
	assert_int_equal(bind(s.listener, (const struct sockaddr *)&at, sizeof(at)), 0);
	assert_int_equal(listen(s.listener, SOMAXCONN), 0);
	run("echo 0 >/proc/sys/net/ipv4/tcp_invalid_ratelimit");
	return s;
}

/* Neighbours are fixed, so that no packet waits. */
static void set_up_link(const char *name, int own, int other)
{
	run(HF_FORMAT("ip link set %s address 02:00:00:00:00:0%d up", name, own));
	run(HF_FORMAT("ip address add 198.18.200.%d/24 dev %s", own, name));
	run(HF_FORMAT("ip address add 2001:db8:d0c::%d/64 dev %s nodad", own, name));
	run(HF_FORMAT("for a in 198.18.200.%d 2001:db8:d0c::%d; do "
		      "ip neighbour add $a lladdr 02:00:00:00:00:0%d dev %s; done",
		      other, other, other, name));
}

static void make_container(void)
{
	const int host = open("/proc/self/ns/net", O_RDONLY);

	assert_int_equal(unshare(CLONE_NEWNET), 0);
	run(HF_FORMAT("ip link add eth0 type veth peer name pod netns /proc/self/fd/%d", host));
	set_up_link("eth0", 5, 1);
	run("ip route add default via 198.18.200.1; ip -6 route add default via 2001:db8:d0c::1");
	contained = open_server(SERVER_PORT);
	assert_int_equal(setns(host, CLONE_NEWNET), 0);
	close(host);
	set_up_link("pod", 1, 5);
	run("cd /proc/sys/net; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding");
	run("nft 'table inet nat { chain in { type nat hook prerouting priority dstnat; "
	    "tcp dport 80 dnat ip to " SERVER4 ":8000; "
	    "tcp dport 80 dnat ip6 to [" SERVER6 "]:8000; }; }'");
}

int container_begin(void **state)
{
	struct ifreq request = { .ifr_name = "wire", .ifr_flags = IFF_TUN | IFF_NO_PI };

	if (host_begin(state))
		return -1;
	wire = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
	assert_int_equal(ioctl(wire, TUNSETIFF, &request), 0);
	run("ip link set wire up; ip route add " CLIENT4 " dev wire; "
	    "ip route add " CLIENT6 " dev wire");
	make_container();
	plain = open_server(PLAIN_PORT);
	return hf_close_events_open(&ends, bpf_map__fd(host_programs->maps.close_events)) < 0;
}

static const struct server *server_at(uint16_t port)
{
	return port == NAT_PORT ? &contained : &plain;
}

int container_listener(uint16_t port)
{
	return server_at(port)->listener;
}

void container_stall(uint16_t port, bool is_stalled)
{
	const struct sock_fprog drop = { 1, &(struct sock_filter)BPF_STMT(BPF_RET, 0) };

	assert_int_equal(setsockopt(container_listener(port), SOL_SOCKET,
				    is_stalled ? SO_ATTACH_FILTER : SO_DETACH_FILTER, &drop,
				    sizeof(drop)),
			 0);
}

static int read_view(const struct nlmsghdr *message, void *context)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(message);
	const struct nlattr *table[INET_DIAG_INFO + 1] = { NULL };
	struct socket_view *view = context;
	const char *info;

	if (m->idiag_state == TCP_LISTEN)
		return MNL_CB_OK;
	view->state = m->idiag_state;
	hf_netlink_parse_attrs(message, sizeof(*m), table, INET_DIAG_INFO);
	if (!table[INET_DIAG_INFO])
		return MNL_CB_OK;
	info = mnl_attr_get_payload(table[INET_DIAG_INFO]);
	memcpy(&view->acknowledged, info + BYTES_ACKED, sizeof(uint64_t));
	memcpy(&view->received, info + BYTES_RECEIVED, sizeof(uint64_t));
	memcpy(&view->out_of_order, info + OUT_OF_ORDER, sizeof(uint32_t));
	return MNL_CB_OK;
}

static void put_address(void *to, int family, const char *ipv4, const char *ipv6)
{
	struct hf_address address;

	hf_address_parse(family == 4 ? ipv4 : ipv6, &address);
	memcpy(to, address.word, sizeof(address.word));
}

struct socket_view container_view(const struct flow *flow)
{
	const bool is_translated = flow->port == NAT_PORT;
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);
	struct inet_diag_req_v2 *wanted = mnl_nlmsg_put_extra_header(request, sizeof(*wanted));
	struct socket_view view = { 0 };

	request->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	*wanted = (struct inet_diag_req_v2){
		.sdiag_family = flow->family == 4 ? AF_INET : AF_INET6,
		.sdiag_protocol = IPPROTO_TCP,
		.idiag_ext = 1 << (INET_DIAG_INFO - 1),
		.id = { .idiag_sport = htons(is_translated ? SERVER_PORT : flow->port),
			.idiag_dport = htons(flow->client_port),
			.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE } },
	};
	put_address(wanted->id.idiag_src, flow->family, is_translated ? SERVER4 : VIP4,
		    is_translated ? SERVER6 : VIP6);
	put_address(wanted->id.idiag_dst, flow->family, CLIENT4, CLIENT6);
	assert_int_equal(
		hf_netlink_request_on(server_at(flow->port)->diagnosis, request, read_view, &view),
		0);
	return view;
}

void container_deliver(const struct frame *f)
{
	assert_int_equal(write(wire, f->bytes + f->l3, f->length - f->l3), f->length - f->l3);
}

bool container_answer(struct frame *f)
{
	ssize_t got;

	frame_ethernet(f);
	f->l3 = f->length;
	while ((got = read(wire, f->bytes + f->l3, sizeof(f->bytes) - f->l3)) > 0) {
		const bool is_ipv4 = f->bytes[f->l3] >> 4 == 4;
		const uint16_t type = htons(is_ipv4 ? ETH_P_IP : ETH_P_IPV6);

		if (f->bytes[f->l3 + (is_ipv4 ? 9 : 6)] != IPPROTO_TCP)
			continue;
		memcpy(f->bytes + f->l3 - sizeof(type), &type, sizeof(type));
		f->l4 = f->l3 + (is_ipv4 ? 20 : 40);
		f->length = f->l3 + got;
		host_run(bpf_program__fd(host_programs->progs.holdfast_out), f);
		return true;
	}
	return false;
}

void container_flush_conntrack(void)
{
	char room[64] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);

	request->nlmsg_type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	mnl_nlmsg_put_extra_header(request, sizeof(struct nfgenmsg));
	assert_int_equal(hf_netlink_request(NETLINK_NETFILTER, request, NULL, NULL), 0);
}

/* Ends the reading at the flow. */
static bool is_other_flow(void *flow, const struct hf_conn_list_entry *entry)
{
	return entry->flow.source_port != htons(((const struct flow *)flow)->client_port);
}

bool container_lists(const struct flow *flow)
{
	static const struct hf_host_settings settings;
	struct hf_conn_list_reader reader = { 0 };
	enum hf_conn_list_state state;
	size_t length;
	char *list;

	hf_close_events_apply(&ends, &nat);
	assert_int_equal(hf_sockets_list(&settings, &nat, &list, &length), 0);
	state = hf_conn_list_read(&reader, (uint8_t *)list, length, is_other_flow, (void *)flow);
	free(list);
	return state != HF_CONN_LIST_INCOMPLETE;
}
