// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/settle/homes.h"

#include "lib/mix.h"

void hf_homes_changed(struct hf_homes *homes, bool are_wanted)
{
	homes->are_wanted = are_wanted;
	homes->is_looked = false;
}

/* Whether the pool goes back to a pin for each flow. */
static bool is_giving_up(const struct hf_homes *homes, const struct hf_hosts *hosts)
{
	return !homes->are_wanted || hosts->accord == HF_NODES_OUTDATED;
}

static bool are_all_known(const struct hf_slot *slots, uint32_t size, const struct hf_hosts *hosts)
{
	uint32_t i = 0;

	while (i < size && hosts->host[slots[i].backend].is_known)
		i++;
	return i == size;
}

static uint16_t next_home(const struct hf_homes *homes, const struct hf_slot *slot,
			  struct hf_hosts *hosts)
{
	if (slot->home && !hosts->host[slot->home].is_lost) {
		if (slot->home == slot->backend && !is_giving_up(homes, hosts))
			return slot->home;
		if (!hf_hosts_is_cleared(hosts, slot->home)) {
			hosts->host[slot->home].is_awaited = true;
			return slot->home;
		}
	}
	if (!homes->all_are_known || hosts->accord != HF_TABLES_AGREE)
		return HF_NO_BACKEND;
	return slot->backend;
}

bool hf_homes_move(struct hf_homes *homes, struct hf_slot *slots, uint32_t size,
		   struct hf_hosts *hosts)
{
	if (homes->is_looked && homes->upsets == hosts->upsets &&
	    (homes->is_settled || homes->news == hosts->news))
		return false;
	homes->is_looked = true;
	homes->news = hosts->news;
	homes->upsets = hosts->upsets;
	homes->all_are_known = !is_giving_up(homes, hosts) && are_all_known(slots, size, hosts);
	homes->is_settled = homes->all_are_known;
	homes->waiting = !homes->all_are_known;
	if (!homes->exist && !homes->all_are_known)
		return false;
	homes->exist = false;
	for (uint32_t i = 0; i < size; i++) {
		const uint16_t home = next_home(homes, &slots[i], hosts);

		if (slots[i].home != home)
			slots[i].home = home;
		homes->exist |= home != HF_NO_BACKEND;
		homes->is_settled &= home == slots[i].backend;
		if (home != slots[i].backend && (!home || hosts->host[home].returns))
			homes->waiting += hf_mix(i + 1);
	}
	return true;
}

enum hf_pool_mode hf_homes_mode(const struct hf_homes *homes, const struct hf_hosts *hosts)
{
	if (!homes->exist)
		return HF_POOL_PINS;
	return homes->are_wanted && homes->all_are_known && hosts->accord == HF_TABLES_AGREE &&
			       hosts->homes_agree
		       ? HF_POOL_SETTLES
		       : HF_POOL_HAS_HOMES;
}

const char *hf_homes_why_pins(const struct hf_homes *homes, const struct hf_hosts *hosts,
			      uint16_t backend)
{
	const struct hf_backend_host *h = &hosts->host[backend];

	if (!homes->are_wanted)
		return "the pool has settle: false, cookies, MPTCP, or no TCP service";
	if (hosts->accord == HF_TABLES_DIFFER)
		return "nodes have different tables, or syncd does not run";
	if (hosts->accord == HF_NODES_OUTDATED)
		return "a node runs an older version";
	if (h->hides)
		return "its sockets are in a container, behind NAT, or bound to a device";
	if (!h->port)
		return h->returns ? "its lbhost does not run"
				  : "no lbhost returns this node's probes";
	if (!h->returns)
		return "its lbhost has not seen a connection yet";
	if (!h->lists)
		return "its list of connections does not arrive";
	if (!homes->all_are_known)
		return "another backend of the pool lists no connections";
	if (!homes->is_settled)
		return "the pool has changed, and some slots wait for a list";
	return hosts->homes_agree ? "" : "another node waits for a list";
}

enum hf_listed hf_homes_judge(const struct hf_homes *homes, const struct hf_hosts *hosts,
			      const struct hf_slot *slot, uint16_t former, uint16_t backend)
{
	const bool is_home = backend == slot->home || backend == former;

	if (is_home && (is_giving_up(homes, hosts) || !slot->home))
		return HF_LISTED_NEEDS_RECORD;
	/* An older list must replace no pin: it may name a port that was used again since. */
	if (backend != slot->backend && is_home && hf_hosts_is_final(hosts, backend))
		return HF_LISTED_NEEDS_PIN;
	if (backend != slot->backend)
		return slot->home ? HF_LISTED_ELSEWHERE : HF_LISTED_LIVES;
	return backend == slot->home && hf_homes_mode(homes, hosts) == HF_POOL_SETTLES
		       ? HF_LISTED_AT_HOME
		       : HF_LISTED_LIVES;
}
