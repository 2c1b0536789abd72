// SPDX-License-Identifier: BSD-2-Clause
/*
 * Answers `lbctl trace`: reads the packets that the data plane has traced, and says for each where
 * it went and why. lbctl polls hf_tracing_answer() for them, and a node serves one trace at a time.
 *
 * The data plane records no reasons, so they are derived from two fields of a trace event.
 * `outcome` contains the one counter that says what finally became of the packet. `counters` is a
 * bitmap of all counters that the packet has incremented, which shows the path that it took through
 * the program.
 */
#include "lbnode/control/tracing.h"

#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/control/answer.h"
#include "lbnode/control/display_names.h"
#include "lbnode/control/scratch.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/dataplane/tracer.h"
#include "lbnode/forwarding/forwarding.h"
#include "proto/state.h"

#define IDLE_TIMEOUT_MS	 3000
#define PAGE_PACKETS	 100 /* packets in a reply; half of what fits in a message */
#define PACKET_TYPE_SIZE 48

struct traced_page {
	struct hf_trace_event *events;
	uint32_t count;
};

/* Returns whether the page has space for another event. */
static bool add_to_page(void *context, const struct hf_trace_event *event)
{
	struct traced_page *page = context;

	page->events[page->count++] = *event;
	return page->count < PAGE_PACKETS;
}

/* Formats TCP flags as tcpdump does. 8 is PSH, and 32 is URG. */
static void format_tcp_flags(uint8_t flags, char text[8])
{
	static const struct {
		uint8_t flag;
		char letter;
	} letters[] = { { HF_TCP_FIN, 'F' }, { HF_TCP_SYN, 'S' }, { HF_TCP_RST, 'R' },
			{ 8, 'P' },	     { 32, 'U' },	  { HF_TCP_ACK, '.' } };
	size_t used = 0;

	for (size_t i = 0; i < sizeof(letters) / sizeof(letters[0]); i++)
		if (flags & letters[i].flag)
			text[used++] = letters[i].letter;
	text[used] = '\0';
}

/* Describes the packet's type, such as "tcp S" or "udp fragment". */
static void format_packet_type(const struct hf_trace_event *event, char text[PACKET_TYPE_SIZE])
{
	const struct hf_packet *packet = &event->packet;
	const char *name = packet->protocol == IPPROTO_TCP ? "tcp" : "udp";
	char flags[8];

	if (packet->protocol == IPPROTO_ICMP || packet->protocol == IPPROTO_ICMPV6)
		snprintf(text, PACKET_TYPE_SIZE, "icmp");
	else if (packet->protocol != IPPROTO_TCP && packet->protocol != IPPROTO_UDP)
		snprintf(text, PACKET_TYPE_SIZE, "protocol %u", packet->protocol);
	else if (event->summary.bits & HF_SUMMARY_ICMP)
		snprintf(text, PACKET_TYPE_SIZE, "icmp error %u/%u about %s",
			 event->summary.icmp_type, event->summary.icmp_code, name);
	else if (!packet->source_port && !packet->destination_port)
		snprintf(text, PACKET_TYPE_SIZE, "%s fragment", name);
	else if (packet->protocol == IPPROTO_UDP)
		snprintf(text, PACKET_TYPE_SIZE, "udp");
	else {
		format_tcp_flags(event->summary.tcp_flags, flags);
		snprintf(text, PACKET_TYPE_SIZE, "tcp %s", flags);
	}
}

/*
 * Why a packet was forwarded to its backend or to another node. The first of these counters that
 * the packet has incremented gives the reason.
 *
 * The texts use the operator's terms (docs/internals/glossary.md). A pin is a flow table entry, and
 * a guess is a tentative one. A slot is a Maglev bucket, and its choice is its backend for new
 * flows. An envelope is the tunnel in which a node passes a packet of an unknown flow to other
 * nodes.
 */
static const struct {
	enum hf_counter counter;
	const char *text;
} reasons[] = {
	{ HF_COUNT_SECOND_CHANCES, "second chance: this node does not know its flow" },
	{ HF_COUNT_RETURNS, "a backend has sent it back" },
	{ HF_COUNT_TRIES,
	  "its slot is changing, or its pin is a guess: the backend may send it back" },
	{ HF_COUNT_ENVELOPES_SENT_ON, "this node does not know its flow, either" },
	{ HF_COUNT_ENVELOPES_UNKNOWN, "nobody knows its flow, so by its slot's choice" },
	{ HF_COUNT_ENVELOPES_KNOWN, "another node asked, and its flow is pinned here" },
	{ HF_COUNT_ICMP_ERRORS, "to the backend of the flow that it quotes" },
	{ HF_COUNT_FRAGMENTS_PLACED, "after its datagram's first fragment" },
	{ HF_COUNT_COOKIES, "an unknown flow, by its cookie" },
	{ HF_COUNT_LAST_CHANCES, "by a guess, with another backend to try" },
	{ HF_COUNT_FLOWS_ADOPTED, "an unknown flow, by its slot's choice" },
	{ HF_COUNT_QUIC_NAMED, "its connection ID names the backend" },
	{ HF_COUNT_FLOWS_NEW, "a new flow" },
};

