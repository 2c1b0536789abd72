// SPDX-License-Identifier: BSD-2-Clause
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
#include "lbnode/network/core/path_search.h"
#include "lbnode/network/kernel/icmp_listener.h"
#include "lbnode/plan/core/backends.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"
#include "lib/packet/digest.h"

#define TURN_MS 100
#define TURNS	10 /* each backend is looked at once a second */
/* The time between two looks at a path, in ms. It grows if there would be more than LOOKS a
 * second. */
#define LOOK_MS	   8000
#define LOOKS	   500
#define HEARD_MS   (LOOK_MS + 5000)
#define PACKET_MAX 9216
#define HEADER4	   20
#define HEADER6	   40
/* At most REPORTS_WHILE reports are taken in WHILE_MS, since each costs a search through all
 * backends. The rest are dropped. */
#define WHILE_MS      50
#define REPORTS_WHILE 64

struct hf_path_probes {
	struct hf_path_probes_needs needs;
	struct hf_icmp_listener reports, pings; /* the former about the tunnels' packets */
	struct hf_ms since;			/* when the current period began, */
	uint32_t reported;			/* and how many reports have come in it */
	uv_timer_t timer;
	uint8_t key[HF_PATH_ECHO_KEY];
	uint32_t turn;
	uint32_t count; /* backends that were looked at, since the first turn */
	uint32_t rest_ms;
	struct hf_path_search search[HF_MAX_BACKENDS];
	uint16_t full[HF_MAX_BACKENDS]; /* the MTU before a limit was found */
	struct hf_ms heard[HF_MAX_BACKENDS];
};

struct hf_path_probes *hf_path_probes_new(void)
{
	struct hf_path_probes *all = calloc(1, sizeof(*all));

	if (!all)
		return NULL;
	if (!hf_icmp_listener_open(&all->reports, false))
		hf_warning("can't open raw ICMP sockets: %s; without them routers can't ask for "
			   "smaller tunnel packets, so set the MTU of the routes, or grant "
			   "CAP_NET_RAW",
			   strerror(errno));
	hf_icmp_listener_open(&all->pings, true);
	randombytes_buf(all->key, sizeof(all->key));
	all->rest_ms = LOOK_MS;
	return all;
}

void hf_path_probes_delete(struct hf_path_probes *all)
{
	if (!all)
		return;
	hf_icmp_listener_close(&all->reports);
	hf_icmp_listener_close(&all->pings);
	free(all);
}

static void send_ping(const struct hf_path_probes *all, uint16_t id, const struct hf_address *to,
		      uint16_t size)
{
	static uint8_t packet[PACKET_MAX];
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, to, 0);

	hf_path_echo_write(to->family, all->key, id, size, packet);
	/* A ping that can't be sent counts as lost. */
	sendto(all->pings.sockets[to->family == 6].fd, packet,
	       size - (to->family == 4 ? HEADER4 : HEADER6), 0, (struct sockaddr *)&address,
	       length);
}

static void probe_backend(struct hf_path_probes *all, uint16_t id)
{
	const struct hf_backend_record *record = hf_backends_record(all->needs.backends, id);
	uint16_t size;

	if (!hf_backend_exists(record))
		return;
	if (!all->needs.forwarding->path[id].mtu)
		all->full[id] = MIN(hf_forwarding_mtu(all->needs.forwarding, id), PACKET_MAX);
	all->count++;
	hf_path_search_after(&all->search[id], all->rest_ms, hf_now());
	if (record->idle)
		hf_path_search_after(&all->search[id], HF_PATH_HURRY_MS, hf_now());
	size = hf_path_search_turn(&all->search[id], all->full[id], hf_now());
	if (size)
		send_ping(all, id, &record->address, size);
}

static void on_probe_turn(uv_timer_t *timer)
{
	struct hf_path_probes *all = timer->data;
	uint32_t end = all->needs.backends->end;

	for (uint32_t id = 1 + all->turn; id < end; id += TURNS)
		probe_backend(all, id);
	all->turn = (all->turn + 1) % TURNS;
	if (all->turn)
		return;
	all->rest_ms = MAX(all->count * 1000 / LOOKS, LOOK_MS);
	all->count = 0;
}

static void take_reply(struct hf_path_probes *all, const struct hf_path_echo *echo)
{
	struct hf_path_search *search = &all->search[echo->backend];
	struct hf_forwarding *forwarding = all->needs.forwarding;
	uint16_t limit;

	all->heard[echo->backend] = hf_now();
	if (!hf_path_search_answered(search, echo->size, hf_now(), &limit))
		return;
	/* What the last search found is better than what this one begins with. */
	if (!search->size || !forwarding->path[echo->backend].mtu)
		hf_forwarding_measured(forwarding, echo->backend, limit, false, hf_now());
}

static void take_echo(void *context, const struct hf_address *receiver, const void *message,
		      size_t length)
{
	struct hf_path_probes *all = context;
	struct hf_path_echo echo;
	enum hf_path_echo_says says =
		hf_path_echo_read(receiver->family, all->key, message, length, &echo);

	if (says == HF_PATH_ECHO_ANSWERED)
		take_reply(all, &echo);
	else if (says == HF_PATH_ECHO_TOO_BIG &&
		 hf_path_search_told(&all->search[echo.backend], echo.size, echo.mtu, hf_now()))
		hf_forwarding_measured(all->needs.forwarding, echo.backend, echo.mtu, true,
				       hf_now());
}

/* The flow's backend, as far as this node knows; HF_NO_BACKEND: it does not know. */
static uint16_t find_backend_of(const struct hf_path_probes_needs *n, const struct hf_packet *flow)
{
	const struct hf_pools *pools = n->forwarding->pools;
	uint64_t pin = hf_sharing_pin_of(n->sharing, hf_digest(flow, pools->settled.flow_key));

	return pin ? hf_pin_backend(pin) : hf_pools_home_of(pools, flow);
}

static void doubt_path(void *context, const struct hf_address *receiver, const void *message,
		       size_t length)
{
	struct hf_path_probes *all = context;
	const struct hf_ms now = hf_now();
	struct hf_path_news news;
	uint16_t backend;

	if (!hf_path_mtu_read(receiver->family, message, length, receiver, &news))
		return;
	if (now.ms - all->since.ms >= WHILE_MS) {
		all->since = now;
		all->reported = 0;
	}
	if (all->reported++ >= REPORTS_WHILE)
		return;
	backend = find_backend_of(&all->needs, &news.flow);
	if (hf_forwarding_is_doubted(all->needs.forwarding, &news, backend))
		hf_path_search_after(&all->search[backend], HF_PATH_HURRY_MS, now);
}

int hf_path_probes_start(struct hf_path_probes *all, const struct hf_path_probes_needs *needs)
{
	all->needs = *needs;
	hf_icmp_listener_start(&all->reports, needs->loop, doubt_path, all);
	hf_icmp_listener_start(&all->pings, needs->loop, take_echo, all);
	uv_timer_init(needs->loop, &all->timer);
	all->timer.data = all;
	return uv_timer_start(&all->timer, on_probe_turn, TURN_MS, TURN_MS);
}

void hf_path_probes_stop(struct hf_path_probes *all)
{
	hf_icmp_listener_stop(&all->reports);
	hf_icmp_listener_stop(&all->pings);
	uv_close((uv_handle_t *)&all->timer, NULL);
}

bool hf_path_probes_heard(const struct hf_path_probes *all, uint16_t backend)
{
	int64_t heard = all->heard[backend].ms;

	return heard && hf_now().ms - heard < HEARD_MS;
}
