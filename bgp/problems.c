// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/problems.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "bgp/core/include.h"
#include "lib/base/log.h"

void hf_problems_add(struct hf_problems *p, Holdfast__Problem code, const char *format, ...)
{
	va_list arguments;

	if (p->count == HF_PROBLEMS_MAX) {
		p->code[p->count - 1] = HOLDFAST__PROBLEM__OTHER_PROBLEM;
		snprintf(p->text[p->count - 1], HF_PROBLEM_SIZE, "and more");
		return;
	}
	p->code[p->count] = code;
	va_start(arguments, format);
	vsnprintf(p->text[p->count++], HF_PROBLEM_SIZE, format, arguments);
	va_end(arguments);
}

static void add_bird_error(struct hf_problems *p, const struct hf_config_bgp *config,
			   const struct hf_driver *d)
{
	switch (d->cli.error) {
	case HF_BIRD_ERROR_NONE:
		return;
	case HF_BIRD_ERROR_UNREACHABLE:
		hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_UNREACHABLE,
				"can't reach BIRD at %s: %s; check that it runs, and that lbbgp's "
				"user is in the group of the socket",
				config->bird_socket, d->cli.reason);
		return;
	case HF_BIRD_ERROR_TIMEOUT:
		hf_problems_add(
			p, HOLDFAST__PROBLEM__BIRD_SILENT,
			"BIRD does not answer at %s: it hangs or is busy; `systemctl restart bird`",
			config->bird_socket);
		return;
	case HF_BIRD_ERROR_UNSUPPORTED:
		hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_UNSUPPORTED,
				"the program at %s is not BIRD 2.0 or newer: it said %.100s",
				config->bird_socket, d->cli.reason);
		return;
	case HF_BIRD_ERROR_FILE:
		hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_FILE_UNWRITABLE,
				"can't write %s: %s; until then single VIPs are neither announced "
				"nor withdrawn",
				config->include, d->cli.reason);
		return;
	case HF_BIRD_ERROR_BAD_CONFIG:
		hf_problems_add(
			p, HOLDFAST__PROBLEM__BIRD_CONFIG_REFUSED,
			"BIRD refuses its configuration: %.160s; until it is corrected, single "
			"VIPs are neither announced nor withdrawn; `birdc configure check`",
			d->cli.reason);
		return;
	case HF_BIRD_ERROR_NOT_INCLUDED:
		hf_problems_add(
			p, HOLDFAST__PROBLEM__BIRD_FILE_NOT_INCLUDED,
			"BIRD's configuration does not include %s; add `include \"%.*s/*.conf\";`",
			config->include, (int)(strrchr(config->include, '/') - config->include),
			config->include);
		return;
	case HF_BIRD_ERROR_DENIED:
		hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_COMMAND_REFUSED,
				"BIRD refused a command of lbbgp: %.160s", d->cli.reason);
		return;
	}
}

static void add_channel(struct hf_problems *p, const struct hf_driver *d,
			const struct hf_session *s, enum hf_family_index family, uint32_t expected)
{
	const struct hf_channel *channel = &s->channel[family];
	int number = family == HF_IPV4 ? 4 : 6;

	if (!channel->exists || !s->established || (!expected && !channel->surplus))
		return;
	if (channel->up && !channel->has_counts && !d->poll.is_fresh)
		hf_problems_add(p, HOLDFAST__PROBLEM__EXPORTS_NOT_KNOWN,
				"it is not known which VIPs BIRD exports to %s; `birdc show "
				"protocols all %s`",
				s->name, s->name);
	if (channel->has_counts && channel->surplus && !d->poll.is_fresh)
		hf_problems_add(p, HOLDFAST__PROBLEM__EXPORTS_SURPLUS,
				"BIRD still announces %u VIPs to %s that are withdrawn",
				channel->surplus, s->name);
	if (!channel->up)
		hf_problems_add(p, HOLDFAST__PROBLEM__SESSION_WITHOUT_FAMILY,
				"session %s carries no IPv%d: the peer has not enabled it", s->name,
				number);
	else if (channel->has_counts && channel->is_limited && channel->exported < expected)
		hf_problems_add(
			p, HOLDFAST__PROBLEM__EXPORTS_MISSING,
			"BIRD exports %u of %u IPv%d VIPs to %s, because of a prefix limit: raise "
			"the session's `export limit`; `birdc show protocols all %s`",
			channel->exported, expected, number, s->name, s->name);
	else if (channel->has_counts && channel->lacks_paths && !d->poll.is_fresh)
		hf_problems_add(p, HOLDFAST__PROBLEM__SESSION_WITHOUT_ADD_PATHS,
				"BIRD exports %s to %s with only some of its next hops: the "
				"session needs `add paths tx` here, and `add paths rx` on the "
				"router; `lbbgp --print-bird-conf` has an example",
				channel->missing, s->name);
	else if (channel->has_counts && channel->exported < expected && !d->poll.is_fresh)
		hf_problems_add(p, HOLDFAST__PROBLEM__EXPORTS_MISSING,
				"BIRD exports %u of %u IPv%d VIPs to %s, but not %s, for example: "
				"an export filter rejects them, or a better route replaces them; "
				"`birdc show route export %s`",
				channel->exported, expected, number, s->name, channel->missing,
				s->name);
}