/* Why a packet without a pin went to its slot's home: the backend that has the slot's unpinned
 * connections. A slot is settled if its new flows go there too. An exception is a flow that is
 * pinned to another backend. */
static const char *const slot_reasons[] = {
	[HF_SLOT_SETTLED] = "its slot is settled",
	[HF_SLOT_WITH_EXCEPTIONS] = "its slot has exceptions, but its flow is not one of them",
	[HF_SLOT_CHANGING] = "its slot is changing, and this is its home",
};

static const char *find_reason(const struct hf_trace_event *event, const struct hf_service *service)
{
	enum hf_counter final_counter = hf_outcome_counter((struct hf_outcome){ event->outcome });

	/* The packet was not forwarded: the counter's own description says why. */
	if (final_counter != HF_COUNT_FORWARDED)
		return hf_counter_info[final_counter < HF_COUNTER_END ? final_counter : 0].text;
	/* If the packet was forwarded by its slot, without a pin, bits 16 and 17 of the outcome
	 * hold the slot's enum hf_slot_state. */
	if (event->outcome >> 16 & 3)
		return slot_reasons[event->outcome >> 16 & 3];
	for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
		if (event->counters >> reasons[i].counter & 1)
			return reasons[i].text;
	/* None of those counters: the packet took the ordinary path. */
	return service && service->is_stateless ? "by its slot's choice" : "its flow is pinned";
}

static enum hf_packet_fate find_fate(enum hf_counter counter)
{
	switch (counter) {
	case HF_COUNT_FORWARDED:
		return HF_PACKET_FORWARDED;
	case HF_COUNT_PASSED:
		return HF_PACKET_PASSED;
	case HF_COUNT_ECHO_ANSWERED:
	case HF_COUNT_TOO_BIG_TOLD:
	case HF_COUNT_REJECTED:
		return HF_PACKET_ANSWERED;
	case HF_COUNT_FRAGMENTS_HELD:
	case HF_COUNT_CLIENTS_HELD:
	case HF_COUNT_FRAGMENTED:
		return HF_PACKET_HELD;
	case HF_COUNT_CLAIMS:
		return HF_PACKET_CONSUMED;
	default:
		return HF_PACKET_DROPPED;
	}
}

/* Fills in what became of the packet and why, and, if it was forwarded, its destination. */
static void fill_fate_and_backend(const struct hf_forwarding *forwarding,
				  struct hf_trace_event *event, Holdfast__TracedPacket *to)
{
	const struct hf_packet *packet = &event->packet;
	enum hf_counter final_counter = hf_outcome_counter((struct hf_outcome){ event->outcome });
	struct hf_address vip = { .family = packet->family }, destination = { .family = 4 };
	const struct hf_service *service;

	memcpy(vip.word, packet->destination, sizeof(vip.word));
	service = hf_find_service(hf_forwarding_pools(forwarding), &vip,
				  ntohs(packet->destination_port), packet->protocol);
	to->verdict = (char *)hf_packet_fate_name(find_fate(final_counter));
	to->reason = (char *)find_reason(event, service);
	if (final_counter != HF_COUNT_FORWARDED)
		return;
	memcpy(destination.word, event->outer_destination, sizeof(destination.word));
	/* The event has no address family for this address. An IPv4 address fills only the first
	 * word. */
	if (destination.word[1] || destination.word[2] || destination.word[3])
		destination.family = 6;
	hf_forwarding_find_direct_backend(forwarding, event->head, &destination);
	/* The event serves as storage for the address until the reply is sent. */
	to->to.data = memcpy(event->outer_destination, destination.word, sizeof(destination.word));
	to->to.len = hf_address_length(destination.family);
	to->to_backend = (char *)hf_backend_display_name_at(
		hf_forwarding_plan(forwarding), &destination,
		hf_service_pool_name(hf_forwarding_pools(forwarding), service),
		hf_scratch(HF_BACKEND_NAME_SIZE));
}

