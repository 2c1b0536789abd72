// SPDX-License-Identifier: BSD-2-Clause
/* Handles the requests that lbbgp gets from its node's lbnode and from operators
 * (proto/bgp.proto). */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "bgp/core/cover.h"
#include "bgp/daemon_state.h"
#include "bgp/core/sent.h"
#include "bgp/device.h"
#include "bgp/files.h"
#include "lib/base/array.h"
#include "lib/daemon/log_message.h"
#include "lib/base/format.h"
#include "lib/socket/seqpacket.h"
#include "lib/version.h"
#include "proto/bgp.pb-c.h"

#define VIPS_PER_PAGE 200 /* a reply with this many VIPs fits a packet easily */
#define DRAIN_SIZE    2	  /* the texts of a drain need the room of so many VIPs */
#define SESSIONS_MAX  64  /* per reply */

static bool reply_result(const char *error, struct hf_connection *to)
{
	Holdfast__BgpResult body = HOLDFAST__BGP_RESULT__INIT;

	body.error = (char *)error;
	return hf_connection_send_body(to, &body.base) == 0;
}

/* A `length` of 0 means a single address. */
static bool parse_prefix(const ProtobufCBinaryData *bytes, uint32_t length,
			 struct hf_prefix *prefix)
{
	struct hf_address address = { .family = bytes->len == 4 ? 4 : 6 };

	if ((bytes->len != 4 && bytes->len != 16) || length > 8 * bytes->len)
		return false;
	memcpy(address.word, bytes->data, bytes->len);
	*prefix = hf_prefix_of(&address, length ? length : 8 * bytes->len);
	return true;
}

static uint32_t count_advertised(const struct hf_announcer *a)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < a->count; i++)
		count += hf_vip_is_advertised(&a->vips[i]);
	return count;
}

static bool parse_lease_vips(struct hf_bgp *b, const Holdfast__Lease *lease)
{
	if (lease->first)
		b->pending_vip_count = 0;
	if (b->pending_vip_count + lease->n_vips > HF_VIPS_MAX)
		return false;
	if (!HF_ARRAY_RESERVE(b->pending_vips, b->pending_vip_count + lease->n_vips))
		return false;
	for (size_t i = 0; i < lease->n_vips; i++) {
		const Holdfast__LeaseVip *vip = lease->vips[i];
		struct hf_lease_vip *facts = &b->pending_vips[b->pending_vip_count];

		*facts = (struct hf_lease_vip){ .usable = vip->usable,
						.reachable = vip->reachable,
						.needed = vip->needed,
						.enabled = vip->open,
						.routable = vip->ways,
						.nodes = vip->nodes,
						.is_removed = vip->leaving,
						.is_cut_off = vip->is_cut_off,
						.decision = { vip->decision, vip->is_drained } };
		if (facts->nodes > HF_CONFIG_VIP_NODES_MAX)
			facts->nodes = 0;
		snprintf(facts->service, sizeof(facts->service), "%s", vip->service);
		if (!parse_prefix(&vip->address, vip->length, &facts->prefix))
			return false;
		b->pending_vip_count++;
	}
	return true;
}

static bool parse_lease_speakers(struct hf_bgp *b, const Holdfast__Lease *lease)
{
	struct hf_speaker *speaker = calloc(lease->n_nodes + 1, sizeof(*speaker));
	int err = speaker ? 0 : -ENOMEM;

	for (size_t i = 0; !err && i < lease->n_nodes; i++)
		speaker[i] = (struct hf_speaker){ .id = lease->nodes[i]->id,
						  .weight = lease->nodes[i]->weight,
						  .config = lease->nodes[i]->config,
						  .missing_vips = lease->nodes[i]->lacks };
	if (!err)
		err = hf_speakers_set(&b->speakers, lease->self, speaker, lease->n_nodes);
	free(speaker);
	return !err;
}

/* Lists in `answer` the interfaces that have a BGP session but no data plane attached, so that
 * lbnode can attach it there. */
static void find_unattached_links(struct hf_bgp *b, const Holdfast__Lease *lease,
				  Holdfast__LeaseTaken *answer)
{
	static char *names[HF_SESSIONS_MAX];
	const struct hf_sessions *all = &b->driver.poll.sessions;

	hf_links_update(&b->links, all, hf_now());
	b->announcer.has_unattached_link = false;
	answer->open_links = names;
	for (uint32_t i = 0; lease->n_interfaces && i < all->count; i++) {
		const struct hf_session *s = &all->session[i];

		if (!s->is_expected || !hf_link_is_unattached(&b->links.link[i], lease->interfaces,
							      lease->n_interfaces))
			continue;
		names[answer->n_open_links++] = b->links.link[i].name[0];
		b->announcer.has_unattached_link |= s->established && s->history.has_exported;
	}
}

