// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/applied.h"

#include <string.h>

static const uint8_t applied_key[] = { 'c' };

void hf_applied_read(const struct hf_board *board, struct hf_applied_order *order)
{
	const struct hf_notice *n = hf_board_find(board, applied_key, sizeof(applied_key));

	order->count = n ? n->body_length / sizeof(order->digest[0]) : 0;
	order->version = order->count ? n->version : 0;
	if (order->count)
		memcpy(order->digest, n->body, order->count * sizeof(order->digest[0]));
}

static bool has_digest(const struct hf_applied_order *order, uint64_t digest)
{
	for (uint32_t i = 0; i < order->count; i++)
		if (order->digest[i] == digest)
			return true;
	return false;
}

static void append_digest(struct hf_applied_order *order, uint64_t digest)
{
	if (order->count < HF_APPLIED_MOST && !has_digest(order, digest))
		order->digest[order->count++] = digest;
}

struct hf_notice hf_applied_add(struct hf_applied_order *order, uint64_t former, uint64_t next)
{
	const struct hf_applied_order before = *order;

	order->count = 0;
	append_digest(order, next);
	append_digest(order, former);
	for (uint32_t i = 0; i < before.count; i++)
		append_digest(order, before.digest[i]);
	return (struct hf_notice){ .key = applied_key,
				   .key_length = sizeof(applied_key),
				   .body = (const uint8_t *)order->digest,
				   .body_length = order->count * sizeof(order->digest[0]) };
}

enum hf_applied_rank hf_applied_rank(const struct hf_applied_order *order, uint64_t own)
{
	if (own == order->digest[0])
		return HF_APPLIED_IN_FORCE;
	return has_digest(order, own) ? HF_APPLIED_BEHIND : HF_APPLIED_EDITED;
}
