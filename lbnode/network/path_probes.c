// SPDX-License-Identifier: BSD-2-Clause
/*
 * Path MTU discovery for the tunnels to backends. Each backend has a search (core/pmtu_search.h): a
 * state machine that sends pings of decreasing sizes until one is answered. on_tick() sends those
 * pings. The results go to hf_forwarding_set_path_mtu(), where 0 means that the path carries the
 * route's full MTU.
 *
 * Routers send ICMP "too big" errors of two kinds. One about a ping is trusted, since it quotes a
 * secret. One about a tunnel packet only starts a search, since anybody could forge it.
 */
#include "lbnode/network/path_probes.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/core/path_echo.h"
#include "lbnode/network/core/pmtu_search.h"
#include "lbnode/network/kernel/icmp_listener.h"
#include "lbnode/plan/core/backends.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"

#define TICK_MS		100
#define TICKS_PER_ROUND 10 /* at least; a round visits each backend once */
#define ROUND_MS	(TICK_MS * TICKS_PER_ROUND)
#define PINGS_PER_TICK	64 /* so that neither they nor their replies overflow a queue */
/* The time between two searches of a path is at least MIN_INTERVAL_MS. With many backends it is
 * longer, so that at most SEARCHES_PER_S searches start each second. */
#define MIN_INTERVAL_MS	  8000
#define SEARCHES_PER_S	  500
#define ROUNDS_PER_SEARCH 5 /* of a backend that answers no ping */
#define PACKET_MAX	  9216
#define IPV4_HEADER	  20
#define IPV6_HEADER	  40
/* Rate limit for ICMP errors about tunnel packets, since each costs a scan of all backends. The
 * rest are dropped. */
#define ERROR_WINDOW_MS	  50
#define ERRORS_PER_WINDOW 64

struct hf_path_probes {
	struct hf_path_probes_deps deps;
	/* One listener receives ICMP errors about tunnel packets. The other sends the pings, and
	 * receives their replies and errors. */
	struct hf_icmp_listener tunnel_error_listener, ping_listener;
	struct hf_ms window_start; /* start of the current rate limit window */
	uint32_t window_errors;	   /* errors received in that window */
	uv_timer_t timer;
	/* Random key for the secrets in the pings. */
	uint8_t key[HF_PATH_ECHO_KEY_SIZE];
	uint32_t next_id; /* of the backend that is visited next */
	uint32_t tick_in_round;
	uint32_t round_ms; /* how long the last round took */
	/* When this node last dropped a ping or a reply itself, and its sockets' count of drops. */
	struct hf_ms last_own_loss;
	uint32_t socket_drops;
	uint32_t visited_count; /* backends visited in this round */
	/* The current time between two searches of a path. */
	uint32_t interval_ms;
	struct hf_pmtu_search search[HF_MAX_BACKENDS];
	/* The MTU of each backend's route, without a measured limit. */
	uint16_t full_mtu[HF_MAX_BACKENDS];
	struct hf_ms last_reply[HF_MAX_BACKENDS];
};

struct hf_path_probes *hf_path_probes_new(void)
{
	struct hf_path_probes *probes = calloc(1, sizeof(*probes));

	if (!probes)
		return NULL;
	/* The second argument says whether the listener also receives echo replies. */
	if (!hf_icmp_listener_open(&probes->tunnel_error_listener, false))
		hf_warning("can't open raw ICMP sockets: %s; without them routers can't ask for "
			   "smaller tunnel packets, so set the MTU of the routes, or grant "
			   "CAP_NET_RAW",
			   strerror(errno));
	hf_icmp_listener_open(&probes->ping_listener, true);
	randombytes_buf(probes->key, sizeof(probes->key));
	probes->interval_ms = MIN_INTERVAL_MS;
	probes->round_ms = ROUND_MS;
	return probes;
}

void hf_path_probes_delete(struct hf_path_probes *probes)
{
	if (!probes)
		return;
	hf_icmp_listener_close(&probes->tunnel_error_listener);
	hf_icmp_listener_close(&probes->ping_listener);
	free(probes);
}

