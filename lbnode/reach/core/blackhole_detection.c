// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides whether routers still deliver each service's packets to the cluster. Once a second (a
 * **round**), each node sends **probes** (test packets addressed to the services) through its
 * routers. Any node may receive them. So each node also **reports** to the others (its peers), in
 * the cluster's KV store, with a bitmap of the services whose probes have reached it. Bitmaps are
 * comparable only if the nodes have the same services, which a digest ensures.
 *
 * A service whose probes reach no node for several rounds is **lost**, which is an outage. If its
 * clients' packets still arrive, it is **filtered** instead: routers drop only the probes.
 */
#include "lbnode/reach/core/blackhole_detection.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"

/* A KV entry's key: its kind (1 byte), the node's ID (8), and the digest of the services (4). */
#define KEY_BYTES 13
#define ENTRY_TTL (30 * HF_STAMPS_PER_SECOND)
/* If a node has not reported for this long, a missing probe proves nothing, since that node may
 * have received it. */
#define REPORT_TIMEOUT_MS 3500
/* A service is suspect after this many rounds without a probe. After just one, another node's
 * report may merely be late. */
#define SUSPECT_ROUNDS 2
/* The number of probes to each router for a suspect service. It is higher than normal, since
 * routers may send some of them to a node that has just died. */
#define PROBES_IF_SUSPECT 8
#define PROBES_NORMAL	  2 /* for other services; enough for a node to get one in most rounds */
/* Routers spread probes over the nodes. A **hit** is a round in which a probe for a service reaches
 * this node. The node's hit rate is estimated once it has RATE_HITS_MIN of them. Beyond
 * RATE_HITS_MAX, the counts are halved, so that old rounds fade. */
#define RATE_HITS_MAX 64
#define RATE_HITS_MIN 5

#define NOT_ALL_NODES_REPORT                                                                      \
	"a node does not report probes: it is older, has other services, or its lbnode does not " \
	"run"

_Static_assert(HF_CONFIG_SERVICES_MAX <= 8 * HF_KV_BODY_MAX, "a bit for each in one KV entry");

const char *hf_reach_name(enum hf_reach reach)
{
	static const char *const names[] = { "unknown", "arrive", "lost", "never arrived" };

	return names[reach];
}

static void clear_bits(struct hf_blackhole_detector *d)
{
	memset(d->arrived_here, 0, sizeof(d->arrived_here));
	memset(d->arrived_anywhere, 0, sizeof(d->arrived_anywhere));
	memset(d->filtered_elsewhere, 0, sizeof(d->filtered_elsewhere));
}

static uint64_t pack_ports(const struct hf_config_service *s)
{
	return (uint64_t)s->protocol << 32 | (uint32_t)s->port << 16 | s->last_port;
}

static int compare_watched(const void *one, const void *other)
{
	const struct hf_config_service *a = &((const struct hf_watched_service *)one)->service;
	const struct hf_config_service *b = &((const struct hf_watched_service *)other)->service;
	const int result = memcmp(&a->vips, &b->vips, sizeof(a->vips));

	return result ? result : (pack_ports(a) > pack_ports(b)) - (pack_ports(a) < pack_ports(b));
}

const struct hf_watched_service *hf_blackhole_find(const struct hf_blackhole_detector *d,
						   const struct hf_config_service *service)
{
	const struct hf_watched_service needle = { .service = *service };

	return d->count ? bsearch(&needle, d->watched, d->count, sizeof(needle), compare_watched)
			: NULL;
}

static uint32_t digest_services(const struct hf_watched_service *watched, uint32_t count,
				uint64_t digest)
{
	for (const struct hf_watched_service *w = watched; w < watched + count; w++) {
		for (int i = 0; i < 4; i++)
			digest = hf_hash_mix64(digest ^ w->service.vips.address.word[i]);
		digest = hf_hash_mix64(digest ^ (uint64_t)w->service.vips.length << 40 ^
				       pack_ports(&w->service));
	}
	return (uint32_t)digest;
}

