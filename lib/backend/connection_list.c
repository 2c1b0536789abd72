// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/connection_list.h"

#include <string.h>

#include "lib/net/address.h"

#define VERSION		   2
#define FLAG_ONLY_SERVICES 1 /* the FLAG_* bits are in a request's second byte */
#define FLAG_REPORT	   2
#define FLAG_CLIENTS	   4 /* without it, an lbhost of 0.5.0 sends a report of format 1 */
#define FLAG_COST	   8
#define FLAG_LOAD	   16
#define FLAG_ROLES	   32
#define ENTRY_HEADER_SIZE  5 /* an entry's first byte, and its ports */
#define FAMILY_MASK	   0x0f

static void put_be32(uint8_t *out, uint32_t number)
{
	number = htonl(number);
	memcpy(out, &number, sizeof(number));
}

static uint32_t get_be32(const uint8_t *in)
{
	uint32_t number;

	memcpy(&number, in, sizeof(number));
	return ntohl(number);
}

void hf_conn_list_write_request(uint8_t out[HF_CONN_LIST_REQUEST_SIZE],
				const struct hf_conn_list_request *r)
{
	const uint32_t age = r->max_age.ms < UINT16_MAX ? r->max_age.ms : UINT16_MAX;
	const uint32_t list_flags =
		(r->only_services ? FLAG_ONLY_SERVICES : 0) | (r->wants_cost ? FLAG_COST : 0);
	const uint32_t report_flags = FLAG_REPORT | FLAG_CLIENTS | (r->wants_load ? FLAG_LOAD : 0);

	if (r->has_roles)
		put_be32(out, VERSION << 24 | FLAG_ROLES << 16 | r->service_count);
	else if (r->wants_report)
		put_be32(out, VERSION << 24 | report_flags << 16 | r->service_count);
	else
		put_be32(out, VERSION << 24 | list_flags << 16 | age);
	memcpy(out + 4, &r->ticket, sizeof(r->ticket));
}

bool hf_conn_list_read_request(const uint8_t in[HF_CONN_LIST_REQUEST_SIZE],
			       struct hf_conn_list_request *r)
{
	*r = (struct hf_conn_list_request){ .ticket = 0 };
	if (in[0] != VERSION)
		return false;
	r->only_services = in[1] & FLAG_ONLY_SERVICES;
	r->wants_cost = in[1] & FLAG_COST;
	r->max_age = HF_MS(get_be32(in) & UINT16_MAX);
	r->wants_report = in[1] & FLAG_REPORT;
	r->wants_load = in[1] & FLAG_LOAD;
	r->has_roles = in[1] & FLAG_ROLES;
	r->service_count = r->wants_report || r->has_roles ? r->max_age.ms : 0;
	memcpy(&r->ticket, in + 4, sizeof(r->ticket));
	return true;
}

/* Whether an entry has only a value, and no addresses. */
static bool is_metadata_entry(uint8_t first)
{
	return first == HF_CONN_ENTRY_AGE || first == HF_CONN_ENTRY_COST;
}

/* Returns the length of the entry that begins with this byte, or 0 if the byte is invalid. */
static size_t entry_length(uint8_t first)
{
	const uint8_t family = first & FAMILY_MASK, kind = first & ~FAMILY_MASK;

	if (is_metadata_entry(first))
		return 1 + sizeof(uint32_t);
	if ((family != 4 && family != 6) ||
	    (kind != HF_CONN_ENTRY_CONNECTION && kind != HF_CONN_ENTRY_SERVICE))
		return 0;
	return ENTRY_HEADER_SIZE + 2 * hf_address_length(family) + sizeof(uint32_t);
}

size_t hf_conn_list_write_entry(uint8_t out[HF_CONN_LIST_ENTRY_SIZE],
				const struct hf_conn_list_entry *entry)
{
	const struct hf_packet *flow = &entry->flow;
	size_t length = hf_address_length(flow->family);

	out[0] = entry->kind;
	if (!is_metadata_entry(entry->kind)) {
		out[0] |= flow->family;
		memcpy(out + 1, &flow->ports, sizeof(flow->ports));
		memcpy(out + ENTRY_HEADER_SIZE, flow->source, length);
		memcpy(out + ENTRY_HEADER_SIZE + length, flow->destination, length);
	}
	length = entry_length(out[0]);
	put_be32(out + length - sizeof(uint32_t), entry->value);
	return length;
}

static struct hf_conn_list_entry read_list_entry(const uint8_t *in)
{
	struct hf_conn_list_entry entry = { .kind = is_metadata_entry(in[0])
							    ? in[0]
							    : in[0] & ~FAMILY_MASK };
	struct hf_packet *flow = &entry.flow;
	size_t length;

	entry.value = get_be32(in + entry_length(in[0]) - sizeof(uint32_t));
	if (is_metadata_entry(entry.kind))
		return entry;
	flow->family = in[0] & FAMILY_MASK;
	flow->protocol = IPPROTO_TCP;
	length = hf_address_length(flow->family);
	memcpy(&flow->ports, in + 1, sizeof(flow->ports));
	memcpy(flow->source, in + ENTRY_HEADER_SIZE, length);
	memcpy(flow->destination, in + ENTRY_HEADER_SIZE + length, length);
	return entry;
}

enum hf_conn_list_state
hf_conn_list_read(struct hf_conn_list_reader *r, const uint8_t *bytes, size_t length,
		  bool (*on_entry)(void *context, const struct hf_conn_list_entry *entry),
		  void *context)
{
	for (size_t at = 0; at < length;) {
		const uint8_t first = r->used ? r->entry[0] : bytes[at];
		struct hf_conn_list_entry entry;
		size_t missing, copied;

		if (first == HF_CONN_LIST_END)
			return HF_CONN_LIST_COMPLETE;
		if (!entry_length(first))
			return HF_CONN_LIST_INVALID;
		missing = entry_length(first) - r->used;
		copied = missing < length - at ? missing : length - at;
		memcpy(r->entry + r->used, bytes + at, copied);
		r->used += copied;
		at += copied;
		if (copied < missing)
			break;
		r->used = 0;
		entry = read_list_entry(r->entry);
		if (++r->count > HF_CONN_LIST_MAX_ENTRIES || !on_entry(context, &entry))
			return HF_CONN_LIST_TOO_LONG;
	}
	return HF_CONN_LIST_INCOMPLETE;
}