/* Sends a ping to the backend with this id. `size` includes the IP header. */
static void send_ping(struct hf_path_probes *probes, uint16_t id, const struct hf_address *to,
		      uint16_t size)
{
	static uint8_t packet[PACKET_MAX];
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, to, 0);

	hf_path_echo_write(to->family, probes->key, id, size, packet);
	if (sendto(probes->ping_listener.sockets[to->family == 6].fd, packet,
		   size - (to->family == 4 ? IPV4_HEADER : IPV6_HEADER), 0,
		   (struct sockaddr *)&address, length) < 0 &&
	    (errno == EAGAIN || errno == ENOBUFS || errno == ENOMEM))
		hf_pmtu_search_discount_ping(&probes->search[id], hf_now());
}

/* Advances the backend's search, and sends the ping that is due. Returns whether there was one. */
static bool probe_backend(struct hf_path_probes *probes, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_info *backend_info = hf_backends_get(probes->deps.backends, id);
	uint16_t size;

	if (!hf_backend_exists(backend_info))
		return false;
	/* hf_forwarding_mtu() includes a measured limit, so read it only while there is none. */
	if (!hf_forwarding_path_mtu(probes->deps.forwarding, id))
		probes->full_mtu[id] =
			MIN(hf_forwarding_mtu(probes->deps.forwarding, id), PACKET_MAX);
	probes->visited_count++;
	hf_pmtu_search_start_if_idle(&probes->search[id], probes->interval_ms, now);
	/* Ping a backend that is down continuously, which shows whether its machine is alive. */
	if (backend_info->is_down)
		hf_pmtu_search_start_if_idle(&probes->search[id], HF_PMTU_FAST_INTERVAL_MS, now);
	hf_pmtu_search_discount_ping(&probes->search[id], probes->last_own_loss);
	size = hf_pmtu_search_tick(&probes->search[id], probes->full_mtu[id], now);
	if (size)
		send_ping(probes, id, &backend_info->address, size);
	return size;
}

static void finish_round(struct hf_path_probes *probes)
{
	probes->interval_ms = MAX(probes->visited_count * 1000 / SEARCHES_PER_S, MIN_INTERVAL_MS);
	probes->round_ms = probes->tick_in_round * TICK_MS;
	probes->visited_count = probes->tick_in_round = probes->next_id = 0;
}

/* Visits the next part of the backends. */
static void on_tick(uv_timer_t *timer)
{
	struct hf_path_probes *probes = timer->data;
	const struct hf_ms now = hf_now();
	const uint32_t all = probes->deps.backends->id_end;
	const uint32_t tick = ++probes->tick_in_round;
	const uint32_t end = MIN(all * tick / TICKS_PER_ROUND, all);
	const uint32_t drops = hf_icmp_listener_count_drops(&probes->ping_listener);

	if (drops != probes->socket_drops)
		probes->last_own_loss = now;
	probes->socket_drops = drops;
	for (uint32_t pings = 0; probes->next_id < end && pings < PINGS_PER_TICK; probes->next_id++)
		pings += probes->next_id != HF_NO_BACKEND &&
			 probe_backend(probes, probes->next_id, now);
	if (probes->next_id >= all && probes->tick_in_round >= TICKS_PER_ROUND)
		finish_round(probes);
}

static void handle_ping_reply(struct hf_path_probes *probes, const struct hf_path_echo *echo)
{
	struct hf_pmtu_search *search = &probes->search[echo->backend];
	struct hf_forwarding *forwarding = probes->deps.forwarding;
	uint16_t limit;

	probes->last_reply[echo->backend] = hf_now();
	if (!hf_pmtu_search_on_reply(search, echo->size, hf_now(), &limit))
		return;
	/* While the search continues (`size` is not 0), `limit` is only a low first estimate. Use
	 * it only if no earlier search has left a result. `false`: the limit is not from a router's
	 * error. */
	if (!search->size || !hf_forwarding_path_mtu(forwarding, echo->backend))
		hf_forwarding_set_path_mtu(forwarding, echo->backend, limit, false, hf_now());
}