static const char *explain_down(const struct hf_session *s)
{
	if (s->history.hit_prefix_limit)
		return "the router has ended it for exceeding its prefix limit";
	if (s->is_restarting)
		return "the router restarts gracefully, and keeps its routes meanwhile";
	if (strstr(s->error, "Route limit exceeded"))
		return "BIRD has ended it for exceeding a prefix limit in bird.conf";
	return s->is_disabled && !s->error[0] ? "someone has disabled it in BIRD" : s->error;
}

/* A session that exceeds the router's prefix limit keeps coming up briefly, so it counts as down
 * even while it is established. */
static bool is_down(const struct hf_session *s)
{
	return s->is_expected && !s->dynamic && (!s->established || s->history.hit_prefix_limit);
}

/* Sessions that are down for the same reason are reported as one problem. */
static void add_down_session(struct hf_problems *p, const struct hf_sessions *all, uint32_t at)
{
	const struct hf_session *s = &all->session[at];
	const char *reason = explain_down(s);
	char others[32] = "";
	uint32_t same_reason_count = 0;

	for (uint32_t i = 0; i < all->count && reason[0]; i++) {
		const struct hf_session *other = &all->session[i];

		if (i == at || !is_down(other) || strcmp(explain_down(other), reason) != 0)
			continue;
		if (i < at)
			return;
		same_reason_count++;
	}
	if (same_reason_count)
		snprintf(others, sizeof(others), ", like %u other%s", same_reason_count,
			 same_reason_count > 1 ? "s" : "");
	hf_problems_add(p, HOLDFAST__PROBLEM__SESSION_DOWN,
			"session %s with %s is not up%s%s%s; `birdc show protocols all %s`",
			s->name, s->neighbour, others, reason[0] ? ": " : "", reason, s->name);
}

static void add_session_state(struct hf_problems *p, const struct hf_sessions *all, uint32_t at)
{
	const struct hf_session *s = &all->session[at];

	if (is_down(s))
		add_down_session(p, all, at);
	else if (s->dynamic && !s->has_child)
		hf_problems_add(p, HOLDFAST__PROBLEM__SESSION_DOWN,
				"session %s is not up: %s; `birdc show protocols all %s`", s->name,
				s->is_disabled ? explain_down(s) : "no router has begun it",
				s->name);
	else if (hf_session_lacks_bfd(s) && s->history.has_lost_bfd)
		hf_problems_add(p, HOLDFAST__PROBLEM__BFD_DOWN,
				"BFD with %s is not up, though session %s is: the router notices a "
				"dead node only after BGP's hold time; `lbctl doctor`",
				s->neighbour, s->name);
}

static void add_sessions(struct hf_problems *p, const struct hf_driver *d, bool device_is_up)
{
	bool carried[HF_FAMILIES] = { false, false };
	uint32_t expected[HF_FAMILIES] = { 0, 0 };

	for (int f = HF_IPV4; device_is_up && f < HF_FAMILIES; f++)
		expected[f] = hf_exports_expected(&d->poll.exports, (enum hf_family_index)f);
	for (uint32_t i = 0; i < d->poll.sessions.count; i++) {
		const struct hf_session *s = &d->poll.sessions.session[i];

		if (!s->is_expected)
			continue;
		add_session_state(p, &d->poll.sessions, i);
		for (int f = HF_IPV4; f < HF_FAMILIES; f++) {
			carried[f] |= s->channel[f].exists;
			add_channel(p, d, s, (enum hf_family_index)f, expected[f]);
		}
	}
	for (int f = HF_IPV4; f < HF_FAMILIES; f++)
		if (expected[f] && !carried[f])
			hf_problems_add(p, HOLDFAST__PROBLEM__SESSION_WITHOUT_FAMILY,
					"no BGP session of BIRD has an ipv%d channel: IPv%d VIPs "
					"are announced to no peer",
					f == HF_IPV4 ? 4 : 6, f == HF_IPV4 ? 4 : 6);
}

static void add_missing_peers(struct hf_problems *p, const struct hf_config_bgp *config,
			      const struct hf_driver *d)
{
	for (uint32_t i = 0; i < config->peer_count; i++) {
		bool found = false;

		for (uint32_t k = 0; k < d->poll.sessions.count; k++)
			found |= strcmp(config->peers[i], d->poll.sessions.session[k].name) == 0;
		if (!found)
			hf_problems_add(p, HOLDFAST__PROBLEM__PEER_MISSING,
					"bgp.peers names %s, but BIRD has no such BGP session",
					config->peers[i]);
	}
}

