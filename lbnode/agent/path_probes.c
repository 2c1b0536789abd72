// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/path_probes.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/agent/flows.h"
#include "lbnode/agent/parts.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pools_homes.h"
#include "lbnode/plan/backends.h"
#include "lbnode/routes/listener.h"
#include "lbnode/routes/path_echo.h"
#include "lbnode/routes/path_search.h"
#include "lib/keys.h"
#include "lib/packet/digest.h"

#define TURN_MS 100
#define TURNS	10 /* each backend is looked at once a second */
/* The time between two looks at a path, in ms. It grows if there would be more than LOOKS a
 * second. */
#define LOOK_MS	    8000
#define LOOKS	    500
#define HEARD_MS    (LOOK_MS + 5000)
#define PACKET_MAX  9216
#define MESSAGES    64 /* the most that are read at once */
#define MESSAGE_MAX 2048
#define HEADER4	    20
#define HEADER6	    40
/* ICMP_FILTER, ICMP_ECHOREPLY and ICMP_DEST_UNREACH of <linux/icmp.h>, which does not go together
 * with <net/if.h>. */
#define RAW_FILTER  1
#define ECHO_REPLY  0
#define UNREACHABLE 3

struct hf_path_probes {
	struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_sharing *sharing;
	const struct hf_key_ring *keys;
	struct hf_listener listener; /* of routers' reports */
	int ipv4, ipv6;		     /* sockets; negative: there is none */
	uv_poll_t poll4, poll6;
	uv_timer_t timer;
	uint8_t key[HF_PATH_ECHO_KEY];
	uint32_t turn;
	uint32_t count; /* backends that were looked at, since the first turn */
	uint32_t rest_ms;
	struct hf_path_search search[HF_MAX_BACKENDS];
	uint16_t full[HF_MAX_BACKENDS]; /* the MTU before a limit was found */
	struct hf_ms heard[HF_MAX_BACKENDS];
};

static int open_pinger(int family, int protocol)
{
	const int probe = IP_PMTUDISC_PROBE; /* the kernel neither cuts nor refuses them */
	int fd = socket(family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
	const uint32_t all_but_ours = ~(1U << ECHO_REPLY | 1U << UNREACHABLE);
	struct icmp6_filter ours6;

	if (fd < 0)
		return -errno;
	if (family == AF_INET) {
		setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, &probe, sizeof(probe));
		setsockopt(fd, SOL_RAW, RAW_FILTER, &all_but_ours, sizeof(all_but_ours));
		return fd;
	}
	ICMP6_FILTER_SETBLOCKALL(&ours6);
	ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &ours6);
	ICMP6_FILTER_SETPASS(ICMP6_PACKET_TOO_BIG, &ours6);
	setsockopt(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, &probe, sizeof(probe));
	setsockopt(fd, IPPROTO_ICMPV6, ICMP6_FILTER, &ours6, sizeof(ours6));
	return fd;
}

int hf_path_probes_open(struct hf_parts *p)
{
	struct hf_path_probes *all = p->path_probes = calloc(1, sizeof(*all));

	if (!all)
		return -ENOMEM;
	all->backends = p->backends;
	all->sharing = &p->flows->sharing;
	all->keys = p->keys;
	hf_listener_open(&all->listener);
	all->ipv4 = open_pinger(AF_INET, IPPROTO_ICMP);
	all->ipv6 = open_pinger(AF_INET6, IPPROTO_ICMPV6);
	randombytes_buf(all->key, sizeof(all->key));
	all->rest_ms = LOOK_MS;
	return 0;
}

void hf_path_probes_close(struct hf_parts *p)
{
	struct hf_path_probes *all = p->path_probes;

	if (!all)
		return;
	hf_listener_close(&all->listener);
	if (all->ipv4 >= 0)
		close(all->ipv4);
	if (all->ipv6 >= 0)
		close(all->ipv6);
	free(all);
	p->path_probes = NULL;
}

static void send_ping(const struct hf_path_probes *all, uint16_t id, const struct hf_address *to,
		      uint16_t size)
{
	static uint8_t packet[PACKET_MAX];
	struct sockaddr_in v4 = { .sin_family = AF_INET };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };
	bool is_v4 = to->family == 4;

	memcpy(&v4.sin_addr, to->word, sizeof(v4.sin_addr));
	memcpy(&v6.sin6_addr, to->word, sizeof(v6.sin6_addr));
	hf_path_echo_write(to->family, all->key, id, size, packet);
	/* A ping that can't be sent counts as lost. */
	sendto(is_v4 ? all->ipv4 : all->ipv6, packet, size - (is_v4 ? HEADER4 : HEADER6), 0,
	       is_v4 ? (struct sockaddr *)&v4 : (struct sockaddr *)&v6,
	       is_v4 ? sizeof(v4) : sizeof(v6));
}

static void probe_backend(struct hf_path_probes *all, uint16_t id)
{
	const struct hf_backend_record *record = hf_backends_record(all->backends, id);
	uint16_t size;

	if (record->state != HF_BACKEND_SERVING && record->state != HF_BACKEND_DRAINING)
		return;
	if (!hf_forwarding_learnt(all->forwarding, id))
		all->full[id] = hf_forwarding_mtu(all->forwarding, id);
	if (all->full[id] > PACKET_MAX)
		all->full[id] = PACKET_MAX;
	all->count++;
	hf_path_search_after(&all->search[id], all->rest_ms, hf_now());
	if (record->idle)
		hf_path_search_hurry(&all->search[id], hf_now());
	size = hf_path_search_turn(&all->search[id], all->full[id], hf_now());
	if (size)
		send_ping(all, id, &record->address, size);
}

