// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/override_text.h"

#include <stdio.h>
#include <string.h>

#include "proto/hold.h"

const char *hf_override_kind(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT])
{
	if (o->hold[0])
		snprintf(text, HF_OVERRIDE_TEXT, "hold %s", o->hold);
	else if (o->weight)
		snprintf(text, HF_OVERRIDE_TEXT, "weight %u", o->weight);
	else
		snprintf(text, HF_OVERRIDE_TEXT, "%s", o->action);
	return text;
}

const char *hf_override_describe(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT])
{
	snprintf(text, HF_OVERRIDE_TEXT, "%.80s by %s%s%s", HF_OVERRIDE_KIND(o), o->author,
		 o->reason[0] ? ": " : "", o->reason);
	return text;
}

const char *hf_override_remedy(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT])
{
	const char *node = o->drained_node[0] ? o->drained_node : hf_hold_node_of(o->target);

	if (o->weight)
		snprintf(text, HF_OVERRIDE_TEXT, "lbctl weight %s default", o->target);
	else if (strcmp(o->action, "disable") == 0)
		snprintf(text, HF_OVERRIDE_TEXT, "lbctl enable %s", o->target);
	else
		snprintf(text, HF_OVERRIDE_TEXT, "lbctl undrain %s %s%s%s",
			 node ? "node" : "backend", node ?: o->target, o->hold[0] ? " --hold " : "",
			 o->hold);
	return text;
}
