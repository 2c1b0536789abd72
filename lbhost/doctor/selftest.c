// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/doctor/selftest.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <linux/if_packet.h>
#include <linux/if_vlan.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lbhost/bpf/types.h"
#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/base/time.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/packet/tunnel.h"

/* How long to wait for a SYN-ACK. It can't leave until the gateway's MAC address is resolved, which
 * may take a second ARP request. */
#define REPLY_TIMEOUT_MS 1500
#define POLL_US		 10000

/* Test connections use source ports from PORT_FIRST on. Real clients don't use ports this low, so
 * none is mistaken for a test. */
#define PORT_FIRST 2
#define PORTS	   250

#define FRAME_WORDS 40

struct sender {
	const struct hf_selftest_path *path;
	int program, test_map, socket;
	uint8_t ethernet[HF_L2_LENGTH_MAX];
	uint32_t l2_length, sequence;
	uint16_t port; /* source port of the test connection */
};

/* Writes the Ethernet header for the device, with its tag if it is a VLAN. */
static int write_ethernet(struct sender *s)
{
	struct vlan_ioctl_args vlan = { .cmd = GET_VLAN_VID_CMD };
	uint16_t words[3], *word = words;
	struct ifreq request = { 0 };

	snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", s->path->device);
	snprintf(vlan.device1, sizeof(vlan.device1), "%s", s->path->device);
	if (ioctl(s->socket, SIOCGIFHWADDR, &request) < 0)
		return -errno;
	if (strcmp(s->path->device, s->path->interface) != 0 &&
	    ioctl(s->socket, SIOCGIFVLAN, &vlan) == 0) {
		*word++ = htons(ETH_P_8021Q);
		*word++ = htons(vlan.u.VID);
	}
	*word++ = htons(s->path->node.family == 4 ? ETH_P_IP : ETH_P_IPV6);
	memcpy(s->ethernet, request.ifr_hwaddr.sa_data, ETH_ALEN);
	s->ethernet[ETH_ALEN] = 2; /* the source MAC becomes 02:00:00:00:00:00, which no host has */
	s->l2_length = 2 * ETH_ALEN + (word - words) * sizeof(*word);
	memcpy(s->ethernet + 2 * ETH_ALEN, words, s->l2_length - 2 * ETH_ALEN);
	return 0;
}

/* Writes an IP header in front of `payload`, which ends at `end`, and returns it. */
static void *prepend_ip(void *payload, const void *end, const struct hf_address *from,
			const struct hf_address *to, uint8_t protocol)
{
	void *ip = payload - (to->family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr));
	struct hf_outer_header header = { .protocol = protocol };

	memcpy(header.source, from->word, sizeof(header.source));
	memcpy(header.destination, to->word, sizeof(header.destination));
	if (to->family == 4)
		hf_write_ipv4(ip, &header, end - ip);
	else
		hf_write_ipv6(ip, &header, end - payload);
	return ip;
}

static void write_segment(const struct sender *s, const struct hf_selftest *t, uint8_t flags,
			  uint32_t tcp[5])
{
	uint64_t sum = htons(IPPROTO_TCP + sizeof(struct tcphdr));

	tcp[0] = htonl((uint32_t)s->port << 16 | t->port);
	tcp[1] = htonl(s->sequence + (flags != HF_TCP_SYN));
	tcp[2] = 0;
	tcp[3] = htonl(5U << 28 | (uint32_t)flags << 16 | UINT16_MAX);
	for (int i = 0; i < 4; i++)
		sum += (uint64_t)tcp[i] + s->path->client.word[i] + t->vip.word[i];
	tcp[4] = 0;
	memcpy(&tcp[4], &(uint16_t){ hf_checksum_fold(sum) }, sizeof(uint16_t));
}

/* Makes the frame arrive as if from the wire. If lbhost uses XDP, its program is first run on the
 * frame by a test run. The frame is then sent with a mark, by which lbhost's egress program
 * redirects it to the interface's ingress. */
