// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tests whether each uplink (gateway towards backends) forwards. The idea is to probe one backend
 * over all ECMP paths of its route at once, which is called a round. Each path leads through one
 * uplink. If some paths answer and one does not, that uplink is at fault.
 *
 * Each path gets a ping. If the backend runs lbhost, Holdfast's agent, the path also gets a tunnel
 * probe: a tunnel packet that lbhost sends back. Both are sent as raw frames, since the kernel
 * would choose a path by itself.
 *
 * on_round_timer() evaluates the last interval's rounds (core/uplinks.h), and starts new ones until
 * every uplink is in one.
 */
#include "lbnode/network/uplink_probes.h"

#include <sodium.h>
#include <stdlib.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/core/path_echo.h"
#include "lbnode/network/kernel/detours.h"
#include "lbnode/network/kernel/icmp_listener.h"
#include "lbnode/network/return_probe.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/packet/returns.h"

struct hf_uplink_probes {
	struct hf_uplink_probes_deps deps;
	struct hf_uplinks *uplinks;
	struct hf_icmp_listener replies;
	uv_timer_t timer;
	/* `key` authenticates the pings, and `secret` the tunnel probes, which carry the secret
	 * plus their path's index. Both change with each interval, so late replies are ignored. */
	uint8_t key[HF_PATH_ECHO_KEY_SIZE];
	uint32_t secret;
	bool is_round_table_full; /* no more probe rounds can be added in this interval */
	/* For each backend id: its lbhost has sent packets back at some time. */
	bool has_had_lbhost[HF_MAX_BACKENDS];
	/* For each uplink: its last regular tunnel probe has come back, so it needs no spare one (a
	 * second probe from another source port; see return_probe.h). */
	bool has_probe_returned[HF_UPLINKS_MAX];
};

struct hf_uplink_probes *hf_uplink_probes_new(const struct hf_uplink_probes_deps *deps)
{
	struct hf_uplink_probes *probes = calloc(1, sizeof(*probes));

	if (!probes)
		return NULL;
	probes->deps = *deps;
	probes->uplinks = hf_forwarding_uplinks(deps->forwarding);
	hf_icmp_listener_open(&probes->replies, true);
	return probes;
}

void hf_uplink_probes_delete(struct hf_uplink_probes *probes)
{
	if (probes)
		hf_icmp_listener_close(&probes->replies);
	free(probes);
}

/* Marks the path with this index as answered, in the backend's probe round. Returns that round, or
 * NULL if there is none. */
static const struct hf_probe_round *record_reply(struct hf_uplinks *uplinks, uint16_t backend,
						 uint32_t path, enum hf_uplink_probe kind)
{
	const struct hf_probe_round *found = NULL;

	for (uint32_t i = 0; i < uplinks->round_count; i++) {
		struct hf_probe_round *round = &uplinks->rounds[i];

		if (round->backend != backend || path >= round->path_count)
			continue;
		round->answered[kind] |= 1U << path;
		found = round;
	}
	return found;
}

void hf_uplink_probes_on_return(struct hf_uplink_probes *probes,
				const struct hf_return_probe *probe)
{
	/* A tunnel probe's secret is `secret` plus its path's index. Any other secret gives an
	 * index that is out of range, and is ignored. */
	const uint32_t path = (probe->secret & ~HF_SPARE_PROBE) - probes->secret;
	const struct hf_probe_round *round =
		record_reply(probes->uplinks, probe->backend, path, HF_UPLINK_BY_TUNNEL);

	if (round && !(probe->secret & HF_SPARE_PROBE))
		probes->has_probe_returned[round->uplink[path]] = true;
}

/* Records the reply to a ping. These pings carry their path's index in the field `size`. */
static void on_ping_reply(void *context, const struct hf_address *receiver, const void *message,
			  size_t length)
{
	struct hf_uplink_probes *probes = context;
	struct hf_path_echo echo;

	if (hf_path_echo_parse(receiver->family, probes->key, message, length, &echo) ==
	    HF_PATH_ECHO_ANSWERED)
		record_reply(probes->uplinks, echo.backend, echo.size, HF_UPLINK_BY_PING);
}