static bool handle_lease(struct hf_bgp *b, const Holdfast__Lease *lease, struct hf_connection *to)
{
	Holdfast__LeaseTaken body = HOLDFAST__LEASE_TAKEN__INIT;

	if (!parse_lease_vips(b, lease) || (lease->first && !parse_lease_speakers(b, lease)))
		return false;
	if (lease->last) {
		struct hf_ms now = hf_now(), sent = HF_MS(lease->sent_ms);

		snprintf(b->lbnode_version, sizeof(b->lbnode_version), "%s", lease->program);
		snprintf(b->not_ready_reason, sizeof(b->not_ready_reason), "%s", lease->why_not);
		if (hf_vip_sets_choose(&b->sets, &b->speakers, b->pending_vips,
				       b->pending_vip_count, now) < 0)
			hf_error("no memory to choose which nodes announce which VIP: this one "
				 "announces all");
		b->pending_vip_count = hf_sent_shed(&b->announcer, &b->driver.poll, b->pending_vips,
						    b->pending_vip_count);
		find_unattached_links(b, lease, &body);
		b->announcer.is_alone = lease->is_alone;
		b->announcer.is_forced = lease->is_forced;
		if (hf_announcer_renew_lease(&b->announcer, lease->ready, lease->draining,
					     b->pending_vips, b->pending_vip_count,
					     sent.ms < now.ms ? sent : now) < 0)
			hf_error("no memory for lbnode's lease of %u VIPs", b->pending_vip_count);
		b->pending_vip_count = 0;
		if (hf_announcer_apply_decisions(&b->announcer))
			hf_drains_save(b->options.instance, &b->announcer);
		hf_lease_end_save(b->options.instance, b->announcer.lease_until);
		hf_bgp_tick(b);
	}
	body.withdrawn = !count_advertised(&b->announcer) && hf_driver_is_settled(&b->driver) &&
			 !hf_has_restarting_router(&b->driver.poll);
	body.can_announce = b->announcer.ready && !b->announcer.drained &&
			    hf_has_accepting_router(&b->announcer, &b->driver.poll);
	body.lacks = hf_cover_lacking_vips(&b->announcer);
	for (uint32_t i = 0; i < b->announcer.count; i++)
		body.is_needed |= b->announcer.vips[i].is_last_resort;
	return hf_connection_send_body(to, &body.base) == 0;
}

static void set_origin(struct hf_drain_origin *origin, const Holdfast__DrainVip *request)
{
	origin->set_at = hf_wall_clock();
	snprintf(origin->author, sizeof(origin->author), "%s", request->author);
	snprintf(origin->reason, sizeof(origin->reason), "%s", request->reason);
	hf_text_sanitize(origin->author);
	hf_text_sanitize(origin->reason);
}

static const char *drain_vip(struct hf_bgp *b, const Holdfast__DrainVip *request)
{
	bool all = !request->address.len;
	struct hf_prefix prefix;
	char text[HF_ADDRESS_TEXT];

	if (!all && !parse_prefix(&request->address, request->length, &prefix))
		return "this is not an IP address";
	if (!all && !hf_announcer_find(&b->announcer, &prefix))
		return "no service of this node has this VIP";
	if (hf_announcer_drain(&b->announcer, all ? NULL : &prefix, request->drained, hf_now()) < 0)
		return "out of memory";
	if (!all && request->decision)
		hf_announcer_set_decision(
			&b->announcer, &prefix,
			(struct hf_vip_decision){ request->decision, request->drained }, hf_now());
	set_origin(all ? &b->announcer.origin : &hf_announcer_find(&b->announcer, &prefix)->origin,
		   request);
	hf_log_change(HF_LOG_NOTICE,
		      HF_FORMAT("%s %s%s", all ? "all VIPs" : hf_vips_format(&prefix, text),
				request->drained ? "drained" : "not drained any more",
				request->decision ? "" : HF_FORMAT(" on %s", b->config->node.name)),
		      request->author, request->reason);
	hf_bgp_tick(b);
	if (hf_drains_save(b->options.instance, &b->announcer) < 0)
		return "done, but a restart of lbbgp will undo it; see its log";
	return "";
}

