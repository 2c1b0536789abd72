// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/core/vip_drain.h"

#include <string.h>

void hf_vip_drain_write(struct hf_vip_drain_notice *out, const struct hf_prefix *vips,
			bool is_drained)
{
	const uint32_t length = hf_address_length(vips->address.family);

	*out = (struct hf_vip_drain_notice){ .key = { HF_NOTICE_VIP_DRAIN, vips->length },
					     .body = { is_drained } };
	memcpy(out->key + 2, vips->address.word, length);
	out->notice = (struct hf_notice){ .key = out->key,
					  .key_length = 2 + length,
					  .body = out->body,
					  .body_length = sizeof(out->body) };
}

const struct hf_notice *hf_vip_drain_notice_of(const struct hf_board *board,
					       const struct hf_prefix *vips)
{
	struct hf_vip_drain_notice wanted;

	hf_vip_drain_write(&wanted, vips, false);
	return hf_board_find(board, wanted.key, wanted.notice.key_length);
}

struct hf_vip_drain hf_vip_drain_read(const struct hf_board *board, const struct hf_prefix *vips)
{
	const struct hf_notice *found = hf_vip_drain_notice_of(board, vips);

	if (!found || !found->body_length)
		return (struct hf_vip_drain){ .version = 0 };
	return (struct hf_vip_drain){ found->version, found->body[0] };
}
