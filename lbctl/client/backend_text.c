// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/backend_text.h"

#include "lbctl/client/balance_text.h"
#include "lbctl/client/override_text.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

/* Appends the role that explains the weight of a backend that is up, such as "standby" or "backup,
 * in use". Appends nothing for an ordinary backend. */
static void append_role(char **text, const Holdfast__BackendState *b)
{
	if (b->backup)
		hf_append_text(text, "%s", b->weight ? "backup, in use" : "backup, spare");
	else if (b->one_primary && !b->weight)
		hf_append_text(text, "a second primary, not in use");
	else if (b->one_active)
		hf_append_text(text, "%s", b->weight ? "active" : "standby");
	else if (!b->weight)
		hf_append_text(text, "reports weight 0");
	else if (!b->checked)
		hf_append_text(text, "not checked");
	if (b->reported_weight)
		hf_append_text(text, "%sreports weight %u", b->backup || b->one_active ? "; " : "",
			       b->reported_weight);
}

static void append_removal(char **text, const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;

	hf_append_text(text, "no longer in the pool's list");
	if (b->checked && !b->verdict_up)
		hf_append_text(text, "; its check fails: %s", b->cause);
	else if (sum->pins)
		hf_append_text(text, "; it keeps its flows");
	else if (b->may_fall_back)
		hf_append_text(text, "; it would serve if no listed backend could");
}

const char *hf_backend_hidden_fault(const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;

	if (b->check_suspended ||
	    (!hf_backend_is(b, HF_USABLE_DRAINED) && !hf_backend_is(b, HF_USABLE_DISABLED)))
		return NULL;
	if (b->checked && b->verdict_passed && !b->verdict_up && !b->other_role)
		return b->cause;
	return b->port_closed ? "nothing listens on a service's port" : NULL;
}

char *hf_backend_explain(const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;
	const Holdfast__OverrideState *o = b->override;
	const char *fault = hf_backend_hidden_fault(sum);
	char *text = hf_allocate(1, 1);

	if (hf_backend_is(b, HF_USABLE_PENDING))
		hf_append_text(&text, "it has not passed a new check yet");
	else if (hf_backend_is(b, HF_USABLE_REMOVED))
		append_removal(&text, sum);
	else if (o)
		hf_append_text(&text, "%s", HF_OVERRIDE_DESCRIBED(o));
	else if (b->other_role)
		hf_append_text(&text, "as expected, since it is not %s: %s",
			       b->one_primary ? "the primary" : "a replica", b->cause);
	else if (hf_backend_is(b, HF_USABLE_DOWN))
		hf_append_text(&text, "%s%s", b->on_trial ? "on trial; " : "",
			       sum->best_explanation->cause);
	else if (sum->penalised)
		hf_append_text(&text, "down for some services: %s", sum->penalised->cause);
	else if (sum->best_explanation->finding[0])
		hf_append_text(&text, "%s", sum->best_explanation->finding);
	else if (hf_backend_is(b, HF_USABLE_DRAINED))
		hf_append_text(&text, "drained by the pool's member file");
	else if (b->fallback)
		hf_append_text(&text, "removed, but its pool lists no usable backend");
	else
		append_role(&text, b);
	if (o && o->seconds_left)
		hf_append_text(&text, " (another %s)", HF_DURATION_STR(o->seconds_left));
	if (fault)
		hf_append_text(&text, "; it is down, too: %s", fault);
	else if (o && b->check_suspended)
		hf_append_text(&text, "; it is not checked meanwhile");
	if (b->balance && b->weight && !o) {
		hf_append_text(&text, "%s", text[0] ? "; " : "");
		hf_append_balance(&text, b->balance);
	}
	if (sum->dissents)
		hf_append_text(&text, "%s%s", text[0] ? "; " : "", sum->dissents);
	return text;
}