/* Returns the path's next hop, whose ifindex is 0 if it is not resolved. Also asks the kernel to
 * keep the gateway's MAC address resolved, since nothing else may have used that gateway yet. */
static struct hf_nexthop resolve_path(const struct hf_uplink_probes_deps *deps,
				      const struct hf_route *path)
{
	const struct hf_network *network = hf_forwarding_network(deps->forwarding);
	const struct hf_neighbour *known = hf_network_neighbour(network, path->ifindex, &path->via);

	if (!known || (!known->managed && !known->permanent))
		hf_netlink_manage_neighbour(deps->netlink, path->ifindex, &path->via, known);
	return hf_network_nexthop(network, path);
}

static void probe_path(struct hf_uplink_probes *probes, const struct hf_probe_round *round,
		       const struct hf_route *path, uint32_t path_index)
{
	const uint16_t id = round->backend;
	const struct hf_forwarding *forwarding = probes->deps.forwarding;
	const struct hf_address *to = &hf_backends_get(probes->deps.backends, id)->address;
	const struct hf_address *vip = hf_pools_vip_to_probe(hf_forwarding_pools(forwarding), id);
	const struct hf_backend entry = hf_forwarding_entry_for_path(forwarding, id, path);
	const struct hf_nexthop hop = resolve_path(&probes->deps, path);
	const struct hf_return_probe_params probe = { &entry,
						      &hop,
						      vip ? *vip : *to,
						      id,
						      probes->secret + path_index,
						      .entropy = randombytes_random() };
	uint8_t ping[HF_PATH_ECHO_BYTES], frame[HF_PATH_ECHO_FRAME_MAX];

	if (!hop.ifindex)
		return;
	hf_path_echo_write(to->family, probes->key, id, path_index, ping);
	hf_resender_send(probes->deps.resender, &hop, frame,
			 hf_path_echo_write_frame(frame, &hop, &path->source, to, ping));
	if (probes->has_had_lbhost[id])
		hf_return_probe_send(probes->deps.resender, &probe,
				     &probes->has_probe_returned[round->uplink[path_index]]);
}

/* Whether the backend is reached through an uplink that is in no probe round yet. */
static bool needs_probing(const struct hf_uplink_probes_deps *deps, uint16_t id)
{
	const struct hf_backend_info *backend_info = hf_backends_get(deps->backends, id);
	const struct hf_route *route = hf_forwarding_route(deps->forwarding, id);
	const struct hf_uplink *uplink;

	if (backend_info->state != HF_BACKEND_SERVING ||
	    backend_info->encapsulation == HF_CONFIG_DIRECT || !route->ifindex || route->is_local ||
	    hf_route_is_on_link(route, &backend_info->address))
		return false;
	uplink = hf_forwarding_uplink(deps->forwarding, id);
	return !uplink || !uplink->is_in_round;
}

static void probe_backend(struct hf_uplink_probes *probes, uint16_t id)
{
	const struct hf_forwarding *forwarding = probes->deps.forwarding;
	const struct hf_address *to = &hf_backends_get(probes->deps.backends, id)->address;
	struct hf_probe_round *round = NULL;
	struct hf_fib_match match;

	if (probes->is_round_table_full || !needs_probing(&probes->deps, id))
		return;
	if (hf_netlink_route_paths(probes->deps.netlink, to, &match) == 0)
		round = hf_uplinks_add_round(probes->uplinks, &match, to->family);
	probes->is_round_table_full = !round;
	/* With a single path the node can't choose another uplink, and without BGP it can't
	 * withdraw its VIPs. The result would change nothing, so send no probe. */
	if (!round ||
	    (match.path_count < 2 && !hf_forwarding_plan(forwarding)->config->bgp.local_as))
		return;
	round->backend = id;
	/* A backend with lbhost should answer, whereas others may ignore pings. */
	round->expects_answer = probes->has_had_lbhost[id];
	for (uint32_t i = 0; i < match.path_count; i++)
		probe_path(probes, round, &match.path[i], i);
}