int hf_blackhole_configure(struct hf_blackhole_detector *d, const struct hf_config *config,
			   uint64_t salt)
{
	struct hf_watched_service *watched = calloc(config->service_count + 1, sizeof(*watched));
	const uint32_t old_digest = d->digest;

	if (!watched)
		return -ENOMEM;
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_watched_service *known = hf_blackhole_find(d, &config->services[i]);

		watched[i] = known ? *known
				   : (struct hf_watched_service){ .unknown_reason = "it is new" };
		watched[i].service = config->services[i];
	}
	qsort(watched, config->service_count, sizeof(*watched), compare_watched);
	free(d->watched);
	d->watched = watched;
	d->count = config->service_count;
	d->digest = digest_services(watched, d->count, salt);
	if (d->digest == old_digest)
		return 0;
	/* The services have new indexes, so all bitmaps and reports so far are invalid. */
	clear_bits(d);
	for (uint32_t i = 0; i < d->peer_count; i++)
		d->peer[i].last_report.ms = 0;
	return 0;
}

void hf_blackhole_free(struct hf_blackhole_detector *d)
{
	free(d->watched);
	d->watched = NULL;
	d->count = 0;
}

static struct hf_blackhole_peer *find_peer(struct hf_blackhole_detector *d, uint64_t id)
{
	for (uint32_t i = 0; i < d->peer_count; i++)
		if (d->peer[i].id == id)
			return &d->peer[i];
	return NULL;
}

void hf_blackhole_set_nodes(struct hf_blackhole_detector *d, uint64_t self, const uint64_t *others,
			    uint32_t count)
{
	struct hf_blackhole_peer peers[HF_MAX_PEERS];

	for (uint32_t i = 0; i < count; i++) {
		const struct hf_blackhole_peer *known = find_peer(d, others[i]);

		peers[i] = known ? *known : (struct hf_blackhole_peer){ .id = others[i] };
	}
	memcpy(d->peer, peers, count * sizeof(*peers));
	d->peer_count = count;
	d->self_id = self;
}

void hf_blackhole_on_probe(struct hf_blackhole_detector *d, uint16_t index)
{
	setbit(d->arrived_here, index);
	setbit(d->arrived_anywhere, index);
	d->watched[index].hit_rate.is_hit = true;
	d->watched[index].arrived_count++;
}

void hf_blackhole_on_own_probe(struct hf_blackhole_detector *d, uint16_t index, uint32_t router)
{
	d->watched[index].own_hit_rate[router].is_hit = true;
}

void hf_blackhole_reset_routers(struct hf_blackhole_detector *d)
{
	for (uint32_t i = 0; i < d->count; i++)
		memset(d->watched[i].own_hit_rate, 0, sizeof(d->watched[i].own_hit_rate));
}

static void write_entry_key(uint8_t key[KEY_BYTES], uint8_t kind, uint64_t node, uint32_t digest)
{
	key[0] = kind;
	memcpy(key + 1, &node, sizeof(node));
	memcpy(key + 1 + sizeof(node), &digest, sizeof(digest));
}

void hf_blackhole_handle_entry(struct hf_blackhole_detector *d, const struct hf_kv_entry *entry,
			       struct hf_ms now)
{
	const uint8_t kind = entry->key[0];
	struct hf_blackhole_peer *peer;
	uint8_t key[KEY_BYTES];

	if ((kind != HF_KV_PROBES_ARRIVED && kind != HF_KV_PROBES_FILTERED) ||
	    entry->key_length != KEY_BYTES)
		return;
	write_entry_key(key, kind, entry->author, d->digest);
	peer = find_peer(d, entry->author);
	/* Ignores unknown nodes, and nodes with another digest. */
	if (!peer || memcmp(key, entry->key, KEY_BYTES) != 0)
		return;
	peer->last_report = now;
	for (uint32_t i = 0; i < entry->body_length; i++)
		(kind == HF_KV_PROBES_ARRIVED ? d->arrived_anywhere : d->filtered_elsewhere)[i] |=
			entry->body[i];
}

