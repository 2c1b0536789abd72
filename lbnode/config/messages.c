// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/messages.h"

#include "lbnode/keep/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

#define REPORTED_MS 3600000

static void report_loss(struct hf_lost_decision *loss, const char *text, const char *remedy)
{
	snprintf(loss->text, sizeof(loss->text), "%.500s", text);
	snprintf(loss->remedy, sizeof(loss->remedy), "%.250s", remedy);
	loss->until.ms = hf_now().ms + REPORTED_MS;
	hf_warning("%s; see `%s`", loss->text, loss->remedy);
}

void hf_messages_log(enum hf_rollout_news news, const struct hf_rollout *r, const char *instance,
		     struct hf_lost_decision *loss)
{
	const char *compare =
		HF_FORMAT("lbctl diff " HF_STATE_DIRECTORY "/%s.before.yaml", instance);

	switch (news) {
	case HF_NEWS_ON_TRIAL:
		hf_notice("rolling back in %u s unless this configuration is confirmed",
			  (uint32_t)((hf_rollout_left_ms(r, hf_now()) + 999) / 1000));
		return;
	case HF_NEWS_CONFIRMED_ELSEWHERE:
		hf_notice("configuration confirmed on another node");
		return;
	case HF_NEWS_BEHIND:
		hf_notice("this node has missed an `lbctl apply`, and catches up");
		return;
	case HF_NEWS_EDITED:
		hf_warning("this node has missed an `lbctl apply`, but keeps its file, which was "
			   "edited by hand; see `lbctl diff`");
		return;
	case HF_NEWS_STILL_BEHIND:
		hf_warning(
			"this node can't catch up, and keeps its file for now; see `lbctl diff`");
		return;
	case HF_NEWS_LOST:
		report_loss(loss,
			    "the last `lbctl apply` here has lost against a later one, which was "
			    "made on nodes that had not heard of it",
			    compare);
		return;
	case HF_NEWS_OVERRULED:
		report_loss(loss,
			    "the last `lbctl apply` here was made while this node heard no other, "
			    "and has lost against the configuration of those that kept running",
			    compare);
		return;
	case HF_NEWS_HAS_OVERRULED:
		report_loss(loss,
			    "another node has changed its configuration while it heard no other; "
			    "that change is dropped, and the running configuration stays",
			    "lbctl events");
		return;
	}
}

static const char *describe_override(const struct hf_override *o)
{
	return o->action == HF_OVERRIDE_NONE ? "undrain" : hf_override_action_name(o->action);
}

void hf_messages_check_overrides(const struct hf_override_loss *last, struct hf_lost_decision *loss)
{
	if (last->count == loss->overrides)
		return;
	loss->overrides = last->count;
	report_loss(
		loss,
		HF_FORMAT("the %s of %s by %s has lost against a later %s by %s, which was made "
			  "on a node that had not heard of it",
			  describe_override(&last->lost), last->lost.target, last->lost.author,
			  describe_override(&last->winner), last->winner.author),
		"lbctl overrides");
}
