// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/resets/reset_sender.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/core/probe_frame.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/resets/core/segment.h"
#include "lib/base/array.h"
#include "lib/base/step.h"

#define HOLD_MS 1000

static void send_to_client(const struct hf_reset_sender *s, const struct hf_conn_tuple *conn,
			   const void *packet, size_t length)
{
	struct sockaddr_in to4 = { AF_INET, .sin_addr.s_addr = conn->client[0] };
	struct sockaddr_in6 to6 = { .sin6_family = AF_INET6 };

	memcpy(&to6.sin6_addr, conn->client, sizeof(to6.sin6_addr));
	if (conn->family == 4)
		sendto(s->fd4, packet, length, 0, (struct sockaddr *)&to4, sizeof(to4));
	else
		sendto(s->fd6, packet, length, 0, (struct sockaddr *)&to6, sizeof(to6));
}

static void send_to_backend(const struct hf_reset_sender *s, const struct hf_segment *segment,
			    const void *packet, uint16_t length)
{
	const struct hf_resender *resender = &s->deps.dataplane->resender;
	const struct hf_backend *entry = hf_forwarding_entry(s->deps.forwarding, segment->backend);
	const struct hf_nexthop *hop = &resender->nexthops[entry->nexthop];
	const struct hf_inner_info inner = { .entropy = segment->conn->client_port,
					     .length = length,
					     .family = segment->conn->family };
	uint8_t frame[HF_PROBE_FRAME_MAX];

	if (hop->ifindex)
		hf_resender_send(resender, hop, frame,
				 hf_tunnel_frame_write(frame, entry, hop, &inner, packet));
}

static void send_segment(void *sender, const struct hf_segment *segment)
{
	uint32_t packet[HF_SEGMENT_WORDS];
	const uint16_t length = hf_segment_write(packet, segment);

	if (segment->backend)
		send_to_backend(sender, segment, packet, length);
	else
		send_to_client(sender, segment->conn, packet, length);
}

static uint64_t find_pin(void *sender, const struct hf_conn_tuple *conn)
{
	const struct hf_reset_sender *s = sender;
	struct hf_packet flow = { .source_port = conn->client_port,
				  .destination_port = conn->port,
				  .family = conn->family,
				  .protocol = IPPROTO_TCP };

	memcpy(flow.source, conn->client, sizeof(flow.source));
	memcpy(flow.destination, conn->vip, sizeof(flow.destination));
	return hf_sharing_lookup_pin(
		s->deps.sharing,
		hf_pools_flow_hash(hf_forwarding_pools(s->deps.forwarding), &flow));
}

static void on_report(void *resets, const struct hf_segment_report *report)
{
	hf_resets_on_report(resets, report, hf_now());
}

static void support_resets(void *sender, struct hf_pool_backend of)
{
	struct hf_reset_sender *s = sender;

	s->wanted_reports[of.pool] |= HF_REPORT_DENIED;
	hf_backends_hold(s->deps.backends, of.backend, HF_MS(hf_now().ms + HOLD_MS));
}

static void request_reports(struct hf_reset_sender *s)
{
	for (uint32_t id = 0; id < HF_MAX_POOLS; id++)
		s->wanted_reports[id] &= ~HF_REPORT_DENIED;
	hf_resets_visit_running(&s->resets, support_resets, hf_now());
	if (memcmp(s->deps.dataplane->wanted_reports, s->wanted_reports, HF_MAX_POOLS) != 0)
		memcpy(s->deps.dataplane->wanted_reports, s->wanted_reports, HF_MAX_POOLS);
}

/* Appends the pool's terminated backends, and returns the new count. If the pool fails over, also
 * has its connections watched. */
static uint32_t read_pool(struct hf_reset_sender *s, const struct hf_plan_pool *pool,
			  struct hf_pool_backend **terminated, uint32_t count)
{
	const uint16_t id = hf_pools_find_id(hf_forwarding_pools(s->deps.forwarding), pool->config);
	const bool resets = pool->config->on_down == HF_CONFIG_ON_DOWN_RESET;

	s->wanted_reports[id] = resets ? HF_REPORT_SYNS : 0;
	for (uint32_t i = 0; i < hf_plan_total_backends(pool); i++) {
		const struct hf_backend_status *b = &pool->backends[i];
		const bool is_terminated = hf_backend_is_terminated(b);
		const uint16_t backend =
			resets || is_terminated
				? hf_backends_id(s->deps.backends, b->member.identity)
				: HF_NO_BACKEND;

		if (backend && !is_terminated)
			hf_agents_watch(s->deps.agents, backend, hf_now());
		else if (backend && HF_ARRAY_RESERVE(*terminated, count + 1))
			(*terminated)[count++] = (struct hf_pool_backend){ id, backend };
	}
	return count;
}

void hf_reset_sender_read_plan(struct hf_reset_sender *s)
{
	struct hf_pool_backend *terminated = NULL;
	const struct hf_plan *plan;
	uint32_t count = 0;

	if (!s->resets.ops || hf_pools_is_shadow_mode(hf_forwarding_pools(s->deps.forwarding)))
		return;
	plan = hf_forwarding_plan(s->deps.forwarding);
	memset(s->wanted_reports, 0, sizeof(s->wanted_reports));
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		count = read_pool(s, &plan->pools[i], &terminated, count);
	hf_resets_set_terminated(&s->resets, terminated, count, hf_now());
	free(terminated);
	request_reports(s);
}

void hf_reset_sender_tick(struct hf_reset_sender *s)
{
	HF_TIMED_STEP("resetting connections");

	hf_resets_tick(&s->resets, hf_home_updater_rank(s->deps.home_updater), hf_now());
	request_reports(s);
}

void hf_reset_sender_open(struct hf_reset_sender *s, const struct hf_reset_sender_deps *deps)
{
	static const struct hf_resets_ops ops = { send_segment, find_pin };
	const int type = SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC;

	*s = (struct hf_reset_sender){
		.deps = *deps,
		.resets = { .ops = &ops, .context = s, .agents = deps->agents },
		.fd4 = socket(AF_INET, type, IPPROTO_RAW),
		.fd6 = socket(AF_INET6, type, IPPROTO_RAW),
	};
	deps->dataplane->rings.on_segment = on_report;
	deps->dataplane->rings.segment_context = &s->resets;
}

void hf_reset_sender_close(struct hf_reset_sender *s)
{
	if (!s->resets.ops)
		return;
	memset(s->deps.dataplane->wanted_reports, 0, HF_MAX_POOLS);
	hf_resets_free(&s->resets);
	close(s->fd4);
	close(s->fd6);
	s->resets.ops = NULL;
}