/* Static storage for the parts of a status reply, which are too large for the stack. */
static struct {
	Holdfast__VipState vips[VIPS_PER_PAGE], *vip_list[VIPS_PER_PAGE];
	char addresses[VIPS_PER_PAGE][HF_ADDRESS_TEXT];
	Holdfast__OtherRoute other_routes[VIPS_PER_PAGE];
	Holdfast__NodeDrain drains[VIPS_PER_PAGE], node_drain;
	char other_prefixes[VIPS_PER_PAGE][HF_ADDRESS_TEXT];
	Holdfast__SessionState sessions[SESSIONS_MAX], *session_list[SESSIONS_MAX];
	char *interfaces[SESSIONS_MAX][HF_LINK_INTERFACES];
	char *families[SESSIONS_MAX][HF_FAMILIES], *missing[SESSIONS_MAX][HF_FAMILIES];
	uint32_t exported[SESSIONS_MAX][HF_FAMILIES], announced[SESSIONS_MAX][HF_FAMILIES];
	protobuf_c_boolean exports_known[SESSIONS_MAX][HF_FAMILIES];
	char fixed_texts[SESSIONS_MAX][HF_FAMILIES][HF_ADDRESS_TEXT];
	char *fixed_routes[SESSIONS_MAX][HF_FAMILIES];
	char *problems[HF_PROBLEMS_MAX];
	struct hf_problems texts;
	Holdfast__BgpCount counts[16], *count_list[16];
} page;

static bool is_elsewhere(const struct hf_vip *vip)
{
	return vip->state == HF_VIP_WITHDRAWN && vip->reason == HF_VIP_REASON_ELSEWHERE;
}

static Holdfast__OtherRoute *fill_other_route(const struct hf_bgp *b, const struct hf_vip *vip,
					      uint32_t i)
{
	const struct hf_other_route *route = hf_find_other_route(vip, &b->driver.poll);
	Holdfast__OtherRoute *to = &page.other_routes[i];

	if (!route)
		return NULL;
	holdfast__other_route__init(to);
	to->prefix = (char *)hf_prefix_format(&route->prefix, page.other_prefixes[i]);
	to->protocol = (char *)route->protocol;
	to->is_aggregate = route->prefix.length < vip->facts.prefix.length;
	return to;
}

/* Returns `to`, or NULL if the origin is unknown. */
static Holdfast__NodeDrain *fill_drain(const struct hf_drain_origin *origin,
				       Holdfast__NodeDrain *to)
{
	holdfast__node_drain__init(to);
	to->author = (char *)origin->author;
	to->reason = (char *)origin->reason;
	to->set_at = origin->set_at;
	return origin->set_at ? to : NULL;
}

static void fill_vip(const struct hf_bgp *b, const struct hf_vip *vip, uint32_t i, struct hf_ms now)
{
	const struct hf_vip_set *set = hf_vip_sets_find(&b->sets, &vip->facts.prefix);
	Holdfast__VipState *to = &page.vips[i];

	holdfast__vip_state__init(to);
	page.vip_list[i] = to;
	to->address = (char *)hf_vips_format(&vip->facts.prefix, page.addresses[i]);
	to->state = (char *)hf_vip_state_name(vip->state);
	to->why = (char *)hf_vip_reason_text(vip->reason);
	to->since_ms = now.ms - vip->since.ms;
	if ((vip->state == HF_VIP_HELD || vip->state == HF_VIP_DRAINING) && !vip->is_last_resort &&
	    vip->until.ms > now.ms)
		to->left_ms = vip->until.ms - now.ms;
	to->usable = vip->facts.usable;
	to->reachable = vip->facts.reachable;
	to->needed = vip->facts.needed;
	to->service = (char *)vip->facts.service;
	to->drained = vip->drained;
	to->drain = vip->drained ? fill_drain(&vip->origin, &page.drains[i]) : NULL;
	to->wanted = vip->facts.nodes;
	to->elsewhere = is_elsewhere(vip);
	to->last_resort = vip->is_last_resort;
	to->unsent = hf_vip_is_unsent(vip, &b->driver.poll);
	to->other_route = fill_other_route(b, vip, i);
	if (!set)
		return;
	to->nodes = (uint64_t *)set->node;
	to->n_nodes = set->count;
	to->chosen_ms = now.ms - set->since.ms;
}

