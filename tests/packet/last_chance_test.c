// SPDX-License-Identifier: BSD-2-Clause
/*
 * The last chance: packets of connections that this host does not have go to the backend that they
 * name, by a tunnel of that one's family, and in the node's name (docs/internals/connections.md).
 */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <linux/filter.h>
#include <linux/bpf.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbhost/dataplane/namespaces.h"
#include "lib/packet/base.h"
#include "tests/packet/host.h"
#include "tests/packet/outer.h"
#include "tests/unit/unit.h"

/* The ends of the tunnel to the other backend. */
#define SOURCE4 "198.51.100.18"
#define SOURCE6 "2001:db8:1b:1::77"
#define OTHER4	"192.0.2.102"
#define OTHER6	"2001:db8:be:2::1"
#define PORT	7000

/* The client's packet by GUE over `family`, naming another backend, of family `other`. */
static void named(struct frame *f, const struct frame *inner, int family, int other)
{
	uint8_t *option;

	host_gue(f, inner, family == 6 ? NODE6 : NODE4, family == 6 ? BACKEND6 : BACKEND4,
		 other == 6 ? 9 : 3);
	option = f->bytes + f->l3 + (family == 6 ? 40 : 20) + 12;
	memcpy(option, "\x01\x02", 2);
	option[2] = PORT >> 8;
	option[3] = PORT & 0xff;
	if (other == 6) {
		inet_pton(AF_INET6, SOURCE6, option + 4);
		inet_pton(AF_INET6, OTHER6, option + 20);
	} else {
		inet_pton(AF_INET, SOURCE4, option + 4);
		inet_pton(AF_INET, OTHER4, option + 8);
	}
}

static void sent_on(const struct frame *f, const struct frame *inner, int other)
{
	uint64_t before = host_counter(HF_HOST_LAST_CHANCES);
	uint8_t source[16], destination[16];
	struct outer o;

	inet_pton(other == 6 ? AF_INET6 : AF_INET, other == 6 ? SOURCE6 : SOURCE4, source);
	inet_pton(other == 6 ? AF_INET6 : AF_INET, other == 6 ? OTHER6 : OTHER4, destination);
	assert_int_equal(host_inward(f), XDP_TX);
	assert_int_equal(host_counter(HF_HOST_LAST_CHANCES), before + 1);
	assert_memory_equal(host_out, f->bytes + 6, 6);
	assert_memory_equal(host_out + 6, f->bytes, 6);
	assert_null(outer_decode(host_out, host_out_length, &o));
	assert_int_equal(o.family, other);
	assert_memory_equal(o.source, source, other == 6 ? 16 : 4);
	assert_memory_equal(o.destination, destination, other == 6 ? 16 : 4);
	assert_true(o.is_gue && o.destination_port == PORT && !o.option_words);
	assert_int_equal(o.source_port, 0xc100); /* as it came */
	assert_int_equal(o.inner_length, inner->length - inner->l3);
	assert_memory_equal(o.inner, inner->bytes + inner->l3, o.inner_length);
}

static void unknown_connections_go_to_the_backend_that_is_named(void **state)
{
	struct frame inner, f;

	(void)state;
	for (int i = 0; i < 8; i++) {
		int family = i & 1 ? 6 : 4, outer = i & 2 ? 6 : 4, other = i & 4 ? 6 : 4;

		host_client_packet(&inner, family, HF_TCP_ACK);
		named(&f, &inner, outer, other);
		sent_on(&f, &inner, other);
		host_client_packet(&inner, family, HF_TCP_RST);
		named(&f, &inner, outer, other);
		sent_on(&f, &inner, other);
		/* A new connection is this backend's. */
		host_client_packet(&inner, family, HF_TCP_SYN);
		named(&f, &inner, outer, other);
		host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	}
	frame_flow(&inner, IPPROTO_UDP, CLIENT4, 1, VIP4, 53, 0, 20);
	named(&f, &inner, 4, 4);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
}