static void publish_bitmap(const struct hf_blackhole_detector *d,
			   const struct hf_blackhole_callbacks *callbacks, uint8_t kind,
			   const uint8_t *bits, struct hf_stamp stamp)
{
	uint8_t key[KEY_BYTES];
	/* The version is the time in milliseconds, so each round's entry replaces the last. */
	const struct hf_kv_entry entry = {
		.key = key,
		.key_length = KEY_BYTES,
		.body = bits,
		.body_length = (d->count + 7) / 8,
		.expires = { stamp.tenths + ENTRY_TTL },
		.version =
			HF_STAMP_EPOCH * 1000ULL + stamp.tenths * (1000ULL / HF_STAMPS_PER_SECOND),
		.author = d->self_id,
	};

	write_entry_key(key, kind, d->self_id, d->digest);
	callbacks->publish(callbacks->context, &entry);
}

static void publish_round(const struct hf_blackhole_detector *d,
			  const struct hf_blackhole_callbacks *callbacks, struct hf_stamp stamp)
{
	uint8_t filtered[HF_KV_BODY_MAX] = { 0 };
	bool has_filtered = false;

	publish_bitmap(d, callbacks, HF_KV_PROBES_ARRIVED, d->arrived_here, stamp);
	for (uint32_t i = 0; i < d->count; i++) {
		if (d->watched[i].is_filtered)
			setbit(filtered, i);
		has_filtered |= d->watched[i].is_filtered;
	}
	if (has_filtered)
		publish_bitmap(d, callbacks, HF_KV_PROBES_FILTERED, filtered, stamp);
}

static bool have_all_nodes_reported(const struct hf_blackhole_detector *d, struct hf_ms now)
{
	for (uint32_t i = 0; i < d->peer_count; i++)
		if (!d->peer[i].last_report.ms ||
		    now.ms - d->peer[i].last_report.ms > REPORT_TIMEOUT_MS)
			return false;
	/* This node's own ID is 0 until the cluster's nodes are known. */
	return d->self_id;
}

static void set_reach(struct hf_watched_service *w, enum hf_reach reach, const char *unknown_reason)
{
	w->reach = reach;
	w->unknown_reason = unknown_reason;
	w->missed_rounds = 0;
}

/* Counts a round in which no node got a probe for the service. From the time that the service is
 * suspect, it counts as filtered if clients' packets arrive, here or at another node. */
static void count_miss(struct hf_watched_service *w, const struct hf_blackhole_callbacks *callbacks,
		       bool is_filtered_elsewhere, struct hf_ms now)
{
	if (!w->missed_rounds && !w->is_in_outage)
		w->lost_at = HF_MS(now.ms - HF_BLACKHOLE_ROUND_MS);
	w->missed_rounds += w->missed_rounds < UINT8_MAX;
	if (w->missed_rounds == SUSPECT_ROUNDS)
		w->packets_baseline = callbacks->count_packets(callbacks->context, &w->service);
	else if (w->missed_rounds > SUSPECT_ROUNDS)
		w->is_filtered = is_filtered_elsewhere ||
				 callbacks->count_packets(callbacks->context, &w->service) >
					 w->packets_baseline;
}

static void update_hit_rate(struct hf_hit_rate *hit_rate)
{
	if (!hit_rate->is_hit) {
		hit_rate->rounds_since_hit++;
		return;
	}
	hit_rate->rounds += 1 + MIN(hit_rate->rounds_since_hit, RATE_HITS_MAX);
	hit_rate->hits++;
	hit_rate->rounds_since_hit = 0;
	hit_rate->is_hit = false;
	if (hit_rate->hits > RATE_HITS_MAX) {
		hit_rate->rounds /= 2;
		hit_rate->hits /= 2;
	}
}

bool hf_hit_rate_is_known(const struct hf_hit_rate *hit_rate)
{
	return hit_rate->hits >= RATE_HITS_MIN;
}