/* Fills in the settings of bird.conf that can be seen from the session. */
static void fill_settings(const struct hf_session *s, uint32_t i)
{
	static char *const modes[] = { [HF_RESTART_UNKNOWN] = "",
				       [HF_RESTART_OFF] = "off",
				       [HF_RESTART_AWARE] = "aware",
				       [HF_RESTART_ON] = "on" };
	Holdfast__SessionState *to = &page.sessions[i];

	to->internal = s->is_internal;
	to->graceful_restart = modes[s->restart_mode];
	to->fixed_routes = page.fixed_routes[i];
	for (int f = HF_IPV4; f < HF_FAMILIES; f++)
		if (s->channel[f].fixed_route.address.family)
			to->fixed_routes[to->n_fixed_routes++] = (char *)hf_prefix_format(
				&s->channel[f].fixed_route, page.fixed_texts[i][f]);
}

static void fill_session(const struct hf_bgp *b, const struct hf_session *s, uint32_t i)
{
	Holdfast__SessionState *to = &page.sessions[i];
	size_t count = 0;

	holdfast__session_state__init(to);
	page.session_list[i] = to;
	to->name = (char *)s->name;
	to->neighbour = (char *)s->neighbour;
	to->state = (char *)s->state;
	to->error = (char *)s->error;
	to->expected = s->is_expected;
	to->resets = s->history.resets;
	to->restarting = s->is_restarting;
	to->bfd_never_up = hf_session_lacks_bfd(s) && !s->history.has_lost_bfd;
	fill_settings(s, i);
	to->n_interfaces = b->links.link[i].count;
	to->interfaces = page.interfaces[i];
	for (size_t k = 0; k < to->n_interfaces; k++)
		page.interfaces[i][k] = (char *)b->links.link[i].name[k];
	for (int f = HF_IPV4; f < HF_FAMILIES; f++) {
		if (!s->channel[f].exists)
			continue;
		page.families[i][count] = f == HF_IPV4 ? "ipv4" : "ipv6";
		page.exported[i][count] = s->channel[f].exported;
		page.exports_known[i][count] = s->channel[f].has_counts;
		page.announced[i][count] =
			hf_exports_expected(&b->driver.poll.exports, (enum hf_family_index)f);
		page.missing[i][count++] = (char *)s->channel[f].missing;
	}
	to->families = page.families[i];
	to->exported = page.exported[i];
	to->announced = page.announced[i];
	to->missing = page.missing[i];
	to->told = page.exports_known[i];
	to->n_told = to->n_families = to->n_exported = to->n_announced = to->n_missing = count;
}

static void fill_bgp_counters(const struct hf_bgp *b, Holdfast__BgpState *to)
{
	const struct hf_driver_counters *c = &b->driver.cli.counters;
	const struct {
		const char *name;
		uint64_t count;
	} all[] = {
		{ "configured", c->configured },
		{ "refused", c->refused },
		{ "undone", c->undone },
		{ "restored", c->restored },
		{ "reconfigured_by_others", c->reconfigured },
		{ "timeouts", c->timeouts },
		{ "connections", c->connections },
	};

	to->n_counters = sizeof(all) / sizeof(all[0]);
	to->counters = page.count_list;
	for (size_t i = 0; i < to->n_counters; i++) {
		holdfast__bgp_count__init(&page.counts[i]);
		page.counts[i].name = (char *)all[i].name;
		page.counts[i].count = all[i].count;
		page.count_list[i] = &page.counts[i];
	}
}

static void fill_problems(const struct hf_bgp *b, Holdfast__BgpState *to, struct hf_ms now)
{
	hf_problems_of_bird(&page.texts, &b->config->bgp, &b->driver,
			    hf_device_is_up(b->device, b->config->bgp.device));
	hf_problems_of_vips(&page.texts, &b->announcer, b->not_ready_reason, now);
	if (b->reload_error[0])
		hf_problems_add(&page.texts, HOLDFAST__PROBLEM__RELOAD_REFUSED,
				"the last reload was refused: %s", b->reload_error);
	for (uint32_t i = 0; i < page.texts.count; i++)
		page.problems[i] = page.texts.text[i];
	to->problems = page.problems;
	to->problem_codes = page.texts.code;
	to->n_problems = to->n_problem_codes = page.texts.count;
}

static void fill_bird(const struct hf_bgp *b, Holdfast__BgpState *to)
{
	const struct hf_bird_poll *poll = &b->driver.poll;

	to->router_id = (char *)poll->router_id;
	to->bird_conf = (char *)b->driver.apply.bird_conf;
	to->bird = (char *)b->driver.cli.version;
	to->include = (char *)b->config->bgp.include;
	to->device = (char *)b->config->bgp.device;
	to->settled = hf_driver_is_settled(&b->driver);
	to->is_looking = poll->is_outdated;
	to->sessions = page.session_list;
	to->n_sessions = poll->is_known ? MIN(poll->sessions.count, SESSIONS_MAX) : 0;
	for (uint32_t i = 0; i < to->n_sessions; i++)
		fill_session(b, &poll->sessions.session[i], i);
}

