// SPDX-License-Identifier: BSD-2-Clause
/* Maintains the data plane's table of the other nodes (peers), with the next hops to them. The data
 * plane uses it to pass packets of unknown flows to nodes that may know them. syncd, the local
 * gossip daemon, reports the nodes. `f->cluster` is the table in memory; its index 0 is unused, and
 * its `self` is 0 until the nodes are known. */
#include <errno.h>
#include <string.h>

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/forwarding/internal.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/network/core/vip_probe_frame.h"
#include "lib/base/log.h"

/* Replaces the table in memory, but preserves its keys. hf_peers_write() writes it to the map. */
static void replace_cluster_table(struct hf_forwarding *f, struct hf_cluster *new_cluster)
{
	memcpy(new_cluster->hop_key, f->cluster.hop_key, sizeof(new_cluster->hop_key));
	new_cluster->hop_key_count = f->cluster.hop_key_count;
	f->cluster = *new_cluster;
}

/* Derives the hop keys, which authenticate packets between nodes, from the cluster's keys. */
void hf_forwarding_set_keys(struct hf_forwarding *f, const struct hf_key_ring *keys)
{
	_Static_assert(HF_KEY_RING_MAX == HF_HOP_KEYS_MAX, "as many hop keys as cluster keys");

	memset(f->cluster.hop_key, 0, sizeof(f->cluster.hop_key));
	f->cluster.hop_key_count = keys->count;
	for (uint32_t i = 0; i < keys->count; i++)
		hf_key_derive(&keys->key[i], HF_KEY_HOP, &f->cluster.hop_key[i],
			      sizeof(f->cluster.hop_key[i]));
	hf_peers_write(f);
}

int hf_forwarding_set_cluster(struct hf_forwarding *f, const struct hf_cluster_report *report)
{
	struct hf_cluster new_cluster;
	int err = hf_cluster_build(&new_cluster, report, &f->cluster);

	if (err) {
		hf_error("can't use syncd's view of the cluster: %s; the previous one stays in "
			 "force",
			 err == -ENOENT ? "it does not name this node" : strerror(-err));
		return err;
	}
	replace_cluster_table(f, &new_cluster);
	hf_pools_set_nodes(f->pools, report, hf_now());
	err = hf_peers_query_routes(f);
	return err ? err : hf_forwarding_write(f);
}

/* After a restart, adopts the previous lbnode process's table, until syncd reports. */
void hf_peers_take_over(struct hf_forwarding *f, const char *instance)
{
	struct hf_cluster old_cluster;

	if (hf_takeover_read_cluster(instance, f->dataplane->previous_tables.cluster,
				     &old_cluster) == 0)
		replace_cluster_table(f, &old_cluster);
}

/* Returns whether entry `i` of the table is in use. */
static bool is_peer(const struct hf_forwarding *f, uint32_t i)
{
	return f->cluster.peer[i].encapsulation != HF_ENCAP_NONE;
}

int hf_peers_query_routes(struct hf_forwarding *f)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++) {
		const struct hf_address address = hf_backend_entry_address(&f->cluster.peer[i]);
		int err;

		if (!is_peer(f, i))
			continue;
		err = hf_forwarding_lookup_route(f, &address, &f->peer_route[i]);
		if (err)
			return err;
		f->cluster.peer[i].is_on_link = hf_route_is_on_link(&f->peer_route[i], &address);
	}
	return 0;
}

/* Sets each peer's next hop, and marks it as in use so that it stays in the map of next hops. */
void hf_peers_claim_nexthops(struct hf_forwarding *f)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (is_peer(f, i))
			f->cluster.peer[i].nexthop =
				f->peer_route[i].ifindex && !f->peer_route[i].is_local
					? hf_nexthops_claim(&f->nexthops, &f->peer_route[i])
					: HF_NO_NEXTHOP;
}

static bool has_next_hop(const struct hf_forwarding *f, uint32_t i)
{
	return f->nexthops.entry[f->cluster.peer[i].nexthop].written.ifindex;
}

void hf_peers_send_hint(void *forwarding, uint32_t peer, uint32_t services)
{
	const struct hf_forwarding *f = forwarding;
	const struct hf_resender *sender = &f->dataplane->resender;
	const struct hf_backend *to = &f->cluster.peer[peer % HF_MAX_PEERS];
	const struct hf_nexthop *hop = &sender->nexthops[to->nexthop];
	uint8_t frame[HF_VIP_PROBE_FRAME_MAX];

	if (to->nexthop && hop->ifindex)
		hf_resender_send(
			sender, hop, frame,
			hf_hint_write_frame(frame, hop, to, services, f->pools->homes->flow_key));
}

bool hf_peers_reach_any(const struct hf_forwarding *f)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (is_peer(f, i) && has_next_hop(f, i))
			return true;
	return false;
}

static uint32_t count_unreachable(const struct hf_forwarding *f)
{
	uint32_t count = 0;

	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		count += is_peer(f, i) && !has_next_hop(f, i);
	return count;
}

int hf_peers_write(struct hf_forwarding *f)
{
	int err;

	hf_dataplane_set_unreachable_nodes(f->dataplane, count_unreachable(f));
	if (!f->cluster.self || memcmp(&f->cluster, &f->written_cluster, sizeof(f->cluster)) == 0)
		return 0;
	err = hf_dataplane_set_cluster(f->dataplane, &f->cluster);
	if (!err)
		f->written_cluster = f->cluster;
	return err;
}

/* Returns whether the MAC address is a peer's on this interface. It is known to be another host's
 * only if the MAC addresses of all peers are known. */
enum hf_claimant hf_peers_classify_mac(const struct hf_forwarding *f, uint32_t ifindex,
				       const uint8_t mac[6])
{
	bool knows_all_macs = f->cluster.self;

	for (uint32_t i = 1; i < HF_MAX_PEERS; i++) {
		const struct hf_address address = hf_backend_entry_address(&f->cluster.peer[i]);
		const struct hf_neighbour *peer;

		if (!is_peer(f, i) || f->peer_route[i].is_local)
			continue;
		peer = hf_network_neighbour(&f->network, ifindex, &address);
		if (!peer || !peer->usable)
			knows_all_macs = false;
		else if (memcmp(peer->mac, mac, sizeof(peer->mac)) == 0)
			return HF_CLAIMANT_IS_NODE;
	}
	return knows_all_macs ? HF_CLAIMANT_IS_OTHER : HF_CLAIMANT_UNKNOWN;
}