/* Returns how many hits were expected since the last one, or 0 if the rate is not known. */
uint32_t hf_hit_rate_missed_hits(const struct hf_hit_rate *hit_rate)
{
	return hf_hit_rate_is_known(hit_rate)
		       ? (uint64_t)hit_rate->rounds_since_hit * hit_rate->hits / hit_rate->rounds
		       : 0;
}

/* Counts a round in which a node got a probe for the service. */
static void count_arrival(struct hf_watched_service *w)
{
	update_hit_rate(&w->hit_rate);
	for (int i = 0; i < HF_ROUTERS_MAX && w->was_probed; i++)
		update_hit_rate(&w->own_hit_rate[i]);
	w->has_ever_arrived = true;
	w->is_filtered = false;
	set_reach(w, HF_REACH_ARRIVES, "");
}

static bool has_port_or_vip_range(const struct hf_config_service *service)
{
	return service->port != service->last_port || !hf_prefix_is_host(&service->vips);
}

/* What is known about a group of services: those of a VIP, or of an address family. */
struct service_group {
	/* Each is true if it applies to any service of the group. `arrives`: probes currently
	 * arrive. */
	bool has_ever_arrived, arrives, is_filtered;
};

static void add_to_group(struct service_group *group, const struct hf_watched_service *w)
{
	group->has_ever_arrived |= w->has_ever_arrived;
	group->arrives |= w->reach == HF_REACH_ARRIVES && w->missed_rounds <= SUSPECT_ROUNDS;
	group->is_filtered |= w->is_filtered;
}

/* Whether the service's probes may be filtered because those of another service in the group are. A
 * filter can be detected only at services that have clients, so for an idle service it must be
 * inferred. It is ruled out if this service's probes used to arrive, and some in the group still
 * do. */
static bool may_share_filter(const struct hf_watched_service *w, const struct service_group *group)
{
	return group->is_filtered && !(group->arrives && w->has_ever_arrived);
}

/* Updates the state of a service for which no probe has arrived in this round. `inconclusive` is
 * the reason why that proves nothing, or NULL. set_reach() resets `missed_rounds`, so filtered and
 * inconclusive rounds restart the count. */
static void evaluate_service(struct hf_watched_service *w, const char *inconclusive,
			     const struct service_group *vip, const struct service_group *family)
{
	if (w->is_filtered)
		set_reach(w, HF_REACH_UNKNOWN, "routers deliver clients' packets, but no probes");
	else if (inconclusive)
		set_reach(w, HF_REACH_UNKNOWN, inconclusive);
	if (w->missed_rounds <
	    (w->has_ever_arrived ? HF_BLACKHOLE_LOST_ROUNDS : HF_BLACKHOLE_NEW_LOST_ROUNDS))
		return;
	if (may_share_filter(w, vip) || may_share_filter(w, family)) {
		set_reach(w, HF_REACH_UNKNOWN, "routers filter the probes for other services, too");
		return;
	}
	w->unknown_reason = "";
	/* It is no outage if the probed port may be closed on purpose: no probe has ever arrived,
	 * and either other ports of the VIP are open, or the probe tests just one point of a
	 * range. */
	w->reach = !w->has_ever_arrived &&
				   (vip->has_ever_arrived || has_port_or_vip_range(&w->service))
			   ? HF_REACH_NEVER_ARRIVED
			   : HF_REACH_LOST;
}

/* Evaluates the services of one VIP, which start at index `first`. `families` has the groups for
 * IPv4 and IPv6. Returns the index of the next VIP's first service. */