/* The token is in the option's last words, and goes on without the name. */
static void questions_go_on_with_the_packet(void **state)
{
	static const uint8_t token[8] = { 0xa1, 2, 3, 4, 5, 6, 7, 8 };
	const uint64_t claims = host_counter(HF_HOST_CLAIMS);
	struct frame inner, f;
	struct outer o;

	(void)state;
	for (int i = 0; i < 8; i++) {
		int family = i & 1 ? 6 : 4, outer = i & 2 ? 6 : 4, other = i & 4 ? 6 : 4;
		size_t words = other == 6 ? 9 : 3, option;

		host_client_packet(&inner, family, HF_TCP_ACK);
		named(&f, &inner, outer, other);
		option = f.l3 + (outer == 6 ? 40 : 20) + 12;
		/* Room for it. */
		memmove(f.bytes + option + words * 4 + 8, f.bytes + option + words * 4,
			f.length - option - words * 4);
		memcpy(f.bytes + option + words * 4, token, sizeof(token));
		f.length += 8;
		f.bytes[option - 4] = words + 2;
		f.bytes[option - 7] += 8; /* UDP's length */
		f.bytes[option + 1] = 3;
		frame_finish_ip(&f);
		assert_int_equal(host_inward(&f), XDP_TX);
		assert_null(outer_decode(host_out, host_out_length, &o));
		assert_int_equal(o.family, other);
		assert_int_equal(o.option_words, 3);
		assert_memory_equal(o.option, "\x01\x04\0\0", 4);
		assert_memory_equal(o.option + 4, token, sizeof(token));
		assert_int_equal(o.inner_length, inner.length - inner.l3);
		assert_memory_equal(o.inner, inner.bytes + inner.l3, o.inner_length);
		/* One that has no room for it asks nothing, and names nobody. */
		f.bytes[option + 1] = 2;
		host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
		assert_int_equal(host_counter(HF_HOST_CLAIMS), claims);
	}
}

/* An option of another kind, version or length: whatever it is, it is not for this host. */
static void other_options_are_ignored(void **state)
{
	struct frame inner, f;
	size_t option;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_ACK);
	for (int i = 0; i < 2; i++) {
		named(&f, &inner, 4, 4);
		option = f.l3 + 20 + 12;
		f.bytes[option + i] = i ? 5 : 3;
		host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	}
	for (size_t words = 0; words <= 31; words++) {
		if (words == 3 || words == 9)
			continue;
		host_gue(&f, &inner, NODE4, BACKEND4, words);
		if (words)
			memcpy(f.bytes + f.l3 + 20 + 12, "\x01\x02", 2);
		host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	}
}

/* Who may send tunnels from one address may not make this host send from any other. */
static void sources_that_are_not_allowed(void **state)
{
	struct frame inner, f;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_ACK);
	named(&f, &inner, 4, 4);
	f.bytes[f.l3 + 20 + 12 + 7] = 0x20; /* 198.51.100.32 */
	host_refuses(&f, HF_HOST_DROP_SOURCE);
}

/* A socket on the VIP's port that is connected to the client, without a packet: TCP_REPAIR. */
static int connected_socket(void)
{
	struct sockaddr_in vip = { .sin_family = AF_INET, .sin_port = htons(80) };
	struct sockaddr_in client = { .sin_family = AF_INET, .sin_port = htons(1234) };
	int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1;

	inet_pton(AF_INET, VIP4, &vip.sin_addr);
	inet_pton(AF_INET, CLIENT4, &client.sin_addr);
	assert_true(fd >= 0);
	assert_int_equal(setsockopt(fd, IPPROTO_TCP, TCP_REPAIR, &one, sizeof(one)), 0);
	assert_int_equal(bind(fd, (struct sockaddr *)&vip, sizeof(vip)), 0);
	assert_int_equal(connect(fd, (struct sockaddr *)&client, sizeof(client)), 0);
	return fd;
}

static void known_connections_stay(void **state)
{
	struct frame inner, f;
	int fd;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_ACK);
	named(&f, &inner, 4, 4);
	sent_on(&f, &inner, 4);
	fd = connected_socket();
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	close(fd);
}

static void set_sequence(struct frame *f, uint32_t sequence)
{
	sequence = htonl(sequence);
	memcpy(f->bytes + f->l4 + 4, &sequence, sizeof(sequence));
	frame_finish(f);
}

/* Its client has given it up, and has connected to another backend from the same port. */
static void a_socket_keeps_only_what_fits_its_window(void **state)
{
	static const int32_t fitting[] = { 0, 60000, -1, -60000 };
	static const int32_t others[] = { 100000000, -100000000, INT32_MIN };
	const int fd = connected_socket();
	struct frame inner, f;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_ACK);
	for (size_t i = 0; i < sizeof(fitting) / sizeof(fitting[0]); i++) {
		set_sequence(&inner, fitting[i]);
		named(&f, &inner, 4, 4);
		host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	}
	set_sequence(&inner, -100000000); /* late, but it acknowledges this socket's data */
	named(&f, &inner, 4, 4);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	inner.bytes[inner.l4 + 8] ^= 0x40; /* another backend's */
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		set_sequence(&inner, others[i]);
		named(&f, &inner, 4, 4);
		sent_on(&f, &inner, 4);
	}
	close(fd);
}

