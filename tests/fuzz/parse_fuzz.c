// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a frame: what the parser calls a flow lies within the frame and within its packet.
 * The verifier proves the first for BPF; AddressSanitizer watches it here. */
#include <stdlib.h>
#include <string.h>

#include "lib/packet/flow_hash.h"
#include "lib/packet/plain.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

#define NET_IP_ALIGN 2

static void must(bool condition)
{
	if (!condition)
		abort();
}

static void check_flow(const struct hf_packet *p, void *frame, void *end)
{
	const size_t l4_header =
		p->protocol == IPPROTO_TCP ? sizeof(struct tcphdr) : sizeof(struct udphdr);

	must(p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP);
	must(p->family == 4 || p->family == 6);
	must(frame + p->l2_length + p->length <= end);
	must(p->l4_offset >= (p->family == 4 ? 20 : 40));
	must(p->l4_offset + l4_header <= p->length);
	must(memcmp(hf_l4_header(p, frame), &p->source_port, 2) == 0);
	must(memcmp(hf_l4_header(p, frame) + 2, &p->destination_port, 2) == 0);
	if (p->family == 4)
		must(!p->source[1] && !p->source[2] && !p->source[3] && !p->destination[1]);
}

static void check_short_cut(void *frame, void *end)
{
	struct hf_packet plain = { .family = 0 }, full = { .family = 0 };
	enum hf_parsed parsed = hf_parse_plain(frame, end, 0, &plain);

	must(parsed == HF_PARSED_MALFORMED ||
	     (parsed == hf_parse(frame, end, &full) && memcmp(&plain, &full, sizeof(full)) == 0));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const struct hf_sip_key key = { 1, 2 };
	struct hf_packet p;
	/* A copy of the exact size, so that a byte too far is seen, and placed so that IP headers
	 * are aligned, as drivers do (NET_IP_ALIGN): C minds what BPF does not. */
	char *room = malloc(NET_IP_ALIGN + length);
	void *frame = room + NET_IP_ALIGN;

	must(room != NULL);
	memcpy(frame, bytes, length);
	if (hf_parse(frame, frame + length, &p) == HF_PARSED_FLOW) {
		check_flow(&p, frame, frame + length);
		must(hf_slot_index(hf_slot_hash(hf_flow_hash(&p, key)), 65537) < 65537);
	}
	check_short_cut(frame, frame + length);
	free(room);
	return 0;
}