/* Starts probe rounds with the backends that are down if `select_down` is set, and otherwise with
 * the others. Begins at a random backend, so that a dead one is not chosen again and again. */
static void probe_backends(struct hf_uplink_probes *probes, bool select_down)
{
	const struct hf_backends *backends = probes->deps.backends;
	const uint32_t first = randombytes_uniform(backends->id_end);

	for (uint32_t i = 0; i < backends->id_end; i++) {
		const uint16_t id = (first + i) % backends->id_end;
		const struct hf_backend_info *backend_info = hf_backends_get(backends, id);

		/* Remember that the backend has had an lbhost, until its id is freed. */
		probes->has_had_lbhost[id] =
			hf_backend_exists(backend_info) &&
			(probes->has_had_lbhost[id] || backend_info->lbhost.return_support);
		if (backend_info->is_down == select_down)
			probe_backend(probes, id);
	}
}

const char *hf_uplink_describe(const struct hf_uplink *uplink, char text[HF_FORMAT_SIZE])
{
	char name[IF_NAMESIZE] = "?";

	if_indextoname(uplink->ifindex, name);
	return hf_format(text, "the uplink to %s on %s %s", HF_ADDRESS_STR(&uplink->via), name,
			 uplink->has_failed
				 ? "loses packets for backends, so this node uses another one"
				 : "works again");
}

static void log_uplinks(const struct hf_uplinks *before, const struct hf_uplinks *after)
{
	char text[HF_FORMAT_SIZE];

	for (uint32_t i = 0; i < HF_UPLINKS_MAX; i++) {
		const struct hf_uplink *uplink = &after->uplink[i];

		if (!uplink->ifindex || uplink->has_failed == before->uplink[i].has_failed)
			continue;
		if (uplink->has_failed)
			hf_warning("%s", hf_uplink_describe(uplink, text));
		else
			hf_notice("%s", hf_uplink_describe(uplink, text));
	}
}

static void on_round_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("probing uplinks");
	struct hf_uplink_probes *probes = timer->data;
	const struct hf_uplinks before = *probes->uplinks;

	if (hf_uplinks_evaluate(probes->uplinks)) {
		log_uplinks(&before, probes->uplinks);
		hf_forwarding_reroute(probes->deps.forwarding);
	}
	/* Detours are host routes that lead the kernel's own packets around failed uplinks. */
	hf_rerouting_update_detours(probes->deps.forwarding);
	randombytes_buf(probes->key, sizeof(probes->key));
	/* Leave the bit HF_SPARE_PROBE clear, even after a path's index is added. */
	probes->secret = randombytes_uniform(HF_SPARE_PROBE - HF_ROUTE_PATHS_MAX);
	probes->is_round_table_full = false;
	/* Choose the backends for the new rounds: first those that have just answered on all paths,
	 * then others that are up, and last those that are down. */
	for (uint32_t i = 0; i < before.round_count; i++)
		if (hf_probe_round_is_fully_answered(&before.rounds[i]))
			probe_backend(probes, before.rounds[i].backend);
	probe_backends(probes, false);
	probe_backends(probes, true);
}

int hf_uplink_probes_start(struct hf_uplink_probes *probes, uv_loop_t *loop)
{
	/* A killed lbnode may have left detours behind. */
	hf_detours_remove();
	hf_icmp_listener_start(&probes->replies, loop, on_ping_reply, probes);
	uv_timer_init(loop, &probes->timer);
	probes->timer.data = probes;
	return uv_timer_start(&probes->timer, on_round_timer, 0, HF_UPLINK_INTERVAL_MS);
}

void hf_uplink_probes_stop(struct hf_uplink_probes *probes)
{
	hf_detours_remove();
	hf_icmp_listener_stop(&probes->replies);
	uv_close((uv_handle_t *)&probes->timer, NULL);
}