/* Each SYN gets a full socket, as with Fast Open, which then drops all other packets. */
static void accept_only_fast_syns(int listener)
{
	struct sock_filter code[] = { BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 13),
				      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, HF_TCP_SYN, 0, 1),
				      BPF_STMT(BPF_RET | BPF_K, UINT16_MAX),
				      BPF_STMT(BPF_RET | BPF_K, 0) };
	const struct sock_fprog filter = { sizeof(code) / sizeof(*code), code };

	assert_int_equal(system("echo 1543 >/proc/sys/net/ipv4/tcp_fastopen"), 0); /* no cookies */
	assert_int_equal(
		setsockopt(listener, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)), 0);
}

enum handshake { COMPLETE, DEFERRED, FAST_OPEN };

/* Connects from the client's port 1234 to the VIP's port 80. Unless the handshake is complete, the
 * server's socket stays half-open. */
static int connect_to_vip(int *listener, enum handshake how)
{
	struct sockaddr_in vip = { .sin_family = AF_INET, .sin_port = htons(80) };
	struct sockaddr_in from = { .sin_family = AF_INET, .sin_port = htons(1234) };
	const int client = socket(AF_INET, SOCK_STREAM, 0), seconds = how == DEFERRED ? 100 : 0;

	*listener = socket(AF_INET, SOCK_STREAM, 0);
	assert_int_equal(system("ip addr add " CLIENT4 "/32 dev lo"), 0);
	inet_pton(AF_INET, VIP4, &vip.sin_addr);
	inet_pton(AF_INET, CLIENT4, &from.sin_addr);
	setsockopt(*listener, IPPROTO_TCP, TCP_DEFER_ACCEPT, &seconds, sizeof(seconds));
	assert_int_equal(bind(*listener, (struct sockaddr *)&vip, sizeof(vip)), 0);
	if (how == FAST_OPEN)
		accept_only_fast_syns(*listener);
	assert_int_equal(listen(*listener, 1), 0);
	assert_int_equal(bind(client, (struct sockaddr *)&from, sizeof(from)), 0);
	if (how == FAST_OPEN)
		assert_int_equal(
			sendto(client, "x", 1, MSG_FASTOPEN, (struct sockaddr *)&vip, sizeof(vip)),
			1);
	else
		assert_int_equal(connect(client, (struct sockaddr *)&vip, sizeof(vip)), 0);
	return client;
}

static uint32_t next_byte_of(int client, int queue)
{
	const int on = 1, off = TCP_REPAIR_OFF_NO_WP;
	uint32_t next;
	socklen_t length = sizeof(next);

	setsockopt(client, IPPROTO_TCP, TCP_REPAIR, &on, sizeof(on));
	setsockopt(client, IPPROTO_TCP, TCP_REPAIR_QUEUE, &queue, sizeof(queue));
	assert_int_equal(getsockopt(client, IPPROTO_TCP, TCP_QUEUE_SEQ, &next, &length), 0);
	setsockopt(client, IPPROTO_TCP, TCP_REPAIR, &off, sizeof(off));
	return next;
}

/* Leaves a socket in TIME_WAIT. Returns the sequence number of the client's FIN. */
static uint32_t close_at_server(void)
{
	int listener;
	const int client = connect_to_vip(&listener, COMPLETE);
	const uint32_t fin = next_byte_of(client, TCP_SEND_QUEUE);
	char byte;

	close(accept(listener, NULL, NULL));
	assert_int_equal(read(client, &byte, 1), 0);
	close(client);
	close(listener);
	return fin;
}