static bool reply_state(const struct hf_bgp *b, uint32_t from, struct hf_connection *to)
{
	Holdfast__BgpState body = HOLDFAST__BGP_STATE__INIT;
	const struct hf_announcer *a = &b->announcer;
	struct hf_ms now = hf_now();
	uint32_t count = 0, used = 0, next;

	for (next = from; next < a->count && used < VIPS_PER_PAGE; next++) {
		if (hf_vip_is_gone(&a->vips[next]))
			continue;
		fill_vip(b, &a->vips[next], count++, now);
		used += 1 + DRAIN_SIZE * a->vips[next].drained;
	}
	body.vips = page.vip_list;
	body.n_vips = count;
	body.next = next < a->count ? next : 0;
	for (uint32_t i = 0; i < a->count; i++)
		body.vip_count += !is_elsewhere(&a->vips[i]) && !hf_vip_is_gone(&a->vips[i]);
	body.out_count = count_advertised(a);
	body.node = (char *)b->config->node.name;
	body.local_as = b->config->bgp.local_as;
	body.weight = b->config->bgp.ucmp ? b->config->node.weight : 0;
	body.next_hops = b->config->bgp.steady.next_hops;
	body.version = HF_VERSION;
	body.lbnode = (char *)b->lbnode_version;
	body.lease_ms = a->lease_until.ms > now.ms ? a->lease_until.ms - now.ms : 0;
	body.ready = a->has_lease && a->ready;
	body.why_not = (char *)b->not_ready_reason;
	body.draining = a->draining;
	body.drained = a->drained;
	body.drain = a->drained ? fill_drain(&a->origin, &page.node_drain) : NULL;
	fill_bird(b, &body);
	fill_problems(b, &body, now);
	fill_bgp_counters(b, &body);
	return hf_connection_send_body(to, &body.base) == 0;
}

/* Sends the TUN device's descriptor to the new lbbgp, releases the lock file, and stops the event
 * loop. */
static bool handle_hand_over(struct hf_bgp *b, struct hf_connection *to)
{
	Holdfast__FromBgp message = HOLDFAST__FROM_BGP__INIT;
	Holdfast__BgpResult body = HOLDFAST__BGP_RESULT__INIT;

	message.body_case = HOLDFAST__FROM_BGP__BODY_RESULT;
	message.result = &body;
	if (hf_seqpacket_send(to->fd, &message.base, b->device) < 0)
		return false;
	b->handed_over = true;
	close(b->lock);
	b->lock = -1;
	uv_stop(&b->loop);
	return true;
}

static bool handle_reload(struct hf_bgp *b, bool is_dry_run, struct hf_connection *to)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)hf_bgp_reload(b, is_dry_run);
	hf_bgp_tick(b);
	return hf_connection_send_body(to, &body.base) == 0;
}

bool hf_bgp_handle_request(void *context, struct hf_connection *from,
			   const ProtobufCMessage *message)
{
	const Holdfast__ToBgp *m = (const Holdfast__ToBgp *)message;
	struct hf_bgp *b = context;

	if (b->handed_over)
		return false;
	switch (m->body_case) {
	case HOLDFAST__TO_BGP__BODY_LEASE:
		return handle_lease(b, m->lease, from);
	case HOLDFAST__TO_BGP__BODY_DRAIN:
		return reply_result(drain_vip(b, m->drain), from);
	case HOLDFAST__TO_BGP__BODY_HAND_OVER:
		return handle_hand_over(b, from);
	case HOLDFAST__TO_BGP__BODY_ASK:
		hf_links_update(&b->links, &b->driver.poll.sessions, hf_now());
		return reply_state(b, m->ask->from, from);
	case HOLDFAST__TO_BGP__BODY_LOG:
		return hf_log_send_lines(m->log->after, from);
	case HOLDFAST__TO_BGP__BODY_RELOAD:
	case HOLDFAST__TO_BGP__BODY_TRIAL:
		return handle_reload(b, m->body_case == HOLDFAST__TO_BGP__BODY_TRIAL, from);
	case HOLDFAST__TO_BGP__BODY__NOT_SET:
	default: /* a request of a later version */
		return false;
	}
}
