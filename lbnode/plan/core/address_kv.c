// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/address_kv.h"

#include <endian.h>
#include <string.h>

/* Long enough for a repair, and short enough to reuse the address of a node that has left. */
#define LIFETIME    (24 * 3600 * HF_STAMPS_PER_SECOND)
#define RENEW_AFTER (3600 * HF_STAMPS_PER_SECOND)

void hf_address_notice_add(struct hf_address_notice *own, const struct hf_address *address)
{
	const size_t length = hf_address_length(address->family);

	if (!hf_address_is_routable(address) || own->length + 1 + length > sizeof(own->body))
		return;
	own->body[own->length] = address->family;
	memcpy(own->body + own->length + 1, address->word, length);
	own->length += 1 + length;
}

bool hf_address_notice_finish(struct hf_address_notice *own, uint64_t node,
			      const struct hf_board *board, struct hf_stamp now,
			      struct hf_notice *notice)
{
	const uint64_t id = htobe64(node);
	const struct hf_notice *posted;

	own->key[0] = HF_NOTICE_ADDRESSES;
	memcpy(own->key + 1, &id, sizeof(id));
	*notice = (struct hf_notice){ .key = own->key,
				      .key_length = sizeof(own->key),
				      .body = own->body,
				      .body_length = own->length,
				      .expires = HF_STAMP(now.tenths + LIFETIME) };
	posted = hf_board_find(board, own->key, sizeof(own->key));
	return !posted || posted->expires.tenths < notice->expires.tenths - RENEW_AFTER ||
	       posted->body_length != own->length ||
	       memcmp(posted->body, own->body, own->length) != 0;
}

bool hf_address_notice_next(const struct hf_notice *notice, size_t *cursor,
			    struct hf_address *address)
{
	size_t length;

	if (!notice->key_length || notice->key[0] != HF_NOTICE_ADDRESSES ||
	    *cursor >= notice->body_length)
		return false;
	*address = (struct hf_address){ .family = notice->body[*cursor] };
	length = hf_address_length(address->family);
	if ((address->family != 4 && address->family != 6) ||
	    *cursor + 1 + length > notice->body_length)
		return false;
	memcpy(address->word, notice->body + *cursor + 1, length);
	*cursor += 1 + length;
	return true;
}
