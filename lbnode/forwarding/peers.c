// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/peers.h"

#include <errno.h>
#include <string.h>

#include "lbnode/bpf/entry.h"
#include "lib/log.h"

/* Replaces the table, but for its keys. */
static void set_wanted(struct hf_peers *p, struct hf_cluster *next)
{
	memcpy(next->hop_key, p->wanted.hop_key, sizeof(next->hop_key));
	next->hop_key_count = p->wanted.hop_key_count;
	p->wanted = *next;
}

void hf_peers_set_keys(struct hf_peers *p, const struct hf_key_ring *keys)
{
	_Static_assert(HF_KEY_RING_MAX == HF_HOP_KEYS_MAX, "as many hop keys as cluster keys");

	memset(p->wanted.hop_key, 0, sizeof(p->wanted.hop_key));
	p->wanted.hop_key_count = keys->count;
	for (uint32_t i = 0; i < keys->count; i++)
		hf_key_derive(&keys->key[i], HF_KEY_HOP, &p->wanted.hop_key[i],
			      sizeof(p->wanted.hop_key[i]));
}

int hf_peers_set(struct hf_peers *p, const struct hf_cluster_news *news)
{
	struct hf_cluster next;
	int err = hf_cluster_build(&next, news, &p->wanted);

	if (err) {
		hf_error("can't use syncd's view of the cluster: %s; the previous one stays in "
			 "force",
			 err == -ENOENT ? "it does not name this node" : strerror(-err));
		return err;
	}
	set_wanted(p, &next);
	return hf_peers_query(p);
}

void hf_peers_take_over(struct hf_peers *p, const char *instance)
{
	struct hf_cluster former;

	if (hf_takeover_cluster(instance, &former) == 0)
		set_wanted(p, &former);
}

static bool is_peer(const struct hf_peers *p, uint32_t i)
{
	return p->wanted.peer[i].encapsulation != HF_ENCAP_NONE;
}

int hf_peers_query(struct hf_peers *p)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++) {
		const struct hf_address address = hf_entry_address(&p->wanted.peer[i]);
		int err;

		if (!is_peer(p, i))
			continue;
		err = hf_netlink_route(p->netlink, &address, &p->route[i]);
		if (err) {
			hf_error("can't ask the kernel for routes: %s", strerror(-err));
			return err;
		}
		p->wanted.peer[i].is_on_link = hf_route_is_on_link(&p->route[i], &address);
	}
	return 0;
}

void hf_peers_claim(struct hf_peers *p, struct hf_nexthops *nexthops)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (is_peer(p, i))
			p->wanted.peer[i].nexthop =
				p->route[i].ifindex && !p->route[i].is_local
					? hf_nexthops_claim(nexthops, &p->route[i])
					: HF_NO_NEXTHOP;
}

int hf_peers_write(struct hf_peers *p)
{
	int err;

	if (!p->wanted.self || memcmp(&p->wanted, &p->written, sizeof(p->wanted)) == 0)
		return 0;
	err = hf_dataplane_set_cluster(p->dataplane, &p->wanted);
	if (!err)
		p->written = p->wanted;
	return err;
}