void hf_problems_of_bird(struct hf_problems *p, const struct hf_config_bgp *config,
			 const struct hf_driver *d, bool device_is_up)
{
	p->count = 0;
	if (!device_is_up)
		hf_problems_add(
			p, HOLDFAST__PROBLEM__DEVICE_DOWN,
			"the device %s is down, so all VIPs are withdrawn; `ip link set %s up`",
			config->device, config->device);
	add_bird_error(p, config, d);
	if (d->cli.is_unconfirmed)
		hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_CONFIG_ON_TRIAL,
				"BIRD's configuration is on trial (`birdc configure timeout`): "
				"single VIPs are neither announced nor withdrawn until it ends; "
				"`birdc configure status`");
	if (!d->poll.is_known) {
		if (d->cli.error == HF_BIRD_ERROR_NONE)
			hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_NOT_KNOWN_YET,
					"it is not known yet what BIRD announces");
		return;
	}
	for (int f = HF_IPV4; f < HF_FAMILIES; f++)
		if (d->poll.sessions.has_static[f] && !d->poll.sessions.is_static_up[f])
			hf_problems_add(p, HOLDFAST__PROBLEM__BIRD_PROTOCOL_DISABLED,
					"someone has disabled " HF_BIRD_STATIC
					"%d in BIRD, so its VIPs are withdrawn; `birdc "
					"enable " HF_BIRD_STATIC "%d`",
					f == HF_IPV4 ? 4 : 6, f == HF_IPV4 ? 4 : 6);
	add_sessions(p, d, device_is_up);
	add_missing_peers(p, config, d);
}

static bool is_withdrawn_by_fault(const struct hf_vip *vip)
{
	return !hf_vip_is_advertised(vip) && vip->is_in_lease &&
	       vip->reason < HF_VIP_REASON_NODE_DRAINED;
}

/* Adds one problem for each kind of fault that has withdrawn VIPs. */
static void add_withdrawn_vips(struct hf_problems *p, const struct hf_announcer *a)
{
	const struct hf_vip *first[HF_VIP_REASON_NODE_DRAINED] = { NULL };
	uint32_t count[HF_VIP_REASON_NODE_DRAINED] = { 0 };

	for (uint32_t i = 0; i < a->count; i++)
		if (is_withdrawn_by_fault(&a->vips[i]) && !count[a->vips[i].reason]++)
			first[a->vips[i].reason] = &a->vips[i];
	for (int reason = 0; reason < HF_VIP_REASON_NODE_DRAINED; reason++) {
		const struct hf_vip *vip = first[reason];
		char text[HF_ADDRESS_TEXT], others[40] = " is";

		if (!vip)
			continue;
		if (count[reason] > 1)
			snprintf(others, sizeof(others), " and %u other%s are", count[reason] - 1,
				 count[reason] > 2 ? "s" : "");
		hf_problems_add(p, HOLDFAST__PROBLEM__VIP_WITHDRAWN,
				"%s%s withdrawn: %s (%s: %u usable, %u of them reachable, "
				"%u needed)",
				hf_vips_format(&vip->facts.prefix, text), others,
				hf_vip_reason_text(vip->reason), vip->facts.service,
				vip->facts.usable, vip->facts.reachable, vip->facts.needed);
	}
}

void hf_problems_of_vips(struct hf_problems *p, const struct hf_announcer *a,
			 const char *not_ready_reason, struct hf_ms now)
{
	if (now.ms >= a->lease_until.ms)
		hf_problems_add(p, HOLDFAST__PROBLEM__LEASE_MISSING,
				"lbnode does not renew its lease, so the VIPs %s; check that it "
				"runs, and that its configuration has a `bgp` section",
				now.ms < a->lease_until.ms + HF_NO_LEASE_GRACE.ms
					? "are announced as a last resort, for a minute"
					: "are withdrawn");
	else if (!a->has_lease)
		hf_problems_add(p, HOLDFAST__PROBLEM__LEASE_MISSING,
				"lbnode has not sent a lease yet");
	else if (!a->ready)
		hf_problems_add(p, HOLDFAST__PROBLEM__NODE_NOT_READY,
				"the node is not ready, so all VIPs are withdrawn: %s",
				not_ready_reason);
	else
		add_withdrawn_vips(p, a);
}

static bool has_problem(const struct hf_problems *p, const char *text)
{
	for (uint32_t i = 0; i < p->count; i++)
		if (strcmp(p->text[i], text) == 0)
			return true;
	return false;
}

void hf_problems_log(const struct hf_problems *previous, const struct hf_problems *current)
{
	for (uint32_t i = 0; i < current->count; i++)
		if (!has_problem(previous, current->text[i]) &&
		    current->code[i] != HOLDFAST__PROBLEM__BIRD_NOT_KNOWN_YET)
			hf_warning("%s", current->text[i]);
	if (previous->count && !current->count)
		hf_log(previous->code[0] == HOLDFAST__PROBLEM__BIRD_NOT_KNOWN_YET ? HF_LOG_INFO
										  : HF_LOG_NOTICE,
		       "BIRD exports all VIPs to all peers");
}
