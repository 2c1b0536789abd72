// SPDX-License-Identifier: BSD-2-Clause
#include "lib/connection_list.h"

#include <string.h>

#include "lib/address.h"

#define VERSION 1
#define HEAD	5 /* family and ports */

void hf_list_write_request(uint8_t out[HF_LIST_REQUEST_SIZE], struct hf_ms age)
{
	const uint32_t words[] = { htonl(VERSION << 24), htonl(age.ms) };

	memcpy(out, words, sizeof(words));
}

bool hf_list_read_request(const uint8_t in[HF_LIST_REQUEST_SIZE], struct hf_ms *age)
{
	uint32_t ms;

	memcpy(&ms, in + 4, sizeof(ms));
	*age = HF_MS(ntohl(ms));
	return in[0] == VERSION;
}

size_t hf_list_write_entry(uint8_t out[HF_LIST_ENTRY_MAX], const struct hf_packet *flow)
{
	const size_t length = hf_address_length(flow->family);

	out[0] = flow->family;
	memcpy(out + 1, &flow->ports, sizeof(flow->ports));
	memcpy(out + HEAD, flow->source, length);
	memcpy(out + HEAD + length, flow->destination, length);
	return HEAD + 2 * length;
}

static struct hf_packet read_list_entry(const uint8_t *in)
{
	struct hf_packet flow = { .family = in[0], .protocol = IPPROTO_TCP };
	const size_t length = hf_address_length(flow.family);

	memcpy(&flow.ports, in + 1, sizeof(flow.ports));
	memcpy(flow.source, in + HEAD, length);
	memcpy(flow.destination, in + HEAD + length, length);
	return flow;
}

enum hf_list_state hf_list_read(struct hf_list_reader *r, const uint8_t *bytes, size_t length,
				void (*take)(void *context, const struct hf_packet *flow),
				void *context)
{
	for (size_t at = 0; at < length;) {
		const uint8_t family = r->used ? r->entry[0] : bytes[at];
		size_t missing, taken;
		struct hf_packet flow;

		if (family == HF_LIST_END)
			return HF_LIST_COMPLETE;
		if ((family != 4 && family != 6) || r->count == HF_LIST_MOST)
			return HF_LIST_INVALID;
		missing = HEAD + 2 * hf_address_length(family) - r->used;
		taken = missing < length - at ? missing : length - at;
		memcpy(r->entry + r->used, bytes + at, taken);
		r->used += taken;
		at += taken;
		if (taken < missing)
			break;
		r->used = 0;
		r->count++;
		flow = read_list_entry(r->entry);
		take(context, &flow);
	}
	return HF_LIST_GOES_ON;
}