static int inject_frame(const struct sender *s, const void *frame, uint32_t length)
{
	const struct sockaddr_ll to = { .sll_family = AF_PACKET,
					.sll_ifindex = (int)if_nametoindex(s->path->interface) };
	uint8_t decapsulated[FRAME_WORDS * 4];
	LIBBPF_OPTS(bpf_test_run_opts, run, .data_in = frame, .data_size_in = length,
		    .data_out = decapsulated, .data_size_out = sizeof(decapsulated));

	if (!s->path->is_in_tc) {
		const int err = bpf_prog_test_run_opts(s->program, &run);

		if (err || run.retval != XDP_PASS)
			return err; /* if XDP has dropped the frame, the test gets no reply */
		frame = decapsulated;
		length = run.data_size_out;
	}
	return sendto(s->socket, frame, length, 0, (const struct sockaddr *)&to, sizeof(to)) < 0
		       ? -errno
		       : 0;
}

static int send_segment(const struct sender *s, const struct hf_selftest *t, uint8_t flags)
{
	uint32_t buffer[FRAME_WORDS], *end = buffer + FRAME_WORDS;
	void *start = end - 5;

	write_segment(s, t, flags, start);
	start = prepend_ip(start, end, &s->path->client, &t->vip, IPPROTO_TCP);
	start = prepend_ip(start, end, &s->path->node, &s->path->own,
			   t->vip.family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6);
	start = memcpy(start - s->l2_length, s->ethernet, s->l2_length);
	return inject_frame(s, start, (void *)end - start);
}

static int prepare_sender(struct sender *s)
{
	if (s->socket < 0 || setsockopt(s->socket, SOL_SOCKET, SO_MARK,
					&(uint32_t){ HF_HOST_SELFTEST_MARK }, sizeof(uint32_t)) < 0)
		return -errno;
	return s->program < 0 ? s->program : s->test_map < 0 ? s->test_map : write_ethernet(s);
}

static struct hf_host_client_key key_of_test(const struct sender *s, const struct hf_selftest *t,
					     uint32_t number)
{
	return (struct hf_host_client_key){ hf_key_of_address(&s->path->client),
					    htons(PORT_FIRST + (s->sequence + number) % PORTS),
					    htons(t->port) };
}

static int start_test(struct sender *s, const struct hf_selftest *t, uint32_t number)
{
	const struct hf_host_client_key key = key_of_test(s, t, number);
	const int err = bpf_map_update_elem(s->test_map, &key, &(uint32_t){ 0 }, BPF_ANY);

	s->port = ntohs(key.client_port);
	return err ? err : send_segment(s, t, HF_TCP_SYN);
}

static void finish_test(struct sender *s, const struct hf_selftest *t, uint32_t number)
{
	const struct hf_host_client_key key = key_of_test(s, t, number);

	s->port = ntohs(key.client_port);
	if (t->result != HF_SELFTEST_REFUSED)
		send_segment(s, t, HF_TCP_RST);
	bpf_map_delete_elem(s->test_map, &key);
}

/* Sets each test's result from the reply that BPF has recorded for it. Returns whether all tests
 * have had a reply. */
static bool read_results(const struct sender *s, struct hf_selftest *tests, uint32_t count)
{
	bool has_all = true;

	for (uint32_t i = 0; i < count; i++) {
		const struct hf_host_client_key key = key_of_test(s, &tests[i], i);
		uint32_t flags = 0;

		bpf_map_lookup_elem(s->test_map, &key, &flags);
		tests[i].result = flags & HF_TCP_SYN ? HF_SELFTEST_ACCEPTED
				  : flags	     ? HF_SELFTEST_REFUSED
						     : HF_SELFTEST_NO_REPLY;
		has_all &= flags != 0;
	}
	return has_all;
}

int hf_selftests_run(const struct hf_selftest_path *path, struct hf_selftest *tests, uint32_t count)
{
	const uint32_t sequence = randombytes_random();
	HF_AUTO_CLOSE int program = hf_bpffs_open(path->instance, HF_PROGRAM_BPFFS_PIN);
	HF_AUTO_CLOSE int map = hf_bpffs_open_map(path->instance, "trials", sizeof(uint32_t));
	HF_AUTO_CLOSE int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
	struct sender s = { path, program, map, fd, .sequence = sequence };
	int err = prepare_sender(&s);
	uint32_t started = 0;
	struct hf_ms deadline;

	for (; started < count && !err; started++)
		err = start_test(&s, &tests[started], started);
	deadline = HF_MS(hf_now().ms + REPLY_TIMEOUT_MS);
	while (!err && !read_results(&s, tests, count) && hf_now().ms < deadline.ms)
		usleep(POLL_US);
	for (uint32_t i = 0; i < started; i++)
		finish_test(&s, &tests[i], i);
	return err;
}
