// SPDX-License-Identifier: BSD-2-Clause
/* Answers `lbctl drain service` and `lbctl undrain service`, which make all nodes stop or resume
 * announcing a VIP by BGP. The drain is published as an entry in the gossiped key-value (KV) store,
 * and the reply is deferred until that entry is on disk. */
#include "lbnode/control/vip_drains.h"

#include <string.h>

#include "lbnode/announce/core/vip_drain.h"
#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/lbnode.h"
#include "lib/config/config.h"

static bool parse_vips(const Holdfast__DecideVip *request, struct hf_prefix *vips)
{
	const size_t length = request->address.len;
	struct hf_address address = { .family = length == 4 ? 4 : 6 };

	if ((length != 4 && length != 16) || request->length > 8 * length)
		return false;
	memcpy(address.word, request->address.data, length);
	*vips = hf_prefix_of(&address, request->length);
	return true;
}

static bool is_announced_by_bgp(const struct hf_config *config, const struct hf_prefix *vips)
{
	for (uint32_t i = 0; config->bgp.local_as && i < config->service_count; i++)
		if (hf_prefix_equal(&config->services[i].vips, vips))
			return true;
	return false;
}

/* Returns false if the request is malformed, or no reply can be sent. */
bool hf_vip_drains_answer(struct hf_reply_queue *replies, const Holdfast__DecideVip *request,
			  struct hf_connection *to)
{
	const struct hf_kv_store *store = hf_shared_store(replies->shared);
	struct hf_vip_drain_entry drain;
	const struct hf_kv_entry *entry;
	struct hf_prefix vips;

	if (!parse_vips(request, &vips))
		return false;
	/* Don't record a drain of a VIP that this node does not announce: it would take effect
	 * unexpectedly when that VIP is added. An existing drain of such a VIP can still be
	 * ended. */
	if (!is_announced_by_bgp(replies->lbnode->config, &vips) &&
	    (request->drained || !hf_vip_drain_find_entry(store, &vips)))
		return hf_defer_entries(replies, NULL, 0, to);
	hf_vip_drain_encode(&drain, &vips, request->drained);
	hf_shared_publish(replies->shared, drain.entry, hf_now());
	entry = hf_vip_drain_find_entry(store, &vips);
	return hf_defer_entries(replies, &entry, entry ? 1 : 0, to);
}