static uint32_t evaluate_vip(struct hf_blackhole_detector *d,
			     const struct hf_blackhole_callbacks *callbacks, uint32_t first,
			     const struct service_group families[2], struct hf_ms now)
{
	const struct hf_prefix *vips = &d->watched[first].service.vips;
	struct service_group vip = { false };
	uint32_t end = first;

	for (; end < d->count && hf_prefix_equal(&d->watched[end].service.vips, vips); end++)
		add_to_group(&vip, &d->watched[end]);
	for (uint32_t i = first; i < end; i++) {
		struct hf_watched_service *w = &d->watched[i];

		if (isset(d->arrived_anywhere, i)) {
			count_arrival(w);
		} else {
			if (w->was_probed)
				count_miss(w, callbacks, isset(d->filtered_elsewhere, i), now);
			evaluate_service(w,
					 d->do_all_nodes_report
						 ? callbacks->inconclusive_reason(
							   callbacks->context, &w->service)
						 : NOT_ALL_NODES_REPORT,
					 &vip, &families[vips->address.family == 6]);
		}
		w->was_probed = false;
	}
	return end;
}

/* Reports the outages that have begun (if `is_lost`) or ended (if not). An outage ends only when a
 * probe or a client's packet arrives, and not when probes become inconclusive. */
static void report_outages(struct hf_blackhole_detector *d,
			   const struct hf_blackhole_callbacks *callbacks, bool is_lost)
{
	const struct hf_watched_service *first = NULL;
	uint32_t count = 0;

	for (struct hf_watched_service *w = d->watched; w < d->watched + d->count; w++) {
		/* Skip a service that was reported already, or whose state gives no reason to
		 * report it. */
		if (w->is_in_outage == is_lost ||
		    !(is_lost ? w->reach == HF_REACH_LOST
			      : w->reach == HF_REACH_ARRIVES || w->is_filtered))
			continue;
		w->is_in_outage = is_lost;
		first = count++ ? first : w;
	}
	if (first)
		callbacks->report_outage(callbacks->context, first, count, is_lost);
}

/* Sends probes for one class of services: with `are_missed`, those whose last probes are missing,
 * and otherwise the rest. The number per round is limited, so it continues where the last round
 * stopped. */
static void probe_services(struct hf_blackhole_detector *d,
			   const struct hf_blackhole_callbacks *callbacks, bool are_missed)
{
	uint32_t *cursor = &d->probe_cursor[are_missed];

	for (uint32_t i = 0, sent = 0; i < d->count && sent < HF_BLACKHOLE_SERVICES_PER_ROUND;
	     i++) {
		struct hf_watched_service *w;

		*cursor = (*cursor + 1) % d->count;
		w = &d->watched[*cursor];
		if ((w->missed_rounds > 0) != are_missed)
			continue;
		callbacks->send_probes(callbacks->context, &w->service, *cursor,
				       w->missed_rounds >= SUSPECT_ROUNDS &&
						       w->missed_rounds <
							       HF_BLACKHOLE_NEW_LOST_ROUNDS
					       ? PROBES_IF_SUSPECT
					       : PROBES_NORMAL);
		w->was_probed = true;
		sent++;
	}
}

/* Evaluates the last round, publishes this node's report, and sends the next probes. */
void hf_blackhole_run_round(struct hf_blackhole_detector *d,
			    const struct hf_blackhole_callbacks *callbacks, struct hf_stamp stamp,
			    struct hf_ms now)
{
	struct service_group families[2] = { { false } };

	d->do_all_nodes_report = have_all_nodes_reported(d, now);
	for (const struct hf_watched_service *w = d->watched; w < d->watched + d->count; w++)
		add_to_group(&families[w->service.vips.address.family == 6], w);
	for (uint32_t i = 0; i < d->count;)
		i = evaluate_vip(d, callbacks, i, families, now);
	/* First the outages that have begun, and then those that have ended. */
	report_outages(d, callbacks, true);
	report_outages(d, callbacks, false);
	if (d->self_id)
		publish_round(d, callbacks, stamp);
	clear_bits(d);
	/* Send no probes unless all nodes report. A node that does not report may run an older
	 * release, which would forward probes to backends. */
	if (!d->do_all_nodes_report)
		return;
	/* First the services whose probes are missing, and then the others. */
	probe_services(d, callbacks, true);
	probe_services(d, callbacks, false);
}
