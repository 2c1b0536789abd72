// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "syncd/daemon_state.h"

#define PLACE(endpoint) HF_ENDPOINT_STR(&(endpoint).address, (endpoint).port)

static const char *name_of(const struct hf_sync *sync, uint64_t id)
{
	const struct hf_member *m = id ? hf_members_find(&sync->members, id) : NULL;

	return m ? m->facts.name : "a node";
}

static void log_state(const struct hf_sync *sync, const struct hf_event *e)
{
	const struct hf_member *m = e->member;
	bool bad = m->state == HF_MEMBER_DEAD;

	/* Suspicions are normal where datagrams get lost. */
	if (m->state == HF_MEMBER_SUSPECT ||
	    (m->state == HF_MEMBER_ALIVE && e->old_state == HF_MEMBER_SUSPECT)) {
		hf_debug("member %s: %s -> %s", m->facts.name, hf_member_state_name(e->old_state),
			 hf_member_state_name(m->state));
		return;
	}
	hf_log(bad ? HF_LOG_WARNING : HF_LOG_NOTICE, "member %s (%s): %s -> %s%s%s%s%s",
	       m->facts.name, PLACE(m->facts.endpoint), hf_member_state_name(e->old_state),
	       hf_member_state_name(m->state), bad && e->accuser ? ", says " : "",
	       bad && e->accuser ? name_of(sync, e->accuser) : "", e->reason ? ": " : "",
	       e->reason ? e->reason : "");
}

static void log_conflict(const struct hf_sync *sync, const struct hf_event *e)
{
	const struct hf_member *m = e->member ? e->member : sync->self;

	if (e->member)
		hf_error("two nodes have the name %s: %s, and %s, which is refused; give one of "
			 "them another node.name",
			 m->facts.name, PLACE(m->facts.endpoint), PLACE(m->rival));
	else
		hf_error(
			"the node at %s has this node's name, %s, too; give one of the two another "
			"node.name, and restart it",
			PLACE(m->rival), m->facts.name);
}

static void log_path(const struct hf_sync *sync, const struct hf_member *m)
{
	if (m->loses_large)
		hf_warning("datagrams of %u bytes to %s get lost, though small ones arrive; check "
			   "the MTU of the path",
			   sync->settings.datagram_size, m->facts.name);
	else
		hf_notice("large datagrams reach %s again", m->facts.name);
}

void hf_log_event(const struct hf_sync *sync, const struct hf_event *e)
{
	switch (e->kind) {
	case HF_EVENT_CONFLICT:
		log_conflict(sync, e);
		return;
	case HF_EVENT_JOINED:
		/* A node that starts meets all others. */
		hf_log(sync->joiner.readiness >= HF_READY_FIRST ? HF_LOG_NOTICE : HF_LOG_INFO,
		       "member %s (%s) is new: %s", e->member->facts.name,
		       PLACE(e->member->facts.endpoint), hf_member_state_name(e->member->state));
		return;
	case HF_EVENT_MEMBER:
		log_state(sync, e);
		return;
	case HF_EVENT_RESTART:
		hf_notice("member %s has restarted", e->member->facts.name);
		return;
	case HF_EVENT_CLOCK:
		hf_error("the clock of %s is wrong and is ignored; correct it, and restart syncd "
			 "there",
			 e->member->facts.name);
		return;
	case HF_EVENT_VIEW:
		hf_info("epoch %u: %u nodes own the records", sync->view.epoch,
			sync->view.current.count);
		return;
	case HF_EVENT_SETTLED:
		hf_log(e->reason ? HF_LOG_NOTICE : HF_LOG_INFO,
		       "epoch %u: records are handed over%s%s", sync->view.epoch,
		       e->reason ? " only in part: " : "", e->reason ? e->reason : "");
		return;
	case HF_EVENT_FETCH:
		hf_warning("fetching a snapshot failed: %s; asking the next owner", e->reason);
		return;
	case HF_EVENT_REFUTED:
		hf_log(e->old_state == HF_MEMBER_SUSPECT ? HF_LOG_DEBUG : HF_LOG_WARNING,
		       "%s called this node %s; refuted", name_of(sync, e->accuser),
		       hf_member_state_name(e->old_state));
		return;
	case HF_EVENT_READINESS:
		hf_log(sync->joiner.readiness == HF_READY_TIMEOUT ? HF_LOG_NOTICE : HF_LOG_INFO,
		       "%s", hf_readiness_name(sync->joiner.readiness));
		return;
	case HF_EVENT_NEW_BOOT_ID:
		hf_warning("this machine was stopped for a while, or started from a snapshot: "
			   "syncd continues as if it had restarted");
		return;
	case HF_EVENT_CLOCK_SET:
		hf_warning("the cluster's clock is set %s; records and overrides keep their ages",
			   e->reason);
		return;
	case HF_EVENT_PATH:
		log_path(sync, e->member);
		return;
	case HF_EVENT_PROTOCOL:
		hf_error("refused a node, because its syncd and this one have no protocol version "
			 "in common; upgrade the older of the two");
		return;
	}
}