static void on_probe_turn(uv_timer_t *timer)
{
	struct hf_path_probes *all = timer->data;
	uint32_t end = hf_backends_end(all->backends);

	for (uint32_t id = 1 + all->turn; id < end; id += TURNS)
		probe_backend(all, id);
	all->turn = (all->turn + 1) % TURNS;
	if (all->turn)
		return;
	all->rest_ms = all->count * 1000 / LOOKS;
	if (all->rest_ms < LOOK_MS)
		all->rest_ms = LOOK_MS;
	all->count = 0;
}

static void take_reply(struct hf_path_probes *all, const struct hf_path_echo *echo)
{
	struct hf_path_search *search = &all->search[echo->backend];
	struct hf_forwarding *forwarding = all->forwarding;
	uint16_t limit;

	all->heard[echo->backend] = hf_now();
	if (!hf_path_search_answered(search, echo->size, hf_now(), &limit))
		return;
	/* What the last search found is better than what this one begins with. */
	if (!search->size || !hf_forwarding_learnt(forwarding, echo->backend))
		hf_forwarding_measured(forwarding, echo->backend, limit, false, hf_now());
}

/* Takes a router's report that one of the pings was too big. */
static void take_report(struct hf_path_probes *all, const struct hf_path_echo *echo)
{
	if (hf_path_search_told(&all->search[echo->backend], echo->size, echo->mtu, hf_now()))
		hf_forwarding_measured(all->forwarding, echo->backend, echo->mtu, true, hf_now());
}

static void on_answer(uv_poll_t *poll, int status, int events)
{
	struct hf_path_probes *all = poll->data;
	bool is_v4 = poll == &all->poll4;
	uint32_t message[MESSAGE_MAX / sizeof(uint32_t)];
	ssize_t length;

	(void)events;
	for (int i = 0; i < MESSAGES; i++) {
		struct hf_path_echo echo;
		enum hf_path_echo_says says;

		length = recv(is_v4 ? all->ipv4 : all->ipv6, message, sizeof(message), 0);
		if (length < 0)
			break;
		says = hf_path_echo_read(is_v4 ? 4 : 6, all->key, message, length, &echo);
		if (says == HF_PATH_ECHO_TOO_BIG)
			take_report(all, &echo);
		else if (says == HF_PATH_ECHO_ANSWERED)
			take_reply(all, &echo);
	}
	if (status < 0)
		uv_poll_start(poll, UV_READABLE, on_answer);
}

static void listen_for_answers(struct hf_path_probes *all, uv_loop_t *loop, uv_poll_t *poll, int fd)
{
	if (fd < 0)
		return;
	uv_poll_init(loop, poll, fd);
	poll->data = all;
	uv_poll_start(poll, UV_READABLE, on_answer);
}

/* The flow's backend, as far as this node knows; HF_NO_BACKEND: it does not know. */
static uint16_t find_backend_of(const struct hf_path_probes *all, const struct hf_path_flow *flow)
{
	struct hf_packet packet = {
		.family = flow->family,
		.protocol = flow->protocol,
		.source_port = flow->source_port,
		.destination_port = flow->destination_port,
	};
	struct hf_key key;
	uint64_t pin;

	memcpy(packet.source, flow->source, sizeof(packet.source));
	memcpy(packet.destination, flow->destination, sizeof(packet.destination));
	hf_key_derive(&all->keys->flow, HF_KEY_FLOW, &key, sizeof(key));
	pin = hf_sharing_pin_of(all->sharing, hf_digest(&packet, key));
	return pin ? hf_pin_backend(pin) : hf_pools_home_of(all->forwarding->pools, &packet);
}

static void doubt_path(void *context, const struct hf_path_news *news)
{
	struct hf_path_probes *all = context;
	uint16_t backend = find_backend_of(all, &news->flow);

	if (hf_forwarding_is_doubted(all->forwarding, news, backend))
		hf_path_search_hurry(&all->search[backend], hf_now());
}

int hf_path_probes_start(struct hf_parts *p)
{
	struct hf_path_probes *all = p->path_probes;

	all->forwarding = p->forwarding;
	hf_listener_start(&all->listener, p->loop, doubt_path, all);
	listen_for_answers(all, p->loop, &all->poll4, all->ipv4);
	listen_for_answers(all, p->loop, &all->poll6, all->ipv6);
	uv_timer_init(p->loop, &all->timer);
	all->timer.data = all;
	return uv_timer_start(&all->timer, on_probe_turn, TURN_MS, TURN_MS);
}

void hf_path_probes_stop(struct hf_parts *p)
{
	struct hf_path_probes *all = p->path_probes;

	hf_listener_stop(&all->listener);
	if (all->ipv4 >= 0)
		uv_close((uv_handle_t *)&all->poll4, NULL);
	if (all->ipv6 >= 0)
		uv_close((uv_handle_t *)&all->poll6, NULL);
	uv_close((uv_handle_t *)&all->timer, NULL);
}

bool hf_path_probes_heard(const struct hf_path_probes *all, uint16_t backend)
{
	int64_t heard = all->heard[backend].ms;

	return heard && hf_now().ms - heard < HEARD_MS;
}