/* A repeated SYN has reached two backends, and the client has taken the other one's answer. */
static void check_half_open(enum handshake how)
{
	const int here = open("/proc/self/ns/net", O_RDONLY);
	struct frame inner, f;
	int listener, client;

	host_make_namespace();
	client = connect_to_vip(&listener, how);
	host_client_packet(&inner, 4, HF_TCP_ACK);
	for (uint32_t off_by = 0; off_by <= 1; off_by++) {
		const uint32_t ack = htonl(next_byte_of(client, TCP_RECV_QUEUE) + off_by);

		memcpy(inner.bytes + inner.l4 + 8, &ack, sizeof(ack));
		set_sequence(&inner, next_byte_of(client, TCP_SEND_QUEUE));
		named(&f, &inner, 4, 4);
		if (off_by)
			sent_on(&f, &inner, 4);
		else
			host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	}
	close(client);
	close(listener);
	assert_int_equal(setns(here, CLONE_NEWNET), 0);
	close(here);
}

static void a_half_open_socket_keeps_only_the_ack_of_its_own_answer(void **state)
{
	(void)state;
	check_half_open(DEFERRED);
	check_half_open(FAST_OPEN);
}

static void time_wait_keeps_only_its_own_fin(void **state)
{
	const int here = open("/proc/self/ns/net", O_RDONLY);
	struct frame inner, f;
	uint32_t fin;

	(void)state;
	host_make_namespace();
	fin = close_at_server();
	host_client_packet(&inner, 4, HF_TCP_ACK | HF_TCP_FIN);
	set_sequence(&inner, fin);
	named(&f, &inner, 4, 4);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	set_sequence(&inner, fin + 100);
	named(&f, &inner, 4, 4);
	sent_on(&f, &inner, 4);
	assert_int_equal(setns(here, CLONE_NEWNET), 0);
	close(here);
}

static void put_tuple(struct nlmsghdr *message, uint16_t direction, const char *from,
		      uint16_t from_port, const char *to, uint16_t to_port)
{
	struct nlattr *tuple = mnl_attr_nest_start(message, direction);
	struct nlattr *part = mnl_attr_nest_start(message, CTA_TUPLE_IP);

	mnl_attr_put_u32(message, CTA_IP_V4_SRC, inet_addr(from));
	mnl_attr_put_u32(message, CTA_IP_V4_DST, inet_addr(to));
	mnl_attr_nest_end(message, part);
	part = mnl_attr_nest_start(message, CTA_TUPLE_PROTO);
	mnl_attr_put_u8(message, CTA_PROTO_NUM, IPPROTO_TCP);
	mnl_attr_put_u16(message, CTA_PROTO_SRC_PORT, htons(from_port));
	mnl_attr_put_u16(message, CTA_PROTO_DST_PORT, htons(to_port));
	mnl_attr_nest_end(message, part);
	mnl_attr_nest_end(message, tuple);
}

/* Has connection tracking lead the client's connection to a container. */
static void track_translation(enum tcp_conntrack tcp_state)
{
	struct mnl_socket *netlink = mnl_socket_open(NETLINK_NETFILTER);
	uint32_t buffer[256] = { 0 };
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	struct nfgenmsg *head = mnl_nlmsg_put_extra_header(message, sizeof(*head));
	struct nlattr *info, *tcp;
	ssize_t length;

	message->nlmsg_type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_NEW;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_CREATE | NLM_F_ACK;
	head->nfgen_family = AF_INET;
	put_tuple(message, CTA_TUPLE_ORIG, CLIENT4, 1234, VIP4, 80);
	put_tuple(message, CTA_TUPLE_REPLY, "172.17.0.2", 80, CLIENT4, 1234);
	mnl_attr_put_u32(message, CTA_TIMEOUT, htonl(120));
	info = mnl_attr_nest_start(message, CTA_PROTOINFO);
	tcp = mnl_attr_nest_start(message, CTA_PROTOINFO_TCP);
	mnl_attr_put_u8(message, CTA_PROTOINFO_TCP_STATE, tcp_state);
	mnl_attr_nest_end(message, tcp);
	mnl_attr_nest_end(message, info);

	assert_non_null(netlink);
	assert_true(mnl_socket_sendto(netlink, message, message->nlmsg_len) > 0);
	length = mnl_socket_recvfrom(netlink, buffer, sizeof(buffer));
	assert_true(length > 0);
	assert_int_equal(mnl_cb_run(buffer, length, 0, 0, NULL, NULL), MNL_CB_STOP);
	mnl_socket_close(netlink);
}

