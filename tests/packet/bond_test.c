// SPDX-License-Identifier: BSD-2-Clause
/* A node behind a bond: packets that come by a member leave by the bond, without a redirect if it
 * is the same member. Skipped where the kernel has no bonds. */
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <linux/if_link.h>
#include <net/if.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/network/kernel/netlink.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"
#include "pass.skel.h"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28]}\n"
	"services: [{address: 203.0.113.1, port: 80, protocol: tcp, pool: p}]\n"
	"pools: [{name: p, backends: [{name: a, address: 192.0.2.1}]}]\n";

/* switch1 - member1 \
 *                    bond
 * switch2 - member2 / */
static const char network[] =
	"ip link add bond type bond mode active-backup && "
	"for i in 1 2; do ip link add switch$i type veth peer name member$i && "
	"ip link set member$i master bond && ip link set switch$i up; done && "
	"ip link set bond up";

static struct harness h;
static struct pass_bpf *pass;

static int attach(const char *interface, const struct bpf_program *program)
{
	return bpf_xdp_attach((int)if_nametoindex(interface), bpf_program__fd(program),
			      XDP_FLAGS_DRV_MODE, NULL);
}

/* As the agent does. */
static void learn_members(uint32_t bond)
{
	struct hf_network *links = calloc(1, sizeof(struct hf_network));
	struct hf_netlink *netlink;
	uint32_t member[4];

	assert_int_equal(hf_netlink_open(&netlink), 0);
	assert_int_equal(hf_netlink_dump(netlink, links), 0);
	assert_int_equal(hf_network_bond_ports(links, bond, member, 4), 2);
	for (int i = 0; i < 2; i++)
		assert_int_equal(bpf_map_update_elem(bpf_map__fd(h.bpf->maps.bond_members),
						     &member[i], &bond, 0),
				 0);
	hf_netlink_close(netlink);
	hf_network_clear(links);
	free(links);
}

static void lead_to(uint32_t bond)
{
	const uint32_t id = HARNESS_NEXTHOP_BACK;
	struct hf_nexthop n;

	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(h.bpf->maps.nexthops), &id, &n), 0);
	n.ifindex = bond;
	n.is_bond = true;
	assert_int_equal(bpf_map_update_elem(bpf_map__fd(h.bpf->maps.nexthops), &id, &n, 0), 0);
}

static int open_switch(const char *interface)
{
	const struct sockaddr_ll at = { .sll_family = AF_PACKET,
					.sll_protocol = htons(ETH_P_IP),
					.sll_ifindex = (int)if_nametoindex(interface) };
	int fd = socket(AF_PACKET, SOCK_RAW, 0);

	assert_int_equal(bind(fd, (const struct sockaddr *)&at, sizeof(at)), 0);
	return fd;
}

static void packets_leave_by_the_bond_they_came_by(void **state)
{
	uint32_t bond;
	struct frame f;
	uint8_t got[2048];
	int fd;

	(void)state;
	if (system(network) != 0)
		skip();
	bond = if_nametoindex("bond");
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	pass = pass_bpf__open_and_load();
	assert_non_null(pass);
	learn_members(bond);
	lead_to(bond);
	assert_int_equal(attach("bond", h.bpf->progs.holdfast), 0);
	assert_int_equal(attach("switch1", pass->progs.pass), 0);
	fd = open_switch("switch1");
	frame_flow(&f, IPPROTO_TCP, "192.0.2.99", 1234, "203.0.113.1", 80, HF_TCP_SYN, 100);
	assert_int_equal(write(fd, f.bytes, f.length), f.length);
	assert_int_equal(poll(&(struct pollfd){ fd, POLLIN, 0 }, 1, 5000), 1);
	assert_int_equal(read(fd, got, sizeof(got)), f.length + 20);
	assert_int_equal(harness_counter(&h, HF_COUNT_FORWARDED), 1);
	close(fd);
	pass_bpf__destroy(pass);
	harness_close(&h);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(packets_leave_by_the_bond_they_came_by),
	};

	if (unshare(CLONE_NEWNET) < 0)
		return 1;
	return cmocka_run_group_tests_name("bond", tests, NULL, NULL);
}
