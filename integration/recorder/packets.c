// SPDX-License-Identifier: BSD-2-Clause
#include "integration/recorder/packets.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"

#define NS_A_SECOND 1000000000

static const char *const tunnel_names[] = {
	[HF_SUMMARY_PLAIN] = "none",
	[HF_SUMMARY_IPIP] = "ipip",
	[HF_SUMMARY_GUE] = "gue",
	[HF_SUMMARY_LAST_CHANCE] = "last_chance",
	[HF_SUMMARY_SECOND_CHANCE] = "second_chance",
};

static int parse_end(const char *text, uint32_t address[4], __be16 *port, uint8_t *family)
{
	unsigned int number = 0;
	char host[64] = "";
	int used = 0;

	memset(address, 0, 16);
	*family = text[0] == '[' ? 6 : 4;
	if (sscanf(text, *family == 6 ? "[%63[^]]]:%5u%n" : "%63[^:]:%5u%n", host, &number,
		   &used) != 2 ||
	    text[used] || number < 1 || number > 65535)
		return -EINVAL;
	*port = htons(number);
	return inet_pton(*family == 6 ? AF_INET6 : AF_INET, host, address) == 1 ? 0 : -EINVAL;
}

int rec_wanted_parse(const char *client, const char *vip, uint8_t protocol,
		     struct rec_wanted *wanted)
{
	struct hf_packet p = { .protocol = protocol };
	uint8_t family;

	if (parse_end(client, p.source, &p.source_port, &p.family) ||
	    parse_end(vip, p.destination, &p.destination_port, &family) || family != p.family)
		return -EINVAL;
	wanted->reverse = hf_glance_normalise(&p) ? HF_SUMMARY_REVERSE : 0;
	wanted->flow = hf_glance_flow(&p);
	return 0;
}

static int add(struct rec_packets *packets, const struct rec_packet *packet)
{
	if (!HF_ARRAY_RESERVE(packets->packet, packets->count + 1))
		return -ENOMEM;
	packets->packet[packets->count++] = *packet;
	return 0;
}

static uint64_t oldest(const struct rec_view *view)
{
	return view->written > view->cells ? view->written - view->cells : 0;
}

static const struct hf_packet_summary *entry_at(const struct rec_view *view, uint64_t number)
{
	return &view->cell[number & (view->cells - 1)];
}

int rec_packets_take(struct rec_packets *packets, const struct rec_wanted *wanted, const char *link,
		     const struct rec_view *view)
{
	struct rec_packet packet;
	int err = 0;

	snprintf(packet.link, sizeof(packet.link), "%s", link);
	for (uint64_t n = oldest(view); n < view->written && !err; n++) {
		const struct hf_packet_summary *e = entry_at(view, n);

		if (e->flow != wanted->flow || !e->time)
			continue;
		packet.entry = *e;
		packet.number = n;
		err = add(packets, &packet);
	}
	return err;
}

void rec_packets_prune(struct rec_packets *packets, size_t from, uint32_t cells, uint64_t written)
{
	uint64_t good = written > cells ? written - cells : 0;
	size_t kept = from;

	for (size_t i = from; i < packets->count; i++)
		if (packets->packet[i].number >= good)
			packets->packet[kept++] = packets->packet[i];
	packets->count = kept;
}

/* Of one link, and at the same time, as they were written. */
static int by_time(const void *a, const void *b)
{
	const struct rec_packet *x = a, *y = b;

	if (x->entry.time != y->entry.time)
		return x->entry.time < y->entry.time ? -1 : 1;
	return x->number < y->number ? -1 : x->number > y->number;
}

void rec_packets_sort(struct rec_packets *packets)
{
	if (packets->count)
		qsort(packets->packet, packets->count, sizeof(*packets->packet), by_time);
}

void rec_packets_free(struct rec_packets *packets)
{
	free(packets->packet);
	memset(packets, 0, sizeof(*packets));
}