/* Handles a reply to a ping, or a router's "too big" error about one. The MTU in such an error is
 * applied at once, marked as coming from ICMP (the `true`). */
static void on_ping_message(void *context, const struct hf_address *receiver, const void *message,
			    size_t length)
{
	struct hf_path_probes *probes = context;
	struct hf_path_echo echo;
	enum hf_path_echo_kind kind =
		hf_path_echo_parse(receiver->family, probes->key, message, length, &echo);

	if (kind == HF_PATH_ECHO_ANSWERED)
		handle_ping_reply(probes, &echo);
	else if (kind == HF_PATH_ECHO_TOO_BIG &&
		 hf_pmtu_search_on_too_big(&probes->search[echo.backend], echo.size, echo.mtu,
					   hf_now()))
		hf_forwarding_set_path_mtu(probes->deps.forwarding, echo.backend, echo.mtu, true,
					   hf_now());
}

/* Returns the backend to which the flow's packets go, or HF_NO_BACKEND if it is unknown. That is
 * the backend in the flow's pin (flow table entry). Without a pin, it is the home of the flow's
 * Maglev bucket: the backend that has the bucket's unpinned flows. */
static uint16_t find_backend_of_flow(const struct hf_path_probes_deps *deps,
				     const struct hf_packet *flow)
{
	const struct hf_pools *pools = hf_forwarding_pools(deps->forwarding);
	const uint64_t pin = hf_sharing_lookup_pin(deps->sharing, hf_pools_flow_hash(pools, flow));

	return pin ? hf_pin_backend(pin) : hf_pools_home_of(pools, flow);
}

/* Handles a router's error that a tunnel packet was too big, by measuring that path soon. */
static void on_tunnel_too_big(void *context, const struct hf_address *receiver, const void *message,
			      size_t length)
{
	struct hf_path_probes *probes = context;
	const struct hf_ms now = hf_now();
	struct hf_path_mtu_report report;
	uint16_t backend;

	if (!hf_path_mtu_parse_report(receiver->family, message, length, receiver, &report))
		return;
	if (now.ms - probes->window_start.ms >= ERROR_WINDOW_MS) {
		probes->window_start = now;
		probes->window_errors = 0;
	}
	if (probes->window_errors++ >= ERRORS_PER_WINDOW)
		return;
	backend = find_backend_of_flow(&probes->deps, &report.flow);
	if (hf_forwarding_should_probe_mtu(probes->deps.forwarding, &report, backend))
		hf_pmtu_search_start_if_idle(&probes->search[backend], HF_PMTU_FAST_INTERVAL_MS,
					     now);
}

int hf_path_probes_start(struct hf_path_probes *probes, const struct hf_path_probes_deps *deps)
{
	probes->deps = *deps;
	hf_icmp_listener_start(&probes->tunnel_error_listener, deps->loop, on_tunnel_too_big,
			       probes);
	hf_icmp_listener_start(&probes->ping_listener, deps->loop, on_ping_message, probes);
	uv_timer_init(deps->loop, &probes->timer);
	probes->timer.data = probes;
	return uv_timer_start(&probes->timer, on_tick, TICK_MS, TICK_MS);
}

void hf_path_probes_stop(struct hf_path_probes *probes)
{
	hf_icmp_listener_stop(&probes->tunnel_error_listener);
	hf_icmp_listener_stop(&probes->ping_listener);
	uv_close((uv_handle_t *)&probes->timer, NULL);
}

bool hf_path_probes_has_replied(const struct hf_path_probes *probes, uint16_t backend)
{
	int64_t last_reply = probes->last_reply[backend].ms;

	return last_reply && hf_now().ms - last_reply <
				     probes->interval_ms + ROUNDS_PER_SEARCH * probes->round_ms;
}