static void fill_packet(const struct hf_forwarding *forwarding, struct hf_trace_event *event,
			int64_t wall_offset_ns, Holdfast__TracedPacket *to)
{
	to->at_us = ((int64_t)event->time + wall_offset_ns) / 1000;
	to->interface = if_indextoname(event->ifindex, hf_scratch(IF_NAMESIZE)) ?: "";
	to->source.data = (uint8_t *)event->packet.source;
	to->destination.data = (uint8_t *)event->packet.destination;
	to->source.len = to->destination.len = hf_address_length(event->packet.family);
	to->source_port = ntohs(event->packet.source_port);
	to->destination_port = ntohs(event->packet.destination_port);
	to->protocol = event->packet.protocol;
	to->kind = hf_scratch(PACKET_TYPE_SIZE);
	format_packet_type(event, to->kind);
	to->length = event->summary.length;
	to->frame.data = event->head;
	to->frame.len = event->head_length;
	to->frame_length = event->length;
	/* The event has a QUIC connection ID only if the data plane has read one to find the
	 * backend. */
	if (event->counters >> HF_COUNT_QUIC_NAMED & 1 ||
	    event->counters >> HF_COUNT_QUIC_UNNAMED & 1) {
		to->connection_id.data = event->quic_id;
		to->connection_id.len = sizeof(event->quic_id);
	}
	for (uint32_t c = 0; c < HF_COUNTER_END; c++)
		if (event->counters >> c & 1)
			HF_APPEND(to, counters,
				  (char *)hf_counter_name(hf_counter_info[c].name,
							  hf_scratch(HF_COUNTER_NAME_SIZE)));
	fill_fate_and_backend(forwarding, event, to);
}

/* Returns what must be added to a CLOCK_MONOTONIC time to get the wall clock's time. */
static int64_t wall_clock_offset_ns(void)
{
	struct timespec wall, monotonic;

	clock_gettime(CLOCK_REALTIME, &wall);
	clock_gettime(CLOCK_MONOTONIC, &monotonic);
	return (wall.tv_sec - monotonic.tv_sec) * 1000000000LL + wall.tv_nsec - monotonic.tv_nsec;
}

static void end_tracing(struct hf_tracing *tracing)
{
	hf_tracer_close(tracing->tracer);
	tracing->tracer = NULL;
}

static void on_idle_timeout(uv_timer_t *timer)
{
	end_tracing(timer->data);
}

void hf_tracing_init(struct hf_tracing *tracing, uv_loop_t *loop,
		     const struct hf_forwarding *forwarding, struct hf_tap *tap)
{
	tracing->forwarding = forwarding;
	tracing->tap = tap;
	uv_timer_init(loop, &tracing->idle_timer);
	tracing->idle_timer.data = tracing;
}

void hf_tracing_stop(struct hf_tracing *tracing)
{
	end_tracing(tracing);
	uv_close((uv_handle_t *)&tracing->idle_timer, NULL);
}

static void parse_endpoint(const ProtobufCBinaryData *address, uint32_t port,
			   struct hf_trace_endpoint *endpoint)
{
	if (address->len == 4 || address->len == 16) {
		memcpy(endpoint->address, address->data, address->len);
		endpoint->family = address->len == 4 ? 4 : 6;
	}
	endpoint->port = htons(port);
}

/* Begins a trace, or continues the running one. Returns an error message, or "" on success. */
static const char *ensure_tracer(struct hf_tracing *tracing, const Holdfast__TraceAsk *request)
{
	struct hf_trace_filter filter = { .drops_only = request->drops };

	if (request->begin)
		end_tracing(tracing);
	if (tracing->tracer && tracing->session != request->session)
		return "another `lbctl trace` has begun, and a node serves one at a time";
	if (tracing->tracer)
		return "";
	parse_endpoint(&request->client, request->client_port, &filter.client);
	parse_endpoint(&request->vip, request->vip_port, &filter.vip);
	if (hf_tracer_open(&tracing->tracer, tracing->tap, &filter))
		return "the kernel refuses it; `lbctl events` tells why";
	tracing->session = request->session;
	return "";
}

bool hf_tracing_answer(struct hf_tracing *tracing, const Holdfast__TraceAsk *request,
		       struct hf_connection *to)
{
	Holdfast__Trace body = HOLDFAST__TRACE__INIT;
	struct traced_page page = { hf_scratch(PAGE_PACKETS * sizeof(*page.events)), 0 };
	const int64_t wall_offset_ns = wall_clock_offset_ns();

	body.error = (char *)ensure_tracer(tracing, request);
	if (!body.error[0]) {
		hf_tracer_read(tracing->tracer, add_to_page, &page);
		body.missed = hf_tracer_missed(tracing->tracer);
		uv_timer_start(&tracing->idle_timer, on_idle_timeout, IDLE_TIMEOUT_MS, 0);
		if (request->end)
			end_tracing(tracing);
	}
	for (uint32_t i = 0; i < page.count; i++)
		fill_packet(tracing->forwarding, &page.events[i], wall_offset_ns,
			    HF_APPEND(&body, packets, HF_NEW(traced_packet)));
	body.more = page.count == PAGE_PACKETS;
	return hf_connection_send(to, HF_ANSWER(TRACE, trace, &body)) == 0;
}