static const char *flags_text(uint8_t flags, char text[9])
{
	static const char letters[] = "FSRPAUEC";
	char *end = text;

	for (int i = 0; i < 8; i++)
		if (flags >> i & 1)
			*end++ = letters[i];
	*end = '\0';
	return text;
}

/* An IPv6 address is known by its second word only (hf_summary_short_address()). */
static const char *short_text(uint32_t part, bool is_ipv6, char text[INET_ADDRSTRLEN])
{
	if (is_ipv6)
		snprintf(text, INET_ADDRSTRLEN, "*:%x:%x:*", ntohl(part) >> 16,
			 ntohl(part) & 0xffff);
	else
		inet_ntop(AF_INET, &part, text, INET_ADDRSTRLEN);
	return text;
}

static int tunnel_json(const struct hf_packet_summary *e, char *text, size_t room)
{
	char source[INET_ADDRSTRLEN], destination[INET_ADDRSTRLEN], other[INET_ADDRSTRLEN];
	int used;

	used = snprintf(text, room, ", \"source\": \"%s\", \"destination\": \"%s\"",
			short_text(e->outer_source, e->bits & HF_SUMMARY_OUTER6, source),
			short_text(e->outer_destination, e->bits & HF_SUMMARY_OUTER6, destination));
	if (e->tunnel == HF_SUMMARY_SECOND_CHANCE)
		used += snprintf(text + used, room - used, ", \"hops\": %u", e->hops);
	if (e->tunnel == HF_SUMMARY_LAST_CHANCE)
		used += snprintf(text + used, room - used, ", \"other\": \"%s\"",
				 short_text(e->other, e->bits & HF_SUMMARY_OTHER6, other));
	return used;
}

const char *rec_packet_json(const struct rec_packet *packet, const struct rec_wanted *wanted,
			    int64_t offset, char line[REC_LINE_MAX])
{
	const struct hf_packet_summary *e = &packet->entry;
	uint64_t time = e->time + offset;
	char flags[9];
	int used;

	used = snprintf(
		line, REC_LINE_MAX,
		"{\"time\": %llu.%06llu, \"clock\": %llu, \"link\": \"%s\", \"way\": \"%s\", "
		"\"to\": \"%s\", \"flags\": \"%s\", \"seq\": %u, \"ack\": %u, \"length\": %u, "
		"\"tunnel\": \"%s\"",
		(unsigned long long)time / NS_A_SECOND,
		(unsigned long long)time % NS_A_SECOND / 1000, (unsigned long long)e->time,
		packet->link, e->bits & HF_SUMMARY_OUT ? "out" : "in",
		(e->bits & HF_SUMMARY_REVERSE) == wanted->reverse ? "vip" : "client",
		flags_text(e->tcp_flags, flags), e->seq, e->ack, e->length,
		e->tunnel <= HF_SUMMARY_SECOND_CHANCE ? tunnel_names[e->tunnel] : "?");
	if (e->tunnel)
		used += tunnel_json(e, line + used, REC_LINE_MAX - used);
	if (e->bits & HF_SUMMARY_ICMP)
		used += snprintf(line + used, REC_LINE_MAX - used, ", \"icmp\": \"%u/%u\"",
				 e->icmp_type, e->icmp_code);
	snprintf(line + used, REC_LINE_MAX - used, "}");
	return line;
}

void rec_traffic_count(struct rec_traffic *traffic, const struct rec_view *view, uint64_t from,
		       uint64_t to)
{
	memset(traffic, 0, sizeof(*traffic));
	for (uint64_t n = oldest(view); n < view->written; n++) {
		const struct hf_packet_summary *e = entry_at(view, n);
		int way = e->bits & HF_SUMMARY_OUT ? 1 : 0;

		if (!e->time)
			continue;
		if (!traffic->first || e->time < traffic->first)
			traffic->first = e->time;
		if (e->time > traffic->last)
			traffic->last = e->time;
		if (e->time < from || e->time > to)
			continue;
		traffic->resets[way] += e->tcp_flags & HF_TCP_RST ? 1 : 0;
		if (e->tunnel)
			traffic->tunnelled[way]++;
		else
			traffic->plain[way]++;
	}
}