/* The SYN has met an old socket behind the NAT, and the client resets that one. */
static void an_unanswered_translation_keeps_only_a_reset(void **state)
{
	struct frame reset, ack, f;
	int here;

	(void)state;
	if (!host_programs->rodata->has_conntrack)
		skip();
	here = open("/proc/self/ns/net", O_RDONLY);
	host_make_namespace();
	host_client_packet(&reset, 4, HF_TCP_RST);
	set_sequence(&reset, 100000000);
	host_client_packet(&ack, 4, HF_TCP_ACK);
	set_sequence(&ack, 100000000);

	track_translation(TCP_CONNTRACK_SYN_SENT);
	named(&f, &reset, 4, 4);
	host_unwraps(&f, &reset, HF_HOST_DECAPSULATED_GUE);
	named(&f, &ack, 4, 4);
	sent_on(&f, &ack, 4);

	track_translation(TCP_CONNTRACK_TIME_WAIT);
	named(&f, &reset, 4, 4);
	sent_on(&f, &reset, 4);
	assert_int_equal(setns(here, CLONE_NEWNET), 0);
	close(here);
}

/* "Too big", say, about a packet of the connection's, from a router on its way to the client. */
static void errors_go_where_their_connection_is(void **state)
{
	struct frame quoted, inner, f;
	int fd;

	(void)state;
	frame_flow(&quoted, IPPROTO_TCP, VIP4, 80, CLIENT4, 1234, HF_TCP_ACK, 0);
	frame_ethernet(&inner);
	frame_ipv4(&inner, "198.18.0.1", VIP4);
	frame_icmp(&inner, 3, 4, 1400);
	frame_append(&inner, quoted.bytes + quoted.l3, 28); /* no more than the ports */
	frame_finish(&inner);
	named(&f, &inner, 4, 4);
	sent_on(&f, &inner, 4);
	fd = connected_socket();
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	close(fd);
	inner.bytes[inner.l4] = 8; /* a ping */
	frame_finish(&inner);
	named(&f, &inner, 4, 4);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
}

/* Whoever forges a node's address could have this host send to anyone. */
static void who_is_named_must_be_a_host(void **state)
{
	static const char *const others[] = { "127.0.0.1", "224.0.0.1", "255.255.255.255",
					      "169.254.1.1", "0.0.0.0" };
	struct frame inner, f;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_ACK);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		named(&f, &inner, 4, 4);
		inet_pton(AF_INET, others[i], f.bytes + f.l3 + 20 + 12 + 8);
		host_refuses(&f, HF_HOST_DROP_BACKEND);
	}
}

/* The service lives in another network namespace, which comes, and goes. */
static void connections_elsewhere_stay(void **state)
{
	char elsewhere[] = "/tmp/hf-netns-XXXXXX";
	struct hf_namespace ns = { .name = elsewhere };
	const int map = bpf_map__fd(host_programs->maps.namespaces);
	int here = open("/proc/self/ns/net", O_RDONLY), name = mkstemp(elsewhere), fd;
	struct frame inner, f;

	(void)state;
	assert_true(here >= 0 && name >= 0);
	close(name);
	host_client_packet(&inner, 4, HF_TCP_ACK);
	named(&f, &inner, 4, 4);
	host_make_namespace();
	fd = connected_socket();
	assert_int_equal(mount("/proc/self/ns/net", elsewhere, NULL, MS_BIND, NULL), 0);
	assert_int_equal(setns(here, CLONE_NEWNET), 0);
	sent_on(&f, &inner, 4);
	hf_namespace_refresh(&ns, 3, map);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	hf_namespace_refresh(&ns, 3, map);
	host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
	umount(elsewhere);
	unlink(elsewhere);
	hf_namespace_refresh(&ns, 3, map);
	sent_on(&f, &inner, 4);
	close(fd);
	close(here);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(unknown_connections_go_to_the_backend_that_is_named),
		cmocka_unit_test(questions_go_on_with_the_packet),
		cmocka_unit_test(errors_go_where_their_connection_is),
		cmocka_unit_test(who_is_named_must_be_a_host),
		cmocka_unit_test(other_options_are_ignored),
		cmocka_unit_test(sources_that_are_not_allowed),
		cmocka_unit_test(known_connections_stay),
		cmocka_unit_test(a_socket_keeps_only_what_fits_its_window),
		cmocka_unit_test(a_half_open_socket_keeps_only_the_ack_of_its_own_answer),
		cmocka_unit_test(time_wait_keeps_only_its_own_fin),
		cmocka_unit_test(an_unanswered_translation_keeps_only_a_reset),
		cmocka_unit_test(connections_elsewhere_stay),
	};

	return cmocka_run_group_tests_name("last_chance", tests, host_begin, host_end);
}
